"""Finds out whether a model votes as it predicts, although its rows go through Caucus."""

import math
from collections.abc import Callable
from typing import Any

from ._cells import as_asked, cells_of, rows_of, transpose
from ._table import Tables

ADVICE = "Convert that column to plain numbers or strings, and refit the model"


def doubt(X: Any, tables: Tables, votes: Callable[[Any], list[dict[str, Any]]]) -> str:
    """Ask about some rows as they are, and as they come from a node. Return what differs, or "" if nothing does.

    votes: what the model says for a table
    """
    for column in tables.columns:
        if column.is_nested and "values" not in column.card:  # the rows of X would pass, since they are looked up
            return f"New lists in the column {column.card['name']} arrive as strings. {ADVICE}"
    try:
        direct = votes(X)
    except Exception:  # it takes the rows only as Caucus gives them, or cannot judge each of them
        return ""
    rows = [[column.read(as_asked(value)) for column, value in zip(tables.columns, row)] for row in rows_of(X)]
    try:
        asked = votes(tables(transpose(rows)))
        wrong = [place for place, pair in enumerate(zip(direct, asked)) if not is_same_vote(*pair)]
        problem = f"The model's votes differ from its predictions for {len(wrong)} of {len(rows)} checked rows of X."
    except Exception as e:  # models raise what they like
        wrong, problem = list(range(len(rows))), f"The model predicts rows of X, but cannot vote on them ({e})."
    if not wrong:
        return ""
    cells = cells_of(X)
    changes: dict[str, str] = {}
    for place in wrong:
        for column, cell, value in zip(tables.columns, cells[place], rows[place]):
            before, after = repr(cell), repr(column.cell(value))
            if before != after:
                changes.setdefault(column.card["name"], f"{before:.40} arrives as {after:.40}")
    if changes:
        said = " ".join(f"In the column {name}, {change}." for name, change in list(changes.items())[:3])
        return f"{problem} {said} {ADVICE}"
    if not all(map(is_same_vote, direct, votes(X))):
        return ""  # it answers by chance
    return f"{problem} All values arrive unchanged. Does it use the index of X? Make that a column"


def is_same_vote(a: dict[str, Any], b: dict[str, Any]) -> bool:
    """Return whether two votes differ by no more than rounding."""
    numbers = zip(_numbers_of(a), _numbers_of(b))
    close = all(math.isclose(x, y, rel_tol=1e-4, abs_tol=1e-4) or x != x and y != y for x, y in numbers)
    return close and a.get("label") == b.get("label")


def _numbers_of(vote: dict[str, Any]) -> list[float]:
    shares = vote.get("probabilities", [])
    return [vote.get("prediction", 0), *(shares.values() if isinstance(shares, dict) else shares)]
