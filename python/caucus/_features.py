"""Measures which columns of X a row may lack: those that the model ignores, one-hot columns, and usual gaps."""

import collections
import random
from typing import Any

from ._cells import is_missing
from ._proof import is_same_vote

ROUNDS = (2, 16, 200)  # rows per column. Most columns show an effect in the first round, and leave the test
MAX_CELLS = 400_000  # per round
MAX_SLOW_ROWS = 100  # per round, if prepare gets one row at a time
RARE = 0.05  # a share of the rows, as in Column.hasGaps of ml/redact.go


def describe_features(voter: Any) -> None:
    """Add the results to the model card."""
    cards = voter.card["columns"]
    for index in _ignored_columns(voter):
        cards[index]["ignored"] = True
    for source, indexes in _one_hot_groups(cards, voter.sample).items():
        for index in indexes:
            cards[index]["one_hot"] = source
    if voter.number:
        voter.number["usual_gaps"] = _usual_gaps(cards, voter.sample)


def _ignored_columns(voter: Any) -> list[int]:
    """Return the indexes of the columns in which no other value changes a vote."""
    width = len(voter.columns)
    is_unnamed = voter.card["columns"][0]["name"] == "feature0"  # then no table can lack a column
    if width == 1 or is_unnamed or ROUNDS[0] * width**2 > MAX_CELLS:
        return []
    limit = MAX_SLOW_ROWS if "patience_s" in voter.card else MAX_CELLS // width
    chance = random.Random(0)
    others = {index: list(dict.fromkeys(values)) for index, values in enumerate(zip(*voter.sample))}
    for wanted in ROUNDS:
        count = max(ROUNDS[0], min(wanted, limit // len(others)))
        rows = chance.choices(voter.sample, k=count)
        changed = [_with_other(row, index, values, chance) for index, values in others.items() for row in rows]
        if wanted == ROUNDS[-1]:  # a gap alone may matter, as in a count of missing values
            for place, index in enumerate(others):
                changed[place * count][index] = None
        votes = voter.predict(rows + changed)
        for place, index in enumerate(list(others), 1):
            after = votes[place * count : (place + 1) * count]
            if any("error" in vote for vote in after) or not all(map(is_same_vote, votes, after)):
                del others[index]
        if not others:
            break
    return list(others)


def _with_other(row: list[Any], index: int, values: list[Any], chance: random.Random) -> list[Any]:
    """Return a row with another of a column's distinct values, if it has several."""
    first, *rest = chance.sample(values, min(2, len(values)))
    other = rest[0] if rest and first == row[index] else first
    return [*row[:index], other, *row[index + 1 :]]


def _one_hot_groups(cards: list[dict[str, Any]], rows: list[list[Any]]) -> dict[str, list[int]]:
    """Return the indexes of the one-hot columns by their source: they share a prefix, and no row has two of them."""
    by_prefix = collections.defaultdict(list)
    for index, card in enumerate(cards):
        parts = str(card["name"]).split("_")
        if len(parts) > 1 and all(row[index] in (0, 1) for row in rows):
            for end in range(1, len(parts)):
                by_prefix["_".join(parts[:end])].append(index)
    groups = {}
    for prefix in sorted(by_prefix, key=len, reverse=True):  # so a column ends up in its widest group
        indexes = by_prefix[prefix]
        if len(indexes) > 1 and all(sum(row[index] for index in indexes) <= 1 for row in rows):
            groups[prefix] = indexes
    return groups


def _usual_gaps(cards: list[dict[str, Any]], rows: list[list[Any]]) -> int:
    """Return how many of the features with frequent gaps a row may lack at once, without being a rare row."""
    gaps = [list(map(is_missing, values)) for card, values in zip(cards, zip(*rows)) if not card.get("ignored")]
    frequent = [column for column in gaps if RARE <= sum(column) / len(rows) <= 0.5]
    counts = sorted(map(sum, zip(*frequent)), reverse=True)
    return counts[int(RARE * len(counts))] if counts else 0
