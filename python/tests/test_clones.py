"""Clones of boosted and frozen models, which give a node its out-of-fold predictions."""

import pathlib
from collections.abc import Callable
from typing import Any

import numpy
import pandas
import pytest
from customers import own_score
from sklearn.base import clone
from sklearn.calibration import CalibratedClassifierCV
from sklearn.ensemble import RandomForestClassifier, VotingClassifier
from sklearn.linear_model import LogisticRegression
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer, StandardScaler

import caucus
from caucus._folds import probe
from caucus._held_out import _in_place_of_early_stopping

Share = Callable[..., caucus.Node]
RANDOM = numpy.random.default_rng(1)
X = pandas.DataFrame(RANDOM.normal(size=(200, 2)).round(3), columns=["a", "b"])
NUMBERS = (X.a + RANDOM.normal(size=200)).rename("outcome")
Y = (NUMBERS > 0).astype(int)
VALIDATION = [(X[150:], Y[150:])]


def scored_rows(node: caucus.Node) -> int:
    return int(own_score(node)["counted"])


def stopped_xgboost() -> Any:
    import xgboost

    return xgboost.XGBClassifier(n_estimators=400, early_stopping_rounds=5).fit(X[:150], Y[:150], eval_set=VALIDATION)


def stopped_lightgbm() -> Any:
    import lightgbm

    model = lightgbm.LGBMClassifier(n_estimators=400, early_stopping_rounds=5)
    return model.fit(X[:150], Y[:150], eval_X=X[150:], eval_y=Y[150:])


def stopped_catboost() -> Any:
    import catboost

    model = catboost.CatBoostClassifier(iterations=400, early_stopping_rounds=5, thread_count=1)
    return model.fit(X[:150], Y[:150], eval_set=VALIDATION)


@pytest.mark.parametrize("fit", [stopped_xgboost, stopped_lightgbm, stopped_catboost])
def test_a_clone_grows_the_trees_that_early_stopping_kept(share: Share, fit: Callable[[], Any]) -> None:
    model = fit()
    refitted = clone(model).set_params(**_in_place_of_early_stopping(model)).fit(X[:150], Y[:150])
    numpy.testing.assert_allclose(refitted.predict_proba(X), model.predict_proba(X), atol=1e-6)
    pipeline = make_pipeline(FunctionTransformer(), model)
    assert scored_rows(share(pipeline, X[:150], Y[:150], held_out=None)) == 150


def test_clones_do_not_overwrite_checkpoints(share: Share, tmp_path: pathlib.Path) -> None:
    import xgboost

    callback = xgboost.callback.TrainingCheckPoint(tmp_path, name="checkpoint", interval=1)
    model = make_pipeline(StandardScaler(), xgboost.XGBClassifier(n_estimators=3, callbacks=[callback])).fit(X, Y)
    saved = {file: file.read_bytes() for file in tmp_path.glob("checkpoint*")}
    assert saved
    assert scored_rows(share(model, X, Y, held_out=None)) == 200
    assert {file: file.read_bytes() for file in tmp_path.glob("checkpoint*")} == saved
    assert model[-1].callbacks == [callback]


def test_a_catboost_regressor_is_cloned_as_a_regressor(share: Share) -> None:
    import catboost

    model = catboost.CatBoostRegressor(iterations=10, thread_count=1).fit(X, NUMBERS)  # it has classes_, too
    node = share(model, X, NUMBERS, held_out=None)
    assert scored_rows(node) == 200
    numpy.testing.assert_allclose(caucus.Regressor(node).predict(X), model.predict(X), atol=1e-4)


def frozen(estimator: Any) -> Any:
    from sklearn.frozen import FrozenEstimator

    return FrozenEstimator(estimator.fit(X, Y))


def probe_of(model: Any) -> dict[str, Any]:
    return probe(model, X, Y, clone(model).fit(X[40:], Y[40:]), list(range(40)))


def test_frozen_models_are_found_inside_others() -> None:
    from sklearn.model_selection import TunedThresholdClassifierCV

    forest = frozen(RandomForestClassifier(10, min_samples_leaf=3, n_jobs=2))  # its last digits vary between calls
    vote = VotingClassifier([("old", forest), ("new", LogisticRegression())], voting="soft")
    for model in [
        forest,
        TunedThresholdClassifierCV(forest, cv=2, thresholds=5),
        CalibratedClassifierCV(forest),
        make_pipeline(StandardScaler().set_output(transform="pandas"), forest),
        make_pipeline(FunctionTransformer(), vote),
    ]:
        assert probe_of(model)["frozen"], model


def test_a_frozen_transformer_is_searched_for_leakage() -> None:
    result = probe_of(make_pipeline(frozen(StandardScaler()), LogisticRegression()))
    assert not result["frozen"]
    assert len(result["tables"]) == 1


def test_a_frozen_model_has_no_rank(share: Share) -> None:
    with pytest.warns(UserWarning, match="is frozen"):
        node = share(frozen(RandomForestClassifier(10, random_state=0)), X, Y, held_out=None)
        own = own_score(node)
    assert "rank" not in own
