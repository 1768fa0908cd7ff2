"""A lent copy predicts as its model does, and a model that cannot be lent says why."""

import pathlib
import pickle
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any

import numpy
import pandas
import pytest
from sklearn import ensemble, preprocessing, tree
from sklearn.base import is_classifier
from sklearn.compose import make_column_transformer
from sklearn.discriminant_analysis import LinearDiscriminantAnalysis
from sklearn.impute import SimpleImputer
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.model_selection import GridSearchCV, cross_val_predict
from sklearn.neighbors import KNeighborsClassifier
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer, OneHotEncoder, OrdinalEncoder, StandardScaler
from sklearn.svm import LinearSVC

import caucus
from caucus._child import program
from caucus._lend import make_copy

Share = Callable[..., caucus.Node]
NUMERIC = ["a", "b", "c"]
SMALL = {"n_estimators": 5, "min_samples_leaf": 3, "random_state": 0}

pytestmark = pytest.mark.filterwarnings("error:.*not lent")


def make_rows(seed: int, incomplete: list[str]) -> tuple[pandas.DataFrame, pandas.Series]:
    """Return features and a numeric target. The incomplete columns lack a fifth of their values."""
    random = numpy.random.default_rng(seed)
    rows = pandas.DataFrame(random.normal(size=(300, 3)), columns=NUMERIC)
    rows["city"] = random.choice(["Bern", "Lima", "Oslo"], 300)
    rows["member"] = random.random(300) < 0.5
    target = rows.a - rows.b + rows.c + 2 * (rows.city == "Lima") - rows.member + random.normal(size=300)
    for name in incomplete:
        rows.loc[random.random(300) < 0.2, name] = numpy.nan
    return rows, target


COMPLETE, NUMBERS = make_rows(0, [])
TRAIN, _ = make_rows(0, ["a", "b", "city"])
TEST, _ = make_rows(1, ["a", "b", "c", "city"])  # c was complete in training
CLASSES = numpy.digitize(NUMBERS, [-1, 1])


def votes_of_copy(share: Share, model: Any, X: Any, y: Any, rows: pandas.DataFrame) -> list[dict[str, Any]]:
    """Lend a model to a teammate, close its node, and return what the copy says for each row."""
    teammate = share(lambda table: [y[0]] * len(table), X, y, name="bo", as_="number" if y is NUMBERS else "labels")
    with share(model, X, y, name="ana", lend=True, join=teammate.join_link):
        deadline = time.monotonic() + 60
        while not any("copy" in member for member in teammate.members):
            assert time.monotonic() < deadline, teammate.members
            time.sleep(0.05)
    records = rows.astype(object).where(rows.notna(), None).to_dict("records")
    replies = [teammate.ask("/consensus", {"features": record, "wait": "all"}) for record in records]
    return [vote for reply in replies for vote in reply["votes"] if "copy" in vote]


def check_copy(share: Share, model: Any, train: Any, test: pandas.DataFrame) -> None:
    """Fit and lend a model, and compare the copy with it on new rows."""
    y = CLASSES if is_classifier(model) else NUMBERS
    votes = votes_of_copy(share, model.fit(train, y), train, y, test)
    if is_classifier(model):
        probabilities = [[vote["probabilities"][str(label)] for label in model.classes_] for vote in votes]
        expected = model.predict_proba(test)
        numpy.testing.assert_allclose(probabilities, expected, atol=1e-5)
        chosen = [row[int(vote["label"])] for row, vote in zip(expected, votes)]
        numpy.testing.assert_allclose(chosen, expected.max(axis=1), rtol=1e-12)  # rounding breaks an exact tie
    else:
        numpy.testing.assert_allclose([vote["prediction"] for vote in votes], model.predict(test), atol=1e-4)


def class_name(value: Any) -> str:
    return type(value).__name__


@pytest.mark.parametrize(
    "model",
    [
        LogisticRegression(),
        Ridge(),
        ensemble.RandomForestClassifier(**SMALL),
        ensemble.GradientBoostingRegressor(**SMALL),
    ],
    ids=class_name,
)
def test_complete_rows(share: Share, model: Any) -> None:
    check_copy(share, model, COMPLETE[NUMERIC], TEST[NUMERIC].dropna())


