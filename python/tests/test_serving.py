"""How often a shared model is called, with which rows, and when its requests may be merged."""

import json
import socket
import threading
import urllib.parse
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd
import pytest
from sklearn.compose import make_column_transformer
from sklearn.ensemble import HistGradientBoostingClassifier, RandomForestClassifier
from sklearn.linear_model import LogisticRegression
from sklearn.model_selection import GridSearchCV
from sklearn.neighbors import KNeighborsClassifier
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer, StandardScaler
from sklearn.svm import SVC
from sklearn.tree import DecisionTreeClassifier
from sklearn.tree import DecisionTreeRegressor

import caucus
from caucus._library import argmax_of, is_row_wise
from caucus._model import Model
from caucus._server import Server

Share = Callable[..., caucus.Node]

X = pd.DataFrame(np.random.default_rng(0).normal(size=(120, 3)), columns=["a", "b", "c"])
y = pd.Series(np.select([X.a > 0.5, X.b > 0], ["x", "y"], "z"), name="kind")
plain = LogisticRegression().fit(X, y)


class Subclass(LogisticRegression):
    pass


def centred(rows: pd.DataFrame) -> pd.DataFrame:
    return rows - rows.mean()


@pytest.mark.parametrize(("model", "expected"), [
    pytest.param(RandomForestClassifier(3), True, id="a known class"),
    pytest.param(make_pipeline(StandardScaler(), SVC()), True, id="a pipeline of known steps"),
    pytest.param(make_pipeline(make_column_transformer((StandardScaler(), ["a"]), remainder="passthrough"), SVC()),
                 True, id="known steps by column"),
    pytest.param(GridSearchCV(SVC(), {"C": [1]}, cv=2), True, id="a search over a known class"),
    pytest.param(Subclass(), False, id="not a subclass"),
    pytest.param(make_pipeline(FunctionTransformer(centred), SVC()), False, id="not with a function as a step"),
    pytest.param(make_pipeline(make_column_transformer((FunctionTransformer(centred), ["a"])), SVC()), False,
                 id="not with a function for one column"),
    pytest.param(SVC(kernel=lambda a, b: np.dot(a, b.T)), False, id="not with a function as a parameter"),
])
def test_known_to_be_row_wise(model: Any, expected: bool) -> None:
    assert is_row_wise(model.fit(X, y)) is expected


@pytest.mark.parametrize("model", [
    RandomForestClassifier(2, random_state=0),  # it has ties
    HistGradientBoostingClassifier(max_iter=3),
    DecisionTreeClassifier(),
    make_pipeline(StandardScaler(), LogisticRegression()),
], ids=lambda model: type(model).__name__)
def test_predict_is_derived_from_predict_proba(model: Any) -> None:
    model.fit(X[:60], y[:60])
    assert argmax_of(model, model.predict_proba(X)) == model.predict(X).tolist()


def test_predict_of_boosters_is_derived_unless_their_objective_has_no_probabilities() -> None:
    from lightgbm import LGBMClassifier
    from xgboost import XGBClassifier

    for model in LGBMClassifier(n_estimators=3, verbose=-1), XGBClassifier(n_estimators=3):
        for target in (y == "x").astype(int), y.factorize()[0]:
            model.fit(X, target)
            assert argmax_of(model, model.predict_proba(X)) == model.predict(X).tolist()
    raw = XGBClassifier(n_estimators=3, objective="binary:logitraw").fit(X, y == "x")
    assert argmax_of(raw, raw.predict_proba(X)) is None


def test_predict_is_called_where_it_may_differ() -> None:
    patched = LogisticRegression().fit(X, y)
    patched.predict = lambda rows: np.full(len(rows), "x")
    for model in Subclass().fit(X, y), patched:
        assert argmax_of(model, model.predict_proba(X)) is None
    assert argmax_of(plain, np.array([[0.5, 0.5, 0]])) is None  # the scores behind a tie may differ


def test_a_known_model_is_called_once(share: Share, monkeypatch: pytest.MonkeyPatch) -> None:
    expected = plain.predict(X).tolist()
    monkeypatch.setattr(LogisticRegression, "predict", lambda self, rows: ["x"] * len(rows))
    node = share(plain, X, y)
    assert node.rowwise
    assert caucus.Classifier(node).predict(X).tolist() == expected


