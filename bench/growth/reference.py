"""Trains and predicts with pandas and scikit-learn."""
from typing import Any

import pandas as pd
from sklearn import compose, ensemble, linear_model
from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.impute import SimpleImputer
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer, OneHotEncoder

from tables import TARGET, Shape


def read(file: str) -> pd.DataFrame:
    return pd.read_parquet(file) if file.endswith(".parquet") else pd.read_csv(file)


def years(dates: pd.DataFrame) -> pd.DataFrame:
    return (dates.apply(pd.to_datetime, format="ISO8601") - pd.Timestamp("2022-01-01")) / pd.Timedelta(days=365)


def fit(estimator: Any, table: pd.DataFrame) -> Any:
    encoder = compose.make_column_transformer(
        (SimpleImputer(), list(table.filter(like="number"))),
        (OneHotEncoder(handle_unknown="ignore"), list(table.filter(like="category"))),
        (FunctionTransformer(years), list(table.filter(like="date"))),
        *((TfidfVectorizer(), name) for name in table.filter(like="text")),
    )
    return make_pipeline(encoder, estimator).fit(table.drop(columns=TARGET), table[TARGET])


def linear(shape: Shape) -> Any:
    return linear_model.Ridge() if shape.is_regression else linear_model.LogisticRegression(max_iter=1000)


def blend(shape: Shape) -> Any:
    """Return the counterpart of `auto`, without its boosting and its cross-validation."""
    if shape.is_regression:
        forest = ensemble.RandomForestRegressor(min_samples_leaf=2, max_features="sqrt", random_state=0)
        return ensemble.VotingRegressor([("linear", linear(shape)), ("forest", forest)])
    forest = ensemble.RandomForestClassifier(min_samples_leaf=2, random_state=0)
    return ensemble.VotingClassifier([("linear", linear(shape)), ("forest", forest)], voting="soft")


def predict(model: Any, file: str) -> None:
    table = read(file)
    table.assign(prediction=model.predict(table)).to_csv("reference.csv", index=False)
