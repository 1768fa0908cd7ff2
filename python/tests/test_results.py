"""Explanations, votes, thresholds, and the warning about overlap, against what the shared models themselves give."""

import time
import warnings
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd
import pytest
from sklearn.base import clone
from sklearn.linear_model import LinearRegression, LogisticRegression
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder

import caucus

Share = Callable[..., caucus.Node]


def table(rows: int, seed: int) -> tuple[Any, Any]:
    """Return features, and a target whose class 1 is rare."""
    random = np.random.default_rng(seed)
    X = pd.DataFrame(random.normal(size=(rows, 3)), columns=["c", "a", "b"], index=range(rows, 0, -1))
    return X, (X.a - X.b + random.normal(size=rows) > 2.2).astype(int).rename("late")


X, y = table(300, 0)
NEW, NEW_Y = table(200, 1)


def test_a_linear_model_has_its_known_shapley_values(share: Share) -> None:
    price = (3 * X.a - X.b).rename("price")
    model = LinearRegression().fit(X, price)
    team = caucus.Regressor(share(model, X, price))
    expected = (NEW[:3] - X.mean()) * model.coef_
    for rows in NEW[:3], NEW[:3].to_numpy():
        explained = team.explain(rows)
        assert explained["feature_names"] == list(X)
        np.testing.assert_allclose(explained["values"], expected, atol=0.05)
        np.testing.assert_allclose(explained["base_values"] + explained["values"].sum(1), model.predict(NEW[:3]))
    assert team.explain(NEW[:0])["values"].shape == (0, 3)
    np.testing.assert_allclose(team.votes(NEW).iloc[:, 0], model.predict(NEW))


def test_classes_are_explained_and_voted_as_y_has_them(share: Share) -> None:
    model = LogisticRegression().fit(X, y)
    team = caucus.Classifier(share(model, X, y, name="ana"))
    explained = team.explain(NEW[:2].assign(id=["x", "y"]))
    assert explained["output_names"] == ["0", "1"]
    np.testing.assert_allclose(explained["base_values"] + explained["values"].sum(1), model.predict_proba(NEW[:2]))
    pd.testing.assert_frame_equal(team.votes(NEW), pd.DataFrame({"ana": model.predict(NEW)}, index=NEW.index))


def test_a_threshold_changes_only_the_class(share: Share) -> None:
    model = LogisticRegression().fit(X, y)
    node = share(model, X, y)
    p = model.predict_proba(NEW)
    for threshold, cut in ({1: 0.2}, 0.2), ("balanced", y.mean()):
        team = clone(caucus.Classifier(node, threshold=threshold))
        accuracy = pytest.approx(((p[:, 1] >= cut) == NEW_Y).mean())
        np.testing.assert_array_equal(team.predict(NEW), p[:, 1] >= cut)
        np.testing.assert_allclose(team.predict_proba(NEW), p)
        assert team.score(NEW, NEW_Y) == accuracy
        board = node.evaluate(NEW, NEW_Y, threshold=threshold)
        assert board["joint"]["accuracy"] == board["members"][0]["accuracy"] == accuracy
    for wrong in 0.2, {2: 0.2}, {1: 20}, "auto":
        with pytest.raises(ValueError, match="threshold"):
            caucus.Classifier(node, threshold=wrong).predict(NEW)


@pytest.mark.parametrize(
    "own, asked, expected",
    [(X, pd.concat([X[:60], NEW]), ["60 of these 260"]), (X, NEW, []), (X.round(), NEW.round(), [])],
    ids=["another split", "new rows", "natural duplicates"],
)
def test_overlap_gives_one_warning(share: Share, own: Any, asked: Any, expected: list[str]) -> None:
    team = caucus.Classifier(share(LogisticRegression().fit(own, y), own, y))
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        team.predict_proba(asked)
        team.predict(asked[10:])
    texts = [str(warning.message) for warning in caught if "node.evaluate" in str(warning.message)]
    assert [text.split("trained on ")[1].split(" rows")[0] for text in texts] == expected


def test_one_row_waits_for_a_vote_that_cannot_change_its_class(share: Share) -> None:
    model = LogisticRegression().fit(X, y)

    def slow(rows: Any) -> Any:
        time.sleep(0.3 if len(rows) == 1 else 0)
        return np.full((len(rows), 2), 0.5)

    ana = share(model, X, y, name="ana")
    share(slow, X, y, name="bo", join=ana.join_link)
    team = caucus.Classifier(ana, weights={"ana": 9, "bo": 1})
    rows = pd.DataFrame({"c": [0.0, 1.0], "a": -1.0, "b": 1.0})
    expected = 0.9 * model.predict_proba(rows) + 0.05
    np.testing.assert_allclose(team.predict_proba(rows), expected, atol=1e-4)
    np.testing.assert_allclose(team.predict_proba(rows[:1]), expected[:1], atol=1e-4)


@pytest.mark.parametrize("method", ["predict", "votes", "explain"])
def test_one_row_without_a_column_gets_a_warning(share: Share, method: str) -> None:
    node = share(LogisticRegression().fit(X, y), X, y, held_out=False)
    with pytest.warns(UserWarning, match="needs b,"):
        getattr(caucus.Classifier(node), method)(X[:1].drop(columns="b"))


def test_a_frame_of_scores_does_not_drop_their_notes(share: Share) -> None:
    node = share(LinearRegression().fit(X, X.a + X.b), X, X.a + X.b, held_out=False)
    with warnings.catch_warnings():
        warnings.simplefilter("error", UserWarning)
        node.evaluate(NEW, NEW.a + NEW.b).to_frame()
    with pytest.warns(UserWarning, match="needs b,"):
        node.evaluate(NEW.drop(columns="b"), NEW.a + NEW.b).to_frame()


def test_a_letter_in_another_case_is_its_category_unless_both_are_known(share: Share) -> None:
    prices = {"M": 10.5, "F": 20.5, "a": 30.5, "A": 40.5}
    codes = pd.DataFrame({"code": list(prices) * 20})
    target = codes.code.map(prices).rename("price")
    model = make_pipeline(OneHotEncoder(handle_unknown="ignore"), LinearRegression()).fit(codes, target)
    team = caucus.Regressor(share(model, codes, target, as_="number", held_out=False))
    assert team.predict(pd.DataFrame({"code": list("mfaA")})) == pytest.approx(list(prices.values()))


def test_one_hot_input_is_explained_with_a_warning(share: Share) -> None:
    homes = pd.DataFrame({"kind": ["flat", "house"] * 30})
    price = homes.kind.map({"flat": 10.5, "house": 30.5}).rename("price")
    model = make_pipeline(OneHotEncoder(handle_unknown="ignore"), LinearRegression()).fit(homes, price)
    team = caucus.Regressor(share(model, homes, price, as_="number", held_out=False))
    with pytest.warns(UserWarning, match="were decoded"):
        explained = team.explain(pd.get_dummies(homes)[1:2])
    assert explained["values"][0] == pytest.approx([0, 10], abs=0.01)


def test_a_node_points_to_the_estimators() -> None:
    with pytest.raises(AttributeError, match=r"use caucus\.Classifier\(node\)\.predict\(X\)"):
        caucus.Node("http://localhost:5001", "secret").predict
