"""Who asks the team in Python reads whose vote is missing, and which rare cases a model misses."""

import contextlib
import io
import json
import subprocess
import time
import unittest
import warnings
from collections.abc import Callable
from typing import Any

import numpy
import pandas
from sklearn.ensemble import RandomForestClassifier
from sklearn.linear_model import LinearRegression, LogisticRegression
from sklearn.tree import DecisionTreeClassifier

import caucus
from caucus._model import Model
from caucus._rare import facts_if_missed, low_recall_warning

RANDOM = numpy.random.default_rng(1)
X = pandas.DataFrame(RANDOM.normal(size=(600, 2)).round(3), columns=["a", "b"])
PRICE = (100 + 10 * X.a + RANDOM.normal(size=600)).rename("price")
STATE = pandas.Series(["ill"] * 31 + ["well"] * 569, name="state")


def warned(ask: Callable[[], Any]) -> str:
    with warnings.catch_warnings(record=True) as said:
        warnings.simplefilter("default")
        ask()
    return "\n".join(str(warning.message) for warning in said)


class Missing(unittest.TestCase):
    def share(self, model: Any, y: Any, **settings: Any) -> Any:
        with contextlib.redirect_stdout(io.StringIO()):
            return self.enterContext(caucus.share(model, X, y, **settings))

    def wait_for(self, ask: Callable[[], Any], pattern: str) -> None:
        end = time.time() + 60
        while pattern not in (said := warned(ask)):
            self.assertLess(time.time(), end, said)
            time.sleep(0.05)

    def test_closed_notebooks_are_named_each_time(self) -> None:
        for model, y in (LinearRegression(), PRICE), (LogisticRegression(), STATE):
            node = self.share(model.fit(X, y), y, name=f"ana-{y.name}", held_out=False)
            names = [f"bo-{y.name}", f"cy-{y.name}"]
            others = [self.share(model, y, name=name, join=node.join_link, held_out=False) for name in names]
            team = caucus.Regressor(node) if y is PRICE else caucus.Classifier(node)
            self.assertNotIn("missing", warned(lambda: team.predict(X[:3])))
            for other in others:
                other.close()
            self.wait_for(lambda: team.predict(X[:3]), " and ".join(names) + " are offline")
            for ask in team.predict, getattr(team, "predict_proba", team.predict), lambda rows: team.score(rows, y):
                self.assertIn(" and ".join(names), warned(lambda: ask(X)))

    def test_a_failed_join_is_said_once_in_each_call(self) -> None:
        model = LinearRegression().fit(X, PRICE)
        with self.share(model, PRICE, name="sender", held_out=False) as sender:
            link = sender.join_link
        with self.assertWarnsRegex(UserWarning, "NOT joined"):
            team = caucus.Regressor(self.share(model, PRICE, name="late", join=link, held_out=False))
        with warnings.catch_warnings(record=True) as said:
            warnings.simplefilter("default")
            for _ in range(3):
                team.predict(pandas.concat([X] * 4))
        self.assertEqual([w.filename for w in said if "predicts alone" in str(w.message)], [__file__] * 3)
        self.share(model, PRICE, name="sender", held_out=False, listen=sender.url.partition("//")[2])
        end = time.time() + 60
        while "NOT joined" in warned(lambda: team.predict(X[:3])):
            self.assertLess(time.time(), end)
            time.sleep(0.05)

    def test_arrays_keep_the_names_of_a_team_that_is_away(self) -> None:
        def share_array(rows: Any, **settings: Any) -> Any:
            model = LinearRegression().fit(rows, PRICE.values)
            with contextlib.redirect_stdout(io.StringIO()):
                return caucus.share(model, rows, PRICE.values, name="array", held_out=False, **settings)

        with self.share(LinearRegression().fit(X, PRICE), PRICE, name="frame", held_out=False) as teammate:
            share_array(X.values, join=teammate.join_link).close()
        with share_array(X.values) as node:
            self.assertAlmostEqual(node.ask("/consensus?b=0&a=2")["prediction"], 120, delta=1)
        with share_array(X.values[:, ::-1]) as node:  # the saved names would be wrong now
            self.assertEqual(node.ask("/card")["columns"][0]["name"], "feature0")

    def test_a_model_that_finds_no_ill_patient(self) -> None:
        X.assign(state=STATE).to_csv("patients.csv", index=False)
        command = ["caucus", "serve", "--child", "--name", "lab", "--model", "logistic", "patients.csv"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as lab:
            url = json.loads(lab.stdout.readline())["page"].partition("/#")[0]
            self.assertIn("lab recalls 0 of ", warned(lambda: caucus.Classifier(url).predict(X[:14])))
        for weights, is_missed in (None, True), ({"ill": 100}, False):
            model = LogisticRegression(class_weight=weights).fit(X, STATE)
            node = self.share(model, STATE, name=f"ana-{is_missed}", held_out=False)
            model = LogisticRegression(class_weight={"ill": 100}).fit(X, STATE)
            teammate = self.share(model, STATE, name=f"bo-{is_missed}", join=node.join_link, held_out=False)
            for asked in node, teammate:
                said = warned(lambda: caucus.Classifier(asked).predict(X[:14]))
                self.assertEqual(f'{node.name} recalls 0 of 31 ("ill")' in said, is_missed, said)

    def test_a_forest_that_finds_only_the_patients_that_it_has_learnt(self) -> None:
        node = self.share(RandomForestClassifier(30, random_state=0).fit(X, STATE), STATE, name="forest")
        model = LogisticRegression(class_weight={"ill": 100}).fit(X, STATE)
        teammate = self.share(model, STATE, name="bo", join=node.join_link, held_out=False)
        self.wait_for(lambda: caucus.Classifier(teammate).predict(X[:14]), 'of 31 ("ill")')

    def test_the_label_that_is_missed_most_is_named_in_any_order_of_rows(self) -> None:
        y = ["odd"] * 15 + ["ill"] * 300 + ["well"] * 2685
        rows = [[place] for place in range(len(y))]
        for found, own, held_out in (range(15, 105), (30, 100), (90, 300)), (range(105, 315), None, None):
            said = ["well" if label == "ill" and place not in found else label for place, label in enumerate(y)]
            voter = Model(DecisionTreeClassifier().fit(rows, said), rows, y, None, None, None, None, None)
            for votes, want in (None, own), ([{"label": voter.labels.index(label)} for label in said], held_out):
                facts = facts_if_missed(voter, votes)
                self.assertEqual(facts and facts["rare"], want and {"label": "ill", "found": want[0], "rows": want[1]})
                if facts:
                    self.assertRegex(low_recall_warning(facts["rare"]), 'checked training rows.*threshold="balanced"')


unittest.main()
