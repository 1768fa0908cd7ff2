"""Finds a column that was computed from the answers of its own rows (target leakage).

Cross-validation does not notice such a column, since each held-out row brings its answer along. This module chooses
which columns and keys to try. _group_means has the tests.
"""

import functools
import itertools
import math
from collections.abc import Callable, Iterator
from typing import Any

import numpy

from . import _group_means as tests
from ._arrays import Columns, columns_of, keys_of, nudged, width_of
from ._folds import take
from ._group_means import ROUNDING, Array, Groups

LEAST_ROWS = 40
MOST_ROWS, MOST_CELLS = 200_000, 20_000_000  # of a larger table, rows from all over are taken
# These keep the search at a few seconds. They count work and not time, so each machine finds the same.
MOST_KEYS, MOST_KEY_CELLS = 1000, 10_000_000
MOST_WORK, COST_OF_CALL = 10_000_000, 3000  # rows that are tested, and as how many rows each test counts on top
PAIRS = 100  # of rows with the same key. They show at once which columns do not go by that key
LEAST_CORRELATION = 0.12  # of a mean of small groups with the answers. Without any signal in the key, it is about 0.2


def find_leaks(
    made: Any, raw: Any, y: list[Any], is_number: bool, prepare: Callable[[Any], Any] | None = None
) -> Iterator[str]:
    """Yield the names of such columns as they are found. A name may come twice.

    made: the table that the model takes
    raw: the table that it was made of, which has the keys. It may be the same
    prepare: the function that makes the one of the other, if there is one
    """
    width, is_raw = width_of(made), raw is made
    known = [place for place, answer in enumerate(y) if answer is not None and answer == answer]
    places = known[:: 1 + len(known) // min(MOST_ROWS, MOST_CELLS // max(width, 1))]
    if len(places) < LEAST_ROWS or width == 0:
        return
    answers = Answers([y[place] for place in places], is_number)
    if answers.count < 2:
        return
    if len(places) < len(y):
        made, raw = take(made, places), take(raw, places)
    columns = columns_of(made)
    search = Search(columns, columns if is_raw else columns_of(raw), keys_of(raw), answers)
    for place in itertools.chain(search.copies_of_answers(raw, prepare, width), search.means_of_answers()):
        yield columns.names[place]


class Answers:
    """The answers of the rows, in each form of which people take a mean."""

    def __init__(self, y: list[Any], is_number: bool) -> None:
        values, self.codes = numpy.unique(y, return_inverse=True)
        self.count, self.is_number = len(values), is_number
        numbers = numpy.asarray(y if values.dtype.kind in "iuf" else self.codes, float)
        self._forms = [numbers]
        if is_number and self.count > 2:  # the mean may be of prices, and y their logarithm, or the other way round
            self._forms += [numpy.log1p(numbers)] if numbers.min() >= 0 else []
            self._forms += [numpy.exp(numbers)] if numbers.max() < 30 else []

    def forms_for(self, column: Array) -> list[Array]:
        """Return the forms that a column may come from. Of several labels, it may count one, or number them."""
        if self.is_number or self.count == 2:
            return self._forms
        counts = numpy.bincount(self.codes)
        by_label = numpy.bincount(self.codes, column - column.mean()) / counts
        counted = numpy.argmax(by_label**2 * counts / (len(column) - counts))
        return [(self.codes == counted).astype(float), *self._forms, by_label[self.codes]]


class Search:
    """Tries the columns of a table against its keys."""

    def __init__(self, columns: Columns, raw: Columns, keys: list[Array], answers: Answers) -> None:
        self.columns, self.raw, self.keys, self.answers = columns, raw, keys, answers
        self.values = values = columns.values
        self.ranges, self.variances = numpy.ptp(values, axis=0), values.var(axis=0)
        self.is_graded = ((values != values.min(axis=0)) & (values != values.max(axis=0))).any(axis=0)
        self.correlations = numpy.array([self._correlation(column) for column in values.T])
        self.tells = self.correlations >= LEAST_CORRELATION

    def _correlation(self, column: Array) -> float:
        return max(abs(float(numpy.corrcoef(column, y)[0, 1])) for y in self.answers.forms_for(column))

    def copies_of_answers(self, raw: Any, prepare: Callable[[Any], Any] | None, width: int) -> Iterator[int]:
        """Yield the place of each column that has each row's answer, in any coding.

        A notebook may also have found the rule behind the answers. A rule still holds if the cells change a little, and
        a look-up does not. A join does not either, but its key has large groups. Without prepare, nothing can be tried.
        """
        same_answer = Groups(self.answers.codes)
        for place in numpy.flatnonzero(self.tells):
            column = self.values[:, place]
            if not self._is_function_of_answer(column, same_answer):
                continue
            if prepare and not (self.raw.values == column[:, None]).all(axis=0).any():
                is_copy = not self._is_join(column) and all(self._is_lost(place, prepare, rows) for rows in nudged(raw))
            else:  # feathers tell a bird from all other animals, and a lone column may be a formula's input
                is_copy = len(numpy.unique(column)) >= min(self.answers.count, 0.9 * len(column)) and width > 1
            if is_copy:
                yield int(place)

    def _is_function_of_answer(self, column: Array, same_answer: Groups) -> bool:
        """Return whether rows with the same answer have the same value. A look-up may confuse a few equal rows."""
        forms, unusual = self.answers.forms_for(column), (column != numpy.median(column)).sum()
        if unusual < 10:
            return False
        if not self.answers.is_number:
            return bool((column != column[same_answer.first][same_answer.of_row]).sum() <= unusual / 100)
        return any(
            abs(numpy.corrcoef(column, y)[0, 1]) > 1 - 1e-9 or (~numpy.isclose(column, y)).sum() <= unusual / 100
            for y in forms
        )

    def _is_join(self, column: Array) -> bool:
        """Return whether a key with large groups decides a column. Then the other rows tell it, too."""
        large = (Groups(key) for key in self.keys if key.max() < len(key) / tests.WELL_KNOWN)
        return any(not groups.are_mixed(column).any() for groups in large)

    def _is_lost(self, place: int, prepare: Callable[[Any], Any], rows: Any) -> bool:
        """Return whether a column says something else for rows that have changed a little."""
        try:
            again = columns_of(prepare(rows))
        except Exception:  # it cannot read these rows, which proves nothing
            return False
        name = self.columns.names[place]
        if name not in again.names:  # it has become the same in all rows
            return True
        return not numpy.corrcoef(self.values[:, place], again.values[:, again.names.index(name)])[0, 1] > 0.7

    def means_of_answers(self) -> Iterator[int]:
        """Yield the place of each column that is a mean of the answers in each group of rows."""
        for place in numpy.flatnonzero(self.tells & self.is_graded):
            column = self.values[:, place]
            same_value = Groups(column)
            by_itself = any(tests.is_mean_by_unknown_key(column, y, same_value) for y in self.answers.forms_for(column))
            if by_itself and not self._goes_by_large_groups(column) or self._is_mean(column, same_value):
                yield int(place)
        work = 0
        for place, groups, test in self._candidates():
            if test(self.values[:, place], groups):
                yield place
            work += len(self.values) + COST_OF_CALL
            if work > MOST_WORK:
                return

    def _goes_by_large_groups(self, column: Array) -> bool:
        """Return whether a key of the table with few values decides the column. Then its groups are known."""
        same_value = Groups(column)
        for key in self.keys:
            if key.max() < len(key) * tests.LEAST_SMALL_GROUPS and not Groups(key).are_mixed(column).any():
                if same_value.are_mixed(key).any():  # else the key is this column, or is made of it
                    return True
        return False

    def _all_keys(self) -> Iterator[tuple[Array, tuple[int, ...]]]:
        """Yield each column as a key, then all together, then each two. Pairs that make small groups come first.

        With each key come the places of the keys that it is made of.
        """
        yield from ((key, (place,)) for place, key in enumerate(self.keys))
        if len(self.keys) > 2:
            yield functools.reduce(lambda a, b: Groups(a * len(b) + b).of_row, self.keys[:30]), ()
        rows, counts = len(self.values), [int(key.max()) + 1 for key in self.keys[:200]]
        pairs = itertools.combinations(range(len(counts)), 2)
        for a, b in sorted(pairs, key=lambda pair: abs(math.log(counts[pair[0]] * counts[pair[1]] / rows))):
            yield self.keys[a] * counts[b] + self.keys[b], (a, b)

    def _candidates(self) -> Iterator[tuple[int, Groups, Callable[[Array, Groups], bool]]]:
        """Yield the place of a column, groups that it may go by, and the test for that. A few rows rule out most."""
        places = numpy.flatnonzero(self.is_graded | (self.correlations > 0.3))  # hardly any one-hot code
        most = min(MOST_KEYS, MOST_KEY_CELLS // max(len(self.values), 10 * len(places))) if len(places) else 0
        decided_by: dict[int, Array] = {}  # for a key, the columns that are the same within its groups
        for key, parts in itertools.islice(self._all_keys(), most):
            groups = Groups(key)
            changes = self._changes(groups, places)
            if len(changes) < 3:
                continue
            is_steady = self.tells[places] & ((changes**2).mean(axis=0) < 0.5 * self.variances[places])
            if len(parts) == 1:
                decided_by[parts[0]] = ~changes.any(axis=0)
            else:  # a second column adds nothing to a key that decides a column alone
                is_steady &= ~numpy.any([decided_by[part] for part in parts if part in decided_by], axis=0)
            yield from ((int(place), groups, self._is_mean) for place in places[is_steady & groups.are_small])
            varying = places[numpy.count_nonzero(changes, axis=0) >= 3]
            for place in self._moved_by_answers(groups, varying):
                yield int(place), groups, self._is_mean_of_others

    def _changes(self, groups: Groups, places: Array) -> Array:
        """Return how some columns differ between two rows of one group, for some such pairs."""
        rows, others = groups.pairs(PAIRS)
        changes = self.values[numpy.ix_(rows, places)] - self.values[numpy.ix_(others, places)]
        return changes * (abs(changes) > ROUNDING * self.ranges[places])

    def _moved_by_answers(self, groups: Groups, places: Array) -> Array:
        """Return those of some columns that differ within a group only as the answers do."""
        if not self.answers.is_number:
            same_answer = Groups(groups.of_row * self.answers.count + self.answers.codes)
            return places[~self._changes(same_answer, places).any(axis=0)]
        rows, others = groups.pairs(PAIRS)
        steps = numpy.sign(self.answers.codes[rows] - self.answers.codes[others])
        moves = numpy.sign(self._changes(groups, places))
        return places[(abs(steps @ moves) == abs(moves).sum(axis=0)) & (2 * abs(steps @ moves) > abs(steps).sum())]

    def _is_mean_of_others(self, column: Array, groups: Groups) -> bool:
        forms = self.answers.forms_for(groups.deviations(column))
        return any(tests.is_mean_of_the_others(column, y, groups) for y in forms)

    def _is_mean(self, column: Array, groups: Groups) -> bool:
        if not groups.are_small:
            return False
        forms = self.answers.forms_for(column)
        if any(tests.follows_means_exactly(column, y, groups) for y in forms):
            return True
        ways = tests.follows_means_too_closely, tests.is_answer_of_single_rows
        fits = any(test(column, y, groups) for y in forms for test in ways)
        return fits and not self._sums_up_feature(column, groups)

    def _sums_up_feature(self, column: Array, groups: Groups) -> bool:
        """Return whether the column is about the group mean of another one, which explains how well it does."""
        for other in itertools.chain(self.raw.values.T, self.values.T):
            varies = groups.deviations(other).var() > 0.1 * other.var()
            if varies and abs(numpy.corrcoef(groups.means(other), groups.means(column))[0, 1]) > 0.98:
                return True
        return False
