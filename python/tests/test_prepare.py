"""A row gets the features that prepare gives it in its whole table, or share says that it does not."""

import warnings
from typing import Any

import numpy as np
import pandas as pd
import pytest
from sklearn.linear_model import Ridge

import caucus


def sales(days: range) -> tuple[pd.DataFrame, pd.Series]:
    """Return rows that are sorted by store and day, and their target."""
    random = np.random.default_rng(days.start)
    rows = pd.DataFrame([(store, day) for store in range(4) for day in days], columns=["store", "day"])
    rows["price"] = random.normal(size=len(rows))
    rows["stock"] = np.where(random.random(len(rows)) < 0.2, np.nan, random.random(len(rows)))
    return rows, 3 * rows.price + rows.store


def orders(count: int, first: int) -> tuple[pd.DataFrame, pd.Series]:
    """Return the items of some orders, and a target that depends on the size of the order."""
    random = np.random.default_rng(first)
    sizes = random.integers(1, 7, count)
    rows = pd.DataFrame({"order": np.repeat(np.arange(count) + first, sizes)})
    rows["price"] = random.normal(size=len(rows))
    rows["city"] = random.choice(list("bcd"), len(rows), p=[0.6, 0.3, 0.1])
    return rows, rows.price + np.repeat(sizes, sizes) + (rows.city == "b")


def with_size(rows: pd.DataFrame) -> pd.DataFrame:
    return rows[["price"]].assign(n=rows.groupby("order").price.transform("size"))


STORES = pd.DataFrame({"store": range(4), "area": [0.0, 1.0, 2.0, 3.0]})
REORDERING = {
    "reset_index": lambda rows: rows.sort_values(["store", "day"]).reset_index(drop=True)[["store", "price"]],
    "to_numpy": lambda rows: rows.sort_values(["store", "day"])[["store", "price"]].to_numpy(),
    "merge": lambda rows: rows.merge(STORES, on="store", how="outer")[["area", "price"]],
    "mean": lambda rows: rows.fillna(rows.mean()).sort_values(["store", "day"], ignore_index=True),
    "polars": lambda rows: rows.sort("store", "day").select("store", "price").to_numpy(),
}


@pytest.mark.filterwarnings("error:prepare")
@pytest.mark.parametrize("name", REORDERING)
def test_reordered_rows_get_their_own_predictions(share: Any, name: str) -> None:
    (train, y), (test, _), prepare = sales(range(30)), sales(range(30, 33)), REORDERING[name]
    if name == "polars":
        pl = pytest.importorskip("polars")
        train, test = (pl.DataFrame(rows.to_dict("list")) for rows in (train, test))
    model = Ridge().fit(prepare(train), y)
    team = caucus.Regressor(share(model, train, y, prepare=prepare))
    np.testing.assert_allclose(team.predict(test[::-1])[::-1], model.predict(prepare(test)), atol=0.01)


def test_reordered_and_scaled_rows_are_found(share: Any) -> None:
    def prepare(rows: pd.DataFrame) -> Any:
        rows = rows.sort_values(["store", "day"])[["price"]]
        return (rows - rows.mean()).to_numpy()

    (train, y), (test, _) = sales(range(100)), sales(range(100, 103))
    model = Ridge().fit(prepare(train), y)
    team = caucus.Regressor(share(model, train, y, prepare=prepare))
    expected = model.predict(test[["price"]].to_numpy() - train.price.mean())
    np.testing.assert_allclose(team.predict(test), expected, atol=0.05)


def test_reordered_rows_that_cannot_be_found_are_refused(share: Any) -> None:
    def prepare(rows: pd.DataFrame) -> Any:
        rows = rows.sort_values(["store", "day"])[["store"]]
        return (rows - rows.mean()).to_numpy()

    train, y = sales(range(30))
    with pytest.raises(ValueError, match="prepare reorders the rows.*Keep the order"):
        share(Ridge().fit(prepare(train), y), train, y, prepare=prepare)


@pytest.mark.parametrize("count, prepare", [
    (50, with_size),
    (900, with_size),
    (900, lambda rows: rows[["price"]].assign(n=rows.city.map(rows.city.value_counts()))),
    (50, lambda rows: rows[["price"]].assign(n=rows.price.shift(fill_value=0))),
], ids=["group size", "group size of a sample", "count encoding", "lag"])
def test_a_feature_that_needs_the_other_rows_gets_a_warning(share: Any, count: int, prepare: Any) -> None:
    train, y = orders(count, 0)
    with pytest.warns(UserWarning, match=r"feature 'n' is \S+ instead of .* outside prepare"):
        share(Ridge().fit(prepare(train), y), train, y, prepare=prepare)


@pytest.mark.filterwarnings("ignore:order 1000 is far outside")
def test_lent_rows_are_prepared_together(share: Any) -> None:
    (train, y), (test, _) = orders(50, 0), orders(10, 1000)
    model = Ridge().fit(with_size(train), y)
    with pytest.warns(UserWarning, match="only other rows are affected") as caught:
        bo = share(model, train, y, prepare=with_size, lend=test, name="bo")
    assert not any("constant prediction" in str(warning.message) for warning in caught)
    expected = model.predict(with_size(test))
    np.testing.assert_allclose(caucus.Regressor(bo).predict(test), expected)
    bo.save("bo.caucus")
    ana = share(lambda rows: rows.price, train, y, with_="bo.caucus", name="ana")
    votes = ana.ask("/consensus", {"instances": test.to_dict("records")})["votes"]
    np.testing.assert_allclose(next(vote for vote in votes if vote["name"] == "bo")["predictions"], expected, atol=1e-4)
    with pytest.raises(RuntimeError, match=r'Run: caucus\.share\(model, X, y, with_=".*bo\.caucus"\)$'):
        caucus.load("bo.caucus")


def test_codes_scaling_and_counts_that_are_looked_up_get_no_warning(share: Any) -> None:
    def prepare(rows: pd.DataFrame) -> Any:
        scaled = (rows.price - rows.price.mean()) / rows.price.std()
        return np.c_[scaled, rows.city.astype("category").cat.codes, rows.city.map(counts).fillna(0)]

    (train, y), (test, _) = orders(900, 0), orders(3, 1000)
    test.loc[0, "city"] = "a"  # in one table with the others, it would shift their codes
    counts = train.city.value_counts()
    model = Ridge().fit(prepare(train), y)
    with warnings.catch_warnings():
        warnings.filterwarnings("error", "prepare")
        team = caucus.Regressor(share(model, train, y, prepare=prepare, lend=test))
    expected = model.predict(prepare(pd.concat([train, test[1:]])))[len(train):]
    np.testing.assert_allclose(team.predict(test[1:]), expected, atol=0.2)
