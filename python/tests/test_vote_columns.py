"""A shared model's votes stay in columns, and say the same as one object for each row."""

from typing import Any

import numpy as np
import pandas as pd
import pytest
from sklearn.ensemble import RandomForestClassifier
from sklearn.linear_model import LinearRegression, LogisticRegression
from sklearn.svm import LinearSVC

from caucus import _columnar as columnar
from caucus._model import Model
from caucus._trained import TrainingRows
from caucus._votes import VoteColumns, reply_columns

random = np.random.default_rng(0)
X = pd.DataFrame(random.normal(size=(120, 3)), columns=["a", "b", "c"])
CLASSES = pd.Series(np.select([X.a > 0.5, X.b > 0], ["x", "y"], "z"))
ASKED = pd.concat([X[:10], X[:90] + 0.5])
TABLE = [ASKED[name].tolist() for name in ASKED]


class SinglePrecision(LogisticRegression):
    def predict_proba(self, rows: Any) -> Any:
        return super().predict_proba(rows).astype("float32")


@pytest.mark.parametrize("model, y, labels", [
    (RandomForestClassifier(5, random_state=0), CLASSES, None),
    (LogisticRegression(), (X.a > 0).astype(int), ["no", "yes"]),
    (SinglePrecision(), CLASSES, None),
    (LinearSVC(dual=False), CLASSES, None),
    (LinearRegression(), X.a * 3 + X.b, None),
])
def test_columns_give_the_same_reply_as_objects(model: Any, y: Any, labels: Any, monkeypatch: Any) -> None:
    voter = Model(model.fit(X, y), X, y, labels=labels)
    columns = voter.predict_columns(TABLE)
    monkeypatch.setattr(voter, "as_columns", lambda *outputs: None)
    objects = voter.predict_columns(TABLE)
    assert isinstance(columns, VoteColumns) and columns.as_dicts() == objects
    assert [vote["trained"] for vote in objects] == [True] * 10 + [False] * 90
    replies = [columnar.encode(reply_columns(votes, voter.card["labels"])) for votes in (columns, objects)]
    assert replies[0] == replies[1]


def test_an_infinite_prediction_fails_only_its_row_and_needs_no_second_call() -> None:
    calls = []

    def model(rows: pd.DataFrame) -> Any:
        calls.append(len(rows))
        return rows.a.where(rows.a < 100, np.inf)

    voter = Model(model, X, X.a)
    calls.clear()
    votes = voter.predict([[0.5, 0.0, 0.0], [200.0, 0.0, 0.0]])
    assert [vote.get("prediction") for vote in votes] == [0.5, None] and "inf" in votes[1]["error"]
    assert calls == [2]


@pytest.mark.parametrize("distinct", [2, 20, 10_000])
def test_training_rows_are_those_with_a_known_hash(distinct: int) -> None:
    def table(rows: int) -> list[list[Any]]:
        numbers = random.integers(-2, distinct, (3, rows)).astype(float).tolist()
        return [*numbers, random.choice(["red", "blue"], rows).tolist()]

    known, new = table(300), table(1000)
    asked = [own[:20] + other for own, other in zip(known, new)]
    hashes = set(map(hash, zip(*known)))
    assert TrainingRows(known).find(asked) == [hash(row) in hashes for row in zip(*asked)]


def test_probabilities_that_are_none_fail_only_their_rows() -> None:
    class Picky(LogisticRegression):
        def predict_proba(self, rows: Any) -> Any:
            return None if (rows.a > 100).any() else super().predict_proba(rows)

    votes = Model(Picky().fit(X, CLASSES), X, CLASSES).predict([[0.5, 0.0, 0.0], [200.0, 0.0, 0.0]])
    assert len(votes[0]["probabilities"]) == 3 and "error" in votes[1]
