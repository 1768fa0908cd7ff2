"""Makes the team one classifier for scikit-learn's tools, without importing them."""

from array import array as typed_array
from collections.abc import Mapping
from typing import Any

from ._advice import warn_once
from ._answers import answers_of
from ._cells import Columns
from ._labels import guessed_type_warning, values_of
from ._overrule import checked_threshold
from ._team import SETTINGS, Team, array, matrix, weights_of


class Classifier(Team):
    """The team's ensemble as a scikit-learn classifier.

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
        Vote weights by member name, instead of learned ones, as in scikit-learn's `VotingClassifier(voting="soft")`.
        Unnamed members get 1, and 0 excludes one. An unknown name is an error. By default the node's setting.
    live : bool, default=False
        Query the models of online members instead of matching their lent predictions by id.
        Use it for edited rows, as in `permutation_importance`.
    quorum : int, optional
        Raise `RuntimeError` if fewer members vote on a batch. A lent model counts as its member's vote.
        By default a missing vote gives only a warning, which a Spark or Dask driver does not show.
    threshold : dict or "balanced", optional
        For rare classes. `{"fraud": 0.2}` predicts that class from a probability of 0.2 on. "balanced" divides each
        probability by its class's share of the node's training rows. `predict_proba` does not change.
    """

    _estimator_type = "classifier"
    labels_ = ()  # those of y, after fit
    threshold = None
    _settings = [*SETTINGS, "threshold"]

    def __init__(
        self,
        node: Any = None,
        *,
        for_: str | None = None,
        here: bool = False,
        timeout: float | None = None,
        weights: Mapping[str, float] | None = None,
        live: bool = False,
        quorum: int | None = None,
        threshold: Mapping[Any, float] | str | None = None,
    ) -> None:
        super().__init__(node, for_=for_, here=here, timeout=timeout, weights=weights, live=live, quorum=quorum)
        self.threshold = self._or_inherited("threshold", threshold)

    def fit(self, X, y):
        """Train nothing, and return self. It only notes how `y` encodes the classes, and predicts in that form."""
        self.labels_ = sorted({value for value in self._see(X, y) if value is not None and value == value})
        node = self._find()
        self._values(node, node.ask("/card")["classes"])  # fails if they are not those of the team
        return self

    def predict(self, X):
        """Predict the class of each row.

        Parameters
        ----------
        X : DataFrame, array or list
            Input rows. Named columns are matched by name. For images, a list of paths or PIL images.

        Returns
        -------
        array of shape (n_samples,)
            The classes; None for a row on which all members abstain. If no row of a batch gets a vote,
            it raises `RuntimeError`.
        """
        labels = self._labels(X)
        return array(labels) if labels else self.classes_[:0]

    def predict_proba(self, X):
        """Predict the class probabilities of each row.

        Parameters
        ----------
        X : DataFrame, array or list
            Input rows. Named columns are matched by name. For images, a list of paths or PIL images.

        Returns
        -------
        array of shape (n_samples, n_classes)
            The ensemble's probabilities, in the order of `classes_`.
        """
        return matrix(self._probabilities(X))

    def score(self, X, y, sample_weight=None):
        """Return the ensemble's accuracy.

        Parameters
        ----------
        X, y : array-like
            Test rows and their true classes. Scoring on the members' training rows gives a warning.
        sample_weight : array-like, optional
            Weight of each row.

        Returns
        -------
        float
            The accuracy, from 0 to 1.
        """
        settings = {name: self._setting(name) for name in Classifier._settings}
        labels = Classifier(**settings).fit(X, y)._labels(X)
        truth = answers_of(y)[0]
        weights = weights_of(sample_weight, len(labels), len(truth))
        return sum(weight for a, b, weight in zip(labels, truth, weights) if a == b) / sum(weights)

    @property
    def classes_(self):
        """The classes, sorted: those of `y` after `fit`, else the team's."""
        if self.labels_:
            return array(self.labels_)
        node = self._find()
        return array(sorted(self._values(node, node.ask("/card")["classes"])))

    def _options(self, card: dict[str, Any]) -> dict[str, Any]:
        options = super()._options(card)
        if self._setting("threshold") is not None:
            options["threshold"] = checked_threshold(self.threshold, card, self._values(self._find(), card["classes"]))
        return options

    def _labels(self, X):
        labels = []
        for node, reply, columns in self._replies(X):
            values = dict(enumerate(self._values(node, reply["classes"])))
            labels += map(values.get, columns[0])
            if not self.labels_ and not node.labels and (warning := guessed_type_warning(reply["classes"])):
                warn_once(node.url, "class type", warning)
        return labels

    def _probabilities(self, X):
        """Return a column for each of classes_."""
        shares = {}
        for node, reply, columns in self._replies(X):
            of = dict(zip(self._values(node, reply["classes"]), columns[1:]))
            classes = list(self.labels_ or sorted(of))
            if shares and list(shares) != classes:
                raise RuntimeError("the team's classes have changed during the prediction: predict again")
            zeros = [0.0] * len(columns[0])
            for value, column in zip(classes, _normalized([of.get(value, zeros) for value in classes])):
                shares.setdefault(value, typed_array("d")).fromlist(list(column))
        return list(shares.values()) or [[] for _ in self.classes_]

    def _values(self, node: Any, classes: list[str]) -> list[Any]:
        """Return the labels of the team as y has them, such as the number 1 for "1"."""
        if not classes:
            raise ValueError("the team's task is regression: use caucus.Regressor")
        return values_of(classes, self.labels_ or list(node.labels.values()), node.labels)

    def __setstate__(self, state: dict[str, Any]) -> None:
        super().__setstate__(state)
        if isinstance(labels := state.get("labels_"), dict):  # 0.1.0 pickled each class under its text
            self.labels_ = sorted(labels.values())

    def __sklearn_tags__(self):  # for scikit-learn's tools from version 1.6 on
        from sklearn.utils import ClassifierTags

        tags = super().__sklearn_tags__()
        tags.estimator_type, tags.classifier_tags = "classifier", ClassifierTags()
        return tags


def _normalized(columns: Columns) -> Columns:
    """Scale the rows that do not sum to 1, because y lacks a class."""
    totals = list(map(sum, zip(*columns)))
    if all(abs(total - 1) < 1e-6 for total in set(totals)):
        return columns
    totals = [1 if abs(total - 1) < 1e-6 else total or 1 for total in totals]
    return [[share / total for share, total in zip(column, totals)] for column in columns]
