"""A model gets its cells in the types that it has learnt from, so it votes as it predicts."""

import datetime
import decimal
import enum
import subprocess
import unittest
import warnings
from typing import Any

import numpy
import pandas
import scipy.sparse
from sklearn.linear_model import LogisticRegression
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer, OneHotEncoder
from sklearn.tree import DecisionTreeClassifier

import caucus

Size = enum.Enum("Size", "SMALL MIDDLE LARGE")
KIND = numpy.random.default_rng(0).integers(0, 3, 120)
Y = pandas.Series(numpy.where(KIND == 1, "yes", "no"), name="answer")
DAYS = ["2024-01-31", "2024-02-01", "2024-03-01"]


def column(values: Any, dtype: Any = None) -> Any:
    """Return a column whose second value tells the answer."""
    return pandas.Series(values, dtype=dtype)[KIND].reset_index(drop=True)


COLUMNS = {
    "cut": pandas.cut(pandas.Series(KIND * 30 + 5), [0, 18, 60, 100]),
    "category of bools": column([False, True, False], "category"),
    "category of numbers": column([1, 2, None], pandas.CategoricalDtype([1, 2])),
    "ordered": column(["S", "M", "L"], pandas.CategoricalDtype(["S", "M", "L"], ordered=True)),
    "int64": column([1, 3, 2]),
    "uint8": column([0, 255, 7], "uint8"),
    "float32": column([0.1, 0.2, 0.3], "float32"),
    "bool": column([False, True, False]),
    "bool with gaps": column([False, True, None], object),
    "Int64": column([1, None, 3], "Int64"),
    "Float64": column([0.5, None, 3], "Float64"),
    "boolean": column([True, None, False], "boolean"),
    "string": column(["a", None, "b"], "string"),
    "text with None": column(["a", None, "b"], object),
    "text with NA": column(["a", pandas.NA, "b"], object),
    "empty text": column(["a", "", "a"]),
    "digits": column(["007", "1.50", " 2"]),
    "codes": column(["250", "251.00", "V45"]),
    "a mark for missing": column(["1.0", "?", "1.0"]),
    "mixed": column(["a", 3, True], object),
    "decimal": column([decimal.Decimal(x) for x in ["1.50", "2", "0.1"]]),
    "enum": column(list(Size)),
    "timestamp": column(pandas.to_datetime([DAYS[0], None, DAYS[2]])),
    "time zone": column(pandas.to_datetime(DAYS).tz_localize("UTC").tz_convert("+02:00")),
    "date": column([datetime.date.fromisoformat(day) for day in DAYS]),
    "duration": column(pandas.to_timedelta([1, 36, 50], unit="h")),
    "period": column(pandas.PeriodIndex(DAYS, freq="M")),
    "sparse": column([0, 3, 0]).astype(pandas.SparseDtype(int, 0)),
}


def by_text() -> Any:
    """Return a model for which 3 is not 3.0, and None is not nan."""
    as_text = FunctionTransformer(lambda table: [[repr(x) for x in row] for row in table.to_numpy(object)])
    return make_pipeline(as_text, OneHotEncoder(handle_unknown="ignore"), DecisionTreeClassifier())


class Spy:
    """A model that keeps the tables that it gets."""

    def __init__(self) -> None:
        self.tables: list[Any] = []

    def predict(self, table: Any) -> list[str]:
        self.tables.append(table)
        return ["yes"] * (table.shape[0] if hasattr(table, "shape") else len(table))


def given(X: Any, question: Any, **settings: Any) -> Any:
    """Return the table that a model of X gets for a question."""
    spy = Spy()
    with caucus.share(spy, X, labels=["no", "yes"], **settings):
        spy.tables.clear()
        caucus.Classifier().predict(question)
        return spy.tables[0]


