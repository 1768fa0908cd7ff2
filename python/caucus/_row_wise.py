"""Decides whether a model treats each row independently, so that its node may merge the requests of several clients."""

from typing import Any

from ._folds import take
from ._library import is_row_wise

CHECKED_ROWS = 8
TOLERANCE = 0.01  # of a probability, or of the range of the predictions. Half precision on a GPU needs that much
ADVICE = "Leave out rowwise, or compute statistics such as means and counts once, on the training rows"

Vote = dict[str, Any]


def decide_row_wise(voter: Any, declared: bool | None) -> bool:
    """Return what the owner has declared, or else what is known of the model's class. Both are checked on a few rows.

    It raises ValueError if these disprove a declaration.
    """
    if declared is None:
        return not voter.prepare and is_row_wise(voter.model) and not _find_dependence(voter)
    if declared and (problem := _find_dependence(voter)):
        raise ValueError(f"rowwise=True, but {problem}. {ADVICE}")
    return bool(declared)


def _find_dependence(voter: Any) -> str:
    """Describe how a row's vote depends on the other rows of its call, or return "" if none does."""
    places = list(range(0, len(voter.sample), 1 + len(voter.sample) // CHECKED_ROWS))
    rows = [voter.sample[place] for place in places]
    # Filling in missing values from the other rows is the usual fault.
    rows += [[None if index == n % len(row) else x for index, x in enumerate(row)] for n, row in enumerate(rows)]
    together = voter.predict(rows)
    alone = [voter.predict([row])[0] for row in rows]
    if wrong := _count_changes(together, alone):
        is_random = _count_changes(together, voter.predict(rows))
        return "" if is_random else f"{wrong} of {len(rows)} checked rows get another prediction alone than together"
    if not voter.prepare:
        return ""
    features = take(voter.prepare.made, [voter.indexes[voter.sample_indexes[place]] for place in places])
    if wrong := _count_changes(voter.votes_on(features), alone):
        return f"{wrong} of {len(places)} checked rows get another prediction when prepare has only them, not all of X"
    return ""


def _count_changes(expected: list[Vote], actual: list[Vote]) -> int:
    values = [vote["prediction"] for vote in expected if "prediction" in vote]
    scale = max(values) - min(values) or abs(values[0]) if values else 1
    return sum(_differ(a, b, TOLERANCE * scale) for a, b in zip(expected, actual))


def _differ(a: Vote, b: Vote, tolerance: float) -> bool:
    if "error" in a or "error" in b:
        return ("error" in a) != ("error" in b)
    if "prediction" in a:
        return bool(abs(a["prediction"] - b["prediction"]) > tolerance)
    if a["probabilities"]:
        return any(abs(x - y) > tolerance for x, y in zip(a["probabilities"], b["probabilities"]))
    return bool(a["label"] != b["label"])
