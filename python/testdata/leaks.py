"""A notebook is believed however good it is, unless the answers of held-out rows reach its model."""

import contextlib
import io
import time
import unittest
import warnings
from typing import Any

import numpy
import pandas
from scipy.sparse import csr_matrix
from sklearn.base import BaseEstimator, ClassifierMixin, TransformerMixin, clone
from sklearn.dummy import DummyClassifier
from sklearn.ensemble import VotingClassifier
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.model_selection import KFold
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer, StandardScaler
from sklearn.tree import DecisionTreeClassifier

import caucus
from caucus._folds import probe
from caucus._leaks import find_leaks

RANDOM, ROWS = numpy.random.default_rng(1), 800
X = pandas.DataFrame(RANDOM.normal(size=(ROWS, 2)).round(4), columns=["a", "b"])
X["street"] = [f"street {n}" for n in RANDOM.integers(0, 400, ROWS)]
X["town"], X["floor"] = RANDOM.integers(0, 10, ROWS), RANDOM.integers(0, 30, ROWS)
RENT = X.street.map(lambda street: numpy.sin(7.0 * int(street.split()[1])))
SIGNAL = 3 * X.a * X.b + RENT
NUMBER = SIGNAL + RANDOM.normal(0, 0.3, ROWS)
Y = (NUMBER > 0).astype(int).rename("sold")
THREE = pandas.qcut(NUMBER, 3, labels=["low", "mid", "high"]).astype(str)


def find_leak(*arguments: Any) -> str:
    with numpy.errstate(all="ignore"):
        return next(find_leaks(*arguments), "")


def mean_by(key: Any, y: Any, smoothing: float = 0, own: int = 1) -> Any:
    sums, sizes = y.groupby(key).transform("sum") - (1 - own) * y, y.groupby(key).transform("size") - (1 - own)
    return ((sums + smoothing * y.mean()) / (sizes + smoothing)).where(sizes > 0, y.mean())


def out_of_fold(key: Any, y: Any) -> Any:
    folds = KFold(5, shuffle=True, random_state=0).split(y)
    return pandas.concat([key[held].map(y[rest].groupby(key[rest]).mean()) for rest, held in folds]).sort_index()


