"""Makes the team one classifier for scikit-learn's tools, without importing them."""

from typing import Any

from ._answers import answers_of
from ._labels import values_of
from ._team import Team, array, weights_of


class Classifier(Team):
    """All models of the team together.

    node: what share returned, or the URL of any node. By default the node that this notebook
    shared last, else the one that was started last on this machine.
    for_: whose rows these are, "me" or "anyone". By default as the node was told; else a row counts
    as mine as far as it is like mine. The own vote counts more where the team is worse for my rows.
    here: ask only the models on the machine of the node, so that no row leaves it.
    timeout: seconds to wait for the votes on each batch of up to 1,000 rows. Later votes are left out,
    with a warning. By default it waits for each member that is online, and prints its progress.
    """

    _estimator_type = "classifier"
    labels_ = ()  # those of y, after fit

    def fit(self, X, y):
        """Learn nothing: the models are fitted already. It only sees how y writes the labels."""
        self.labels_ = sorted({value for value in self._see(X, y) if value is not None and value == value})
        node = self._find()
        self._values(node, node.ask("/card")["classes"])  # fails if they are not those of the team
        return self

    def predict(self, X):
        """Return the joint label of each row; None where nobody can judge it."""
        return array(self._ask(X)[0])

    def predict_proba(self, X):
        """Return the share of each label for each row, in the order of classes_."""
        return array(self._ask(X)[1])

    def score(self, X, y, sample_weight=None):
        """Return how often the joint label is right, from 0 to 1."""
        labels = Classifier(self.node, for_=self.for_, here=self.here, timeout=self.timeout).fit(X, y)._ask(X)[0]
        truth = answers_of(y)[0]
        weights = weights_of(sample_weight, len(labels), len(truth))
        return sum(weight for a, b, weight in zip(labels, truth, weights) if a == b) / sum(weights)

    @property
    def classes_(self):
        if self.labels_:
            return array(self.labels_)
        node = self._find()
        return array(sorted(self._values(node, node.ask("/card")["classes"])))

    def _ask(self, X):
        labels, shares = [], []
        for node, reply in self._replies(X):
            values = self._values(node, reply["classes"])
            columns = self.labels_ or sorted(values)
            for row in reply["results"]:
                labels.append(None if row["prediction"] is None else values[row["prediction"]])
                of = dict(zip(values, row["shares"]))
                known = [of.get(value, 0) for value in columns]
                is_complete = abs(sum(known) - 1) < 1e-6  # else y lacks a class, or an older node has rounded
                total = 1 if is_complete else sum(known) or 1
                shares.append([share / total for share in known])
        return labels, shares

    def _values(self, node: Any, classes: list[str]) -> list[Any]:
        """Return the labels of the team as y has them, such as the number 1 for "1"."""
        if not classes:
            raise ValueError("the team predicts a number: use caucus.Regressor")
        return values_of(classes, self.labels_ or list(node.labels.values()), node.labels)

    def __sklearn_tags__(self):  # for scikit-learn's tools from version 1.6 on
        from sklearn.utils import ClassifierTags

        tags = super().__sklearn_tags__()
        tags.estimator_type, tags.classifier_tags = "classifier", ClassifierTags()
        return tags
