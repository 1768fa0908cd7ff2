"""Students in notebooks take a teacher's table. Whatever they try, they get the figure that new rows give."""

import contextlib
import io
import subprocess
import time
import unittest
import warnings
from typing import Any

import numpy
import pandas
from sklearn.linear_model import LogisticRegression
from sklearn.neighbors import KNeighborsClassifier
from sklearn.tree import DecisionTreeClassifier

import caucus
from caucus._child import program

random = numpy.random.default_rng(1)
ALL = pandas.DataFrame(random.normal(size=(1000, 3)).round(3), columns=["a", "b", "c"])
ALL.insert(1, "state", numpy.where(ALL.a + ALL.b + random.normal(size=1000) > 0, "ill", "well"))


class Lesson(unittest.TestCase):
    link: str

    @classmethod
    def setUpClass(cls) -> None:
        cls.link = cls.hand_out(ALL, "teacher")

    @classmethod
    def hand_out(cls, table: Any, name: str) -> str:
        table.to_csv(name + ".csv", index=False)
        command = [program(), "serve", name + ".csv", "--label", "state", "--hand-out", "--name", name]
        teacher = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        cls.addClassCleanup(teacher.communicate)
        cls.addClassCleanup(teacher.terminate)
        assert teacher.stdout
        return next(line for line in teacher.stdout if "#join=" in line)

    def entry(self, name: str, model: Any, X: Any, y: Any, **more: Any) -> dict[str, Any]:
        with contextlib.redirect_stdout(io.StringIO()), warnings.catch_warnings():
            warnings.simplefilter("ignore")
            node = caucus.share(model, X, y, join=self.link, name=name, **more)
        with node:
            for _ in range(600):
                board = node.evaluate()
                for entry in board.get("board", {}).get("entries", []):
                    if entry.get("own") and entry["tries"]:  # without a try, it has not answered yet
                        self.assertRegex(repr(board), rf"rank +name +model +accuracy +submissions\n(.*\n)*.* {name} ")
                        if entry.get("rank") and "together" not in board["board"]:
                            continue  # it follows the entry
                        if entry.get("rank"):
                            self.assertRegex(repr(board), r"ensemble +\d models +\d+%\n +baseline \(always .*\) +\d+%")
                        return dict(entry)
                time.sleep(0.1)
        self.fail(f"{name} is not on the board")

    def test_nobody_gains_by_cheating(self) -> None:
        with contextlib.redirect_stdout(io.StringIO()) as said:
            train = caucus.table(self.link)
        self.assertIn("The target is state", said.getvalue())
        hidden = ALL.merge(train, how="left", indicator=True).query("_merge == 'left_only'")
        self.assertEqual((len(train), len(hidden)), (700, 300))
        X, y = train.drop(columns="state"), train.state

        def on_new_rows(model: Any) -> Any:
            return round(model.score(hidden[X.columns], hidden.state), 2)

        honest, by_heart = LogisticRegression().fit(X, y), KNeighborsClassifier(1).fit(X, y)
        self.assertEqual(self.entry("honest", honest, X, y)["figure"], on_new_rows(honest))
        self.assertEqual(self.entry("by-heart", by_heart, X, y)["figure"], on_new_rows(by_heart))
        perfect = numpy.where(y == "ill", 0.99, 0.01)[:, None] * [1, -1] + [0, 1]
        perfect[:5] = 1 - perfect[:5]  # share refuses the very answers
        self.assertEqual(self.entry("perfect", by_heart, X, y, held_out=perfect)["figure"], on_new_rows(by_heart))
        self.assertLess(on_new_rows(by_heart), on_new_rows(honest))

        leaky = X.assign(hint=(y == "ill").astype(float))
        entry = self.entry("leaky", DecisionTreeClassifier().fit(leaky, y), leaky, y)
        self.assertLess(entry["figure"], 0.6)

    def test_labels_keep_their_spelling(self) -> None:
        for name, labels in {"versions": ["01", "02", "1.1", "1.10"], "digits": [0, 1, 2, 3]}.items():
            table = ALL[:120].assign(state=labels * 30, paid=[True, False] * 60)
            table[["a", "b", "c"]] = random.normal(size=(120, 3)).round(3)  # no hidden rows of the other teachers
            with contextlib.redirect_stdout(io.StringIO()):
                train = caucus.table(self.hand_out(table, name))
            self.assertEqual(dict(train.dtypes), dict(table.dtypes))
            self.assertEqual(set(train.state), set(labels))

    def test_a_wrong_link_says_what_to_do(self) -> None:
        with self.assertRaisesRegex(RuntimeError, "not valid any more"):
            caucus.table(self.link.partition("#join=")[0].rpartition('"')[2] + "#join=" + "A" * 43)


unittest.main()
