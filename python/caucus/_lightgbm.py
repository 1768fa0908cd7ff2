"""Exports LightGBM's models with onnxmltools."""

import importlib
import sys
from typing import Any

# onnxmltools ignores these, so its file would predict something else.
UNSUPPORTED = ["linear_tree", "reg_sqrt", "zero_as_missing"]


def booster_of(model: Any) -> Any:
    """Return the Booster of a fitted LightGBM model, or None for any other object."""
    booster = getattr(model, "booster_", model)
    return booster if isinstance(booster, getattr(sys.modules.get("lightgbm"), "Booster", ())) else None


def why_not_convertible(booster: Any) -> str:
    """Return a known reason, with advice, or "". The node's agreement check finds the others."""
    if any(list(values) != list(range(len(values))) for values in booster.pandas_categorical or []):
        return "onnxmltools cannot convert LightGBM's category columns. Use an OrdinalEncoder in a Pipeline"
    for name in UNSUPPORTED:
        if booster.params.get(name):
            return f"onnxmltools cannot convert LightGBM's {name}. Refit without it"
    if float(booster.params.get("sigmoid") or 1) != 1:
        return "onnxmltools cannot convert LightGBM's sigmoid. Refit without it"
    return ""


def register_converters(skl2onnx: Any) -> None:
    """Let skl2onnx convert LightGBM's estimators, also inside a Pipeline."""
    lightgbm = sys.modules["lightgbm"]
    importlib.import_module("onnxmltools")
    convert = importlib.import_module("onnxmltools.convert.lightgbm.operator_converters.LightGbm").convert_lightgbm
    shapes = importlib.import_module("skl2onnx.common.shape_calculator")
    skl2onnx.update_registered_converter(
        lightgbm.LGBMClassifier, "LightGbmLGBMClassifier", shapes.calculate_linear_classifier_output_shapes, convert,
        options={"nocl": [True, False], "zipmap": [True, False, "columns"]},
    )
    skl2onnx.update_registered_converter(
        lightgbm.LGBMRegressor, "LightGbmLGBMRegressor", shapes.calculate_linear_regressor_output_shapes, convert
    )


def booster_to_onnx(booster: Any) -> Any:
    """Return the result of lightgbm.train as an ONNX ModelProto."""
    tensor = importlib.import_module("onnxmltools.convert.common.data_types").FloatTensorType
    inputs = [("X", tensor([None, booster.num_feature()]))]
    return importlib.import_module("onnxmltools").convert_lightgbm(booster, "ONNX(Booster)", inputs)
