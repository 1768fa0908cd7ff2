"""A team of one answers exactly as its model does, for each model library, data frame library, column type and format.

The expected value is always the model's own output. Set CAUCUS_TEST_SEED for other tables and other combinations.
"""

import json
import os
import pathlib
import zlib
from collections.abc import Callable, Iterator
from typing import Any

import numpy as np
import pandas as pd
import pytest
from customers import convert, saved_predictions
from sklearn.ensemble import HistGradientBoostingClassifier
from sklearn.impute import SimpleImputer
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import StandardScaler

import caucus

pytestmark = pytest.mark.filterwarnings("error:The model ")  # share must not doubt that the cells arrive

SEED = int(os.environ.get("CAUCUS_TEST_SEED", 0))
TRAIN_ROWS, NEW_ROWS = 200, 40
LIBRARIES = ["numpy", "pandas", "polars", "pyarrow"]
FORMATS = ["csv", "jsonl", "parquet", "xlsx"]
TASKS = ["regression", "binary", "multiclass"]
COMPLETE = ["int", "float", "float32"]
NUMERIC = [*COMPLETE, "bool", "missing", "newly_missing"]


def make_tables(random: np.random.Generator) -> tuple[pd.DataFrame, pd.DataFrame]:
    """Return training rows and new rows, with a column of each type."""
    count = TRAIN_ROWS + NEW_ROWS

    def choice(values: list[Any], dtype: Any = None) -> pd.Series:
        return pd.Series([values[index] for index in random.integers(len(values), size=count)], dtype=dtype)

    times = pd.Series(pd.to_datetime(1_735_689_600 + random.integers(365 * 86400, size=count), unit="s"))
    precise_times = times + pd.to_timedelta(random.integers(10**6, size=count), unit="us")
    is_newly_missing = (np.arange(count) >= TRAIN_ROWS) & (random.random(count) < 0.2)
    table = pd.DataFrame({
        "int": random.integers(-9, 99, count),
        "large_int": 2**60 + random.integers(1000, size=count),
        "float": random.normal(size=count).round(12),  # a workbook keeps 15 digits
        "float32": random.normal(size=count).astype("float32"),
        "bool": choice([True, False]),
        "missing": choice([1.125, 2.375, -4.625, np.nan]),
        "newly_missing": pd.Series(random.integers(-300, 300, count) / 100).mask(is_newly_missing),
        "nullable_int": choice([1, 2, 30, None], "Int64"),
        "nullable_bool": choice([True, False, None], "boolean"),
        "category": choice(["S", "M", "L"], pd.CategoricalDtype(["S", "M", "L"])),
        "text": choice(["pro", " pro", "Pro", "Zoë, \"Z\"", None]),
        "newly_missing_text": choice(["a", "b"]).mask(is_newly_missing),
        "numeric_text": choice(["01067", "1067", "1.10", "1.1", "1e3"]),
        "many_codes": [f"{code:05}" for code in random.integers(20_000, size=count)],
        "na_text": choice(["NA", "EU", "null", "None", "?", None]),
        "date": times.dt.date,
        "time": times,
        "zoned_time": precise_times.dt.tz_localize("UTC").dt.tz_convert("America/New_York"),
    })
    return table[:TRAIN_ROWS], table[TRAIN_ROWS:].reset_index(drop=True)


def cells_as_text(table: Any) -> dict[str, list[str]]:
    """Return the type and the value of each cell, by column."""
    if isinstance(table, pd.DataFrame):
        columns = {name: column.tolist() for name, column in table.items()}
    else:
        columns = table.to_pydict() if hasattr(table, "to_pydict") else table.to_dict(as_series=False)
    return {name: [f"{type(cell).__name__} {cell}" for cell in cells] for name, cells in columns.items()}


def checksums(table: Any) -> np.ndarray:
    """Return one feature for each column, which any change to a cell changes completely."""
    columns = cells_as_text(table).values()
    return np.array([[zlib.crc32(cell.encode()) / 2**32 for cell in cells] for cells in columns]).T


def json_records(rows: pd.DataFrame) -> list[dict[str, Any]]:
    records = rows.astype(object).where(rows.notna(), None).to_dict("records")
    return json.loads(json.dumps(records, default=lambda time: time.isoformat()))


def write_file(rows: pd.DataFrame, library: str, extension: str) -> str:
    """Write rows with the library's own writer, where it has one."""
    file = f"rows.{extension}"
    if extension == "xlsx":  # it has neither time zones nor 19 digits
        as_text = {name: str for name in ("large_int", "zoned_time") if name in rows}
        rows.astype(as_text).to_excel(file, index=False, engine="openpyxl")
    elif library == "polars":
        getattr(convert(rows, library), "write_" + extension.replace("jsonl", "ndjson"))(file)
    elif extension == "jsonl":
        pathlib.Path(file).write_text("".join(json.dumps(record) + "\n" for record in json_records(rows)))
    elif library == "pyarrow" and extension == "csv":
        import pyarrow.csv

        pyarrow.csv.write_csv(convert(rows, library), file)
    else:
        getattr(rows, f"to_{extension}")(file, index=False)
    return file


