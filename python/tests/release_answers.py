"""Shares several models, asks each in every way, and writes all answers to answers.json. See test_releases.py."""

import json
import pathlib
import warnings
from typing import Any

import numpy as np
import pandas as pd
from PIL import Image
from sklearn.ensemble import RandomForestClassifier
from sklearn.svm import LinearSVC
from test_differential import checksums, json_records, make_tables

import caucus

# What a client may send for a feature, whatever its type.
ODD_VALUES = [None, "", "NA", "?", "null", "None", "007", "01067", "1e3", " 2 ", "inf", "many", True, False, 2.5, -3,
              2**53 + 1, 2**70, 1e300, "2025-03-01", "11.05.2023"]


def choosy(table: pd.DataFrame) -> np.ndarray:
    """Return a number that depends on the type and value of each cell, but reject some rows."""
    if (table["int"] == -3).any():
        raise ValueError('a "negative" count')
    return np.where(table["float"] == 2.5, np.nan, checksums(table).sum(axis=1))


def shade(image: Image.Image) -> list[float]:
    light = float(np.mean(image)) / 255
    return [1 - light, light]


def ask(node: caucus.Node, table: Any, records: list[Any]) -> dict[str, Any]:
    with node:
        is_classifier = node.ask("/card")["classes"]
        team = caucus.Classifier(node) if is_classifier else caucus.Regressor(node)
        batch = node.ask("/consensus", {"instances": records, "patient": True})
        last = records[-len(ODD_VALUES):]
        alone = [node.ask("/consensus", {"features": record, "patient": True})["votes"][0] for record in last]
        return {
            "predict": [str(value) for value in team.predict(table).tolist()],
            "predict_proba": team.predict_proba(table).tolist() if is_classifier else None,
            "results": [(row["prediction"], row["shares"]) for row in batch["results"]],
            "trained": batch.get("trained"),
            "alone": [(vote["outcome"], vote.get("label"), vote.get("reason")) for vote in alone],
        }


def answers() -> dict[str, Any]:
    train, new = make_tables(np.random.default_rng(0))
    train = train.assign(int=train["int"].abs(), marker=["NA", "EU"] * 100)
    asked = pd.concat([train[:7], new.assign(marker=["NA", "EU", None, "US"] * 10)])
    records = json_records(asked)
    names = ["float", "bool", "numeric_text", "marker", "date", "large_int", "int"]
    records += [{**records[0], name: value} for name in names for value in ODD_VALUES]
    numbers = ["int", "float", "float32", "bool"]
    y = np.select([train["float"] > 0.5, train["bool"]], ["high", "true"], "other")
    forest = RandomForestClassifier(4, random_state=0).fit(train[numbers], y)  # so few trees often tie
    array = train[numbers].to_numpy(float)
    images = [Image.new("RGB", (8, 8), (n, n, n)) for n in (0, 90, 200)]

    def share(*args: Any, **settings: Any) -> caucus.Node:
        return caucus.share(*args, held_out=False, **settings)

    with share(shade, labels=["dark", "light"]) as node:
        shades = caucus.Classifier(node).predict_proba(images).tolist()
    return {
        "images": shades,
        "regression": ask(share(choosy, train, choosy(train)), asked[asked.columns[::-1]], records),
        "forest": ask(share(forest, train[numbers], y), asked, records),
        "without names": ask(share(LinearSVC(dual=False).fit(array, y), array, y), array, array[:9].tolist()),
    }


if __name__ == "__main__":
    warnings.simplefilter("ignore")
    pathlib.Path("answers.json").write_text(json.dumps(answers()))
