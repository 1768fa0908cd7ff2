"""With id=, members match rows by their id, however each has read the files."""

import json
import urllib.request
import warnings
from collections.abc import Callable
from typing import Any

import numpy
import pandas
import pytest
from sklearn.compose import make_column_transformer
from sklearn.impute import SimpleImputer
from sklearn.inspection import permutation_importance
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.pipeline import make_pipeline

import caucus
from caucus._advice import forget

Share = Callable[..., caucus.Node]
Habit = Callable[[pandas.DataFrame], pandas.DataFrame]


def houses(seed: int, count: int = 300) -> pandas.DataFrame:
    """Return a table whose ids count from 1."""
    random = numpy.random.default_rng(seed)
    rows = pandas.DataFrame(random.normal(size=(count, 3)).round(3), columns=["area", "age", "noise"])
    rows["price"] = (3 * rows.area - 2 * rows.age + random.normal(size=count)).round(3)
    rows["sold"] = [f"{month:02}/{day}/2020" for month, day in random.integers([1, 13], [13, 28], (count, 2))]
    rows.loc[random.random(count) < 0.1, "age"] = numpy.nan
    return rows.assign(Id=range(1, count + 1))


TRAIN, TEST = houses(0), houses(1).drop(columns="price")


def parse_dates(rows: pandas.DataFrame) -> pandas.DataFrame:
    return rows.assign(sold=pandas.to_datetime(rows.sold))


def fill_gaps(rows: pandas.DataFrame) -> pandas.DataFrame:
    return rows.fillna({"age": 0.5})


def all_habits(rows: pandas.DataFrame) -> pandas.DataFrame:
    rows = fill_gaps(parse_dates(rows)).sample(frac=1, random_state=0)
    return rows[rows.price < rows.price.quantile(0.99)] if "price" in rows else rows


def start(share: Share, name: str, train: pandas.DataFrame, **settings: Any) -> tuple[caucus.Node, Any]:
    """Share a model. Bo's is far better than Ana's."""
    columns = make_column_transformer((SimpleImputer(), ["area", "age"] if name == "bo" else ["age"]))
    X = train.drop(columns="price")
    model = make_pipeline(columns, Ridge()).fit(X, train.price)
    return share(model, X, train.price, name=name, held_out=None, **settings), model


def mail(share: Share, habit: Habit, train: pandas.DataFrame = TRAIN, **settings: Any) -> Any:
    """Save Bo's answers as bo.caucus, and return the predictions in id order."""
    node, model = start(share, "bo", habit(train), lend=habit(TEST), **settings)
    node.save("bo.caucus")
    node.close()
    return model.predict(fill_gaps(TEST) if habit in (all_habits, fill_gaps) else TEST)


def ask(node: caucus.Node, rows: pandas.DataFrame) -> tuple[Any, str]:
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        predictions = caucus.Regressor(node, for_="anyone").predict(rows)
    return predictions, "\n".join(str(warning.message) for warning in caught)


def rank_of_bo(node: caucus.Node) -> Any:
    return next(member.get("rank") for member in node.evaluate()["members"] if member["name"] == "bo")


def test_a_mailed_file_votes_only_on_its_own_rows(share: Share) -> None:
    expected = mail(share, all_habits, id="Id")
    ana, own = start(share, "ana", TRAIN, id="Id", with_="bo.caucus")
    assert rank_of_bo(ana) == 1
    for rows in TEST, TEST.set_index("Id"), TEST.astype({"Id": float}), TEST.assign(Id=TEST.Id.map("{:05}".format)):
        predictions, notes = ask(ana, rows)
        assert numpy.abs(predictions - expected).mean() < 0.2 and "no prediction" not in notes
    assert ask(ana, TEST[7:8])[0] == pytest.approx(predictions[7])

    for area in TRAIN.area[0], 0.5:  # the reply must not confirm one cell of a training row
        assert ana.ask("/consensus", {"features": {"Id": 1, "area": area}})["counted"] == 2

    for rows, note in [
        (TRAIN[:3].drop(columns="price"), "training rows"),
        (fill_gaps(TRAIN[TRAIN.age.isna()]).drop(columns="price"), "training rows"),
        (houses(2).drop(columns="price"), "another table"),
        (TEST.drop(columns="Id"), "include the column Id"),
    ]:
        forget(ana.url)
        predictions, notes = ask(ana, rows)
        assert predictions == pytest.approx(own.predict(rows.assign(Id=0))) and note in notes


def test_an_edited_row_is_predicted_anew_or_pointed_out(share: Share) -> None:
    ana, _ = start(share, "ana", TRAIN, id="Id")
    _, model = start(share, "bo", TRAIN, id="Id", lend=TEST, join=ana.join_link)
    assert rank_of_bo(ana) == 1 and "bo" not in ask(ana, TEST)[1]
    edited = TEST.assign(age=TEST.age + 2).dropna()
    prediction, notes = ask(ana, edited[:1])
    assert prediction == pytest.approx(model.predict(edited[:1]), abs=0.3) and "bo" not in notes
    assert "ignore your edits" in ask(ana, edited)[1]