def routes(node: caucus.Node, rows: pd.DataFrame, library: str, formats: list[str]) -> Iterator[tuple[str, Any, Any]]:
    """Yield the name of each way to ask a node, with its predictions, and its probabilities if it has any."""
    is_classifier = bool(node.ask("/card")["classes"])
    reordered = rows[rows.columns[::-1]]
    table = convert(rows if library == "numpy" else reordered, library)
    if is_classifier:
        yield "estimator", caucus.Classifier(node).predict(table), caucus.Classifier(node).predict_proba(table)
    else:
        yield "estimator", caucus.Regressor(node).predict(table), None
    records = json_records(reordered)
    reply = node.ask("/predict", {"instances": records})
    yield "/predict", reply["predictions"], reply["probabilities"] if is_classifier else None
    results = pd.DataFrame(node.ask("/consensus", {"instances": records, "timeout": "60s"})["results"])
    yield "/consensus", results.prediction, list(results.shares) if is_classifier else None
    for extension in formats:
        yield extension, saved_predictions(write_file(reordered, library, extension)), None


@pytest.mark.parametrize("library", ["pandas", "polars", "pyarrow"])
def test_each_cell_reaches_the_model_unchanged(share: Any, library: str) -> None:
    received = []

    def model(table: Any) -> np.ndarray:
        received.append(cells_as_text(table))
        return checksums(table).sum(axis=1)

    train, rows = make_tables(np.random.default_rng(SEED))
    node = share(model, convert(train, library), model(convert(train, library)))
    expected, failures = model(convert(rows, library)), []
    received.clear()
    for route, predictions, _ in routes(node, rows, library, FORMATS):
        if not np.allclose(np.array(predictions, float), expected, rtol=1e-12, atol=0):
            failures.append(f"{route}: the predictions differ")
            for name, cells in cells_as_text(convert(rows, library)).items():
                lost = set(cells).difference(*(table[name] for table in received))
                failures += [f"  {name}: {cell} did not arrive" for cell in sorted(lost)[:1]]
        received.clear()
    assert not failures, "\n".join(failures)


# A fit function returns the model, and the function that gives its numbers or probabilities.
Fitted = tuple[Any, Callable[[Any], Any]]


def with_output(model: Any) -> Fitted:
    return model, getattr(model, "predict_proba", model.predict)


def fit_sklearn(X: Any, y: Any, task: str) -> Fitted:
    last = {"regression": Ridge(), "binary": LogisticRegression()}.get(task, HistGradientBoostingClassifier(max_iter=9))
    return with_output(make_pipeline(SimpleImputer(strategy="constant"), StandardScaler(), last).fit(X, y))


def fit_xgboost(X: Any, y: Any, task: str) -> Fitted:
    import xgboost

    kind = xgboost.XGBRegressor if task == "regression" else xgboost.XGBClassifier
    return with_output(kind(n_estimators=9, n_jobs=1, enable_categorical=True).fit(X, y))


def fit_xgboost_booster(X: Any, y: Any, task: str) -> Fitted:
    booster = fit_xgboost(X, y, task)[0].get_booster()
    return booster, booster.inplace_predict


def fit_lightgbm(X: Any, y: Any, task: str) -> Fitted:
    import lightgbm

    kind = lightgbm.LGBMRegressor if task == "regression" else lightgbm.LGBMClassifier
    return with_output(kind(n_estimators=9, n_jobs=1, min_child_samples=3, verbose=-1).fit(X, y))


def fit_lightgbm_booster(X: Any, y: Any, task: str) -> Fitted:
    return with_output(fit_lightgbm(X, y, task)[0].booster_)


def fit_catboost(X: Any, y: Any, task: str) -> Fitted:
    import catboost

    kind = catboost.CatBoostRegressor if task == "regression" else catboost.CatBoostClassifier
    categories = [name for name in getattr(X, "columns", []) if name not in NUMERIC]
    return with_output(kind(iterations=9, thread_count=1, verbose=0, cat_features=categories).fit(X, y))


def fit_statsmodels(X: Any, y: Any, task: str) -> Fitted:
    import statsmodels.api as sm

    return with_output({"regression": sm.OLS, "binary": sm.Logit, "multiclass": sm.MNLogit}[task](y, X).fit())


