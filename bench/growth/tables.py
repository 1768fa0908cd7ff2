"""Makes up tables of a given shape."""
import dataclasses

import numpy as np
import pandas as pd

TARGET = "outcome"
WORDS_PER_CELL = 8


@dataclasses.dataclass(frozen=True)
class Shape:
    """Of every ten columns, six have numbers, two categories, one dates and one free text."""

    rows: int = 1000
    columns: int = 10
    classes: int = 3
    categories: int = 50  # per column
    words: int = 500  # in the vocabulary
    is_regression: bool = False
    has_persons: bool = False

    def grown(self, dimension: str) -> "Shape":
        return dataclasses.replace(self, **{dimension: 10 * getattr(self, dimension)})


def spelled(count: int) -> np.ndarray:
    """Return distinct words of four letters."""
    letters = str.maketrans("0123456789", "bdfgklmnpr")
    return np.array([f"{i:04}".translate(letters) for i in range(count)])


def make_table(shape: Shape, rows: int, seed: int) -> pd.DataFrame:
    """Return rows whose target depends on numbers, a category and a word. A twentieth of the numbers are missing."""
    random = np.random.default_rng(seed)
    vocabulary = spelled(shape.words)
    table = {}
    score = random.normal(size=rows)
    for j in range(shape.columns):
        if j % 10 < 6:
            values = random.normal(size=rows).round(3)
            table[f"number{j}"] = np.where(random.random(rows) < 0.05, np.nan, values)
        elif j % 10 < 8:
            codes = random.integers(shape.categories, size=rows)
            values = codes % 2
            table[f"category{j}"] = spelled(shape.categories)[codes]
        elif j % 10 == 8:
            values = np.zeros(rows)
            table[f"date{j}"] = (np.datetime64("2020-01-01") + random.integers(1500, size=rows)).astype(str)
        else:
            codes = random.integers(shape.words, size=(rows, WORDS_PER_CELL))
            values = codes[:, 0] % 2
            table[f"text{j}"] = np.array([" ".join(words) for words in vocabulary[codes].tolist()])
        if j < 10:
            score += values
    if shape.has_persons:
        table["patient_id"] = np.char.add(f"p{seed}-", random.integers(rows // 5, size=rows).astype(str))
    classes = spelled(shape.classes)[pd.qcut(score, shape.classes, labels=False)]
    table[TARGET] = score.round(3) if shape.is_regression else classes
    return pd.DataFrame(table)
