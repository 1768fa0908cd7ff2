"""Notebooks with their own columns."""

import contextlib
import io
import os
import pathlib
import re
import subprocess
import tempfile
import time
import unittest
import warnings
from collections.abc import Callable, Iterator
from typing import Any
from unittest import mock

import numpy
import pandas
from sklearn.feature_extraction.text import CountVectorizer
from sklearn.linear_model import LogisticRegression
from sklearn.tree import DecisionTreeClassifier

import caucus


def passengers(count: int, first: int = 1) -> Any:
    """Return made-up rows with names, categories, gaps and their answers."""
    random = numpy.random.default_rng(first)
    rows = pandas.DataFrame({"PassengerId": range(first, first + count), "Pclass": random.integers(1, 4, count)})
    rows["Sex"] = random.choice(["female", "male"], count)
    rows["Name"] = [f"Family{i}, {'Mrs' if sex == 'female' else 'Mr'}. Sam" for i, sex in zip(rows.index, rows.Sex)]
    rows["Age"] = numpy.where(random.random(count) < 0.2, numpy.nan, random.uniform(1, 70, count).round(1))
    rows["SibSp"], rows["Parch"] = random.integers(0, 3, (2, count))
    rows["Fare"] = (random.uniform(20, 90, count) / rows.Pclass).round(2)
    rows["Asleep"] = random.choice(numpy.array([True, False, numpy.nan], object), count)
    rows["Survived"] = ((rows.Sex == "female") ^ (random.random(count) < 0.1)).astype(int)
    return rows


TRAIN, TEST = passengers(400), passengers(60, first=401)
Y = TRAIN.Survived


def wait_for(condition: Callable[[], Any]) -> None:
    end = time.time() + 60
    while not condition():
        assert time.time() < end, "it does not happen"
        time.sleep(0.05)


@contextlib.contextmanager
def warned() -> Iterator[list[warnings.WarningMessage]]:
    with warnings.catch_warnings(record=True) as said:
        warnings.simplefilter("always", UserWarning)
        yield said


def text(said: list[warnings.WarningMessage]) -> str:
    return "\n".join(str(warning.message) for warning in said)


def title(rows: Any) -> Any:
    return rows.Name.str.extract(r", (\w+)", expand=False)


def dummies_and_median(rows: Any) -> Any:
    rows["Age"] = rows.Age.fillna(rows.Age.median())  # it changes what it gets
    rows["Asleep"] = rows.Asleep.astype(str)
    rows = rows.drop(columns=["Survived", "PassengerId", "Name"]).assign(Title=title(rows))
    return pandas.get_dummies(rows, columns=["Pclass", "Sex", "Title", "Asleep"], drop_first=True)


def codes_and_mean(rows: Any) -> Any:
    return numpy.c_[title(rows).astype("category").cat.codes, rows.Age.fillna(rows.Age.mean())]


def scaled(rows: Any) -> Any:
    return ((rows[["Fare"]] - rows.Fare.mean()) / rows.Fare.std()).sort_values("Fare")


def by_maximum(rows: Any) -> Any:
    return (rows[["Fare"]] / rows.Fare.max()).values.tolist()