def test_permutation_importance_reaches_the_live_model(share: Share) -> None:
    ana, _ = start(share, "ana", TRAIN, id="Id")
    _, model = start(share, "bo", TRAIN, id="Id", lend=TEST, join=ana.join_link)
    assert rank_of_bo(ana) == 1

    def importances(estimator: Any) -> Any:
        return permutation_importance(estimator, TEST, houses(1).price, n_repeats=1, random_state=0).importances_mean

    with pytest.warns(UserWarning, match="ignore your edits.*live=True"):
        assert importances(caucus.Regressor(ana, weights={"ana": 0}))[1] == 0 < importances(model)[1]
    assert importances(caucus.Regressor(ana, weights={"ana": 0}, live=True)) == pytest.approx(importances(model))


def test_a_rescaled_column_keeps_the_vote(share: Share) -> None:
    def rescale(rows: pandas.DataFrame) -> pandas.DataFrame:
        return rows.assign(area=100 + 10 * rows.area, age=50 + 10 * rows.age)

    expected = mail(share, parse_dates, id="Id")
    predictions, notes = ask(start(share, "ana", rescale(TRAIN), id="Id", with_="bo.caucus")[0], rescale(TEST))
    assert numpy.abs(predictions - expected).mean() < 0.2 and "another table" not in notes


def test_a_lender_with_other_codes_and_features_is_excluded_with_one_warning(share: Share) -> None:
    X, y = TRAIN.set_index("Id")[["area"]], (TRAIN.set_index("Id").price > 0) * 1
    test = TEST.set_index("Id")[["area"]]
    bo = share(LogisticRegression().fit(X + 5, y + 1), X + 5, y + 1, name="bo", id="Id", lend=test + 5)
    bo.save("bo.caucus")
    bo.close()
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        team = caucus.Classifier(share(LogisticRegression().fit(X, y), X, y, name="ana", id="Id", with_="bo.caucus"))
        team.predict(test)
    assert list(team.classes_) == [0, 1]
    assert len({str(warning.message) for warning in caught if "does not vote" in str(warning.message)}) == 1


def test_a_running_member_is_scored_on_the_rows_in_common(share: Share) -> None:
    ana, _ = start(share, "ana", TRAIN.set_index("Id"), id="Id")
    start(share, "bo", all_habits(TRAIN).astype({"Id": str}), id="Id", join=ana.join_link)
    assert rank_of_bo(ana) == 1


def test_large_tables_are_sampled_by_id(share: Share, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("caucus._model.SAMPLE_CELLS", 0)
    large = houses(0, 30_500)
    mail(share, all_habits, large, id="Id")
    assert rank_of_bo(start(share, "ana", large, id="Id", with_="bo.caucus")[0]) == 1


def test_another_training_table_with_the_same_ids_is_not_joined(share: Share) -> None:
    mail(share, parse_dates, houses(3), id="Id")
    ana, _ = start(share, "ana", TRAIN, id="Id", with_="bo.caucus")
    assert rank_of_bo(ana) is None
    assert "Your ids mean other rows" in ask(ana, TEST)[1]


def test_without_id_a_note_names_the_column(share: Share) -> None:
    mail(share, fill_gaps, id="Id")
    notes = ask(start(share, "ana", TRAIN, with_="bo.caucus")[0], TEST)[1]
    assert "The column age differs" in notes and 'id="COLUMN"' in notes


def test_without_id_rows_with_parsed_dates_are_found(share: Share) -> None:
    expected = mail(share, parse_dates, id="Id")
    ana, _ = start(share, "ana", TRAIN, with_="bo.caucus")
    numpy.testing.assert_allclose(caucus.Regressor(ana).votes(TEST)["bo"], expected)


def test_an_id_is_looked_up_only_with_the_password(share: Share) -> None:
    mail(share, fill_gaps, id="Id")
    ana, _ = start(share, "ana", TRAIN, id="Id", with_="bo.caucus")

    def outcome_of_bo(reply: dict[str, Any]) -> Any:
        return next(vote["outcome"] for vote in reply["votes"] if vote["name"] == "bo")

    def ask_as_stranger(query: str) -> Any:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(ana.url + query) as reply:
            return json.load(reply)

    assert outcome_of_bo(ana.ask("/consensus?Id=7&age=0.1")) == "ok"
    assert outcome_of_bo(ask_as_stranger("/consensus?Id=7&age=0.1")) != "ok"


def test_the_id_need_not_be_a_feature(share: Share) -> None:
    model = Ridge().fit(TRAIN[["area"]], TRAIN.price)
    train = TRAIN.assign(Id=TRAIN.Id.mask(TRAIN.Id < 3).replace(4, 3))
    with pytest.warns(UserWarning, match="missing or repeated in 4 of the training rows"):
        node = share(model, train[["Id", "area"]], train.price, id="Id", lend=TEST)
    predictions, notes = ask(node, TEST[["Id", "area"]])
    assert predictions == pytest.approx(model.predict(TEST[["area"]])) and "Id" not in notes


@pytest.mark.parametrize("settings, message", [
    ({"id": "id"}, "X has no column or index"),
    ({"id": "price"}, "price is the target"),
    ({"id": "Id", "drop": "Id"}, "Id is dropped"),
    ({"id": "kind"}, "missing or repeated in 300 of 300 rows"),
    ({"id": "Id", "lend": TEST[["area"]]}, "lend has no column or index"),
])
def test_unfit_ids_are_refused(share: Share, settings: dict[str, Any], message: str) -> None:
    model = Ridge().fit(TRAIN[["area"]], TRAIN.price)
    with pytest.raises((ValueError, RuntimeError), match=message):
        share(model, TRAIN.assign(kind="house"), TRAIN.price, prepare=lambda rows: rows[["area"]], **settings)
