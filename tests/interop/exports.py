"""exports.py FOLDER: train and export models, and write each library's own predictions beside them.

Each case gets a folder with the model file, rows.csv, library.json and, for ONNX, onnxruntime.json.
"""
import json
import sys
import warnings
from pathlib import Path
from typing import Any

import catboost
import joblib
import lightgbm
import numpy as np
import onnx
import onnxmltools
import onnxruntime
import pandas as pd
import scipy.sparse
import skops.io
import xgboost
from onnxmltools.convert.common.data_types import FloatTensorType
from skl2onnx import to_onnx
from sklearn import ensemble
from sklearn.calibration import CalibratedClassifierCV
from sklearn.compose import make_column_transformer
from sklearn.discriminant_analysis import LinearDiscriminantAnalysis
from sklearn.impute import SimpleImputer
from sklearn.linear_model import LinearRegression, LogisticRegression, SGDClassifier
from sklearn.naive_bayes import GaussianNB
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import Normalizer, OneHotEncoder, OrdinalEncoder, StandardScaler
from sklearn.svm import SVC
from sklearn.tree import DecisionTreeClassifier

OUT = Path(sys.argv[1])
ROWS, TRAIN = 500, 400
XGBOOST = dict(n_estimators=10, max_depth=4, n_jobs=1, enable_categorical=True)
LIGHTGBM = dict(n_estimators=10, num_leaves=8, min_data_per_group=10, n_jobs=1, verbose=-1)
LIGHTGBM_FOREST = dict(LIGHTGBM, boosting_type="rf", subsample=0.7, subsample_freq=1)
CATBOOST = dict(iterations=10, depth=3, thread_count=1, verbose=0, allow_writing_files=False)

random = np.random.default_rng(1)
numbers = pd.DataFrame(random.normal(size=(ROWS, 2)).round(3), columns=["age", "income"], dtype="float32")
codes = pd.DataFrame({"city": random.integers(0, 7, ROWS), "plan": random.integers(0, 5, ROWS)})
texts = pd.DataFrame({
    "city": np.array(["Oslo", "oslo", "Köln", " Rome", "NA", "?", "false"])[codes.city],
    "plan": np.array(["01067", "1067", "1.0", "2", "60 months"])[codes.plan],
})
score = numbers.age + numbers.income + 2 * np.sin(2 * codes.city) + codes.plan % 2 + random.normal(0, 0.5, ROWS)
binary = (score > 0).astype(int)
three = binary + (score > 2)
names = np.array(["low", "middle", "high"])[three]
amount = np.exp(score / 3)


def with_missing(X: pd.DataFrame) -> pd.DataFrame:
    """Remove one value from half of the rows."""
    width = X.shape[1]
    return X.mask(np.arange(ROWS)[:, None] % (2 * width) == np.arange(width))


def export_onnx(model: Any, X: pd.DataFrame, path: Path, dtype: str = "float32", **options: Any) -> None:
    if isinstance(model, catboost.CatBoost):
        model.save_model(str(path), format="onnx")
        file = onnx.load(path)
    elif isinstance(model, lightgbm.LGBMModel):
        file = onnxmltools.convert_lightgbm(model, initial_types=[("X", FloatTensorType([None, X.shape[1]]))])
    elif "columntransformer" in getattr(model, "named_steps", {}):
        file = to_onnx(model, X.dropna()[:1], options=options)
    else:
        file = to_onnx(model, X[:1].to_numpy(dtype), options=options)
    file.metadata_props.add(key="caucus_columns", value=json.dumps(list(X)))
    onnx.save(file, path)


def run_onnx(path: Path, X: pd.DataFrame) -> list[Any]:
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession(path, options)
    inputs = session.get_inputs()
    if len(inputs) == 1:
        dtype = "float64" if inputs[0].type == "tensor(double)" else "float32"
        return list(session.run(None, {inputs[0].name: X.to_numpy(dtype)}))
    return list(session.run(None, {tensor.name: X[[tensor.name]].to_numpy() for tensor in inputs}))


def write_answers(path: Path, model: Any, predictions: Any, probabilities: Any = None) -> None:
    """Write the columns that `caucus consensus` must give. Files have 0 and 1 for a Boolean target."""
    def as_text(labels: Any) -> list[str]:
        return [label if isinstance(label, str) else str(int(label)) for label in np.ravel(labels)]

    classes = getattr(model, "classes_", [])
    answers = pd.DataFrame({"prediction": as_text(predictions) if len(classes) else np.ravel(predictions)})
    if probabilities is not None:
        columns = [f"probability_{label}" for label in as_text(classes)]
        answers[columns] = pd.DataFrame(probabilities).to_numpy()
    path.write_text(json.dumps(answers.to_dict("list")))


