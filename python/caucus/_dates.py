"""Keeps one order of day and month in a table that is sent in batches.

The node reads a date such as 04/03/2022 in its own order, unless its batch has a day over 12. So each batch could be
read in another way. The rules for a whole column are those for a file, in ml/table/value_date_order.go.
"""

import re
from collections.abc import Sequence
from typing import Any

DATE = re.compile(r"^\s*(\d\d?)([/-])(\d\d?)\2(?=(\d\d+))")
DAY_FIRST_LAYOUT = re.compile(r"0?2[/.-]0?1[/.-]")  # in Go's notation, as on a card
MONTH_FIRST_LAYOUT = re.compile(r"0?1[/-]0?2[/-]")


def in_one_order(cells: Sequence[Any], column: dict[str, Any]) -> Sequence[Any]:
    """Return the cells for a column of the node's card, with dots if they show another order than the node's.

    A date with dots, such as 04.03.22, always begins with its day.
    """
    layout = column.get("date") or column.get("text_date")
    if not layout:
        return cells
    dates = {cell: date for cell in set(cells) if isinstance(cell, str) and (date := DATE.match(cell))}
    firsts, seconds, years = ({int(date[group]) for date in dates.values()} for group in (1, 3, 4))
    is_day_first = max(firsts, default=0) > 12 or _are_monthly(firsts, seconds, years)
    is_month_first = max(seconds, default=0) > 12 or _are_monthly(seconds, firsts, years)
    same_order = DAY_FIRST_LAYOUT if is_day_first else MONTH_FIRST_LAYOUT
    is_guessed = column.get("form", {}).get("order_guessed")
    if is_day_first == is_month_first or same_order.match(layout) and not is_guessed:
        return cells
    with_dots = {cell: DATE.sub(r"\1.\3." if is_day_first else r"\3.\1.", cell) for cell in dates}
    return [with_dots.get(cell, cell) for cell in cells]


def _are_monthly(days: set[int], months: set[int], years: set[int]) -> bool:
    """Report whether the dates are the firsts of months or quarters in several years."""
    quarters, october = 4, 10
    return len(years) > 1 and days == {1} and len(months) >= quarters and october <= max(months) <= 12
