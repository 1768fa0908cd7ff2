"""Runs each folder of examples/ as its README says, with real apps and nodes.

The commands change in two ways: they get free ports, and the notebook's cells run as a script instead of in Jupyter.
"""

import contextlib
import json
import os
import pathlib
import re
import runpy
import shlex
import shutil
import socket
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator

import numpy as np
import pandas as pd
import pytest

import caucus
from caucus._child import program

ROOT = pathlib.Path(__file__).resolve().parents[2]
EXAMPLES = ROOT / "examples"
PORT = re.compile(r"\b[56]00[1-3]\b")
TIMEOUT = 300  # seconds; enough for a busy machine


def commands_of(readme: str) -> Iterator[str]:
    """Yield the lines of the sh blocks, and those after a $ in the console blocks."""
    for kind, block in re.findall(r"```(sh|console)\n(.*?)```", readme, re.DOTALL):
        yield from re.findall(r"^(.+)" if kind == "sh" else r"^\$ (.+)", block, re.MULTILINE)


def with_free_ports(text: str) -> str:
    with contextlib.ExitStack() as held:  # until all are chosen, so that they differ
        sockets = {port: held.enter_context(socket.create_server(("", 0))) for port in set(PORT.findall(text))}
        return PORT.sub(lambda port: str(sockets[port[0]].getsockname()[1]), text)


def run(*words: str | pathlib.Path) -> str:
    return subprocess.run(words, stdout=subprocess.PIPE, text=True, check=True, timeout=TIMEOUT).stdout


def is_ready(words: list[str]) -> bool:
    """Return whether the app or node that this command has started can predict."""
    try:
        if words[0] == "flask":
            socket.create_connection(("127.0.0.1", int(words[-1]))).close()
        else:
            url = run("caucus", "invite", "--page", "--node", words[words.index("--name") + 1]).partition("/#")[0]
            urllib.request.urlopen(url + "/readyz", timeout=TIMEOUT).close()
    except (OSError, subprocess.CalledProcessError):
        return False
    return True


def start(words: list[str], servers: contextlib.ExitStack) -> None:
    """Start a command that keeps its terminal, and wait until it is ready."""
    server = servers.enter_context(subprocess.Popen(words, stdin=subprocess.DEVNULL))
    servers.callback(server.terminate)
    deadline = time.monotonic() + TIMEOUT
    while not is_ready(words):
        assert server.poll() is None and time.monotonic() < deadline, f"{shlex.join(words)} did not start"
        time.sleep(0.1)


Outputs = dict[str, list[str]]


@pytest.fixture
def follow_readme(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[[str], Outputs]]:
    """Runs an example in a copy of its folder, and returns the outputs by command, such as "curl" or "evaluate"."""
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin" / "caucus").symlink_to(pathlib.Path(program()).resolve())
    path = [str(tmp_path / "bin"), os.path.dirname(sys.executable), os.environ["PATH"]]
    monkeypatch.setenv("PATH", os.pathsep.join(path))
    monkeypatch.setenv("PYTHONPATH", str(pathlib.Path(caucus.__file__).resolve().parents[1]))
    monkeypatch.setenv("CAUCUS_BIN", str(tmp_path / "bin" / "caucus"))
    monkeypatch.setenv("CAUCUS_STATE_DIR", str(tmp_path / "state"))
    monkeypatch.setenv("CAUCUS_LISTEN", "127.0.0.1:0")
    monkeypatch.setenv("CAUCUS_NEARBY", "false")
    monkeypatch.setenv("OMP_NUM_THREADS", "1")
    monkeypatch.setenv("no_proxy", "*")

    def follow(example: str) -> Outputs:
        leftovers = shutil.ignore_patterns("*.csv", "*.caucus", "balances.json")
        monkeypatch.chdir(shutil.copytree(EXAMPLES / example, tmp_path / example, ignore=leftovers))
        outputs: Outputs = {}
        for command in commands_of(with_free_ports(pathlib.Path("README.md").read_text("utf-8"))):
            print("$", command, flush=True)
            words = shlex.split(command)
            name = words[1] if words[0] == "caucus" else words[0]
            if name in ("flask", "serve"):
                start(words, servers)
                continue
            if name == "jupyter":
                code = run("python", ROOT / "python" / "tools" / "notebook_code.py", words[-1])
                words = ["python", "-W", "error::UserWarning", "-c", code]
            outputs.setdefault(name, []).append(run(*words))
            print(outputs[name][-1], flush=True)
        return outputs

    with contextlib.ExitStack() as servers:
        yield follow


