"""Compares a model with a constant prediction on its own training rows, which can only flatter it."""

import collections
import statistics
from typing import Any

from ._agreement import Vote, loss, standard_errors

MIN_ROWS, MIN_CLASS_ROWS = 20, 10
MIN_SKILL = 0.1  # balanced accuracy, on a scale from chance (0) to perfect (1)
CLEARLY = 3  # standard errors
MIN_EXCESS = 0.1  # of the baseline's loss
WARNING = (
    "The model does not beat a constant prediction on X, its own training rows. "
    "Was it fitted on a scaled or encoded X, or on another y? Then share a Pipeline that includes that step. "
    "It gets almost no weight until it is scored on new rows: node.evaluate(X_new, y_new)."
)


class BaselineCheck:
    """Judges the model's votes on some rows of X, which are keyed by their places."""

    def __init__(self, voter: Any, votes: dict[int, Vote]) -> None:
        self.voter = voter
        pairs = [(vote, voter.right[place]) for place, vote in votes.items() if "abstain" not in vote]
        self.pairs = [(vote, y) for vote, y in pairs if (y == y if voter.number else y in voter.meant)]

    def lacks_skill(self) -> bool:
        """Return whether the model fails even by a measure that class weights and skewed targets do not spoil."""
        if len(self.pairs) < MIN_ROWS:
            return False
        if self.voter.number:
            own, baseline = self._losses()
            return sum(own) > sum(baseline) and sum(x * x for x in own) > sum(x * x for x in baseline)
        hits = collections.defaultdict(list)
        for vote, y in self.pairs:
            hits[y].append(1 - loss(self.voter, vote, y))
        recalls = [statistics.fmean(rows) for rows in hits.values() if len(rows) >= MIN_CLASS_ROWS]
        if len(recalls) < 2:
            return False
        return (sum(recalls) - 1) / (len(recalls) - 1) < MIN_SKILL

    def is_worse(self) -> bool:
        """Return whether the model lacks skill, and its loss is significantly above the baseline's."""
        if not self.lacks_skill():
            return False
        own, baseline = self._losses()
        excess = [a - b for a, b in zip(own, baseline)]
        return sum(excess) > MIN_EXCESS * sum(baseline) and standard_errors(excess) > CLEARLY

    def _losses(self) -> tuple[list[float], list[float]]:
        """Return each row's loss for the model and the baseline: absolute error, Brier score, or else 0/1 loss."""
        voter = self.voter
        own = [loss(voter, vote, y) for vote, y in self.pairs]
        if voter.number:
            mean = sum(y for _, y in self.pairs) / len(self.pairs)
            return own, [abs(y - mean) for _, y in self.pairs]
        classes = [voter.labels.index(voter.meant[y]) for _, y in self.pairs]
        probabilities = [vote["probabilities"] for vote, _ in self.pairs]
        if not all(probabilities):
            common = statistics.mode(classes)
            return own, [float(k != common) for k in classes]
        shares = [classes.count(k) / len(classes) for k in range(len(voter.labels))]
        return list(map(_brier, probabilities, classes)), [_brier(shares, k) for k in classes]


def _brier(probabilities: list[float], true_class: int) -> float:
    return 1 - 2 * probabilities[true_class] + sum(p * p for p in probabilities)
