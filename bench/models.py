"""Compares package ml/algorithms with scikit-learn and XGBoost: how well they predict, and CPU seconds.

Run: python3 bench/models.py FOLDER     (with scikit-learn 1.2 or later; --help shows how to choose)

FOLDER has the tables as people download them: titanic.csv, adult.csv.gz, winequality-red.csv,
iris.csv, wine.csv, breast_cancer.csv. The others come with scikit-learn or are made up here. Each line
is the mean of five folds; all sides get the same rows, one right after the other.
"""
import argparse
import itertools
import json
import os
import subprocess
import tempfile
import time
import warnings

os.environ["OMP_NUM_THREADS"] = os.environ["OPENBLAS_NUM_THREADS"] = "1"  # threads that wait take CPU time, too

import numpy as np
import pandas as pd
import sklearn.datasets as datasets
from sklearn.compose import TransformedTargetRegressor, make_column_transformer
from sklearn.ensemble import (HistGradientBoostingClassifier, HistGradientBoostingRegressor,
                              RandomForestClassifier, RandomForestRegressor)
from sklearn.impute import SimpleImputer
from sklearn.linear_model import LogisticRegression, RidgeCV
from sklearn.metrics import log_loss, mean_absolute_error, r2_score
from sklearn.model_selection import KFold, StratifiedKFold
from sklearn.naive_bayes import GaussianNB
from sklearn.neighbors import KNeighborsClassifier, KNeighborsRegressor
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder, StandardScaler
from sklearn.svm import SVC, SVR, LinearSVC, LinearSVR
from sklearn.tree import DecisionTreeClassifier, DecisionTreeRegressor
from xgboost import XGBClassifier, XGBRegressor

warnings.filterwarnings("ignore")
LABELS = {"titanic.csv": "Survived", "adult.csv.gz": "income", "winequality-red.csv": "quality"}
MADE = {
    "made": dict(n_samples=20_000, n_features=50, n_informative=15, n_classes=2),
    "rare": dict(n_samples=20_000, n_features=20, n_informative=8, weights=[0.98], flip_y=0),
    "ten": dict(n_samples=5_000, n_features=30, n_informative=15, n_classes=10, n_clusters_per_class=1),
    "long": dict(n_samples=125_000, n_features=30, n_informative=15, n_classes=2),
    "narrow": dict(n_samples=125_000, n_features=9, n_informative=7, n_classes=2),
}
NUMBERS = {  # the tables with a number to predict
    "diabetes": lambda: datasets.load_diabetes(return_X_y=True),
    "friedman1": lambda: datasets.make_friedman1(2_000, noise=1, random_state=1),
    "friedman2": lambda: datasets.make_friedman2(2_000, noise=100, random_state=1),
    "friedman3": lambda: datasets.make_friedman3(2_000, noise=0.1, random_state=1),
    "quality": ("winequality-red.csv", "quality"),
    "age": ("adult.csv.gz", "age"),
    "fare": ("titanic.csv", "Fare"),
}


def read(folder, name):
    """Returns the columns, of which those with texts are categories, and the labels or numbers."""
    if name in MADE:
        x, y = datasets.make_classification(random_state=1, **MADE[name])
        return pd.DataFrame(x), y
    source = NUMBERS.get(name, (name, LABELS.get(name, "label")))
    if callable(source):
        x, y = source()
        return pd.DataFrame(x), y
    file, target = source
    table = pd.read_csv(os.path.join(folder, file), sep=None, engine="python")
    if file == "titanic.csv":
        table["Deck"] = table.Cabin.str[0]
        table = table.drop(columns=["PassengerId", "Name", "Ticket", "Cabin"])
    x = table.drop(columns=target)
    for c in x.select_dtypes("object"):
        x[c] = x[c].astype("category")
    if name in NUMBERS:
        return x, table[target].to_numpy(float)
    return x, table[target].astype("category").cat.codes.to_numpy()


def theirs(kind, x, numbers):
    """Returns the models of the same kind by name, each with x as it needs it."""
    texts = list(x.select_dtypes("category"))
    codes = x.apply(lambda c: c.cat.codes.astype(float).where(c.cat.codes >= 0) if c.name in texts else c)
    if kind == "boost":
        where = [x.columns.get_loc(c) for c in texts]
        histogram = HistGradientBoostingRegressor if numbers else HistGradientBoostingClassifier
        xgboost = (XGBRegressor if numbers else XGBClassifier)(
            tree_method="hist", grow_policy="lossguide", max_leaves=31, max_depth=0, learning_rate=0.1, n_jobs=1)
        return {"sklearn": (histogram(categorical_features=where or None), codes.to_numpy()), "xgboost": (xgboost, codes.to_numpy())}
    if kind == "randforest":
        model = (RandomForestRegressor if numbers else RandomForestClassifier)(n_jobs=1)
        return {"sklearn": (model, codes.fillna(-1).to_numpy())}
    if kind == "tree":
        model = (DecisionTreeRegressor if numbers else DecisionTreeClassifier)()
        return {"sklearn": (model, codes.fillna(-1).to_numpy())}
    encoder = make_column_transformer(
        (make_pipeline(SimpleImputer(), StandardScaler()), [c for c in x if c not in texts]),
        (OneHotEncoder(handle_unknown="ignore", sparse_output=False), texts))
    x = encoder.fit_transform(x)
    if kind == "knn":
        model = KNeighborsRegressor() if numbers else KNeighborsClassifier()
    elif kind == "bayes":
        model = GaussianNB()
    elif kind == "linear":
        model = RidgeCV() if numbers else LogisticRegression()
    elif numbers:
        model = TransformedTargetRegressor(SVR() if len(x) <= 5_000 else LinearSVR(), transformer=StandardScaler())
    else:
        model = SVC() if len(x) <= 5_000 else LinearSVC(dual=False)
    return {"sklearn": (model, x)}


