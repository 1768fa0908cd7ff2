"""Notebooks with the same rows find out whose model is best."""

import contextlib
import io
import time
import unittest
import warnings
from typing import Any
from unittest import mock

import numpy
import pandas
from sklearn.linear_model import LinearRegression, LogisticRegression
from sklearn.model_selection import cross_val_predict, cross_val_score
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer
from sklearn.tree import DecisionTreeClassifier, DecisionTreeRegressor

import caucus
from caucus import _held_out


def patients(count: int, seed: int) -> tuple[Any, Any]:
    """Return made-up rows, of which a fifth cannot be told."""
    random = numpy.random.default_rng(seed)
    X = pandas.DataFrame(random.normal(size=(count, 4)).round(3), columns=["a", "b", "c", "d"])
    return X, pandas.Series(numpy.where(X.a + X.b + random.normal(size=count) > 0, "ill", "well"), name="state")


X, Y = patients(500, 1)
NEW_X, NEW_Y = patients(2000, 2)
TREE, LINEAR = DecisionTreeClassifier(random_state=0).fit(X, Y), LogisticRegression().fit(X, Y)


def scores(node: Any) -> dict[str, Any]:
    return {member["name"]: member for member in node.ask("/evaluate")["members"]}


class Slow(LogisticRegression):
    def fit(self, X: Any, y: Any) -> Any:
        print("it prints, too")
        time.sleep(600 if len(X) < 500 else 0)
        return super().fit(X, y)


class TargetEncoder(FunctionTransformer):
    """Like that of scikit-learn 1.3, it gives the rows that it has learnt from other values than it did in fit."""

    def fit_transform(self, rows: Any, y: Any = None) -> Any:
        self.known_ = set(rows.a + rows.d * numpy.pi)
        return rows

    def transform(self, rows: Any) -> Any:
        return rows.assign(b=rows.b.mask((rows.a + rows.d * numpy.pi).isin(self.known_), 0))


