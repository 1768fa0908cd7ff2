"""Measures how often a team of notebooks loses against its best member, beside soft voting and stacking.

Run: python3 bench/tail.py RDATASETS [TEAMS]     (`make tail RDATASETS=CLONE` does it, too)

Each table gets TEAMS random teams of two to four default scikit-learn models, which share the same 100 or 500 rows
on real nodes. All ways to combine them are scored on the same new rows.
"""

import contextlib
import io
import os
import pathlib
import random
import sys
import tempfile
import time
import warnings
from typing import Any

import numpy as np
import pandas as pd
from sklearn import ensemble, linear_model, naive_bayes, neighbors, svm, tree
from sklearn.base import clone
from sklearn.model_selection import cross_val_score
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import StandardScaler

import caucus

# The target of each table of Rdatasets, and then the columns to drop. None of them chose a limit of the vote.
TABLES = {
    "AER/HMDA": "deny",
    "AER/SwissLabor": "participation",
    "AER/HealthInsurance": "insurance",
    "carData/Arrests": "released",
    "carData/BEPS": "vote",
    "ISLR/College": "Private",
    "MASS/biopsy": "class ID",
    "modeldata/credit_data": "Status",
    "modeldata/hpc_data": "class",
    "modeldata/mlc_churn": "churn state",
    "modeldata/wa_churn": "churn",
    "openintro/email": "spam time",
}
MODELS = {
    "bayes": naive_bayes.GaussianNB(),
    "boost": ensemble.HistGradientBoostingClassifier(random_state=0),
    "forest": ensemble.RandomForestClassifier(random_state=0),
    "knn": make_pipeline(StandardScaler(), neighbors.KNeighborsClassifier()),
    "linear": make_pipeline(StandardScaler(), linear_model.LogisticRegression()),
    "svm": make_pipeline(StandardScaler(), svm.SVC(probability=True, random_state=0)),
    "tree": tree.DecisionTreeClassifier(random_state=0),
}
TRAINING_ROWS, TEST_ROWS = (100, 500), 1000
MIN_PROBABILITY = 0.001  # keeps the log loss of a tree finite


def read(rdatasets: pathlib.Path, table: str) -> tuple[pd.DataFrame, pd.Series]:
    target, *dropped = TABLES[table].split()
    rows = pd.read_csv(rdatasets / "csv" / f"{table}.csv").drop(columns=["rownames", *dropped]).dropna()
    y = "class " + rows.pop(target).astype(str)
    X = pd.get_dummies(rows).astype(float)
    return X.set_axis([f"x{j}" for j in range(X.shape[1])], axis=1), y.rename("answer")


def score(model: Any, X: pd.DataFrame, y: pd.Series) -> tuple[float, float]:
    """Return the accuracy in percent, and the log loss."""
    is_true = y.to_numpy()[:, None] == np.array(model.classes_)
    given = (model.predict_proba(X) * is_true).sum(axis=1)
    return 100 * (model.predict(X) == y).mean(), -np.log(np.maximum(given, MIN_PROBABILITY)).mean()


def score_nodes(models: dict[str, Any], train: tuple[Any, Any], test: tuple[Any, Any]) -> tuple[float, float]:
    with contextlib.ExitStack() as stack, contextlib.redirect_stdout(io.StringIO()):
        os.environ["CAUCUS_STATE_DIR"] = stack.enter_context(tempfile.TemporaryDirectory())
        nodes: list[Any] = []
        for name, model in models.items():
            link = nodes[0].join_link if nodes else None
            nodes.append(stack.enter_context(caucus.share(model, *train, name=name, join=link, nearby=False)))
        deadline = time.monotonic() + 60
        while sum("rank" in member for member in nodes[0].evaluate()["members"]) < len(nodes):
            if time.monotonic() > deadline:
                print("not all are ranked:", *models, file=sys.stderr)
                break
            time.sleep(0.1)
        return score(caucus.Classifier(nodes[0]), *test)


def measure(X: pd.DataFrame, y: pd.Series, seed: str) -> dict[str, tuple[float, float]]:
    """Return each way's gain in accuracy over the best member by cross-validation, and its ratio of the log loss."""
    chance = random.Random(seed)
    order, cut = chance.sample(range(len(y)), len(y)), chance.choice(TRAINING_ROWS)
    train, test = ((X.iloc[rows], y.iloc[rows]) for rows in (order[:cut], order[cut:cut + TEST_ROWS]))
    names = chance.sample(sorted(MODELS), chance.randint(2, 4))
    models = {name: clone(MODELS[name]).fit(*train) for name in names}
    best = max(models.values(), key=lambda model: cross_val_score(model, *train).mean())
    scores = {
        "Soft voting": score(ensemble.VotingClassifier(list(models.items()), voting="soft").fit(*train), *test),
        "Stacking": score(ensemble.StackingClassifier(list(models.items())).fit(*train), *test),
        "Caucus": score_nodes(models, train, test),
    }
    accuracy, loss = score(best, *test)
    return {way: (found[0] - accuracy, found[1] / loss) for way, found in scores.items()}


def main(rdatasets: pathlib.Path, teams: int) -> None:
    warnings.simplefilter("ignore")
    results = []
    for table in TABLES:
        print(table, file=sys.stderr)
        X, y = read(rdatasets, table)
        results += [measure(X, y, f"{table} {team}") for team in range(teams)]
    print(f"| {len(results)} teams | Accuracy, points | Log loss | Lose over 2 points | Over 5 | Worst, points |")
    print("| --- " * 6 + "|")
    for way in results[0]:
        gains, ratios = np.array([result[way] for result in results]).T
        cells = f"{gains.mean():+.1f}", f"{np.exp(np.log(ratios).mean()):.2f}", (gains < -2).sum(), (gains < -5).sum()
        print(f"| {way}", *cells, f"{gains.min():+.1f} |", sep=" | ")


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    main(pathlib.Path(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 10)
