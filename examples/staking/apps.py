"""Serves three Iris models, of which one has a bug. The rows that they are not trained on go to test.csv."""

from flask import Flask, abort, request
from sklearn.datasets import load_iris
from sklearn.model_selection import train_test_split
from sklearn.neighbors import KNeighborsClassifier
from sklearn.svm import SVC
from sklearn.tree import DecisionTreeClassifier

train, test = train_test_split(load_iris(as_frame=True).frame, test_size=50, random_state=0)
test.to_csv("test.csv", index=False)
X, y = train.drop(columns="target").to_numpy(), train["target"]
models = {
    "knn": KNeighborsClassifier().fit(X, y),
    "svm": SVC().fit(X, y),
    "bad": DecisionTreeClassifier(random_state=0).fit(X / 2.54, y),  # trained on inches, but asked in centimetres
}
app = Flask(__name__)


@app.get("/<name>")
def predict(name: str) -> dict[str, int]:
    if name not in models:
        abort(404)
    row = [float(request.args[f"feature{i}"]) for i in range(4)]
    return {"prediction": int(models[name].predict([row])[0])}
