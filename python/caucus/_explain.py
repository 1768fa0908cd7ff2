"""Gets Shapley values from a node, and arranges them for the shap library."""

import math
from collections.abc import Iterator
from typing import Any

from ._advice import warn_about, warn_once
from ._inputs import InputTable
from ._node import Node
from ._progress import Progress

Explanation = dict[str, Any] | None  # that field of a reply


def explain_rows(node: Node, card: dict[str, Any], table: InputTable, options: dict[str, Any]) -> Iterator[Explanation]:
    """Yield the explanation of each row."""
    if any(column.get("picture") for column in card["columns"]):
        raise ValueError("explain needs tabular data, and this team classifies images")
    for reply, _ in table.ask(node, {"unlisted": True, **options}):  # only a batch is checked for absent columns
        warn_about(node.url, reply)
    with Progress(table.count) as progress:
        for row in table.rows():
            reply = node.ask("/consensus", {"features": table.named(row), "why": True, "unlisted": True, **options})
            warn_about(node.url, reply)
            if "explanation" not in reply:
                warn_once(node.url, "NaN", "Some Shapley values are NaN. " + reply.get("because", reply["summary"]))
            yield reply.get("explanation")
            progress.done += 1


def as_shap(table: InputTable, explanations: Iterator[Explanation], classes: dict[Any, str]) -> dict[str, Any]:
    """Return the arguments of shap.Explanation. classes has the node's name of each class, and none in regression."""
    import numpy

    def outputs(field: dict[str, Any], number: str, by_class: str) -> Any:
        return [field[by_class].get(name, 0.0) for name in classes.values()] if classes else field[number]

    names = table.feature_names()
    last_axis = [len(classes)] if classes else []
    values = numpy.full([table.count, len(names), *last_axis], math.nan)
    base_values = numpy.full([table.count, *last_axis], math.nan)
    for i, explanation in enumerate(explanations):
        if explanation:
            base_values[i] = outputs(explanation, "base", "base_by_class")
            values[i] = 0
            for contribution in explanation["contributions"]:
                values[i, names.index(contribution["column"])] = outputs(contribution, "effect", "by_class")
    rows = table.rows()
    has_text = any(isinstance(cell, str) for row in rows for cell in row)
    return {
        "values": values,
        "base_values": base_values,
        "data": numpy.array(rows, object if has_text else float).reshape(table.count, len(names)),
        "feature_names": names,
        "output_names": list(map(str, classes)) or None,
    }
