"""Asks a model file, or a packed team, with no network and no node to start."""

import http.client
import os
import pathlib
import urllib.error
from typing import Any

from ._classifier import Classifier
from ._node import Node
from ._pool import Process, pool
from ._regressor import Regressor


def load(path: str | os.PathLike[str], *, quorum: int | None = None) -> Any:
    """Load a model file or a packed team, to predict without a network or a running node.

    The estimator holds the file's bytes, and so does its pickle: that includes lent models, or a `knn`'s training rows.
    It runs the `caucus` binary on a loopback port, once per Python process and file content.
    That process ends with its last estimator. For unpickled ones, it starts at first use and stays for the next task.

    Parameters
    ----------
    path : str or path
        A file from `caucus pack` or `caucus train`, an ONNX file, or an XGBoost JSON file.
    quorum : int, optional
        Raise `RuntimeError` if fewer of the file's models vote on a batch, as in `Classifier`.

    Returns
    -------
    Classifier or Regressor
        An estimator that is ready to predict.
    """
    node = FileNode(os.path.abspath(path), is_unpickled=False)
    kind = Classifier if node.ask("/card")["classes"] else Regressor
    return kind(node, quorum=quorum)


class FileNode(Node):
    """A model file, held by value. It gets a running node from the pool whenever it needs one."""

    def __init__(self, path: str, is_unpickled: bool = True) -> None:  # pickles up to 0.9.0 call this with a path
        self.__setstate__({"path": path, "content": pathlib.Path(path).read_bytes(), "settings": {}})
        self._is_unpickled = is_unpickled

    def __getstate__(self) -> dict[str, Any]:
        return {"path": self.path, "content": self._content, "settings": self._settings}

    def __setstate__(self, state: dict[str, Any]) -> None:
        super().__init__("", name=os.path.basename(state["path"]))
        del self.url, self.password  # see __getattr__
        self.path: str = state["path"]  # only for messages
        self._content: bytes = state["content"]
        self._settings: dict[str, Any] = state["settings"]
        self._process: Process | None = None
        self._is_unpickled = True

    def __getattr__(self, name: str) -> Any:
        if name not in ("url", "password"):
            raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}")
        return getattr(self._running().node, name)

    def _find_password(self) -> None:
        """Do nothing, since the password is that of the current process."""

    def _running(self) -> Process:
        process = self._process
        if process is None or process.has_ended():
            process = self._process = pool.get(self.path, self._content, self._settings, keep=self._is_unpickled)
        return process

    def _request(self, *request: Any) -> bytes:
        """Send a request, and repeat it once if the process dies before it has replied."""
        process = self._running()
        try:
            return process.request(*request)
        except (RuntimeError, http.client.HTTPException) as e:
            if isinstance(e.__context__, urllib.error.HTTPError) or not process.has_ended(within=5):
                raise
        return self._running().request(*request)

    def set(self, **settings: Any) -> dict[str, Any]:
        """Move to a process with these settings, since other estimators may be using the current one."""
        settings = self._settings | settings
        self._process = pool.get(self.path, self._content, settings, keep=self._is_unpickled)
        self._settings = settings
        return super().set()

    def close(self) -> None:
        """Stop the process, unless another estimator uses it."""
        pool.release(self._process)
        self._process = None

    def __copy__(self) -> "FileNode":
        node = object.__new__(type(self))
        vars(node).update(vars(self))
        return node

    def __repr__(self) -> str:
        return f"<caucus model file {self.name}>"
