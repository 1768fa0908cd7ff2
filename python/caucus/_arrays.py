"""Reads any kind of table as arrays of numpy, for the search for leaks."""

import math
from collections.abc import Iterator
from typing import Any, NamedTuple

import numpy

COMMON_MULTIPLE = 277_200  # of 2 to 12, 24, 60 and 100


class Columns(NamedTuple):
    """The columns of a table that have different numbers. A gap has the mean of its column."""

    names: list[str]
    values: Any  # one row for each row of the table


def width_of(table: Any) -> int:
    """Return how many columns of a table are read, or 1 if it does not say that."""
    if hasattr(table, "toarray"):
        return len(_filled_columns(table))
    return math.prod(getattr(table, "shape", ())[1:])


def _filled_columns(sparse: Any) -> Any:
    """Return the places of the columns of a sparse table that are more than a rare word or a one-hot code."""
    return numpy.flatnonzero(numpy.bincount(sparse.tocsr().indices) > sparse.shape[0] / 25)


def _each_column(table: Any) -> Iterator[tuple[str, Any]]:
    if hasattr(table, "iloc") and table.ndim == 2:
        yield from ((str(name), column.to_numpy()) for name, column in table.items())
    elif hasattr(table, "get_columns"):  # polars
        yield from ((column.name, column.to_numpy()) for column in table.get_columns())
    elif hasattr(table, "toarray"):
        places = _filled_columns(table)
        yield from zip((f"feature{place}" for place in places), table.tocsr()[:, places].toarray().T)
    else:
        array = numpy.array(table, object) if isinstance(table, (list, tuple)) else numpy.asarray(table)
        yield from ((f"feature{place}", column) for place, column in enumerate(array.reshape(len(array), -1).T))


def _as_numbers(column: Any) -> Any:
    """Return a column as floats, or None if it has something else."""
    try:
        return column.astype(float) if column.dtype.kind in "biufO" else None
    except (TypeError, ValueError):
        return None


def columns_of(table: Any) -> Columns:
    names, columns, count = [], [], 0
    for name, column in _each_column(table):
        numbers, count = _as_numbers(column), len(column)
        if numbers is None:
            continue
        known = numpy.isfinite(numbers)
        if known.any() and numpy.ptp(numbers[known]) > 0:
            names.append(name)
            columns.append(numpy.where(known, numbers, numbers[known].mean()))
    return Columns(names, numpy.array(columns).reshape(len(columns), count).T)


def keys_of(table: Any) -> list[Any]:
    """Return the columns by which rows can be grouped, with their values numbered from 0.

    Texts come first, then whole numbers, and columns with only two values last.
    """
    keys = []
    for _, column in _each_column(table):
        numbers = _as_numbers(column)
        if numbers is None:
            seen: dict[str, int] = {}
            codes = numpy.array([seen.setdefault(str(cell), len(seen)) for cell in column])
        else:
            codes = numpy.unique(numpy.nan_to_num(numbers, nan=numpy.inf), return_inverse=True)[1]
        if 0 < codes.max() < len(codes) - 3:
            has_fractions = numbers is not None and bool((numpy.nan_to_num(numbers) % 1).any())
            keys.append(((codes.max() == 1, has_fractions, numbers is not None), codes))
    return [codes for _, codes in sorted(keys, key=lambda key: key[0])]


def with_column_shuffled(table: Any, name: str) -> Any:
    """Return a copy of a DataFrame or an array in which one column has another order."""
    place = [its_name for its_name, _ in _each_column(table)].index(name)
    order, changed = numpy.random.default_rng(0).permutation(len(table)), table.copy()
    if hasattr(table, "iloc"):
        changed[table.columns[place]] = table.iloc[order, place].set_axis(table.index, axis=0)
    else:
        changed[:, place] = table[order, place]
    return changed


def nudged(frame: Any) -> Iterator[Any]:
    """Yield copies of a DataFrame in which each column with many different values has changed a little.

    A look-up finds its rows in none of them. The first keeps rules about the size of a number and the start of a text,
    and the second those about a remainder, such as a weekday, and about the end of a text.
    """
    names = [name for name, column in frame.items() if column.astype(str).nunique() > 20]
    for step, pattern in (1, "{}x"), (COMMON_MULTIPLE, "x{}"):
        changed = frame.copy()
        for name in names:
            column = frame[name]
            if column.dtype.kind in "iu":
                changed[name] = column + numpy.full(len(column), step)  # an array, so that a small type gets wider
            elif column.dtype.kind == "f":
                changed[name] = column + 1e-4 * column.std()
            elif column.dtype.kind in "Mm":
                changed[name] = column + numpy.timedelta64(step, "s")
            elif column.dtype.kind == "O":
                changed[name] = [pattern.format(cell) if isinstance(cell, str) else cell for cell in column]
        yield changed
