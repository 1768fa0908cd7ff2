"""Serves a classifier and a regressor as caucus.share does, and prints their URLs. It ends with its input."""

import sys

import numpy as np
from sklearn.linear_model import LinearRegression, LogisticRegression

from caucus._model import Model
from caucus._server import Server


def main() -> None:
    X = np.random.default_rng(1).uniform(0, 9, (60, 2))
    sizes = np.array(["small", "medium", "large"])[(X[:, 0] // 3).astype(int)]
    for estimator, y in (LogisticRegression(), sizes), (LinearRegression(), 2 * X[:, 0]):
        print(Server(Model(estimator.fit(X, y), X, y), lambda: None).url, flush=True)
    sys.stdin.read()


main()
