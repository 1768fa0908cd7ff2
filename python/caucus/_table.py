"""Makes tables of the kind that a model was fitted on, with the same type in each column."""

import collections
import math
import sys
from collections.abc import Sequence
from typing import Any

from ._cells import Column, Columns, cells_of, transpose
from ._frames import column_names, frame_like, is_frame, is_nullable, is_numeric, library_of, numpy_dtype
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


def is_sparse(X: Any) -> bool:
    """Return whether X is a sparse table of SciPy, or a data frame of sparse columns."""
    return hasattr(X, "toarray") or (library_of(X) == "pandas" and is_frame(X) and hasattr(X, "sparse"))


def sliceable(X: Any) -> Any:
    """Return a table in a form that part_of takes. Arrays of numbers and data frames are not copied."""
    if hasattr(X, "tocsr"):
        return X.tocsr()
    return X if library_of(X) or is_numeric(X) else cells_of(X)


def part_of(table: Any, rows: slice) -> Any:
    return getattr(table, "iloc", table)[rows]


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
    """Makes tables like X of the values that its columns have read."""

    def __init__(self, X: Any, columns: list[Column]) -> None:
        self.like, self.columns = X[:1], columns
        self.is_texts = not is_frame(X) and not hasattr(X, "toarray") and isinstance(next(iter(X)), str)
        self._series = series_of(self.like) if library_of(X) else [self.like] * len(columns)
        ranges = enumerate(map(whole_number_range, self._series))
        self._whole = {place: limits for place, limits in ranges if limits}  # the types without fractions
        self._nullable = [is_nullable(series) for series in self._series]
        self._dtypes = [numpy_dtype(series) if is_frame(X) else None for series in self._series]
        self._has_one_dtype = len(set(map(str, self._dtypes))) == 1 and self._dtypes[0] is not None

    def _unfit(self, table: Columns) -> dict[int, set[Any]]:
        """Return by column the values that the type of X cannot hold, such as 2.5 or NaN among whole numbers."""
        unfit = {place: {x for x in set(table[place]) if not self._fits(place, x)} for place in self._whole}
        return {place: values for place, values in unfit.items() if values}

    def _fits(self, place: int, x: float) -> bool:
        low, high = self._whole[place]
        return self._nullable[place] if x != x else x % 1 == 0 and low <= x <= high

    def batches(self, table: Columns) -> list[Sequence[int]]:
        """Return the places of rows that can stand in one table. Else one 2.5 would make 3.0 of each 3 above it."""
        unfit = self._unfit(table)
        if not unfit:
            return [range(len(table[0]))]
        places = collections.defaultdict(list)
        patterns = zip(*([x in values for x in table[column]] for column, values in unfit.items()))
        for place, pattern in enumerate(patterns):
            places[pattern if is_frame(self.like) else any(pattern)].append(place)  # an array has one type
        return list(places.values())

    def __call__(self, table: Columns) -> Any:
        X = self.like
        cells = [column.cells(values) for column, values in zip(self.columns, table)]
        if self.is_texts:
            return cells[0]
        unfit = self._unfit(table)
        if library_of(X):
            floats = {place: list(map(float, table[place])) for place in unfit}
            return self._frame([floats.get(place, values) for place, values in enumerate(cells)], set(unfit))
        if hasattr(X, "new_tensor"):  # PyTorch
            return X.new_tensor(transpose(table))
        if not hasattr(X, "dtype"):
            return list(map(list, zip(*cells)))
        dtype = float if unfit else X.dtype
        if X.dtype.kind in "SU":  # a new word may be longer, and NaN must not become the text "nan"
            dtype = object if any(x != x for values in table for x in values) else X.dtype.kind
        if hasattr(X, "toarray"):  # transpose would make an object of each zero
            return type(X)(sys.modules["numpy"].array(cells, dtype=dtype).T)
        return sys.modules["numpy"].array(transpose(cells), dtype=dtype)

    def _frame(self, cells: Columns, unfit: set[int]) -> Any:
        """Return a data frame, or a single column. Arrays are for speed: a Series takes longer than many models."""
        if self._has_one_dtype and not unfit:
            return type(self.like)(sys.modules["numpy"].array(cells, self._dtypes[0]).T, columns=self.like.columns)
        columns = []
        for place, (like, dtype) in enumerate(zip(self._series, self._dtypes)):
            if dtype is not None:
                columns.append(sys.modules["numpy"].array(cells[place], float if place in unfit else dtype))
            else:
                columns.append(series_like(like, list(cells[place]), as_float=place in unfit))
        return frame_like(self.like, column_names(self.like), columns) if is_frame(self.like) else columns[0]
