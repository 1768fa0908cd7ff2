"""Starts servers on the loopback interface, and talks to them."""
import contextlib
import json
import os
import signal
import socket
import subprocess
import time
import urllib.request
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

TIMEOUT = 300  # seconds; enough for a busy machine
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


def environment(home: Path) -> dict[str, str]:
    """Return the environment of a process that must not touch the user's own nodes."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("CAUCUS_")}
    return {**inherited, "HOME": str(home), "CAUCUS_STATE_DIR": str(home / "state"), "CAUCUS_BIN": binary()}


def binary() -> str:
    return os.environ["CAUCUS_BIN"]


def wait_for(condition: Callable[[], bool], what: str) -> None:
    deadline = time.monotonic() + TIMEOUT
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {TIMEOUT} s for {what}")
        time.sleep(0.2)


@dataclass(frozen=True)
class Server:
    pid: int
    port: int
    password: str = ""

    def call(self, path: str, body: Any = None) -> Any:
        """GET path, or POST body to it, and return the decoded response."""
        data = None if body is None else json.dumps(body).encode()
        headers = {"Content-Type": "application/json", "Authorization": f"Bearer {self.password}"}
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}{path}", data, headers)
        with DIRECT.open(request, timeout=TIMEOUT) as response:
            return json.loads(response.read() or "null")


@contextlib.contextmanager
def serve(command: list[str], home: Path, port: int, ready_path: str) -> Iterator[Server]:
    """Run command in home. Enter when ready_path responds, and kill its process group on exit."""
    log = home / f"{port}.log"
    with log.open("w") as output:
        process = subprocess.Popen(command, cwd=home, env=environment(home), stdin=subprocess.DEVNULL,
                                   stdout=output, stderr=output, process_group=0)

    def ready() -> bool:
        if process.poll() is not None:
            raise RuntimeError(f"{' '.join(command)} exited:\n{log.read_text()}")
        try:
            DIRECT.open(f"http://127.0.0.1:{port}{ready_path}", timeout=TIMEOUT).close()
        except OSError:
            return False
        return True

    try:
        wait_for(ready, " ".join(command))
        yield Server(process.pid, port)
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


@contextlib.contextmanager
def node(home: Path, name: str, *flags: str) -> Iterator[Server]:
    """Run caucus serve. Nodes with the same home may join each other by address."""
    port = free_port()
    command = [binary(), "serve", "--name", name, "--listen", f"127.0.0.1:{port}", "--nearby=false", *flags]
    with serve(command, home, port, "/readyz") as server:
        invite = [binary(), "invite", "--password", "--node", f"127.0.0.1:{port}"]
        yield Server(server.pid, port, subprocess.check_output(invite, env=environment(home), text=True).strip())
