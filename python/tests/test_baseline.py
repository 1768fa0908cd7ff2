"""A model that fails on its own training rows loses its weight, and a merely weak one does not."""

import warnings
from collections.abc import Callable
from typing import Any

import numpy
import pandas
import pytest
from sklearn.datasets import load_wine
from sklearn.dummy import DummyClassifier, DummyRegressor
from sklearn.linear_model import LinearRegression, LogisticRegression
from sklearn.naive_bayes import GaussianNB
from sklearn.preprocessing import scale
from sklearn.svm import SVC

import caucus
from caucus._held_out import HeldOut
from caucus._model import Model

X, Y = load_wine(return_X_y=True)
WARNING = "does not beat a constant prediction on X"


# The SVC always predicts the most common class, so only its clones show that it could do better.
@pytest.mark.parametrize("model, held_out", [(LogisticRegression(), False), (SVC(), None)])
def test_a_forgotten_scaler_costs_the_weight(share: Callable[..., caucus.Node], model: Any, held_out: Any) -> None:
    good = GaussianNB().fit(X[::2], Y[::2])
    ana = share(good, X[::2], Y[::2], name="ana")
    with pytest.warns(UserWarning, match=WARNING):
        bo = share(model.fit(scale(X[1::2]), Y[1::2]), X[1::2], Y[1::2], name="bo", join=ana.join_link,
                   held_out=held_out)
        bo.evaluate()  # waits for the clones
    for node in bo, ana:
        node.evaluate()
        weights = node.ask("/weights")
        assert {m["name"]: round(m["counts"], 3) for m in weights["members"]} == {"ana": 1, "bo": 0}
        assert any("bo has almost no weight" in note for note in weights["notes"])


@pytest.mark.parametrize("prepare", [None, lambda rows: rows.fillna(0)])
def test_a_regressor_is_checked_too(prepare: Any) -> None:
    rows, y = pandas.DataFrame(X[:, 1:]).add_prefix("x"), X[:, 0]
    model = LinearRegression().fit((rows - rows.mean()) / rows.std(), y)
    with pytest.warns(UserWarning, match=WARNING):
        HeldOut(Model(model, rows, y, prepare=prepare), rows, y, False)


@pytest.mark.parametrize("model, is_number", [
    (LogisticRegression(class_weight="balanced"), False), (SVC(), False), (DummyClassifier(), False),
    (LinearRegression(), True), (DummyRegressor(strategy="median"), True),
])
def test_a_weak_model_with_a_skewed_target_passes(model: Any, is_number: bool) -> None:
    random = numpy.random.default_rng(0)
    rows = random.normal(size=(190, 2))
    score = 0.4 * rows[:, 0] + random.normal(size=190)
    y = numpy.exp(2 * score) if is_number else score > 1.2
    with warnings.catch_warnings():
        warnings.filterwarnings("error", f".*{WARNING}")
        assert not HeldOut(Model(model.fit(rows, y), rows, y), rows, y, False)
