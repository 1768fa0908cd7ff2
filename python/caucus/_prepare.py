"""Runs the function that makes a model's columns of the raw ones, so that a row gets the same answer in any file.

Such functions are written for a whole table. On one row, get_dummies finds one category, and median() the row
itself. So asked rows stand behind a fixed sample of the training rows, and only theirs are kept.
"""

import collections
import math
import random
import time
from collections.abc import Callable
from typing import Any

from . import _frames as frames
from ._answers import answers_of, target_name
from ._folds import take

SAMPLE = 1000  # rows. A smaller table is taken whole, so that its medians are those that the model has learnt with
CATEGORIES = 100  # in a column with at most so many values, the sample has each of them
MAX_COPIES = 5  # of one row behind the sample; more would shift its means
KEEP_ORDER = "Keep the order, or with pandas the index: sort without reset_index, and merge with how='left'"


class Prepare:
    """Makes what the model takes of a DataFrame with the raw columns."""

    def __init__(self, function: Callable[[Any], Any], train: Any, y: Any) -> None:
        if not callable(function):
            raise ValueError("prepare must be the function that computes the features: pass its name, without (...)")
        if not frames.is_frame(train):
            raise ValueError(f"with prepare, X must be a DataFrame of the raw rows, not a {type(train).__name__}")
        self.function, self.train = function, train
        right = [] if y is None else answers_of(y)[0]
        # train.csv has the column with the answers, and no question does.
        names = frames.column_names(train)
        self.answer = [c for c in names if c == target_name(y) or frames.to_objects(train[c])[:, 0].tolist() == right]
        self.features = [name for name in names if name not in self.answer]
        made = self.made = self._call(train)
        self.is_sparse = hasattr(made, "toarray")  # then a fitted encoder made it, which takes each row by itself
        self.sample = take(train, _telling([train] if self.is_sparse else [train, made]))
        self._takes_floats: dict[Any, bool] = {}  # by the name of a column of integers
        self.reorders = False
        self.seconds = 0.0  # what the sample adds to each call
        self._try_sample()

    def _try_sample(self) -> None:
        start = time.perf_counter()
        self.prepared_sample = self._call(self.sample) if self.is_sparse else self._behind_sample(self.sample, [])
        self.seconds = time.perf_counter() - start
        self.reorders = not self.is_sparse and self._does_reorder()

    def __call__(self, rows: Any) -> Any:
        """Return for each row what it gets when it stands behind the sample alone."""
        table, start = self._stack(rows), len(self.sample)
        if self.is_sparse:
            return self._call(table)[start:]
        if self.reorders:
            parts = [([place], self._find_row(table, place)) for place in range(start, len(table))]
        else:
            parts = self._parts(table, list(range(start, len(table))))
        places = [place for its_places, _ in parts for place in its_places]
        made = frames.concat([part for _, part in parts])
        return self._with_known_categories(take(made, sorted(range(len(places)), key=places.__getitem__)))

    def of(self, rows: Any) -> Any:
        """Return what the function makes of a whole table that lacks the target."""
        return self._call(self._with_target(rows))

    def with_training_rows(self, rows: Any) -> tuple[Any, Any]:
        """Return the features of all training rows and of these rows, from one call on both."""
        start, made = len(self.train), self._call(frames.concat([self.train, self._with_target(rows)]))
        if not self.is_sparse:
            made = self._with_known_categories(self._with_model_columns(made))
        return made[:start], made[start:]

    def goes_row_by_row(self) -> bool:
        """Return whether most rows depend on all others, as with a scaler that is fitted inside the function."""
        if self.is_sparse:
            return False
        more = self._behind_sample(self.sample, list(range(0, len(self.sample), 3)))
        return bool(_differ(more[: len(self.sample)], self.prepared_sample).any(axis=1).mean() > 0.9)

    def _does_reorder(self) -> bool:
        """Return whether a shuffled sample gives the same values in some column, but no column follows its rows."""
        order = random.Random(0).sample(range(len(self.sample)), len(self.sample))
        try:
            expected = frames.to_objects(self.prepared_sample)[order]
            shuffled = frames.to_objects(self._with_model_columns(self._call(take(self.sample, order))))
            pairs = [(a, b) for a, b in zip(expected.T.tolist(), shuffled.T.tolist()) if len(set(a)) > 1]
            has_same_values = any(collections.Counter(a) == collections.Counter(b) for a, b in pairs)
        except Exception:  # the function needs sorted rows, or its cells are not hashable
            return False
        return has_same_values and not any(a == b for a, b in pairs)

    def _find_row(self, table: Any, place: int) -> Any:
        """Prepare one row with a function that reorders rows: it is the row that the sample alone does not give."""
        made = self._behind_sample(table, [place])
        before, after = frames.to_objects(self.prepared_sample), frames.to_objects(made)
        stable = [not collections.Counter(a) - collections.Counter(b) for a, b in zip(before.T, after.T)]
        keys = list(map(tuple, after[:, stable]))  # without the columns in which the row moves others, as by a median
        new = collections.Counter(keys) - collections.Counter(map(tuple, before[:, stable]))
        found = [index for index, key in enumerate(keys) if key in new]
        if len({tuple(after[index]) for index in found}) == 1:
            return take(made, found[:1])
        # The row moves all others, as through a scaler. Repeated more often than any of them, it is the most frequent.
        copies = max(collections.Counter(map(tuple, before)).values()) + 1
        if copies <= MAX_COPIES:
            made = self._behind_sample(table, [place] * copies)
            rows = list(map(tuple, frames.to_objects(made)))
            frequent = [row for row, count in collections.Counter(rows).items() if count >= copies]
            if len(frequent) == 1:
                return take(made, [rows.index(frequent[0])])
        raise ValueError(f"prepare reorders the rows, so its output cannot be matched to them. {KEEP_ORDER}")

    def _with_target(self, rows: Any) -> Any:
        """Add the target as a constant column, because the function may expect it."""
        targets = {name: frames.reset_index(take(self.sample[name], [0] * len(rows))) for name in self.answer}
        return frames.select(frames.with_columns(rows, targets), frames.column_names(self.sample))

    def _stack(self, rows: Any) -> Any:
        """Return the sample followed by the rows. A column of integers may have got fractions or NaN in the rows."""
        sample = self.sample
        for name in self.features:
            if not frames.whole_number_range(sample[name]) or frames.whole_number_range(rows[name]):
                continue
            if name not in self._takes_floats:
                self._takes_floats[name] = self._is_same_with_floats(name)
            if self._takes_floats[name]:
                sample = _with_floats(sample, name)
            else:  # round raises for NaN, which then counts as rejected, and is filled in
                rounded = [round(x) for x in frames.to_list(rows[name])]
                rows = frames.with_columns(rows, {name: frames.series_like(sample[name], rounded)})
        return frames.concat([sample, self._with_target(rows)])

    def _is_same_with_floats(self, name: Any) -> bool:
        """Return whether the function treats 1.0 like 1 in a column. get_dummies does not: it makes Pclass_1.0."""
        try:
            before, after = self._call(self.sample), self._call(_with_floats(self.sample, name))
            if self.is_sparse:
                return not (before != after).nnz
            return frames.column_names(before) == frames.column_names(after) and not _differ(before, after).any()
        except Exception:  # the function needs integers
            return False

    def _parts(self, table: Any, places: list[int]) -> list[tuple[list[int], Any]]:
        """Prepare some rows of a table in as few calls as give each of them what it gets alone.

        Each part comes with the places of its rows.
        """
        start = len(self.sample)
        once = self._behind_sample(table, places)
        made = once[start:]
        if len(places) == 1:
            return [(places, made)]
        # With each row twice, means and counts move. A cell that stays does not depend on them.
        moves = _differ(once, self._behind_sample(table, places * 2)[: len(once)])
        # But one row with a new category or maximum changes the others, however often it is there.
        if (_differ(once[:start], self.prepared_sample) & ~moves[:start]).any():
            half = len(places) // 2
            return self._parts(table, places[:half]) + self._parts(table, places[half:])
        # Rows with a gap in the same column do not move its mean, so they can be asked together.
        groups = collections.defaultdict(list)
        for place, cells in zip(places, moves[start:]):
            groups[tuple(cells.nonzero()[0])].append(place)
        unmoved = [index for index, cells in enumerate(moves[start:]) if not cells.any()]
        parts = [(groups.pop(()), take(made, unmoved))] if unmoved else []
        for group in groups.values():
            for some in [group] if len(group) < len(places) else [[place] for place in group]:
                parts += self._parts(table, some)
        return parts

    def _behind_sample(self, table: Any, places: list[int]) -> Any:
        """Return the sample and some rows of a table that begins with it, with the model's columns."""
        return self._with_model_columns(self._call(take(table, [*range(len(self.sample)), *places])))

    def _with_model_columns(self, made: Any) -> Any:
        made = frames.reset_index(made)
        wanted, names = frames.column_names(self.made), frames.column_names(made)
        if names == wanted:
            return made
        absent = set(wanted) - set(names)
        if not absent:  # a new category has made a column that the model does not know
            return frames.select(made, wanted)
        if len(names) == len(wanted):  # such as the names of pandas.qcut, which have its limits
            return frames.frame_like(made, wanted, frames.series_of(made))
        raise ValueError(f"prepare returns no column {min(absent, key=str)} for these rows")

    def _call(self, table: Any) -> Any:
        copy = table.clone() if frames.library_of(table) == "polars" else frames.reset_index(table)
        made = self.function(copy)  # it may change what it gets
        if made is None:
            raise ValueError("prepare returns None: it must return the table of features")
        made = made.tocsr() if hasattr(made, "tocsr") else made
        count = made.shape[0] if hasattr(made, "shape") else len(made)
        if count != len(table):
            raise ValueError(f"prepare returns {count} rows for {len(table)}. Impute missing values, and drop no rows")
        if hasattr(made, "iloc") and made.index.name is None and set(made.index) == set(range(count)):
            return made.sort_index()  # it may have sorted them
        return made

    def _with_known_categories(self, made: Any) -> Any:
        """Give pandas' categorical columns the codes that the model was trained on."""
        made = frames.reset_index(made)
        if frames.library_of(made) == "pandas" and frames.is_frame(made):
            for name, kind in self.made.dtypes.items():
                if kind.name == "category":
                    made[name] = frames.series_like(self.made[name], made[name].tolist())
        return made


