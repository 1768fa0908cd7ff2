"""The baseline for pictures: what somebody would write with Pillow and scikit-learn.

    pictures.py make FOLDER    draws 2,000 photos in FOLDER/photos, and one of 12 and one of 48 million pixels
    pictures.py learn FOLDER   learns from a folder that has one folder for each label
"""

import pathlib
import sys
from typing import Any

import numpy as np
from PIL import Image, ImageDraw, ImageOps

COLOURS = ["crimson", "orange", "gold", "orchid", "tomato"]


def make(folder: pathlib.Path) -> None:
    random = np.random.RandomState(0)
    grain = Image.fromarray(random.randint(0, 256, (480, 640, 3), np.uint8))  # so that files are as large as photos
    for i in range(2000):
        label = i % len(COLOURS)
        photo = Image.fromarray(random.randint(0, 256, (6, 8, 3), np.uint8)).resize((640, 480), Image.BILINEAR)
        circle = (random.randint(150, 490), random.randint(150, 330), random.randint(30, 150))
        ImageDraw.Draw(photo).regular_polygon(circle, 3 + label, random.randint(360), COLOURS[label])
        path = folder / "photos" / COLOURS[label] / f"{i}.jpg"
        path.parent.mkdir(parents=True, exist_ok=True)
        photo = Image.blend(photo, grain, 0.15)
        photo.save(path, quality=85)
    photo.resize((4000, 3000)).save(folder / "12.jpg", quality=95)
    photo.resize((8000, 6000)).save(folder / "48.jpg", quality=95)


def features(path: pathlib.Path) -> Any:
    """Return as many numbers as a look has: mean colours, directions of edges, and shares of colours."""
    pixels = np.asarray(ImageOps.exif_transpose(Image.open(path)).convert("RGB").resize((48, 48), Image.BOX))
    dy, dx = np.gradient(pixels.mean(2) / 255)
    square = np.arange(48)[:, None] // 12 * 4 + np.arange(48) // 12
    direction = (np.arctan2(dy, dx) / np.pi * 9).round().astype(int) % 9
    edges = np.bincount((square * 9 + direction).ravel(), np.hypot(dy, dx).ravel(), 144)
    colours = np.bincount((pixels // 86 @ [9, 3, 1]).ravel(), minlength=27)
    return np.concatenate([pixels.reshape(4, 12, 4, 12, 3).mean((1, 3)).ravel(), np.sqrt(edges), np.sqrt(colours)])


def learn(folder: pathlib.Path) -> None:
    from sklearn import ensemble, linear_model, preprocessing

    paths = sorted(folder.glob("*/*.jpg"))
    X, y = preprocessing.scale([features(path) for path in paths]), [path.parent.name for path in paths]
    linear_model.LogisticRegression(C=0.05).fit(X, y)
    ensemble.RandomForestClassifier(60).fit(X, y)


if __name__ == "__main__":
    {"make": make, "learn": learn}[sys.argv[1]](pathlib.Path(sys.argv[2]))
