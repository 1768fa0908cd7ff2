"""Flask, which declares no types."""
from typing import Any

import flask
import pandas as pd

import loans

mixed = loans.fit()
numbers = loans.fit("numbers")
app = flask.Flask(__name__)


@app.post("/predict")
def predict() -> dict[str, Any]:
    row = pd.DataFrame([flask.request.json])
    return {"prediction": mixed.predict(row)[0], "probabilities": mixed.predict_proba(row)[0].tolist()}


@app.post("/lenient")
def predict_leniently() -> dict[str, Any]:
    row = pd.DataFrame([flask.request.json], dtype=object)  # a number is now an unknown category, and no error
    return {"prediction": mixed.predict(row)[0]}


@app.post("/percent")
def predict_percent() -> dict[str, Any]:
    row = pd.DataFrame([flask.request.json])
    row["age"] = row["age"].str.rstrip("%").astype(float)
    return {"prediction": mixed.predict(row)[0]}


@app.post("/form")
def predict_form() -> Any:
    chance = mixed.predict_proba(loans.from_form(flask.request.form))[0, 1]
    return flask.render_template_string("<h1>Loans</h1><p>Your chance: <b>{{ text }}</b></p>", text=f"{chance:.1%}")


@app.get("/numbers")
def predict_numbers() -> dict[str, Any]:
    row = [float(flask.request.args[f"feature{i}"] or "nan") for i in range(3)]
    return {"prediction": numbers.predict([row])[0]}


app.run(port=loans.port())