class HeldOut(unittest.TestCase):
    def share(self, model: Any, rows: Any = X, y: Any = Y, **settings: Any) -> Any:
        settings.setdefault("name", self._testMethodName[5:40])
        with contextlib.redirect_stdout(io.StringIO()):
            return self.enterContext(caucus.share(model, rows, y, **settings))

    def test_who_knows_its_rows_by_heart_does_not_lead(self) -> None:
        node = self.share(TREE, name="tree")
        self.share(LINEAR, X[::-1], Y[::-1], name="linear", join=node.join_link)
        self.share(lambda rows: TREE.predict(rows), name="function", join=node.join_link)
        while len(found := scores(node)) < 3:
            time.sleep(0.1)
        for name, model in ("tree", TREE), ("linear", LINEAR):
            self.assertAlmostEqual(found[name]["accuracy"], model.score(NEW_X, NEW_Y), delta=0.05)
        self.assertEqual([found[name].get("rank") for name in ("linear", "tree", "function")], [1, 2, None])
        self.assertEqual(found["function"]["note"], "cannot be evaluated on its own training rows")
        self.assertLess(found["function"]["counts"], 0.34)
        self.assertGreater(found["linear"]["counts"], 2 * found["tree"]["counts"])

    def test_numbers_are_better_than_their_plain_mean(self) -> None:
        random = numpy.random.default_rng(3)
        y, new_y = (pandas.Series(rows.a - rows.c + random.normal(size=len(rows)), name="dose") for rows in (X, NEW_X))
        models = [DecisionTreeRegressor(random_state=0).fit(X, y), LinearRegression().fit(X, y)]
        node = self.share(models[0], X, y, name="tree-number")
        self.share(models[1], X, y, name="linear-number", join=node.join_link)
        mean = sum(model.predict(NEW_X) for model in models) / 2
        together = caucus.Regressor(node, for_="anyone").predict(NEW_X)
        self.assertLess(((together - new_y) ** 2).mean(), 0.9 * ((mean - new_y) ** 2).mean())
        self.assertRegex(repr(node.evaluate()), "MAE +95% CI +RMSE +R²")

    def test_given_votes_are_marked(self) -> None:
        shares = cross_val_predict(TREE, X, Y, method="predict_proba")
        labels = cross_val_predict(TREE, X, Y)
        for given in shares, pandas.Series(shares[:, 1] * 0.9 + 0.05), labels:
            (own,) = scores(self.share(TREE, held_out=given)).values()
            self.assertEqual((own["accuracy"], own["counted"]), ((labels == Y).mean(), 500))
            self.assertIn("reported by its owner", own["note"])

    def test_what_is_not_held_out_is_refused(self) -> None:
        for given, why in [
            (Y, "the true targets"),
            ((Y == "well") * 0.8 + 0.1, "the true targets"),
            (LINEAR.predict(X), "in-sample"),
            (LINEAR.predict_proba(X).round(4), "in-sample"),
            (LINEAR.predict_proba(X)[:, 1], "in-sample"),
            (LINEAR.predict(X)[:10], "10 predictions, but X has 500"),
            (LINEAR.decision_function(X), "Each row needs a class, or a probability"),
        ]:
            with self.assertRaisesRegex(ValueError, why):
                self.share(LINEAR, held_out=given)

    def test_a_slow_model_holds_up_nobody(self) -> None:
        model = Slow().fit(X, Y)
        (own,) = scores(self.share(model, held_out=False)).values()
        self.assertEqual(own["counted"], 0)
        with mock.patch.object(_held_out, "FIRST_FOLD", 0.05), mock.patch("builtins.print") as shown:
            (own,) = scores(self.share(model, held_out=True)).values()
        self.assertEqual(own["counted"], 0)
        self.assertIn("one fold takes over", str(shown.call_args_list))

    def test_steps_of_the_notebook_and_a_rare_label(self) -> None:
        y = Y.mask(Y.index == 7, "dead")
        model = make_pipeline(FunctionTransformer(lambda rows: rows[["a", "b"]]), LogisticRegression()).fit(X, y)
        (own,) = scores(self.share(model, X, y)).values()
        self.assertAlmostEqual(own["accuracy"], 0.8, delta=0.05)

    def test_a_clone_does_not_pass_for_another_model(self) -> None:
        y = pandas.Series(numpy.exp(3 + X.a / 5), name="price")
        weighted = LogisticRegression().fit(X, Y, sample_weight=numpy.where(Y == "ill", 20, 1))
        for model, answers in (LinearRegression().fit(X, numpy.log(y)), y), (weighted, Y):
            warning = "beat the model's own training score" if model is weighted else "or on another y"
            with self.assertWarnsRegex(UserWarning, warning):
                (own,) = scores(self.share(model, X, answers, name=answers.name)).values()
            self.assertEqual(own["counted"], 0)

    def test_a_target_encoder_may_be_worse_on_its_own_rows(self) -> None:
        y = pandas.Series(numpy.exp(3 + (X.a + X.b) / 5), name="price")
        model = make_pipeline(TargetEncoder(), LinearRegression())
        (own,) = scores(self.share(model.fit(X, y), X, y)).values()
        self.assertEqual(own["counted"], 500)
        with self.assertWarnsRegex(UserWarning, "on another y"):
            scores(self.share(model.fit(X, numpy.log(y)), X, y))

    def test_given_votes_go_by_their_index_and_columns(self) -> None:
        rows, y = X.sample(frac=1, random_state=1), Y.sample(frac=1, random_state=1)
        shares = cross_val_predict(LINEAR, rows, y, method="predict_proba")
        right = (LINEAR.classes_[shares.argmax(1)] == y).mean()
        table = pandas.DataFrame(shares, rows.index, LINEAR.classes_)
        for given in [
            table.sample(frac=1, random_state=2),
            table.sort_index(),
            table.reset_index(drop=True),
            table.set_axis(table.index + 1000),  # in the order of X, and indexed by an id
            table.set_axis([f"patient {n}" for n in range(500)]),
            table.set_axis(table.index[::-1]),  # these ids only look like the index of X
            table[["well", "ill"]].add_prefix("p_"),
            table["ill"],
            table["well"].rename("model_ill"),  # the name only seems to end in a label
            table["well"].astype("Float64"),
        ]:
            (own,) = scores(self.share(LINEAR, rows, y, held_out=given)).values()
            self.assertEqual(own["accuracy"], right)
        with_gaps = table["well"].astype("Float64").mask(rows.index < 50)
        (own,) = scores(self.share(LINEAR, rows, y, held_out=with_gaps)).values()
        self.assertEqual(own["counted"], 450)
        with self.assertWarnsRegex(UserWarning, "unrelated to"):
            self.share(LINEAR, rows, y, held_out=table.set_axis(table.index + 1000).sort_index())

    def test_votes_of_other_rows_or_in_logarithms_are_not_used(self) -> None:
        shares = cross_val_predict(TREE, X, Y, method="predict_proba")
        cost = pandas.Series(numpy.exp(5 + X.a / 2 + X.b * X.c / 9), name="cost")
        linear = LinearRegression().fit(X, cost)
        for model, y, given, why in [
            (TREE, Y, shares[::-1], "unrelated to"),
            (TREE, Y, shares[:, ::-1], "unrelated to"),
            (linear, cost, cross_val_predict(linear, X, numpy.log(cost)), "logarithms"),
        ]:
            with self.assertWarnsRegex(UserWarning, why):
                (own,) = scores(self.share(model, X, y, held_out=given, name=y.name)).values()
            self.assertEqual(own["counted"], 0)

    def test_a_notebook_shows_the_scoreboard(self) -> None:
        node = self.share(LINEAR, name="ana")
        tree = DecisionTreeClassifier(max_depth=12, random_state=0).fit(X, Y)
        self.share(TREE, name="bo", join=node.join_link, held_out=tree.predict_proba(X) * 0.9 + 0.05)
        while len((board := node.evaluate())["members"]) < 2:
            time.sleep(0.1)
        self.assertRegex(repr(board), r"(?s)ana +\d\d\.\d%.*bo +at most .*bo: suspected leakage.*node.evaluate\(X_new")
        self.assertNotIn("<td>ensemble", board._repr_html_())
        board = node.evaluate(NEW_X, NEW_Y)
        self.assertEqual(board["members"][1]["accuracy"], TREE.score(NEW_X, NEW_Y))
        self.assertIn("<td>ensemble</td>", board._repr_html_())
        self.assertRegex(repr(board), r"name +accuracy +95% CI +AUC +weight")
        self.assertEqual(node.evaluate()["members"][1]["origin"], "refuted")

    def test_cross_validation_on_own_rows_warns(self) -> None:
        team = caucus.Classifier(self.share(TREE))
        with self.assertWarnsRegex(UserWarning, "score is optimistic"):
            cross_val_score(team, X, Y)
        with warnings.catch_warnings():
            warnings.filterwarnings("error", ".*score is optimistic")
            cross_val_score(team, NEW_X, NEW_Y, error_score="raise")
            team.predict(X)


unittest.main()