def test_every_example_is_listed_and_tested() -> None:
    folders = {path.parent.name for path in EXAMPLES.glob("*/README.md")}
    assert folders == set(re.findall(r"\]\(([\w-]+)/README\.md\)", (EXAMPLES / "README.md").read_text("utf-8")))
    assert all("test_" + folder.replace("-", "_") in globals() for folder in folders)


def test_flask_apps(follow_readme: Callable[[str], Outputs]) -> None:
    outputs = follow_readme("flask-apps")
    app, ensemble = map(json.loads, outputs["curl"])
    votes = {vote["name"]: vote.get("label") for vote in ensemble["votes"]}
    assert app == {"prediction": 2}
    assert outputs["aggregate"] == ["Consensus Prediction: 1\n"]
    assert (ensemble["prediction"], ensemble["label"]) == (1, "versicolor")
    assert votes == {"knn": "virginica", "forest": "versicolor", "svm": "versicolor"}
    assert outputs["consensus"] == ["versicolor\n"]


def test_staking(follow_readme: Callable[[str], Outputs]) -> None:
    outputs = follow_readme("staking")
    models = runpy.run_path("apps.py")["models"]
    test, saved = pd.read_csv("test.csv"), pd.read_csv("votes.csv")
    votes = {name: model.predict(test.drop(columns="target").to_numpy()) for name, model in models.items()}
    wrong = {name: (predicted != test["target"]).sum() for name, predicted in votes.items()}
    for name, count in wrong.items():
        assert re.search(rf"/{name} +{1 - count / len(test):.0%}", outputs["aggregate"][0])
    assert list(saved["prediction"]) == [np.bincount(row, [98, 98, 48]).argmax() for row in zip(*votes.values())]

    balances = json.loads(pathlib.Path("balances.json").read_text())
    assert balances == pytest.approx({name: 1000 * 0.9**count for name, count in wrong.items()})
    assert re.search(r"^bad .* weight +\d%$", outputs["python"][0], re.MULTILINE)


def test_competition(follow_readme: Callable[[str], Outputs]) -> None:
    printed = follow_readme("competition")["jupyter"][0]
    errors = {name: float(mae) for name, mae in re.findall(r"^([a-z ]+?) +MAE ([\d.]+)$", printed, re.MULTILINE)}
    submission, truth = pd.read_csv("submission.csv"), pd.read_csv("truth.csv")
    assert list(submission.columns) == ["id", "price"] and submission["id"].equals(truth["id"])
    assert (submission["price"] - truth["price"]).abs().mean(skipna=False) == pytest.approx(errors["submission"], 0.01)
    assert errors["submission"] < 0.8 * errors["plain mean"]
    assert errors["submission"] < min(errors["ana"], errors["bo"], errors["cy"])


def test_the_notebook_has_no_stored_output() -> None:
    cells = json.loads((EXAMPLES / "competition" / "competition.ipynb").read_text("utf-8"))["cells"]
    assert not any(cell.get("outputs") or cell.get("execution_count") for cell in cells)


def test_multi_site(follow_readme: Callable[[str], Outputs]) -> None:
    outputs = follow_readme("multi-site")
    assert "hba1c" in outputs["privacy"][0] and "postcode" not in outputs["privacy"][0]
    assert all(site in outputs["evaluate"][0] for site in ("north", "south", "west"))

    rows = pd.read_csv("predictions.csv")
    accuracy = {name: (rows[name] == rows["readmitted"]).mean() for name in ("prediction", "north", "south", "west")}
    assert accuracy["prediction"] > accuracy["north"] + 0.02, accuracy
    assert not json.loads(run("caucus", "privacy", "--json"))["sent"]
