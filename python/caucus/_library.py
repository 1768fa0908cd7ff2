"""What is known about the classes of libraries, because their code says so. Trying some rows could not prove it.

A class counts only if it is exactly the library's: a subclass or a wrapper may predict in any other way.
"""

import sys
from typing import Any

# predict is defined as the argmax of predict_proba, ties included.
ARGMAX = {
    "sklearn.ensemble": "RandomForestClassifier ExtraTreesClassifier",
    "lightgbm": "LGBMClassifier",
}
# predict is the argmax of scores of which predict_proba is monotonic. Only a tie of the probabilities hides it.
MONOTONIC = {
    "sklearn.ensemble": "GradientBoostingClassifier HistGradientBoostingClassifier",
    "sklearn.linear_model": "LogisticRegression",
    "sklearn.naive_bayes": "BernoulliNB GaussianNB MultinomialNB",
    "sklearn.tree": "DecisionTreeClassifier",
    "xgboost": "XGBClassifier",
}
XGBOOST_OBJECTIVES = "binary:logistic", "multi:softprob"  # with others, predict_proba returns no probabilities

# predict or transform treats each row independently. Nearest neighbours are absent: a batch may break their ties.
ROW_WISE = {
    "catboost": "CatBoostClassifier CatBoostRegressor",
    "lightgbm": "LGBMClassifier LGBMRegressor",
    "xgboost": "XGBClassifier XGBRegressor",
    "sklearn.decomposition": "PCA TruncatedSVD",
    "sklearn.discriminant_analysis": "LinearDiscriminantAnalysis QuadraticDiscriminantAnalysis",
    "sklearn.ensemble": """ExtraTreesClassifier ExtraTreesRegressor GradientBoostingClassifier GradientBoostingRegressor
        HistGradientBoostingClassifier HistGradientBoostingRegressor RandomForestClassifier RandomForestRegressor""",
    "sklearn.feature_extraction.text": "CountVectorizer HashingVectorizer TfidfTransformer TfidfVectorizer",
    "sklearn.impute": "SimpleImputer",
    "sklearn.linear_model": """ElasticNet ElasticNetCV Lasso LassoCV LinearRegression LogisticRegression
        LogisticRegressionCV Ridge RidgeClassifier RidgeCV SGDClassifier SGDRegressor""",
    "sklearn.naive_bayes": "BernoulliNB ComplementNB GaussianNB MultinomialNB",
    "sklearn.neural_network": "MLPClassifier MLPRegressor",
    "sklearn.preprocessing": """FunctionTransformer MaxAbsScaler MinMaxScaler Normalizer OneHotEncoder OrdinalEncoder
        PolynomialFeatures PowerTransformer RobustScaler StandardScaler TargetEncoder""",
    "sklearn.svm": "LinearSVC LinearSVR SVC SVR",
    "sklearn.tree": "DecisionTreeClassifier DecisionTreeRegressor",
}
PIPELINE = {"sklearn.pipeline": "Pipeline"}
COLUMN_TRANSFORMER = {"sklearn.compose": "ColumnTransformer"}
SEARCH = {"sklearn.model_selection": "GridSearchCV RandomizedSearchCV"}
METHODS = {"predict", "predict_proba", "decision_function", "transform"}


def is_row_wise(model: Any) -> bool:
    """Return whether a fitted model or step is known to treat each row independently."""
    if model is None or isinstance(model, str):  # "drop" or "passthrough"
        return True
    if _is_one_of(model, PIPELINE):
        return all(is_row_wise(step) for _, step in model.steps)
    if _is_one_of(model, COLUMN_TRANSFORMER):
        return all(is_row_wise(step) for _, step, _ in model.transformers_)
    if _is_one_of(model, SEARCH):
        return is_row_wise(model.best_estimator_)
    return _is_one_of(model, ROW_WISE) and not _has_own_code(model)


def argmax_of(model: Any, probabilities: Any) -> list[Any] | None:
    """Return what model.predict gives for the rows with this output of predict_proba, or None if that is not known."""
    while _is_one_of(model, PIPELINE) or _is_one_of(model, SEARCH):
        model = model.steps[-1][1] if hasattr(model, "steps") else model.best_estimator_
    is_argmax = _is_one_of(model, ARGMAX)
    if not is_argmax and not _is_one_of(model, MONOTONIC):
        return None
    objective = getattr(model, "objective", None)
    if callable(objective) or type(model).__name__ == "XGBClassifier" and objective not in XGBOOST_OBJECTIVES:
        return None
    if getattr(probabilities, "shape", ())[1:] != (len(model.classes_),):  # several targets, or a single class
        return None
    if not is_argmax:
        largest = probabilities == probabilities.max(axis=1, keepdims=True)
        if (largest.sum(axis=1) != 1).any():
            return None
    return list(model.classes_[probabilities.argmax(axis=1)].tolist())


def has_no_threshold(model: Any) -> bool:
    """Return whether scikit-learn's code alone chooses the class, and without a decision threshold.

    It can still differ from the most probable class: an SVC fits its probabilities apart from its decisions.
    """
    if _is_one_of(model, PIPELINE):
        return has_no_threshold(model.steps[-1][1])
    if not type(model).__module__.startswith("sklearn.") or "predict" in vars(model):
        return False
    if "Threshold" in type(model).__name__:
        return False
    inner = [vars(model).get(name) for name in ("best_estimator_", "final_estimator_", "estimator_", "estimator")]
    return all(has_no_threshold(one) for one in inner if hasattr(one, "predict"))


def _is_one_of(model: Any, classes: dict[str, str]) -> bool:
    """Return whether the model has exactly one of these classes, given by module, and no method of its own."""
    kind = type(model)
    modules = [module for module, names in classes.items() if kind.__name__ in names.split()]
    is_exact = any(getattr(sys.modules.get(module), kind.__name__, None) is kind for module in modules)
    return is_exact and METHODS.isdisjoint(vars(model))


def _has_own_code(model: Any) -> bool:
    """Return whether a parameter may be a function or another estimator, which can look at all rows of a call."""
    try:
        parameters = model.get_params().values()
    except Exception:  # a pickle from another version of the library may lack a parameter
        return True
    return any((callable(value) or hasattr(value, "fit")) and not isinstance(value, type) for value in parameters)
