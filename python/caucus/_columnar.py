"""Encodes a table by columns, for a node. The format is drawn in node/api/columnar/columnar.go."""

import array
import itertools
import json
import math
import sys
from collections.abc import Sequence
from typing import Any

CONTENT_TYPE = "application/vnd.caucus.columnar"
MAX_NUMBER = 1e15  # from here on, a node keeps the digits of a number as they are written, since it may be an id


def as_numbers(cells: Sequence[Any]) -> "array.array[float] | None":
    """Return the cells as an array with NaN for None, or None unless all are floats or integers below MAX_NUMBER."""
    kinds = set(map(type, cells))
    if not kinds <= {float, int, type(None)}:
        return None
    if type(None) in kinds:
        cells = [math.nan if cell is None else cell for cell in cells]
    largest = max(itertools.chain([0], map(abs, cells)))  # NaN is never greater
    return array.array("d", cells) if largest < MAX_NUMBER else None


def encode(columns: Sequence[Sequence[Any]], meta: Any = None) -> bytes:
    """Return a message. Each column is an array("d"), or a list of JSON scalars."""
    cells = [None if isinstance(column, array.array) else column for column in columns]
    header = json.dumps({"rows": len(columns[0]), "columns": cells, "meta": meta})
    numbers = array.array("d", b"".join(column for column in columns if isinstance(column, array.array)))
    if sys.byteorder == "big":
        numbers.byteswap()
    return header.encode() + b"\n" + numbers.tobytes()


def size_of(columns: Sequence[Sequence[Any]]) -> int:
    """Return how many bytes the columns take in a message."""
    return sum(8 * len(column) if isinstance(column, array.array) else len(json.dumps(column)) for column in columns)


def decode(message: bytes) -> tuple[list[Sequence[Any]], Any]:
    """Return the columns of a message, with None for each missing value, and its meta.

    Numbers of which none is missing stay an array("d"), so that later steps need not look at each.
    """
    line, _, rest = message.partition(b"\n")
    header = json.loads(line)
    numbers = array.array("d", rest)
    if sys.byteorder == "big":
        numbers.byteswap()
    rows, start = header["rows"], 0
    columns = []
    for cells in header["columns"]:
        if cells is None:
            cells = _without_nan(numbers[start : start + rows])
            start += rows
        if len(cells) != rows:
            raise ValueError(f"a column has {len(cells)} values, but the table has {rows} rows")
        columns.append(cells)
    return columns, header.get("meta")


def _without_nan(numbers: Sequence[float]) -> Sequence[float | None]:
    numpy = sys.modules.get("numpy")
    has_nan = numpy.isnan(numbers).any() if numpy else math.isnan(sum(numbers))
    return [x if x == x else None for x in numbers] if has_nan else numbers
