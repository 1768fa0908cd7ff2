"""Tables of pandas, polars and pyarrow are read by column name, with exact values."""

import subprocess
import sys
from typing import Any

import numpy as np
import pandas as pd
import pytest
from customers import CHURN, NEW, NEW_PRICE, NUMBERS, PRICE, X, convert, own_score
from sklearn.linear_model import LinearRegression, LogisticRegression
from sklearn.model_selection import cross_val_predict

import caucus

each_library = pytest.mark.parametrize("library", ["pandas", "polars", "pyarrow"])


@each_library
def test_columns_are_read_by_name(share: Any, library: str) -> None:
    model = LinearRegression().fit(X[NUMBERS], PRICE)
    swapped = convert(NEW[["kids", "age"]], library)
    node = share(model, X[NUMBERS], PRICE, test=(swapped, NEW_PRICE))
    expected = model.predict(NEW[NUMBERS])
    np.testing.assert_allclose(caucus.Regressor(node).predict(swapped), expected)
    assert node.ask("/card")["number"]["error"] == pytest.approx(abs(expected - NEW_PRICE).mean(), rel=0.01)


@each_library
@pytest.mark.parametrize("prepare", [None, lambda rows: rows], ids=["plain", "prepare"])
def test_an_integer_column_keeps_values_that_its_type_cannot_hold(share: Any, library: str, prepare: Any) -> None:
    train = convert(X[NUMBERS].astype({"kids": "uint8"}), library)
    rows = convert(pd.DataFrame({"age": 30.0, "kids": [2.9, 0.5, 3, -1, 300]}), library)
    model = LinearRegression().fit(train, PRICE)
    node = share(model, train, PRICE, prepare=prepare)
    np.testing.assert_allclose(caucus.Regressor(node).predict(rows), model.predict(rows))


@each_library
def test_a_model_with_prepare_and_its_target_in_x_is_cross_validated(share: Any, library: str) -> None:
    def prepare(rows: Any) -> np.ndarray:
        assert type(rows) is type(train)
        return np.c_[np.asarray(rows["age"]), np.asarray(rows["city"]) == "Rome"]

    train, rows = convert(X.assign(churn=CHURN), library), convert(NEW, library)
    model = LogisticRegression().fit(prepare(train), CHURN)
    node = share(model, train, train["churn"], prepare=prepare, held_out=None)
    assert [column["name"] for column in node.ask("/card")["columns"]] == list(X)
    assert own_score(node)["counted"] == len(X)
    np.testing.assert_allclose(caucus.Classifier(node).predict_proba(rows), model.predict_proba(prepare(rows)))


@each_library
def test_out_of_fold_predictions_and_lent_rows(share: Any, library: str) -> None:
    train = convert(X[NUMBERS], library)
    probabilities = cross_val_predict(LogisticRegression(), X[NUMBERS], CHURN, method="predict_proba")
    held_out = convert(pd.DataFrame(probabilities[:, ::-1], columns=["p_1", "p_0"]), library)
    y = convert(CHURN.to_frame(), library)
    node = share(LogisticRegression().fit(train, CHURN), train, y, held_out=held_out, lend=convert(NEW, library))
    assert own_score(node)["accuracy"] == pytest.approx((probabilities.argmax(axis=1) == CHURN).mean(), abs=1e-3)


@each_library
def test_a_lookup_of_the_target_in_prepare_is_found(share: Any, library: str) -> None:
    def prepare(rows: Any) -> np.ndarray:
        return np.c_[np.asarray(rows["age"]), [CHURN.get(key, 0) for key in np.asarray(rows["key"])]]

    train = convert(X.assign(key=X.index), library)
    with pytest.warns(UserWarning, match='"feature1" of prepare reveals'):
        share(LogisticRegression().fit(prepare(train), CHURN), train, CHURN, prepare=prepare)


def test_another_spelling_matches_a_category_only_if_none_matches_exactly(share: Any) -> None:
    categories = ["Rome", "pro", "Pro", "007", "Zoë", "+ve", "a", "NA", "3.1"]
    arrives_as = {
        " rome ": "Rome", "Pro": "Pro", "PRO": "pro", "7.0": "007", "Zoe\u0308": "Zoë", "'+ve": "+ve", "A": "a",
        "NA": "NA", "?": "?", "3.10": "3.10", " Bern": " Bern",
    }
    labels = sorted({*categories, *arrives_as.values()})
    train = pd.DataFrame({"city": categories * 20})
    node = share(lambda rows: [labels.index(str(city)) + 0.5 for city in rows.city], train, PRICE[:180], as_="number")
    indexes = caucus.Regressor(node).predict(pd.DataFrame({"city": list(arrives_as)}))
    assert [labels[int(index)] for index in indexes] == list(arrives_as.values())


def test_a_column_of_lists_gets_a_warning(share: Any) -> None:
    train = pd.DataFrame({"tags": [[i, i + 1] for i in range(len(PRICE))]})
    with pytest.warns(UserWarning, match="lists in the column tags"):
        share(lambda rows: rows.tags.map(len) + 0.5, train, PRICE)


WITHOUT_PANDAS = """
import sys


class NotInstalled:
    def find_spec(self, name, *rest):
        if name in ("pandas", "pyarrow"):
            raise ModuleNotFoundError(name)


sys.meta_path.insert(0, NotInstalled())
import polars
import caucus

train = polars.DataFrame({"age": range(60), "city": ["Rome", "Oslo", "Lima"] * 20})
model = lambda rows: rows["age"] + 0.5 * rows["city_Rome"]
prepare = lambda rows: rows.to_dummies("city")
with caucus.share(model, train, model(prepare(train)).alias("price"), prepare=prepare, as_="number"):
    rows = polars.DataFrame({"city": ["Rome", "Bern", "Oslo"], "age": [2.25, 7, 9]})
    assert list(caucus.Regressor().predict(rows)) == [2.75, 7, 9]
"""


@pytest.mark.usefixtures("share")
def test_polars_with_prepare_needs_neither_pandas_nor_pyarrow(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PYTHONPATH", f"{caucus.__path__[0]}/..")
    subprocess.run([sys.executable, "-c", WITHOUT_PANDAS], check=True)
