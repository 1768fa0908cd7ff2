"""Sends a table to /consensus in batches: by columns, or as JSON rows to get the members' votes."""

import array
import math
import sys
import warnings
from collections.abc import Iterator, Sequence
from typing import Any

from ._answers import as_list
from ._cells import Columns, cells_of, names_of, plain, transpose
from ._columnar import MAX_NUMBER, as_numbers, size_of
from ._dates import in_one_order
from ._frames import is_frame, is_numeric, series_of
from ._ids import ids_in_index
from ._table import is_sparse, part_of, sliceable

BATCH_ROWS = 1000
LARGE_BATCH_ROWS = 5000  # for narrow tables: most models take far longer per row in small calls
LARGE_BATCH_VALUES = 250_000
# A value takes 8 bytes, and a request at most 1 MB without the password, or 64 MB with it.
GUEST_BATCH_VALUES = 100_000
BATCH_VALUES = 4_000_000
SPARSE_BATCH_VALUES = 500_000  # with its zeros, a batch is far larger than the table

Reply = tuple[dict[str, Any], Columns]  # of /consensus, and its columns: the predictions, then each class's probability


class InputTable:
    """The rows to predict, for the node with this reply to GET /card."""

    def __init__(self, X: Any, card: dict[str, Any]) -> None:
        self._card = card
        self._sparse = sliceable(X) if is_sparse(X) and X.shape[1] else None
        if self._sparse is None:
            self._columns = _columns_of(X)
            self._width = len(self._columns)
            self.count = len(self._columns[0]) if self._columns else 0
        else:
            self._columns = []  # those to add to each batch
            self.count, self._width = X.shape
        self._names = names_of(X)
        nameless = [f"feature{i}" for i in range(len(card["columns"]))]
        if [column["name"] for column in card["columns"]] == nameless and set(self._names or []).isdisjoint(nameless):
            self._names = None
        if self._names and (ids := ids_in_index(X, card)):
            self._names.append(card["id_column"])
            self._columns.append(ids)
            self._width += 1

    def ask(self, node: Any, options: dict[str, Any], with_votes: bool = False) -> Iterator[Reply]:
        """Yield the reply for each batch. Only one in JSON has the members' votes."""
        if self._names and self.count > 1:
            options = {**options, "is_table": True}
        size = self._batch_rows(bool(node.password), "timeout" in options, with_votes)
        if self._card.get("id_column") and self.count:  # equal parts: a short last one could hide another table's ids
            size = math.ceil(self.count / math.ceil(self.count / size))
        max_bytes = 8 * (BATCH_VALUES if node.password else GUEST_BATCH_VALUES)
        if self.count > 1 and self._sparse is None:
            self._settle_dates()
        for start in range(0, self.count, size):
            for batch in _parts(self._batch(slice(start, start + size)), max_bytes):
                if with_votes:
                    yield ask_rows(node, list(map(self.named, _rows_of(batch))), options)
                else:
                    columns, reply = node._ask_columnar(batch, {"names": self._names, **options})
                    yield reply, columns

    def _settle_dates(self) -> None:
        """Make all batches read their dates in the order that the whole column shows."""
        on_card = {column["name"].lower(): column for column in self._card["columns"]}
        for j, name in enumerate(self.feature_names()[:self._width]):
            self._columns[j] = in_one_order(self._columns[j], on_card.get(name.lower(), {}))

    def _batch_rows(self, is_owner: bool, has_timeout: bool, with_votes: bool) -> int:
        """Return how many rows a request has. A user's timeout is meant for BATCH_ROWS."""
        values = BATCH_VALUES if is_owner else GUEST_BATCH_VALUES
        if self._sparse is not None:
            values = min(values, SPARSE_BATCH_VALUES)
        if with_votes:
            values //= 8  # JSON repeats each name
        width = max(1, self._width, len(self._card["columns"]), len(self._card["classes"] or ()))
        if is_owner and not has_timeout and LARGE_BATCH_ROWS * width <= LARGE_BATCH_VALUES:
            return LARGE_BATCH_ROWS
        return max(1, min(BATCH_ROWS, values // max(1, self._width)))

    def _batch(self, rows: slice) -> Columns:
        """Return the columns of some rows. Only here does a sparse table get its zeros."""
        columns = [] if self._sparse is None else _columns_of(part_of(self._sparse, rows))
        return columns + [column[rows] for column in self._columns]

    def rows(self) -> list[list[Any]]:
        """Return rows as lists of JSON values."""
        return _rows_of(self._batch(slice(None)))

    def named(self, row: list[Any]) -> Any:
        """Return a row as a request has it."""
        return dict(zip(self._names, row)) if self._names else row

    def feature_names(self) -> list[str]:
        """Return the name by which the node knows each column."""
        if self._names:
            return self._names
        names = [column["name"] for column in self._card["columns"]]
        if self._width > len(names):  # X has all columns of the training file
            for position in self._card.get("left_out", []):
                names.insert(position, f"unused column {position}")
        return names


def ask_rows(node: Any, rows: list[Any], options: dict[str, Any]) -> Reply:
    """Send rows as JSON."""
    reply = node.ask("/consensus", {"instances": rows, **options})
    none = [0.0] * len(reply["classes"])
    return reply, transpose([[row["prediction"], *(row["shares"] or none)] for row in reply["results"]])


def _rows_of(batch: Columns) -> list[list[Any]]:
    return [list(map(plain, row)) for row in zip(*batch)]


def _parts(batch: Columns, max_bytes: int) -> Iterator[Columns]:
    """Yield a batch, or its halves if long texts make it too large for one request."""
    half = len(batch[0]) // 2
    if not half or size_of(batch) <= max_bytes:
        yield batch
        return
    yield from _parts([column[:half] for column in batch], max_bytes)
    yield from _parts([column[half:] for column in batch], max_bytes)


def _columns_of(X: Any) -> list[Sequence[Any]]:
    """Return each column of a table as an array of numbers, or else as a list of plain values."""
    if is_frame(X) and X.shape[1]:
        return list(map(_typed_column, series_of(X)))
    if hasattr(X, "toarray"):
        X = X.toarray()
    if is_numeric(X) and getattr(X, "ndim", 1) == 2 and X.shape[1]:
        return list(map(_typed_column, X.T))
    rows = cells_of(X)
    for number, row in enumerate(rows, 1):
        if not row:
            raise ValueError(f"row {number} of X has no values")
        if len(row) != len(rows[0]):
            raise ValueError(f"row {number} of X has {len(row)} values, but row 1 has {len(rows[0])}")
    return [_plain_column(cells) for cells in zip(*rows)]


def _typed_column(column: Any) -> Sequence[Any]:
    """Convert a column of a data frame or array. Numbers are copied in bulk, without a Python object for each."""
    numpy = sys.modules.get("numpy")
    if numpy and is_numeric(column):
        numbers = numpy.asarray(column).astype(float)
        if not (abs(numbers) >= MAX_NUMBER).any():
            return array.array("d", numbers.tobytes())
    return _plain_column(as_list(column))


def _plain_column(cells: Sequence[Any]) -> Sequence[Any]:
    if numbers := as_numbers(cells):
        return numbers
    values = [plain(cell, _infinite) for cell in cells]
    return as_numbers(values) or values


def _infinite(value: float) -> None:
    warnings.warn(f"X has the value {value}, which is treated as missing")