class Columns(unittest.TestCase):
    def each_kind(self) -> Any:
        """Return y, the numbers of which means are taken, and whether y is a number."""
        return [(Y, Y, False), (NUMBER, NUMBER, True), (THREE, (THREE == "mid").astype(int), False)]

    def test_leaks_are_named(self) -> None:
        for y, values, is_number in self.each_kind():
            for name, column in {
                "mean": mean_by(X.street, values),
                "smoothed": mean_by(X.street, values, 10).astype("float32"),
                "with noise": mean_by(X.street, values) + RANDOM.normal(0, 0.02, ROWS),
                "of most rows": X.street.map(values[:700].groupby(X.street).mean()),
                "two columns": mean_by([X.town, X.floor], values, 2),
                "leave one out": mean_by(X.floor, values, own=0),
                "leave one out of large groups": mean_by(X.town, values, 5, own=0),
                "unknown key": mean_by(RANDOM.integers(0, 500, ROWS), values, 5),
                "copy": y if is_number else y.factorize()[0],
            }.items():
                with self.subTest(name, answers=y.nunique()):
                    self.assertEqual(find_leak(X.assign(**{name: column}), X, y.tolist(), is_number), name)

    def test_arrays_and_logarithms(self) -> None:
        price = numpy.exp(NUMBER / 3 + 10)
        rows = numpy.column_stack([X.a, X.street.factorize()[0], mean_by(X.street, price, 3)])
        for table in rows, rows.tolist(), csr_matrix(rows):
            self.assertEqual(find_leak(table, table, numpy.log(price).tolist(), True), "feature2")

    def test_honest_columns_are_not(self) -> None:
        for y, values, is_number in self.each_kind():
            honest = pandas.get_dummies(X.street).assign(
                rent=RENT,
                signal=SIGNAL,
                count=X.street.map(X.street.value_counts()),
                mean_of_feature=mean_by(X.street, SIGNAL),
                large_groups=mean_by(X.town, values),
                out_of_fold=out_of_fold(X.street, values),
                others_in_family=mean_by(X.street, values, own=0),
                earlier_rows=values.groupby(X.street).shift(),
            )
            for columns in honest, honest.drop(columns="signal"):
                self.assertEqual(find_leak(columns, X, y.tolist(), is_number), "")

    def test_a_join_that_tells_nearly_all_is_no_leak(self) -> None:
        season = pandas.Series(numpy.tile([-1.0, 0, 0, 1], ROWS // 4))  # it cancels out in the mean of each shop
        shops = pandas.DataFrame({"shop": numpy.arange(ROWS) // 4, "size": RANDOM.normal(size=ROWS // 4).repeat(4)})
        for rows, column, y in [
            (X, RENT, RENT + RANDOM.normal(0, 1e-6, ROWS)),
            (X, RENT, (RENT > 0).astype(int)),
            (X, RENT.round(), 100 * RENT.round() + NUMBER),
            (shops, shops["size"], shops["size"] + season + RANDOM.normal(0, 0.05, ROWS)),
        ]:
            self.assertEqual(find_leak(rows.assign(joined=column), rows, y.tolist(), y.nunique() > 2), "")

    def test_the_rule_behind_the_answers_is_no_look_up(self) -> None:
        y = (X.a > X.b).astype(int)
        known = dict(zip(X.a, y))
        for prepare, found in [
            (lambda rows: pandas.DataFrame({"rule": rows.a > rows.b}), ""),
            (lambda rows: pandas.DataFrame({"known": rows.a.map(known)}), "known"),
        ]:
            self.assertEqual(find_leak(prepare(X), X, y.tolist(), False, prepare), found)

    def test_rules_about_remainders_endings_and_joins_are_no_look_ups(self) -> None:
        rows = X.assign(day=RANDOM.permutation(ROWS).astype("int16"), city=[f"c{n % 50}" for n in range(ROWS)])
        rows["time"] = pandas.date_range("2020", periods=ROWS, tz="UTC")
        by_time = dict(zip(rows.time, Y))
        abroad = {f"c{n}": n % 3 == 0 for n in range(50)}
        by_day, by_street = dict(zip(rows.day, Y)), {street: RANDOM.random() < 0.5 for street in rows.street}
        for rule, found in [
            (lambda rows: rows.day % 7 == 6, ""),
            (lambda rows: rows.street.str.endswith(("1", "2")), ""),
            (lambda rows: rows.city.map(abroad), ""),
            (lambda rows: (rows.time.dt.day_of_week > 4) & (rows.time.dt.year > 2020), ""),
            (lambda rows: rows.time.map(by_time), "made"),
            (lambda rows: rows.day.map(by_day), "made"),
            (lambda rows: rows.street.map(by_street), "made"),
        ]:
            prepare = lambda rows: pandas.DataFrame({"made": rule(rows)})
            self.assertEqual(find_leak(prepare(rows), rows, rule(rows).tolist(), False, prepare), found)


class MeanOfStreet(BaseEstimator, TransformerMixin):
    """Does what TargetEncoder does: it learns the means in fit."""

    def fit(self, rows: Any, y: Any) -> Any:
        self.means_ = y.groupby(rows.street).mean()
        return self

    def transform(self, rows: Any) -> Any:
        return rows[["a"]].assign(street=rows.street.map(self.means_).fillna(0.5))


class Frozen(ClassifierMixin, BaseEstimator):
    """A hand-written wrapper: each clone keeps the fitted model."""

    kept = DecisionTreeClassifier(random_state=0).fit(X[["a", "b"]], Y)

    def fit(self, rows: Any, y: Any) -> Any:
        self.classes_ = self.kept.classes_
        return self

    def predict(self, rows: Any) -> Any:
        return self.kept.predict(rows[["a", "b"]])

    def predict_proba(self, rows: Any) -> Any:
        return self.kept.predict_proba(rows[["a", "b"]])


MEANS = Y.groupby(X.street).mean()


def plain(rows: Any) -> Any:
    return rows[["a", "b"]]


def with_means(rows: Any) -> Any:
    return plain(rows).assign(street=rows.street.map(MEANS).fillna(0.5))


def clever(rows: Any) -> Any:
    rent = rows.street.map(lambda street: numpy.sin(7.0 * int(street.split()[1])))
    return pandas.DataFrame({"product": rows.a * rows.b, "rent": rent})


class Teams(unittest.TestCase):
    def share(self, name: str, model: Any, prepare: Any = None, rows: Any = X, **settings: Any) -> Any:
        model.fit(prepare(rows) if prepare else rows, Y)
        with contextlib.redirect_stdout(io.StringIO()):
            name = f"{name}-{self._testMethodName[5:25]}"
            return self.enterContext(caucus.share(model, rows, Y, prepare=prepare, name=name, **settings))

    def play(self, *notebook: Any, **settings: Any) -> tuple[dict[str, Any], str]:
        """Return the score of a notebook beside an ordinary one, and what its owner is told."""
        ana = self.share("ana", DecisionTreeClassifier(max_depth=4, random_state=0), plain)
        with warnings.catch_warnings(record=True) as told, ana:
            warnings.simplefilter("always")
            with self.share("bo", *notebook, join=ana.join_link, **settings):
                while len(members := ana.evaluate()["members"]) < 2:
                    time.sleep(0.1)
        return members[1], " ".join(str(warning.message) for warning in told)

    def test_a_much_better_notebook_leads(self) -> None:
        for rows in X, X[["street", "b", "a"]]:
            bo, told = self.play(LogisticRegression(), clever, rows)
            self.assertEqual((bo.get("rank"), told), (1, ""))
            self.assertGreater(bo["counts"], 0.85)

    def test_leaks_have_no_rank_and_no_weight(self) -> None:
        vote = VotingClassifier([("old", Frozen()), ("new", LogisticRegression())], voting="soft")
        for model, prepare, held_out, said in [
            (LogisticRegression(), with_means, None, '"street" of prepare .*Pipeline'),
            (LogisticRegression(), with_means, False, '"street" of prepare'),
            (make_pipeline(FunctionTransformer(with_means), LogisticRegression()), None, None, '"street" of a step'),
            (Frozen(), None, True, "is frozen"),
            (vote, plain, True, "is frozen"),
        ]:
            bo, told = self.play(model, prepare, held_out=held_out)
            self.assertRegex(told, said)
            self.assertNotIn("rank", bo)
            self.assertLess(bo.get("counts", 0), 0.001)

    def test_the_warning_fits_a_raw_column_and_a_number(self) -> None:
        rows = plain(X).assign(tax=NUMBER / 5)
        with self.assertWarnsRegex(UserWarning, '"tax" of X reveals .* no rank .*target_type="continuous"'):
            caucus.share(Ridge().fit(rows, NUMBER), rows, NUMBER, name="tax").close()

    def test_honest_models_keep_their_rank(self) -> None:
        for model, prepare in [
            (make_pipeline(MeanOfStreet(), LogisticRegression()), None),
            (DummyClassifier(), plain),
            (DummyClassifier(strategy="uniform", random_state=0), plain),
            (make_pipeline(FunctionTransformer(), FunctionTransformer(plain), LogisticRegression()), with_means),
        ]:
            bo, told = self.play(model, prepare)
            self.assertIn("rank", bo, told)


class Tuned(Frozen):
    """Learns a threshold for the probabilities of a frozen model."""

    def fit(self, rows: Any, y: Any) -> Any:
        self.threshold_ = len(rows) / 50
        return self

    def predict(self, rows: Any) -> Any:
        return self.predict_proba(rows)[:, 1] > self.threshold_


class Probes(unittest.TestCase):
    def probe(self, model: Any, unit: float = 1) -> dict[str, Any]:
        rows, y = plain(X)[:100], [0, 0, unit, unit] * 25
        return probe(model, rows, y, clone(model).fit(rows[20:], y[20:]), list(range(20)))

    def test_frozen_parts_are_found(self) -> None:
        vote = VotingClassifier([("old", Frozen()), ("new", LogisticRegression())], voting="soft")
        for model in Tuned(), make_pipeline(FunctionTransformer(), vote):
            with self.subTest(model):
                self.assertIs(self.probe(model)["frozen"], True)

    def test_seeded_guessing_is_not_frozen(self) -> None:
        guess = DummyClassifier(strategy="stratified", random_state=0)
        vote = VotingClassifier([("guess", guess), ("real", LogisticRegression())], voting="soft")
        for model in guess, vote, make_pipeline(StandardScaler(), guess):
            self.assertIs(self.probe(model)["frozen"], False)

    def test_to_learn_little_is_not_frozen(self) -> None:
        for size in numpy.logspace(6, 15, 37):
            self.assertIs(self.probe(Ridge(size))["frozen"], False)
            self.assertIs(self.probe(Ridge(), 1 / size)["frozen"], False)


unittest.main()
