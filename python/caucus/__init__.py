"""Caucus is a peer-to-peer ensemble: serve a fitted model with `share`, and predict with `Classifier` or `Regressor`.

The package runs the `caucus` binary, which its wheel installs. `CAUCUS_BIN` names another one.
"""

from importlib import metadata as _metadata

from ._classifier import Classifier as Classifier
from ._handout import table as table
from ._load import load as load
from ._node import Node as Node
from ._regressor import Regressor as Regressor
from ._share import share as share

__all__ = ["Classifier", "Node", "Regressor", "load", "share", "table"]

try:
    __version__ = _metadata.version("caucus")
except _metadata.PackageNotFoundError:  # imported from a checkout
    __version__ = "0+unknown"
