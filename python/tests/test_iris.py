"""A notebook's node reads and writes the names of its own Iris table in files."""

import pathlib
import subprocess
from typing import Any

import pandas
import pytest
from sklearn.datasets import load_iris
from sklearn.tree import DecisionTreeClassifier

from caucus._child import program


@pytest.mark.parametrize("classes", [[0, 1, 2], ["Iris-setosa", "Iris-versicolor", "Iris-virginica"]])
def test_files_have_the_names_of_y(share: Any, tmp_path: pathlib.Path, classes: list[Any]) -> None:
    X, codes = load_iris(return_X_y=True, as_frame=True)
    y = codes.map(classes.__getitem__).rename("variety")
    node = share(DecisionTreeClassifier().fit(X, y), X, y)
    X.assign(variety=y).to_csv(tmp_path / "test.csv", index=False)

    for command in ["evaluate", "test.csv"], ["consensus", "test.csv", "--save", "out.parquet"]:
        subprocess.run([program(), *command, "--node", node.url], check=True)

    assert list(pandas.read_parquet(tmp_path / "out.parquet")["prediction"]) == list(y)
    assert node.ask("/card")["classes"] == ["setosa", "versicolor", "virginica"]