@pytest.mark.parametrize(
    "model",
    [
        tree.DecisionTreeClassifier(random_state=0),
        tree.DecisionTreeRegressor(random_state=0),
        tree.ExtraTreeClassifier(random_state=0),
        tree.ExtraTreeRegressor(random_state=0),
        ensemble.RandomForestClassifier(**SMALL),
        ensemble.RandomForestRegressor(**SMALL),
        ensemble.ExtraTreesClassifier(**SMALL),
        ensemble.ExtraTreesRegressor(**SMALL),
        ensemble.BaggingRegressor(n_estimators=3, random_state=0),
        ensemble.VotingClassifier(
            [("forest", ensemble.RandomForestClassifier(**SMALL)), ("extra", ensemble.ExtraTreesClassifier(**SMALL))],
            voting="soft",
        ),
        ensemble.StackingRegressor([("forest", ensemble.RandomForestRegressor(**SMALL))], cv=2),
        make_pipeline(StandardScaler(), ensemble.RandomForestClassifier(**SMALL)),
        GridSearchCV(ensemble.RandomForestRegressor(**SMALL), {"max_depth": [6]}, cv=2),
    ],
    ids=class_name,
)
def test_trees_with_missing_values(share: Share, model: Any) -> None:
    check_copy(share, model, TRAIN[NUMERIC], TEST[NUMERIC])


@pytest.mark.parametrize("kind", [ensemble.HistGradientBoostingClassifier, ensemble.HistGradientBoostingRegressor])
def test_histogram_boosting_with_missing_values(share: Share, kind: Any) -> None:
    check_copy(share, kind(max_iter=5), TRAIN[NUMERIC], TEST[NUMERIC])


@pytest.mark.parametrize("kind", [ensemble.HistGradientBoostingClassifier, ensemble.HistGradientBoostingRegressor])
def test_histogram_boosting_whose_thresholds_are_training_values(share: Share, kind: Any) -> None:
    check_copy(share, kind(max_iter=5, max_bins=16), TRAIN[NUMERIC].round(1), TEST[NUMERIC].round(1))


def test_pipeline_that_ends_in_a_linear_svm(share: Share) -> None:
    train, test = COMPLETE[NUMERIC], TEST[NUMERIC].dropna()
    model = make_pipeline(StandardScaler(), LinearSVC()).fit(train, CLASSES)
    votes = votes_of_copy(share, model, train, CLASSES, test)
    assert [int(vote["label"]) for vote in votes] == list(model.predict(test))


@pytest.mark.parametrize(
    "encoder",
    [
        pytest.param(OneHotEncoder(), id="one-hot"),
        pytest.param(OneHotEncoder(handle_unknown="ignore"), id="one-hot-ignore"),
        pytest.param(make_pipeline(SimpleImputer(strategy="most_frequent"), OneHotEncoder()), id="most-frequent"),
        pytest.param(make_pipeline(SimpleImputer(strategy="constant"), OneHotEncoder()), id="constant"),
        pytest.param(OrdinalEncoder(encoded_missing_value=-1), id="ordinal"),
        pytest.param(OrdinalEncoder(), id="ordinal-nan"),
    ],
)
def test_pipelines_with_missing_strings(share: Share, encoder: Any) -> None:
    columns = make_column_transformer((encoder, ["city"]), (SimpleImputer(), NUMERIC), remainder="passthrough")
    check_copy(share, make_pipeline(columns, ensemble.RandomForestClassifier(**SMALL)), TRAIN, TEST)


@pytest.mark.parametrize("decimals", [0, 1])
@pytest.mark.parametrize(
    "scaler, model",
    [
        (StandardScaler(), ensemble.RandomForestRegressor(**SMALL)),
        (preprocessing.MinMaxScaler(), ensemble.GradientBoostingClassifier(max_depth=6, **SMALL)),
        (
            make_column_transformer(
                (make_pipeline(SimpleImputer(), preprocessing.RobustScaler()), ["c", "a"]),
                (StandardScaler(), []),
                remainder=preprocessing.MaxAbsScaler(),
            ),
            tree.DecisionTreeRegressor(random_state=0),
        ),
    ],
    ids=class_name,
)
def test_scaled_values_that_lie_on_a_threshold(share: Share, scaler: Any, model: Any, decimals: int) -> None:
    train, test = ((rows[NUMERIC].dropna() * 10).round() / 10**decimals for rows in (COMPLETE, TEST))
    check_copy(share, make_pipeline(scaler, model), train, test)


