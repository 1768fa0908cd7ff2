"""Lets a classification pipeline of Hugging Face's transformers vote."""

import sys
from typing import Any

from ._answers import answers_of
from ._cells import cells_of
from ._class_names import match_names

PLACEHOLDER_TEXTS = ["An example.", "Another example."]  # stand for X if there is none; no teammate sees them


def adapt(model: Any, y: Any) -> Any:
    """Return a TextPipeline or an ImagePipeline for a pipeline of transformers, and any other model as it is."""
    pipelines: Any = sys.modules.get("transformers.pipelines")
    if not isinstance(model, getattr(pipelines, "Pipeline", ())):
        return model
    if isinstance(model, pipelines.TextClassificationPipeline):
        return TextPipeline(model, y)
    if isinstance(model, pipelines.ImageClassificationPipeline):
        return ImagePipeline(model, y)
    advice = "Share a function that calls it, and returns a class or the probability of each"
    raise ValueError(f"a {type(model).__name__} is no text-classification or image-classification pipeline. {advice}")


class Pipeline:
    """What the pipelines for texts and for images have in common."""

    def __init__(self, pipeline: Any, y: Any) -> None:
        config = pipeline.model.config
        if config.num_labels < 2 or config.problem_type in ("regression", "multi_label_classification"):
            advice = "Share a function that calls it, and returns one class or number"
            raise ValueError(f"the pipeline's model does not choose one of several classes. {advice}")
        self.__name__ = type(pipeline.model).__name__  # the kind on the model card
        self._pipeline = pipeline
        self._names = list(dict.fromkeys(name for _, name in sorted(config.id2label.items())))
        spellings = {x.lower(): x for x in ([] if y is None else answers_of(y)[0]) if isinstance(x, str)}
        self.classes_ = [spellings.get(name.lower(), name) for name in self._names]  # y may have positive for POSITIVE

    def in_class_order(self, labels: list[Any]) -> list[Any]:
        """Move each label that names one of the model's classes to its place. The others keep their order."""
        if len(labels) != len(self._names):  # Model reports that
            return labels
        named = match_names(labels, self._names)
        others = (label for i, label in enumerate(labels) if i not in named.values())
        return [labels[named[k]] if k in named else next(others) for k in range(len(labels))]

    def abbreviate(self, y: Any) -> None:
        """Give the classes the names in y, such as pos for POSITIVE."""
        names = list(dict.fromkeys(answers_of(y)[0]))
        for k, i in match_names(names, self.classes_).items():
            self.classes_[k] = names[i]

    def _probabilities(self, scores: list[dict[str, Any]]) -> list[float]:
        """Return the scores, which come sorted, in the order of the classes. ImageNet has two classes named crane."""
        totals = dict.fromkeys(self._names, 0.0)
        for score in scores:
            totals[score["label"]] += score["score"]
        return list(totals.values())


class TextPipeline(Pipeline):
    """A model for one column of texts. predict returns probabilities, so the network runs once."""

    def predict(self, table: Any) -> list[list[float]]:
        rows = cells_of(table)
        if len(rows[0]) != 1:
            raise ValueError(f"a text pipeline takes one column, but X has {len(rows[0])}: pass only that of the texts")
        texts = [text if isinstance(text, str) else "" for (text,) in rows]
        outputs = self._pipeline(texts, top_k=None, truncation=True, function_to_apply="softmax")
        return list(map(self._probabilities, outputs))


class ImagePipeline(Pipeline):
    """A model for one PIL image."""

    def predict(self, image: Any) -> dict[str, float]:
        scores = self._pipeline(image, top_k=self._pipeline.model.config.num_labels, function_to_apply="softmax")
        return dict(zip(self.classes_, self._probabilities(scores)))
