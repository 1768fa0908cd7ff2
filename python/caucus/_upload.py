"""Encodes labelled rows for POST /evaluate/{name}, a part at a time. The format is in node/api/upload.go."""

import csv
import io
import json
from collections.abc import Iterable, Iterator
from typing import Any

from ._answers import answers_of
from ._cells import names_of, rows_of, word
from ._ids import ids_in_index
from ._table import count_of, part_of, sliceable

CONTENT_TYPE = "application/vnd.caucus.test"
MAX_MB = 512  # as api.MaxTest
PART_CELLS = 200_000
ANSWER = "true target value"


class Upload:
    """The body of a request, for the node with this reply to GET /card. It can be sent more than once."""

    def __init__(self, X: Any, y: Any, card: dict[str, Any]) -> None:
        if X is None or y is None:
            raise ValueError("pass both X and y, or neither: node.evaluate(X_new, y_new)")
        if any(column.get("picture") for column in card["columns"]):
            raise ValueError("to evaluate on images, pass their folder to the command: !caucus evaluate FOLDER")
        names = names_of(X) or [column["name"] for column in card["columns"]]
        self._label = card["target"] if card.get("target") and card["target"] not in names else ANSWER
        self._part_rows = 1 + PART_CELLS // max(1, len(names))
        self._ids = ids_in_index(X, card)
        self._header = [*names, card["id_column"], self._label] if self._ids else [*names, self._label]
        self._rows = sliceable(X)
        self._count = count_of(self._rows)
        self._answers = answers_of(y)[0]
        if self._count != len(self._answers):
            raise ValueError(f"X has {self._count} rows, but y has {len(self._answers)}")
        self._check_size()

    def _check_size(self) -> None:
        """Refuse what the node would, without writing it all first. Evenly spaced rows give the size."""
        step = 1 + self._count // self._part_rows
        size = step * len(self._lines(slice(None, None, step))) >> 20 if step > 1 else 0
        if size > MAX_MB:
            raise ValueError(f"X has about {size:,} MB as CSV, but the limit is {MAX_MB} MB: use a random sample")

    def __iter__(self) -> Iterator[bytes]:
        yield json.dumps({"label": self._label}).encode() + b"\n" + _as_csv([self._header])
        for start in range(0, self._count, self._part_rows):
            yield self._lines(slice(start, start + self._part_rows))

    def _lines(self, part: slice) -> bytes:
        rows = rows_of(part_of(self._rows, part))
        for row, id in zip(rows, self._ids[part]):
            row.append(id)
        return _as_csv([*row, word(answer)] for row, answer in zip(rows, self._answers[part]))


def _as_csv(rows: Iterable[list[Any]]) -> bytes:
    text = io.StringIO()
    csv.writer(text).writerows(rows)
    return text.getvalue().encode(errors="replace")
