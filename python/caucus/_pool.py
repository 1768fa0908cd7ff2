"""Runs the nodes of loaded model files: one for each content, in each Python process."""

import contextlib
import os
import pathlib
import shutil
import subprocess
import tempfile
import threading
import weakref
from typing import Any

from ._advice import forget
from ._child import Child
from ._node import Node

# A worker of Dask or Spark unpickles its estimators for each task, and then drops them. So many of their nodes stay.
MAX_KEPT = 4
TEMPORARY_MARKER = "remove-this-folder-at-exit"  # see cmd/caucus/agent/child.go


class Process:
    """A hidden node that has one file, and no team. It stops when nothing refers to it.

    If either the node or Python is killed, the other removes its folder.
    """

    def __init__(self, path: str, content: bytes, settings: dict[str, Any]) -> None:
        self._parent = os.getpid()
        with contextlib.ExitStack() as cleanup:
            folder = pathlib.Path(tempfile.mkdtemp(prefix="caucus-"))
            cleanup.callback(shutil.rmtree, folder, ignore_errors=True)
            (folder / TEMPORARY_MARKER).touch()
            file = folder / ("model" + pathlib.Path(path).suffix)
            file.write_bytes(content)
            # A setting such as CAUCUS_JOIN is meant for other nodes.
            environment = {name: value for name, value in os.environ.items() if not name.startswith("CAUCUS_")}
            flags = [f"--model-file={file}", "--listen=127.0.0.1:0", "--nearby=false", "--for=anyone"]
            self._child = Child(flags, environment={**environment, "CAUCUS_STATE_DIR": str(folder)})
            cleanup.callback(self._child.close)
            try:
                self.node: Any = Node(self._child.started()["page"])
            except RuntimeError as e:
                raise RuntimeError(str(e).replace(str(file), path)) from None
            forget(self.node.url)
            if settings:
                self.node.set(**settings)
            self._stop = weakref.finalize(self, _clean_up, cleanup.pop_all(), self._parent)

    def request(self, *request: Any) -> bytes:
        return bytes(self.node._request(*request))

    def has_ended(self, within: float = 0) -> bool:
        """Return whether the node is gone within some seconds. After a fork it counts as gone: it is the parent's."""
        if self._parent != os.getpid():
            return True
        try:
            self._child.process.wait(within)
        except subprocess.TimeoutExpired:
            return False
        self._stop()
        return True


def _clean_up(cleanup: contextlib.ExitStack, parent: int) -> None:
    if parent == os.getpid():
        cleanup.close()


class Pool:
    """The running processes, by the content and settings of their node. It is safe for threads and forks."""

    def __init__(self) -> None:
        self._running: weakref.WeakValueDictionary[tuple[bytes, str], Process] = weakref.WeakValueDictionary()
        self._kept: list[Process] = []  # the latest first
        self._lock = lock = threading.RLock()  # gevent starts a node with os.fork, so the holder runs the hooks
        if hasattr(os, "register_at_fork"):  # a fork during a start would inherit the node's pipe, and a held lock
            os.register_at_fork(before=lock.acquire, after_in_parent=lock.release, after_in_child=lock.release)

    def get(self, path: str, content: bytes, settings: dict[str, Any], keep: bool) -> Process:
        """Return a running process. With keep, it may outlast its users."""
        key = content, repr(settings)
        with self._lock:
            process = self._running.get(key)
            if process is None or process.has_ended():
                process = self._running[key] = Process(path, content, settings)
            if keep:
                self._kept = [process, *(other for other in self._kept if other is not process)][:MAX_KEPT]
            return process

    def release(self, process: Process | None) -> None:
        """Let a process stop with its last user."""
        with self._lock:
            self._kept = [other for other in self._kept if other is not process]


pool = Pool()
