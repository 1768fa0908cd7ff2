"""What people do in a notebook. At the end it says where its last node is, and waits until the test kills it."""

import json
import subprocess
import sys
import time
import warnings

import numpy
import pandas
from sklearn.compose import make_column_transformer
from sklearn.datasets import load_iris
from sklearn.ensemble import VotingClassifier
from sklearn.linear_model import LogisticRegression
from sklearn.model_selection import cross_val_score, train_test_split
from sklearn.neighbors import KNeighborsClassifier
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder
from sklearn.tree import DecisionTreeClassifier, DecisionTreeRegressor

import caucus


def teammate(*flags):
    """Start a node of somebody else."""
    command = ["caucus", "serve", "--child", *flags]
    child = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    children.append(child)
    return caucus.Node(*json.loads(child.stdout.readline())["page"].split("/#password="))


children = []
warnings.filterwarnings("ignore", ".*has not been evaluated")  # a request may come before the evaluation
warnings.filterwarnings("ignore", ".*score is optimistic")  # it asks about the rows of its models

# scikit-learn's flowers have no column names here, and the labels 0, 1 and 2.
X, y = load_iris(return_X_y=True)
with caucus.share(KNeighborsClassifier().fit(X, y), X, y, join=teammate().join_link) as node:
    assert [m["state"] for m in node.members] == ["online", "online"], node.members
    team = caucus.Classifier()
    assert team.classes_.tolist() == [0, 1, 2]
    assert team.score(X, y) > 0.9
    assert cross_val_score(team, X, y, scoring="roc_auc_ovr").mean() > 0.9
    assert team.score(X[60:], y[60:]) > 0.9  # there is no 0

    # VotingClassifier gives its members 0, 1 and 2 for all labels.
    words = numpy.array(["Iris-setosa", "Iris-versicolor", "Iris-virginica"])[y]
    for labels in [y, y + 5, words]:
        for voting in ["hard", "soft"]:
            both = VotingClassifier([("team", team), ("tree", DecisionTreeClassifier(max_depth=3))], voting=voting)
            assert both.fit(X, labels).score(X, labels) > 0.9, (labels[0], voting)
    assert team.fit(X, words).classes_.tolist() == sorted(set(words))
    assert team.predict_proba(X).shape == (150, 3) and team.predict_proba(X)[0].argmax() == 0
    try:
        team.fit(X, y % 2 + 7)
    except ValueError as e:
        assert "y has the classes 7, 8, but the team has setosa, versicolor, virginica" in str(e), e
    else:
        raise AssertionError("two labels are not three")


# A word of one row stays at home, also in the error of a model. The switches are arguments.
def by_doctor(rows):
    if not set(rows.doctor) <= {"Adams", "Quill"}:
        raise ValueError("the doctors are Adams, Quill")
    return ["ill" if weight > 80 else "well" for weight in rows.weight]


lab = pandas.DataFrame({"weight": [187.65, *range(50, 110)], "doctor": ["Quill"] + 60 * ["Adams"]})
with caucus.share(by_doctor, lab, by_doctor(lab), name="lab") as node:
    stranger = caucus.Node(node.url)
    told = json.dumps([stranger.ask("/card"), stranger.ask("/predict", {"features": [70, "Baker"]})])
    assert "the doctors are Adams" in told and "Quill" not in told and "187.6" not in told, told
    assert node.ask("/predict", {"features": [90, "Quill"]})["label"] == "ill"
with caucus.share(by_doctor, lab, by_doctor(lab), name="lab", here=True, members_only=True) as node:
    sheet = subprocess.run(["caucus", "privacy", "--node", node.url], capture_output=True, text=True).stdout
    assert "serves nobody without its password" in sheet and "no input and no labelled row" in sheet, sheet

# Three people have one kind of flower each. Together they tell all three apart.
table, kinds = load_iris(return_X_y=True, as_frame=True)
link, nodes = None, []
for k in range(3):
    own = table[kinds == k]
    tree = DecisionTreeClassifier().fit(own, kinds[kinds == k])
    nodes.append(caucus.share(tree, own, kinds[kinds == k].rename("species"), join=link, name=f"flower {k}"))
    link = nodes[0].join_link
while len(nodes[-1].members) < 3:  # the last one has met the first one only
    time.sleep(0.1)
assert caucus.Classifier().score(table, kinds) > 0.9
for node in nodes:
    node.close()

