"""Print the CPU time of scoring a large table with Caucus, divided by that of calling the members' models directly.

usage: scoring.py ROWS

CPU time is summed over all processes. It needs Linux, the caucus package, and CAUCUS_BIN.
"""
import contextlib
import io
import os
import pathlib
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd
from lightgbm import LGBMClassifier
from sklearn.ensemble import RandomForestClassifier
from sklearn.linear_model import LogisticRegression
from sklearn.model_selection import cross_val_predict

import caucus

FEATURES = 20
TRAINING_ROWS = 5000
IDLE = 0.05  # CPU seconds in a second
GROUP_ROWS = 100_000
REQUIRED = {"a live team, one training table, nothing lent": 5.0, "caucus.load(pack), three training tables": 2.1}


def make_table(rows: int, seed: int) -> tuple[pd.DataFrame, pd.Series]:
    random = np.random.default_rng(seed)
    x = random.normal(size=(rows, FEATURES))
    score = x[:, 0] * x[:, 1] + np.sin(2 * x[:, 2]) + x[:, 3:12].sum(axis=1) / 3 + random.normal(0, 0.5, rows)
    return pd.DataFrame(x).add_prefix("x"), pd.Series(score > 0, dtype=int, name="late")


def cpu_seconds() -> float:
    """Return the CPU time of this process and of its children, running or ended."""
    ticks = 0
    for file in pathlib.Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):  # it has ended
            fields = file.read_text().rpartition(")")[2].split()
            if int(fields[1]) == os.getpid():
                ticks += int(fields[11]) + int(fields[12])  # utime and stime in proc(5)
    return sum(os.times()[:4]) + ticks / os.sysconf("SC_CLK_TCK")


def cost(work: Callable[[], object]) -> float:
    start = cpu_seconds()
    work()
    return cpu_seconds() - start


def run(*arguments: str) -> None:
    done = subprocess.run([os.environ["CAUCUS_BIN"], *arguments], capture_output=True, text=True)
    if done.returncode:
        sys.exit(done.stderr)


def start_team(stack: contextlib.ExitStack, models: list[Any], lend: bool, seeds: list[int]) -> Any:
    """Share each model with the table of its seed, and return the first node once the team is idle."""
    os.environ["CAUCUS_STATE_DIR"] = tempfile.mkdtemp(dir=os.getcwd())
    nodes: list[caucus.Node] = []
    with contextlib.redirect_stdout(io.StringIO()):
        for model, seed in zip(models, seeds):
            X, y = make_table(TRAINING_ROWS, seed)
            nodes.append(stack.enter_context(caucus.share(
                model.fit(X, y), X, y, name=type(model).__name__, join=nodes[0].join_link if nodes else None,
                lend=lend, listen="127.0.0.1:0", nearby=False,
                held_out=cross_val_predict(model, X, y, cv=3, method="predict_proba"),
            )))
    deadline = time.monotonic() + 60
    while lend and sum("copy" in member for member in nodes[0].members[1:]) < len(models) - 1:
        if time.monotonic() > deadline:
            sys.exit(f"not all models were lent: {nodes[0].members}")
        time.sleep(0.1)
    caucus.Classifier(nodes[0]).predict(make_table(1000, 2)[0])
    deadline = time.monotonic() + 120
    while cost(lambda: time.sleep(1)) > IDLE and time.monotonic() < deadline:  # teammates are fitting their weights
        pass
    return nodes[0]


def main(rows: int) -> None:
    models = [LGBMClassifier(n_jobs=1, verbose=-1), RandomForestClassifier(50, max_depth=8, random_state=0)]
    models = [model.fit(*make_table(TRAINING_ROWS, 0)) for model in (*models, LogisticRegression())]
    X = make_table(rows, 1)[0]
    X.to_parquet("rows.parquet", row_group_size=GROUP_ROWS)
    direct = cost(lambda: [model.predict_proba(X) for model in models])
    print(f"{f'{rows:,} rows, direct library calls':58} {direct:.2f} CPU seconds")

    too_slow = []

    def report(what: str, work: Callable[[], object], goal: float) -> None:
        ratio = cost(work) / direct
        limits = {"required": REQUIRED[what], "goal": goal} if what in REQUIRED else {"goal": goal}
        verdicts = [f"{kind} at most {x}: {'met' if ratio <= x else 'missed'}" for kind, x in limits.items()]
        print(f"{what:58} {ratio:.2f} times; {'; '.join(verdicts)}", flush=True)
        if ratio > REQUIRED.get(what, ratio):
            too_slow.append(what)

    def report_team(what: str, lend: bool, seeds: list[int]) -> None:
        with contextlib.ExitStack() as stack:
            node = start_team(stack, models, lend, seeds)
            goal = 2.5 if lend else 2.0
            report(f"a live team, {what}", lambda: caucus.Classifier(node, quorum=3).predict_proba(X), goal)
            if not lend:
                return
            run("pack", "team.caucus", "--node", node.url)
        report(f"caucus.load(pack), {what}", lambda: caucus.load("team.caucus", quorum=3).predict_proba(X), 1.0)

    report_team("one training table", lend=True, seeds=[0, 0, 0])
    command = "consensus team.caucus rows.parquet --save out.parquet".split()
    report("the CLI on Parquet, with reading and writing", lambda: run(*command), 1.5)
    report_team("three training tables", lend=True, seeds=[0, 3, 4])
    report_team("one training table, nothing lent", lend=False, seeds=[0, 0, 0])
    if too_slow:
        sys.exit(f"too slow: {'; '.join(too_slow)}. Was the machine idle?")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        main(int(sys.argv[1]))
