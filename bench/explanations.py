"""Compares Caucus's Shapley values with those of the shap library, which gets real background rows.

    python bench/explanations.py TABLE.csv:TARGET...

It needs the packages caucus, pandas and shap. For each table, `caucus up` trains three models on up to 1,000 rows.
"""

import contextlib
import os
import subprocess
import sys
import tempfile
import time
import warnings
from collections.abc import Iterator
from typing import Any

import numpy as np
import pandas as pd
import shap

import caucus
from caucus._child import program

EXPLAINED_ROWS = 25


@contextlib.contextmanager
def team_for(table: Any, target: str) -> Iterator[caucus.Node]:
    with tempfile.TemporaryDirectory() as folder:
        os.environ["CAUCUS_STATE_DIR"] = folder
        table.to_csv(f"{folder}/table.csv", index=False)
        up = [program(), "up", "--data", f"{folder}/table.csv", "--label", target]
        with subprocess.Popen(up, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
            try:
                while subprocess.run([program(), "evaluate"], capture_output=True).returncode or not is_complete():
                    assert process.poll() is None, f"{up} has failed"
                    time.sleep(1)
                yield caucus.Regressor()._find()
            finally:
                process.terminate()


def is_complete() -> bool:
    return len(caucus.Regressor()._find().evaluate()["members"]) == 3


def reference(node: caucus.Node, X: Any) -> Any:
    """Return shap's values by row, feature and output. It takes only numbers, so it gets each cell's row index."""
    predict = caucus.Classifier(node).predict_proba if node.ask("/card")["classes"] else caucus.Regressor(node).predict

    def model(indexes: Any) -> Any:
        return predict(pd.DataFrame({name: X[name].to_numpy()[i] for name, i in zip(X, indexes.astype(int).T)}))

    indexes = np.tile(np.arange(len(X), dtype=float)[:, None], X.shape[1])
    background = shap.maskers.Independent(indexes[EXPLAINED_ROWS:], max_samples=150)
    explainer = shap.PermutationExplainer(model, background, seed=0)
    return np.atleast_3d(explainer(indexes[:EXPLAINED_ROWS], max_evals=4 * X.shape[1] + 2, silent=True).values)


def compare(node: caucus.Node, X: Any, expected: Any) -> str:
    """Return the correlation, and how often the features after "Mostly because" have over half of shap's support."""
    classes = node.ask("/card")["classes"]
    found = (caucus.Classifier if classes else caucus.Regressor)(node).explain(X)
    correlation = np.corrcoef(found["values"].ravel(), expected.ravel())[0, 1]
    verdicts = []
    for row, values in zip(X.to_dict("records"), expected):
        reply = node.ask("/consensus", {"features": row, "why": True})
        signed = values[:, found["output_names"].index(reply["label"])] if classes else values[:, 0] * values.sum()
        if named := [j for j, name in enumerate(X) if f" {name} is " in reply["because"]]:
            verdicts.append(signed[named].sum() > signed.clip(0).sum() / 2)
    return f'r = {correlation:.3f}, "mostly" is true in {sum(verdicts)} of {len(verdicts)}'


def main() -> None:
    warnings.simplefilter("ignore")
    for argument in sys.argv[1:]:
        path, _, target = argument.rpartition(":")
        table = pd.read_csv(path).dropna().sample(frac=1, random_state=0).head(EXPLAINED_ROWS + 1000)
        X = table.drop(columns=target)
        with team_for(table[EXPLAINED_ROWS:], target) as node:
            expected = reference(node, X)
            print(f"{path}, {X.shape[1]} features\n  centroids: {compare(node, X[:EXPLAINED_ROWS], expected)}")
            print(f"  card: {compare(caucus.Node(node.url), X[:EXPLAINED_ROWS], expected)}", flush=True)


if __name__ == "__main__":
    main()
