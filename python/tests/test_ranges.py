"""A notebook's card has no extreme of its rows."""

import numpy
import pandas
from sklearn.linear_model import LinearRegression


def test_published_ranges_leave_out_the_extremes(share):
    random = numpy.random.default_rng(0)
    X = pandas.DataFrame({"age": random.uniform(20, 70, 200), "height": random.uniform(150, 190, 200)})
    X.loc[7, "age"] = 103
    y = (1000 * X.age + random.uniform(0, 5000, 200)).rename("salary")
    card = share(LinearRegression().fit(X, y), X, y).ask("/card?told")
    assert 60 < card["columns"][0]["max"] <= 70
    assert 60_000 < card["number"]["max"] <= 75_000
    assert card["number"]["non_negative"]
