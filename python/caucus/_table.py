"""Makes tables of the kind that a model was fitted on, with the same type in each column."""

import collections
import math
import sys
from typing import Any

from ._cells import Column
from ._frames import column_names, frame_like, is_frame, is_nullable, library_of
from ._frames import series_like, series_of, whole_number_range

SPARSE_COLUMNS = 10_000  # a question has a value for each column, also for the zeros
SPARSE_CELLS = 2_000_000  # of a sparse table, only so many are looked at


def count_of(X: Any) -> int:
    """Return how many rows a table has. A sparse one has no len."""
    if hasattr(X, "toarray"):
        return int(X.shape[0])
    if not hasattr(X, "__len__"):  # such as a DMatrix or a LazyFrame
        raise TypeError(f"cannot read rows from a {type(X).__name__}: pass a data frame, an array or a list")
    return len(X)


def step_of(X: Any) -> int:
    """Return n, so that each n-th row of X describes it well enough, and fits into the memory."""
    if not hasattr(X, "toarray"):
        return 1 + len(X) // 100_000
    if X.shape[1] > SPARSE_COLUMNS:
        advice = "Put the step that computes them into a Pipeline with your model, and share that with the raw rows"
        raise ValueError(f"X has {X.shape[1]} features, but a request can have at most {SPARSE_COLUMNS}. {advice}")
    return 1 + max(count_of(X) // 100_000, count_of(X) * int(X.shape[1]) // SPARSE_CELLS)


def null_of(X: Any) -> float | None:
    """Return what stands for a missing value when a table like X is built."""
    has_dates = getattr(getattr(X, "dtype", None), "kind", "") in ("m", "M")
    return None if has_dates or library_of(X) in ("polars", "pyarrow") else math.nan


class Tables:
    """Makes tables like X of rows that its columns have read."""

    def __init__(self, X: Any, columns: list[Column]) -> None:
        self.like, self.columns = X[:1], columns
        self.is_texts = not is_frame(X) and not hasattr(X, "toarray") and isinstance(next(iter(X)), str)
        self._series = series_of(self.like) if library_of(X) else [self.like] * len(columns)
        ranges = enumerate(map(whole_number_range, self._series))
        self._whole = {place: limits for place, limits in ranges if limits}  # the types without fractions
        self._nullable = [is_nullable(series) for series in self._series]

    def _unfit(self, row: list[Any]) -> frozenset[int]:
        """Return the places where the type of X cannot hold the value, such as 2.5 or NaN among whole numbers."""
        return frozenset(place for place in self._whole if not self._fits(place, row[place]))

    def _fits(self, place: int, x: float) -> bool:
        low, high = self._whole[place]
        return self._nullable[place] if x != x else x % 1 == 0 and low <= x <= high

    def batches(self, rows: list[list[Any]]) -> list[list[int]]:
        """Return the places of rows that can stand in one table. Else one 2.5 would make 3.0 of each 3 above it."""
        places = collections.defaultdict(list)
        for place, row in enumerate(rows):
            unfit = self._unfit(row)
            places[unfit if is_frame(self.like) else bool(unfit)].append(place)  # an array has one type
        return list(places.values())

    def __call__(self, rows: list[list[Any]]) -> Any:
        X = self.like
        cells = [[column.cell(value) for column, value in zip(self.columns, row)] for row in rows]
        if self.is_texts:
            return [row[0] for row in cells]
        unfit = {place for row in rows for place in self._unfit(row)}
        if library_of(X):
            return self._frame(rows, cells, unfit)
        if hasattr(X, "new_tensor"):  # PyTorch
            return X.new_tensor(rows)
        if not hasattr(X, "dtype"):
            return cells
        dtype = float if unfit else X.dtype
        if X.dtype.kind in "SU":  # a new word may be longer, and NaN must not become the text "nan"
            dtype = object if any(x != x for row in rows for x in row) else X.dtype.kind
        array = sys.modules["numpy"].array([tuple(row) for row in cells], dtype=dtype)
        return type(X)(array) if hasattr(X, "toarray") else array

    def _frame(self, rows: list[list[Any]], cells: list[list[Any]], unfit: set[int]) -> Any:
        columns = []
        for place, like in enumerate(self._series):
            values = [float(row[place]) for row in rows] if place in unfit else [row[place] for row in cells]
            columns.append(series_like(like, values, as_float=place in unfit))
        return frame_like(self.like, column_names(self.like), columns) if is_frame(self.like) else columns[0]
