"""Made-up tables, files and nodes that the manual assumes its reader has. See test_manual.py."""

import atexit
import pathlib
import re
import subprocess

import numpy as np
import pandas as pd
from PIL import Image, ImageDraw
from sklearn.linear_model import LogisticRegression

from caucus._child import program


def passengers(count: int, first_id: int) -> pd.DataFrame:
    """Return rows whose target follows Sex, with 10% noise."""
    random = np.random.default_rng(first_id)
    female = random.random(count) < 0.5
    return pd.DataFrame({
        "PassengerId": np.arange(count) + first_id,
        "Pclass": random.integers(1, 4, count),
        "Name": [f"Family{i}, {'Mrs' if f else 'Mr'}. Sam" for i, f in enumerate(female)],
        "Sex": np.where(female, "female", "male"),
        "Age": random.uniform(1, 70, count).round(1),
        "SibSp": random.integers(0, 3, count),
        "Parch": random.integers(0, 3, count),
        "Ticket": random.integers(100, 140, count),
        "Fare": random.uniform(5, 90, count).round(2),
        "Survived": (female ^ (random.random(count) < 0.1)).astype(int),
    })


def columns(rows: pd.DataFrame) -> pd.DataFrame:
    return rows[["Age", "Fare"]].assign(female=(rows.Sex == "female").astype(float))


train, test = passengers(300, 1), passengers(60, 301)
X = X_train = columns(train)
y = y_train = train["Survived"]
X_new = X_test = columns(test)
y_new = test.pop("Survived")
model = LogisticRegression(max_iter=1000).fit(X, y)
train.to_csv("train.csv", index=False)
test.to_csv("test.csv", index=False)


def run(*arguments: str) -> None:
    subprocess.run([program(), *arguments], check=True)


def serve(*arguments: str) -> str:
    """Start a node that ends with this script, and return its join link."""
    node = subprocess.Popen([program(), "serve", *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    atexit.register(node.wait)
    atexit.register(node.terminate)
    output = ""
    for line in node.stdout or ():
        output += line.decode()
        if "You are in" in output:
            invitation = subprocess.check_output([program(), "invite"], text=True)
            return re.findall(r'http://[^\s"]+#join=[^\s"]+', invitation)[0]
    raise RuntimeError(output)


def hand_out() -> str:
    """Start a teacher's node, and return its join link."""
    X.assign(Status=np.where(y, "good", "bad")).to_csv("credit.csv", index=False)
    return serve("credit.csv", "--label=Status", "--hand-out", "--name=teacher")


def draw_shapes(folder: str, seed: int) -> list[pathlib.Path]:
    """Draw circles and squares in random colours and places, one subfolder per class."""
    random = np.random.default_rng(seed)
    paths = [pathlib.Path(folder, shape, f"{i}.png") for shape in ("ellipse", "rectangle") for i in range(12)]
    for path in paths:
        image = Image.new("RGB", (224, 224), tuple(random.integers(160, 256, 3)))
        left, top, size = random.integers([20, 20, 70], [80, 80, 120])
        draw = getattr(ImageDraw.Draw(image), path.parent.name)
        draw((left, top, left + size, top + size), fill=tuple(random.integers(0, 100, 3)))
        path.parent.mkdir(parents=True, exist_ok=True)
        image.save(path)
    return paths


def write_reviews(file: str) -> None:
    """Write short reviews, whose adjectives tell their class."""
    random = np.random.default_rng(0)
    adjectives = {
        "positive": ["great", "wonderful", "superb", "moving", "clever", "delightful"],
        "negative": ["dull", "awful", "boring", "clumsy", "terrible", "tedious"],
    }
    nouns = ["plot", "cast", "music", "ending", "script", "camera work", "dialogue"]
    rows = []
    for sentiment in list(adjectives) * 60:
        words = [*random.choice(nouns, 2, replace=False), *random.choice(adjectives[sentiment], 2, replace=False)]
        rows.append(("The {0} was {2}, and I found the {1} {3}.".format(*words), sentiment))
    pd.DataFrame(rows, columns=["text", "sentiment"]).to_csv(file, index=False)
