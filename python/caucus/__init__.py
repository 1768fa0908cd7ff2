"""Caucus combines the models of several people into one prediction."""

from ._classifier import Classifier as Classifier
from ._handout import table as table
from ._load import load as load
from ._node import Node as Node, share as share
from ._regressor import Regressor as Regressor
