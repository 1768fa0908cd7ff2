"""Runs each script in python/testdata in its own process, as a notebook would run."""

import os
import pathlib
import socket
import subprocess
import sys
import time
import urllib.parse

import pytest

import caucus
from caucus._child import program

TESTDATA = pathlib.Path(__file__).resolve().parents[1] / "testdata"
NOTEBOOK = TESTDATA / "notebook.py"
SCRIPTS = sorted(set(TESTDATA.glob("*.py")) - {NOTEBOOK})


@pytest.fixture
def environment(tmp_path: pathlib.Path) -> dict[str, str]:
    """Gives a script the package and the binary under test, and a state directory of its own."""
    binary = pathlib.Path(program()).resolve()
    commands = tmp_path / "bin"
    commands.mkdir()
    (commands / "caucus").symlink_to(binary)
    packages = pathlib.Path(caucus.__file__).resolve().parents[1]
    return {
        **os.environ,
        "PATH": str(commands),
        "PYTHONPATH": os.pathsep.join([str(TESTDATA / "startup"), str(packages)]),
        "CAUCUS_BIN": str(binary),
        "CAUCUS_STATE_DIR": str(tmp_path),
        "CAUCUS_LISTEN": "127.0.0.1:0",
        "CAUCUS_NEARBY": "false",
        "OMP_NUM_THREADS": "1",  # idle worker threads take CPU time, too
        "OPENBLAS_NUM_THREADS": "1",
    }


@pytest.mark.parametrize("script", SCRIPTS, ids=lambda script: script.stem)
def test_script(script: pathlib.Path, environment: dict[str, str], tmp_path: pathlib.Path) -> None:
    status = subprocess.call([sys.executable, script], cwd=tmp_path, env=environment, timeout=1800)
    if status != 0:
        pytest.fail(f"{script.name} exited with status {status}", pytrace=False)


def test_nodes_stop_when_the_notebook_is_killed(environment: dict[str, str], tmp_path: pathlib.Path) -> None:
    command = [sys.executable, "-W", "error::UserWarning", str(NOTEBOOK)]
    with subprocess.Popen(
        command, cwd=tmp_path, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as notebook:
        try:
            assert notebook.stdout
            url = next((line.split()[-1] for line in notebook.stdout if "waiting at " in line), None)
            if not url:
                pytest.fail("notebook.py ended early", pytrace=False)
            assert is_listening(url)
        finally:
            notebook.kill()

    deadline = time.monotonic() + 60
    while is_listening(url):
        assert time.monotonic() < deadline, "the node outlives its notebook"
        time.sleep(0.05)


def is_listening(url: str) -> bool:
    with socket.socket() as connection:
        return connection.connect_ex(("127.0.0.1", urllib.parse.urlsplit(url).port)) == 0
