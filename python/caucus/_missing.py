"""Fills in missing values, but only those that a model rejects."""

import math
from collections.abc import Callable, Iterable
from typing import Any

from ._cells import Column

MAX_PROBES = 100  # calls of the model to find out which columns it rejects


class Imputer:
    """Finds out where a model takes missing values, by trying each column when it first has one.

    example: a row that the model can predict
    predict: returns a vote for each row. A rejection is an exception, or a vote with an error
    """

    def __init__(self, columns: list[Column], example: list[Any], predict: Callable[[list[list[Any]]], Any]) -> None:
        self._columns, self._example, self._predict = columns, example, predict
        self._accepts = {index: True for index, column in enumerate(columns) if column.has_missing}

    def fill(self, rows: list[list[Any]]) -> list[list[Any]]:
        """Return the rows with a typical value in place of each missing value that the model rejects."""
        fills = self.fill_values({index for row in rows for index, value in enumerate(row) if value != value})
        if not fills:
            return rows
        return [[x if x == x else fills.get(index, x) for index, x in enumerate(row)] for row in rows]

    def fill_all(self, rows: list[list[Any]]) -> list[list[Any]]:
        """Return the rows with missing values only in columns that had some in training."""
        return [[x if x == x else column.fill_value for column, x in zip(self._columns, row)] for row in rows]

    def fill_values(self, indexes: Iterable[int]) -> dict[int, Any]:
        """Return the fill value of each of these columns in which the model rejects a missing value."""
        asked = set(indexes)
        untried = asked - self._accepts.keys()
        if len(untried) > 1 and self._probe(untried):
            self._accepts.update(dict.fromkeys(untried, True))
        elif len(untried) <= MAX_PROBES:
            self._accepts.update({index: self._probe({index}) for index in untried})
        return {index: self._columns[index].fill_value for index in asked if not self._accepts.get(index)}

    def _probe(self, indexes: set[int]) -> bool:
        row = [math.nan if index in indexes else x for index, x in enumerate(self._example)]
        try:
            return "error" not in self._predict([row])[0]
        except Exception:  # models raise what they like
            return False
