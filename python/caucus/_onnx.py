"""Exports scikit-learn models with skl2onnx, and corrects its files where they would predict differently."""

import copy
import importlib
import math
from collections.abc import Iterator
from typing import Any

from ._cells import names_of, plain, rows_of
from ._lightgbm import booster_of

MISSING_STRING = ""  # what a node feeds to a string input whose value is missing


def to_onnx(model: Any, example: Any) -> Any:
    """Return a fitted model as an ONNX ModelProto. example is a table with one row, as the model takes it."""
    from ._unscale import fold_scalers  # it needs numpy, which this package does not require

    skl2onnx = importlib.import_module("skl2onnx")
    model = copy.deepcopy(model)  # the converters change it
    parts = list(parts_of(model))
    for part in parts:
        if hasattr(part, "flatten_transform"):  # skl2onnx only knows False, and predict does not use it
            part.flatten_transform = False
        if type(part).__name__ == "Pipeline":
            fold_scalers(part)
        if type(part).__name__.startswith("HistGradientBoosting"):
            _round_thresholds(part)
    classes = {type(part).__name__: type(part) for part in parts}
    opsets = {"": skl2onnx.get_latest_tested_opset_version(), "ai.onnx.ml": 3}  # onnxmltools states no version itself
    file = skl2onnx.convert_sklearn(
        model,
        name=f"ONNX({type(model).__name__})",  # the default is random, and teammates fetch a file that has changed
        initial_types=_inputs(example, by_name="ColumnTransformer" in classes),
        target_opset=opsets if any(map(booster_of, parts)) else None,
        options={classes["LinearSVC"]: {}} if "LinearSVC" in classes else None,  # or a pipeline adds an invalid one
        custom_conversion_functions={classes[name]: CONVERTERS[name] for name in classes.keys() & CONVERTERS},
    )
    if not hasattr(model, "predict_proba"):  # skl2onnx gives a hard VotingClassifier its shares of votes
        del file.graph.output[1:]
    return file


def parts_of(model: Any) -> Iterator[Any]:
    """Yield a model of scikit-learn and all that is inside of it, such as the steps of a pipeline."""
    if isinstance(model, (list, tuple)):
        inside = list(model)
    elif isinstance(model, dict):
        inside = list(model.values())
    elif hasattr(model, "__dict__") and (hasattr(model, "get_params") or type(model).__module__.startswith("sklearn.")):
        yield model
        inside = list(vars(model).values())
    else:
        return
    for part in inside:
        yield from parts_of(part)


def _round_thresholds(model: Any) -> None:
    """Round histogram boosting's thresholds to float32 as its inputs are. Many equal a training value.

    skl2onnx would round them down, and so send that value the other way.
    """
    for trees in model._predictors:
        for tree in trees:
            tree.nodes["num_threshold"] = tree.nodes["num_threshold"].astype("float32")


def _inputs(example: Any, by_name: bool) -> list[tuple[str, Any]]:
    """Return the names and types of the graph's inputs: one for each named column, or one for the whole table."""
    types = importlib.import_module("skl2onnx.common.data_types")
    row = rows_of(example)[0]
    tensors = [types.StringTensorType if isinstance(value, str) else types.FloatTensorType for value in row]
    names = names_of(example)
    if by_name and names:
        return [(name, tensor([None, 1])) for name, tensor in zip(names, tensors)]
    return [("X", tensors[0]([None, len(row)]))]


def _convert(scope: Any, operator: Any, container: Any) -> list[Any]:
    """Run skl2onnx's own converter for one estimator, and return the graph nodes that it has added."""
    registry = importlib.import_module("skl2onnx.common._registration")
    start = len(container.nodes)
    registry.get_converter(operator.type)(scope, operator, container)
    return list(container.nodes[start:])


def _attributes(nodes: list[Any], op_prefix: str) -> list[dict[str, Any]]:
    """Return the attributes, by name, of each node whose operator starts with op_prefix."""
    return [{a.name: a for a in node.attribute} for node in nodes if node.op_type.startswith(op_prefix)]


def _convert_imputer(scope: Any, operator: Any, container: Any) -> None:
    """Impute missing strings. skl2onnx refuses an imputer that looks for NaN among strings."""
    imputer = operator.raw_operator
    if isinstance(imputer.statistics_[0], str) and plain(imputer.missing_values) is None:
        imputer.missing_values = MISSING_STRING
    _convert(scope, operator, container)


def _convert_one_hot_encoder(scope: Any, operator: Any, container: Any) -> None:
    """Keep the category of missing strings. skl2onnx turns it into the string "nan" or "None"."""
    for categories in operator.raw_operator.categories_:
        if _has_missing_string(categories):
            categories[-1] = MISSING_STRING
    _convert(scope, operator, container)


def _convert_ordinal_encoder(scope: Any, operator: Any, container: Any) -> None:
    """Give missing strings their code, which is NaN by default. skl2onnx numbers them like a category."""
    encoder = operator.raw_operator
    # With a float here, skl2onnx writes all codes as floats.
    encoder.unknown_value = math.nan if encoder.unknown_value is None else float(encoder.unknown_value)
    lookups = _attributes(_convert(scope, operator, container), "LabelEncoder")
    for categories, lookup in zip(encoder.categories_, lookups):
        if _has_missing_string(categories):
            lookup["keys_strings"].strings[-1] = MISSING_STRING.encode()
            if categories[-1] is not None:  # scikit-learn encodes None like any other category
                lookup["values_floats"].floats[len(categories) - 1 :] = [encoder.encoded_missing_value]


def _has_missing_string(categories: Any) -> bool:
    """Return whether an encoder has seen both strings and a missing value, which it sorts last."""
    return isinstance(categories[0], str) and plain(categories[-1]) is None


CONVERTERS = {
    "SimpleImputer": _convert_imputer,
    "OneHotEncoder": _convert_one_hot_encoder,
    "OrdinalEncoder": _convert_ordinal_encoder,
}
