"""Models whose interface differs from scikit-learn's vote, and are cross-validated."""

import os
import threading
from typing import Any

import numpy as np
import pandas as pd
import pytest
from customers import CHURN, NEW, NUMBERS, PRICE, X, own_score
from sklearn.linear_model import LogisticRegression
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer

import caucus


@pytest.mark.parametrize("where", ["constructor", "fit", "pipeline", "early stopping"])
def test_catboost_with_categories_is_cross_validated(share: Any, where: str) -> None:
    from catboost import CatBoostClassifier

    model = CatBoostClassifier(iterations=20, verbose=0, thread_count=1)
    if where == "constructor":
        model.set_params(cat_features=["city"]).fit(X, CHURN)
    elif where == "fit":
        model.fit(X, CHURN, cat_features=["city"])
    elif where == "pipeline":
        model = make_pipeline(FunctionTransformer(), model.set_params(cat_features=["city"])).fit(X, CHURN)
    else:
        model.set_params(use_best_model=True, early_stopping_rounds=3, class_weights=[1, 1.1])
        model.fit(X, CHURN, cat_features=["city"], eval_set=(X[:50], CHURN[:50]))
    score = own_score(share(model, X, CHURN, held_out=None))
    assert score["counted"] == len(X)
    assert 0.72 < score["accuracy"] < 0.92


def test_a_dmatrix_is_refused_with_advice(share: Any) -> None:
    import xgboost

    train = xgboost.DMatrix(X[NUMBERS], CHURN)
    with pytest.raises(TypeError, match="DMatrix: pass a data frame"):
        share(xgboost.train({"nthread": 1}, train, 1), train, CHURN)


def test_probabilities_in_a_data_frame_are_matched_by_name(share: Any) -> None:
    y = pd.qcut(PRICE, 3, labels=["low", "middle", "high"]).astype(str)
    model = LogisticRegression(max_iter=1000).fit(X[NUMBERS], y)

    def predict(rows: pd.DataFrame) -> pd.DataFrame:
        return pd.DataFrame(model.predict_proba(rows), columns=model.classes_)[["low", "middle", "high"]]

    team = caucus.Classifier(share(predict, X[NUMBERS], y))
    np.testing.assert_allclose(team.predict_proba(NEW[NUMBERS]), model.predict_proba(NEW[NUMBERS]))


def test_predictions_in_a_data_frame_with_one_column(share: Any) -> None:
    team = caucus.Regressor(share(lambda rows: rows[["age"]] * 7, X, PRICE))
    np.testing.assert_allclose(team.predict(NEW), NEW.age * 7)


@pytest.mark.parametrize("failure, message", [
    ("copy", "cannot pickle '_thread.lock'"),
    ("fit", "a clone fails (no licence)"),
    ("crash", "has crashed"),
])
def test_a_failed_clone_reports_its_error(share: Any, capsys: Any, failure: str, message: str) -> None:
    notebook = os.getpid()

    def step(rows: Any, lock: Any) -> Any:
        if os.getpid() == notebook:
            return rows
        if failure == "crash":
            os._exit(1)
        raise RuntimeError("no licence")

    model = make_pipeline(FunctionTransformer(step, kw_args={"lock": None}), LogisticRegression())
    model.fit(X[NUMBERS], CHURN)
    if failure == "copy":
        model[0].kw_args["lock"] = threading.Lock()
    assert own_score(share(model, X[NUMBERS], CHURN, held_out=None))["counted"] == 0
    assert message in capsys.readouterr().out
