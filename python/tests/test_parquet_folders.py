"""The parts of a folder may differ in their metadata. Caucus reads and copies each value right, or says why it cannot.

Set CAUCUS_TEST_SEED for other random folders.
"""

import datetime
import decimal
import io
import os
import pathlib
import random
import subprocess
import warnings
from collections.abc import Callable
from typing import Any

import pandas as pd
import polars as pl
import pyarrow as pa
import pyarrow.parquet as pq
import pytest

from caucus._child import program

SEED = int(os.environ.get("CAUCUS_TEST_SEED", 0))
FOLDERS = 20
WRITERS = ["pandas", "pyarrow", "polars"]
LEVELS = ["low", "medium", "high", "extreme"]
Run = Callable[..., "subprocess.CompletedProcess[str]"]


@pytest.fixture
def predict(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, model: pathlib.Path) -> Run:
    """Runs caucus consensus on the folder "parts" of a temporary directory."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("CAUCUS_STATE_DIR", str(tmp_path / "state"))
    os.mkdir("parts")
    command = [program(), "consensus", str(model), "parts"]
    return lambda *flags: subprocess.run([*command, *flags], capture_output=True, encoding="utf-8")


@pytest.fixture(scope="module")
def model(tmp_path_factory: pytest.TempPathFactory) -> pathlib.Path:
    """A model that predicts whether größe is positive."""
    folder = tmp_path_factory.mktemp("model")
    sizes = [x + 0.5 for x in range(-20, 20)]
    pd.DataFrame({"größe": sizes, "y": [int(x > 0) for x in sizes]}).to_csv(folder / "train.csv", index=False)
    command = [program(), "train", "train.csv", "--label", "y", "--model", "linear", "--save", "m.caucus"]
    subprocess.run(command, cwd=folder, check=True, env={**os.environ, "CAUCUS_STATE_DIR": str(folder)})
    return folder / "m.caucus"


def write_part(number: int, columns: dict[str, Any], writer: str = "pyarrow", **options: Any) -> str:
    """Writes Arrow arrays and the model's feature, and returns the path."""
    rows = len(next(iter(columns.values())))
    table = pa.table({"gro\u0308ße": [9.5 * (-1) ** i for i in range(rows)], **columns})  # a decomposed accent
    path = f"parts/part-{number}.parquet"
    if writer == "pandas":
        money = pa.decimal128(38, 2)
        dtypes = {pa.int64(): pd.Int64Dtype(), money: pd.ArrowDtype(money)}
        table.to_pandas(types_mapper=dtypes.get).to_parquet(path, **options)
    elif writer == "polars":
        pl.DataFrame(table).write_parquet(path, row_group_size=options.get("row_group_size"))
    else:
        pq.write_table(table, path, **options)
    return path


def categorical(values: list[Any], categories: list[str], ordered: bool = False) -> Any:
    return pa.array(pd.Categorical(values, categories, ordered))


def random_columns(rng: random.Random) -> dict[str, Any]:
    """Returns a part whose differences from any other one can be reconciled."""
    count = rng.choice([1, 7, 300])

    def draw(values: Any) -> list[Any]:
        return [rng.choice(values) if rng.random() < 0.9 else None for _ in range(count)]

    def unit() -> str:
        return rng.choice(["s", "ms", "us", "ns"])

    shops = [f"shop {n}" for n in rng.sample(range(1000), rng.choice([2, 100, 127, 200]))]
    levels = [level for level in LEVELS if rng.random() < 0.8] or LEVELS
    zone = rng.choice(["UTC", "Europe/Oslo", "America/New_York"])
    columns = {
        "shop": categorical(draw(shops), shops),
        "level": categorical(draw(levels), levels, ordered=True),
        "city": rng.choice([pa.array, lambda values: categorical(values, shops)])(draw(shops)),
        "waited": pa.array(draw(range(-999, 10**6)), pa.duration(unit())),
        "time": pa.array(draw(range(10**9)), pa.timestamp(unit(), zone)),
        "local": pa.array(draw(range(10**9)), pa.timestamp(unit())),
        "id": pa.array(draw(range(2**62, 2**62 + 999)), pa.int64()),
        "price": pa.array(draw([decimal.Decimal("-1.25"), decimal.Decimal("3.50")]), pa.decimal128(38, 2)),
        "note": pa.array(draw(["a", "b"]), rng.choice([pa.string(), pa.large_string()])),
        "tags": pa.array([["x"], *draw([["x", "y"], []])[1:]], pa.list_(pa.string())),
    }
    for name in rng.sample(sorted(columns), rng.choice([0, 1, 3])):
        guessed = rng.choice([pa.null(), pa.float64(), pa.string()])
        columns[name] = pa.nulls(count, guessed)
    return columns


