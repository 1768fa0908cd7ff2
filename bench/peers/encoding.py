"""Feature encodings for the models that need numeric input."""
from typing import Any

import numpy as np
from sklearn.compose import make_column_selector, make_column_transformer
from sklearn.impute import SimpleImputer
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer, OneHotEncoder, OrdinalEncoder, StandardScaler

NUMERIC = make_column_selector(dtype_include="number")
CATEGORICAL = make_column_selector(dtype_exclude="number")


def one_hot() -> Any:
    """One-hot categories. Numbers are imputed, standardised, and clipped at five standard deviations."""
    clip = FunctionTransformer(np.clip, kw_args={"a_min": -5, "a_max": 5})
    numbers = make_pipeline(SimpleImputer(strategy="median", add_indicator=True), StandardScaler(), clip)
    categories = OneHotEncoder(handle_unknown="ignore", sparse_output=False)
    return make_column_transformer((numbers, NUMERIC), (categories, CATEGORICAL))


def ordinal() -> Any:
    """Integer codes for categories. Numbers and missing values stay as they are."""
    categories = OrdinalEncoder(handle_unknown="use_encoded_value", unknown_value=-1)
    return make_column_transformer(("passthrough", NUMERIC), (categories, CATEGORICAL))
