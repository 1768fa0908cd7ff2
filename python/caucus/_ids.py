"""Finds the id of each row, for caucus.share(id=...). See ml/rowmatch/rowid.go."""

import hashlib
import re
from collections.abc import Sequence
from typing import Any

from ._answers import as_list, target_name
from ._cells import plain, word
from ._folds import take
from ._frames import column_names, is_frame, library_of, select

WHOLE_NUMBER = re.compile(r"^(-?)0*(\d+)(?:\.0*)?$")


def find_ids(table: Any, name: str) -> list[str] | None:
    """Return the ids in the column or index level of that name, or None without either. A missing id is ""."""
    if is_frame(table) and name in column_names(table):
        cells = as_list(table[name])
    elif library_of(table) == "pandas" and name in table.index.names:
        cells = table.index.get_level_values(name).tolist()
    else:
        return None
    return ["" if cell is None else word(cell) for cell in map(plain, cells)]


def require_ids(table: Any, name: Any, argument: str) -> list[str]:
    """Like find_ids, but raise if the table lacks the ids. argument is the table's name, for the message."""
    if not isinstance(name, str) or not name:
        raise TypeError(f'id must be a column name, such as id="Id", not {name!r:.40}')
    ids = find_ids(table, name)
    if ids is None:
        advice = f'Keep that column in {argument}, or make it the index: read_csv(..., index_col="{name}")'
        raise ValueError(f'id="{name}", but {argument} has no column or index of that name. {advice}')
    return ids


def ids_in_index(table: Any, card: dict[str, Any]) -> list[str]:
    """Return the ids that a request must add to the table's columns. card is the node's reply to GET /card."""
    name = card.get("id_column")
    return [] if not name or name in column_names(table) else find_ids(table, name) or []


def training_ids(X: Any, y: Any, name: Any) -> list[str]:
    """Return the id of each row of X."""
    ids = require_ids(X, name, "X")
    if name == target_name(y):
        raise ValueError(f"{name} is the target, so it cannot be the id. Name another column")
    return ids


def without_unused_id(model: Any, X: Any, name: str) -> Any:
    """Remove the id column from X if the model was fitted without it."""
    names = column_names(X)
    features = getattr(model, "feature_names_in_", None)
    if features is None:
        is_unused = getattr(model, "n_features_in_", None) == len(names) - 1
    else:
        is_unused = name not in list(features)
    return select(X, [other for other in names if other != name]) if is_unused and name in names else X


def features_with(ids: Sequence[str], rows: Sequence[Sequence[Any]]) -> list[int]:
    """Return the indexes of the features whose value in each row is the id of that row."""
    def is_id(cell: Any, id: str) -> bool:
        return ("" if cell is None else word(cell).strip()) == id.strip()

    features = range(len(rows[0]) if rows else 0)
    return [j for j in features if all(is_id(row[j], id) for row, id in zip(rows, ids))]


def sample_indexes(count: int, step: int, ids: Sequence[str] | None) -> Sequence[int]:
    """Return the indexes of one in step rows.

    With ids, these are the rows with the lowest rowmatch.IDKey, so that teammates choose the same rows in any order.
    """
    indexes = range(0, count, step)
    if ids is None or step == 1:
        return indexes
    keys = [hashlib.sha256(b"id " + WHOLE_NUMBER.sub(r"\1\2", text.strip()).encode()).digest() for text in ids]
    return sorted(sorted(range(count), key=keys.__getitem__)[: len(indexes)])


def pick(table: Any, indexes: Sequence[int]) -> Any:
    """Return the rows of a table or list at a result of sample_indexes."""
    return table[:: indexes.step] if isinstance(indexes, range) else take(table, list(indexes))
