"""The operations that pandas, polars and pyarrow each spell differently. It imports none of these libraries."""

import re
import sys
from collections.abc import Sequence
from typing import Any


def library_of(table: Any) -> str:
    """Return "pandas", "polars" or "pyarrow" for a data frame or column of that library, else ""."""
    if hasattr(table, "iloc"):
        return "pandas"
    if hasattr(table, "to_pylist"):
        return "pyarrow"
    return "polars" if hasattr(table, "rechunk") and hasattr(table, "to_arrow") else ""


def is_frame(table: Any) -> bool:
    return bool(library_of(table)) and len(getattr(table, "shape", ())) == 2


def column_names(table: Any) -> list[Any]:
    """Return the column names of a data frame. An array or a single column has none."""
    return list(getattr(table, "column_names" if library_of(table) == "pyarrow" else "columns", []))


def series_of(frame: Any) -> list[Any]:
    """Return the columns of a data frame. A single column counts as a frame with one column."""
    if not is_frame(frame):
        return [frame]
    if library_of(frame) == "pandas":
        return [column for _, column in frame.items()]
    return list(frame.columns if library_of(frame) == "pyarrow" else frame.get_columns())


def to_list(column: Any) -> list[Any]:
    return list(column.to_pylist() if library_of(column) == "pyarrow" else column.to_list())


def whole_number_range(column: Any) -> tuple[int, int] | None:
    """Return the limits of a column or array of integers or booleans, or None for any other type."""
    dtype = column.type if library_of(column) == "pyarrow" else getattr(column, "dtype", None)
    name = str(getattr(dtype, "subtype", dtype)).lower().removesuffix("[pyarrow]")  # sparse types have a subtype
    if name in ("bool", "boolean"):
        return 0, 1
    sign, _, bits = name.partition("int")
    if sign not in ("", "u") or not bits.isdigit():
        return None
    size = 2 ** int(bits)
    return (0, size - 1) if sign == "u" else (-size // 2, size // 2 - 1)


def is_nullable(column: Any) -> bool:
    """Return whether a column has a missing value of its own, so that its integers need not become floats."""
    if library_of(column) == "pandas":
        return getattr(column.dtype, "na_value", None) is sys.modules["pandas"].NA
    return bool(library_of(column))


def numpy_dtype(column: Any) -> Any:
    """Return the type of a pandas column that is a plain NumPy array of numbers or booleans, else None."""
    is_array = library_of(column) == "pandas" and isinstance(column.dtype, sys.modules["numpy"].dtype)
    return column.dtype if is_array and column.dtype.kind in "biuf" else None


def is_numeric(column: Any) -> bool:
    """Return whether NumPy reads a column or array as integers or floats, with NaN for a missing value."""
    is_array = type(column) is getattr(sys.modules.get("numpy"), "ndarray", None)  # a subclass may have a mask
    if is_frame(column) or not (is_array or library_of(column)):
        return False
    if library_of(column) == "pandas" and numpy_dtype(column) is None:
        return False
    dtype = column.type if library_of(column) == "pyarrow" else column.dtype
    return bool(re.fullmatch(r"u?int(8|16|32|64)|float(32|64)?|double", str(dtype).lower()))


def series_like(column: Any, values: Sequence[Any], as_float: bool = False) -> Any:
    """Return values as a column of the same library, and of the same type unless as_float is set."""
    name = library_of(column)
    library = sys.modules[name]
    if name == "polars":
        return library.Series(column.name, values, dtype=library.Float64 if as_float else column.dtype, strict=False)
    if name == "pyarrow":
        if library.types.is_dictionary(column.type):
            return _arrow_categories(column, values)
        return library.array(values, library.float64() if as_float else column.type)
    if column.dtype.name == "category":  # an unknown category becomes missing, which pandas 3 does not do by itself
        codes = {category: code for code, category in enumerate(column.dtype.categories)}
        values = library.Categorical.from_codes([codes.get(value, -1) for value in values], dtype=column.dtype)
    return library.Series(values, dtype=float if as_float else column.dtype, name=column.name)


def _arrow_categories(column: Any, values: Sequence[Any]) -> Any:
    """Return a dictionary array that keeps the codes of column, because a model may read only the codes."""
    pyarrow = sys.modules["pyarrow"]
    known = [value for chunk in getattr(column, "chunks", [column]) for value in chunk.dictionary.to_pylist()]
    encoded = pyarrow.array([*known, *values], column.type.value_type).dictionary_encode()
    return encoded.cast(column.type)[len(known):]


def frame_like(frame: Any, names: Sequence[Any], columns: Sequence[Any]) -> Any:
    """Return columns as a data frame of the same class."""
    if library_of(frame) == "pandas":
        return type(frame)(dict(enumerate(columns))).set_axis(names, axis=1)
    if library_of(frame) == "pyarrow":
        return type(frame).from_arrays(columns, names=names)
    return type(frame)(dict(zip(names, columns)))


def select(frame: Any, names: Sequence[Any]) -> Any:
    return frame.select(names) if library_of(frame) == "pyarrow" else frame[names]


def with_columns(frame: Any, changed: dict[Any, Any]) -> Any:
    """Return a copy of a data frame in which some columns are replaced or added."""
    columns = dict(zip(column_names(frame), series_of(reset_index(frame)))) | changed
    return frame_like(frame, list(columns), list(columns.values()))


def reset_index(table: Any) -> Any:
    """Return a copy of a pandas object with its rows numbered from 0. Other tables have no index."""
    return table.reset_index(drop=True) if library_of(table) == "pandas" else table


def concat(tables: list[Any]) -> Any:
    """Stack data frames, columns, arrays, tensors or lists. Integers become floats if another part has floats."""
    first = tables[0]
    name = library_of(first)
    if name == "pandas":
        return sys.modules[name].concat(tables, ignore_index=True)
    if name == "polars":
        return sys.modules[name].concat(tables, how="vertical_relaxed" if is_frame(first) else "vertical")
    if name == "pyarrow":
        pyarrow = sys.modules[name]
        if not is_frame(first):
            return pyarrow.chunked_array(tables)
        return pyarrow.concat_tables(map(pyarrow.table, tables), promote_options="permissive")
    if isinstance(first, (list, tuple)):
        return [row for table in tables for row in table]
    if hasattr(first, "new_tensor"):
        return sys.modules["torch"].cat(tables)
    return sys.modules["numpy"].concatenate(tables)


def to_objects(table: Any) -> Any:
    """Return any dense table as a two-dimensional array of Python objects, with None for each missing value."""
    import numpy

    if library_of(table) == "pandas":
        return table.to_numpy(object, na_value=None).reshape(len(table), -1)
    if library_of(table):
        table = list(zip(*map(to_list, series_of(table))))
    cells = numpy.array(table.tolist() if hasattr(table, "tolist") else table, object).reshape(len(table), -1)
    cells[cells != cells] = None
    return cells
