"""Serves a k-nearest-neighbours classifier for Iris at /predict. It knows nothing about Caucus."""

from flask import Flask, request
from sklearn.datasets import load_iris
from sklearn.neighbors import KNeighborsClassifier

app = Flask(__name__)
model = KNeighborsClassifier().fit(*load_iris(return_X_y=True))


@app.get("/predict")
def predict() -> dict[str, int]:
    row = [float(request.args[f"feature{i}"]) for i in range(4)]
    return {"prediction": int(model.predict([row])[0])}
