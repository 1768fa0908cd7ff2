"""Runs the program caucus as a child, which ends with this Python (see cmd/caucus/agent/child.go)."""

import contextlib
import functools
import itertools
import json
import os
import selectors
import shutil
import subprocess
import sysconfig
import tempfile
import threading
from collections.abc import Iterable
from typing import Any

from ._advice import in_python
from ._version import check_binary


class Child:
    """A running "caucus serve"."""

    def __init__(self, flags: list[str], environment: dict[str, str] | None = None) -> None:
        _check_version(program())  # before a node joins its team, or gets the training rows
        self.writing = threading.Lock()
        self.log = tempfile.TemporaryFile("w+", encoding="utf-8")
        self.process: Any = subprocess.Popen(
            [program(), "serve", "--child", *flags],
            env=environment,
            stdin=subprocess.PIPE,  # the node stops when nobody holds the other end
            stdout=subprocess.PIPE,
            stderr=self.log,
            start_new_session=True,  # so that interrupting a cell does not stop it
            creationflags=getattr(subprocess, "CREATE_NO_WINDOW", 0),
        )
        if self.process.stdin and hasattr(os, "register_at_fork"):  # worker processes must not hold that end
            os.register_at_fork(after_in_child=self.process.stdin.close)

    def started(self, *lines: Any, more: Iterable[Any] = ()) -> Any:
        """Send what the flags announce, and return what the node says when it has joined."""
        with contextlib.suppress(OSError):  # it has ended already: its log says why
            self.process.stdin.writelines(json.dumps(line).encode() + b"\n" for line in itertools.chain(lines, more))
            self.process.stdin.flush()
        said = self.process.stdout.readline()
        if not said:
            self.process.wait()
            self.log.seek(0)
            raise RuntimeError(sentence(self.log.read()))
        return json.loads(said)

    def send(self, line: Any) -> None:
        """Send one more line, from any thread. It has no buffer, which a new process would inherit."""
        rest = memoryview(json.dumps(line).encode() + b"\n")
        with self.writing, contextlib.suppress(OSError, ValueError):  # the node has ended
            while rest:
                try:
                    rest = rest[os.write(self.process.stdin.fileno(), rest) :]
                except BlockingIOError:  # gevent makes the pipe non-blocking
                    with selectors.DefaultSelector() as selector:
                        selector.register(self.process.stdin, selectors.EVENT_WRITE)
                        selector.select()

    def close(self) -> None:
        with self.writing, contextlib.suppress(OSError):  # it may have ended
            self.process.stdin.close()
        self.process.wait()
        self.process.stdout.close()
        self.log.close()


def program() -> str:
    """Return the path of the program that runs the nodes. pip installs it as the command caucus."""
    own = [sysconfig.get_path("scripts"), sysconfig.get_path("scripts", sysconfig.get_preferred_scheme("user"))]
    in_target = os.path.join(os.path.dirname(os.path.dirname(__file__)), "bin")  # after pip install --target
    path = os.pathsep.join([in_target, *own, os.environ.get("PATH", "")])
    found = os.environ.get("CAUCUS_BIN") or shutil.which("caucus", path=path)
    if not found:
        raise RuntimeError("the caucus binary is missing: install the wheel for your platform, or set CAUCUS_BIN")
    return found


@functools.cache
def _check_version(path: str) -> None:
    no_window = getattr(subprocess, "CREATE_NO_WINDOW", 0)
    done = subprocess.run([path, "version"], stdin=subprocess.DEVNULL, capture_output=True, creationflags=no_window)
    words = done.stdout.decode(errors="replace").split()  # caucus 0.12.0 go1.27.0 linux/amd64
    check_binary(path, words[1] if len(words) > 1 else "")


def sentence(log: str) -> str:
    """Return the sentence with which the program ended."""
    return in_python(log.rpartition("Error: ")[2].partition("\nSee: ")[0].strip())