# The columns that each model takes directly, by data frame library. With prepare, it gets all of each library.
CATEGORICAL = [*NUMERIC, "nullable_int", "category"]
XGBOOST = {"numpy": NUMERIC, "pandas": CATEGORICAL, "polars": CATEGORICAL, "pyarrow": CATEGORICAL}
LIGHTGBM = {"numpy": NUMERIC, "pandas": CATEGORICAL, "polars": NUMERIC, "pyarrow": NUMERIC}
MODELS = {
    fit_sklearn: dict.fromkeys(LIBRARIES, NUMERIC),
    fit_xgboost: XGBOOST,
    fit_xgboost_booster: XGBOOST,
    fit_lightgbm: LIGHTGBM,
    fit_lightgbm_booster: LIGHTGBM,
    fit_catboost: {"numpy": NUMERIC, "pandas": [*NUMERIC, "category", "numeric_text", "large_int"], "polars": COMPLETE},
    fit_statsmodels: {"numpy": COMPLETE, "pandas": COMPLETE},
}


def cases() -> Iterator[Any]:
    """Yield each model with each data frame library. The tasks take turns, so that each model has all three."""
    for task in TASKS:
        yield pytest.param(fit_sklearn, "pandas", NUMERIC, task, FORMATS[:2], id=f"sklearn-text-files-{task}")
    for first, (fit, direct) in enumerate(MODELS.items(), SEED):
        inputs = [*direct.items(), *((library, None) for library in LIBRARIES[1:])]
        for turn, (library, columns) in enumerate(inputs, first):
            task = TASKS[(turn + 1) % len(TASKS)]
            name = f"{fit.__name__.removeprefix('fit_')}-{library}-{'direct' if columns else 'prepare'}-{task}"
            yield pytest.param(fit, library, columns, task, FORMATS, id=name)


def make_target(train: pd.DataFrame, task: str, random: np.random.Generator) -> np.ndarray:
    """Return a target that depends on each column. A number is never negative, though predictions may be."""
    signal = checksums(train) @ random.normal(size=train.shape[1]) + train["float"] + random.normal(size=len(train))
    if task == "regression":
        return np.maximum(signal - signal.median(), 0).to_numpy() * 100
    return pd.qcut(signal, 2 if task == "binary" else 3, labels=False).to_numpy()


@pytest.mark.parametrize("fit, library, columns, task, formats", list(cases()))
def test_each_route_gives_the_output_of_the_model(
    share: Any, fit: Any, library: str, columns: list[str] | None, task: str, formats: list[str]
) -> None:
    random = np.random.default_rng([SEED, zlib.crc32(f"{fit.__name__} {library}".encode())])
    train, rows = (table[columns or table.columns] for table in make_tables(random))
    X, new, y = convert(train, library), convert(rows, library), make_target(train, task, random)
    model, output = fit(X if columns else checksums(X), y, task)
    expected = np.asarray(output(new if columns else checksums(new)), float)
    if task == "binary" and expected.ndim == 1:
        expected = np.c_[1 - expected, expected]
    node = share(model, X, y, prepare=None if columns else checksums, columns=columns if library == "numpy" else None)
    for route, predictions, probabilities in routes(node, rows, library, formats):
        wanted = expected if task == "regression" else expected.argmax(axis=1)
        np.testing.assert_allclose(np.array(predictions, float), wanted, rtol=1e-9, err_msg=route)
        if probabilities is not None:  # those of XGBoost are float32, and sum to 1 only with that precision
            np.testing.assert_allclose(probabilities, expected, rtol=1e-6, err_msg=route)


def test_each_route_keeps_a_tuned_threshold(share: Any) -> None:
    from sklearn.model_selection import TunedThresholdClassifierCV

    random = np.random.default_rng(SEED)
    train, rows = (table[COMPLETE] for table in make_tables(random))
    y = (train["float"] + random.normal(size=len(train)) > 1.5).astype(int).rename("fraud")
    model = TunedThresholdClassifierCV(LogisticRegression(), cv=3).fit(train, y)
    assert (model.predict(rows) != model.predict_proba(rows).argmax(axis=1)).any()
    for route, predictions, probabilities in routes(share(model, train, y), rows, "pandas", FORMATS):
        np.testing.assert_array_equal(predictions, model.predict(rows), route)
        if probabilities is not None:
            np.testing.assert_allclose(probabilities, model.predict_proba(rows), err_msg=route)


def test_a_known_error_does_not_round_a_prediction(share: Any) -> None:
    random = np.random.default_rng(SEED)
    train, rows = (table[COMPLETE] for table in make_tables(random))
    y = make_target(train, "regression", random)
    model = Ridge().fit(train, y)
    node = share(model, train, y, test=(rows, make_target(rows, "regression", random)))
    for route, predictions, _ in routes(node, rows, "pandas", FORMATS[:2]):
        np.testing.assert_allclose(predictions, model.predict(rows), rtol=1e-9, err_msg=route)