def assert_copied(paths: list[str]) -> None:
    """pyarrow, pandas and Polars read out.parquet, and its input columns equal the parts."""
    parts = [pq.read_table(path) for path in paths]
    got = pq.read_table("out.parquet")
    got.validate(full=True)
    by_pandas = pd.read_parquet("out.parquet")
    by_polars = pl.read_parquet("out.parquet").to_arrow()
    assert got.column_names[: parts[0].num_columns] == parts[0].column_names
    for name in parts[0].column_names:
        want = [value for part in parts for value in comparable(part[name].to_pylist())]
        assert comparable(got[name].to_pylist()) == want, name
        assert comparable(by_polars[name].to_pylist()) == want, name
        assert by_pandas[name].isna().tolist() == [value is None for value in want], name
        if by_pandas[name].dtype.kind in "mM":  # the pandas metadata has their unit, too
            assert comparable(by_pandas[name].dropna().tolist()) == [value for value in want if value is not None]
    assert got["prediction"].to_pylist() == [int(x > 0) for x in got[0].to_pylist()]


def comparable(values: list[Any]) -> list[Any]:
    """Converts times to UTC, since Python finds no time in a repeated hour equal to one in another zone."""
    return [v.astimezone(datetime.timezone.utc) if getattr(v, "tzinfo", None) else v for v in values]


@pytest.mark.parametrize("seed", range(FOLDERS * SEED, FOLDERS * (SEED + 1)))
def test_random_folder_is_read_and_copied(predict: Run, seed: int) -> None:
    rng = random.Random(seed)
    writers = [WRITERS[seed % 4]] if seed % 4 < len(WRITERS) else WRITERS
    paths = []
    for number in range(rng.randint(1, 4)):
        options = {
            "row_group_size": rng.choice([100, 1000]),
            "data_page_version": rng.choice(["1.0", "2.0"]),
            "use_dictionary": rng.random() < 0.8,
        }
        paths.append(write_part(number, random_columns(rng), rng.choice(writers), **options))

    result = predict("--save", "out.parquet")
    assert result.returncode == 0, result.stderr
    assert_copied(paths)

    read = pd.read_csv(io.StringIO(predict().stdout), dtype=str, keep_default_na=False)
    minutes = [float(cell.removesuffix(" minutes")) if cell else None for cell in read.waited]
    waited = [value for path in paths for value in pq.read_table(path)["waited"].to_pylist()]
    assert minutes == pytest.approx([None if t is None else t / datetime.timedelta(minutes=1) for t in waited])


def test_periods_are_read_as_in_csv(predict: Run) -> None:
    frequencies = "Y Y-JUN Q Q-MAR M 2M W W-WED W-SAT B D h min s ms us ns".split()
    texts = ["2023-05-17 10:05:07.123456789", "1969-12-26 23:59:59.999999999", "1901-01-01 00:00:00.0", None]
    times = pd.to_datetime(texts)
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", FutureWarning)  # periods of business days are deprecated
        rows = pd.DataFrame({f"in {f}": times.to_period(f) for f in frequencies}, index=times.to_period("M"))
        rows.assign(größe=1.5).to_parquet("parts/part-0.parquet")
        want = pd.read_csv(io.StringIO(rows.to_csv()), dtype=str)
    assert predict("--save", "out.csv").returncode == 0
    got = pd.read_csv("out.csv", dtype=str)
    pd.testing.assert_frame_equal(got[want.columns], want)


