"""Made-up loans, and models for them. Each server script is run as `python SCRIPT PORT`."""
import json
import sys
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
from sklearn.compose import make_column_transformer
from sklearn.ensemble import RandomForestClassifier
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder

ROWS, ASKED = 300, 30
NUMBERS = ["age", "income", "children"]
CATEGORIES = {
    "term": ["36 months", "60 months"],
    "district": ["01067", "04109", "10115"],
    "doors": ["5more", "4", "3", "2"],
    "city": ["Oslo", "Lyon", "Rome"],
}
MIXED = ["age", "income", "owner", *CATEGORIES]


def port() -> int:
    return int(sys.argv[1])


def table() -> pd.DataFrame:
    random = np.random.default_rng(0)
    rows = pd.DataFrame({name: random.choice(values, ROWS) for name, values in CATEGORIES.items()})
    rows["age"] = random.integers(18, 80, ROWS)
    rows["income"] = random.normal(50, 15, ROWS).round(1)
    rows["children"] = random.integers(0, 3, ROWS)
    rows["owner"] = random.choice([True, False], ROWS)
    rows.loc[3::7, "income"] = np.nan
    rows.loc[4::9, "city"] = np.nan
    return rows


def from_form(form: Any) -> pd.DataFrame:
    """Return the fields of an HTML form as a row for the model "mixed"."""
    row = {name: form[name] or None for name in MIXED}
    row.update(age=int(form["age"]), income=float(form["income"] or "nan"), owner=form["owner"] == "True")
    return pd.DataFrame([row])


def fit(name: str = "mixed") -> Any:
    """Fit the model "mixed", which takes a DataFrame, or "numbers", which takes an array.

    Writes its table to NAME.csv, and some rows with its own predictions to NAME.json.
    """
    rows = table()[MIXED if name == "mixed" else NUMBERS]
    score = (rows.age - 50) / 20 + (rows.income.fillna(80) - 50) / 15
    model = RandomForestClassifier(9, random_state=0)
    if name == "mixed":
        score += 2 * rows.owner + sum(2 * (rows[column] == values[0]) for column, values in CATEGORIES.items())
        # Unknown categories raise no error, so a misspelt value shows only as another prediction.
        encoder = OneHotEncoder(categories=list(CATEGORIES.values()), handle_unknown="ignore", sparse_output=False)
        model = make_pipeline(make_column_transformer((encoder, list(CATEGORIES)), remainder="passthrough"), model)
        inputs = rows
    else:
        score -= rows.children
        inputs = rows.to_numpy()
    target = np.where(score > score.median(), "yes", "no")
    model.fit(inputs, target)
    rows.assign(target=target).to_csv(f"{name}.csv", index=False)
    rows[:ASKED].to_csv(f"{name}-asked.csv", index=False)
    Path(f"{name}.json").write_text(json.dumps({
        "rows": json.loads(rows[:ASKED].to_json(orient="records")),
        "labels": model.predict(inputs[:ASKED]).tolist(),
    }))
    return model
