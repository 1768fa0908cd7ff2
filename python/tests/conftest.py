"""Fixtures for all tests. They use the installed package, or PYTHONPATH=python with the binary in CAUCUS_BIN."""

import contextlib
import pathlib
from collections.abc import Callable, Iterator
from typing import Any

import pytest

import caucus


@pytest.fixture
def share(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[..., caucus.Node]]:
    """caucus.share in a temporary directory, on a free port. The nodes close with the test.

    It fits no clones unless the test passes held_out=None.
    """
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("CAUCUS_STATE_DIR", str(tmp_path / "state"))
    monkeypatch.setenv("CAUCUS_LISTEN", "127.0.0.1:0")
    monkeypatch.setenv("CAUCUS_NEARBY", "false")
    monkeypatch.setenv("OMP_NUM_THREADS", "1")
    with contextlib.ExitStack() as nodes:

        def start(*args: Any, **settings: Any) -> caucus.Node:
            settings.setdefault("held_out", False)
            return nodes.enter_context(caucus.share(*args, **settings))

        yield start
