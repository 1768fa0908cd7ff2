"""The CPU time of Classifier.predict on a large table, divided by that of calling the members' models directly.

Run it with the environment of processes.environment. It prints the ratio of each round, as JSON.
"""
import contextlib
import io
import json
import time

import pandas as pd
import psutil
from lightgbm import LGBMClassifier
from sklearn.datasets import make_classification

import caucus
import processes

MEMBERS = 3
TRAINING_ROWS = 2000  # of each member
ROWS = 100_000
FEATURES = 30
ROUNDS = 5


def cpu_seconds() -> float:
    """Return the CPU time of this process, which runs the models, and of its nodes."""
    nodes = [child.cpu_times() for child in psutil.Process().children(recursive=True)]
    return time.process_time() + float(sum(times.user + times.system for times in nodes))


def make_table() -> tuple[pd.DataFrame, pd.Series]:
    """Return floats, and one column each with integers, missing values and categories."""
    x, y = make_classification(MEMBERS * TRAINING_ROWS + ROWS, FEATURES, n_informative=FEATURES // 2, random_state=0)
    table = pd.DataFrame(x).add_prefix("x")
    table["x0"] = (10 * table.x0).astype(int)
    table["x1"] = table.x1.mask(table.x3 > table.x3.quantile(0.95))
    table["x2"] = pd.qcut(table.x2, 4, labels=list("abcd"))
    return table, pd.Series(y, name="outcome")


def measure(nodes: contextlib.ExitStack) -> list[float]:
    table, y = make_table()
    new = table[-ROWS:]
    models = []
    team: list[caucus.Node] = []
    for number in range(MEMBERS):
        rows = slice(number * TRAINING_ROWS, (number + 1) * TRAINING_ROWS)
        models.append(LGBMClassifier(n_jobs=1, verbose=-1).fit(table[rows], y[rows]))
        link = team[0].join_link if team else None
        team.append(nodes.enter_context(caucus.share(
            models[-1], table[rows], y[rows], name=f"member{number}", join=link, listen="127.0.0.1:0", nearby=False,
            held_out=False,
        )))

    def do_all_vote() -> bool:
        question = {"instances": json.loads(new[:2].to_json(orient="values")), "patient": True}
        return [vote["outcome"] for vote in team[0].ask("/consensus", question)["votes"]] == ["ok"] * MEMBERS

    processes.wait_for(do_all_vote, "the team")
    ratios = []
    for _ in range(ROUNDS):
        start = time.thread_time()
        for model in models:
            model.predict_proba(new)
        direct = time.thread_time() - start
        start = cpu_seconds()
        caucus.Classifier(team[0]).predict(new)
        ratios.append((cpu_seconds() - start) / direct)
    return ratios


if __name__ == "__main__":
    with contextlib.redirect_stdout(io.StringIO()), contextlib.ExitStack() as stack:
        result = measure(stack)
    print(json.dumps(result))