@pytest.mark.parametrize("library", ["polars", "pyarrow"])
def test_other_data_frames(share: Share, library: str) -> None:
    import polars
    import pyarrow

    convert = polars.from_pandas if library == "polars" else pyarrow.table
    columns = make_column_transformer((OneHotEncoder(), ["city"]), (StandardScaler(), NUMERIC))
    model = make_pipeline(columns, ensemble.RandomForestRegressor(**SMALL)).fit(convert(TRAIN), NUMBERS)
    votes = votes_of_copy(share, model, convert(TRAIN), NUMBERS, TEST)
    numpy.testing.assert_allclose([vote["prediction"] for vote in votes], model.predict(convert(TEST)), atol=1e-4)


@pytest.mark.parametrize("kind", ["XGBClassifier", "XGBRegressor"])
def test_xgboost(share: Share, kind: str) -> None:
    import xgboost

    check_copy(share, getattr(xgboost, kind)(n_estimators=5), TRAIN[NUMERIC], TEST[NUMERIC])


def test_booster_after_early_stopping(share: Share) -> None:
    import xgboost

    X = TRAIN[NUMERIC]
    train, validation = xgboost.DMatrix(X[:200], NUMBERS[:200]), xgboost.DMatrix(X[200:], NUMBERS[200:])
    booster = xgboost.train({}, train, 100, evals=[(validation, "validation")], early_stopping_rounds=5)
    votes = votes_of_copy(share, booster, X, NUMBERS, TEST[NUMERIC])
    expected = booster.predict(xgboost.DMatrix(TEST[NUMERIC]))
    numpy.testing.assert_allclose([vote["prediction"] for vote in votes], expected, atol=1e-4)


def test_a_model_that_rejects_missing_values_gets_the_median(share: Share) -> None:
    X, rows = COMPLETE[NUMERIC], TEST[NUMERIC]
    model = Ridge().fit(X, NUMBERS)
    votes = votes_of_copy(share, model, X, NUMBERS, rows)
    expected = model.predict(rows.fillna(X.quantile(interpolation="lower")))
    numpy.testing.assert_allclose([vote["prediction"] for vote in votes], expected, atol=1e-4)


def test_export_is_repeatable_and_leaves_the_model_alone() -> None:
    X = TRAIN[["city"]]
    model = make_pipeline(OneHotEncoder(), ensemble.RandomForestClassifier(**SMALL)).fit(X, CLASSES)
    before = pickle.dumps(model)
    assert make_copy(model, X.dropna()[:1], [None]) == make_copy(model, X.dropna()[:1], [None])
    assert pickle.dumps(model) == before


@pytest.mark.parametrize(
    "steps, X, reason",
    [
        ([StandardScaler(), KNeighborsClassifier()], COMPLETE[NUMERIC], "KNeighborsClassifier stores training rows"),
        ([FunctionTransformer(numpy.sin), LogisticRegression()], COMPLETE[NUMERIC], "skl2onnx cannot convert it"),
        ([StandardScaler(), LogisticRegression()], COMPLETE[NUMERIC] + 1e9, "predicts differently"),  # in float32
        (
            [OneHotEncoder(), LogisticRegression()],
            pandas.DataFrame({"name": [f"Ana {i}" for i in range(300)]}),
            "stores the strings of name",
        ),
    ],
)
def test_refusals(share: Share, steps: list[Any], X: pandas.DataFrame, reason: str) -> None:
    with pytest.warns(UserWarning, match=f"not lent: .*{reason}"):
        share(make_pipeline(*steps).fit(X, CLASSES), X, CLASSES, lend=True)


PASSENGERS = COMPLETE[["a"]].assign(name=[f"Ana {i}" for i in range(300)])


def fit_one_hot(X: pandas.DataFrame, y: Any) -> Any:
    encoder = make_column_transformer((OneHotEncoder(handle_unknown="ignore"), ["name"]), remainder="passthrough")
    return make_pipeline(encoder, LogisticRegression()).fit(X, y)


def test_the_names_of_a_training_split_are_not_lent(share: Share) -> None:
    with pytest.warns(UserWarning, match="not lent: .*stores the strings of name"):
        share(fit_one_hot(PASSENGERS[150:], CLASSES[150:]), PASSENGERS, CLASSES, lend=True)


