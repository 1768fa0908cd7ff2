"""Decides by arithmetic whether a column is a mean of answers in which each row's own answer takes part.

Each test gets one column, and the answers as numbers. An honest column may tell the answers very well. But it cannot
follow the chance in them, and each test looks for that. Where the numbers fit an honest column too, a test says no.
"""

import math
from typing import Any

import numpy

Array = Any  # of numpy, with one value for each row or for each group

SMALL = 20  # rows. In a larger group, the own answer hardly moves the mean
LEAST_SMALL_GROUPS = 0.05  # for each row of the table. With fewer, the mean does little harm
WELL_KNOWN = 10  # rows. The others in a group of this size tell its mean answer
ROUNDING = 1e-6  # of the range of a column. float32 keeps seven digits
BEYOND_CHANCE = math.log(1e12)  # thousands of columns and keys are tried


class Groups:
    """The rows of a table, grouped by a key."""

    def __init__(self, key: Array) -> None:
        _, self.first, self.of_row, self.sizes = numpy.unique(
            key, return_index=True, return_inverse=True, return_counts=True
        )
        self.are_small = (self.sizes < SMALL).sum() >= max(20, LEAST_SMALL_GROUPS * len(key))

    def means(self, values: Array) -> Array:
        return numpy.bincount(self.of_row, values) / self.sizes

    def deviations(self, values: Array) -> Array:
        """Return how far each row is from the mean of its group."""
        return values - self.means(values)[self.of_row]

    def are_mixed(self, values: Array) -> Array:
        """Return for each group whether its rows have different values."""
        differs = abs(values - values[self.first][self.of_row]) > ROUNDING * numpy.ptp(values)
        return numpy.bincount(self.of_row, differs) > 0

    def pairs(self, most: int) -> tuple[Array, Array]:
        """Return some rows, and for each another row of its group."""
        later = numpy.flatnonzero(self.first[self.of_row] != numpy.arange(len(self.of_row)))
        rows = later[:: 1 + len(later) // most]
        return rows, self.first[self.of_row[rows]]


def follows_means_exactly(column: Array, y: Array, groups: Groups) -> bool:
    """Return whether the column puts the groups of each size into exactly the order of their mean answers.

    A mean does that, also if it is smoothed or scaled, and so do a sum, a rank and a weight of evidence.
    """
    mixed = groups.are_mixed(y)
    if mixed.sum() < 3 or groups.are_mixed(column).any():
        return False
    values, means = column[groups.first], groups.means(y)
    spread = 2 * numpy.median(groups.means(abs(groups.deviations(y)))[mixed])
    return _has_same_order(values, means, groups.sizes, spread)


def is_answer_of_single_rows(column: Array, y: Array, groups: Groups) -> bool:
    """Return whether the column has the answer of each row that is alone in its group, and errs only in the others.

    That holds for a median, a maximum, a majority, and a dict in which the last row wins. An honest column would err
    on single rows as well.
    """
    single, mixed = groups.sizes == 1, groups.are_mixed(y)
    if single.sum() < max(30, LEAST_SMALL_GROUPS * len(y)) or groups.are_mixed(column).any():
        return False
    order = groups.first[single][numpy.argsort(y[groups.first[single]])]
    rises = numpy.diff(y[order]) > ROUNDING * numpy.ptp(y)
    changes = numpy.diff(column[order])
    moves = abs(changes) > ROUNDING * numpy.ptp(column)
    if (y[order] != numpy.median(y[order])).sum() < 10 or (rises != moves).sum() > rises.sum() / 20:
        return False
    if len(set(numpy.sign(changes[moves]))) > 1:
        return False
    if rises.sum() >= 20:  # numbers. Their order may be no luck, if they hardly differ within a group
        spread = numpy.median(groups.means(abs(groups.deviations(y)))[mixed]) if mixed.any() else 0
        if 4 * spread < numpy.median(numpy.diff(y[order])[rises]):
            return False
        single_share = numpy.full(len(single), single.sum() / len(y))
    else:
        same_value = Groups(column)
        single_share = same_value.means(single[groups.of_row])[same_value.of_row[groups.first]]
    return bool(-numpy.log1p(-single_share[mixed]).sum() > BEYOND_CHANCE / 2)  # few keys decide a column


def _has_same_order(values: Array, means: Array, sizes: Array, spread: float) -> bool:
    """Return whether values and means have the same order among groups of one size, or the opposite one.

    spread says how much the answers differ within a group. If the means are much further apart, their order is no luck.
    """
    order = numpy.lexsort((means, sizes))
    values, means, sizes = values[order], means[order], sizes[order]
    same_size = numpy.diff(sizes) == 0
    steps, changes = numpy.diff(means), numpy.diff(values)
    rises = same_size & (steps > ROUNDING * numpy.ptp(means))
    moves = same_size & (abs(changes) > ROUNDING * numpy.ptp(values))
    both = rises & moves
    misses = moves & ~rises if len(numpy.unique(values)) >= 8 else moves != rises  # rounding makes means equal
    if not both.any() or misses.sum() > both.sum() / 20 or len(set(numpy.sign(changes[both]))) > 1:
        return False
    if numpy.median(steps[both]) > 2 * spread:
        return False
    ties = numpy.bincount(numpy.cumsum(numpy.append(0, ~same_size | moves)))
    return _log_orders(numpy.bincount(sizes)) - _log_orders(ties) > BEYOND_CHANCE


def _log_orders(counts: Array) -> float:
    """Return the logarithm of the number of ways to order the items within sets of these sizes."""
    return sum(math.lgamma(count + 1) for count in counts[counts > 1])


def follows_means_too_closely(column: Array, y: Array, groups: Groups) -> bool:
    """Return whether the column tells the mean answers of small groups better than their own rows tell each other.

    This is an analysis of covariance: what a column leaves unexplained usually varies between groups at least as much
    as within them. Single rows and larger groups must both show the opposite, since in a match one side always wins.
    The group mean of a good feature shows it, too. So the column must also look like a mean of answers: with a little
    noise on each row, or exact for many single rows, as when the means come from a few more or fewer rows than these.
    """
    # Both variances come from the same groups: answers may vary more in groups of another size.
    small = (groups.sizes < SMALL) & (numpy.bincount(groups.sizes)[groups.sizes] >= 5)
    single = groups.first[groups.sizes == 1]
    if (groups.are_mixed(y) & small).sum() < 15 or len(single) < 20:
        return False
    varying = groups.are_mixed(column).sum()  # an out-of-fold mean varies in some groups, and not in others
    has_noise = varying > 0.9 * (groups.sizes > 1).sum()
    if not has_noise and (varying or not _is_often_exact(column[single], y[single])):
        return False
    limit = 0.05 if has_noise else 0.5
    rows = small[groups.of_row]
    within = _unexplained(groups.deviations(y)[rows], groups.deviations(column)[rows])
    within_freedom = rows.sum() - small.sum() - 1
    values, means = groups.means(column), groups.means(y)
    for sizes in [1], range(2, SMALL):
        before = after = freedom = 0.0
        for size in sizes:
            chosen = small & (groups.sizes == size)
            if chosen.any():
                centred = means[chosen] - means[chosen].mean()
                before += size * (centred @ centred)
                after += size * _unexplained(centred, values[chosen] - values[chosen].mean())
                freedom += chosen.sum() - 2
        if freedom < 20 or after >= before / 3:
            return False
        standard_error = math.sqrt(2 / freedom + 2 / within_freedom)  # of the logarithm of the ratio
        if after / freedom >= within / within_freedom * min(limit, math.exp(-4 * standard_error)):
            return False
    return True


def _is_often_exact(column: Array, y: Array) -> bool:
    """Return whether many rows lie exactly on one line, and the others between its points.

    A mean of more rows lies between. A feature that is often right has the value of another answer where it is wrong.
    """
    order = numpy.argsort(y, kind="stable")
    low, high = order[: len(y) // 2], order[::-1][: len(y) // 2]
    low, high = low[y[low] != y[high]], high[y[low] != y[high]]
    if len(low) < 10 or numpy.ptp(column) == 0:
        return False
    slopes = ((column[high] - column[low]) / (y[high] - y[low]) * numpy.ptp(y) / numpy.ptp(column)).round(4)
    values, counts = numpy.unique(slopes[slopes != 0], return_counts=True)
    if counts.max(initial=0) < max(8, len(slopes) / 4):
        return False
    pair = numpy.flatnonzero(slopes == values[counts.argmax()])[0]
    a, b = low[pair], high[pair]
    line = column[a] + (y - y[a]) * (column[b] - column[a]) / (y[b] - y[a])
    on_line = abs(column - line) < 1e-4 * numpy.ptp(column)
    others, answers = column[~on_line], len(numpy.unique(y))
    confused = numpy.isin(others, column[on_line]).sum()
    if answers == 2:
        return bool(len(others) >= 3 and confused == 0)
    if len(numpy.unique(y[on_line])) < min(answers, 4):  # any two points lie on a line
        return False
    values = len(numpy.unique(others))  # one, if these rows had no mean and got a default
    return bool(answers > 20 or len(others) >= 3 and (values == 1 or values >= 5) and confused <= len(others) / 3)


def _unexplained(y: Array, x: Array) -> float:
    """Return the sum of squares that a line through 0 leaves."""
    squares = x @ x
    return float(y @ y - ((x @ y) ** 2 / squares if squares > 1e-20 else 0))


def is_mean_of_the_others(column: Array, y: Array, groups: Groups) -> bool:
    """Return whether the column is the mean answer of the other rows ("leave one out") in large groups.

    It falls as the own answer rises, and trees read the answer from that. They cannot in small groups, such as the
    families of Titanic: there it is an honest column. With n other rows whose answers add up to s, and a smoothing of
    m rows, column * (n + m) is a line in s and n.
    """
    others = groups.sizes[groups.of_row] - 1.0
    rows = others > 0
    if (others >= WELL_KNOWN).mean() < 0.2:
        return False
    if groups.are_mixed(y)[groups.of_row].sum() < 40 or not groups.are_mixed(column).any():
        return False
    sums = (groups.means(y) * groups.sizes)[groups.of_row] - y
    column, n = (column[rows] - column.mean()) / numpy.ptp(column), others[rows]
    terms = numpy.column_stack([sums[rows] / numpy.ptp(y), n, numpy.ones(len(n)), -column])
    if numpy.ptp(n) == 0:  # then m cannot be told from a factor
        terms = terms[:, :2]
    factors = numpy.linalg.lstsq(terms / n[:, None], column, rcond=None)[0]
    left = numpy.linalg.norm(terms @ factors / n - column)
    smoothing = factors[3] if len(factors) > 2 else 0
    within = numpy.linalg.norm((column - (numpy.bincount(groups.of_row[rows], column)[groups.of_row[rows]]) / (n + 1)))
    return bool(left < 0.01 * within and -0.1 < smoothing < 1000)


def is_mean_by_unknown_key(column: Array, y: Array, same_value: Groups) -> bool:
    """Return whether the column is a mean of small groups by a key that the table lacks, such as a surname.

    The rows with one value then have that value as their mean answer. Smoothing pulls it towards the mean of all rows,
    by a factor that is the same for all groups of one size.
    """
    values, means, sizes = column[same_value.first], same_value.means(y), same_value.sizes
    mixed, tolerance = same_value.are_mixed(y), ROUNDING * numpy.ptp(y)
    apart = abs(means - y.mean()) > 1000 * tolerance
    factors = numpy.where(apart, (values - y.mean()) / numpy.where(apart, means - y.mean(), 1), numpy.nan)
    pure = numpy.flatnonzero(~mixed & (factors > 0.001) & (factors < 1.001))
    if not mixed.any() or len(pure) < 2:
        return False
    rounded = factors[pure].round(3)
    commonest = max(set(rounded), key=lambda factor: int(sizes[pure][rounded == factor].sum()))
    factor = numpy.median(factors[pure][rounded == commonest])
    fits = abs(y.mean() + factor * (means - y.mean()) - values) <= tolerance
    single_rows = numpy.sort(sizes[fits & ~mixed])
    if single_rows.sum() < 2 * LEAST_SMALL_GROUPS * len(y) or single_rows[:-1].sum() < 10:
        return False
    if factor > 0.999:
        return bool(fits.all() and _are_small(means[mixed], sizes[mixed], single_rows.sum() / len(y)))
    # If these were single rows, a group of two has this factor. Some such groups must have mixed answers.
    of_two = 2 / (1 + 1 / factor)
    return bool(sizes[mixed & (abs(y.mean() + of_two * (means - y.mean()) - values) <= tolerance)].sum() >= 10)


def _are_small(means: Array, sizes: Array, pure_share: float) -> bool:
    """Return whether sets of rows with one mean each come from small groups. Many groups of two share the mean 1/2."""
    if pure_share > 0.9 or (sizes < 5).sum() >= 20:
        return True
    merged = [(abs(means * n - (means * n).round()) < 1e-9) & (sizes >= 3 * n) for n in (2, 3, 4)]
    return bool(numpy.any(merged, axis=0).sum() >= 2 and merged[0].any())
