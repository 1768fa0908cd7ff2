"""A program of 0.9.0 may keep its own values under the names of later settings."""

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


class SetsFirst(caucus.Classifier):
    def __init__(self, node: Any, quorum: Any = 0.5, threshold: Any = 0.3) -> None:
        self.quorum = quorum
        self.threshold = threshold
        super().__init__(node)


class SetsLast(caucus.Classifier):
    def __init__(self, node: Any, **settings: Any) -> None:
        super().__init__(node, **settings)
        self.quorum = 0.5
        self.threshold = 0.3


class HasConstants(caucus.Classifier):
    quorum = 0.5
    threshold = property(lambda self: 0.3)


def assigned(node: Any) -> Any:
    team = caucus.Classifier(node)
    team.quorum = 0.5
    team.threshold = 0.3
    return team


@pytest.mark.parametrize("make", [SetsFirst, HasConstants, SetsLast, assigned])
def test_own_quorum_and_threshold_are_kept_and_not_used(node: Any, make: Any) -> None:
    team = make(node)
    unpickled = pickle.loads(pickle.dumps(team))
    assert (unpickled.quorum, unpickled.threshold) == (0.5, 0.3)
    for each in team, unpickled, clone(team):
        assert list(each.predict(ROWS)) == CLASSES
        assert each.score(ROWS, CLASSES) == 1


def test_the_state_needs_no_more_trusted_types_in_mlflow(node: Any) -> None:
    team = caucus.Classifier(node, quorum=1).set_params(threshold="balanced")
    kinds = {type(value) for value in vars(team).values() if value is not node}
    assert kinds <= {type(None), bool, int, float, str, list, tuple, dict}


def test_a_search_may_set_the_parameters_of_a_subclass(node: Any) -> None:
    team = clone(SetsFirst(node).set_params(quorum=0.7))
    assert team.quorum == 0.7
    assert list(team.set_params(threshold=0.1).predict(ROWS)) == CLASSES


@pytest.mark.parametrize("name", ["quorum", "threshold"])
def test_a_wrong_value_that_is_passed_to_caucus_is_an_error(node: Any, name: str) -> None:
    for team in caucus.Classifier(node, **{name: 0.5}), caucus.Classifier(node).set_params(**{name: 0.5}):
        for each in team, clone(team):
            with pytest.raises(ValueError, match=f"{name} is 0.5"):
                each.predict(ROWS)
