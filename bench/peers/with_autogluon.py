"""AutoGluon on the pooled rows of all owners, with and without the owner as a feature."""
import tempfile
import time

from autogluon.tabular import TabularPredictor

import results
from splits import OWNER, TARGET, Array, Frame, Split


def predict(predictor: TabularPredictor, split: Split, rows: Frame) -> Array:
    if split.regression:
        return predictor.predict(rows).to_numpy()[:, None]
    return predictor.predict_proba(rows).reindex(columns=split.classes, fill_value=0).to_numpy()


def measure(split: Split) -> results.Result:
    """Fit the default preset without neural networks. It has no time limit, so load cannot change the result."""
    problem = "regression" if split.regression else "binary" if len(split.classes) == 2 else "multiclass"
    metric = "rmse" if split.regression else "log_loss"  # the default, accuracy, would not reward probabilities
    predictions, cpu = {}, {}
    for name, hidden in ("autogluon", [OWNER]), ("autogluon-owner", []):
        test = split.test.drop(columns=[TARGET, *hidden])
        with tempfile.TemporaryDirectory() as folder:
            predictor = TabularPredictor(TARGET, problem_type=problem, eval_metric=metric, path=folder, verbosity=0)
            start = time.process_time()
            predictor.fit(split.train.drop(columns=hidden), num_cpus=1, num_gpus=0,
                          excluded_model_types=["NN_TORCH", "FASTAI"])
            cpu[name] = time.process_time() - start
            predictor.refit_full("best", num_cpus=1, num_gpus=0)  # also train on the validation rows, as Caucus does
            predictions[name] = predict(predictor, split, test)
    return {"predictions": predictions, "cpu": cpu["autogluon"]}


if __name__ == "__main__":
    results.measure("autogluon", measure, results.arguments())
