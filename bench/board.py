"""Holds the board's "together" against rows that nobody has, and times a change.

    python3 bench/board.py CAUCUS TABLE.csv LABEL ROWS STUDENTS SPLITS [chance]

A teacher hands out ROWS rows. Up to 10,000 others are the truth. "chance" shuffles the answers first.
"""

import csv
import json
import os
import random
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path
from typing import Any

KINDS = ["tree", "linear", "knn", "boost", "randforest"]
program, table, label = sys.argv[1:4]
size, students, splits = map(int, sys.argv[4:7])


def run(*words: str) -> str:
    return subprocess.run([program, *words, "--node", "teacher"], capture_output=True, text=True, check=True).stdout


def start(nodes: list[Any], name: str, *words: str) -> None:
    command = [program, "serve", "--name", name, "--listen", "127.0.0.1:0", *words]
    nodes.append(subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True))
    next(line for line in nodes[-1].stdout if "Page:" in line)


def delay(url: str, models: int) -> float:
    """Return the seconds from now until "together" has all models."""
    began = time.time()
    while json.load(urllib.request.urlopen(url + "/board")).get("together", {}).get("models") != models:
        time.sleep(0.02)
    return time.time() - began


def figure(score: dict[str, Any]) -> float:
    return float(score["number"]["error"] if "number" in score else score["accuracy"])


def lesson(folder: Path, seed: int, nodes: list[Any]) -> dict[str, float]:
    header, *rows = csv.reader(Path(table).read_text().splitlines())
    generator, column = random.Random(seed), header.index(label)
    generator.shuffle(rows)
    if "chance" in sys.argv[7:]:
        for row, answer in zip(rows, generator.sample([row[column] for row in rows], len(rows))):
            row[column] = answer
    for name, part in ("class.csv", rows[:size]), ("new.csv", rows[size:][:10_000]):
        with open(folder / name, "w", newline="") as file:
            csv.writer(file).writerows([header, *part])
    start(nodes, "teacher", str(folder / "class.csv"), "--label", label, "--model", "tree", "--hand-out")
    link, delays = json.loads(run("members", "--json"))["join_link"], []
    for i in range(students):
        model = [KINDS[i]] if 0 < i < len(KINDS) else ["tree", "--params", f"max_depth={i + 1}"]
        start(nodes, f"s{i}", "--join", link, "--model", *model)
        delays.append(delay(link.split("/#")[0], i + 2))
        if students > 10:  # one machine has no room for a whole class
            nodes[-1].terminate()
    if students > 10:
        return {"seconds for the last five": statistics.mean(delays[-5:]), "at most": max(delays)}
    truth = figure(json.loads(run("evaluate", str(folder / "new.csv"), "--json"))["joint"])
    scoreboard = json.loads(run("evaluate", "--json"))
    board = scoreboard["board"]
    return {
        "together": board["together"]["figure"],
        "scoreboard": figure(scoreboard["joint"]),
        "truth": truth,
        "first place": board["entries"][0]["figure"],
        "always": board["always"]["figure"],
    }


results = []
for seed in range(splits):
    with tempfile.TemporaryDirectory() as state:
        os.environ.update(CAUCUS_STATE_DIR=state, CAUCUS_NEARBY="false")
        running: list[Any] = []
        try:
            results.append(lesson(Path(state), seed, running))
        finally:
            for node in running:
                node.kill()
                node.wait()
for key in results[0]:
    values = [result[key] for result in results]
    print(f"{key}: {statistics.mean(values):.4f} ± {statistics.pstdev(values) / max(1, splits - 1) ** 0.5:.4f}")
