"""An estimator from caucus.load is a value: it outlasts its file, its node and its process."""

import os
import pathlib
import pickle
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from sklearn.base import clone

import caucus
from caucus._pool import pool

FILE = pathlib.Path(__file__).resolve().parents[1] / "testdata" / "logistic.onnx"
ROWS = [[5.1, 3.5, 1.4, 0.2], [6.3, 3.3, 6, 2.5]]


@pytest.fixture(autouse=True)
def temp(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[pathlib.Path]:
    """The temporary directory, in which each running node has a folder."""
    folder = tmp_path / "temp"
    folder.mkdir()
    monkeypatch.setattr("tempfile.tempdir", str(folder))
    monkeypatch.setenv("TMPDIR", str(folder))
    yield folder
    for process in list(pool._running.values()):
        process._stop()


def works(model: Any) -> bool:
    return list(model.predict(ROWS)) == [0, 2]


def run(code: str, temp: pathlib.Path) -> str:
    """Return the output of a script, once its nodes have removed their folders."""
    start = f"import caucus, os, sys\nFILE, ROWS = {str(FILE)!r}, {ROWS}\n"
    output = subprocess.run([sys.executable, "-c", start + code], stdout=subprocess.PIPE, text=True, timeout=120).stdout
    deadline = time.monotonic() + 60
    while os.listdir(temp):
        assert time.monotonic() < deadline, list(temp.rglob("*"))
        time.sleep(0.05)
    return output


def test_a_pickle_needs_no_file_and_starts_its_node_at_first_use(tmp_path: pathlib.Path, temp: pathlib.Path) -> None:
    file = pathlib.Path(shutil.copy(FILE, tmp_path))
    saved = pickle.dumps(caucus.load(file, quorum=1))
    file.write_text("another model")
    model = clone(pickle.loads(saved))
    assert repr(model) == "caucus.Classifier(node=<caucus model file logistic.onnx>, quorum=1)"
    assert not os.listdir(temp)
    assert works(model)
    assert model.node.page.partition("=")[2].encode() not in pickle.dumps(model)
    with pytest.raises(RuntimeError, match="the quorum is 2"):
        model.set_params(quorum=2).predict(ROWS)
    with pytest.raises(RuntimeError, match=f"{file}: "):
        caucus.load(file)


def test_a_pickle_of_an_earlier_release_loads() -> None:
    saved = b"\x80\x02ccaucus._classifier\nClassifier\n)\x81}Vnode\nccaucus._load\nFileNode\nV%b\n\x85Rsb."
    assert works(pickle.loads(saved % str(FILE).encode("raw-unicode-escape")))


def test_the_tasks_of_a_worker_share_one_node(temp: pathlib.Path) -> None:
    saved = pickle.dumps(caucus.load(FILE))
    with ThreadPoolExecutor(8) as threads:
        passwords = set(threads.map(lambda _: pickle.loads(saved).node.password, range(16)))
    with pickle.loads(saved).node as node:
        assert passwords == {node.password}
    assert not os.listdir(temp)


def test_closing_or_changing_one_estimator_leaves_the_others_alone(temp: pathlib.Path) -> None:
    first, second = caucus.load(FILE), caucus.load(FILE)
    password = first.node.password
    assert first.node.set(for_="me")["for_"] == "me"
    first.node.close()
    clone(second).node.close()
    assert (second.node.password, second.node.set()["for_"]) == (password, "anyone")
    second.node.close()
    assert not os.listdir(temp)
    assert pickle.loads(pickle.dumps(first)).node.set()["for_"] == "me"


def test_a_node_that_dies_during_a_request_is_replaced(temp: pathlib.Path) -> None:
    model = caucus.load(FILE)
    process = model.node._process
    send = process.request
    process.request = lambda *request: process._child.process.kill() or send(*request)
    assert works(model)
    assert model.node._process is not process
    assert len(os.listdir(temp)) == 1


@pytest.mark.parametrize("first_to_exit", ["pid == 0", "pid > 0"], ids=["child", "parent"])
def test_either_side_of_a_fork_outlasts_the_other(temp: pathlib.Path, first_to_exit: str) -> None:
    assert run(f"""
model = caucus.load(FILE)
password = model.node.password
read, write = os.pipe()
pid = os.fork()
if {first_to_exit}:
    sys.exit()
os.close(write)
os.read(read, 1)
print(model.predict(ROWS), (model.node.password == password) == (pid > 0))
""", temp) == "[0, 2] True\n"


@pytest.mark.parametrize("patch", ["", "caucus._child.Child.started = die"], ids=["running", "starting"])
def test_a_killed_worker_leaves_nothing(temp: pathlib.Path, patch: str) -> None:
    assert run(f"""
def die(*_):
    print(len(os.listdir(os.environ["TMPDIR"])), flush=True)
    os.kill(os.getpid(), 9)
{patch}
die(caucus.load(FILE))
""", temp) == "1\n"


@pytest.mark.parametrize("first", ["", "import caucus"], ids=["patched first", "imported first"])
def test_greenlets_of_gevent_load_and_predict(first: str) -> None:
    code = f"""
{first}
import gevent.monkey
gevent.monkey.patch_all()
import caucus
jobs = [gevent.spawn(caucus.load, {str(FILE)!r}) for _ in range(2)]
print([job.get().predict({ROWS}) for job in jobs])
"""
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, timeout=60)
    assert (done.stdout, done.stderr) == ("[[0, 2], [0, 2]]\n", "")
