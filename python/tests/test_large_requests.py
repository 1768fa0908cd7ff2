"""A node predicts a large body of its owner in parts."""

import json
import pathlib
import urllib.request
from typing import Any

import numpy as np
import pytest
from sklearn.linear_model import LogisticRegression

import caucus


def post(node: Any, path: str, body: str) -> Any:
    headers = {"Authorization": f"Bearer {node.password}", "Content-Type": "application/json"}
    with urllib.request.urlopen(urllib.request.Request(node.url + path, body.encode(), headers)) as reply:
        return json.load(reply)


def repeated(rows: Any, times: int) -> str:
    """Return a JSON list that has each row many times in a row."""
    return "[" + ",".join(",".join([json.dumps(row, separators=(",", ":"))] * times) for row in rows) + "]"


def test_500_000_iris_rows_are_predicted() -> None:
    with caucus.load(pathlib.Path(__file__).resolve().parents[1] / "testdata" / "logistic.onnx").node as node:
        reply = post(node, "/consensus", repeated([[5.1, 3.5, 1.4, 0.2], [6.3, 3.3, 6, 2.5]], 250_000))
    assert [row["prediction"] for row in reply["results"]] == reply["votes"][0]["labels"]
    assert reply["votes"][0]["labels"] == [0] * 250_000 + [2] * 250_000


@pytest.mark.parametrize("route, times", [("consensus", 5000), ("predict", 1500), ("infer", 1500)])
def test_thousands_of_rows_of_784_values_are_predicted(share: Any, route: str, times: int) -> None:
    X = np.random.default_rng(0).integers(0, 10, (20, 784))
    y = np.arange(20) % 2
    node = share(LogisticRegression().fit(X, y), X, y, name="ana")
    rows = repeated(X[:2].tolist(), times)
    if route == "consensus":
        labels = [row["label"] for row in post(node, "/consensus", rows)["results"]]
    elif route == "predict":
        reply = post(node, "/predict", rows)
        labels = reply["labels"]
        assert np.argmax(reply["probabilities"], axis=1).tolist() == reply["predictions"]
    else:
        body = f'{{"inputs": [{{"name": "x", "shape": [{2 * times}, 784], "data": {rows}}}]}}'
        labels = post(node, "/v2/models/ana/infer", body)["outputs"][0]["data"]
    assert labels == ["0"] * times + ["1"] * times
