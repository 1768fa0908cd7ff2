"""Asks a model file, or a packed team, with no network and no node to start."""

import os
import shutil
import tempfile
import weakref
from typing import Any

from ._advice import forget
from ._child import Child
from ._classifier import Classifier
from ._node import Node
from ._regressor import Regressor


def load(path: str | os.PathLike[str]) -> Any:
    """Load a model file or a packed team, to predict without a network or a running node.

    It starts the `caucus` binary on a loopback port. That process ends with the estimator, or when Python exits.

    Parameters
    ----------
    path : str or path
        A file from `caucus pack` or `caucus train`, an ONNX file, or an XGBoost JSON file.

    Returns
    -------
    Classifier or Regressor
        An estimator that is ready to predict.
    """
    node = FileNode(os.path.abspath(path))
    return Classifier(node) if node.ask("/card")["classes"] else Regressor(node)


class FileNode(Node):
    """A hidden node that has one file, and no team."""

    def __init__(self, path: str) -> None:
        open(path, "rb").close()  # Python's own error says it best
        self.path, folder = path, tempfile.mkdtemp(prefix="caucus-")
        # A setting such as CAUCUS_JOIN is meant for other nodes.
        environment = {name: value for name, value in os.environ.items() if not name.startswith("CAUCUS_")}
        flags = [f"--model-file={path}", "--listen=127.0.0.1:0", "--nearby=false", "--for=anyone"]
        child = Child(flags, environment={**environment, "CAUCUS_STATE_DIR": folder})
        self._end = weakref.finalize(self, _end, child, folder)
        url, _, password = child.started()["page"].partition("/#password=")
        super().__init__(url, password, os.path.basename(path))

    def close(self) -> None:
        self._end()
        forget(self.url)

    def __copy__(self) -> "FileNode":
        return FileNode(self.path)

    def __deepcopy__(self, memo: Any) -> "FileNode":  # scikit-learn's clones keep it running
        return self

    def __reduce__(self) -> Any:  # another process opens the file itself
        return FileNode, (self.path,)


def _end(child: Child, folder: str) -> None:
    child.close()
    shutil.rmtree(folder, ignore_errors=True)
