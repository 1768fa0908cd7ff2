"""Classifier and Regressor behave like estimators of scikit-learn."""

import subprocess
import threading
import time
from typing import Any

import numpy as np
import pytest
from customers import CHURN, NEW, NEW_CHURN, NEW_PRICE, NUMBERS, PRICE, X
from sklearn.base import clone
from sklearn.linear_model import LinearRegression, LogisticRegression
from sklearn.utils import estimator_checks

import caucus
from caucus._child import program

# The checks that do not apply to a model that was fitted elsewhere.
NOT_APPLICABLE = {
    "check_classifiers_train": "fit learns nothing, so the team is not accurate on the check's table",
    "check_regressors_train": "the same",
    "check_classifiers_classes": "the classes are those of the team, not any that y has",
    "check_fit_check_is_fitted": "it is fitted before fit",
    "check_supervised_y_no_nan": "fit learns nothing from y, so missing values in it do no harm",
    "check_supervised_y_2d": "y as a column works, and needs no warning",
    "check_n_features_in_after_fitting": "the node checks the features, against those of the team",
    "check_fit1d": "a list is one column, as for a model that reads texts",
    "check_fit2d_predict1d": "the same",
}


class FirstColumn(caucus.Node):
    """Asks a real node about the first column, because the checks make up tables of any width."""

    def _ask_columnar(self, columns: Any, meta: dict[str, Any]) -> Any:
        return super()._ask_columnar(columns[:1], {**meta, "names": None})

    def __reduce__(self) -> Any:
        return FirstColumn, (self.url,)


def checks_for(estimator: Any) -> Any:
    if hasattr(estimator_checks, "estimator_checks_generator"):  # from version 1.6 on
        return estimator_checks.estimator_checks_generator(estimator)
    return estimator_checks.check_estimator(estimator, generate_only=True)


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("kind, model", [(caucus.Classifier, LogisticRegression), (caucus.Regressor, LinearRegression)])
def test_the_estimator_checks_of_scikit_learn(share: Any, monkeypatch: Any, kind: Any, model: Any) -> None:
    monkeypatch.setenv("SCIPY_ARRAY_API", "1")  # else one check skips
    rows = np.linspace(-6, 6, 240).reshape(-1, 1)
    y = np.digitize(rows[:, 0], [-1, 1])
    node = share(model().fit(rows, y), rows, y)
    failures = []
    for estimator, check in checks_for(kind(FirstColumn(node.url))):
        if check.func.__name__ not in NOT_APPLICABLE:
            try:
                check(estimator)
            except Exception as e:  # also SkipTest
                failures.append(f"{check.func.__name__}: {e!r}")
    assert not failures, "\n".join(failures)


@pytest.mark.parametrize("kind, model, y, new_y", [
    (caucus.Classifier, LogisticRegression(), CHURN, NEW_CHURN),
    (caucus.Regressor, LinearRegression(), PRICE, NEW_PRICE),
    (caucus.Regressor, LinearRegression(), PRICE, 0 * NEW_PRICE),
], ids=["accuracy", "r2", "constant target"])
def test_score_takes_sample_weight(share: Any, kind: Any, model: Any, y: Any, new_y: Any) -> None:
    team, rows = kind(share(model.fit(X[NUMBERS], y), X[NUMBERS], y)), NEW[NUMBERS]
    for weights in None, 1 + 4 * NEW_CHURN:
        assert team.score(rows, new_y, sample_weight=weights) == pytest.approx(model.score(rows, new_y, weights))
    with pytest.raises(ValueError, match="sample_weight has 2 values, but y has 100"):
        team.score(rows, new_y, sample_weight=[1, 2])
    with pytest.raises(ValueError, match="X has 100 rows, but y has 50"):
        team.score(rows, new_y[:50])


def test_it_waits_for_a_slow_model_with_progress(share: Any, monkeypatch: Any, capsys: Any) -> None:
    model, seconds = LogisticRegression().fit(X[NUMBERS], CHURN), 0

    def slow(rows: Any) -> Any:
        time.sleep(seconds)
        return model.predict(rows)

    node = share(slow, X[NUMBERS], CHURN)
    seconds = 3  # longer than a node waits by default
    monkeypatch.setattr("caucus._progress.INTERVAL", 0.1)
    np.testing.assert_array_equal(caucus.Classifier(node).predict(NEW[NUMBERS]), model.predict(NEW[NUMBERS]))
    assert "Waiting for votes: 0 of 100 rows" in capsys.readouterr().err


