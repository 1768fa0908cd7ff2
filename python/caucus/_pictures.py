"""Lets a model vote on pictures, and makes questions of them."""

import base64
import io
import math
import os
import pathlib
import zipfile
from collections.abc import Iterator, Mapping
from typing import Any

from ._answers import as_list
from ._class_names import pair
from ._huggingface import ImagePipeline
from ._lend import NotLentError

MOST_SIDE, MOST_PICTURES = 1024, 16
MOST_BYTES = 700_000  # in base64, a node takes that without its password
NEEDS_ROWS = "pass the training rows as X: caucus.share(model, X, y)"
BY_NAME = (
    "The model returns a number, and its classes are numbers too, so 1 is read as the class 1. "
    "If it means labels[1], return that, or pass the folder of its images as X"
)


def are_pictures(X: Any) -> bool:
    """Report whether share was given a folder, or no rows at all."""
    return X is None or isinstance(X, (str, os.PathLike))


def _takes_tables(model: Any) -> bool:
    """Report whether a model states the columns that it was fitted on: scikit-learn's API, CatBoost, or a Booster."""
    return any(hasattr(model, name) for name in ("n_features_in_", "feature_names_", "save_raw", "num_feature"))


class PictureModel:
    """A model that takes a PIL image. It stands in for a Model. The node reads its folder, and finds its labels."""

    sample: list[Any] = []
    sample_answers: list[Any] = []
    doubt = ""

    def __init__(self, model: Any, folder: Any, labels: Any, **for_tables: Any) -> None:
        if folder is None and _takes_tables(model):
            raise ValueError(NEEDS_ROWS)
        try:
            from PIL import Image
        except ImportError as e:
            if folder is None:
                raise ValueError(f"{NEEDS_ROWS}. A model for images needs Pillow instead") from e
            raise

        for name in (name for name, value in for_tables.items() if value is not None):
            raise ValueError(f"{name} is for tables: leave it out, or pass the training rows as X")
        if folder is not None and not os.path.isdir(folder) and not zipfile.is_zipfile(folder):
            raise ValueError(f"there is no folder {folder}. X must be a folder or zip of images, or a table")
        self.call = getattr(model, "predict", model)
        made_up = Image.radial_gradient("L").convert("RGB")
        self.trial_rows = [["data:," + base64.b64encode(file_of(made_up, True)).decode()]]
        try:
            said = self.ask(made_up)
        except Exception as e:  # models raise what they like
            advice = "a function that takes a PIL image of any size"
            if folder is None:
                raise ValueError(f"{NEEDS_ROWS}. Without X, share {advice}. This model fails on one: {e}") from e
            raise ValueError(f"the model fails on an image: {e}. Share {advice}") from e
        if labels is None:
            labels = list(said) if isinstance(said, dict) and not folder else []
            names, classes = labels, labels
        else:
            labels = labels if isinstance(labels, Mapping) else as_list(labels)
            classes = model.classes_ if isinstance(model, ImagePipeline) else []
            names, classes = pair(labels, classes if len(labels) <= len(classes) else [])  # a team may have more
        self.labels = [str(name) for name in names]
        self.renamed = {value: label for value, label in zip(classes, self.labels) if str(value) != label}
        self.values = dict(zip(self.labels, names))
        # With the labels 1, 2 and 3, is the answer 1 a label or an index? The node finds out with the folder.
        indexes = [str(i) for i in range(len(names))]
        is_ambiguous = self.labels != indexes and not set(self.labels).isdisjoint(indexes)
        self.node_numbers = is_ambiguous and folder is not None
        first = _plain(said)
        self.gives_score = isinstance(first, float) and 0 <= first <= 1 and first not in names
        if is_ambiguous and folder is None and not self.gives_score and first in range(len(names)):
            self.doubt = BY_NAME
        self.card: dict[str, Any] = {
            "kind": getattr(model, "__name__", type(model).__name__).strip("<>"),
            "target": "label",
            "labels": self.labels,
            "columns": [{"name": "picture", "text": True, "picture": True}],
            "own_code": True,
        }

    def ask(self, image: Any) -> Any:
        """Return what the model says. If it fails, it may have learnt from other channels."""
        from PIL import Image

        try:
            return self.call(image)
        except Exception:
            if image.mode == "RGB":
                return self.call(image.convert("L"))
            white = Image.new("RGBA", image.size, "white")
            return self.ask(Image.alpha_composite(white, image.convert("RGBA")).convert("RGB"))

    def predict(self, rows: list[list[str]]) -> list[dict[str, Any]]:
        """Return the vote for each picture, or an error if the model cannot judge it."""
        from PIL import Image

        votes = []
        for (cell,) in rows:
            try:
                file = io.BytesIO(base64.b64decode(cell.partition(",")[2]))
                votes.append(self.vote(self.ask(Image.open(file, formats=["JPEG", "PNG"]))))
            except Exception as e:
                votes.append({"error": str(e)})
        return votes

    def vote(self, said: Any) -> dict[str, Any]:
        """Return a label, its number, or a score for each label as the node reads them."""
        said = _plain(said)
        if isinstance(said, dict):
            return {"probabilities": {self.renamed.get(label, str(label)): float(x) for label, x in said.items()}}
        if isinstance(said, list):
            return {"probabilities": probabilities([float(x) for x in said])}
        is_score = isinstance(said, float) and 0 <= said <= 1 and (self.gives_score or said not in self.values.values())
        if is_score and len(self.labels) == 2:
            return {"probabilities": [1 - said, said]}
        if said in self.renamed:
            return {"label": self.renamed[said]}
        is_place = isinstance(said, int) and str(said) not in self.labels and 0 <= said < len(self.labels)
        return {"label": self.labels[said] if is_place and not self.node_numbers else str(said)}

    def make_copy(self) -> bytes:
        raise NotLentError("Caucus cannot run an image model without Python. Keep this notebook open")


