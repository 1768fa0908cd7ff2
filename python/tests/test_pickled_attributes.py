"""An old pickle has other attributes than a new estimator, and may have a program's own under a setting's name."""

import pathlib
import pickle
from collections.abc import Iterator
from typing import Any

import pytest
from sklearn.base import clone

import caucus

ROWS, CLASSES = [[5.1, 3.5, 1.4, 0.2], [6.3, 3.3, 6, 2.5]], [0, 2]


@pytest.fixture(scope="module")
def node() -> Iterator[Any]:
    with caucus.load(pathlib.Path(__file__).resolve().parents[1] / "testdata" / "logistic.onnx").node as node:
        yield node


def unpickled(**attributes: Any) -> Any:
    """Load the pickle of a classifier that has only these attributes."""
    old = caucus.Classifier.__new__(caucus.Classifier)
    old.__setstate__(attributes)  # as pickle.loads does; pickle.dumps would write today's state
    return old


def test_own_quorum_and_threshold_are_kept_and_not_used(node: Any) -> None:
    team = unpickled(node=node, quorum=0.5, threshold=0.3)
    again = pickle.loads(pickle.dumps(team))
    assert (again.quorum, again.threshold) == (0.5, 0.3)
    for each in team, again, clone(team):
        assert list(each.predict(ROWS)) == CLASSES
        assert each.score(ROWS, CLASSES) == 1


def test_the_settings_of_an_old_pickle_apply(node: Any) -> None:
    for team in unpickled(node=node, quorum=2), unpickled(node=node, quorum=0.5).set_params(quorum=2):
        with pytest.raises(RuntimeError, match="quorum"):
            team.predict(ROWS)


def test_classes_that_are_pickled_under_their_text_keep_their_types(node: Any) -> None:
    team = unpickled(node=node, labels_={"2": 2, "1": 1, "0": 0})
    assert list(team.predict(ROWS)) == CLASSES
    assert list(team.classes_) == [0, 1, 2]


def test_the_state_needs_no_more_trusted_types_in_mlflow(node: Any) -> None:
    team = caucus.Classifier(node, quorum=1).set_params(threshold="balanced")
    kinds = {type(value) for value in vars(team).values() if value is not node}
    assert kinds <= {type(None), bool, int, float, str, list, tuple, dict}


@pytest.mark.parametrize("name", ["quorum", "threshold"])
def test_a_wrong_value_of_a_new_estimator_is_an_error(node: Any, name: str) -> None:
    assigned = caucus.Classifier(node)
    setattr(assigned, name, 0.5)
    for team in assigned, caucus.Classifier(node, **{name: 0.5}), caucus.Classifier(node).set_params(**{name: 0.5}):
        for each in team, clone(team), pickle.loads(pickle.dumps(team)):
            with pytest.raises(ValueError, match=f"{name} is 0.5"):
                each.predict(ROWS)