def test_timeout_ends_the_wait(share: Any) -> None:
    busy = threading.Lock()

    def model(rows: Any) -> Any:
        with busy:
            return (rows.age > 50).astype(int)

    team = clone(caucus.Classifier(share(model, X, CHURN), timeout=0.2))
    with busy, pytest.raises(RuntimeError, match="nobody voted.*no response within"):
        team.score(NEW, NEW_CHURN)
    for wrong in 0, -1, "5s", np.nan:
        with pytest.raises(ValueError, match="positive number of seconds"):
            team.set_params(timeout=wrong).predict(NEW)


def test_a_closed_node_displays_without_an_error(share: Any) -> None:
    node = share(lambda rows: rows.age, X, PRICE)
    node.close()
    assert "is closed" in node._repr_html_()
    assert "no node responds" in caucus.Node(node.url)._repr_html_()


def test_a_rotated_password_says_what_to_set(share: Any) -> None:
    node = share(lambda rows: [row[0] + 0.5 for row in rows], [[x] for x in range(30)], [x / 7 for x in range(30)])
    subprocess.run([program(), "invite", "--rotate-password"], check=True, capture_output=True)
    with pytest.raises(RuntimeError, match="(?s)has been replaced.*caucus invite --password.*node.password"):
        caucus.Regressor(node).predict([[1]])
    node.password = subprocess.check_output([program(), "invite", "--password"], text=True).strip()
    assert list(caucus.Regressor(node).predict([[1]])) == [1.5]


@pytest.mark.parametrize("kind, y", [(caucus.Classifier, CHURN), (caucus.Regressor, PRICE)], ids=["classes", "numbers"])
def test_a_quorum_turns_a_lost_member_into_an_error(share: Any, kind: Any, y: Any) -> None:
    model = (LogisticRegression() if y is CHURN else LinearRegression()).fit(X[NUMBERS], y)
    ana = share(model, X[NUMBERS], y, name="ana")
    team = clone(kind(ana, quorum=np.int64(2)))
    with share(model, X[NUMBERS], y, name="bo", join=ana.join_link):
        assert len(team.predict(NEW[NUMBERS])) == len(NEW)
    with pytest.raises(RuntimeError, match="only 1 voted, but the quorum is 2"):
        team.score(NEW[NUMBERS], y[:100])
    for wrong in 0, 0.5, True, "all":
        with pytest.raises(ValueError, match="number of members that must vote"):
            team.set_params(quorum=wrong).predict(NEW)


def test_a_subclass_may_set_quorum_and_threshold(share: Any) -> None:
    class Strict(caucus.Classifier):
        quorum = 2

    class Balanced(caucus.Classifier):
        def __init__(self, node: Any) -> None:
            self.threshold = "balanced"
            super().__init__(node)

    ana = share(LogisticRegression().fit(X[NUMBERS], CHURN), X[NUMBERS], CHURN)
    with pytest.raises(RuntimeError, match="the quorum is 2"):
        clone(Strict(ana)).predict(NEW[NUMBERS])
    expected = list(caucus.Classifier(ana, threshold="balanced").predict(NEW[NUMBERS]))
    assert list(Balanced(ana).predict(NEW[NUMBERS])) == expected != list(caucus.Classifier(ana).predict(NEW[NUMBERS]))


@pytest.mark.parametrize("y", [CHURN, X.city, PRICE], ids=["integers", "strings", "regression"])
def test_no_rows_give_the_usual_type_and_width(share: Any, y: Any) -> None:
    kind, model = (caucus.Regressor, LinearRegression()) if y is PRICE else (caucus.Classifier, LogisticRegression())
    team = kind(share(model.fit(X[NUMBERS], y), X[NUMBERS], y))
    for predict in team.predict, getattr(team, "predict_proba", team.predict):
        expected = predict(NEW[NUMBERS])[:0]
        for empty in NEW[:0], np.empty((0, 2)), []:
            np.testing.assert_array_equal(predict(empty), expected, strict=True)
