"""Sharing a model harms nothing in the notebook, and the model votes with the notebook's settings."""

import contextlib
import io
import pathlib
import socket
import subprocess
import sys
import threading
import types
import unittest
import warnings
from typing import Any
from unittest import mock

import numpy
import pandas
import sklearn
from sklearn.compose import make_column_transformer
from sklearn.ensemble import VotingClassifier
from sklearn.linear_model import LogisticRegression
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer, StandardScaler

import caucus

RANDOM = numpy.random.default_rng(1)
X = pandas.DataFrame(RANDOM.normal(size=(200, 2)).round(3), columns=["a", "b"])
Y = pandas.Series(numpy.where(X.a + RANDOM.normal(size=200) / 3 > 0, "ill", "well"), name="state")
CHECKPOINT = pathlib.Path("checkpoint").absolute()

# A notebook whose clones never finish. Each of their two workers holds a connection to the test while it lives.
STUCK = """
import socket, sys, joblib, caucus
from sklearn.linear_model import LogisticRegression
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer

port, limit = int(sys.argv[1]), float(sys.argv[2])
def work():
    with socket.create_connection(("127.0.0.1", port)) as line:
        line.recv(1)
def step(rows):
    if len(rows) == 80:
        joblib.Parallel(2)(joblib.delayed(work)() for _ in range(2))
    return rows

X, y = [[i] for i in range(100)], [i % 2 for i in range(100)]
caucus._held_out.FIRST_FOLD = limit / caucus._held_out.WALL_FACTOR
caucus.share(make_pipeline(FunctionTransformer(step), LogisticRegression()).fit(X, y), X, y, name=f"stuck{port}")
input()
"""


class Saving(LogisticRegression):
    """Saves itself in the folder where it runs, as a trainer of networks does."""

    def fit(self, X: Any, y: Any) -> Any:
        pathlib.Path("checkpoint").write_text(f"{len(X)} rows")
        return super().fit(X, y)


class Clones(unittest.TestCase):
    def share(self, model: Any, **settings: Any) -> Any:
        with contextlib.redirect_stdout(io.StringIO()) as self.said:
            return self.enterContext(caucus.share(model, X, Y, name=self._testMethodName[5:40], **settings))

    def counted(self, model: Any, **settings: Any) -> int:
        (own,) = self.share(model, **settings).ask("/evaluate")["members"]
        return int(own["counted"])

    def test_the_checkpoint_stays(self) -> None:
        self.assertEqual(self.counted(Saving().fit(X, Y), held_out=True), 200)
        self.assertEqual(CHECKPOINT.read_text(), "200 rows")

    def test_other_libraries_are_cloned_only_if_asked(self) -> None:
        for model in Saving(), make_pipeline(StandardScaler(), Saving()), VotingClassifier([("net", Saving())]):
            self.assertEqual(self.counted(model.fit(X, Y)), 0)
            self.assertRegex(self.said.getvalue(), "refitting Saving might.*\n.*held_out=True")

    def test_a_module_beside_the_notebook_is_found(self) -> None:
        pathlib.Path("own_steps.py").write_text("def double(rows):\n    return 2 * rows\n")
        with mock.patch.object(sys, "path", ["", *sys.path]):
            model = make_pipeline(FunctionTransformer(__import__("own_steps").double), LogisticRegression())
            self.assertEqual(self.counted(model.fit(X, Y)), 200)

    def test_workers_end_with_the_limit_and_with_the_notebook(self) -> None:
        for limit, killed in ("600", True), ("15", False):
            with self.subTest(killed=killed), socket.create_server(("127.0.0.1", 0)) as server:
                server.settimeout(60)
                command = [sys.executable, "-c", STUCK, str(server.getsockname()[1]), limit]
                with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as notebook:
                    workers = [self.enterContext(server.accept()[0]) for _ in range(2)]
                    if killed:
                        notebook.kill()
                    for worker in workers:
                        worker.settimeout(60)
                        self.assertEqual(worker.recv(1), b"")
                    notebook.communicate(b"\n")

    def test_pandas_output_holds_for_votes_and_clones(self) -> None:
        with sklearn.config_context(transform_output="pandas"):
            by_name = make_column_transformer(("passthrough", ["a"]))
            model = make_pipeline(StandardScaler(), by_name, LogisticRegression()).fit(X, Y)
            expected = list(model.predict(X))
            self.assertEqual(self.counted(model), 200)
        self.assertEqual(list(caucus.Classifier().predict(X)), expected)

    def test_no_gradients_holds_for_votes(self) -> None:
        mode = threading.local()
        torch = types.SimpleNamespace(
            is_grad_enabled=lambda: getattr(mode, "grad", True), set_grad_enabled=lambda on: setattr(mode, "grad", on)
        )

        def net(rows: Any) -> list[str]:
            assert not torch.is_grad_enabled(), "Can't call numpy() on Tensor that requires grad"
            return ["ill"] * len(rows)

        torch.set_grad_enabled(False)
        with mock.patch.dict(sys.modules, torch=torch):
            node = self.share(net)
        self.assertEqual(list(caucus.Classifier(node).predict(X[:1])), ["ill"])

    def test_other_settings_of_one_thread_are_noticed(self) -> None:
        own = threading.local()
        own.label = "ill"
        with self.assertRaisesRegex(ValueError, "fails in the thread that serves it .*no attribute 'label'"):
            self.share(lambda rows: [own.label] * len(rows))
        with self.assertRaisesRegex(ValueError, "fails in the thread that serves it"):
            caucus.share(lambda image: own.label, labels=["ill", "well"])
        with self.assertWarnsRegex(UserWarning, "predicts differently in the thread"):
            self.share(lambda rows: [getattr(own, "label", "well")] * len(rows))
        with warnings.catch_warnings():
            warnings.filterwarnings("error", ".*in the thread")
            self.share(lambda rows: RANDOM.choice(["ill", "well"], len(rows)))


unittest.main()
