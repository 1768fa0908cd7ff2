"""A made-up table, and the ways in which several tests read a node's results."""

import subprocess
import time
from typing import Any

import numpy as np
import pandas as pd

import caucus
from caucus._child import program


def customers(count: int, seed: int) -> tuple[pd.DataFrame, pd.Series, pd.Series]:
    random = np.random.default_rng(seed)
    X = pd.DataFrame({
        "age": random.normal(40, 12, count).round(1),
        "kids": random.integers(0, 5, count),
        "city": random.choice(["Rome", "Oslo", "Lima"], count),
    })
    risk = (X.age - 40) / 10 + 0.5 * (X.kids - 2) + 1.5 * (X.city == "Rome") + random.normal(size=count)
    return X, (risk > 1.8).astype(int).rename("churn"), (300 + 30 * risk).rename("price")


X, CHURN, PRICE = customers(300, 0)
NEW, NEW_CHURN, NEW_PRICE = customers(100, 1)
NUMBERS = ["age", "kids"]


def convert(frame: pd.DataFrame, library: str) -> Any:
    """Return a table of pandas as one of numpy, pandas, polars or pyarrow."""
    if library == "polars":
        import polars

        categorical = frame.select_dtypes("category")
        enums = {name: polars.Enum(list(column.cat.categories)) for name, column in categorical.items()}
        return polars.from_pandas(frame).cast(enums)
    if library == "pyarrow":
        import pyarrow

        return pyarrow.Table.from_pandas(frame, preserve_index=False)
    return frame.to_numpy(float) if library == "numpy" else frame


def saved_predictions(file: str) -> pd.Series:
    """Return the predictions that "caucus consensus FILE --save" writes."""
    subprocess.run([program(), "consensus", file, "--save", f"{file}.out.csv"], check=True)
    return pd.read_csv(f"{file}.out.csv").prediction


def own_score(node: caucus.Node) -> dict[str, Any]:
    """Return the node's line of the scoreboard, once its clones are fitted."""
    end = time.monotonic() + 180
    while node.ask("/lending")["fitting"] and time.monotonic() < end:
        time.sleep(0.2)
    return node.evaluate()["members"][0]