class Cells(unittest.TestCase):
    def setUp(self) -> None:
        warnings.filterwarnings("error", "The model ")
        warnings.filterwarnings("ignore", category=FutureWarning, message=".*SparseDtype")

    def assert_same(self, got: Any, X: Any) -> None:
        for name in X:
            with self.subTest(name):  # a node asks about rows with gaps last
                self.assertEqual(got[name].dtype, X[name].dtype)
                self.assertEqual(set(map(repr, got[name])), set(map(repr, X[name])))

    def test_each_type_arrives_as_it_is(self) -> None:
        X = pandas.DataFrame(COLUMNS)
        for prepare in [None, lambda rows: rows]:
            self.assert_same(given(X, X, prepare=prepare), X)

    def test_a_model_that_is_always_right_votes_so(self) -> None:
        for name in ["cut", "category of bools", "int64", "empty text", "Int64"]:
            X = COLUMNS[name].to_frame("x")
            with self.subTest(name), caucus.share(by_text().fit(X, Y), X, Y):
                self.assertEqual(caucus.Classifier().score(X, Y), 1)

    def test_values_that_x_does_not_have(self) -> None:
        X = pandas.DataFrame(COLUMNS)[["ordered", "uint8", "decimal", "time zone", "date", "duration", "period"]]
        got = given(X, [["XL", 300, 7.25, "2025-05-06 10:00", "2025-05-06", "3 days", "2025-05"]])
        moment, day = pandas.Timestamp("2025-05-06 10:00+02:00"), datetime.date(2025, 5, 6)
        wanted = [300, decimal.Decimal("7.25"), moment, day, pandas.Timedelta(days=3), pandas.Period("2025-05")]
        self.assertEqual(got.iloc[0, 1:].tolist(), wanted)
        self.assertTrue(got.ordered.isna().all())

    def test_a_date_with_points_begins_with_its_day(self) -> None:
        X = pandas.DataFrame(COLUMNS)[["time zone", "date", "period"]]
        got = given(X, [["11.05.2025 10:00", "11.5.2025", "11. 5. 2025"]])
        self.assertEqual([cell.month for cell in got.iloc[0]], [5, 5, 5])

    def test_a_fraction_changes_no_other_cell(self) -> None:
        X = pandas.DataFrame({"class": COLUMNS["int64"], "age": 30})
        with caucus.share(by_text().fit(X, Y), X, Y):
            labels = caucus.Classifier().predict([[3, 30], [2.5, 30], [3, 28.5], [1, 30]])
        self.assertEqual(labels[[0, 2, 3]].tolist(), ["yes", "yes", "no"])

    def test_a_file_gives_the_same_votes(self) -> None:
        X = pandas.DataFrame(COLUMNS)[["digits", "bool", "cut", "timestamp", "date", "period", "duration"]]
        X.to_csv("rows.csv", index=False)
        spy = Spy()
        with caucus.share(spy, X, labels=["no", "yes"]) as node:
            command = ["caucus", "consensus", "rows.csv", "--save", "out.csv", "--node", node.url]
            subprocess.run(command, check=True, capture_output=True)
        self.assert_same(spy.tables[-1], X)

    def test_other_tables(self) -> None:
        numbers = numpy.c_[KIND, KIND == 1]
        for X in [numbers.astype("uint8"), numbers > 0, numbers.astype(str), numbers.astype("datetime64[ns]")]:
            got = given(X, X)
            self.assertEqual((got.dtype.kind, got.tolist()), (X.dtype.kind, X.tolist()))
        self.assertEqual(given(numpy.array([["a"], ["b"]]), [["longer"]]).tolist(), [["longer"]])
        self.assertEqual(repr(given([[1, True, "a"], [2, False, None]], [[3, True, None]])), "[[3, True, None]]")
        pandas.testing.assert_series_equal(given(COLUMNS["int64"], COLUMNS["int64"]), COLUMNS["int64"])

    def test_sparse_tables(self) -> None:
        for kind in [scipy.sparse.csr_matrix, scipy.sparse.coo_matrix, scipy.sparse.csc_array]:
            X = kind(numpy.eye(3)[KIND])
            with self.subTest(kind.__name__), caucus.share(LogisticRegression().fit(X, Y), X, Y, test=(X, Y)):
                self.assertEqual(caucus.Classifier().score(X, Y), 1)
        self.assertTrue(scipy.sparse.issparse(given(X, X)))
        with self.assertRaisesRegex(ValueError, "50000 features.*Pipeline"):
            caucus.share(Spy(), scipy.sparse.csr_matrix((120, 50_000)), Y)

    def test_share_names_the_column_that_does_not_arrive(self) -> None:
        for values, change in [
            ([1.0, numpy.inf, numpy.nan], "inf arrives as nan"),
            (["a", "", None], f"'' arrives as {pandas.Series(['a', None])[1]}"),  # pandas 3 stores None as nan
            ([2**70, 2**70 + 1, 5], "1180591620717411303425 arrives as 1180591620717411303424"),
        ]:
            X = pandas.DataFrame({"fine": 1, "odd": column(values)})
            warning = rf"for \d+ of 120 checked rows of X. In the column odd, {change}\. Conv"
            with self.assertWarnsRegex(UserWarning, warning):
                caucus.share(by_text().fit(X, Y), X, Y).close()

    def test_a_model_that_reads_the_index_is_told_and_one_that_guesses_is_not(self) -> None:
        X = pandas.DataFrame({"x": KIND}, index=KIND)
        with self.assertWarnsRegex(UserWarning, "index of X"):
            caucus.share(lambda rows: numpy.where(rows.index == 1, "yes", "no"), X, Y).close()
        random = numpy.random.default_rng(0)
        caucus.share(lambda rows: random.choice(["yes", "no"], len(rows)), X, Y).close()

    def test_gaps_of_pandas_with_prepare(self) -> None:
        X, y = pandas.DataFrame(COLUMNS)[["Int64", "string", "boolean", "text with NA"]][1:], Y[1:]  # a gap comes first
        prepare = lambda rows: pandas.get_dummies(rows.astype({"Int64": float}).fillna({"Int64": -1, "boolean": False}))
        with caucus.share(DecisionTreeClassifier().fit(prepare(X), y), X, y, prepare=prepare):
            self.assertEqual(caucus.Classifier().score(X, y), 1)


unittest.main(buffer=True)
