"""Clones of a model are cross-validated on consecutive folds if its rows are in time order."""

import numpy
import pandas
from sklearn.neighbors import KNeighborsClassifier


def sensor_log(rows=600):
    """The target changes every 20 rows, whatever the readings are."""
    readings = numpy.random.default_rng(0).normal(size=(rows, 6)).cumsum(axis=0).round(3)
    X = pandas.DataFrame(readings, columns=list("abcdef"))
    return X, pandas.Series(numpy.where(numpy.arange(rows) // 20 % 2, "yes", "no"), name="fault")


def share_neighbours(share, X, y, **settings):
    return share(KNeighborsClassifier(1).fit(X, y), X, y, held_out=None, **settings)


def test_rows_in_time_order_get_an_honest_score(share):
    node = share_neighbours(share, *sensor_log())
    assert node.evaluate()["members"][0]["accuracy"] < 0.65  # over 0.9 with random folds
    assert node.ask("/card")["consecutive_folds"]


def test_a_shuffled_copy_gets_no_rank(share):
    X, y = sensor_log()
    ana = share_neighbours(share, X, y, name="ana")
    shuffled = X.sample(frac=1, random_state=0)
    bo = share_neighbours(share, shuffled, y[shuffled.index], name="bo", join=ana.join_link)
    bo.evaluate()
    assert "consecutive_folds" not in bo.ask("/card")
    honest, flattered = ana.evaluate()["members"]
    assert (honest["rank"], flattered.get("rank", 0), flattered["origin"]) == (1, 0, "random_folds")
