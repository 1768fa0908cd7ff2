"""Pickles, reprs and tracebacks contain neither the password nor the join link."""

import copy
import io
import pathlib
import pickle
import subprocess
import sys
import traceback
from typing import Any

import joblib
import pytest
from sklearn.base import clone
from sklearn.model_selection import cross_val_predict
from sklearn.pipeline import make_pipeline
from sklearn.tree import DecisionTreeClassifier
from sklearn.utils import estimator_html_repr

import caucus
from caucus import _secrets
from caucus._child import program

pytestmark = pytest.mark.filterwarnings("ignore:The members were trained")

X = [[float(i)] for i in range(40)]
Y = ["low"] * 20 + ["high"] * 20
MODEL = DecisionTreeClassifier().fit(X, Y)


@pytest.fixture
def node(share: Any) -> Any:
    """A node that gives a guest no prediction."""
    return share(MODEL, X, Y, name="ana", members_only=True)


@pytest.fixture
def remote(node: caucus.Node, monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> caucus.Node:
    """The same node, as seen from a machine that lacks its state directory."""
    monkeypatch.setenv("CAUCUS_STATE_DIR", str(tmp_path / "elsewhere"))
    return caucus.Node(node.url, node.password)


def published(value: Any) -> Any:
    """Return a value as another process would unpickle it."""
    data = pickle.dumps(value)
    _secrets._pickled.clear()
    return pickle.loads(data)


def assert_no_secret(node: caucus.Node, text: str) -> None:
    assert node.password not in text
    assert node.join_link.partition("#join=")[2][:20] not in text


def test_nothing_that_is_saved_has_a_secret(node: caucus.Node) -> None:
    fitted = caucus.Classifier(node).fit(X, Y)
    estimators = [fitted, clone(fitted), published(fitted).fit(X, Y), caucus.Classifier().fit(X, Y)]
    estimators += [caucus.Regressor(given) for given in (node, node.page, node.join_link)]
    for value in [node, caucus.Node(node.page), node.members, node.evaluate(), *estimators]:
        file = io.BytesIO()
        joblib.dump(value, file)
        pickles = [pickle.dumps(value, protocol) for protocol in range(pickle.HIGHEST_PROTOCOL + 1)]
        assert_no_secret(node, repr([value, file.getvalue(), pickles, getattr(value, "_repr_html_", str)()]))
    for estimator in estimators:
        assert_no_secret(node, estimator_html_repr(make_pipeline(estimator)))


def test_tracebacks_have_no_secret(node: caucus.Node, share: Any) -> None:
    for fail in [
        lambda: node.ask("/no-such-route"),
        lambda: caucus.Node(node.url, node.password + "\nx").members,
        lambda: caucus.Classifier(node.join_link).predict(X),
        lambda: caucus.Regressor(node.page).predict(X),
        lambda: caucus.table(node.join_link),
        lambda: share(MODEL, X, Y, join=node.page),
        lambda: share(MODEL, X, Y, join=node.join_link[:-1]),
        lambda: share(MODEL, X, Y, join=node.join_link, no_such_flag=1),
    ]:
        with pytest.raises((RuntimeError, ValueError)) as failure:
            fail()
        shown = traceback.TracebackException.from_exception(failure.value, capture_locals=True)
        shown.stack[:] = [frame for frame in shown.stack if pathlib.Path(frame.filename).parent.name != "tests"]
        assert_no_secret(node, "".join(shown.format()))


def test_a_pickle_finds_its_node_after_a_rotation_and_a_restart(node: caucus.Node, share: Any) -> None:
    team = published(published(caucus.Classifier(node)))
    subprocess.run([program(), "invite", "--rotate-password"], check=True, capture_output=True)
    node.close()
    share(MODEL, X, Y, name="bo", listen=node.url.replace("http://localhost", "127.0.0.1"))
    with pytest.raises(RuntimeError, match="Start the node"):
        team.predict(X)
    restarted = share(MODEL, X, Y, name="ana")
    assert list(team.predict(X)) == Y
    assert team.node.page == restarted.page


def test_a_pickle_is_never_a_guest(share: Any, monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    node = share(MODEL, X, Y)
    monkeypatch.setenv("CAUCUS_STATE_DIR", str(tmp_path / "elsewhere"))
    assert list(published(caucus.Classifier(caucus.Node(node.url))).predict(X)) == Y  # unless it was one
    team = clone(published(caucus.Classifier(node)))
    with pytest.raises(RuntimeError, match="node.password.*CAUCUS_PASSWORD"):
        team.predict(X)
    monkeypatch.setenv("CAUCUS_PASSWORD", "wrong")
    with pytest.raises(RuntimeError, match="CAUCUS_PASSWORD is not"):
        team.predict(X)
    team.node.password = "wrong"
    with pytest.raises(RuntimeError, match="needs the password"):
        team.predict(X)
    team.node.password = node.password
    assert list(team.predict(X)) == Y
    monkeypatch.setenv("CAUCUS_PASSWORD", node.password)
    assert list(published(team).predict(X)) == Y


def test_copies_and_old_pickles_keep_the_password(remote: caucus.Node) -> None:
    team = caucus.Classifier(remote)
    old = pickle.loads(f"ccaucus._node\nNode\n(V{remote.url}\nV{remote.password}\nVana\n(dtR.".encode())
    for same in clone(team), copy.deepcopy(team), caucus.Classifier(copy.copy(remote)), caucus.Classifier(old):
        _secrets._pickled.clear()
        assert list(same.predict(X)) == Y
    assert list(pickle.loads(pickle.dumps(team)).predict(X)) == Y
    assert_no_secret(remote, repr(pickle.dumps(old)))


@pytest.mark.parametrize("backend", ["loky", "multiprocessing"])
def test_n_jobs_with_a_remote_node(remote: caucus.Node, backend: str) -> None:
    with joblib.parallel_backend(backend):
        assert list(cross_val_predict(caucus.Classifier(remote), X, Y, cv=2, n_jobs=2)) == Y
        assert_no_secret(remote, repr(joblib.Parallel(2)([joblib.delayed(pickle.dumps)(remote)])))


def test_a_spawned_process_gets_the_password(remote: caucus.Node) -> None:
    script = """
import multiprocessing, pickle, caucus
team = pickle.loads(pickle.dumps(caucus.Classifier(input())))
with multiprocessing.get_context("spawn").Pool(1) as pool:
    assert pool.apply(team.predict, [[[1]]]) == ["low"]
"""
    subprocess.run([sys.executable, "-c", script], input=remote.page, text=True, check=True)
