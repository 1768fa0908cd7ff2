"""`labels` names the classes of a model, and never swaps them silently."""

from collections.abc import Callable
from typing import Any

import pytest
from PIL import Image
from sklearn.tree import DecisionTreeClassifier

import caucus
from caucus._model import Model

X = [[x / 2] for x in range(20)]


def column(low: Any, high: Any) -> list[Any]:
    return [low] * 10 + [high] * 10


def tree(low: Any, high: Any) -> Any:
    return DecisionTreeClassifier().fit(X, column(low, high))


@pytest.mark.parametrize(("classes", "labels", "high", "is_printed"), [
    (("NEGATIVE", "POSITIVE"), ["pos", "neg"], "pos", False),
    (("neg", "pos"), ["pos", "neg"], "pos", False),
    (("neg", "pos"), ["positive", "negative"], "positive", True),
    (("neg", "pos"), ["bad", "good"], "good", True),
    (("negative", "neutral"), ["x", "ne"], "ne", True),
    ((0, 1), [1, 2], "2", True),
    (("NEGATIVE", "POSITIVE"), {"positive": "good"}, "good", False),
    (("LABEL_0", "LABEL_1"), {1: "good", 0: "bad"}, "good", False),
    ((0, 1), {"good": 1, "bad": 0}, "good", True),
    ((-1, 1), {"bad": -1, "good": 1}, "good", True),
    ((False, True), {0: "no", 1: "yes"}, "yes", False),
])
def test_pairing(classes: Any, labels: Any, high: str, is_printed: bool, capsys: pytest.CaptureFixture[str]) -> None:
    model = Model(tree(*classes), X, column(*classes), labels=labels)
    vote = model.predict(X)[-1]
    assert vote["label"] == model.sample_answers[-1] == high
    assert vote["probabilities"][model.labels.index(high)] == 1
    assert ("labels={" in capsys.readouterr().out) == is_printed
    assert not model.doubt


def test_a_partial_match_moves_no_label() -> None:
    with pytest.warns(UserWarning, match="resembles another class"):
        assert Model(tree("H", "M"), X, labels=["M", "F"]).predict(X)[-1]["label"] == "F"


@pytest.mark.parametrize("outputs", [("neg", "pos"), (1, 0), ([0.1, 0.9], [0.9, 0.1]), ([0.9, 0.1], [0.1, 0.9])])
def test_the_list_or_y_gives_the_class_order_of_a_function(outputs: Any) -> None:
    y = column("neg", "pos")
    model = Model(lambda rows: [outputs[int(row[0] >= 5)] for row in rows], X, y, labels=["pos", "neg"])
    assert [vote["label"] for vote in model.predict(X)] == model.sample_answers == y


@pytest.mark.parametrize(("labels", "error"), [({"good": "pos"}, "the key 'good'"), ({"neg": "pos"}, "2 classes")])
def test_a_wrong_dict_is_refused(labels: Any, error: str) -> None:
    with pytest.raises(ValueError, match=error):
        Model(tree("neg", "pos"), X, labels=labels)


@pytest.mark.parametrize(("low", "high"), [("bad", "good"), (1, 0)])
def test_the_pairing_is_checked_against_y(low: Any, high: Any) -> None:
    assert "seem swapped" in Model(tree("neg", "pos"), X, column(low, high), labels=[high, low]).doubt
    assert not Model(tree("neg", "pos"), X, column(low, high), labels=[low, high]).doubt


@pytest.mark.parametrize("output", ["POS", {"POS": 0.9, "NEG": 0.1}])
def test_a_dict_renames_the_classes_of_images(share: Callable[..., caucus.Node], output: Any) -> None:
    node = share(lambda image: output, labels={"NEG": "bad", "POS": "good"})
    assert list(caucus.Classifier(node).predict([Image.new("RGB", (32, 32))])) == ["good"]
