"""Checks that a served row gets the features that prepare gives it in its whole table.

It does not if a feature needs the other rows, as a count or a lag does: a served row stands behind a sample, alone.
"""

import contextlib
from typing import Any

from . import _frames as frames
from ._cells import rows_of
from ._folds import take
from ._prepare import KEEP_ORDER
from ._proof import is_same_vote
from ._table import count_of

CHECKED_ROWS = 50
SPREAD_ROWS = 1000  # the spread of a feature is estimated from so many training rows
TOLERANCE = 0.25  # of that spread. The sample's medians, means and quantiles are a little off, too
VOTE_TOLERANCE = 0.05  # of the spread of the predictions
ADVICE = (
    "A served row is prepared with only a sample of X, which changes counts, lags and other statistics. "
    "Compute them once outside prepare, and look them up there: rows.city.map(counts)"
)


def check_prepare(voter: Any, lend: Any) -> str:
    """Return a warning if serving changes a feature and the votes, else "". It also corrects the votes for lend."""
    prepare, problem = voter.prepare, ""
    with contextlib.suppress(Exception):  # a row that cannot be served gets an error when it is asked
        problem = _compare(voter, frames.select(prepare.train, prepare.features), prepare.made, "X")
    if frames.is_frame(lend) and not prepare.reorders:
        with contextlib.suppress(Exception):  # the function or the model rejects some of these rows
            rows = frames.select(lend, prepare.features)
            train, whole = prepare.with_training_rows(rows)
            # New rows may change the training rows' features, too, as a new category shifts all codes.
            places = _evenly(len(prepare.train), SPREAD_ROWS)
            if not _drift(take(prepare.made, places), take(train, places), prepare.made):
                if in_lend := _compare(voter, rows, whole, "lend"):
                    voter.fix_votes(rows_of(rows), voter.votes_on(whole))
                    fixed = "The rows of lend are prepared together with X instead, so only other rows are affected."
                    return f"{problem or in_lend} {fixed} {ADVICE}"
    return problem and f"{problem} {KEEP_ORDER if prepare.reorders else ADVICE}"


def _compare(voter: Any, rows: Any, whole: Any, table_name: str) -> str:
    """Serve some of the rows, and describe how they differ from whole, which has the features of all."""
    places = _evenly(len(rows), CHECKED_ROWS)
    expected, served = take(whole, places), voter.prepare(frames.reset_index(take(rows, places)))
    drift = _drift(expected, served, voter.prepare.made)
    if not drift:
        return ""
    before, after = voter.votes_on(expected), voter.votes_on(served)
    if _vote_error(before, after) <= VOTE_TOLERANCE:
        return ""
    changed = sum(not is_same_vote(*pair) for pair in zip(before, after))
    effect = f"The prediction changes for {changed} of {len(places)} checked rows."
    return f"prepare gives a row of {table_name} other features when it is served: {drift}. {effect}"


def _vote_error(expected: list[dict[str, Any]], actual: list[dict[str, Any]]) -> float:
    """Return the mean error of the values, of the probabilities or else of the classes, as _errors measures it."""

    def columns(votes: list[dict[str, Any]]) -> Any:
        cells = [vote.get("probabilities") or [vote.get("prediction", vote.get("label"))] for vote in votes]
        return frames.to_objects(cells).T

    return float(max(_errors(a, b, a).mean() for a, b in zip(columns(expected), columns(actual))))


def _evenly(count: int, most: int) -> list[int]:
    return list(range(0, count, 1 + (count - 1) // most))


def _drift(expected: Any, actual: Any, made: Any) -> str:
    """Describe the feature that differs most, or return "" if all are within TOLERANCE. made has the training rows."""
    usual, names = take(made, _evenly(count_of(made), SPREAD_ROWS)), []
    tables = [expected, actual, usual]
    if hasattr(made, "toarray"):  # too wide to compare each column
        names = sorted(set((expected != actual).nonzero()[1].tolist()))[:100]
        if not names:
            return ""
        tables = [table[:, names].toarray() for table in tables]
    columns = list(zip(*(frames.to_objects(table).T for table in tables)))
    errors = [_errors(*column) for column in columns]
    worst = max(range(len(errors)), key=lambda index: errors[index].mean())
    if errors[worst].mean() <= TOLERANCE:
        return ""
    name = (names or frames.column_names(made) or range(len(columns)))[worst]
    before, after = (cells[errors[worst].argmax()] for cells in columns[worst][:2])
    return f"feature {name!r} is {_short(after)} instead of {_short(before)}"


def _errors(expected: Any, actual: Any, usual: Any) -> Any:
    """Return each cell's error, in mean absolute deviations of usual. Any other difference than of numbers is 1."""
    import numpy

    errors = (expected != actual).astype(float)
    with contextlib.suppress(TypeError, ValueError), numpy.errstate(all="ignore"):  # a column of strings, say
        known = usual.astype(float)
        known = known[numpy.isfinite(known)]
        if errors.any() and len(known):
            scaled = abs(expected.astype(float) - actual.astype(float)) / abs(known - known.mean()).mean()
            return numpy.where(numpy.isfinite(scaled), scaled, errors)
    return errors


def _short(cell: Any) -> str:
    return "missing" if cell is None else f"{cell:.6g}" if isinstance(cell, float) else f"{cell!s:.40}"
