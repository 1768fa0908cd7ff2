"""Answers the node's requests to a shared model. The protocol is drawn in node/model/bridge/bridge.go.

One thread reads all connections and calls the model. So calls never overlap, and a thread-local setting lasts.
"""

import json
import logging
import re
import selectors
import socket
import threading
from collections.abc import Callable
from typing import Any

from . import _columnar as columnar
from ._votes import reply_columns

BRIDGE_VERSION = 1
MAX_CONNECTIONS = 400  # select takes 512 on Windows
MAX_HEAD = 64 << 10
MAX_BODY = 512 << 20
READ_SIZE = 256 << 10
SEND_TIMEOUT = 60.0  # seconds
POLL_INTERVAL = 0.5  # seconds until the thread notices close
CONTENT_LENGTH = re.compile(rb"\r\ncontent-length: *(\d+)", re.IGNORECASE)


class Server:
    """Serves a Model or a PictureModel on a loopback port, until it is closed."""

    def __init__(self, voter: Any, apply_settings: Callable[[], None]) -> None:
        self._voter = voter
        self._apply_settings = apply_settings
        self._is_closed = False
        self._listener = socket.create_server(("127.0.0.1", 0), backlog=MAX_CONNECTIONS)
        self._listener.setblocking(False)
        self._selector = selectors.DefaultSelector()
        self._selector.register(self._listener, selectors.EVENT_READ)
        self.url = f"http://127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._serve, name="caucus", daemon=True).start()

    def close(self) -> None:
        """Stop, without waiting for a call of the model that is running."""
        self._is_closed = True

    def _serve(self) -> None:
        while not self._is_closed:
            for key, _ in self._selector.select(POLL_INTERVAL):
                if key.fileobj is self._listener:
                    self._accept()
                elif not self._is_closed:
                    self._read(key.fileobj, key.data)
        for key in list(self._selector.get_map().values()):
            self._drop(key.fileobj)
        self._selector.close()

    def _accept(self) -> None:
        try:
            connection, _ = self._listener.accept()
        except OSError:  # the client has gone again
            return
        self._selector.register(connection, selectors.EVENT_READ, bytearray())
        if len(self._selector.get_map()) > MAX_CONNECTIONS:
            self._drop(connection)

    def _drop(self, connection: Any) -> None:
        self._selector.unregister(connection)
        connection.close()

    def _read(self, connection: Any, received: bytearray) -> None:
        """Read what has arrived, and reply if that completes a request."""
        try:
            _receive(connection, received)
            if request := _take_request(received):
                status, body = self._reply(*request)
                connection.settimeout(SEND_TIMEOUT)
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, True)
                connection.sendall(b"HTTP/1.1 %b\r\nContent-Length: %d\r\n\r\n%b" % (status, len(body), body))
        except OSError:  # the node has closed the connection
            self._drop(connection)
        except BaseException:  # an invalid request, or a model that calls sys.exit
            logging.getLogger("caucus").exception("The shared model could not reply to a request.")
            self._drop(connection)

    def _reply(self, route: bytes, body: bytes) -> tuple[bytes, bytes]:
        """Return the status and the body of the response."""
        voter = self._voter
        has_columns = hasattr(voter, "predict_columns")
        self._apply_settings()
        if route == b"POST /columns" and has_columns:
            votes = voter.predict_columns(columnar.decode(body)[0])
            return b"200 OK", columnar.encode(reply_columns(votes, voter.card["labels"]))
        if route == b"POST /predict":
            return b"200 OK", json.dumps({"predictions": voter.predict(json.loads(body)["instances"])}).encode()
        if route == b"GET /card":
            return b"200 OK", json.dumps({**voter.card, "bridge": BRIDGE_VERSION if has_columns else 0}).encode()
        return b"404 Not Found", b""


def _receive(connection: socket.socket, received: bytearray) -> None:
    """Append all that has arrived. It raises if the client has closed the connection, even after a whole request."""
    connection.setblocking(False)
    while len(received) <= MAX_HEAD + MAX_BODY:
        try:
            part = connection.recv(READ_SIZE)
        except BlockingIOError:
            return
        if not part:
            raise ConnectionError("the client has gone")
        received += part
    raise ValueError("the request is too large")


def _take_request(received: bytearray) -> tuple[bytes, bytes] | None:
    """Remove a complete request, and return its method and path, and its body. Return None if more must arrive."""
    head_size = received.find(b"\r\n\r\n", 0, MAX_HEAD)
    if head_size < 0:
        if len(received) >= MAX_HEAD:
            raise ValueError("the request's header is too large")
        return None
    head = bytes(received[:head_size])
    length = CONTENT_LENGTH.search(head)
    start = head_size + len(b"\r\n\r\n")
    end = start + (int(length[1]) if length else 0)
    if len(received) < end:
        return None
    body = bytes(received[start:end])
    del received[:end]
    return head.partition(b" HTTP/")[0], body
