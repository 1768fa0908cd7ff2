"""A data frame that lacks a feature of the own model is refused."""

from typing import Any

import numpy as np
import pytest
from customers import NUMBERS, PRICE, X
from sklearn.linear_model import LinearRegression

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
