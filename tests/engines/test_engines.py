"""Runs the snippets of docs/guides/engines.md on real clusters, for `make engines`.

The workers have their own home and temporary directory. The pack is deleted once the driver has loaded it.
"""
import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pandas as pd
import psutil
import pytest
from lightgbm import LGBMClassifier
from sklearn.datasets import make_classification
from sklearn.ensemble import RandomForestClassifier
from sklearn.linear_model import LogisticRegression

import caucus

GUIDE = Path(__file__).parents[2] / "docs" / "guides" / "engines.md"
SNIPPETS = dict(re.findall(r"^## ([^\n]+).*?```python\n(.*?)```", GUIDE.read_text("utf-8"), re.DOTALL | re.MULTILINE))
WORKERS = 2
PARTS = 8

VALUES, CLASSES = make_classification(2000, 6, n_informative=4, random_state=0)
TABLE = pd.DataFrame(VALUES).add_prefix("x")
NEW = TABLE[400:].reset_index(names="row")

pytestmark = pytest.mark.filterwarnings("error:.*not lent", "ignore:no model receives these columns")


def run_snippet(heading: str, **names: Any) -> dict[str, Any]:
    assert len(SNIPPETS[heading].splitlines()) <= 10
    exec(SNIPPETS[heading], names)
    return names


def wait_for(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.2)


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[caucus.Node]:
    """One of three members, all of which lend. Its weights are fixed, so that they cannot change during a test."""
    models = {
        "gbm": LGBMClassifier(n_estimators=20, n_jobs=1, verbose=-1),
        "forest": RandomForestClassifier(10, random_state=0),
        "linear": LogisticRegression(),
    }
    X, y = TABLE[:400], CLASSES[:400]
    with pytest.MonkeyPatch.context() as patch, contextlib.ExitStack() as stack:
        patch.setenv("CAUCUS_STATE_DIR", str(tmp_path_factory.mktemp("driver")))
        nodes: list[caucus.Node] = []
        for name, model in models.items():
            nodes.append(stack.enter_context(caucus.share(
                model.fit(X, y), X, y, name=name, join=nodes[0].join_link if nodes else None,
                lend=True, held_out=False, weights={name: 2}, listen="127.0.0.1:0", nearby=False,
            )))
        wait_for(lambda: sum("copy" in member for member in nodes[0].members[1:]) == 2)
        yield nodes[0]


@pytest.fixture
def pack(node: caucus.Node, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Any:
    monkeypatch.chdir(tmp_path)
    subprocess.run([os.environ["CAUCUS_BIN"], "pack", "team.caucus", "--node", node.url], check=True)
    team = run_snippet("Load a pack")["team"]
    os.remove("team.caucus")
    return team.set_params(quorum=3)


@pytest.fixture
def worker(node: caucus.Node, tmp_path: Path) -> Iterator[dict[str, str]]:
    """The workers' environment. After the test, they must have left no node and no folder."""
    home = tmp_path / "worker"
    home.mkdir()
    paths = dict.fromkeys(["HOME", "TMPDIR", "CAUCUS_STATE_DIR"], str(home))
    yield {**paths, "CAUCUS_PASSWORD": node.password}
    wait_for(lambda: count_nodes(str(home)) == 0)
    assert not list(home.glob("caucus-*"))


def count_nodes(folder: str) -> int:
    commands = (" ".join(process.info["cmdline"] or []) for process in psutil.process_iter(["cmdline"]))
    return sum(f"--model-file={folder}" in command for command in commands)


def with_a_crash(team: Any, trigger: Path) -> Any:
    """Return an estimator that kills the first worker that has used it, in the middle of its task."""
    def predict(part: pd.DataFrame) -> Any:
        predictions = team.predict(part)
        with contextlib.suppress(FileNotFoundError):
            trigger.unlink()
            os.kill(os.getpid(), signal.SIGKILL)
        return predictions

    trigger.touch()
    return SimpleNamespace(predict=predict)


def check_engine(heading: str, pack: Any, node: caucus.Node, worker: dict[str, str], **names: Any) -> None:
    os.mkdir("rows")
    for part in range(PARTS + 1):  # the last one is empty
        NEW[NEW.row % PARTS == part].to_parquet(f"rows/part.{part}.parquet", index=False)
    live = run_snippet("A live team", LINK=node.page)["team"]
    trigger = Path("crash").resolve()
    for team in live, pack:
        for crashes in True, False:
            run_snippet(heading, team=with_a_crash(team, trigger) if crashes else team, **names)
            assert not trigger.exists()
            assert list(pd.read_parquet("scored").sort_values("row").prediction) == list(team.predict(NEW))
            shutil.rmtree("scored")
    wait_for(lambda: 1 <= count_nodes(worker["TMPDIR"]) <= WORKERS)
    with pytest.raises(Exception, match="only 3 voted, but the quorum is 4"):
        run_snippet(heading, team=live.set_params(quorum=4), **names)


def test_dask(pack: Any, node: caucus.Node, worker: dict[str, str]) -> None:
    from distributed import Client, LocalCluster

    addresses = {"host": "127.0.0.1", "dashboard_address": "127.0.0.1:0"}
    cluster = LocalCluster(n_workers=WORKERS, threads_per_worker=2, processes=True, env=worker, **addresses)
    with cluster, Client(cluster):
        check_engine("Dask", pack, node, worker)


def test_spark(pack: Any, node: caucus.Node, worker: dict[str, str], monkeypatch: pytest.MonkeyPatch) -> None:
    import pyspark.sql

    home = Path("spark").resolve()  # local-cluster writes its logs there
    home.mkdir()
    for name in "bin", "jars", "python":
        (home / name).symlink_to(Path(pyspark.__file__).with_name(name))
    monkeypatch.setenv("SPARK_HOME", str(home))
    monkeypatch.setenv("SPARK_LOCAL_IP", "127.0.0.1")
    monkeypatch.setenv("PYSPARK_PYTHON", sys.executable)
    monkeypatch.setenv("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")  # these short jobs need no optimising compiler
    settings = {f"spark.executorEnv.{name}": value for name, value in worker.items()} | {
        "spark.ui.enabled": "false",
        "spark.sql.files.maxPartitionBytes": "1m",  # a task for each file
        "spark.python.authenticate.socketTimeout": "120s",
    }
    builder = pyspark.sql.SparkSession.builder.master(f"local-cluster[{WORKERS},1,1024]").config(map=settings)
    with builder.getOrCreate() as spark:
        check_engine("Spark", pack, node, worker, spark=spark)


def test_mlflow(pack: Any, worker: dict[str, str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MLFLOW_DISABLE_TELEMETRY", "true")
    run_snippet("MLflow", team=pack, WHEEL="caucus-1-py3-none-any.whl")
    NEW.to_parquet("rows")
    code = "import mlflow, pandas; print(*mlflow.pyfunc.load_model('model').predict(pandas.read_parquet('rows')))"
    output = subprocess.check_output([sys.executable, "-c", code], env=os.environ | worker)
    assert list(map(int, output.split())) == list(pack.predict(NEW))


def test_shap_plots_an_explanation(node: caucus.Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MPLBACKEND", "agg")
    (snippet,) = re.findall(r"```python\n(.*?)```", GUIDE.with_name("prediction.md").read_text("utf-8"), re.DOTALL)
    names: dict[str, Any] = {"caucus": caucus, "node": node, "X_test": TABLE[-3:]}
    exec(snippet, names)
    sums = names["values"].base_values + names["values"].values.sum(axis=1)
    assert sums == pytest.approx(names["team"].predict_proba(TABLE[-3:]))
