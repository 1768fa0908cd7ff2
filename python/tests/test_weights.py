"""Fixed weights give what scikit-learn's voting estimators give."""

import pickle
from collections.abc import Callable
from typing import Any

import numpy
import pandas
import pytest
from sklearn.base import clone
from sklearn.datasets import make_classification, make_regression
from sklearn.ensemble import VotingClassifier, VotingRegressor
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.naive_bayes import GaussianNB
from sklearn.neighbors import KNeighborsClassifier, KNeighborsRegressor
from sklearn.tree import DecisionTreeRegressor

import caucus

Share = Callable[..., caucus.Node]


class Thresholded(LogisticRegression):  # type: ignore[misc]
    """Its predict overrules its probabilities, which soft voting ignores."""

    def predict(self, X: Any) -> Any:
        return (self.predict_proba(X) * [1, 1, 4]).argmax(axis=1)


def start(share: Share, voting: Any, X: Any, y: Any, **settings: Any) -> caucus.Node:
    """Share the fitted parts of a voting estimator, and return the first node, which gets the settings."""
    (name, model), *others = voting.named_estimators_.items()
    first = share(model, X, y, name=name, **settings)
    for name, model in others:
        share(model, X, y, name=name, join=first.join_link)
    return first


def test_classification_equals_voting_classifier(share: Share) -> None:
    rows, y = make_classification(300, 5, n_informative=3, n_classes=3, flip_y=0.2, random_state=0)
    X, new = rows[:200], rows[200:]
    parts = [("bayes", GaussianNB()), ("knn", KNeighborsClassifier(7)), ("my model", Thresholded())]
    voting = VotingClassifier(parts, voting="soft", weights=[1, 2, 4.5]).fit(X, y[:200])
    node = start(share, voting, X, y[:200], weights={"knn": 2, "my model": 4.5})
    for weights, in_order in [(None, [1, 2, 4.5]), ({"bayes": 0}, [0, 1, 1]), (pandas.Series({"knn": 3}), [1, 3, 1])]:
        voting.set_params(weights=in_order, voting="soft")
        team = pickle.loads(pickle.dumps(clone(caucus.Classifier(node, weights=weights))))
        assert team.predict_proba(new) == pytest.approx(voting.predict_proba(new), abs=1e-9), team
        assert list(team.predict(new)) == list(voting.predict(new))
        assert team.score(new, y[200:]) == pytest.approx(voting.score(new, y[200:]))
        request = {"instances": new.tolist(), "method": "majority", "weights": {} if weights is None else dict(weights)}
        request["weights"] = {name: float(weight) for name, weight in request["weights"].items()}
        hard = [row["prediction"] for row in node.ask("/consensus", request)["results"]]
        assert hard == list(voting.set_params(voting="hard").predict(new))
    with pytest.raises(RuntimeError, match='no member is named "svm": use bayes, '):
        caucus.Classifier(node, weights={"svm": 2}).predict(new)


def test_regression_equals_voting_regressor(share: Share) -> None:
    rows, y = make_regression(300, 4, noise=20, random_state=0)
    X, new = rows[:200], rows[200:]
    y = y[:200] - y[:200].min()
    new[0] = -3  # the linear model predicts a negative value, though no target is
    parts = [("linear", Ridge()), ("knn", KNeighborsRegressor()), ("tree", DecisionTreeRegressor(random_state=0))]
    voting = VotingRegressor(parts, weights=[3, 1, 0.5]).fit(X, y)
    team = caucus.Regressor(start(share, voting, X, y, for_="me")).set_params(weights={"linear": 3, "tree": 0.5})
    assert voting.named_estimators_["linear"].predict(new)[0] < 0
    assert team.predict(new) == pytest.approx(voting.predict(new), rel=1e-9)


@pytest.mark.parametrize("weights", [[2, 1], {"knn": -1}, {"knn": numpy.nan}, {"knn": "2"}])
def test_invalid_weights_start_no_node(share: Share, weights: Any) -> None:
    with pytest.raises(ValueError, match="weight"):
        share(LogisticRegression(), weights=weights)