def _plain(said: Any) -> Any:
    """Return an answer as a label, a number, a list of scores, or a dict of them."""
    said = said.tolist() if hasattr(said, "tolist") else said
    if not isinstance(said, (list, tuple)):
        return said
    if all(isinstance(one, dict) and "score" in one for one in said):  # from a pipeline of transformers
        return {one["label"]: one["score"] for one in said}
    if len(said) > 1 and all(isinstance(one, (list, tuple)) and len(one) == 2 for one in said):  # ranked
        return {label: score for label, score in said}
    parts = [_plain(one) for one in said]
    if len(parts) == 1 or isinstance(parts[0], str):  # a batch of one, or the likeliest label first
        return parts[0]
    if len(parts) == 2 and {type(part) for part in parts} == {int, float}:
        index, score = sorted(parts, key=lambda part: isinstance(part, float))  # torch.max has the score first
        if isinstance(said, tuple) or 0 <= score <= 1:
            return index
    return parts


def probabilities(scores: list[float]) -> list[float]:
    """Return scores that add up to 1. Others are taken for logits."""
    if min(scores) >= 0 and abs(sum(scores) - 1) < 0.02:
        return scores
    most = max(scores)
    powers = [math.exp(x - most) for x in scores]
    total = sum(powers)
    return [x / total for x in powers]


def questions_of(X: Any, has_password: bool) -> Iterator[list[list[str]]]:
    """Yield the rows of a few pictures at a time. X is a path or a PIL image, or several."""
    if isinstance(X, (str, os.PathLike)) or hasattr(X, "getbands"):
        X = [X]
    rows: list[list[str]] = []
    size = 0
    for picture in X.iloc[:, 0] if hasattr(X, "columns") else X:
        file = file_of(picture, has_password)
        if rows and (len(rows) == MOST_PICTURES or size + len(file) > MOST_BYTES):
            yield rows
            rows, size = [], 0
        rows.append([base64.b64encode(file).decode()])
        size += len(file)
    if rows:
        yield rows


def file_of(picture: Any, has_password: bool) -> bytes:
    """Return a picture as a file that a node takes."""
    is_path = isinstance(picture, (str, os.PathLike))
    if is_path and os.path.isdir(picture):
        raise ValueError(f'{picture} is a folder. Pass its files: sorted(glob.glob("{os.path.join(picture, "*")}"))')
    if is_path and (has_password or os.path.getsize(picture) <= MOST_BYTES):
        return pathlib.Path(picture).read_bytes()
    if not is_path and not hasattr(picture, "getbands"):
        raise ValueError(f"the team classifies images: pass paths or PIL images, not {type(picture).__name__}")
    from PIL import Image, ImageOps

    image, file = ImageOps.exif_transpose(Image.open(picture) if is_path else picture), io.BytesIO()  # a copy
    image.thumbnail((MOST_SIDE, MOST_SIDE))
    image.info = {key: value for key, value in image.info.items() if key == "transparency"}
    (image.convert("RGB") if image.mode in ("CMYK", "YCbCr", "F") else image).save(file, "PNG", compress_level=1)
    if file.tell() > MOST_BYTES and not has_password:
        file = io.BytesIO()
        image.convert("RGB").save(file, "JPEG", quality=90)
    return file.getvalue()
