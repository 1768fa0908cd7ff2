"""A model file or a link has the classes only as text, so their Python type is a guess until fit states it."""

from typing import Any

import pytest
from sklearn.tree import DecisionTreeClassifier

import caucus

pytestmark = pytest.mark.filterwarnings("error:The classes", "ignore:The members were trained")

X = [[i] for i in range(40)]
ENDS = [[0.5], [38.5]]


def linked(share: Any, classes: list[Any]) -> caucus.Classifier:
    y = sorted(classes * 20)
    node = share(DecisionTreeClassifier().fit(X, y), X, y)
    assert list(caucus.Classifier(node).predict(ENDS)) == classes
    return caucus.Classifier(caucus.Node(node.url, node.password))


@pytest.mark.parametrize("classes, guess", [([False, True], ["False", "True"]), (["01", "02"], [1, 2])])
def test_a_doubtful_type_warns_until_fit(share: Any, classes: list[Any], guess: list[Any]) -> None:
    team = linked(share, classes)
    for stated in classes, guess:
        assert list(caucus.Classifier(team.node).fit(None, stated).predict(ENDS)) == stated
    team.threshold = {classes[1]: 0.2}
    with pytest.warns(UserWarning, match=r"first call fit\(None"):
        assert list(team.predict(ENDS)) == guess


@pytest.mark.parametrize("classes", [[0, 1], ["01", "1"]])
def test_other_classes_come_back_unchanged(share: Any, classes: list[Any]) -> None:
    assert list(linked(share, classes).predict(ENDS)) == classes


def test_evaluate_does_not_call_the_target_unused(share: Any) -> None:
    assert "no model receives" not in repr(linked(share, [0, 1]).node.evaluate(ENDS, [0, 1]))
