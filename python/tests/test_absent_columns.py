"""A data frame that lacks a feature of the own model is refused."""

from typing import Any

import numpy as np
import pandas as pd
import pytest
from customers import NUMBERS, PRICE, X
from sklearn.compose import make_column_transformer
from sklearn.ensemble import HistGradientBoostingRegressor
from sklearn.linear_model import LinearRegression
from sklearn.pipeline import make_pipeline

import caucus


@pytest.fixture
def team(share: Any) -> caucus.Regressor:
    return caucus.Regressor(share(LinearRegression().fit(X[NUMBERS], PRICE), X[NUMBERS], PRICE))


@pytest.mark.parametrize("method", ["predict", "votes", "explain"])
def test_a_renamed_column_is_refused(team: caucus.Regressor, method: str) -> None:
    with pytest.raises(RuntimeError, match='no column kids.*"kids_total"'):
        getattr(team, method)(X[NUMBERS][:3].rename(columns={"kids": "kids_total"}))


def test_any_absent_feature_of_a_notebook_counts(team: caucus.Regressor) -> None:
    team.node.evaluate()  # waits for cross-validation, which adds to the card
    for name in NUMBERS:
        with pytest.raises(RuntimeError, match=f"no column {name}"):
            team.predict(X[NUMBERS][:3].drop(columns=name))


def test_an_empty_column_a_single_row_and_evaluate_are_not_refused(team: caucus.Regressor) -> None:
    with pytest.warns(UserWarning, match="kids"):
        assert np.isfinite(team.predict(X[["age"]][:1])).all()
        assert np.isfinite(team.predict(X[["age"]][:3].assign(kids=np.nan))).all()
        assert team.node.evaluate(X[["age"]].assign(age=X.age + 0.5), PRICE)


@pytest.mark.filterwarnings("error:.*missing:UserWarning")
@pytest.mark.parametrize("uses_prepare", [True, False])
def test_columns_that_the_model_ignores_may_be_absent(share: Any, uses_prepare: bool) -> None:
    train = X.assign(Id=range(len(X)), kfold=np.arange(len(X)) % 5, price=PRICE)
    y = np.log1p(PRICE.to_numpy())
    model = make_pipeline(make_column_transformer(("passthrough", NUMBERS)), LinearRegression())
    model.fit(train[NUMBERS] if uses_prepare else train, y)
    team = caucus.Regressor(share(model, train, y, prepare=(lambda rows: rows[NUMBERS]) if uses_prepare else None))
    assert team.predict(X[NUMBERS][:9]) == pytest.approx(model.predict(train)[:9])
    with pytest.raises(RuntimeError, match="no column kids"):
        team.predict(X[["age"]][:9])


def test_a_column_of_which_only_the_gaps_count_is_needed(share: Any) -> None:
    def prepare(rows: pd.DataFrame) -> pd.DataFrame:
        return pd.DataFrame({"gaps": rows.isna().sum(axis=1)})

    train = X[NUMBERS].assign(age=X.age.mask(PRICE > 330))
    team = caucus.Regressor(share(LinearRegression().fit(prepare(train), PRICE), train, PRICE, prepare=prepare))
    with pytest.raises(RuntimeError, match="no column kids"):
        team.predict(train[["age"]][:9])


@pytest.mark.parametrize("dtype", [bool, int])
def test_an_absent_one_hot_column_is_zero(share: Any, dtype: type) -> None:
    raw = X.assign(city=X.city.replace("Lima", "Rome").mask(X.index < 20, "Lima"))  # so city_Rome is typically 1
    train = pd.get_dummies(raw, dtype=dtype)
    train = train.assign(has_kids=(X.kids > 0).astype(dtype), has_job=(X.age > 30).astype(dtype))
    model = LinearRegression().fit(train, PRICE)
    team = caucus.Regressor(share(model, train, PRICE))
    rows = train[raw.city != "Rome"]
    assert team.predict(rows.drop(columns="city_Rome")) == pytest.approx(model.predict(rows))
    for unsure in train.drop(columns="city_Lima"), train.rename(columns={"city_Lima": "city_Lyma"}):
        with pytest.raises(RuntimeError, match="city_Lima"):
            team.predict(unsure)
    for needed in ["has_job"], ["city_Lima", "city_Oslo", "city_Rome"]:
        with pytest.raises(RuntimeError, match=needed[0]):
            team.predict(rows.drop(columns=needed))


@pytest.mark.parametrize("are_joint", [True, False])
def test_an_interval_needs_as_few_gaps_as_training_rows_had(share: Any, are_joint: bool) -> None:
    gaps = np.arange(len(X)) % 10
    train = X[NUMBERS].assign(age=X.age.mask(gaps == 0), kids=X.kids.mask(gaps == (0 if are_joint else 1)))
    train["z"] = X.index % 7
    model = HistGradientBoostingRegressor(max_iter=20).fit(train, PRICE)
    node = share(model, train, PRICE, test=(train, PRICE))
    rows = [{"age": None, "kids": 1, "z": 3}, {"age": None, "kids": None, "z": 3}]
    results = node.ask("/consensus", {"instances": rows})["results"]
    assert [bool(result.get("interval")) for result in results] == [True, are_joint]
