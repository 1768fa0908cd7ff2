"""Reads any kind of table as arrays of numpy, for the search for leaks."""

import datetime
import math
import sys
from collections.abc import Iterator
from typing import Any, NamedTuple

import numpy

from ._folds import take
from ._frames import column_names, is_frame, is_nullable, library_of, reset_index, series_of, to_list, with_columns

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
    if is_frame(table):
        yield from zip(map(str, column_names(table)), map(numpy.asarray, series_of(table)))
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
    order = numpy.random.default_rng(0).permutation(len(table)).tolist()
    if is_frame(table):
        shuffled = reset_index(take(series_of(table)[place], order))
        return with_columns(table, {column_names(table)[place]: shuffled})
    changed = table.copy()
    changed[:, place] = table[order, place]
    return changed


def nudged(frame: Any) -> Iterator[Any]:
    """Yield copies of a DataFrame in which each column with many different values has changed a little.

    A look-up finds its rows in none of them. The first keeps rules about the size of a number and the start of a text,
    and the second those about a remainder, such as a weekday, and about the end of a text.
    """
    names = [name for name in column_names(frame) if len(set(map(str, to_list(frame[name])))) > 20]
    for step, pattern in (1, "{}x"), (COMMON_MULTIPLE, "x{}"):
        yield with_columns(frame, {name: _nudged_column(frame[name], step, pattern) for name in names})


def _nudged_column(column: Any, step: int, pattern: str) -> Any:
    cells = to_list(column)
    floats = [cell for cell in cells if isinstance(cell, float) and math.isfinite(cell)]
    shift = 1e-4 * float(numpy.std(floats or [0]))

    def nudge(cell: Any) -> Any:
        if isinstance(cell, (int, float)):
            return cell + (shift if floats else step)
        if isinstance(cell, (datetime.datetime, datetime.timedelta)):
            return cell + datetime.timedelta(seconds=step)
        return pattern.format(cell) if isinstance(cell, str) else cell

    # The library infers the type anew, so that a small integer type gets wider, and new categories are kept.
    name = library_of(column)
    make = sys.modules[name].array if name == "pyarrow" else sys.modules[name].Series
    changed = make([nudge(cell) for cell in cells])
    return changed.convert_dtypes() if name == "pandas" and is_nullable(column) else changed
