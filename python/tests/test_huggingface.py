"""A Hugging Face classification pipeline votes with its own probabilities. These tests download real weights."""

import pathlib
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd
import pytest
from PIL import Image

import caucus

pytestmark = [pytest.mark.pretrained, pytest.mark.filterwarnings("error:The model ")]

Share = Callable[..., caucus.Node]
REVIEWS = ["A wonderful film.", "Dull, and far too long.", "I loved every minute!", "A waste of money."]
NEW = ["The cast is superb.", "It is fine, I guess", "I fell asleep. " * 400, "1984"]  # one exceeds 512 tokens


@pytest.fixture(scope="module")
def sentiment() -> Any:
    from transformers import pipeline

    return pipeline("text-classification", model="distilbert/distilbert-base-uncased-finetuned-sst-2-english")


def in_order(outputs: list[list[dict[str, Any]]], classes: Any) -> np.ndarray:
    """Return a pipeline's scores as a matrix. Those of classes with the same name are added up."""
    scores = [pd.DataFrame(output).groupby("label").score.sum() for output in outputs]
    return np.array([row[list(classes)] for row in scores])


@pytest.mark.parametrize(("arguments", "classes"), [
    pytest.param([], ["NEGATIVE", "POSITIVE"], id="without training rows"),
    pytest.param([REVIEWS, [1, 0, 1, 0]], ["NEGATIVE", "POSITIVE"], id="with class indexes"),
    pytest.param([pd.DataFrame({"review": REVIEWS}), ["positive", "negative"] * 2], ["negative", "positive"],
                 id="with the spelling of y"),
])
def test_a_text_pipeline_votes(share: Share, sentiment: Any, arguments: list[Any], classes: list[str]) -> None:
    team = caucus.Classifier(share(sentiment, *arguments))
    expected = in_order(sentiment(NEW, top_k=None, truncation=True), ["NEGATIVE", "POSITIVE"])
    assert list(team.classes_) == classes
    np.testing.assert_allclose(team.predict_proba(NEW), expected, atol=1e-5)


@pytest.mark.parametrize("labels", [["positive", "negative"], ["negative", "positive"], ["positive", "other"]])
def test_labels_are_matched_by_name(share: Share, sentiment: Any, labels: list[str]) -> None:
    node = share(sentiment, columns="review", labels=labels)
    assert node.ask("/predict", {"features": {"review": "A wonderful film."}})["label"] == "positive"


@pytest.mark.parametrize("arguments", [
    {"labels": ["pos", "neg"]},
    {"labels": {"POSITIVE": "pos", "NEGATIVE": "neg"}},
    {"X": REVIEWS, "y": ["pos", "neg"] * 2},
])
def test_a_prefix_or_a_dict_names_a_class(share: Share, sentiment: Any, arguments: dict[str, Any]) -> None:
    node = share(sentiment, columns="review", **arguments)
    assert node.ask("/predict", {"features": {"review": "A wonderful film."}})["label"] == "pos"


def test_labels_that_y_contradicts_give_a_warning(share: Share, sentiment: Any) -> None:
    with pytest.warns(UserWarning, match="seem swapped"):
        share(sentiment, REVIEWS, ["good", "bad"] * 2, labels=["good", "bad"])


def test_a_text_pipeline_takes_one_column(share: Share, sentiment: Any) -> None:
    with pytest.raises(ValueError, match="takes one column, but X has 2"):
        share(sentiment, pd.DataFrame({"review": REVIEWS, "stars": [5, 1, 5, 2]}))


def test_another_task_is_refused(share: Share, sentiment: Any) -> None:
    from transformers import pipeline

    encoder = pipeline("feature-extraction", model=sentiment.model.distilbert, tokenizer=sentiment.tokenizer)
    with pytest.raises(ValueError, match="FeatureExtractionPipeline is no text-classification"):
        share(encoder, REVIEWS)


def test_an_image_pipeline_votes_on_all_its_classes(share: Share, tmp_path: pathlib.Path) -> None:
    from sklearn.datasets import load_sample_image
    from transformers import pipeline

    classifier = pipeline("image-classification", model="microsoft/resnet-50")
    paths = [str(tmp_path / f"{name}.png") for name in ("china", "flower")]
    for path in paths:
        Image.fromarray(load_sample_image(pathlib.Path(path).stem + ".jpg")).save(path)
    team = caucus.Classifier(share(classifier))
    outputs = classifier(paths, top_k=1000)
    assert list(team.predict(paths)) == [output[0]["label"] for output in outputs]
    np.testing.assert_allclose(team.predict_proba(paths), in_order(outputs, team.classes_), atol=1e-5)
