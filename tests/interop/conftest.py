"""Fixtures for `make interop`, which tests Caucus against real model servers, exporters and clients."""
import functools
import os
import signal
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from harness import HERE, Node, install, request

signal.signal(signal.SIGTERM, signal.default_int_handler)  # a cancelled run stops its servers, too


@pytest.fixture(scope="session")
def venv() -> Callable[..., Path]:
    """venv(NAME) returns a Python with the packages in requirements/NAME.txt."""
    return functools.cache(install)


@pytest.fixture(scope="session")
def binary(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The binary that CAUCUS_BIN names, or else a new build of this checkout."""
    if os.environ.get("CAUCUS_BIN"):
        return Path(os.environ["CAUCUS_BIN"]).resolve()
    path = tmp_path_factory.mktemp("bin") / "caucus"
    subprocess.run(["go", "build", "-o", path, "./cmd/caucus"], cwd=HERE.parents[1], check=True)
    return path


def is_healthy(node: Node) -> bool:
    return request(node.url + "/healthz")[0] == 200 and "#password=" in node.log()


@pytest.fixture
def node(binary: Path, tmp_path_factory: pytest.TempPathFactory, request: pytest.FixtureRequest) -> Callable[..., Node]:
    """node(FLAGS...) starts `caucus serve` on a free port. The node stops when the test ends."""
    def start(*flags: object) -> Node:
        started = Node(tmp_path_factory.mktemp("node"), binary, *flags)
        request.addfinalizer(started.stop)
        started.wait_for(lambda: is_healthy(started))
        return started

    return start