def differences() -> dict[str, tuple[dict[str, Any], dict[str, Any], str]]:
    """Returns pairs of parts that are refused, and a word of the cause."""
    def pair(first: Any, second: Any, cause: str, value: Any = 1) -> tuple[dict[str, Any], dict[str, Any], str]:
        return {"odd": pa.array([value], first)}, {"odd": pa.array([value], second)}, cause

    def periods(frequency: str) -> dict[str, Any]:
        return {"odd": pa.array(pd.period_range("2024", periods=1, freq=frequency).array)}

    far = {"odd": pa.array([10**11], pa.duration("s"))}
    return {
        "width": pair(pa.int32(), pa.int64(), "int64"),
        "sign": pair(pa.int64(), pa.uint64(), "false"),
        "float": pair(pa.int64(), pa.float64(), "double"),
        "scale": pair(pa.decimal128(9, 2), pa.decimal128(9, 3), "DECIMAL(9,3)"),
        "duration": pair(pa.duration("s"), pa.int64(), "DURATION"),
        "zone": pair(pa.timestamp("us"), pa.timestamp("us", "UTC"), "isAdjustedToUTC"),
        "nested unit": pair(pa.list_(pa.duration("s")), pa.list_(pa.duration("ms")), "as CSV", [1]),
        "list size": pair(pa.list_(pa.int8(), 1), pa.list_(pa.int8()), "as CSV", [1]),
        "period": (periods("M"), periods("D"), "period D"),
        "overflow": (far, {"odd": pa.array([1], pa.duration("ns"))}, "out of range"),
        "order": ({"odd": [1], "b": [2]}, {"b": [2], "odd": [1]}, "instead of"),
        "missing": ({"b": [2], "odd": [1]}, {"b": [2]}, "lacks"),
        "extra": ({"b": [2]}, {"b": [2], "odd": [1]}, "also has"),
    }


def test_other_differences_are_refused_with_the_cause(predict: Run) -> None:
    for name, (first, second, cause) in differences().items():
        write_part(0, first)
        write_part(1, second)
        result = predict("--save", "out.parquet")
        assert result.returncode == 1 and not list(pathlib.Path().glob("out*")), name
        for word in "odd", "part-0.parquet", "part-1.parquet", cause:
            assert word in result.stderr, name
        assert predict().returncode == (0 if cause == "as CSV" else 1), name


@pytest.mark.parametrize("writer", WRITERS)
@pytest.mark.parametrize(
    "second, ordered",
    [(["low", "high"], True), (["high", "low"], False), (["low", "extreme"], False)],
    ids=["subset", "reversed", "new"],
)
def test_order_is_kept_only_if_it_holds_for_all(predict: Run, writer: str, second: list[str], ordered: bool) -> None:
    paths = []
    for number, levels in enumerate([LEVELS[:3], second]):
        paths.append(write_part(number, {"level": categorical(levels[::-1], levels, ordered=True)}, writer))
        if writer == "polars":
            enum = pl.col("level").cast(pl.String).cast(pl.Enum(levels))
            pl.read_parquet(paths[-1]).with_columns(enum).write_parquet(paths[-1])
    predict("--save", "out.parquet").check_returncode()
    assert_copied(paths)
    level = pd.read_parquet("out.parquet").level.cat
    assert (level.ordered, list(level.categories[:3])) == (ordered, LEVELS[:3])


@pytest.mark.parametrize("case", ["parts", "row groups", "lists"])
def test_categories_may_outgrow_their_indices(predict: Run, case: str) -> None:
    paths = []
    for number in range(3):
        shops = [f"shop {number} {i}" for i in range(100)]
        column = categorical(shops, shops)
        if case == "lists":
            column = pa.ListArray.from_arrays(range(101), column)
        paths.append(write_part(number, {"shop": column}))
    if case == "row groups":
        tables = [pq.read_table(path) for path in paths]
        paths = [str(pathlib.Path(path).rename(f"{i}.parquet")) for i, path in enumerate(paths)]
        with pq.ParquetWriter("parts/all.parquet", tables[0].schema) as writer:
            for table in tables:
                writer.write_table(table)
    predict("--save", "out.parquet").check_returncode()
    assert_copied(paths)


def test_a_range_index_may_be_named_in_any_part(predict: Run) -> None:
    def write(number: int, name: "str | None") -> None:
        pd.DataFrame({"größe": [9.5, -9.5]}, pd.RangeIndex(7, 9, name=name)).to_parquet(f"parts/{number}.parquet")

    write(0, None)
    write(1, "id")
    predict("--save", "out.parquet").check_returncode()
    assert pd.read_parquet("out.parquet").index.fillna(0).tolist() == [0, 0, 7, 8]
    write(2, "key")
    assert '2.parquet: its index is named "key", but "id"' in predict().stderr
