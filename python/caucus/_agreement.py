"""Checks that held-out votes belong to a model, by what the model itself says about the same rows."""

import math
import statistics
from collections.abc import Sequence
from typing import Any

from ._cells import word
from ._frames import column_names, library_of

CLEARLY = 2  # standard errors

Vote = dict[str, Any]  # as ml.Prediction
Trial = tuple[Vote, Vote, Any]  # on one row: the held-out vote, that of the model itself, and the right answer


def orders_of(held_out: Any, X: Any) -> list[Any]:
    """Return the ways to put predictions into the order of X, the most likely first.

    Their index may be that of X, a column of X, or ids that X does not have. So they may always be in order already.
    """
    if not hasattr(held_out, "iloc") or not held_out.index.is_unique:
        return [held_out]
    index, places = list(held_out.index), list(range(len(held_out)))
    ids = [list(X.index) if hasattr(X, "iloc") else places]
    if hasattr(X, "iloc") and list(getattr(X, "columns", [])).count(held_out.index.name) == 1:
        ids.insert(0, list(X[held_out.index.name]))
    if index == ids[0]:
        return [held_out]
    by_index = [held_out.loc[wanted] for wanted in ids if len(wanted) == len(index) and set(wanted) == set(index)]
    return [held_out, *by_index] if index == places else [*by_index, held_out]


def label_orders_of(held_out: Any, labels: list[str], values: list[Any]) -> list[Any]:
    """Return probabilities in the order of the labels, by the names of their columns.

    A single column such as model_0 may be about the label 0, or just be the first of several. Then there are two ways.
    """
    names = column_names(held_out) or [getattr(held_out, "name", None)]
    if library_of(held_out):
        held_out = _as_array(held_out)
    if names == list(range(len(names))):  # pandas has numbered them
        return [held_out]

    def label_of(name: Any) -> int | None:
        spellings = [{label, word(value)} for label, value in zip(labels, values)]
        whole = [k for k, words in enumerate(spellings) if word(name) in words]
        ends = [k for k, words in enumerate(spellings) if word(name).endswith(tuple(f"_{w}" for w in words))]
        return (whole or ends)[0] if len(whole or ends) == 1 else None

    places = [label_of(name) for name in names]
    if len(names) > 1 and set(places) == set(range(len(labels))):
        return [held_out[:, [places.index(k) for k in range(len(labels))]]]
    is_share = hasattr(held_out, "dtype") and held_out.dtype.kind == "f"
    return [1 - held_out, held_out] if len(labels) == 2 and places == [0] and is_share else [held_out]


def _as_array(table: Any) -> Any:
    """Return a table or column of a data frame library as an array, in which a missing value is NaN."""
    if hasattr(table, "iloc"):  # pandas.NA cannot even be compared
        table = table.astype(object).where(table.notna(), math.nan).infer_objects()
    return table.__array__()


def loss(voter: Any, vote: Vote, right: Any) -> float:
    """Return how far off a number is, or 1 for a wrong label."""
    if voter.number:
        return float(abs(vote["number"] - right))
    return float(voter.labels[vote["label"]] != voter.meant.get(right))


def why_too_good(voter: Any, trials: list[Trial]) -> str:
    """Say that votes on unseen rows are clearly better than the model is on rows that it knows, or nothing."""
    own = [loss(voter, vote, right) for _, vote, right in trials]
    gains = [x - loss(voter, vote, right) for x, (vote, _, right) in zip(own, trials)]
    is_better = standard_errors(gains) > CLEARLY and sum(gains) > sum(own) / 20
    if is_better and (not _has_target_encoder(voter.model) or why_unrelated(voter, trials)):
        return "they beat the model's own training score. Was it fitted on a scaled X, on another y, or with weights?"
    return ""


def _has_target_encoder(model: Any) -> bool:
    """Such a model learns from out-of-fold means, and predicts X with others. So it may well be worse on X."""
    try:
        parts = getattr(model, "best_estimator_", model).get_params(deep=True).values()
    except Exception:  # this is no model of scikit-learn's kind
        return False
    return any(type(part).__name__ == "TargetEncoder" for part in parts)


def why_unrelated(voter: Any, trials: list[Trial]) -> str:
    """Say that votes have nothing to do with those of the model, or nothing."""
    if len(trials) < 4:
        return ""
    given, own = ([_numbers(voter, trial[side]) for trial in trials] for side in (0, 1))
    correlations = [r for a, b in zip(zip(*given), zip(*own)) if (r := _correlation(a, b)) is not None]
    if not correlations:
        return ""  # one of them always says the same
    noise = CLEARLY / math.sqrt(len(trials))
    if statistics.fmean(correlations) < min(noise, 0.5 - noise) or min(correlations) < -1.5 * noise:
        return "they are unrelated to the model's predictions for X. Are their rows and columns in the same order?"
    if not voter.number or min(right for *_, right in trials) < 0:
        return ""
    means = [statistics.fmean(row[0] for row in side) for side in (given, own)]
    if abs(standard_errors([a[0] - b[0] for a, b in zip(given, own)])) > CLEARLY and max(means) > 2 * min(means):
        return "their mean is {:.3g}, but the model predicts {:.3g} on average. Are they logarithms?".format(*means)
    return ""


def _numbers(voter: Any, vote: Vote) -> list[float]:
    if voter.number:
        return [vote["number"]]
    return list(vote["probabilities"]) or [float(k == vote["label"]) for k in range(len(voter.labels))]


def _correlation(a: Sequence[float], b: Sequence[float]) -> float | None:
    return statistics.correlation(a, b) if len(set(a)) > 1 and len(set(b)) > 1 else None


def standard_errors(values: list[float]) -> float:
    """Return by how many standard errors the mean of some values is above 0."""
    if len(values) < 2:
        return 0.0
    return statistics.fmean(values) * math.sqrt(len(values)) / max(statistics.stdev(values), 1e-100)