def test_names_that_xgboost_takes_as_categories_are_not_lent(share: Share) -> None:
    X = PASSENGERS.astype({"name": "category"})
    model = pytest.importorskip("xgboost").XGBClassifier(n_estimators=2, enable_categorical=True).fit(X, CLASSES)
    with pytest.warns(UserWarning, match="not lent: .*stores the strings of name"):
        share(model, X, CLASSES, lend=True)


def test_many_categories_are_shown(share: Share, tmp_path: pathlib.Path, capsys: pytest.CaptureFixture[str]) -> None:
    X, file = PASSENGERS.assign(name=[f"Ana {i % 120}" for i in range(300)]), tmp_path / "ana.caucus"
    node = share(fit_one_hot(X, CLASSES), X, CLASSES, lend=True)
    node.save(file)
    assert "lists 120 values of name" in capsys.readouterr().out
    report = subprocess.run([program(), "privacy", file], capture_output=True, text=True, check=True)
    assert "120 in all: Ana 0" in report.stdout
    pack = [program(), "pack", str(tmp_path / "team.caucus"), "--node", node.url]
    assert "categories in them: 120" in subprocess.run(pack, capture_output=True, text=True, check=True).stdout


def test_a_hard_vote_has_no_probabilities(share: Share) -> None:
    members = [("linear", LogisticRegression()), ("tree", tree.DecisionTreeClassifier(random_state=0))]
    X, rows = COMPLETE[NUMERIC], TEST[NUMERIC].dropna()
    model = ensemble.VotingClassifier(members).fit(X, CLASSES)
    votes = votes_of_copy(share, model, X, CLASSES, rows)
    assert [int(vote["label"]) for vote in votes] == list(model.predict(rows))
    assert not any("probabilities" in vote for vote in votes)


def test_a_copy_with_other_probabilities_is_not_lent(share: Share) -> None:
    X, y = COMPLETE[NUMERIC], NUMBERS > 0
    model = LinearDiscriminantAnalysis().fit(X, y)
    probabilities = model.predict_proba
    model.predict_proba = lambda rows: 0.25 + probabilities(rows) / 2  # the converter sees only the coefficients
    with pytest.warns(UserWarning, match="not lent: .*predicts differently"):
        share(model, X, y, lend=True)


@pytest.mark.parametrize(
    "damage, cause, command",
    [
        ("sys.modules['skl2onnx'] = None", "skl2onnx is missing", "pip install skl2onnx"),
        ("import skl2onnx; skl2onnx.__version__ = '1.20.0'", "before 1.21", "--upgrade skl2onnx"),
        ("sys.modules['packaging'] = None", "packaging", "pip install packaging"),
        ("del sklearn.linear_model.Lars", "cannot import name 'Lars'", '--upgrade skl2onnx "scikit-learn<'),
        ("sys.modules['google.protobuf'] = None", "google.protobuf", "--upgrade skl2onnx onnx protobuf"),
        ("import onnx; del onnx.helper.make_node", "make_node", "--upgrade skl2onnx onnx protobuf"),
    ],
)
def test_import_failures_name_their_cause(damage: str, cause: str, command: str) -> None:
    script = f"""
import sys, sklearn.linear_model
from caucus._lend import NotLentError, make_copy
{damage}
try:
    make_copy(sklearn.linear_model.Ridge(), [[1.0]], [None])
except NotLentError as error:
    print(error)
"""
    packages = pathlib.Path(caucus.__file__).parents[1]
    message = subprocess.check_output([sys.executable, "-c", script], cwd=packages, text=True)
    assert cause in message
    assert command in message


def test_xgboost_with_its_own_predict_is_not_lent(share: Share) -> None:
    import xgboost

    class Cautious(xgboost.XGBClassifier):
        def predict(self, X: Any) -> Any:
            return (self.predict_proba(X)[:, 1] > 0.3).astype(int)

    X = pandas.DataFrame({"a": range(100)})
    y = (X.a > 50).astype(int).rename("high")
    with pytest.warns(UserWarning, match="not lent: Cautious predicts with its own"):
        share(Cautious(n_estimators=20).fit(X, y), X, y, lend=True)


