"""Checks the arguments with which a user overrules the learned weights, and writes them as the node reads them."""

import math
import numbers
from collections.abc import Iterable, Mapping
from typing import Any

from ._copies import with_flag


def checked_weights(weights: Any) -> dict[str, float]:
    """Return a mapping or a Series of weights as a dict for JSON. None gives an empty one."""
    if weights is None:
        return {}
    if not hasattr(weights, "items"):  # scikit-learn takes a list, but the members of a team have no order
        raise ValueError(f'weights is {weights!r:.60}: pass a weight for each name, such as {{"knn": 2, "svm": 1}}')
    for name, weight in weights.items():
        if not isinstance(weight, numbers.Real) or not 0 <= float(weight) < math.inf:
            raise ValueError(f"the weight of {name!r} is {weight!r}: use a number of at least 0")
    return {str(name): float(weight) for name, weight in weights.items()}


def weights_flag(weights: Mapping[str, float] | str | None) -> str | None:
    """Return the value of --weights. A string is taken as that value."""
    if weights is None or isinstance(weights, str):
        return weights
    return with_flag([f"{name}={weight!r}" for name, weight in checked_weights(weights).items()]) or ""


def trust_flag(names: Iterable[str] | str | None) -> str | None:
    """Return the value of --trust. A string is taken as that value."""
    if names is None or isinstance(names, str):
        return names
    if not isinstance(names, Iterable):
        raise ValueError(f'trust is {names!r}: pass the names of members, such as ["ana"], or "members" for all')
    return with_flag([str(name) for name in names]) or ""


def checked_threshold(threshold: Any, card: dict[str, Any], values: list[Any]) -> str | dict[str, float]:
    """Return a threshold as a request has it. values are the card's classes, as the user writes them."""
    if not values:
        raise ValueError("the team's task is regression, which has no classes: leave out threshold=")
    if isinstance(threshold, str) and threshold == "balanced":
        return threshold
    if not isinstance(threshold, Mapping):
        raise ValueError(f'threshold is {threshold!r}: pass "balanced", or a dict such as {{RARE_CLASS: 0.2}}')
    names = card["classes"]
    classes = {name.casefold() == "true": name for name in names if name.casefold() in ("false", "true")}
    classes |= dict(zip(names, names)) | dict(zip(values, names))
    for value, probability in threshold.items():
        if value not in classes:
            raise ValueError(f"threshold names {value!r}, which is not one of the team's classes: {values!r:.200}")
        if not isinstance(probability, numbers.Real) or not 0 < float(probability) <= 1:
            raise ValueError(f"the threshold of {value!r} is {probability!r}: pass a number above 0, and at most 1")
    return {classes[value]: float(probability) for value, probability in threshold.items()}
