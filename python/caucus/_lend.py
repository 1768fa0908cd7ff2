"""Makes a file of a model, which teammates run without Python while this notebook is closed."""

import importlib
import json
from typing import Any

from ._lightgbm import booster_of, booster_to_onnx, register_converters, why_not_convertible
from ._onnx import parts_of, to_onnx

# In these, scikit-learn keeps rows that a model was fitted on: neighbours, support vectors and the like.
ROWS = {"_fit_X", "X_fit_", "X_train_", "X_", "support_vectors_", "component_indices_"}

CHOOSE = "Choose another model, such as a forest with max_depth=10, or lend its predictions: lend=test"

TESTED_SKLEARN = "scikit-learn<1.11"  # the releases with which skl2onnx 1.21 is known to work


class NotLentError(Exception):
    """Says why a model cannot be lent, and what to do."""


def make_copy(model: Any, example: Any, missing: list[Any]) -> bytes:
    """Return an ONNX file, or XGBoost's own one, that says the same as the model.

    example: a table with one row, as the model takes it
    missing: what the model gets in place of a missing value, for each column; None: nothing
    """
    model = getattr(model, "best_estimator_", model)
    for part in parts_of(model):
        if ROWS & vars(part).keys():
            raise NotLentError(f"{type(part).__name__} stores training rows. {CHOOSE}")
    if hasattr(model, "get_booster") or hasattr(model, "save_raw"):
        return _xgboost_file(model, missing)
    boosters = {booster_of(part) for part in (model, *parts_of(model))} - {None}
    for reason in filter(None, map(why_not_convertible, boosters)):
        raise NotLentError(f"{reason}, or lend predictions: lend=test")
    converter = "onnxmltools" if boosters else "skl2onnx"  # the first installs the second
    try:
        skl2onnx = importlib.import_module("skl2onnx")
        if [int(part) for part in skl2onnx.__version__.split(".")[:2]] < [1, 21]:
            raise ImportError("before 1.21, it loses the branches for missing values")
        if boosters:
            register_converters(skl2onnx)
    except Exception as e:  # mismatched versions also raise AttributeError, TypeError and others
        raise NotLentError(_explain_import_error(converter, e)) from e
    try:
        file = booster_to_onnx(model) if booster_of(model) is model else to_onnx(model, example)
    except Exception as e:  # it raises what it likes
        raise NotLentError(f"{converter} cannot convert it ({_first_sentence(e)}). {CHOOSE}") from e
    file.metadata_props.add(key="caucus_missing", value=json.dumps(missing))
    return bytes(file.SerializeToString())


def stores_strings(file: bytes, strings: list[str]) -> bool:
    """Return whether a file of make_copy contains a column's strings. The model may be fitted on only some of them."""
    if file.startswith(b"{"):  # XGBoost takes strings only as categories, and stores them all
        return True
    found = [text for text in strings if text.encode() in file]
    return len(found) == len(strings) or 5 * sum(len(text) > 4 for text in found) > len(strings)  # short ones by chance


def _xgboost_file(model: Any, missing: list[Any]) -> bytes:
    """Return the JSON file of an XGBoost estimator or Booster."""
    methods = [getattr(model, name) for name in ("predict", "predict_proba") if hasattr(model, name)]
    if not all(method.__module__.startswith("xgboost") for method in methods):
        raise NotLentError(f"{type(model).__name__} predicts with its own Python code. Lend predictions: lend=test")
    booster = model.get_booster() if hasattr(model, "get_booster") else model
    file = json.loads(booster.save_raw("json"))
    if booster is model:  # unlike an estimator, a Booster predicts with all its trees after early stopping
        file["learner"]["attributes"].pop("best_iteration", None)
    file["learner"]["caucus_missing"] = missing
    return json.dumps(file).encode()


def _explain_import_error(converter: str, error: Exception) -> str:
    """Return why a converter cannot be imported, and the command that repairs the installation."""
    module = (error.name or "") if isinstance(error, ImportError) else ""
    if isinstance(error, ModuleNotFoundError) and module in (converter, "skl2onnx", "onnx", "sklearn"):
        return f'{module} is missing. Run "pip install {converter}", and share the model again'
    if module.startswith("packaging"):  # skl2onnx does not declare it
        command = "pip install packaging"
    elif module.startswith("sklearn"):
        command = f'pip install --upgrade skl2onnx "{TESTED_SKLEARN}"'
    else:
        command = f"pip install --upgrade {converter} onnx protobuf"
    cause = f"{type(error).__name__}: {_first_sentence(error)}"
    return f"{converter} cannot be imported ({cause}). Run this, and restart Python: {command}"


def _first_sentence(error: Exception) -> str:
    return str(error).strip().partition("\n")[0].partition(". ")[0] or type(error).__name__
