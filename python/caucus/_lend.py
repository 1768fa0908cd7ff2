"""Makes a file of a model, which teammates run without Python while this notebook is closed."""

import copy
import json
from collections.abc import Iterator
from typing import Any

# In these, scikit-learn keeps rows that a model was fitted on: neighbours, support vectors and the like.
ROWS = {"_fit_X", "X_fit_", "X_train_", "X_", "support_vectors_", "component_indices_"}

CHOOSE = "Choose another model, such as a forest with max_depth=10, or lend its answers: lend=test"


class NotLentError(Exception):
    """Says why a model cannot be lent, and what to do."""


def make_copy(model: Any, example: Any, missing: list[Any]) -> bytes:
    """Return an ONNX file, or XGBoost's own one, that says the same as the model.

    example: a table with one row, as the model takes it
    missing: what the model gets in place of a missing value, for each column; None: nothing
    """
    model = getattr(model, "best_estimator_", model)
    parts = list(parts_of(model))
    for part in parts:
        if ROWS & vars(part).keys():
            raise NotLentError(f"{type(part).__name__} keeps rows of X inside. {CHOOSE}")
    if hasattr(model, "get_booster"):
        booster = json.loads(model.get_booster().save_raw("json"))
        booster["learner"]["caucus_missing"] = missing
        return json.dumps(booster).encode()
    try:
        import numpy
        from skl2onnx import to_onnx
    except ImportError:
        raise NotLentError('skl2onnx is missing. Run "pip install skl2onnx", and share the model again') from None
    try:
        model = copy.deepcopy(model)
        for part in parts_of(model):
            if hasattr(part, "flatten_transform"):  # skl2onnx only knows False, and predict does not use it
                part.flatten_transform = False
        if hasattr(example, "iloc") and any(type(part).__name__ == "ColumnTransformer" for part in parts):
            table = example.astype({name: "float32" for name, kind in example.dtypes.items() if kind.kind in "iuf"})
        else:
            table = numpy.asarray(example)
            table = table.astype(str if isinstance(table.flat[0], str) else "float32")
        file = to_onnx(model, table)
    except Exception as e:  # it raises what it likes
        reason = str(e).partition("\n")[0].partition(". ")[0] or type(e).__name__
        raise NotLentError(f"skl2onnx cannot convert it ({reason}). {CHOOSE}") from e
    note = file.metadata_props.add()
    note.key, note.value = "caucus_missing", json.dumps(missing)
    return bytes(file.SerializeToString())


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
