"""Folds the scalers of a pipeline into the thresholds of its trees.

A tree splits halfway between two training values, such as at 4 between 3 and 5. After scaling, rounding decides which
way a 4 goes, and ONNX's float32 rounds differently than scikit-learn's float64. Unscaled, there is nothing to round.
"""

import importlib
from typing import Any

import numpy

SCALERS = {"MaxAbsScaler", "MinMaxScaler", "RobustScaler", "StandardScaler"}


def fold_scalers(pipeline: Any) -> None:
    """Remove the scalers that feed a pipeline's trees, in place, without changing its predictions."""
    model = pipeline.steps[-1][1]
    trees = _trees_of(model)
    if not trees or len(pipeline.steps) < 2:
        return
    offset, scale = numpy.full((2, model.n_features_in_), numpy.nan)
    name, step = pipeline.steps[-2]
    pipeline.steps[-2] = name, _without_scalers(step, offset, scale)
    for tree in trees:
        # An infinite threshold separates missing values from all others.
        splits = numpy.isin(tree.feature, numpy.flatnonzero(scale > 0)) & numpy.isfinite(tree.threshold)
        features = tree.feature[splits]
        tree.threshold[splits] = _unscaled(tree.threshold[splits], offset[features], scale[features])


def _trees_of(model: Any) -> list[Any]:
    """Return the trees of a fitted tree, forest or gradient boosting model, and none for other models."""
    if hasattr(model, "tree_"):
        return [model.tree_]
    if type(model).__name__.startswith(("RandomForest", "ExtraTrees", "GradientBoosting")):
        return [estimator.tree_ for estimator in numpy.ravel(getattr(model, "estimators_", []))]
    return []


def _without_scalers(step: Any, offset: Any, scale: Any) -> Any:
    """Return a transformer without its final scalers, and write their inverse to offset and scale, by output column."""
    kind = type(step).__name__
    if kind in SCALERS and len(scale) > 0 and not getattr(step, "clip", False):
        zero, one = step.inverse_transform(numpy.array([numpy.zeros_like(scale), numpy.ones_like(scale)]))
        offset[:], scale[:] = zero, one - zero
        return importlib.import_module("sklearn.preprocessing").FunctionTransformer()
    if kind == "Pipeline":
        name, last = step.steps[-1]
        step.steps[-1] = name, _without_scalers(last, offset, scale)
    elif kind == "ColumnTransformer" and not step.transformer_weights:
        for index, (name, part, columns) in enumerate(step.transformers_):
            outputs = step.output_indices_[name]
            step.transformers_[index] = name, _without_scalers(part, offset[outputs], scale[outputs]), columns
    return step


def _unscaled(thresholds: Any, offset: Any, scale: Any) -> Any:
    """Return float32 thresholds that split raw values as the given ones split scaled values."""
    # scikit-learn tests float32(x) <= threshold, so the real boundary is halfway between two float32 values.
    nearest = thresholds.astype("float32")
    below = _step_down(nearest, where=nearest > thresholds)
    above = numpy.nextafter(below, numpy.float32("inf"))
    boundary = (below.astype(float) + above) / 2 * scale + offset
    # Values on both sides of it round to the same float32. The shortest decimal among them, such as 5.2, decides.
    nearest = boundary.astype("float32")
    return _step_down(nearest, where=nearest.astype(str).astype(float) > boundary)


def _step_down(values: Any, where: Any) -> Any:
    return numpy.where(where, numpy.nextafter(values, numpy.float32("-inf")), values)