@pytest.mark.parametrize(("model", "declared", "expected"), [
    pytest.param(plain, False, False, id="False overrides the guess"),
    pytest.param(plain.predict_proba, None, False, id="a function is unknown"),
    pytest.param(plain.predict_proba, True, True, id="True declares it"),
    pytest.param(lambda rows: np.random.dirichlet([1] * 3, 1).repeat(len(rows), 0), True, True, id="one draw per call"),
    pytest.param(lambda rows: np.random.dirichlet([1] * 3, len(rows)), True, True, id="chance disproves nothing"),
])
def test_the_declaration_decides(model: Any, declared: bool | None, expected: bool) -> None:
    assert Model(model, X, y, rowwise=declared).card["row_wise"] is expected


@pytest.mark.parametrize(("model", "prepare"), [
    pytest.param(lambda rows: plain.predict(centred(rows)), None, id="the model centres its rows"),
    pytest.param(lambda rows: plain.predict_proba(rows.fillna(rows.max()).fillna(0)), None, id="it imputes from them"),
    pytest.param(lambda rows: plain.predict_proba(centred(rows) + np.random.normal(0, 0.002, rows.shape)), None,
                 id="a little noise does not hide that"),
    pytest.param(plain, centred, id="prepare centres them"),
    pytest.param(plain, lambda rows: rows if len(rows) > 1 else rows.iloc[:, 1:], id="it loses a column for one row"),
    pytest.param(plain, lambda rows: rows * (len(rows) > 100), id="prepare needs all of X"),
])
def test_a_false_declaration_is_refused(model: Any, prepare: Any) -> None:
    with pytest.raises(ValueError, match=r"rowwise=True, but \d+ of \d+ checked rows"):
        caucus.share(model, X, y, prepare=prepare, rowwise=True)


def test_a_false_declaration_shows_in_a_rare_category() -> None:
    def prepare(rows: pd.DataFrame) -> pd.DataFrame:
        return rows.assign(plan=rows.plan.astype("category").cat.codes)

    rows = pd.DataFrame({"age": range(100), "plan": ["basic"] * 95 + ["gold"] * 5})
    price = 10.0 + 90 * (rows.plan == "gold").rename("price")
    with pytest.raises(ValueError, match="rowwise=True, but"):
        caucus.share(DecisionTreeRegressor().fit(prepare(rows).assign(age=0), price), rows, price,
                     prepare=prepare, rowwise=True)


def test_a_row_wise_prepare_gets_only_the_input_rows(share: Share) -> None:
    sizes = []

    def prepare(rows: pd.DataFrame) -> pd.DataFrame:
        sizes.append(len(rows))
        return rows.drop(columns="kind")

    team = caucus.Classifier(share(plain, X.assign(kind=y), y, prepare=prepare, rowwise=True))
    team.predict(X[:1])  # the node has evaluated itself by now
    sizes.clear()
    np.testing.assert_allclose(team.predict_proba(X[:3] + 1), plain.predict_proba(X[:3] + 1))
    assert sizes == [3]


@pytest.mark.parametrize("limit, declared, is_suggested", [(0, None, True), (0, False, False), (600, None, False)])
def test_rowwise_is_suggested_for_a_slow_prepare(
    limit: float, declared: bool | None, is_suggested: bool, monkeypatch: pytest.MonkeyPatch, capsys: Any
) -> None:
    monkeypatch.setattr("caucus._model.SLOW_PREPARE", limit)
    Model(plain, X, y, prepare=lambda rows: rows, rowwise=declared)
    assert ("add rowwise=True" in capsys.readouterr().out) is is_suggested


class Gate:
    """A voter that notes its calls, and finishes none before it is opened."""

    card: dict[str, Any] = {}

    def __init__(self) -> None:
        self.calls: list[tuple[Any, int]] = []
        self.entered, self.opened = threading.Event(), threading.Event()

    def predict(self, rows: list[Any]) -> list[Any]:
        self.calls.append((rows[0], threading.get_ident()))
        self.entered.set()
        assert self.opened.wait(60)
        if rows == ["exit"]:
            raise SystemExit
        return rows


def send(server: Server, row: Any, head: bytes = b"") -> socket.socket:
    body = json.dumps({"instances": [row]}).encode()
    connection = socket.create_connection(("127.0.0.1", urllib.parse.urlsplit(server.url).port), timeout=60)
    connection.sendall(head or b"POST /predict HTTP/1.1\r\nContent-Length: %d\r\n\r\n%b" % (len(body), body))
    return connection


