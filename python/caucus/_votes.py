"""Holds a model's votes on a table by columns, so that none needs an object of its own."""

import array
import math
import sys
from collections.abc import Sequence
from typing import Any

Vote = dict[str, Any]


class VoteColumns:
    """Finite votes on all rows of a table. They are what the node gets: see node/model/bridge/bridge.go.

    labels: the classes, or none in regression
    predictions: an index into labels for each row, or its number
    probabilities: a column for each class, or none
    """

    def __init__(self, labels: list[str], predictions: Sequence[float], probabilities: list[Sequence[float]]) -> None:
        self.labels = labels
        self.predictions = predictions
        self.probabilities = probabilities
        self.trained: Sequence[bool] = ()

    def as_dicts(self) -> list[Vote]:
        """Return a vote for each row, as Model.finished does."""
        if not self.labels:
            return [{"prediction": x, "trained": trained} for x, trained in zip(self.predictions, self.trained)]
        rows = zip(self.predictions, self.trained, *self.probabilities)
        return [{"label": self.labels[int(x)], "probabilities": p, "trained": trained} for x, trained, *p in rows]


def of_numbers(answers: list[Any]) -> VoteColumns | None:
    """Return the votes of a regressor, or None unless all are finite."""
    numbers = array.array("d", map(float, answers))
    return VoteColumns([], numbers, []) if math.isfinite(sum(numbers)) else None


def of_classes(answers: list[Any], shares: Any, labels: list[str], meant: dict[Any, str]) -> VoteColumns | None:
    """Return the votes of a classifier, or None unless shares is None or a finite array with a column for each class.

    meant has the label for each answer that is valid.
    """
    distinct = set(answers)
    if not distinct <= meant.keys() or not {meant[answer] for answer in distinct} <= set(labels):
        return None
    indexes = {answer: labels.index(meant[answer]) for answer in distinct}
    predictions = array.array("d", list(map(indexes.__getitem__, answers)))
    if shares is None:
        return VoteColumns(labels, predictions, [])
    numpy = sys.modules.get("numpy")
    if not numpy or type(shares) is not numpy.ndarray or shares.dtype.kind != "f":
        return None
    if shares.shape != (len(answers), len(labels)) or not numpy.isfinite(shares).all():
        return None
    return VoteColumns(labels, predictions, [array.array("d", column.tobytes()) for column in shares.astype(float).T])


def as_dicts(votes: VoteColumns | list[Vote]) -> list[Vote]:
    return votes.as_dicts() if isinstance(votes, VoteColumns) else votes


def reply_columns(votes: VoteColumns | list[Vote], labels: list[str]) -> list[Sequence[Any]]:
    """Return the columns of the reply to POST /columns. A regression has no labels."""
    if isinstance(votes, VoteColumns):
        missing = array.array("d", [math.nan]) * len(votes.predictions)
        probabilities = votes.probabilities or [missing] * len(labels)
        return [missing, array.array("d", votes.trained), votes.predictions, *probabilities]
    errors = [vote.get("error") for vote in votes]
    trained = [vote.get("trained", False) for vote in votes]
    if labels:
        indexes: dict[Any, int] = dict(zip(reversed(labels), reversed(range(len(labels)))))
        predictions = [indexes.get(vote.get("label"), math.nan) for vote in votes]
    else:
        predictions = [vote.get("prediction", math.nan) for vote in votes]
    none = [math.nan] * len(labels)
    shares = [p if len(p := vote.get("probabilities", ())) == len(labels) else none for vote in votes]
    numbers = [array.array("d", column) for column in (trained, predictions, *zip(*shares))]
    return [errors if any(errors) else array.array("d", [math.nan]) * len(votes), *numbers]
