"""Turns the cells of a table into what Caucus sends, and back into what a model has learnt from.

Caucus sends numbers, texts and None. A model may have learnt from dates, intervals, whole numbers or True and False.
"""

import array
import collections
import datetime
import decimal
import math
import re
import statistics
import sys
import unicodedata
from collections.abc import Callable, Sequence
from typing import Any

from ._answers import as_list
from ._frames import column_names, is_frame, library_of

DAY_FIRST = re.compile(r"^(\d\d?)\. ?(0?[1-9]|1[0-2])\. ?(\d{4})")  # pandas would take 11.05.2023 for November
MISSING = {  # as table.IsMissing in ml/table
    "", "?", "na", "n/a", "nan", "-nan", "null", "\\n", "<na>", "#n/a", "#na", "#n/a n/a", "#value!", "#ref!",
    "#div/0!", "#name?", "#num!", "#null!", "#calc!", "#spill!", "#field!", "#error!", "#nv", "#wert!",
}
TRUTH = {"true": 1, "false": 0}

Columns = Sequence[Sequence[Any]]  # a table, as the values of each feature


def transpose(table: Sequence[Sequence[Any]]) -> Columns:
    """Return the columns of rows, or the rows of columns."""
    return list(zip(*table))


def rows_at(columns: Columns, places: Sequence[int]) -> Columns:
    """Return the columns of some rows, whose places must be ascending."""
    return columns if len(places) == len(columns[0]) else [[values[place] for place in places] for values in columns]


def is_missing(value: Any) -> bool:
    """Return whether a plain value is None, or a text such as NA."""
    return value is None or isinstance(value, str) and value.strip().lower() in MISSING


def names_of(X: Any) -> list[Any] | None:
    """Return the names of the columns, or None if X has none."""
    names = [getattr(X, "name", None)] if hasattr(X, "to_frame") else column_names(X)
    return names if names and all(isinstance(name, str) for name in names) and names != [""] else None


def cells_of(X: Any) -> list[Sequence[Any]]:
    """Return the rows of a table, with each cell as it is there."""
    if is_frame(X):
        return as_list(X) or [[]] * len(X)
    if hasattr(X, "toarray"):  # SciPy's sparse tables
        return _sparse_rows(X, lambda cell: cell)
    if library_of(X):  # a single column
        return [[cell] for cell in as_list(X)]
    if getattr(getattr(X, "dtype", None), "kind", "") in ("m", "M"):  # tolist would make numbers of numpy's dates
        return [list(row) for row in X.reshape(len(X), -1)]
    return [row if isinstance(row, (list, tuple)) else [row] for row in as_list(X)]


def _sparse_rows(X: Any, convert: Callable[[Any], Any]) -> list[Any]:
    """Return the converted cells of a sparse table by row. All zeros are one object, which is converted once."""
    X = X.tocoo(copy=True)
    X.sum_duplicates()
    zero = convert(X.dtype.type(0).item())
    rows = [[zero] * X.shape[1] for _ in range(X.shape[0])]
    for row, column, value in zip(X.row.tolist(), X.col.tolist(), X.data.tolist()):
        rows[row][column] = convert(value)
    return rows


def rows_of(X: Any, infinite: Callable[[float], None] = lambda x: None) -> list[Any]:
    """Return the rows of a table as lists of numbers, texts, True, False and None, which is unknown."""
    if hasattr(X, "toarray") and not is_frame(X):
        return _sparse_rows(X, lambda cell: plain(cell, infinite))
    return [[plain(cell, infinite) for cell in row] for row in cells_of(X)]


def plain(cell: Any, infinite: Callable[[float], None] = lambda x: None) -> Any:
    """Return a cell as a number, a text, True, False or None."""
    if type(cell) not in (float, int, str):
        if type(cell).__name__ in ("NAType", "NaTType", "datetime64", "timedelta64"):
            return None if str(cell) in ("<NA>", "NaT") else str(cell)
        if isinstance(cell, decimal.Decimal):
            cell = float(cell)
        elif hasattr(cell, "item") and not getattr(cell, "ndim", 0):  # one of numpy's
            cell = cell.item()
    if isinstance(cell, complex):
        raise ValueError(f"Complex data not supported: X has {cell}. Split it into two features")
    if isinstance(cell, float):
        return cell if math.isfinite(cell) else None if math.isnan(cell) else infinite(cell)
    return cell if cell is None or isinstance(cell, (int, str)) else str(cell)  # a date, for instance