def write(path, x, y, labels):
    """Writes a table as bench/models/main.go reads it."""
    categories = [len(c.cat.categories) if hasattr(c, "cat") else 0 for _, c in x.items()]
    codes = x.apply(lambda c: c.cat.codes if hasattr(c, "cat") else c)
    codes = codes.astype(float).mask(x.isna())
    with open(path, "w") as f:
        print(labels, *categories, sep=",", file=f)
        codes.assign(**{"_": y})[["_", *x.columns]].to_csv(f, header=False, index=False, na_rep="NaN")


def score(p, y):
    """Returns accuracy, the share of the rarest label that is found, and log loss; of numbers R² and the mean error."""
    if y.dtype == float:
        return [r2_score(y, p), mean_absolute_error(y, p)]
    answers, rarest = p.argmax(axis=1), np.bincount(y).argmin()
    loss = log_loss(y, np.clip(p, 1e-3, 1), labels=range(p.shape[1]))
    return [100 * (answers == y).mean(), 100 * (answers[y == rarest] == rarest).mean(), loss]


def build(tmp):
    """Builds the program that fits our models."""
    here = os.path.dirname(os.path.abspath(__file__))
    subprocess.run(["go", "build", "-o", f"{tmp}/models", "./models"], cwd=here, check=True)


def compare(tmp, x, y, kind, seeds, folds=5):
    """Returns the mean scores and CPU seconds of our model and of the others, in the first of five folds."""
    scores = {"ours": []}
    numbers = y.dtype == float
    labels = 0 if numbers else y.max() + 1
    others = theirs(kind, x, numbers)
    for seed in range(seeds):
        split = (KFold if numbers else StratifiedKFold)(5, shuffle=True, random_state=seed).split(x, y)
        for train, test in itertools.islice(split, folds):
            write(f"{tmp}/train.csv", x.iloc[train], y[train], labels)
            write(f"{tmp}/test.csv", x.iloc[test], y[test], labels)
            command = [f"{tmp}/models", kind, str(seed), f"{tmp}/train.csv", f"{tmp}/test.csv"]
            r = json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout)
            p = np.array(r["predictions"])
            scores["ours"].append([*score(p[:, 0] if numbers else p, y[test]), r["fit"], r["predict"]])

            for who, (model, codes) in others.items():
                start = time.process_time()
                model.fit(codes[train], y[train])
                fitted = time.process_time()
                if hasattr(model, "predict_proba"):
                    p = model.predict_proba(codes[test])
                else:
                    p = model.predict(codes[test])
                predicted = time.process_time()
                if not numbers and p.ndim == 1:
                    p = np.eye(labels)[p]
                scores.setdefault(who, []).append([*score(p, y[test]), fitted - start, predicted - fitted])
    return {who: np.mean(s, axis=0) for who, s in scores.items()}


def main():
    tables = ["iris.csv", "wine.csv", "breast_cancer.csv", *LABELS, *MADE, *NUMBERS]
    kinds = ["knn", "randforest", "svm", "tree", "boost", "bayes", "linear"]
    args = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    args.add_argument("folder")
    args.add_argument("--tables", nargs="+", default=tables, choices=tables)
    args.add_argument("--kinds", nargs="+", default=kinds, choices=kinds)
    args.add_argument("--seeds", type=int, default=1)
    args = args.parse_args()
    with tempfile.TemporaryDirectory() as tmp:
        build(tmp)
        for name in args.tables:
            x, y = read(args.folder, name)
            numbers = name in NUMBERS
            heads = ["R²", "mean error"] if numbers else ["accuracy", "rarest", "log loss"]
            print(f"{name:20}{'':19}" + "".join(f"{h:>12}" for h in [*heads, "fit (s)", "predict (s)"]))
            for kind in args.kinds:
                if numbers and kind == "bayes":
                    continue  # it learns only labels
                for who, means in compare(tmp, x, y, kind, args.seeds).items():
                    print(f"{'':20}{kind:11}{who:8}" + "".join(f"{m:12.3f}" for m in means), flush=True)


if __name__ == "__main__":
    main()