def test_one_thread_skips_abandoned_requests_and_survives_bad_ones(caplog: pytest.LogCaptureFixture) -> None:
    voter = Gate()
    server = Server(voter, lambda: None)
    try:
        with send(server, "first"), send(server, None, head=b"POST /predict HTTP/1.1\r\nContent-Le"):
            assert voter.entered.wait(60)
            for number in range(50):
                send(server, number).close()
            voter.opened.set()
            for row, head in ("exit", b""), (None, b"POST /predict HTTP/1.1\r\n\r\n"):
                with send(server, row, head) as failing:
                    assert failing.recv(1000) == b""
            with send(server, "last") as last:
                assert last.recv(1000).endswith(b'{"predictions": ["last"]}')
    finally:
        server.close()
    assert [row for row, _ in voter.calls] == ["first", "exit", "last"]
    assert len({thread for _, thread in voter.calls}) == 1
    assert [record.exc_info and record.exc_info[0] for record in caplog.records] == [SystemExit, json.JSONDecodeError]


def test_a_model_that_changes_its_input_gives_its_own_predictions() -> None:
    shifted = X * 10 + 50
    model = make_pipeline(StandardScaler(copy=False), KNeighborsClassifier()).fit(shifted.copy(), y)
    votes = Model(model, shifted, y).predict(shifted.values.tolist())
    assert [vote["label"] for vote in votes] == model.predict(shifted.copy()).tolist()
    assert [vote["probabilities"] for vote in votes] == model.predict_proba(shifted.copy()).tolist()


def test_a_model_from_an_older_library_is_shared() -> None:
    model = LogisticRegression().fit(X, y)
    del model.warm_start
    assert Model(model, X, y).card["row_wise"] is False


def test_long_texts_reach_a_teammate_whatever_their_total_size(share: Share) -> None:
    def model(rows):
        return rows.text.str.startswith("good").astype(int).to_numpy()

    def texts(rows, words):
        return pd.DataFrame({"text": [("good " if i % 3 else "poor ") * words + str(i) for i in range(rows)]})

    table = texts(60, 5)
    ana = share(lambda rows: np.full(len(rows), 0), table, model(table), name="ana", held_out=False)
    share(model, table, model(table), name="bo", join=ana.join_link, held_out=False)
    for node, new in (ana, texts(5000, 1120)), (caucus.Node(ana.url), texts(300, 1000)):  # 28 MB, and 1.5 MB
        team = caucus.Classifier(node, quorum=2)
        assert len(team.predict(new)) == len(new)
        assert team.votes(new).bo.tolist() == model(new).tolist()


@pytest.mark.parametrize(("rowwise", "timeout"), [(True, None), (True, 60), (False, None)])
def test_only_a_row_wise_model_without_a_timeout_gets_large_calls(share: Share, rowwise, timeout) -> None:
    sizes = []

    def model(rows):
        sizes.append(len(rows))
        return (rows.a > 0).astype(int).to_numpy()

    table = pd.DataFrame(np.random.default_rng(0).normal(size=(40_003, 2)), columns=["a", "b"])
    expected = (table.a > 0).astype(int)
    node = share(model, table[:200], expected[:200], rowwise=rowwise, held_out=False)
    assert caucus.Classifier(node, timeout=timeout).predict(table[200:]).tolist() == expected[200:].tolist()
    assert (max(sizes) > 1000) == (rowwise and not timeout)


def test_a_guest_can_predict_a_wide_table(share: Share) -> None:
    wide = pd.DataFrame(np.random.default_rng(0).integers(2, size=(1000, 140))).add_prefix("c")
    model = DecisionTreeClassifier().fit(wide[:120], y)
    node = share(model, wide[:120], y, held_out=False)
    assert caucus.Classifier(node.url).predict(wide).tolist() == model.predict(wide).tolist()


@pytest.mark.parametrize("as_function", [False, True])
def test_a_model_for_tables_without_rows_asks_for_them(share, as_function):
    model = LogisticRegression().fit([[0], [1]], ["no", "yes"])
    with pytest.raises(ValueError, match="^pass the training rows as X"):
        share(model.predict if as_function else model)
