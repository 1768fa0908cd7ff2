"""Compares a team of three notebooks with stacking joined on the id, when one notebook has a habit of its own.

Run: python3 bench/contest.py FOLDER [--without-id]     (`make contest TABLES=FOLDER` does it, too)

FOLDER has NAME.number.csv or NAME.labels.csv, optionally gzipped, with the target in the column "answer".
Each table gets ids that count from 1 in both train and test, a date, and gaps in a tenth of one column.
"""
import contextlib
import io
import os
import pathlib
import statistics
import sys
import tempfile
import warnings
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd
from scipy.optimize import nnls
from sklearn import ensemble, linear_model
from sklearn.compose import make_column_transformer
from sklearn.impute import SimpleImputer
from sklearn.model_selection import KFold, cross_val_predict
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder, StandardScaler

import caucus

Tables = tuple[pd.DataFrame, pd.DataFrame]  # train and test
MAX_ROWS = 2000  # half of them are for training
NAMES = ["forest", "linear", "boosting"]  # the first one submits


def parse_dates(train: pd.DataFrame, test: pd.DataFrame) -> Tables:
    return train.assign(Date=pd.to_datetime(train.Date)), test.assign(Date=pd.to_datetime(test.Date))


def fill_gaps(train: pd.DataFrame, test: pd.DataFrame) -> Tables:
    medians = train.median(numeric_only=True)
    return train.fillna(medians), test.fillna(medians)


def shuffle(train: pd.DataFrame, test: pd.DataFrame) -> Tables:
    return train.sample(frac=1, random_state=1), test.sample(frac=1, random_state=1)


