"""Serves a random forest for Iris at /predict. It knows nothing about Caucus."""

from flask import Flask, request
from sklearn.datasets import load_iris
from sklearn.ensemble import RandomForestClassifier

app = Flask(__name__)
model = RandomForestClassifier(random_state=0).fit(*load_iris(return_X_y=True))


@app.get("/predict")
def predict() -> dict[str, int]:
    row = [float(request.args[f"feature{i}"]) for i in range(4)]
    return {"prediction": int(model.predict([row])[0])}
