"""Reads y, the right answers, in each shape that people have."""

from typing import Any

from ._frames import column_names, is_frame, library_of, series_of, to_list


def as_list(values: Any) -> list[Any]:
    """Return plain Python values, such as 1 for numpy.int64(1). A data frame gives a list for each row."""
    if is_frame(values):
        return [list(row) for row in zip(*map(to_list, series_of(values)))]
    if library_of(values):
        return to_list(values)
    if hasattr(values, "__array__") and not hasattr(values, "__iter__"):
        values = values.__array__()
    return list(values.tolist() if hasattr(values, "tolist") else values)


def answers_of(y: Any) -> tuple[list[Any], list[Any]]:
    """Return one answer for each row. If y is one-hot, also return the label of each of its columns."""
    names = column_names(y)
    rows = [row.tolist() if hasattr(row, "tolist") else row for row in as_list(y)]
    if not rows or not isinstance(rows[0], (list, tuple)):
        return rows, []
    width = len(rows[0])
    if width > 1 and all(row.count(1) == 1 and row.count(0) == width - 1 for row in rows):
        labels = names or list(range(width))
        return [labels[row.index(1)] for row in rows], labels
    if width != 1 and not names:
        raise ValueError(f"y has {width} columns, and is not one-hot. Caucus predicts one target: pass that column")
    return [row[0] for row in rows], []


def target_name(y: Any) -> Any:
    """Return the name of y, or of its first column. It is None for an array."""
    return column_names(y)[0] if is_frame(y) else getattr(y, "name", None)
