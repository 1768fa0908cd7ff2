"""How notebooks' models count among others, and alone."""

import contextlib
import time

import numpy as np
import pandas as pd
import pytest
from sklearn import ensemble, linear_model, model_selection, svm, tree
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import StandardScaler

import caucus
from caucus._library import has_no_threshold


def table(rows, seed):
    """Forty weak features, which a linear model adds up, and a tree cannot."""
    random = np.random.default_rng(seed)
    X = pd.DataFrame(random.normal(size=(rows, 40))).add_prefix("x")
    return X, pd.Series(np.where(X.sum(axis=1) + random.normal(0, 2, rows) > 0, "high", "low"), name="level")


@contextlib.contextmanager
def team(models, X, y):
    with contextlib.ExitStack() as stack:
        nodes = []
        for name, model in models.items():
            link = nodes[0].join_link if nodes else None
            nodes.append(stack.enter_context(caucus.share(model.fit(X, y), X, y, name=name, join=link, nearby=False)))
        deadline = time.monotonic() + 60
        while sum("rank" in member for member in nodes[0].evaluate()["members"]) < len(nodes):
            assert time.monotonic() < deadline
            time.sleep(0.1)
        yield nodes[0]


@pytest.mark.filterwarnings("ignore::FutureWarning")
def test_a_certain_tree_does_not_overrule_a_cautious_model():
    X, y = table(400, 1)
    X_new, y_new = table(1000, 2)
    cautious = linear_model.LogisticRegression(C=0.001, class_weight="balanced")
    certain = tree.DecisionTreeClassifier(random_state=0)
    with team({"cautious": cautious, "certain": certain}, X, y) as node:
        assert cautious.score(X_new, y_new) > certain.score(X_new, y_new) + 0.2
        assert caucus.Classifier(node).score(X_new, y_new) > cautious.score(X_new, y_new) - 0.02
        fixed = caucus.Classifier(node, weights={"cautious": 1, "certain": 1}).predict_proba(X_new)
        assert fixed == pytest.approx((cautious.predict_proba(X_new) + certain.predict_proba(X_new)) / 2, abs=1e-4)


@pytest.mark.filterwarnings("ignore::FutureWarning")
def test_an_svm_keeps_its_class_alone_and_overrules_no_team():
    X, y = table(100, 1)
    y[:15] = "high"
    X_new, _ = table(500, 2)
    model = svm.SVC(probability=True, random_state=0)
    with team({"svm": model}, X, y) as node:
        assert (model.classes_[model.predict_proba(X_new).argmax(axis=1)] != model.predict(X_new)).sum() > 10
        assert list(caucus.Classifier(node).predict(X_new)) == list(model.predict(X_new))
        assert caucus.Classifier(node).predict_proba(X_new) == pytest.approx(model.predict_proba(X_new))
    with team({"svm": model, "tree": tree.DecisionTreeClassifier(random_state=0)}, X, y) as node:
        together = caucus.Classifier(node)
        shares = together.predict_proba(X_new)
        is_decided = abs(shares[:, 0] - 0.5) > 0.001
        assert (together.predict(X_new) == together.classes_[shares.argmax(axis=1)])[is_decided].all()


class Cautious(linear_model.LogisticRegression):
    def predict(self, X):
        return self.classes_[(self.predict_proba(X)[:, 1] > 0.2).astype(int)]


@pytest.mark.filterwarnings("ignore::FutureWarning")
def test_a_threshold_is_told_from_an_svm():
    X, y = table(60, 1)
    machine = make_pipeline(StandardScaler(), svm.SVC(probability=True))
    without = [machine, model_selection.GridSearchCV(machine, {"svc__C": [1]})]
    with_one = [Cautious(), make_pipeline(Cautious()), ensemble.StackingClassifier([("m", machine)], Cautious())]
    with_one.append(make_pipeline(model_selection.FixedThresholdClassifier(machine, threshold=0.2)))
    assert all(has_no_threshold(model.fit(X, y)) for model in without)
    assert not any(has_no_threshold(model.fit(X, y)) for model in with_one)
