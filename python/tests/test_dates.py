"""A notebook parses dates itself, while its teammate's table has them as numbers."""

import datetime
import subprocess
import time

import numpy as np
import pandas as pd
import pytest
from sklearn.linear_model import Ridge
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer

import caucus
from caucus._child import program

FIRST_DAY = datetime.date(2021, 1, 1)


def sales(seed):
    random = np.random.default_rng(seed)
    days = random.integers(0, 1000, 200)
    table = pd.DataFrame({"day": [FIRST_DAY + datetime.timedelta(int(day)) for day in days]})
    table["size"] = random.normal(size=200).round(2)
    table["price"] = (days / 100 + table["size"] + random.normal(size=200)).round(2)
    return table


@pytest.mark.parametrize("kind", [str, datetime.date])
def test_the_made_up_dates_of_a_teammate_are_readable(share, kind):
    asked = []

    def numbers(X):
        asked.extend(X["day"])
        return X.assign(day=[(datetime.date.fromisoformat(str(day)) - FIRST_DAY).days for day in X["day"]])

    X = sales(1).astype({"day": str if kind is str else object})
    y = X.pop("price")
    notebook = share(make_pipeline(FunctionTransformer(numbers), Ridge()).fit(X, y), X, y, name="notebook")
    sales(2).to_csv("sales.csv", index=False)
    asked.clear()
    serve = [program(), "serve", "sales.csv", notebook.join_link, "--label=price", "--model=linear", "--name=ana"]
    with subprocess.Popen(serve, stdin=subprocess.DEVNULL) as ana:
        try:
            deadline = time.monotonic() + 60
            while not asked:  # about Ana's centroids
                assert ana.poll() is None and time.monotonic() < deadline
                time.sleep(0.1)
            why = [program(), "consensus", "--why", "day=2021-02-03", "size=0", "--quorum=2", "--node=ana"]
            explanation = subprocess.check_output(why, stderr=subprocess.STDOUT, text=True)
            assert "Mostly because day is 2021-02-03" in explanation
        finally:
            ana.terminate()
    assert all(isinstance(day, kind) and datetime.date.fromisoformat(str(day)) for day in asked)


@pytest.mark.parametrize("layout", ["%m/%d/%Y", "%Y-%m-%d %H:%M:%S.%f", None])
def test_notebooks_with_other_date_formats_read_the_same_day(share, layout):
    def start(name, layout, **settings):
        def numbers(X):
            days = pd.to_datetime(X["day"], format=layout) - pd.Timestamp(FIRST_DAY)
            return X.assign(day=days.dt.days)

        X = written(sales(len(name)), layout)
        y = X.pop("price")
        model = make_pipeline(FunctionTransformer(numbers), Ridge()).fit(X, y)
        return model, share(model, X, y, name=name, **settings)

    def written(table, layout):
        days = pd.to_datetime(table["day"])
        return table.assign(day=days.dt.strftime(layout) if layout else days)

    _, ana = start("ana", "%d/%m/%Y")
    model, _ = start("bo", layout, join=ana.join_link)
    rows = pd.DataFrame({"day": ["2021-03-10", "2022-11-02"], "size": 0.0})
    votes = caucus.Regressor(ana, quorum=2).votes(written(rows, "%d/%m/%Y"))
    np.testing.assert_allclose(votes["bo"], model.predict(written(rows, layout)))


@pytest.mark.parametrize("own, given", [
    ("%m/%d/%Y", "%d/%m/%Y"), ("%d/%m/%Y", "%m-%d-%y"), ("%Y-%m-%d", "%d/%m/%Y"), ("%d/%m/%Y", "%d/%m/%Y"),
])
@pytest.mark.parametrize("dates", [
    ["2021-03-10"] * 6000 + ["2021-06-25"], pd.date_range("2020-01-01", "2021-12-01", freq="MS"),
], ids=["a late day over 12", "monthly"])
def test_all_batches_of_a_table_read_one_order(share, own, given, dates):
    def numbers(X):
        return (pd.to_datetime(X["day"], format=own) - pd.Timestamp(FIRST_DAY)).dt.days.to_frame()

    table = sales(1)
    X = pd.to_datetime(table["day"]).dt.strftime(own).to_frame()
    model = make_pipeline(FunctionTransformer(numbers), Ridge()).fit(X, table["price"])
    days = pd.to_datetime(pd.Series(dates, name="day"))
    predicted = caucus.Regressor(share(model, X, table["price"])).predict(days.dt.strftime(given).to_frame())
    np.testing.assert_allclose(predicted, model.predict(days.dt.strftime(own).to_frame()), rtol=1e-3)
