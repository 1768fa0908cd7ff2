"""The node reads the training rows as the user means them: whose they are, and which column is the target."""

import json
import pathlib
import re
import subprocess
import time
from collections.abc import Callable
from typing import Any

import numpy
import pandas
import pytest
from sklearn.compose import make_column_transformer
from sklearn.linear_model import LinearRegression, LogisticRegression
from sklearn.neighbors import KNeighborsRegressor
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer, OneHotEncoder

import caucus
from caucus._child import program

Share = Callable[..., caucus.Node]


def visits() -> tuple[Any, Any, Any]:
    """Return X, y and the ids of 100 persons with 6 visits each. The target is a person's own random number."""
    random = numpy.random.default_rng(0)
    values = random.normal(size=(100, 4)).repeat(6, axis=0) + random.normal(0, 0.01, (600, 4))
    table = pandas.DataFrame(values, columns=["a", "b", "c", "dose"])
    return table[["a", "b", "c"]], table.dose, pandas.Series(numpy.arange(100).repeat(6))


def own_error(node: caucus.Node) -> float:
    return float(node.evaluate().to_frame()["mae"][node.name])


@pytest.mark.parametrize("by_name", [False, True])
def test_a_stated_person_stays_in_one_fold(share: Share, by_name: bool) -> None:
    X, y, ids = visits()
    model = KNeighborsRegressor(1).fit(X, y)
    node = share(model, X.assign(case=ids) if by_name else X, y, person="case" if by_name else ids, held_out=None)
    assert own_error(node) > 0.8  # 0.01 if the folds split a person


def test_a_stated_person_counts_once_in_a_centroid(share: Share) -> None:
    X, y, ids = visits()
    with pytest.warns(UserWarning, match="a centroid needs 60 persons, so your table has only 1"):
        share(LinearRegression().fit(X, y), X, y, person=ids, groups=60)


def clinic() -> tuple[Any, Any, Any]:
    """Return a model that has memorised 40 patients, and its X and y. Only the first patient is from Tinyville."""
    random = numpy.random.default_rng(0)
    patient = numpy.arange(40).repeat(8)
    town = numpy.where(patient == 0, "Tinyville", "Oslo")
    X = pandas.DataFrame({"patient_id": [f"P{i}" for i in patient], "town": town, "pulse": random.normal(size=320)})
    y = pandas.Series(patient % 2, name="ill")
    encoder = make_column_transformer((OneHotEncoder(handle_unknown="ignore"), ["patient_id", "town"]))
    return make_pipeline(encoder, LogisticRegression()).fit(X, y), X, y


def looked_up(node: caucus.Node) -> int:
    """Return how many different classes a client gets for two patients of different classes."""
    rows = [{"patient_id": patient, "town": "Oslo", "pulse": 0} for patient in ("P2", "P3")]
    return len({node.ask("/predict", {"features": row})["label"] for row in rows})


@pytest.mark.parametrize("has_y", [True, False])
def test_a_recognised_person_is_no_lookup_for_guests(share: Share, has_y: bool) -> None:
    model, X, y = clinic()
    with pytest.warns(UserWarning, match='patient_id seems to identify persons.*person="none"'):
        node = share(model, X, y if has_y else None)
    guest = caucus.Node(node.url)
    assert not re.search(r"P\d|Tinyville", json.dumps(guest.ask("/card")))
    assert (looked_up(node), looked_up(guest)) == (2, 1)


def test_person_none_lasts_for_one_call_and_lists_no_id(share: Share) -> None:
    model, X, y = clinic()
    guest = caucus.Node(share(model, X, y, name="ana", person="none").url)
    assert not re.search(r"P\d", json.dumps(guest.ask("/card")))
    assert looked_up(guest) == 2
    with pytest.warns(UserWarning, match="seems to identify persons"):
        assert looked_up(caucus.Node(share(model, X, y, name="ana").url)) == 1


def test_copies_of_a_row_list_no_category(share: Share) -> None:
    _, X, y = clinic()
    X = X.drop(columns="patient_id").iloc[[0] * 30 + list(range(8, 320))]
    node = share(lambda rows: (rows.pulse > 0).astype(int), X, y[X.index])
    assert "Tinyville" not in json.dumps(caucus.Node(node.url).ask("/card"))


