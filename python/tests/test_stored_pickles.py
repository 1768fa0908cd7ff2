"""The estimators that each release has pickled still predict."""

import pathlib
import pickle
import shutil
from typing import Any

import pytest

PICKLES = pathlib.Path(__file__).resolve().parents[1] / "testdata" / "pickles"
X = [[float(size)] for size in range(40)]
ROWS = [[3], [30]]


def unpickle(release: str) -> dict[str, Any]:
    """Load a pickle. One that names its model file finds it in the working directory."""
    if (model := PICKLES / f"{release}.caucus").exists():
        shutil.copy(model, "sizes.caucus")
    content = (PICKLES / f"{release}.pickle").read_bytes()
    if model.exists():
        content = content.replace(b"/tmp/apiary/", b"././././././")  # of the same length, which the pickle states
    return pickle.loads(content)


def moved(estimator: Any, node: Any) -> Any:
    """Point an estimator to a running node, since its own had another port."""
    estimator.node.url = node.url
    estimator.node.password = node.password
    return estimator


@pytest.mark.parametrize("minor", range(1, 12))
def test_pickled_estimators_predict(share: Any, minor: int) -> None:
    stored = unpickle(f"0.{minor}.0")

    # This node's classes are texts, so only the pickle knows that they were numbers.
    node = share(lambda rows: [str(int(row[0] > 19)) for row in rows], X, ["0"] * 20 + ["1"] * 20, name="ana")
    classifier = moved(stored.pop("classifier"), node)
    for team in classifier, pickle.loads(pickle.dumps(classifier)):
        assert list(team.predict(ROWS)) == list(team.classes_) == [0, 1]
        assert [row[1] > 0.5 for row in team.predict_proba(ROWS)] == [False, True]
        assert not team.here

    if minor >= 2:
        numbers = share(lambda rows: [2.5 * row[0] for row in rows], X, [2.5 * row[0] for row in X], name="ben")
        assert list(moved(stored.pop("regressor"), numbers).predict(ROWS)) == pytest.approx([7.5, 75])

    if minor >= 3:
        local = moved(stored.pop("local"), node)
        assert (local.here, local.for_) == (True, "anyone")
        assert list(local.predict(ROWS)) == [0, 1]

        loaded = stored.pop("loaded")
        assert list(loaded.predict(ROWS)) == ["small", "large"]
        loaded.node.close()
    assert not stored