def case(name: str, model: Any, X: pd.DataFrame, y: Any, data: Any = None, **options: Any) -> None:
    """Write one case. data is X in the form that the library gets, if that is not a DataFrame."""
    folder = OUT / name
    folder.mkdir(parents=True)
    data = X if data is None else data
    model.fit(data[:TRAIN], y[:TRAIN])
    X[TRAIN:].to_csv(folder / "rows.csv", index=False)
    answers = [model.predict(data[TRAIN:])]
    if hasattr(model, "predict_proba") and getattr(model, "objective", "") not in ("binary:hinge", "binary:logitraw"):
        answers.append(model.predict_proba(data[TRAIN:]))
    write_answers(folder / "library.json", model, *answers)
    if isinstance(model, xgboost.XGBModel):
        model.save_model(folder / "model.json")
    else:
        export_onnx(model, X, folder / "model.onnx", **options)
        write_answers(folder / "onnxruntime.json", model, *run_onnx(folder / "model.onnx", X[TRAIN:])[:len(answers)])


class SurvivalRegressor(xgboost.XGBRegressor):
    """survival:aft needs label bounds, which only xgboost.train accepts."""

    def fit(self, X: pd.DataFrame, y: Any) -> None:
        data = xgboost.DMatrix(X, label_lower_bound=y, label_upper_bound=y, enable_categorical=True)
        self.load_model(xgboost.train({"objective": "survival:aft", "nthread": 1}, data).save_raw())


def export_xgboost() -> None:
    X = with_missing(numbers.join(texts.astype("category")))
    for objective in ["binary:logistic", "binary:logitraw", "binary:hinge", "reg:logistic"]:
        case(f"exact/xgboost-classifier-{objective}", xgboost.XGBClassifier(objective=objective, **XGBOOST), X, binary)
    for objective in ["multi:softprob", "multi:softmax"]:
        case(f"exact/xgboost-{objective}", xgboost.XGBClassifier(objective=objective, **XGBOOST), X, three)
    for objective in [
        "reg:squarederror", "reg:squaredlogerror", "reg:absoluteerror", "reg:pseudohubererror", "reg:quantileerror",
        "reg:expectileerror", "reg:logistic", "reg:gamma", "reg:tweedie", "count:poisson", "survival:cox",
    ]:
        model = xgboost.XGBRegressor(objective=objective, quantile_alpha=0.9, expectile_alpha=0.9, **XGBOOST)
        case(f"exact/xgboost-{objective}", model, X, amount / amount.max())
    case("exact/xgboost-survival:aft", SurvivalRegressor(**XGBOOST), X, amount)
    case("exact/xgboost-forest", xgboost.XGBRFClassifier(**XGBOOST), X, three)
    case("exact/xgboost-one-hot-splits", xgboost.XGBRegressor(max_cat_to_onehot=10, **XGBOOST), X, score)
    case("exact/xgboost-booleans", xgboost.XGBClassifier(**XGBOOST), numbers > 0, score > 0)
    integers = with_missing((10**9 - codes).astype("category"))
    case("exact/xgboost-integer-categories", xgboost.XGBRegressor(**XGBOOST), integers, score)
    X = with_missing(codes)
    case("exact/xgboost-unnamed", xgboost.XGBRegressor(feature_types=["c", "c"], **XGBOOST), X, score, X.to_numpy())

    X = codes.assign(age=numbers.age)
    sparse = scipy.sparse.csr_matrix(X)
    case("lossy/xgboost-sparse", xgboost.XGBRegressor(**XGBOOST), X, score, sparse)
    case("exact/xgboost-sparse-empty-cells", xgboost.XGBRegressor(**XGBOOST), X[X != 0], score, sparse)
    X = with_missing(numbers)
    case("lossy/xgboost-missing", xgboost.XGBRegressor(missing=-999, **XGBOOST), X.fillna(-999), score)
    case("exact/xgboost-missing-empty-cells", xgboost.XGBRegressor(missing=-999, **XGBOOST), X, score, X.fillna(-999))


def export_catboost() -> None:
    X = with_missing(numbers)
    case("exact/catboost-binary", catboost.CatBoostClassifier(**CATBOOST), X, binary)
    case("exact/catboost-multiclass", catboost.CatBoostClassifier(**CATBOOST), X, names)
    case("exact/catboost-regressor", catboost.CatBoostRegressor(**CATBOOST), X, score)
    case("exact/catboost-nan-max", catboost.CatBoostRegressor(nan_mode="Max", **CATBOOST), X, score)
    case("lossy/catboost-poisson", catboost.CatBoostRegressor(loss_function="Poisson", **CATBOOST), X, amount)
    tweedie = catboost.CatBoostRegressor(loss_function="Tweedie:variance_power=1.5", **CATBOOST)
    case("lossy/catboost-tweedie", tweedie, X, amount)
    case("lossy/catboost-ova", catboost.CatBoostClassifier(loss_function="MultiClassOneVsAll", **CATBOOST), X, names)


