"""Decides whether a model treats each row independently, so that its node may merge the requests of several clients."""

import collections
import math
from typing import Any

from ._folds import take
from ._library import is_row_wise

CHECKED_ROWS = 8
TOLERANCE = 0.01  # of a probability, or of the range of the predictions. Half precision on a GPU needs that much
NOISE_FACTOR = 5  # a random model may differ by so many times as much as between two equal calls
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
    places = sorted({*places, *_with_rare_categories(voter.sample)})
    rows = [voter.sample[place] for place in places]
    # Filling in missing values from the other rows is the usual fault.
    rows += [[None if index == n % len(row) else x for index, x in enumerate(row)] for n, row in enumerate(rows)]
    together = voter.predict(rows)
    alone = [voter.predict([row])[0] for row in rows]
    repeated = voter.predict(rows) + [voter.predict([row])[0] for row in rows]
    noise = max(map(_distance, together + alone, repeated))
    if wrong := _count_changes(together, alone, noise):
        return f"{wrong} of {len(rows)} checked rows get another prediction alone than together"
    if not voter.prepare:
        return ""
    features = take(voter.prepare.made, [voter.indexes[voter.sample_indexes[place]] for place in places])
    if wrong := _count_changes(voter.votes_on(features), alone, noise):
        return f"{wrong} of {len(places)} checked rows get another prediction when prepare has only them, not all of X"
    return ""


def _with_rare_categories(rows: list[list[Any]]) -> list[int]:
    """Return a row index for the rarest category of some columns. Encoding it anew in each call is a common fault."""
    places = []
    for column in zip(*rows):
        if counts := collections.Counter(value for value in column if isinstance(value, str)):
            places.append(column.index(counts.most_common()[-1][0]))
    return places[:CHECKED_ROWS]


def _count_changes(expected: list[Vote], actual: list[Vote], noise: float) -> int:
    values = [vote["prediction"] for vote in expected if "prediction" in vote]
    scale = max(values) - min(values) or abs(values[0]) if values else 1
    return sum(_distance(a, b) > max(TOLERANCE * scale, NOISE_FACTOR * noise) for a, b in zip(expected, actual))


def _distance(a: Vote, b: Vote) -> float:
    if "error" in a or "error" in b:
        return 0 if "error" in a and "error" in b else math.inf
    if "prediction" in a:
        return float(abs(a["prediction"] - b["prediction"]))
    if a["probabilities"]:
        return float(max(abs(x - y) for x, y in zip(a["probabilities"], b["probabilities"])))
    return float(a["label"] != b["label"])