def delete_outliers(train: pd.DataFrame, test: pd.DataFrame) -> Tables:
    """Delete the 1% of the rows that have the highest target or, in classification, the highest first number."""
    numbers = train.drop(columns="Id").select_dtypes("number")
    column = numbers.get("answer", numbers.iloc[:, 0])
    return train.drop(column.nlargest(max(1, len(train) // 100)).index), test


HABITS: list[Callable[[pd.DataFrame, pd.DataFrame], Tables]] = [parse_dates, fill_gaps, shuffle, delete_outliers]


def read(path: pathlib.Path) -> Tables:
    rows = pd.read_csv(path).dropna(subset="answer").sample(frac=1, random_state=0)[:MAX_ROWS]
    random = np.random.default_rng(0)
    if ".labels." in path.name:
        rows["answer"] = "class " + rows.answer.astype(str)
    first = rows.drop(columns="answer").select_dtypes("number").columns[0]
    rows[first] = rows[first].mask(random.random(len(rows)) < 0.1)
    days = pd.Timestamp("2020-01-01") + pd.to_timedelta(random.integers(0, 1000, len(rows)), "D")
    rows["Date"] = days.strftime("%m/%d/%Y")
    train, test = rows[: len(rows) // 2], rows[len(rows) // 2:]
    return train.assign(Id=range(1, len(train) + 1)), test.assign(Id=range(1, len(test) + 1))


class Notebook:
    """One member's tables and model, with its out-of-fold and test predictions by id."""

    def __init__(self, name: str, train: pd.DataFrame, test: pd.DataFrame) -> None:
        self.name, self.X, self.y = name, train.drop(columns="answer"), train.answer
        self.test = test.drop(columns="answer")
        self.is_regression = pd.api.types.is_numeric_dtype(self.y)
        features = self.X.drop(columns=["Id", "Date"])
        numbers = list(features.select_dtypes("number"))
        encoder = make_column_transformer(
            (make_pipeline(SimpleImputer(), StandardScaler()), numbers),
            (OneHotEncoder(handle_unknown="ignore"), [name for name in features if name not in numbers]),
            sparse_threshold=0,
        )
        self.model = make_pipeline(encoder, self.estimator()).fit(self.X, self.y)
        method = "predict" if self.is_regression else "predict_proba"
        folds = KFold(5, shuffle=True, random_state=0)
        self.out_of_fold = pd.DataFrame(cross_val_predict(self.model, self.X, self.y, cv=folds, method=method))
        self.out_of_fold.index = self.X.Id
        self.predictions = pd.DataFrame(getattr(self.model, method)(self.test), self.test.Id).sort_index()

    def estimator(self) -> Any:
        forest = {"n_estimators": 40, "min_samples_leaf": 3, "random_state": 0}
        boosting = {"n_estimators": 50, "random_state": 0}
        boosters = ensemble.GradientBoostingRegressor(**boosting), ensemble.GradientBoostingClassifier(**boosting)
        regressor, classifier = {
            "forest": (ensemble.RandomForestRegressor(**forest), ensemble.RandomForestClassifier(**forest)),
            "linear": (linear_model.Ridge(), linear_model.LogisticRegression(max_iter=1000)),
            "boosting": boosters,
        }[self.name]
        return regressor if self.is_regression else classifier

    def share(self, **settings: Any) -> caucus.Node:
        with contextlib.redirect_stdout(io.StringIO()):
            return caucus.share(self.model, self.X, self.y, name=self.name, lend=self.test, **settings)


def truth_of(table: pd.DataFrame) -> pd.DataFrame:
    """Return the target by id: one column in regression, and one for each class otherwise."""
    answers = table.set_index("Id").answer
    return answers.to_frame() if pd.api.types.is_numeric_dtype(answers) else pd.get_dummies(answers, dtype=float)


def stack(team: list[Notebook], train: pd.DataFrame) -> Any:
    """Return the test predictions of non-negative least squares on the training rows that all notebooks have."""
    common = pd.concat([member.out_of_fold for member in team], axis=1, join="inner").index
    votes = np.column_stack([member.out_of_fold.loc[common].to_numpy().ravel() for member in team])
    weights = nnls(votes, truth_of(train).loc[common].to_numpy(float).ravel())[0]
    return sum(weight * member.predictions.to_numpy() for weight, member in zip(weights / weights.sum(), team))


def submit(team: list[Notebook], folder: str, settings: dict[str, Any]) -> tuple[Any, int]:
    """Return the ensemble's test predictions in id order, and the fewest members that voted on a row."""
    own, files = team[0], [f"{folder}/{member.name}.caucus" for member in team[1:]]
    for member, file in zip(team[1:], files):
        with member.share(**settings) as node, contextlib.redirect_stdout(io.StringIO()):
            node.save(file)
    with own.share(with_=files, **settings) as node:
        node.evaluate()  # waits for the weights
        if own.is_regression:
            said = caucus.Regressor(node, for_="anyone").predict(own.test)
        else:
            said = caucus.Classifier(node, for_="anyone").predict_proba(own.test)
        rows = own.test.astype(object).where(own.test.notna(), None).assign(Date=own.test.Date.astype(str))
        results = node.ask("/consensus", {"instances": rows.to_dict("records"), "patient": True})["results"]
    return pd.DataFrame(said, own.test.Id).sort_index().to_numpy(), min(row["counted"] for row in results)


def measure(path: pathlib.Path, turn: int, settings: dict[str, Any]) -> list[tuple[float, int]]:
    """Return, for each habit, the squared error relative to stacking and the fewest voters. Members take turns."""
    train, test = read(path)
    usual, truth, results = [Notebook(name, train, test) for name in NAMES], truth_of(test).to_numpy(float), []
    for index, habit in enumerate(HABITS):
        team, odd = list(usual), (turn + index) % len(NAMES)
        team[odd] = Notebook(NAMES[odd], *habit(train, test))
        with tempfile.TemporaryDirectory() as folder:
            os.environ.update(CAUCUS_STATE_DIR=folder, CAUCUS_LISTEN="127.0.0.1:0", CAUCUS_NEARBY="false")
            said, voters = submit(team, folder, settings)
        results.append((float(np.mean((said - truth) ** 2) / np.mean((stack(team, train) - truth) ** 2)), voters))
    return results


def main() -> None:
    warnings.simplefilter("ignore")
    paths = sorted(pathlib.Path(sys.argv[1]).absolute().glob("*.csv*"))
    settings = {} if "--without-id" in sys.argv else {"id": "Id"}
    print(f"{'error / stacking (fewest voters)':34}", *(f"{habit.__name__:>16}" for habit in HABITS))
    lines = []
    for turn, path in enumerate(paths):
        lines.append(measure(path, turn, settings))
        print(f"{path.name:34}", *(f"{ratio:12.3f} ({voters})" for ratio, voters in lines[-1]), flush=True)
    columns = list(zip(*lines))
    print(f"{'mean':34}", *(f"{statistics.mean(r for r, _ in c):12.3f} ({min(v for _, v in c)})" for c in columns))


if __name__ == "__main__":
    main()
