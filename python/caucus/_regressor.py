"""Makes the team one regressor for scikit-learn's tools, without importing them."""

import copy
import math
from typing import Any

from ._answers import answers_of, as_list
from ._team import Team, array, weights_of


class Regressor(Team):
    """All models of a team that predicts a number.

    node: what share returned, or the URL of any node. By default the node that this notebook
    shared last, else the one that was started last on this machine.
    for_: whose rows these are, "me" or "anyone". By default as the node was told; else a row counts
    as mine as far as it is like mine. The own vote counts more where the team is worse for my rows.
    here: ask only the models on the machine of the node, so that no row leaves it.
    timeout: seconds to wait for the votes on each batch of up to 1,000 rows. Later votes are left out,
    with a warning. By default it waits for each member that is online, and prints its progress.
    """

    _estimator_type = "regressor"

    def fit(self, X: Any, y: Any) -> Any:
        """Learn nothing: the models are fitted already."""
        self._see(X, y)
        return self

    def predict(self, X: Any) -> Any:
        """Return the joint number of each row; nan where nobody can judge it."""
        numbers = []
        for _, reply in self._replies(X):
            if reply["classes"]:
                raise ValueError("the team predicts labels: use caucus.Classifier")
            numbers += [math.nan if row["prediction"] is None else row["prediction"] for row in reply["results"]]
        return array(numbers)

    def score(self, X: Any, y: Any, sample_weight: Any = None) -> float:
        """Return R²: 1 if all numbers are right, 0 if they are as good as always saying the mean."""
        truth: list[float] = answers_of(y)[0]
        said = as_list(copy.copy(self).fit(X, y).predict(X))
        weights = weights_of(sample_weight, len(said), len(truth))
        mean = sum(weight * x for x, weight in zip(truth, weights)) / sum(weights)
        residual = sum(weight * (a - b) ** 2 for a, b, weight in zip(said, truth, weights))
        total = sum(weight * (x - mean) ** 2 for x, weight in zip(truth, weights))
        if total == 0:  # a constant target, scored as by scikit-learn
            return float(residual == 0)
        return float(1 - residual / total)

    def __sklearn_tags__(self) -> Any:  # from version 1.6 on
        from sklearn.utils import RegressorTags

        tags = super().__sklearn_tags__()
        tags.estimator_type, tags.regressor_tags = "regressor", RegressorTags()
        return tags
