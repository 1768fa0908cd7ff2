"""The three models of a competition team. All are trained on the same table, in which the owner is a feature."""
from typing import Any

from sklearn import ensemble, linear_model
from sklearn.pipeline import make_pipeline

from encoding import one_hot, ordinal
from splits import TARGET, Array, Split


def models(split: Split) -> dict[str, Any]:
    """Return new, unfitted pipelines by the name of their author."""
    forest = dict(n_estimators=50, min_samples_leaf=3, max_features=0.4, random_state=0)
    boosting = dict(max_iter=50, max_depth=4, random_state=0)
    if split.regression:
        return {
            "ana": make_pipeline(ordinal(), ensemble.RandomForestRegressor(**forest)),
            "bo": make_pipeline(one_hot(), linear_model.Ridge()),
            "cy": make_pipeline(ordinal(), ensemble.HistGradientBoostingRegressor(**boosting)),
        }
    return {
        "ana": make_pipeline(ordinal(), ensemble.RandomForestClassifier(**forest)),
        "bo": make_pipeline(one_hot(), linear_model.LogisticRegression(max_iter=1000)),
        "cy": make_pipeline(ordinal(), ensemble.HistGradientBoostingClassifier(**boosting)),
    }


def predict(model: Any, split: Split) -> Array:
    """Return the predictions of a scikit-learn estimator for the test rows."""
    rows = split.test.drop(columns=TARGET)
    return model.predict(rows)[:, None] if split.regression else model.predict_proba(rows)