def test_a_stated_person_column_that_is_a_feature_has_no_range(share: Share) -> None:
    X, y, ids = visits()
    table = X.assign(case=ids + 7000)
    model = LinearRegression().fit(table, y)
    for person in "case", None:  # the second call has the saved value
        node = share(model, table, y, name="ana", person=person)
        assert not caucus.Node(node.url).ask("/card")["columns"][-1].get("max")
    for rows in table, table.set_index("case"):
        share(LinearRegression().fit(X, y), rows, y.to_numpy(), name="bo", person="case")


def test_unusable_persons_are_refused(share: Share) -> None:
    X, y, ids = visits()
    model = LinearRegression().fit(X, y)
    errors = {"no column": "case", "has 3": [1, 2, 3], "index": ids[::-1], "in 6": ids.where(ids > 0), "has 2": ids % 2}
    for message, person in errors.items():
        with pytest.raises(ValueError, match=message):
            share(model, X, y, person=person)


def test_a_target_may_have_the_name_of_a_feature(share: Share) -> None:
    X, noise, _ = visits()
    y = (50 + 9 * X.b + noise).rename("a")
    assert own_error(share(LinearRegression().fit(X, y), X, y, held_out=None)) < 1


def test_a_teammate_whose_folds_split_persons_is_not_ranked(share: Share) -> None:
    X, y, ids = visits()
    ana = share(LinearRegression().fit(X, y), X, y, name="ana", person=ids, held_out=None)
    for name, person in ("bo", None), ("cy", ids):
        share(KNeighborsRegressor(1).fit(X, y), X, y, name=name, join=ana.join_link, person=person, held_out=None)
    board = ana.evaluate()
    assert {member["name"] for member in board["members"] if member.get("rank")} == {"ana", "cy"}
    assert "may split a person" in str(board)
    assert board.to_frame().weight["bo"] < 0.5


@pytest.mark.parametrize("drop", [None, ["patient_id"]])
@pytest.mark.filterwarnings("ignore:the model still uses")
def test_a_person_with_one_row_is_no_lookup_for_guests(share: Share, drop: list[str] | None) -> None:
    model, X, y = clinic()
    with pytest.warns(UserWarning, match="patient_id seems to identify persons"):
        node = share(model, X[::8], y[::8], drop=drop)
    assert (looked_up(node), looked_up(caucus.Node(node.url))) == (2, 1)


def test_a_one_hot_feature_for_each_person_is_refused(share: Share) -> None:
    _, X, y = clinic()
    for column, settings in ("patient_id", {}), ("patient_id", {"person": X.patient_id}), ("bed", {"drop": ["bed"]}):
        table = pandas.get_dummies(X.rename(columns={"patient_id": column}), dtype=int)
        with pytest.raises(Exception, match=f'40 one-hot features of {column}.*person="none"'):
            share(LogisticRegression().fit(table, y), table, y, **settings)
    table = pandas.get_dummies(X, dtype=int)
    node = share(LogisticRegression().fit(table, y), table, y, name="open", person="none")
    assert len(node.ask("/card")["columns"]) == 43


def test_persons_in_the_index_are_recognised(share: Share) -> None:
    _, X, y = clinic()
    node = share(lambda rows: (rows.pulse > 0).astype(int), X.set_index("patient_id"), y.to_numpy())
    assert "Tinyville" not in json.dumps(caucus.Node(node.url).ask("/card"))


def passengers(rows: int, seed: int) -> tuple[Any, Any]:
    """Return X and y. The target is a coin, and the title in the name gives it away."""
    random = numpy.random.default_rng(seed)
    y = pandas.Series(random.permutation(rows) % 2, name="survived")
    names = [f"N{seed}x{i}, {'Mrs' if survived else 'Mr'}. A" for i, survived in enumerate(y)]
    return pandas.DataFrame({"Name": names, "pulse": random.normal(size=rows).round(3)}), y


def by_pulse(rows: Any) -> Any:
    return (rows.pulse > 0).astype(int)


def correct_votes_of_ana(node: caucus.Node, X: Any, y: Any) -> int:
    answer = node.ask("/consensus", {"instances": X.to_dict("records"), "wait": "all"})
    labels = next(vote["labels"] for vote in answer["votes"] if vote["name"] == "ana")
    return sum(answer["classes"][label] == str(target) for label, target in zip(labels, y))


