"""A team that is never online together: lent answers, and files."""

import os
import pathlib
import subprocess
import tempfile
import unittest
from typing import Any
from unittest import mock

import numpy
import pandas
from sklearn.linear_model import LogisticRegression

import caucus
from caucus._child import program

ROWS = pandas.DataFrame(numpy.random.default_rng(1).normal(size=(130, 3)), columns=["a", "b", "c"])
TRAIN, TEST, OTHER = ROWS[:100], ROWS[100:120], ROWS[120:]
Y = (TRAIN.a + TRAIN.b > 0).astype(int)


class Mail(unittest.TestCase):
    def setUp(self) -> None:
        state = mock.patch.dict(os.environ, CAUCUS_STATE_DIR=tempfile.mkdtemp(dir=os.getcwd()))
        state.start()
        self.addCleanup(state.stop)

    def share(self, name: Any, X: Any = TRAIN, C: float = 1, **settings: Any) -> Any:
        node = caucus.share(LogisticRegression(C=C).fit(X, Y), X, Y, name=name, held_out=False, **settings)
        self.addCleanup(node.close)
        return node

    def assert_bo_votes(self, node: Any, X: Any, rows: Any) -> None:
        """Check that Bo's model, which is far less sure than Ana's, has a part in the answer to each row."""
        ana, bo = (LogisticRegression(C=C).fit(X, Y).predict_proba(rows)[:, 1] for C in (1, 0.01))
        share = (caucus.Classifier(node, for_="anyone").predict_proba(rows)[:, 1] - ana) / (bo - ana)
        self.assertGreater(share.min(), 0.1, share)

    def test_a_file_answers_the_lent_rows_in_each_form(self) -> None:
        for form, (X, lent, asked) in {
            "numpy": (TRAIN.to_numpy(), TEST.to_numpy(), TEST.to_numpy()),
            "reordered": (TRAIN, TEST[["c", "a", "b"]].assign(extra=1), TEST[::-1]),
            "float32 lent": (TRAIN, TEST.astype("float32"), TEST),
            "float32 asked": (TRAIN, TEST, TEST.astype("float32")),
        }.items():
            with self.subTest(form):
                with self.share("bo", X, C=0.01, lend=lent) as bo:
                    bo.save("bo.caucus")
                with self.share("ana", X, with_="bo.caucus") as ana:
                    self.assert_bo_votes(ana, X, asked)

    def test_lent_rows_with_dates_are_found(self) -> None:
        def prepare(rows: Any) -> Any:
            return rows.assign(day=rows.day.dt.dayofweek)

        X, test = (rows.assign(day=pandas.date_range("2024-01-01", periods=len(rows))) for rows in (TRAIN, TEST))
        weak, strong = (LogisticRegression(C=C).fit(prepare(X), Y) for C in (0.01, 1))
        with caucus.share(weak, X, Y, prepare=prepare, name="bo", held_out=False, lend=test) as bo:
            bo.save("bo, dates.caucus")
        with caucus.share(strong, X, Y, prepare=prepare, name="ana", held_out=False, with_="bo, dates.caucus") as ana:
            joint = caucus.Classifier(ana, for_="anyone").predict_proba(test)
            self.assertIn(f"from a file, lent predictions: {len(test)}", ana.members._repr_html_())
        own, lent = (model.predict_proba(prepare(test)) for model in (strong, weak))
        self.assertGreater(((joint - own) / (lent - own)).min(), 0.1)

    def test_a_row_that_was_not_lent_needs_its_owner(self) -> None:
        ana = self.share("ana")
        with self.share("bo", C=0.01, lend=TEST, join=ana.join_link):
            self.assert_bo_votes(ana, TRAIN, OTHER)
        cy = self.share("cy", join=ana.join_link, trust="bo")  # or the audit would mute so unsure a model
        ana.close()
        self.assert_bo_votes(cy, TRAIN, TEST)
        for rows in OTHER, ROWS[100:]:
            with self.assertWarnsRegex(UserWarning, r"\bbo\b"):
                caucus.Classifier(cy).predict(rows)

    def test_a_closed_node_lends_answers_only_with_consent(self) -> None:
        for switch in "here", "members_only":
            closed: dict[str, Any] = {switch: True}
            with self.assertWarnsRegex(UserWarning, "allow_guessing=True"):
                node = self.share(switch, lend=TEST, **closed)
            self.assertRaisesRegex(RuntimeError, "allow_guessing=True", node.save, "closed.caucus")
            self.assertFalse(os.path.exists("closed.caucus"))
        self.share("bo", C=0.01, lend=TEST, members_only=True, allow_guessing=True).save("closed.caucus")
        self.assert_bo_votes(self.share("ana", with_=["closed.caucus"]), TRAIN, TEST)

    def test_a_file_names_its_member_and_votes_until_it_is_left_out(self) -> None:
        path = pathlib.Path("mail, new", "bo.caucus")
        path.parent.mkdir()
        with self.share(None, C=0.01, lend=TEST) as bo:
            self.assertRaisesRegex(ValueError, '"bo.caucus"', bo.save, "bo.csv")
            self.assertRaisesRegex(FileNotFoundError, "no folder lost", bo.save, "lost/bo.caucus")
            bo.save(path)
        self.assertRaisesRegex(RuntimeError, "no node responds", bo.save, path)
        sheet = subprocess.check_output([program(), "privacy", path], text=True)
        self.assertIn(f"its predictions for {len(TEST)} rows", sheet)
        for files, names in ([path, path], ["ana", "bo"]), (None, ["ana"]):
            self.assertEqual([m["name"] for m in self.share("ana", with_=files).members], names)

    def test_saving_replaces_only_an_earlier_export(self) -> None:
        subprocess.check_output([program(), "train", "--save", "trained.caucus"])
        self.share("cy", C=0.1, lend=TEST).save("input.caucus")
        bo = self.share("bo", C=0.01, lend=TEST, with_="input.caucus")
        for name, reason in ("trained.caucus", "not an exported model"), ("input.caucus", "an input"):
            before = pathlib.Path(name).read_bytes()
            self.assertRaisesRegex(FileExistsError, reason, bo.save, name)
            self.assertEqual(pathlib.Path(name).read_bytes(), before)
        bo.save("twice.caucus")
        bo.save("twice.caucus")

    def test_a_file_in_the_home_folder_harms_no_other(self) -> None:
        other = pathlib.Path("home.caucus.tmp")
        other.write_text("mine")
        with mock.patch.dict(os.environ, HOME=os.getcwd()):
            self.share("bo", C=0.01, lend=TEST).save("~/home.caucus")
            self.assertEqual(other.read_text(), "mine")
            self.assert_bo_votes(self.share("ana", with_="~/home.caucus"), TRAIN, TEST)

    def test_the_next_day_nobody_is_online(self) -> None:
        with self.share("bo") as bo:
            link = bo.join_link
            self.share("ana", lend=TEST, join=link).close()
        with mock.patch("builtins.print") as shown, mock.patch("warnings.warn", shown):
            self.share("ana", lend=TEST, join=link)
        self.assertNotRegex(str(shown.call_args_list), "Flask|Nobody has")

    def test_mistakes_are_refused_in_words(self) -> None:
        for lend, words in [
            ("test.csv", "read_csv"),
            (TEST[:0], "no rows"),
            (TEST[["a", "b"]], "no column c"),
            (TEST.to_numpy()[:, :2], "2 columns, but X has 3"),
        ]:
            self.assertRaisesRegex(ValueError, words, self.share, "bo", lend=lend)
        TEST.to_csv("table.caucus")
        for file, words in ("lost.caucus", "no file .*lost.caucus.*with_="), ("table.caucus", "not a Caucus model"):
            self.assertRaisesRegex(RuntimeError, words, self.share, "ana", with_=[file])


unittest.main(buffer=True)
