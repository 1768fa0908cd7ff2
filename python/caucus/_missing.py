"""Fills in missing values, but only those that a model rejects."""

import math
from collections.abc import Callable, Iterable
from typing import Any

from ._cells import Column, Columns

MAX_PROBES = 100  # calls of the model to find out which columns it rejects


class Imputer:
    """Finds out where a model takes missing values, by trying each column when it first has one.

    example: a row that the model can predict
    predict: returns a vote for each row of a table. A rejection is an exception, or a vote with an error
    """

    def __init__(self, columns: list[Column], example: list[Any], predict: Callable[[Columns], Any]) -> None:
        self._columns, self._example, self._predict = columns, example, predict
        self._accepts = {index: True for index, column in enumerate(columns) if column.has_missing}

    def fill(self, table: Columns) -> Columns:
        """Return the table with a typical value in place of each missing value that the model rejects."""
        return _filled(table, self.fill_values(self._with_new_gaps(table)))

    def fill_all(self, table: Columns) -> Columns:
        """Return the table with missing values only in columns that had some in training."""
        return _filled(table, {index: self._columns[index].fill_value for index in self._with_new_gaps(table)})

    def _with_new_gaps(self, table: Columns) -> list[int]:
        """Return the indexes of the columns that have missing values here, but had none in training."""
        pairs = enumerate(zip(self._columns, table))
        return [index for index, (column, values) in pairs if not column.has_missing and column.has_gaps(values)]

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
        table = [[math.nan if index in indexes else x] for index, x in enumerate(self._example)]
        try:
            return "error" not in self._predict(table)[0]
        except Exception:  # models raise what they like
            return False


def _filled(table: Columns, fills: dict[int, Any]) -> Columns:
    """Return the table with the missing values of some columns replaced. fills is by the index of a column."""
    filled = list(table)
    for index, fill in fills.items():
        filled[index] = [x if x == x else fill for x in table[index]]
    return filled