@pytest.mark.parametrize("kind", ["LGBMClassifier", "LGBMRegressor"])
@pytest.mark.parametrize("in_pipeline", [False, True])
def test_lightgbm_is_lent(share: Share, kind: str, in_pipeline: bool) -> None:
    model = getattr(pytest.importorskip("lightgbm"), kind)(n_estimators=10, n_jobs=1, verbose=-1)
    columns = NUMERIC
    if in_pipeline:
        columns = [*NUMERIC, "city"]
        model = make_pipeline(make_column_transformer((OrdinalEncoder(), ["city"]), (StandardScaler(), NUMERIC)), model)
    check_copy(share, model, TRAIN[columns], TEST[columns][:60])


def pack(node: caucus.Node) -> str:
    command = [program(), "pack", "team.caucus", "--node", node.url]
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout


@pytest.mark.parametrize("form", ["booleans", "strings", "booster"])
def test_binary_lightgbm_is_packed(share: Share, form: str) -> None:
    import lightgbm

    X, y = TRAIN[NUMERIC], numpy.where(NUMBERS > 0, "yes", "no") if form == "strings" else NUMBERS > 0
    model = lightgbm.LGBMClassifier(n_estimators=10, n_jobs=1, verbose=-1).fit(X, y)
    assert "omits" not in pack(share(model.booster_ if form == "booster" else model, X, y, lend=True))
    packed = caucus.load("team.caucus").predict_proba(TEST[NUMERIC])
    numpy.testing.assert_allclose(packed, model.predict_proba(TEST[NUMERIC]), atol=1e-5)


@pytest.mark.parametrize(
    "reason", ["category columns", "linear_tree", "sigmoid", "predicts differently", "install onnxmltools"]
)
def test_share_and_pack_say_why_lightgbm_is_not_lent(share: Share, monkeypatch: Any, reason: str) -> None:
    X = COMPLETE.astype({"city": "category"}) if reason == "category columns" else COMPLETE[NUMERIC]
    model = pytest.importorskip("lightgbm").LGBMClassifier(n_estimators=10, n_jobs=1, verbose=-1)
    model.set_params(linear_tree=reason == "linear_tree", sigmoid=1.2 if reason == "sigmoid" else 1)
    if reason == "predicts differently":
        model.set_params(boosting_type="rf", subsample=0.7, subsample_freq=1)
    if reason == "install onnxmltools":
        monkeypatch.setitem(sys.modules, "onnxmltools", None)
    with pytest.warns(UserWarning, match=f"not lent: .*{reason}"):
        node = share(model.fit(X, NUMBERS > 0), X, NUMBERS > 0, lend=True)
    assert reason in pack(node)


def test_pack_states_the_weight_that_it_omits(share: Share) -> None:
    X = COMPLETE[NUMERIC]
    ana = share(Ridge().fit(X, NUMBERS), X, NUMBERS, name="ana", lend=True, weights={"bo": 3})
    share(Ridge(100).fit(X, NUMBERS), X, NUMBERS, name="bo", join=ana.join_link)
    caucus.Regressor(ana, quorum=2).predict(X)  # waits for bo's card
    assert "omits 75.0% of the team's vote weight" in pack(ana)


def test_a_model_that_is_lent_and_closed_at_once_keeps_its_weight_also_in_a_pack(share: Share) -> None:
    X, rows = COMPLETE[NUMERIC], TEST[NUMERIC].dropna()
    good, poor = Ridge().fit(X, NUMBERS), Ridge(1000).fit(X, NUMBERS)
    with share(good, X, NUMBERS, name="bo", lend=True, held_out=cross_val_predict(good, X, NUMBERS)) as bo:
        bo.save("bo.caucus")
    held_out = cross_val_predict(poor, X, NUMBERS)
    ana = share(poor, X, NUMBERS, name="ana", lend=True, held_out=held_out, with_="bo.caucus")
    assert "its owner must join your team with --lend" in pack(ana)

    share(good, X, NUMBERS, name="bo", lend=True, held_out=None, join=ana.join_link).close()
    assert ana.evaluate(for_="anyone").to_frame().weight["bo"] > 0.8  # 0.5 without out-of-fold predictions
    assert "omits" not in pack(ana)
    expected = caucus.Regressor(ana, for_="anyone").predict(rows)
    numpy.testing.assert_allclose(caucus.load("team.caucus").predict(rows), expected, atol=1e-4)