# A function may return probabilities. The labels are 1 and 2, and may not be taken for their places.
with caucus.share(lambda rows: [[0.1, 0.9] for _ in rows], [[5.1], [6.2]], [1, 2], name="second") as node:
    answer = node.ask("/predict", {"features": [5.1]})
    assert answer["label"] == "2" and answer["probabilities"] == {"1": 0.1, "2": 0.9}, answer

# A net without a last sigmoid says any number, and above 0 means the second label. One without softmax
# says a number for each. A linear regression says about 0 or 1.
X, y = [[x] for x in range(100)], ["dry" if x < 50 else "wet" for x in range(100)]
for net in [
    lambda rows: [[(row[0] - 49.5) / 20] for row in rows],
    lambda rows: [[49.5 - row[0], row[0] - 49.5] for row in rows],
    lambda rows: [(row[0] - 49.5) / 80 + 0.5 for row in rows],
]:
    with caucus.share(net, X, y, columns=["clouds"], name="net"):
        assert caucus.Classifier().score(X, y) == 1

# A table like Titanic's, with texts and gaps. The teammate has another column, too.
random = numpy.random.default_rng(0)
table = pandas.DataFrame({"Sex": random.choice(["female", "male"], 400), "Age": random.integers(1, 80, 400)})
table["Fare"] = random.random(400)
table["Survived"] = numpy.where((table.Sex == "female") | (table.Age < 10), "yes", "no")
table.to_csv("titanic.csv", index=False)
X_train, X_test, y_train, y_test = train_test_split(table[["Sex", "Age"]], table.Survived, random_state=0)
columns = make_column_transformer((OneHotEncoder(), ["Sex"]), remainder="passthrough")
model = make_pipeline(columns, LogisticRegression()).fit(X_train, y_train)

other = teammate("--model", "randforest", "--data", "titanic.csv")
node = caucus.share(model, X_train, y_train, join=other.join_link, test=(X_test, y_test))
assert [m["model"] for m in node.members] == ["LogisticRegression", "randforest"]
assert "<td>LogisticRegression<td>9" in node._repr_html_(), node._repr_html_()
answer = other.ask("/consensus", {"features": {"Sex": "female"}, "wait": "all"})  # nobody knows her age
assert answer["label"] == "yes" and answer["counted"] == 2, answer
answer = other.ask("/consensus", {"features": {"Sex": "woman", "Age": 30}, "wait": "all"})
assert "unknown categories" in str(answer["votes"]), answer
assert cross_val_score(caucus.Classifier(), table.drop(columns="Survived"), table.Survived).mean() > 0.9

# A regressor votes with a number.
houses = pandas.DataFrame({"area": random.integers(50, 250, 400), "year": random.integers(1920, 2020, 400)})
houses["garden"] = random.random(400) > 0.5  # the teammate reads True and False as words
houses["price"] = 900 * houses.area + 500 * (houses.year - 1920) + random.normal(0, 5000, 400).round()
houses.to_csv("houses.csv", index=False)
X_train, X_test, y_train, y_test = train_test_split(houses[["area", "year", "garden"]], houses.price, random_state=0)
tree = DecisionTreeRegressor(min_samples_leaf=5).fit(X_train, y_train)
other = teammate("--data", "houses.csv")
with caucus.share(tree, X_train, y_train, join=other.join_link, test=(X_test, y_test)) as node:
    assert [m["state"] for m in node.members] == ["online", "online"], node.members
    assert 1000 < node.members[0]["error"] < 20000, node.members
    answer = node.ask("/predict", {"features": {"area": "large", "year": 1990}})
    assert answer["prediction"] and 'area must be a number, not "large"' in answer["notes"], answer
    answer = node.ask("/predict", {"features": {"area": "large", "year": "old"}})  # only one cell is treated as missing
    assert "year must be a number, not 'old'" in answer["abstain"], answer
    team = caucus.Regressor()
    assert team.predict(X_test).shape == (100,) and team.score(X_test, y_test) > 0.9
    assert cross_val_score(team, X_test, y_test, cv=3).mean() > 0.9
    try:
        caucus.Classifier().fit(X_test, y_test)
    except ValueError as e:
        assert "use caucus.Regressor" in str(e), e
    else:
        raise AssertionError("numbers are no labels")

try:
    caucus.share(tree, X_train, y_train, name="eve", join=other.url + "/#join=" + "A" * 43)
except RuntimeError as e:
    assert "Ask a teammate for a new join link" in str(e), e
else:
    raise AssertionError("a wrong token let a node in")

print("waiting at", caucus.share(tree, X_train, y_train, name="last").url, flush=True)
sys.stdin.read()
