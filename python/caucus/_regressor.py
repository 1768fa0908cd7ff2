"""Makes the team one regressor for scikit-learn's tools, without importing them."""

import copy
import math
from typing import Any

from ._answers import answers_of, as_list
from ._team import Team, array, weights_of


class Regressor(Team):
    """The team's ensemble as a scikit-learn regressor.

    The members are already trained, so no call to `fit` is needed.

    Parameters
    ----------
    node : Node or str, optional
        The node to query, or its URL. By default the one that this process shared last,
        else the one that was started last on this machine.
    for_ : {"me", "anyone"}, optional
        "me": the rows are like this node's training data, so its vote gets the full self weight.
        "anyone": no self weight. By default the node's setting, else each row's similarity decides.
    here : bool, default=False
        Never send the rows to peers. Only models on the node's machine vote, including lent ones.
    timeout : float, optional
        Seconds to wait for the votes on each batch of up to 1,000 rows. Late votes are left out, with a warning.
        By default it waits for every online member, and prints its progress.
    weights : dict, optional
        Vote weights by member name, instead of learned ones, as in scikit-learn's `VotingRegressor`.
        Unnamed members get 1, and 0 excludes one. An unknown name is an error. By default the node's setting.
    live : bool, default=False
        Query the models of online members instead of matching their lent predictions by id.
        Use it for edited rows, as in `permutation_importance`.
    quorum : int, optional
        Raise `RuntimeError` if fewer members vote on a batch. A lent model counts as its member's vote.
        By default a missing vote gives only a warning, which a Spark or Dask driver does not show.
    """

    _estimator_type = "regressor"

    def fit(self, X: Any, y: Any) -> Any:
        """Train nothing, and return self. It exists for scikit-learn's tools."""
        self._see(X, y)
        return self

    def predict(self, X: Any) -> Any:
        """Predict the target value of each row.

        Parameters
        ----------
        X : DataFrame, array or list
            Input rows. Named columns are matched by name.

        Returns
        -------
        array of shape (n_samples,)
            The values; NaN for a row on which all members abstain. If no row of a batch gets a vote,
            it raises `RuntimeError`.
        """
        numbers = []
        for _, reply, columns in self._replies(X):
            if reply["classes"]:
                raise ValueError("the team's task is classification: use caucus.Classifier")
            numbers += [math.nan if x is None else x for x in columns[0]]
        return array(numbers)

    def score(self, X: Any, y: Any, sample_weight: Any = None) -> float:
        """Return the ensemble's coefficient of determination, R².

        Parameters
        ----------
        X, y : array-like
            Test rows and their true target values. Scoring on the members' training rows gives a warning.
        sample_weight : array-like, optional
            Weight of each row.

        Returns
        -------
        float
            1 is perfect, and 0 is as good as predicting the mean.
        """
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