def as_asked(value: Any) -> Any:
    """Return a plain value as it comes back from a node (see ml/table/value.go)."""
    if isinstance(value, bool):
        return str(value)
    if isinstance(value, int):
        return value if abs(value) < 2**63 else float(value)
    return None if value == "" else value


def word(value: Any) -> str:
    """Return a label or a category as Caucus writes it, such as 1 for 1.0."""
    return str(int(value)) if isinstance(value, float) and value.is_integer() else str(value)


class Column:
    """One feature, as it was in the training data."""

    def __init__(self, name: str, cells: Sequence[Any], null: Any = math.nan) -> None:
        """null is the missing value of the table's library, in case the cells have none."""
        values = [plain(cell) for cell in cells]
        known = [v for v in values if v is not None]
        self.names: list[str] = []  # some values, if nearly each row has its own text: teammates may not see them
        self.is_text = any(isinstance(v, str) for v in known)
        self.is_bool = bool(known) and all(isinstance(v, bool) for v in known)  # words in a CSV file
        self.card: dict[str, Any] = {"name": name, "text": self.is_text or self.is_bool}
        self.card["empty"] = 2 * len(known) < len(values)
        self.typical = self._describe(known)
        self.has_missing = len(known) < len(values)
        # For a model that rejects missing values. It may know them by a text such as ?.
        marks = (v for v in known if isinstance(v, str) and v.strip().lower() in MISSING)
        self.marker = None if self.has_missing else next(marks, None)
        self.fill_value = math.nan if self.has_missing else self.typical if self.marker is None else self.marker
        gaps = (cell for cell, value in zip(cells, values) if value is None and not _is_infinite(cell))
        self._gap = next(gaps, null)  # None, nan, pandas.NA or NaT

        # What read returns for a cell of X, and that cell. Texts and floats need no entry, unless they are mixed.
        filled = [cell for cell, value in zip(cells, values) if value is not None]
        kinds = collections.Counter(map(type, filled))
        self._example = next((cell for cell in filled if type(cell) is kinds.most_common(1)[0][0]), 0.0)
        self.is_nested = isinstance(self._example, (list, tuple, set, dict)) or getattr(self._example, "ndim", 0) > 0
        self._cells = {}
        if set(kinds) not in ({float}, {str}, {int}):
            self._cells = {word(v) if self.is_text else _exact(v): cell for v, cell in zip(known, filled)}
        # A file gives 7 for the text 007, and has no spaces around a word.
        words = dict.fromkeys(v for v in known if isinstance(v, str))
        self._spellings = {word(other): w for w in words for other in _in_a_file(w)} | {w: w for w in words}
        self._categories = {} if self.names else {_category_key(w): w for w in reversed(words)}

    def _describe(self, known: list[Any]) -> Any:
        """Write on the card what values there are, and return a typical one."""
        if not known:
            return math.nan
        if not self.card["text"]:
            typical = float(statistics.median_low(known))
            self.card.update(min=float(min(known)), max=float(max(known)), typical=typical, filled=len(known))
            return typical
        uses = dict(collections.Counter(map(word, known)).most_common())
        common = list(uses)
        if len(common) <= min(100, len(known) / 2):  # else they are no categories, but names, say
            self.card.update(values=common, uses=uses)  # the node hides the rare ones
        elif markers := {text: n for text, n in uses.items() if text.strip().lower() in MISSING}:
            self.card.update(uses=markers)  # so that the node passes on a file's NA
        if len(common) > len(known) / 2:
            self.names = common[:: 1 + len(common) // 100]
        return common[0] if self.is_text else float(common[0] == "True")

    def read(self, value: Any) -> Any:
        """Return a value of a question as a text or a number. Values that are the same to the model are equal."""
        if value is None:  # a file cannot tell an empty text from a missing one
            return math.nan if self.has_missing else self._spellings.get("", math.nan)
        if self.is_text and word(value) in self._spellings:
            return self._spellings[word(value)]
        if self.is_text:
            unseen = math.nan if value == "None" and self.has_missing else word(value)  # as pandas.read_csv has read X
            return self._categories.get(_category_key(word(value)), unseen)
        if isinstance(value, str) and value.strip().lower() in MISSING:
            return math.nan
        try:
            number = _exact(TRUTH.get(value.strip().lower(), value) if isinstance(value, str) else value)
            return number if number == number else math.nan  # only this one object equals itself in a list or a tuple
        except ValueError:
            kind = "True or False" if self.is_bool else "a number"
            raise ValueError(f"{self.card['name']} must be {kind}, not '{value:.40}'") from None

    def read_all(self, values: Sequence[Any]) -> Sequence[Any]:
        """Return what read does for each of some plain values, which have None for NaN."""
        kinds = {float} if _are_floats(values) else set(map(type, values))
        if not self.is_text and kinds == {float}:
            return values
        if not self.is_text and kinds == {float, type(None)}:
            return [math.nan if value is None else value for value in values]
        if kinds <= {str, type(None)}:
            return _map_distinct(self.read, values)
        return list(map(self.read, values))  # 1 and True are equal, but other texts

    def has_gaps(self, values: Sequence[Any]) -> bool:
        """Return whether some of what read has returned may be missing."""
        if _are_floats(values):
            return False
        return math.nan in values if self.is_text else math.isnan(sum(values))

    def cells(self, values: Sequence[Any]) -> Sequence[Any]:
        """Return what cell does for each value."""
        is_float = type(self._example) is float and type(self._gap) is float and not self.is_text and not self._cells
        if is_float and _are_floats(values):
            return values
        return list(map(float, values)) if is_float else _map_distinct(self.cell, values)

    def cell(self, value: Any) -> Any:
        """Return what read has returned as X would have it."""
        if value != value:
            return self._gap
        if value in self._cells:
            return self._cells[value]
        example = self._example
        if self.is_text:
            return value if isinstance(example, (str, int, float)) else self._like_example(value)
        if self.is_bool and value in (0, 1):
            return bool(value)
        if isinstance(example, decimal.Decimal):
            return decimal.Decimal(word(value))
        return int(value) if isinstance(plain(example), int) and value % 1 == 0 else float(value)

    def _like_example(self, text: str) -> Any:
        """Read a date or the like that X does not have. What cannot be made of a text stays one."""
        example: Any = self._example
        kind: Any = type(example)
        iso = DAY_FIRST.sub(lambda date: f"{date[3]}-{date[2]:0>2}-{date[1]:0>2}", text.strip())
        try:
            if kind.__name__ == "Period":
                return kind(iso, freq=example.freq)
            if kind.__name__ == "Timestamp":
                time = kind(iso)
                return time.tz_convert(example.tz) if time.tz else time.tz_localize(example.tz)
            if kind.__name__ in ("Timedelta", "datetime64", "UUID"):
                return kind(text)
            if kind is datetime.timedelta and "pandas" in sys.modules:
                return sys.modules["pandas"].Timedelta(text).to_pytimedelta()
            if kind is datetime.date:
                return datetime.datetime.fromisoformat(iso).date()
            if kind is datetime.datetime:
                return _in_time_zone(datetime.datetime.fromisoformat(iso), example.tzinfo)
            return kind.fromisoformat(iso) if kind is datetime.time else text
        except ValueError:
            raise ValueError(f"{self.card['name']} must be a {kind.__name__}, not '{text:.40}'") from None


def _are_floats(values: Sequence[Any]) -> bool:
    """Return whether _columnar.decode has found that all values are floats, and none is missing."""
    return isinstance(values, array.array)


def _map_distinct(function: Callable[[Any], Any], values: Sequence[Any]) -> list[Any]:
    """Map the values, with one call for all that are equal."""
    results = {value: function(value) for value in set(values)}
    return list(map(results.__getitem__, values))


def _category_key(text: str) -> str:
    """Return what the spellings of one category have in common, much as ml.LabelKey does."""
    key = " ".join(unicodedata.normalize("NFKC", text).split()).removeprefix("'").removesuffix(".")
    try:
        return word(_exact(key)) if float(key).is_integer() else key.lower()  # the versions 3.1 and 3.10 differ
    except ValueError:
        return key.lower()


def _exact(value: Any) -> int | float:
    """Return a number or its text as a float, or as an int if a float would lose digits."""
    number = float(value)
    if abs(number) >= 2**53 and str(value).lstrip("-").isdigit():
        return int(value)
    return number


def _in_time_zone(time: datetime.datetime, zone: Any) -> Any:
    """Convert a time to the zone of its column. A time without an offset is local time in that zone."""
    if zone is None:
        return time
    if time.tzinfo:
        return time.astimezone(zone)
    return zone.localize(time) if hasattr(zone, "localize") else time.replace(tzinfo=zone)  # pytz needs localize


def _is_infinite(cell: Any) -> bool:
    return isinstance(cell, float) and math.isinf(cell)


def _in_a_file(text: str) -> list[Any]:
    try:
        return [text.strip(), float(text)]
    except ValueError:
        return [text.strip()]