def export_lightgbm() -> None:
    X = with_missing(numbers.join(codes.astype("category")))
    case("exact/lightgbm-binary", lightgbm.LGBMClassifier(**LIGHTGBM), X, binary)
    case("exact/lightgbm-multiclass", lightgbm.LGBMClassifier(**LIGHTGBM), X, names)
    for objective in ["regression", "quantile", "poisson"]:
        case(f"exact/lightgbm-{objective}", lightgbm.LGBMRegressor(objective=objective, **LIGHTGBM), X, amount)
    case("lossy/lightgbm-zero-as-missing", lightgbm.LGBMRegressor(zero_as_missing=True, **LIGHTGBM), codes, score)
    case("lossy/lightgbm-category-names", lightgbm.LGBMRegressor(**LIGHTGBM), (codes + 1).astype("category"), score)
    case("lossy/lightgbm-rf-binary", lightgbm.LGBMClassifier(**LIGHTGBM_FOREST), numbers, binary)
    case("lossy/lightgbm-rf", lightgbm.LGBMRegressor(**LIGHTGBM_FOREST), numbers, score)
    case("lossy/lightgbm-linear-tree", lightgbm.LGBMRegressor(linear_tree=True, **LIGHTGBM), numbers, score)
    case("lossy/lightgbm-sqrt", lightgbm.LGBMRegressor(reg_sqrt=True, **LIGHTGBM), numbers, amount)
    case("lossy/lightgbm-ova", lightgbm.LGBMClassifier(objective="multiclassova", **LIGHTGBM), numbers, names)
    case("lossy/lightgbm-sigmoid", lightgbm.LGBMClassifier(sigmoid=2.0, **LIGHTGBM), numbers, binary)


def export_scikit_learn() -> None:
    forest = ensemble.RandomForestClassifier(5, max_depth=4, random_state=0)
    for target, y in {"binary": binary, "boolean": score > 0, "multiclass": names}.items():
        for name, model in {
            "svc": SVC(),
            "calibrated-svc": CalibratedClassifierCV(SVC(), ensemble=False),
            "calibrated-svcs": CalibratedClassifierCV(SVC(), cv=2),
            "logistic": LogisticRegression(),
            "bayes": GaussianNB(),
            "forest": forest,
        }.items():
            case(f"exact/{name}-{target}", model, numbers, y)
        case(f"exact/no-zipmap-{target}", forest, numbers, y, zipmap=False)
    for encoder in [OneHotEncoder(), OrdinalEncoder()]:
        scale = make_pipeline(SimpleImputer(), StandardScaler())
        columns = make_column_transformer((scale, list(numbers)), (encoder, list(texts)))
        model = make_pipeline(columns, LogisticRegression())
        case(f"exact/{type(encoder).__name__}", model, with_missing(numbers).join(texts), score > 0)

    X = with_missing(numbers)
    array = X.to_numpy(copy=True)  # the trees need a writable array
    boosting = ensemble.HistGradientBoostingRegressor
    case("exact/forest-imputer", make_pipeline(SimpleImputer(), forest), X, binary)
    case("exact/boosting-missing", boosting(max_iter=10), X, score)
    case("exact/tree-missing", DecisionTreeClassifier(max_depth=4, random_state=0), X, binary, array)
    case("exact/forest-missing", forest, X, binary, array)
    case("exact/extra-trees-missing", ensemble.ExtraTreesRegressor(5, max_depth=4, random_state=0), X, score, array)
    case("lossy/boosting-categories", boosting(max_iter=10, categorical_features=[0, 1]), codes, score)
    for loss in ["poisson", "gamma"]:
        case(f"exact/boosting-{loss}", boosting(max_iter=10, loss=loss), numbers, amount)
    case("exact/normalizer-max", make_pipeline(Normalizer("max"), LinearRegression()), numbers, score)
    case("exact/discriminant-binary", LinearDiscriminantAnalysis(), numbers, binary)
    case("exact/sgd-huber", SGDClassifier(loss="modified_huber", random_state=0), numbers, names)


def export_float64() -> None:
    timestamps = (1.76e9 + 300 * numbers.astype("float64")).round()  # float32 has steps of 128 here
    case("exact/float64-linear", LinearRegression(), timestamps, score, dtype="float64")
    scaled = make_pipeline(StandardScaler(), LinearRegression())
    case("exact/float64-scaler", scaled, timestamps, score, dtype="float64")


def export_unsupported() -> None:
    folder = OUT / "unsupported"
    folder.mkdir()
    lightgbm.LGBMRegressor(**LIGHTGBM).fit(numbers, score).booster_.save_model(folder / "model.txt")
    catboost.CatBoostRegressor(**CATBOOST).fit(numbers, score).save_model(str(folder / "model.cbm"))
    xgboost.XGBRegressor(**XGBOOST).fit(numbers, score).save_model(folder / "model.ubj")
    export_onnx(lightgbm.LGBMClassifier(**LIGHTGBM_FOREST).fit(numbers, three), numbers, folder / "forest.onnx")
    model = LogisticRegression().fit(numbers, binary)
    skops.io.dump(model, folder / "model.skops")
    joblib.dump(model, folder / "model.joblib", compress=3)
    numbers.to_csv(folder / "rows.csv", index=False)


if __name__ == "__main__":
    warnings.simplefilter("ignore")
    onnxruntime.set_default_logger_severity(3)
    export_xgboost()
    export_catboost()
    export_lightgbm()
    export_scikit_learn()
    export_float64()
    export_unsupported()
