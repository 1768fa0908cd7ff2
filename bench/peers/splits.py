"""Reads the benchmark's tables, splits their rows, and scores predictions."""
import hashlib
import os
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

SEEDS = range(int(os.environ.get("SPLITS") or 3))
MAX_TRAIN_ROWS = 300  # per owner
OWNER, TARGET = "owner", "answer"
PATTERNS = ["*.labels.csv", "*.labels.csv.gz", "*.number.csv", "*.number.csv.gz"]

# Predictions have one column per class, in the order of Split.classes, or one column for regression.
Array = Any
Frame = Any


@dataclass(frozen=True)
class Split:
    """The training and test rows of one table. Both frames include the owner and the target."""

    table: str
    digest: str  # of the table's file
    seed: int
    classes: list[Any]  # empty for regression
    train: Frame
    test: Frame

    @property
    def regression(self) -> bool:
        return not self.classes

    @property
    def owners(self) -> list[str]:
        return sorted(self.train[OWNER].unique())

    def targets(self, rows: Frame) -> Array:
        """Return the targets of rows in the shape of predictions: one-hot for classification."""
        if self.regression:
            return rows[[TARGET]].to_numpy(float)
        return np.column_stack([rows[TARGET] == name for name in self.classes]).astype(float)

    def squared_errors(self, predictions: Array) -> Array:
        """Return the squared error of each test row. For classification, its mean is the Brier score."""
        truth, predicted = self.targets(self.test), np.asarray(predictions, float)
        if predicted.shape != truth.shape or not np.isfinite(predicted).all():
            raise ValueError(f"{self.table}: want finite predictions of shape {truth.shape}, got {predicted.shape}")
        return ((predicted - truth) ** 2).sum(axis=1)


def features(rows: Frame) -> Frame:
    return rows.drop(columns=[OWNER, TARGET])


def read(path: Path, seed: int) -> Split:
    """Shuffle the table. Every second row of an owner is a test row, and the others train, up to MAX_TRAIN_ROWS."""
    name, task = path.name.split(".")[:2]
    rows = pd.read_csv(path).sample(frac=1, random_state=seed).reset_index(drop=True)
    if not {OWNER, TARGET} <= set(rows.columns):
        raise SystemExit(f"{path} needs the columns {OWNER!r} and {TARGET!r}; it has {list(rows.columns)}")
    rows[OWNER] = [f"owner{code}" for code in pd.factorize(rows[OWNER], sort=True)[0]]  # a category, never a number
    position = rows.groupby(OWNER).cumcount()
    return Split(
        table=name,
        digest=hashlib.sha256(path.read_bytes()).hexdigest()[:12],
        seed=seed,
        classes=[] if task == "number" else sorted(rows[TARGET].unique()),
        train=rows[(position % 2 == 0) & (position < 2 * MAX_TRAIN_ROWS)].reset_index(drop=True),
        test=rows[position % 2 == 1].reset_index(drop=True),
    )


def read_all(folders: list[Path]) -> list[Split]:
    """Return every split of every table, the first split of each table first."""
    paths = []
    for folder in folders:
        found = sorted(path for pattern in PATTERNS for path in folder.glob(pattern))
        if not found:
            raise SystemExit(f"{folder} has no table; name the files {' or '.join(PATTERNS)}")
        paths += found
    return [read(path, seed) for seed in SEEDS for path in paths]
