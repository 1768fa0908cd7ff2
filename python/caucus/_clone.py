"""Makes an unfitted copy of a model, also where sklearn.clone cannot."""

import importlib
from typing import Any


def clone_model(model: Any) -> Any:
    """Like sklearn.clone, but it also handles CatBoost, alone or inside another estimator."""
    if is_catboost(model):
        return _clone_catboost(model)
    if type(model) in (list, tuple):
        return type(model)(map(clone_model, model))
    if _contains_catboost(model):
        return type(model)(**{name: clone_model(value) for name, value in model.get_params(deep=False).items()})
    return importlib.import_module("sklearn.base").clone(model, safe=False)


def is_catboost(model: Any) -> bool:
    return hasattr(type(model), "get_cat_feature_indices")


def _contains_catboost(model: Any) -> bool:
    if not hasattr(type(model), "get_params") or type(model).__name__ == "FrozenEstimator":  # that stays fitted
        return False
    return any(map(is_catboost, model.get_params(deep=True).values()))


def _clone_catboost(model: Any) -> Any:
    """CatBoost copies its list parameters, which sklearn.clone refuses. And fit may have got the feature types."""
    params = model.get_params()
    params.pop("use_best_model", None)  # a clone has no validation set
    if model.is_fitted():
        params["cat_features"] = model.get_cat_feature_indices() or None
        params["text_features"] = model.get_text_feature_indices() or None
    return type(model)(**params)
