"""The team among scikit-learn's tools, and models in all shapes."""

import contextlib
import gc
import io
import os
import pickle
import subprocess
import tempfile
import time
import unittest
from typing import Any
from unittest import mock

import numpy
import pandas
from sklearn.base import clone
from sklearn.ensemble import StackingClassifier, StackingRegressor
from sklearn.inspection import partial_dependence
from sklearn.linear_model import LinearRegression, LogisticRegression
from sklearn.model_selection import cross_val_score
from sklearn.tree import DecisionTreeClassifier

import caucus

X = numpy.linspace(-6, 6, 240).reshape(-1, 1)
LABELS, NUMBERS = numpy.digitize(X[:, 0], [-1, 1]), 3 * X[:, 0]


class Estimators(unittest.TestCase):
    def test_they_count_as_fitted(self) -> None:
        with caucus.share(LinearRegression().fit(X, NUMBERS), X, NUMBERS):
            curve = partial_dependence(caucus.Regressor(), X[::40], [0])["average"][0]
            numpy.testing.assert_allclose(curve, NUMBERS[::40], atol=0.01)
            stack = StackingRegressor([("team", caucus.Regressor())], cv="prefit")
            self.assertGreater(stack.fit(X, NUMBERS).score(X, NUMBERS), 0.99)
            self.assertGreater(caucus.Regressor().score(X, NUMBERS.reshape(-1, 1)), 0.99)
            with self.assertWarnsRegex(UserWarning, "inf, which is treated as missing"):
                caucus.Regressor().predict([[1], [numpy.inf]])
        with caucus.share(LogisticRegression().fit(X, LABELS), X, LABELS):
            stack = StackingClassifier([("team", caucus.Classifier())], cv="prefit")
            self.assertGreater(stack.fit(X, LABELS).score(X, LABELS), 0.95)

    def test_y_as_a_column_or_one_hot(self) -> None:
        words = pandas.Series(numpy.array(["low", "middle", "high"])[LABELS], name="tide")
        for y, first in [
            (LABELS.reshape(-1, 1), 0),
            (LABELS.reshape(-1, 1).tolist(), 0),
            (words.to_frame(), "low"),
            (numpy.eye(3)[LABELS], 0),
            (pandas.get_dummies(words), "low"),
        ]:
            with caucus.share(DecisionTreeClassifier().fit(X, y), X, y, test=(X, y)) as node:
                team = caucus.Classifier().fit(X, y)
                self.assertEqual((team.predict(X)[0], team.score(X, y), node.members[0]["accuracy"]), (first, 1, 1))
        with self.assertRaisesRegex(ValueError, "y has 2 columns"):
            caucus.share(lambda rows: rows, X, numpy.hstack([X, X]))

    def test_a_function_shows_whether_it_has_labels(self) -> None:
        rows = numpy.arange(240).reshape(-1, 1)
        sixty, halves = rows[:, 0] // 4, rows[:, 0] // 20 / 2
        cases: list[Any] = [
            (lambda x: x // 4, sixty, None, 60),
            (lambda x: numpy.eye(60)[x[:, 0].astype(int) // 4], sixty, None, 60),
            (lambda x: x // 20 / 2, halves, None, 12),
            (lambda x: x / 4, sixty, None, 0),
            (lambda x: x / 40, halves, None, 0),
            (lambda x: x * 7, rows * 7, None, 0),
            (lambda x: x // 4, sixty, "number", 0),
        ]
        for function, y, as_, labels in cases:
            with caucus.share(function, rows, y, as_=as_) as node:
                self.assertEqual(len(node.ask("/card")["classes"] or []), labels)
                self.assertGreater((caucus.Classifier() if labels else caucus.Regressor()).score(rows, y), 0.95)

    def test_a_function_may_say_the_place_of_a_label(self) -> None:
        for y in [LABELS + 0.5, LABELS + 1]:
            with caucus.share(lambda x: numpy.digitize(x[:, 0], [-1, 1]), X, y):
                self.assertEqual(caucus.Classifier().fit(X, y).predict(X).tolist(), y.tolist())

    def test_a_poor_function_keeps_its_labels(self) -> None:
        rows = numpy.arange(1000).reshape(-1, 1)
        for function, labels in [
            (lambda x: x * 37 % 100, 100),
            (lambda x: x * 0, 100),
            (lambda x: (x // 10 + x % 7 + 1).clip(0, 99), 0),  # always near: a rounded number
        ]:
            with caucus.share(function, rows, rows // 10) as node:
                self.assertEqual(len(node.ask("/card")["classes"] or []), labels)

    def test_y_may_only_tell_the_labels(self) -> None:
        model = LogisticRegression().fit(X, LABELS)
        for voter, rows, y in [(model.predict, X, [0, 1, 2]), (model, X[::5], LABELS)]:
            with caucus.share(voter, rows, y):
                self.assertEqual(caucus.Classifier().fit(X, [0, 1, 2]).predict(X).tolist(), model.predict(X).tolist())
        with caucus.share(LinearRegression().fit(X, NUMBERS), X[::5], NUMBERS):
            self.assertGreater(caucus.Regressor().score(X, NUMBERS), 0.99)

    def test_a_subclass_with_its_own_arguments(self) -> None:
        class Mine(caucus.Classifier):
            def __init__(self, node: Any = None) -> None:
                super().__init__(node)

        with caucus.share(LogisticRegression().fit(X, LABELS), X, LABELS) as node:
            self.assertGreater(cross_val_score(Mine(node), X, LABELS, error_score="raise").mean(), 0.9)

    def test_a_notebook_shows_no_secret(self) -> None:
        with contextlib.redirect_stdout(io.StringIO()) as shown, caucus.share(lambda x: 3 * x, X, NUMBERS) as node:
            print(node, node._repr_html_(), caucus.Regressor(node))
            self.assertIn("node.join_link", shown.getvalue())
            self.assertNotIn(node.page.partition("#password=")[2], shown.getvalue())
            self.assertNotIn(node.join_link.partition("#join=")[2][:20], shown.getvalue())

    def test_whose_salary(self) -> None:
        random = numpy.random.default_rng(0)
        with contextlib.ExitStack() as nodes:
            link = None
            for name, start in [("ana", 90_000), ("bo", 100_000), ("me", 10_000)]:
                years = pandas.DataFrame({"years": random.uniform(0, 30, 300)})
                pay = (start + 500 * years.years + random.normal(0, 500, 300)).rename("pay")
                model = LinearRegression().fit(years, pay)
                node = nodes.enter_context(caucus.share(model, years, pay, name=name, join=link, for_="me"))
                link = node.join_link
            end = time.time() + 60
            while (len(node.members) < 3 or node.worth["state"] != "measured") and time.time() < end:
                time.sleep(0.05)
            self.assertGreater(node.worth["own_part"], 0.9, node.worth)
            self.assertGreater(caucus.Regressor().score(years, pay), 0.9)
            self.assertGreater(clone(caucus.Regressor(for_="anyone")).predict(years).mean(), 50_000)
            self.assertGreater(caucus.Regressor(for_="anyone", here=True).score(years, pay), 0.9)

    def test_load(self) -> None:
        table = pandas.DataFrame({"x": X[:, 0]})
        for y, kind in [(NUMBERS, caucus.Regressor), (LABELS, caucus.Classifier)]:
            table.assign(y=y).to_csv("table.csv", index=False)
            command = "caucus train --data table.csv --label y --model randforest --save forest.caucus"
            subprocess.run(command.split(), check=True, capture_output=True)
            with mock.patch.dict(os.environ, CAUCUS_JOIN="for another node"):
                team: Any = caucus.load("forest.caucus")
            self.assertIsInstance(team, kind)
            self.assertGreater(pickle.loads(pickle.dumps(team)).score(table, y), 0.95)
        self.assertEqual(team.predict_proba(table).argmax(axis=1).tolist(), team.predict(X).tolist())

        with tempfile.TemporaryDirectory() as folder, mock.patch("tempfile.tempdir", folder):
            team = clone(caucus.load(os.path.join(os.path.dirname(__file__), "logistic.onnx")))  # it has no names
            self.assertEqual(team.predict(pandas.DataFrame([[6.3, 3.3, 6, 2.5]], columns=list("dcba"))).tolist(), [2])
            node, team = caucus.Node(team.node.url), None
            self.assertRaisesRegex(RuntimeError, "does not recognise this model format", caucus.load, "table.csv")
            self.assertRaises(FileNotFoundError, caucus.load, "missing.caucus")
            gc.collect()
            self.assertRaisesRegex(RuntimeError, "no node responds", node.ask, "/card")
            self.assertEqual(os.listdir(folder), [])


unittest.main(buffer=True)