class Contest(unittest.TestCase):
    def setUp(self) -> None:
        self.nodes = contextlib.ExitStack()
        folder = self.nodes.enter_context(tempfile.TemporaryDirectory(ignore_cleanup_errors=True))
        self.nodes.enter_context(mock.patch.dict(os.environ, CAUCUS_STATE_DIR=folder))
        self.addCleanup(self.nodes.close)

    def share(self, *arguments: Any, **settings: Any) -> Any:
        return self.nodes.enter_context(caucus.share(*arguments, **settings))

    def test_the_page_for_a_contest_team(self) -> None:
        TRAIN.assign(Ticket=TRAIN.PassengerId // 5).to_csv("train.csv", index=False)
        TEST.drop(columns="Survived").assign(Ticket=1).to_csv("test.csv", index=False)
        page = (pathlib.Path(__file__).parents[2] / "docs/guides/competition.md").read_text("utf-8")
        start, bo, cy, ana, link, mended, _ = re.findall("```python\n(.*?)```", page, re.S)
        for cell in bo, cy, ana + link:
            notebook: dict[str, Any] = {}
            exec(start + cell, notebook)
            self.addCleanup(notebook["node"].close)
            if cell in (bo, cy):
                notebook["node"].close()
        rows = pandas.read_csv("test.csv").dropna().to_dict("records")
        votes = notebook["node"].ask("/consensus", {"instances": rows})
        self.assertEqual([vote["outcome"] for vote in votes["votes"]], ["ok"] * 3)
        submission = pandas.read_csv("submission.csv")
        self.assertEqual(submission.PassengerId.tolist(), TEST.PassengerId.tolist())
        self.assertEqual(submission.Survived.tolist(), (TEST.Sex == "female").astype(int).tolist())
        exec(mended, notebook)
        caucus._node.shared[-1].close()
        wait_for(lambda: [bool(m.get("rank")) for m in notebook["node"].evaluate()["members"]] == [True] * 4)

    def test_a_row_gets_the_same_answer_alone_and_in_a_file(self) -> None:
        file = TEST[:20].drop(columns="Survived").assign(Age=TEST.Age + 40)  # they move the median
        file.loc[3, "Name"], file.loc[5, "Fare"] = "Oliva, Dona. Sam", 400  # a new first category, and a new maximum
        rows = file.astype(object).where(file.notna(), None).to_dict("records")
        for prepare in [dummies_and_median, codes_and_mean, scaled, by_maximum]:
            made = prepare(TRAIN.copy())
            made = made.sort_index() if hasattr(made, "sort_index") else made
            model = LogisticRegression(max_iter=1000).fit(made, Y)
            with self.subTest(prepare.__name__), caucus.share(model, TRAIN, Y, prepare=prepare) as node:
                alone = [node.ask("/predict", {"instances": [row]})["probabilities"][0] for row in rows]
                batched = node.ask("/predict", {"instances": rows * 5})["probabilities"]
                numpy.testing.assert_allclose(batched, alone * 5, atol=1e-12, rtol=0)  # BLAS rounds by batch size
                known = caucus.Classifier().predict_proba(TRAIN[:20])
                numpy.testing.assert_allclose(known, model.predict_proba(made[:20]), atol=0.01)

    def test_a_large_table_keeps_its_rare_categories(self) -> None:
        train = passengers(5000)
        train.loc[1, "Name"] = "Rare, Capt. Sam"
        model = LogisticRegression(max_iter=1000).fit(dummies_and_median(train.copy()), train.Survived)
        self.share(model, train, train.Survived.to_numpy(), prepare=dummies_and_median)
        self.assertEqual(caucus.Classifier().predict(TEST).tolist(), (TEST.Sex == "female").astype(int).tolist())

    def test_the_card_is_that_of_the_raw_table_and_nothing_is_lent(self) -> None:
        words = CountVectorizer().fit(TRAIN.Name)
        model = LogisticRegression().fit(words.transform(TRAIN.Name), Y)
        with self.assertWarnsRegex(UserWarning, "not lent: prepare is Python"):
            node = self.share(model, TRAIN, Y, prepare=lambda x: words.transform(x.Name), test=(TRAIN, Y), lend=True)
        self.assertEqual([column["name"] for column in node.ask("/card")["columns"]], list(TRAIN.columns[:-1]))
        self.assertGreater(node.members[0]["accuracy"], 0.85)

    def test_a_wrong_prepare_says_what_to_do(self) -> None:
        for rows, prepare, advice in [
            (TRAIN, TRAIN, "pass its name"),
            (TRAIN.values, title, "a DataFrame of the raw rows"),
            (TRAIN, lambda x: None, "prepare returns None"),
            (TRAIN, lambda x: x.dropna(), "drop no rows"),
        ]:
            self.assertRaisesRegex(ValueError, advice, caucus.share, len, rows, Y, prepare=prepare)

    def test_notes_are_warnings_once_each(self) -> None:
        columns = ["Pclass", "Fare"]
        TRAIN[columns + ["Survived"]].to_csv("table.csv", index=False)
        subprocess.run("caucus train table.csv --model tree --save tree.caucus".split(), capture_output=True)
        model = DecisionTreeClassifier().fit(TRAIN[columns], Y)
        node = self.share(model, TRAIN[columns], Y)
        command = ["caucus", "serve", "--child", "--model-file=tree.caucus", "--lend"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as lender:
            assert lender.stdout and lender.stdout.readline()
            subprocess.run("caucus pack team.caucus".split(), check=True, capture_output=True)
        with self.assertRaisesRegex(RuntimeError, 'no column Fare.*"Cabin"'):  # for a notebook, each feature counts
            caucus.Classifier(node).predict(pandas.DataFrame({"Pclass": [1] * 1500, "Cabin": "C85"}))
        for team in [caucus.load("tree.caucus"), caucus.load("team.caucus")]:  # Fare is no key feature of these
            with warned() as said:
                for _ in range(2):
                    team.predict(pandas.DataFrame({"Pclass": [1] * 1500, "Cabin": "C85"}))
            self.assertEqual(text(said).count("needs Fare, which is missing"), 1, text(said))
            self.assertEqual(text(said).count("Cabin"), 1, text(said))  # it may be Fare under another name
            with warned() as said:
                team.predict(pandas.DataFrame({"Pclass": [1] * 1500, "Fare": 30.0, "Cabin": "C85"}))
            self.assertNotIn("Cabin", text(said))  # if no feature is missing, an unused column is only a hint

    def test_who_is_blind_is_named(self) -> None:
        link, nodes = None, []
        for number, made in enumerate(
            [
                TRAIN[["Pclass"]].assign(Sex=TRAIN.Sex.map({"male": 0, "female": 1})),
                pandas.get_dummies(TRAIN[["Pclass", "Sex"]]),
                TRAIN[["Pclass"]].assign(Title=(title(TRAIN) == "Mr") * 1, Family=TRAIN.SibSp + TRAIN.Parch),
            ]
        ):
            node = self.share(LogisticRegression().fit(made, Y), made, Y, name=f"node-{number + 1}", join=link)
            link = node.join_link
            nodes.append(node)
        node = nodes[1]  # the others refuse a table that lacks their own features
        wait_for(lambda: [m["state"] for m in node.members] == ["online"] * 3)
        TEST.to_csv("test.csv", index=False)
        command = ["caucus", "consensus", "test.csv", "--save", "out.csv", "--node", node.url]
        with warned() as said:
            caucus.Classifier(node).predict(TEST)
        for notes in [text(said), subprocess.run(command, capture_output=True, text=True).stderr]:
            self.assertIn("the model of node-3 needs Title and Family, which are missing", notes)
            self.assertIn("the model of node-1 needs Sex as a number, which is missing", notes)
            self.assertEqual((notes.count(" missing"), notes.count("prepare=")), (2, 1), notes)

    def test_two_functions_are_no_copies(self) -> None:
        X = TRAIN[["Pclass", "Fare"]]
        first = self.share(lambda rows: rows.Pclass // 3, X, Y, name="ana")
        with warned() as said:
            self.share(lambda rows: (rows.Fare > 30) * 1, X, Y, name="bo", join=first.join_link)
            for name, column in [("cy", "Pclass"), ("di", "Fare")]:
                model = LogisticRegression().fit(X[[column]], Y)
                self.share(model, X, Y, prepare=lambda rows, c=column: rows[[c]], name=name, join=first.join_link)
        wait_for(lambda: len(first.members) == 4)
        self.assertEqual([m.get("copy_of") for m in first.members], [None] * 4, text(said))

    def test_names_and_teams_of_last_time(self) -> None:
        X = TRAIN[["Pclass", "Fare"]]
        linear, tree = LogisticRegression().fit(X, Y), DecisionTreeClassifier().fit(X, Y)
        with caucus.share(linear, X, Y, name="LogisticRegression") as old:
            with caucus.share(tree, X, Y, join=old.join_link) as new:
                self.assertRegex(new.name, r"^[\w-]+-DecisionTreeClassifier$")
                wait_for(lambda: [m["name"] for m in old.members] == [old.name, new.name])
        for model, before in [(linear, old), (tree, new)]:
            with contextlib.redirect_stdout(io.StringIO()) as shown, caucus.share(model, X, Y) as node:
                self.assertEqual((node.name, node.password), (before.name, before.password))
                self.assertNotIn("a new node", shown.getvalue())
        with contextlib.redirect_stdout(io.StringIO()) as shown, caucus.share(linear.predict, X, Y):
            self.assertRegex(shown.getvalue(), 'This is a new node.* name="DecisionTreeClassifier"')
        with caucus.share(linear.predict, X, Y, name="DecisionTreeClassifier") as node:
            renamed = new.name.replace("DecisionTreeClassifier", "predict")
            self.assertEqual((node.name, node.password), (renamed, new.password))

    def test_advice_is_python(self) -> None:
        with self.assertRaisesRegex(RuntimeError, 'use for_="me" or for_="anyone"'):
            caucus.share(lambda rows: rows.Pclass // 3, TRAIN[["Pclass"]], Y, for_="you")
        with warned() as said:
            self.share(lambda rows: rows.Pclass // 3, TRAIN[["Pclass"]], Y, tunnel="127.0.0.1:1")
        self.assertIn('start with tunnel="cloudflared" or tunnel="ngrok"', text(said))


unittest.main(buffer=True)
