"""A missing value reaches the model. Caucus fills it in only where the model rejects it."""

import pathlib
import subprocess
from typing import Any

import numpy as np
import pandas as pd
import pytest
from customers import NEW, NUMBERS, PRICE, X
from sklearn.compose import make_column_transformer
from sklearn.impute import SimpleImputer
from sklearn.linear_model import LinearRegression
from sklearn.pipeline import make_pipeline

import caucus
from caucus._child import program

ROWS = pd.DataFrame({"age": [30, np.nan, 50, np.nan], "kids": [1, 4, np.nan, np.nan]})
MEDIANS = X[NUMBERS].quantile(interpolation="lower")


@pytest.mark.parametrize("imputed", [[], ["kids"], ["age"], NUMBERS], ids=str)
def test_only_columns_without_an_imputer_are_filled(share: Any, imputed: list[str]) -> None:
    imputer = make_column_transformer((SimpleImputer(strategy="constant"), imputed), remainder="passthrough")
    model = make_pipeline(imputer, LinearRegression()).fit(X[NUMBERS], PRICE)
    team = caucus.Regressor(share(model, X[NUMBERS], PRICE))
    expected = model.predict(ROWS.fillna(MEDIANS.drop(imputed)))
    np.testing.assert_allclose(team.predict(ROWS[-1:]), expected[-1:])
    np.testing.assert_allclose(team.predict(ROWS), expected)


def test_predicting_nan_counts_as_a_rejection(share: Any) -> None:
    team = caucus.Regressor(share(lambda rows: rows.age + rows.kids, X[NUMBERS], PRICE))
    np.testing.assert_allclose(team.predict(ROWS), ROWS.fillna(MEDIANS).sum(axis=1))


def test_a_model_may_need_a_column_for_some_rows_only(share: Any) -> None:
    def model(rows: pd.DataFrame) -> Any:
        return np.where(rows.age == 50, rows.kids, rows.age)

    team = caucus.Regressor(share(model, X[NUMBERS], PRICE))
    np.testing.assert_allclose(team.predict([[50, None], [31.5, None]]), [MEDIANS.kids, 31.5])


def test_a_row_without_a_prediction_does_not_affect_the_others(share: Any) -> None:
    team = caucus.Regressor(share(lambda rows: rows.age.where(rows.kids < 9), X[NUMBERS], PRICE))
    np.testing.assert_allclose(team.predict([[30.5, 1], [40, 9]]), [30.5, np.nan])


def test_prepare_gets_missing_values_unless_they_would_rename_its_columns(share: Any) -> None:
    def prepare(rows: pd.DataFrame) -> pd.DataFrame:
        return pd.get_dummies(rows.fillna({"age": 0}), columns=["kids"])

    train = X[NUMBERS].astype(int)
    model = LinearRegression().fit(prepare(train), PRICE)
    rows = NEW[NUMBERS].astype(int).mask(np.eye(len(NEW), 2, dtype=bool))
    filled = rows.fillna({"kids": MEDIANS.kids}).astype({"kids": int})
    team = caucus.Regressor(share(model, train, PRICE, prepare=prepare))
    np.testing.assert_allclose(team.predict(rows), model.predict(prepare(filled)))


@pytest.mark.parametrize("countries", [3, 150])
def test_a_marker_in_a_file_is_missing_unless_it_is_a_category(share: Any, countries: int) -> None:
    train = pd.DataFrame({"country": ["NA", *(f"c{i}" for i in range(countries))] * 20, "age": 1.5})
    share(lambda rows: rows.country.isna() + 0.5, train, np.arange(len(train)) / 7, as_="number")
    pathlib.Path("new.csv").write_text("country,age\nNA,1\nN/A,2\nc1,3\n")
    subprocess.run([program(), "consensus", "new.csv", "--save", "out.csv"], check=True)
    assert list(pd.read_csv("out.csv").prediction) == [0.5, 1.5, 0.5]


def test_none_is_missing_where_pandas_may_have_read_it_so(share: Any) -> None:
    train = pd.DataFrame({"garage": ["small", None] * 50, "roof": ["flat", "tiled"] * 50})
    node = share(lambda rows: rows.garage.isna() + 2 * rows.roof.isna() + 0.5, train, np.arange(100) / 7)
    assert list(caucus.Regressor(node).predict([["None", "None"]])) == [1.5]


def test_an_empty_document_stays_empty(share: Any) -> None:
    documents = [f"review number {i}" for i in range(len(PRICE))]
    team = caucus.Regressor(share(lambda texts: [len(text) + 0.5 for text in texts], documents, PRICE))
    assert list(team.predict(["", "N/A", "?"])) == [0.5, 3.5, 1.5]


def test_missing_values_and_a_rejected_row_take_few_calls(share: Any) -> None:
    def model(rows: pd.DataFrame) -> Any:
        calls.append(len(rows))
        if (rows.a == 99).any():
            raise ValueError("unknown")
        return rows.sum(axis=1) + 0.5

    calls: list[int] = []
    random = np.random.default_rng(0)
    train = pd.DataFrame(random.integers(0, 9, (1000, 10)), columns=list("abcdefghij"))
    team = caucus.Regressor(share(model, train, model(train), as_="number"))
    for rows in train.mask(random.random(train.shape) < 0.2), train.assign(a=[99] + [1] * 999):
        calls.clear()
        np.testing.assert_allclose(team.predict(rows)[1:], model(rows[1:]))
        assert len(calls) < 50


def test_integers_stay_integers_for_a_model_that_tells_them_from_floats(share: Any) -> None:
    random = np.random.default_rng(0)
    train = pd.DataFrame(random.integers(0, 3, (200, 5)), columns=list("abcde"))
    rows = train.mask(random.random(train.shape) < 0.2)
    node = share(lambda rows: (rows.astype(str) == "1").sum(axis=1) + 0.5, train, random.random(200))
    np.testing.assert_allclose(caucus.Regressor(node).predict(rows), (rows == 1).sum(axis=1) + 0.5)