@pytest.mark.filterwarnings("ignore:.*seems to identify persons", "ignore:the model still uses")
@pytest.mark.parametrize(
    ("case", "recovered"),
    [
        ("same", 120), ("shuffled, with other columns", 120), ("bo denies persons", 120), ("one fewer", 60),
        ("one other target", 60), ("no names", 60), ("dropped", 60), ("stated", 60), ("guessable", 60),
        ("repeated", 60),
    ],
)  # fmt: skip
def test_only_a_teammate_who_knows_all_targets_asks_by_person(share: Share, case: str, recovered: int) -> None:
    X, y = passengers(120, seed=0)
    if case == "guessable":
        X["Name"] = (y.rank(method="first")).astype(int).map("P{}".format)
    asked = X.assign(pulse=X.pulse + 9), y  # no training rows
    if case == "repeated":
        X = pandas.concat([X, X.assign(pulse=X.pulse + 1)], ignore_index=True)
        y = pandas.concat([y, y], ignore_index=True)
    encoder = make_column_transformer((OneHotEncoder(handle_unknown="ignore"), ["Name"]))
    model = make_pipeline(encoder, LogisticRegression()).fit(X, y)
    settings = {"dropped": {"drop": ["Name"]}, "stated": {"person": "Name"}}.get(case, {})
    ana = share(model, X, y, name="ana", held_out=False, **settings)
    table, targets = {
        "shuffled, with other columns": (X.assign(pulse=-X.pulse, deck=X.index % 3).sample(frac=1, random_state=0), y),
        "one fewer": (X[1:], y),
        "one other target": (X, y.where(y.index > 0, 1 - y)),
        "no names": (X.drop(columns="Name"), y),
    }.get(case, (X, y))
    person = "none" if case in ("bo denies persons", "repeated") else None
    own = make_pipeline(make_column_transformer(("passthrough", ["pulse"])), LogisticRegression())
    targets = targets[table.index]
    bo = share(own.fit(table, targets), table, targets, name="bo", join=ana.join_link, person=person, held_out=False)
    assert correct_votes_of_ana(bo, *asked) == recovered
    assert score_of_ana(bo.evaluate(*asked))["correct"] == recovered
    assert correct_votes_of_ana(caucus.Node(bo.url), *asked) == 60


def title(rows: Any) -> Any:
    return rows.Name.astype(str).str.contains("Mrs").to_frame().astype(float)


@pytest.mark.filterwarnings("ignore:.*seems to identify persons")
@pytest.mark.parametrize(("bo_has_names", "correct"), [(True, 100), (False, 50)])
def test_a_teammate_is_weighted_by_the_votes_that_it_gives(share: Share, bo_has_names: bool, correct: int) -> None:
    X, y = passengers(200, seed=0)
    y = y.where(y.index % 20 > 0, 1 - y)
    model = make_pipeline(FunctionTransformer(title), LogisticRegression()).fit(X, y)
    ana = share(model, X, y, name="ana", held_out=None)
    table = X.assign(deck=X.index % 3) if bo_has_names else X.drop(columns="Name")
    own = make_pipeline(make_column_transformer(("passthrough", ["pulse"])), LogisticRegression()).fit(table, y)
    bo = share(own, table, y, name="bo", join=ana.join_link, held_out=None)
    board = bo.evaluate()
    assert correct_votes_of_ana(bo, *passengers(100, seed=1)) == correct
    assert bool(score_of_ana(board).get("rank")) == bo_has_names
    assert (board.to_frame().weight["ana"] > 0.6) == bo_has_names
    assert ("blank in your requests" in str(bo.evaluate(*passengers(100, seed=1)))) != bo_has_names