class RowWisePrepare(Prepare):
    """Runs a function that treats each row independently, as its owner has declared. It gets only the asked rows."""

    def _try_sample(self) -> None:
        pass

    def __call__(self, rows: Any) -> Any:
        made = self.of(rows)
        return made if self.is_sparse else self._with_known_categories(self._with_model_columns(made))

    def goes_row_by_row(self) -> bool:
        return False


def _with_floats(frame: Any, name: Any) -> Any:
    values = [x if x is None else float(x) for x in frames.to_objects(frame[name])[:, 0]]
    return frames.with_columns(frame, {name: frames.series_like(frame[name], values, as_float=True)})


def _telling(tables: list[Any]) -> list[int]:
    """Return the places of the sample: rows from all over, and one for each category, gap and extreme."""
    places = set(range(0, len(tables[0]), math.ceil(len(tables[0]) / SAMPLE)))
    for table in tables:
        for column in _columns_of(table):
            places.update(_telling_cells(column))
    return sorted(places)


def _columns_of(table: Any) -> Any:
    if frames.library_of(table):
        return frames.series_of(table)
    array = table if hasattr(table, "reshape") else frames.to_objects(table)
    return array.reshape(len(array), -1).T


def _telling_cells(column: Any) -> list[int]:
    cells = frames.to_objects(column)[:, 0].tolist()
    first = dict(zip(reversed(cells), reversed(range(len(cells)))))  # the first place of each value
    gap = [first.pop(None)] if None in first else []
    if len(first) <= CATEGORIES:
        return [*gap, *first.values()]
    if set(map(type, first)) <= {int, float}:
        return [*gap, first[min(first)], first[max(first)]]
    return [*gap, min(first.values())]


def _differ(a: Any, b: Any) -> Any:
    """Return for each cell of two tables whether it differs. Two gaps are the same."""
    return frames.to_objects(a) != frames.to_objects(b)
