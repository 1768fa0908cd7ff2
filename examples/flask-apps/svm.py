"""Serves a support vector machine for Iris at /predict. It knows nothing about Caucus."""

from flask import Flask, request
from sklearn.datasets import load_iris
from sklearn.svm import SVC

app = Flask(__name__)
model = SVC().fit(*load_iris(return_X_y=True))


@app.get("/predict")
def predict() -> dict[str, int]:
    row = [float(request.args[f"feature{i}"]) for i in range(4)]
    return {"prediction": int(model.predict([row])[0])}
