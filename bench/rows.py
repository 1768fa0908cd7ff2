"""Measures how quick the models are with many rows, against scikit-learn and XGBoost in the same run.

Run: python3 bench/rows.py     (`make bench` does it, too)
"""
import tempfile

import models

SPEEDS = [  # kind, table of models.py, what is measured, against which, what is wanted
    ("knn", "narrow", "predict", "sklearn", 1),
    ("knn", "made", "predict", "sklearn", 1),
    ("knn", "long", "predict", "sklearn", 1),
    ("boost", "made", "fit", "xgboost", 1),
    ("boost", "long", "fit", "xgboost", 1),
    ("randforest", "made", "fit", "sklearn", 0.1),
]


def speeds(tmp: str) -> None:
    """Prints how much CPU time we take, as a ratio."""
    for kind, table, step, other, want in SPEEDS:
        x, y = models.read("", table)
        means = models.compare(tmp, x, y, kind, seeds=1, folds=2)
        column = {"fit": -2, "predict": -1}[step]
        ratio = means["ours"][column] / means[other][column]
        what = f"{kind}, {step}, {len(x) * 4 // 5:,} x {x.shape[1]}, against {other}"
        verdict = "met" if ratio <= want else "missed"
        print(f"{what:58} {ratio:.2f} times the CPU time; goal at most {want}: {verdict}", flush=True)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        models.build(folder)
        speeds(folder)
