"""Describes models that predict a number and no label."""

import contextlib
import math
import statistics
import sys
from typing import Any

from ._answers import as_list


def is_number(model: Any, y: list[Any], said: list[tuple[Any, Any]], as_: str | None) -> bool:
    """Return whether the model predicts a number. A regression on 0 and 1 chooses between two labels.

    said: what it says for some rows, and their right answers, or None
    as_: what its owner says: "number", "labels" or nothing
    """
    numbers = bool(y) and all(isinstance(value, (int, float)) for value in y)
    if as_ not in (None, "labels", "number") or as_ == "number" and not numbers:
        raise ValueError(f'as_={as_!r} is invalid: use "labels" (classification), or "number" if y is numeric')
    if as_:
        return as_ == "number"
    values = set(y)
    if classes_of(model) or not numbers or len(values) <= 2 or any(isinstance(x, list) for x, _ in said):
        return False
    if _is_regressor(model):
        return True
    # A function chooses among labels if it says nothing else, or nothing but their places.
    if len(values) <= 50 and all(float(value).is_integer() for value in values):
        return any(isinstance(x, float) and not x.is_integer() for x, _ in said)
    answers = [x for x, _ in said]
    if len(values) <= 12 and says_places(answers, sorted(values)):
        return False
    if any(x not in values for x in answers):
        return True
    repeated = len(values) <= max(12, len(y) / 2) or values == set(range(len(values)))
    return not repeated or len(values) > 50 and _misses_narrowly(said)


def classes_of(model: Any) -> list[Any]:
    """Return the labels that a model knows of itself. CatBoost's regressors have an empty list of them."""
    classes = getattr(model, "classes_", None)
    return [] if classes is None else as_list(classes)


def says_places(answers: list[Any], labels: list[Any]) -> bool:
    """Return whether a function says 0 for the first label, and not the label itself."""
    return all(x in range(len(labels)) for x in answers) and any(x not in labels for x in answers)


def _is_regressor(model: Any) -> bool:
    base = sys.modules.get("sklearn.base")
    if base is not None and hasattr(model, "get_params"):
        with contextlib.suppress(AttributeError):  # newer versions want __sklearn_tags__ of each model
            return bool(base.is_regressor(model))
    return getattr(model, "_estimator_type", None) == "regressor"


def _misses_narrowly(said: list[tuple[Any, Any]]) -> bool:
    """Return whether a function is mostly wrong, but near. A wrong label is as far off as that of any other row."""
    misses = [(x, right) for x, right in said if right is not None and x != right]
    if 3 * len(misses) <= 2 * len(said):
        return False
    off = statistics.mean(abs(x - right) for x, right in misses)
    by_chance = statistics.mean(abs(x - right) for x, _ in misses for _, right in misses)
    return bool(off < 0.75 * by_chance)  # chance alone gives 1, give or take 0.07 with 100 rows


def number_card(y: list[Any]) -> dict[str, float]:
    """Return what the card says about the numbers (see ml/number.go)."""
    ordered = sorted(y)
    return {"min": ordered[0], "max": ordered[-1], "typical": ordered[len(y) // 2], "error": 0, "most": 0}


def errors_of(votes: list[dict[str, Any]], truth: list[Any]) -> dict[str, float]:
    """Return how far off the votes are: on average, and at most in 9 of 10 rows."""
    errors = sorted(abs(v["prediction"] - x) for v, x in zip(votes, truth) if "prediction" in v)
    if not errors:
        return {}
    most = min(len(errors), math.ceil(0.9 * (len(errors) + 1))) - 1
    return {"error": sum(errors) / len(errors), "most": errors[most]}
