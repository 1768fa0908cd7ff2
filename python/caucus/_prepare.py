"""Runs the function that makes a model's columns of the raw ones, so that a row gets the same answer in any file.

Such functions are written for a whole table. On one row, get_dummies finds one category, and median() the row
itself. So asked rows stand behind a fixed sample of the training rows, and only theirs are kept.
"""

import collections
import math
import sys
from collections.abc import Callable
from typing import Any

from ._answers import answers_of
from ._table import as_category

SAMPLE = 1000  # rows. A smaller table is taken whole, so that its medians are those that the model has learnt with
CATEGORIES = 100  # in a column with at most so many values, the sample has each of them


class Prepare:
    """Makes what the model takes of a DataFrame with the raw columns."""

    def __init__(self, function: Callable[[Any], Any], train: Any, y: Any) -> None:
        if not callable(function):
            raise ValueError("prepare is the function that makes the model's columns: write its name, without (...)")
        if not hasattr(train, "iloc") or not hasattr(train, "columns"):
            raise ValueError(f"with prepare, X is the DataFrame of the raw rows, not a {type(train).__name__}")
        self.function, self.pandas = function, sys.modules["pandas"]
        train = train.reset_index(drop=True)
        name = y.columns[0] if hasattr(y, "columns") else getattr(y, "name", None)
        right = [] if y is None else answers_of(y)[0]
        # train.csv has the column with the answers, and no question does.
        self.answer = [c for c in train.columns if c == name or train[c].notna().all() and train[c].tolist() == right]
        made = self.made = self._call(train)
        self.like = made[:1]  # for its columns, and the kind of table that the model takes
        self.is_sparse = hasattr(made, "toarray")  # then a fitted encoder made it, which takes each row by itself
        self.sample = train.iloc[_telling([train] if self.is_sparse else [train, self.pandas.DataFrame(made)])]
        self.prepared_sample = None if self.is_sparse else self._behind_sample(self.sample, [])

    def __call__(self, rows: Any) -> Any:
        """Return for each row what it gets when it stands behind the sample alone."""
        table, start = self._stack(rows), len(self.sample)
        if self.is_sparse:
            return self._call(table)[start:]
        parts = self._parts(table, list(range(start, len(table))))
        return self._as_made(self.pandas.concat(parts).sort_index())

    def of(self, rows: Any, constants: dict[Any, Any]) -> Any:
        """Return what the function makes of a whole table, to which some columns with one value each are added."""
        rows = rows.copy()
        for name, value in constants.items():
            rows[name] = value
        return self._call(rows[self.sample.columns])

    def goes_row_by_row(self) -> bool:
        """Return whether most rows depend on all others, as with a scaler that is fitted inside the function."""
        if self.is_sparse:
            return False
        more = self._behind_sample(self.sample, list(range(0, len(self.sample), 3)))
        return bool(_differ(more[: len(self.sample)], self.prepared_sample).any(axis=1).mean() > 0.9)

    def _stack(self, rows: Any) -> Any:
        """Return the sample and the rows, with the types of the sample. Else get_dummies makes Pclass_1.0."""
        columns = {}
        for name, known in self.sample.items():
            asked = known.iloc[[0] * len(rows)] if name in self.answer else rows[name]
            if known.dtype.kind in "iub" and asked.dtype != known.dtype:
                asked = asked.round().astype(known.dtype)
            columns[name] = self.pandas.concat([known, asked], ignore_index=True)
        return self.pandas.DataFrame(columns)

    def _parts(self, table: Any, places: list[int]) -> list[Any]:
        """Prepare some rows of a table in as few calls as give each of them what it gets alone."""
        start = len(self.sample)
        once = self._behind_sample(table, places)
        made = once[start:].set_axis(places, axis=0)
        if len(places) == 1:
            return [made]
        # With each row twice, means and counts move. A cell that stays does not depend on them.
        moves = _differ(once, self._behind_sample(table, places * 2)[: len(once)])
        # But one row with a new category or maximum changes the others, however often it is there.
        if (_differ(once[:start], self.prepared_sample) & ~moves[:start]).any():
            half = len(places) // 2
            return self._parts(table, places[:half]) + self._parts(table, places[half:])
        # Rows with a gap in the same column do not move its mean, so they can be asked together.
        groups = collections.defaultdict(list)
        for place, cells in zip(places, moves[start:]):
            groups[tuple(cells.nonzero()[0])].append(place)
        parts = [made.loc[groups.pop(())]] if () in groups else []
        for group in groups.values():
            for some in [group] if len(group) < len(places) else [[place] for place in group]:
                parts += self._parts(table, some)
        return parts

    def _behind_sample(self, table: Any, places: list[int]) -> Any:
        """Return the sample and some rows of a table that begins with it, as a DataFrame with the model's columns."""
        made = self._call(table.iloc[[*range(len(self.sample)), *places]])
        if not hasattr(made, "columns"):
            return self.pandas.DataFrame(made).reset_index(drop=True)
        wanted, made = self.like.columns, made.reset_index(drop=True)
        if made.columns.equals(wanted):
            return made
        if wanted.isin(made.columns).all():  # a new category has made a column that the model does not know
            return made[wanted]
        if len(made.columns) == len(wanted):  # such as the names of pandas.qcut, which have its limits
            return made.set_axis(wanted, axis=1)
        raise ValueError(f"prepare makes no column {wanted.difference(made.columns)[0]} for these rows")

    def _call(self, table: Any) -> Any:
        made = self.function(table.reset_index(drop=True))  # a copy, which it may change
        if made is None:
            raise ValueError("prepare returns nothing: end it with return, and the table that the model takes")
        made = made.tocsr() if hasattr(made, "tocsr") else made
        count = made.shape[0] if hasattr(made, "shape") else len(made)
        if count != len(table):
            raise ValueError(f"prepare makes {count} rows of {len(table)}. It must keep each: fill gaps, drop no rows")
        if hasattr(made, "iloc") and made.index.name is None and set(made.index) == set(range(count)):
            return made.sort_index()  # it may have sorted them
        return made

    def _as_made(self, made: Any) -> Any:
        """Return a DataFrame as the kind of table that the function gives."""
        if hasattr(self.like, "columns"):
            for name, kind in self.like.dtypes.items():
                if kind.name == "category":
                    made[name] = as_category(made[name], kind)
            return made
        if hasattr(self.like, "iloc"):  # one column, such as texts
            return made.iloc[:, 0]
        if hasattr(self.like, "new_tensor"):  # PyTorch
            return self.like.new_tensor(made.to_numpy())
        values = made.to_numpy().reshape(-1, *sys.modules["numpy"].shape(self.like)[1:])
        return values.tolist() if isinstance(self.like, list) else values


def _telling(tables: list[Any]) -> list[int]:
    """Return the places of the sample: rows from all over, and one for each category, gap and extreme."""
    places = set(range(0, len(tables[0]), math.ceil(len(tables[0]) / SAMPLE)))
    for table in tables:
        for _, column in table.reset_index(drop=True).items():
            places.update(column.isna().drop_duplicates().index)
            if column.nunique() <= CATEGORIES:
                places.update(column.drop_duplicates().index)
            elif column.dtype.kind in "iuf":
                places.update([column.idxmin(), column.idxmax()])
    return sorted(places)


def _differ(a: Any, b: Any) -> Any:
    """Return for each cell of two DataFrames whether it differs. Two gaps are the same."""
    return a.to_numpy(object, na_value=None) != b.to_numpy(object, na_value=None)
