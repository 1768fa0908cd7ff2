"""A node or a binary that is too old gets no row."""

import contextlib
import http.server
import json
import pathlib
import pickle
import sys
import threading
from collections.abc import Iterator
from typing import Any

import pytest

import caucus
from caucus._version import MIN_VERSION

ROWS, CLASSES = [[i] for i in range(20)], [0] * 10 + [1] * 10
TOO_OLD = f"Caucus 0.11.0, but this package needs {MIN_VERSION} or later"


class Handler(http.server.BaseHTTPRequestHandler):
    """Replies to everything with a card, and records the request."""

    server: Any

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests.append(f"{self.command} {self.path}")
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"name": "ana", "version": self.server.version}).encode())

    do_POST = do_PATCH = do_GET


@pytest.fixture
def stand_in() -> Iterator[Any]:
    server: Any = http.server.HTTPServer(("127.0.0.1", 0), Handler)
    server.requests = []
    server.version = "0.11.0"
    server.url = f"http://127.0.0.1:{server.server_port}"
    threading.Thread(target=server.serve_forever, args=[0.01]).start()
    with server:
        yield server
        server.shutdown()


def test_an_old_node_gets_no_row(stand_in: Any) -> None:
    node = caucus.Node(stand_in.url)
    for call in (
        lambda: caucus.Classifier(node, here=True).predict(ROWS),
        lambda: caucus.Regressor(stand_in.url).predict(ROWS),
        lambda: caucus.Classifier(node).explain(ROWS),
        lambda: node.evaluate(ROWS, CLASSES),
        lambda: node.ask("/consensus", {"features": [1]}),
        lambda: node.set(here=True),
    ):
        with pytest.raises(RuntimeError, match=TOO_OLD + ". Its owner must upgrade"):
            call()
    assert set(stand_in.requests) == {"GET /card"}


def test_the_owner_learns_how_to_restart(stand_in: Any) -> None:
    commands = f"caucus stop 127.0.0.1:{stand_in.server_port}.*the same CAUCUS_ variables"
    with pytest.raises(RuntimeError, match=commands):
        caucus.Node(stand_in.url, "secret").members


@pytest.mark.parametrize("version", ["", "(devel)", "0.9.0", "0.11.0+g1a2b3c4", MIN_VERSION + "+g1a2b3c4", "1.0.0"])
def test_the_version_is_checked_once(stand_in: Any, version: str) -> None:
    stand_in.version = version
    node = caucus.Node(stand_in.url)
    with contextlib.suppress(RuntimeError):
        node.ask("/card")
        node.ask("/consensus", {"features": [1]})
    is_accepted = version.startswith((MIN_VERSION, "1."))
    assert stand_in.requests == ["GET /card"] + ["POST /consensus"] * is_accepted


def test_an_unpickled_node_is_checked_again(stand_in: Any) -> None:
    stand_in.version = MIN_VERSION
    node = caucus.Node(stand_in.url)
    node.ask("/card")
    stand_in.version = "0.11.0"
    with pytest.raises(RuntimeError, match=TOO_OLD):
        pickle.loads(pickle.dumps(node)).ask("/consensus", {"features": [1]})


@pytest.mark.skipif(sys.platform == "win32", reason="the stand-in is a shell script")
def test_an_old_binary_starts_no_node(share: Any, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    binary = tmp_path / "old"
    binary.write_text('#!/bin/sh\necho "$1" >> commands\necho caucus 0.11.0 go1.26.0 linux/amd64\n')
    binary.chmod(0o700)
    monkeypatch.setenv("CAUCUS_BIN", str(binary))
    with pytest.raises(RuntimeError, match=TOO_OLD + ".*CAUCUS_BIN"):
        share(lambda rows: [int(row[0] > 9) for row in rows], ROWS, CLASSES)
    with pytest.raises(RuntimeError, match=TOO_OLD):
        caucus.load(pathlib.Path(__file__).resolve().parents[1] / "testdata" / "logistic.onnx")
    assert set((tmp_path / "commands").read_text().split()) == {"version"}