@pytest.mark.filterwarnings("ignore:.*seems to identify persons")
def test_predictions_that_were_lent_with_persons_keep_their_weight(share: Share) -> None:
    X, y = passengers(200, seed=0)
    X, y = X.assign(row=X.index), y.where(y.index % 20 > 0, 1 - y)
    test, truth = passengers(100, seed=1)
    test["row"] = test.index + 200
    model = make_pipeline(FunctionTransformer(title), LogisticRegression()).fit(X, y)
    ana = share(model, X, y, name="ana", id="row", lend=test, held_out=None)
    own = make_pipeline(make_column_transformer(("passthrough", ["pulse"])), LogisticRegression()).fit(X[2:], y[2:])
    bo = share(own, X[2:], y[2:], name="bo", id="row", join=ana.join_link, held_out=None)  # two rows short of a proof
    deadline = time.monotonic() + 60
    while correct_votes_of_ana(bo, test, truth) < 100:  # until the predictions have arrived
        assert time.monotonic() < deadline
    assert bo.evaluate().to_frame().weight["ana"] > 0.6
    assert score_of_ana(bo.evaluate(test, truth))["correct"] == 100
    assert bo.evaluate().to_frame().weight["ana"] > 0.6
    others = passengers(100, seed=2)[0].assign(row=range(500, 600))
    votes = bo.ask("/consensus", {"instances": others.to_dict("records"), "wait": "all"})["votes"]
    assert {vote["name"]: vote["outcome"] for vote in votes} == {"bo": "ok", "ana": "not asked"}


@pytest.mark.filterwarnings("ignore:.*seems to identify persons")
def test_a_teammate_with_repeated_ids_as_a_feature_keeps_its_rank(share: Share) -> None:
    X, noise, ids = visits()
    X, y = X.assign(patient_id=ids), 3 * X.a + noise
    ana = share(LinearRegression().fit(X, y), X, y, name="ana", held_out=None)
    bo = share(KNeighborsRegressor(1).fit(X, y), X, y, name="bo", join=ana.join_link, held_out=None)
    board = bo.evaluate()
    assert score_of_ana(board)["rank"] == 1
    assert board.to_frame().weight["ana"] > 0.8


@pytest.mark.filterwarnings("ignore:.*seems to identify persons")
def test_a_lent_model_is_evaluated_with_the_persons_that_it_gets(share: Share) -> None:
    model, X, y = clinic()
    ana = share(model, X, y, name="ana", lend=True)
    own = X.drop(columns="patient_id").assign(pulse=X.pulse + 0.5)
    bo = share(by_pulse, own, y.sample(frac=1, random_state=0).to_numpy(), name="bo", join=ana.join_link)
    visits = X[::8].assign(town="Oslo", pulse=0.0), y[::8]
    deadline = time.monotonic() + 60
    while correct_votes_of_ana(bo, *visits) < 40:  # until the copy has arrived
        assert time.monotonic() < deadline
    assert score_of_ana(bo.evaluate(*visits))["correct"] == 40
    assert not score_of_ana(bo.evaluate(X, y)).get("rank")


@pytest.mark.filterwarnings("ignore:.*seems to identify persons")
def test_a_pack_counts_its_ids(share: Share, tmp_path: pathlib.Path) -> None:
    model, X, y = clinic()
    node = share(model, X, y, lend=True)

    def output_of(*command: str) -> str:
        return subprocess.check_output([program(), *command, "--node", node.url], text=True)

    assert "categories in them: 41" in output_of("pack", str(tmp_path / "team.caucus"))  # with Tinyville
    assert re.search(r"patient_id +- +-", output_of("privacy"))


def score_of_ana(board: Any) -> dict[str, Any]:
    return next(member for member in board["members"] if member["name"] == "ana")


@pytest.mark.filterwarnings("ignore:.*seems to identify persons")
def test_an_evaluation_is_no_lookup_for_teammates(share: Share) -> None:
    model, X, y = clinic()
    ana = share(model, X, y, name="ana")
    own = X.drop(columns="patient_id").assign(pulse=X.pulse + 0.5)
    bo = share(by_pulse, own, y.sample(frac=1, random_state=0).to_numpy(), name="bo", join=ana.join_link)
    guesses = X[::8].assign(town="Oslo", pulse=0.0)
    assert score_of_ana(ana.evaluate(guesses, y[::8]))["correct"] == 40
    assert score_of_ana(bo.evaluate(guesses, y[::8]))["correct"] == 20

    # Her training rows do not count as new, and a wrong id does not change that.
    for ids in X.patient_id, "P" + X.patient_id:
        score = score_of_ana(bo.evaluate(X.assign(patient_id=ids), y))
        assert (score["origin"], score.get("rank")) == ("knows_part", None)
