"""Makes tables of the kind that a model was fitted on, with the same type in each column."""

import collections
import math
import sys
from typing import Any

from ._cells import Column

SPARSE_COLUMNS = 10_000  # a question has a value for each column, also for the zeros
SPARSE_CELLS = 2_000_000  # of a sparse table, only so many are looked at


def count_of(X: Any) -> int:
    """Return how many rows a table has. A sparse one has no len."""
    return int(X.shape[0]) if hasattr(X, "toarray") else len(X)


def step_of(X: Any) -> int:
    """Return n, so that each n-th row of X describes it well enough, and fits into the memory."""
    if not hasattr(X, "toarray"):
        return 1 + len(X) // 100_000
    if X.shape[1] > SPARSE_COLUMNS:
        advice = "Put the step that makes them into a Pipeline with your model, and share that with the raw rows"
        raise ValueError(f"X has {X.shape[1]} columns, and a question can have {SPARSE_COLUMNS}. {advice}")
    return 1 + max(count_of(X) // 100_000, count_of(X) * int(X.shape[1]) // SPARSE_CELLS)


def as_category(column: Any, dtype: Any) -> Any:
    """Return a Series with these categories. Any other value becomes a gap, which pandas 3 does not do by itself."""
    codes = {category: code for code, category in enumerate(dtype.categories)}
    pandas = sys.modules["pandas"]
    values = pandas.Categorical.from_codes([codes.get(value, -1) for value in column], dtype=dtype)
    return pandas.Series(values, index=column.index)


class Tables:
    """Makes tables like X of rows that its columns have read."""

    def __init__(self, X: Any, columns: list[Column]) -> None:
        self.like, self.columns = X[:0], columns
        self.is_texts = not hasattr(X, "columns") and not hasattr(X, "toarray") and isinstance(next(iter(X)), str)
        self._whole: dict[int, tuple[float, float]] = {}  # the places of types without fractions, and their limits
        for place, dtype in enumerate(self._dtypes()):
            kind = getattr(dtype, "kind", "")
            if kind == "b":
                self._whole[place] = 0, 1
            elif kind in ("i", "u"):
                size = 2 ** (8 * getattr(dtype, "subtype", dtype).itemsize)
                self._whole[place] = (0, size - 1) if kind == "u" else (-size // 2, size // 2 - 1)

    def _dtypes(self) -> list[Any]:
        X = self.like
        if hasattr(X, "iloc") and X.ndim == 2:
            return list(X.dtypes)
        return [getattr(X, "dtype", None)] * len(self.columns)

    def _unfit(self, row: list[Any]) -> frozenset[int]:
        """Return the places where the type of X cannot hold the value, such as 2.5 among whole numbers."""
        whole = ((place, row[place], limits) for place, limits in self._whole.items() if not math.isnan(row[place]))
        return frozenset(place for place, x, (low, high) in whole if not (x.is_integer() and low <= x <= high))

    def batches(self, rows: list[list[Any]]) -> list[list[int]]:
        """Return the places of rows that can stand in one table. Else one 2.5 would make 3.0 of each 3 above it."""
        places = collections.defaultdict(list)
        for place, row in enumerate(rows):
            unfit = self._unfit(row)
            places[unfit if hasattr(self.like, "iloc") else bool(unfit)].append(place)  # an array has one type
        return list(places.values())

    def __call__(self, rows: list[list[Any]]) -> Any:
        X = self.like
        cells = [[column.cell(value) for column, value in zip(self.columns, row)] for row in rows]
        if self.is_texts:
            return [row[0] for row in cells]
        unfit = {place for row in rows for place in self._unfit(row)}
        if hasattr(X, "iloc"):
            return self._pandas(rows, cells, unfit)
        if hasattr(X, "rows"):  # polars
            return type(X)([list(column) for column in zip(*cells)], schema=X.schema, orient="col", strict=False)
        if hasattr(X, "new_tensor"):  # PyTorch
            return X.new_tensor(rows)
        if not hasattr(X, "dtype"):
            return cells
        dtype = float if unfit else X.dtype.kind if X.dtype.kind in "SU" else X.dtype  # a new word may be longer
        array = sys.modules["numpy"].array([tuple(row) for row in cells], dtype=dtype)
        return type(X)(array) if hasattr(X, "toarray") else array

    def _pandas(self, rows: list[list[Any]], cells: list[list[Any]], unfit: set[int]) -> Any:
        pandas, columns = sys.modules["pandas"], {}
        for place, (dtype, values) in enumerate(zip(self._dtypes(), zip(*cells))):
            if place in unfit:
                columns[place] = pandas.Series([row[place] for row in rows], dtype=float)
            elif dtype.name == "category":
                columns[place] = as_category(pandas.Series(values, dtype=object), dtype)
            else:
                columns[place] = pandas.Series(list(values), dtype=dtype)
        if self.like.ndim == 1:
            return columns[0].rename(self.like.name)
        return type(self.like)(columns).set_axis(self.like.columns, axis=1)
