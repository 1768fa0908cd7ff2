"""Caucus with default settings: one real node per owner, and one node with the pooled rows."""
import contextlib
import json
import resource
import tempfile
from pathlib import Path
from typing import Any

import numpy as np

import processes
import results
from processes import Server
from splits import OWNER, TARGET, Array, Frame, Split, features


def training_flags(split: Split, rows: Frame, file: Path) -> list[str]:
    """Write rows to file without their owner, and return the arguments that train on it."""
    rows.drop(columns=OWNER).to_csv(file, index=False)
    return [str(file), "--label", TARGET, "--as", "number" if split.regression else "labels"]


def predict(node: Server, route: str, split: Split, rows: Frame, train: Frame) -> Array:
    """Ask node about rows. A row on which it abstains gets the mean target of train."""
    body: dict[str, Any] = {"instances": json.loads(features(rows).to_json(orient="records"))}
    if route == "/consensus":
        reply = node.call(route, {**body, "wait": "all", "timeout": "60s"})
        if sum(vote["outcome"] in ("ok", "abstain") for vote in reply["votes"]) != len(split.owners):
            raise RuntimeError(f"{split.table}: a member did not respond: {reply['summary']}")
        pairs = [(result["prediction"], result.get("shares")) for result in reply["results"]]
    else:
        reply = node.call(route, body)
        pairs = list(zip(reply["predictions"], reply.get("probabilities") or [None] * len(rows)))
    predictions = np.tile(split.targets(train).mean(axis=0), (len(rows), 1))
    for row, (prediction, probabilities) in enumerate(pairs):
        if prediction is None:
            print(f"{split.table}: {route} abstained on a row")
        elif split.regression:
            predictions[row] = prediction
        else:
            by_class = dict(zip(reply["classes"], probabilities))
            predictions[row] = [by_class.get(str(name), 0) for name in split.classes]
    return predictions


def team(split: Split, home: Path) -> dict[str, Array]:
    """Return the predictions of each owner's node for that owner's test rows: alone, and with its team."""
    predictions = {name: np.zeros_like(split.targets(split.test)) for name in ("alone", "caucus")}
    train = {owner: split.train[split.train[OWNER] == owner] for owner in split.owners}
    nodes: list[Server] = []

    def settled(node: Server) -> bool:
        complete = len(node.call("/members")["members"]) == len(nodes)
        return complete and bool(node.call("/weights")["worth"]["state"] != "measuring")

    with contextlib.ExitStack() as running:
        for owner, rows in train.items():
            join = ["--join", f"127.0.0.1:{nodes[0].port}"] if nodes else []
            flags = training_flags(split, rows, home / f"{owner}.csv")
            nodes.append(running.enter_context(processes.node(home, owner, *flags, *join)))
        processes.wait_for(lambda: all(map(settled, nodes)), f"the team of {split.table} to weight its votes")
        for owner, node in zip(split.owners, nodes):
            mask = split.test[OWNER] == owner
            for name, route in ("alone", "/predict"), ("caucus", "/consensus"):
                predictions[name][mask] = predict(node, route, split, split.test[mask], train[owner])
    return predictions


def children_cpu() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(split: Split) -> results.Result:
    with tempfile.TemporaryDirectory() as folder:
        predictions = team(split, Path(folder))
    with tempfile.TemporaryDirectory() as folder:
        home = Path(folder)
        flags = training_flags(split, split.train, home / "pooled.csv")
        start = children_cpu()
        with processes.node(home, "pooled", *flags) as node:
            predictions["caucus-pooled"] = predict(node, "/predict", split, split.test, split.train)
        return {"predictions": predictions, "cpu": children_cpu() - start}  # with start-up and prediction


if __name__ == "__main__":
    results.measure("caucus", measure, results.arguments())
