"""Flower's FedAvg, FedXgbBagging and FedXgbCyclic, each with and without local fine-tuning.

Every fifth training row of an owner validates the hyperparameters, the number of rounds and the length of
fine-tuning. The chosen settings are then trained again on all training rows.
"""
import math
import warnings
from dataclasses import dataclass
from typing import Any, Protocol

import numpy as np
import sklearn
import xgboost as xgb
from flwr.serverapp.strategy import FedAvg, FedXgbBagging, FedXgbCyclic
from sklearn.neural_network import MLPClassifier, MLPRegressor

import federation
import results
from encoding import one_hot
from splits import OWNER, Array, Split, features

MAX_ROUNDS = 50  # of FedAvg, with one local epoch each
MAX_TREES = 100  # of a federated XGBoost model


@dataclass(frozen=True)
class Rows:
    x: Array
    y: Array  # one-hot, or one standardised column


class Learner(Protocol):
    """A kind of model with its hyperparameters and its strategy."""

    tuning_steps: list[int]  # the lengths of fine-tuning to try

    def federate(self, owners: list[Rows], rounds: int | None = None) -> list[Any]:
        """Return the global model after each round, in which every owner trains once."""

    def tune(self, model: Any, own: Rows, steps: int) -> Any:
        """Return a copy of model after more steps of training on one owner's rows."""

    def predict(self, model: Any, x: Array) -> Array: ...


class Network:
    """A linear model or an MLP of scikit-learn, trained by SGD and averaged by FedAvg."""

    tuning_steps = [0, 1, 2, 5, 10, 20]  # epochs

    def __init__(self, example: Rows, hidden: tuple[int, ...], alpha: float) -> None:
        self.example = example
        self.settings = dict(hidden_layer_sizes=hidden, alpha=alpha, solver="sgd", batch_size=32, random_state=0)
        self.predictor = self.estimator()

    def estimator(self, rate: float = 0.02) -> Any:
        """Return a new estimator whose weights exist."""
        kind = MLPRegressor if self.example.y.shape[1] == 1 else MLPClassifier
        estimator = kind(learning_rate_init=rate, **self.settings)
        self.epoch(estimator, Rows(np.zeros_like(self.example.x[:1]), self.example.y[:1]))
        return estimator

    @staticmethod
    def epoch(estimator: Any, rows: Rows) -> None:
        if isinstance(estimator, MLPRegressor):
            estimator.partial_fit(rows.x, rows.y[:, 0])
        else:
            estimator.partial_fit(rows.x, rows.y.argmax(axis=1), classes=np.arange(rows.y.shape[1]))

    def train(self, estimator: Any, model: list[Array], rows: Rows, epochs: int) -> list[Array]:
        """Give estimator the weights of model, train it, and return its new weights."""
        weights = estimator.coefs_ + estimator.intercepts_
        for layer, values in zip(weights, model):
            layer[...] = values
        for _ in range(epochs):
            self.epoch(estimator, rows)
        return [layer.copy() for layer in weights]

    def federate(self, owners: list[Rows], rounds: int | None = None) -> list[Any]:
        local = [self.estimator() for _ in owners]
        start = local[0].coefs_ + local[0].intercepts_
        return federation.run(FedAvg, lambda owner, model: self.train(local[owner], model, owners[owner], 1),
                              [len(rows.x) for rows in owners], start, rounds or MAX_ROUNDS)

    def tune(self, model: Any, own: Rows, steps: int) -> Any:
        return self.train(self.estimator(rate=0.01), model, own, steps)

    def predict(self, model: Any, x: Array) -> Array:
        self.train(self.predictor, model, self.example, epochs=0)
        if isinstance(self.predictor, MLPRegressor):
            return self.predictor.predict(x)[:, None]
        return self.predictor.predict_proba(x)


class Trees:
    """XGBoost with one tree per owner and round. A model is a list of boosters, each with its number of trees.

    FedXgbBagging merges one tree per reply, so more than two classes get one booster each (one-vs-rest).
    """

    tuning_steps = [0, 2, 5, 10, 20, 40]  # trees

    def __init__(self, example: Rows, strategy: Any, depth: int) -> None:
        self.strategy = strategy
        self.width = example.y.shape[1]
        objective = "reg:squarederror" if self.width == 1 else "binary:logistic"
        self.params = {
            column: dict(objective=objective, eta=0.1, max_depth=depth, tree_method="hist", nthread=1,
                         base_score=float(example.y[:, column].mean()))  # or each owner would estimate its own
            for column in ([1] if self.width == 2 else range(self.width))
        }

    def boost(self, owners: list[Rows], column: int, rounds: int) -> xgb.Booster:
        params = self.params[column]
        data = [xgb.DMatrix(rows.x, rows.y[:, column], nthread=1) for rows in owners]
        bagging = self.strategy is FedXgbBagging

        def client(owner: int, model: list[Array]) -> list[Array]:
            booster = xgb.Booster(params, [data[owner]], bytearray(model[0]) if model[0].size else None)
            trees = booster.num_boosted_rounds()
            booster.update(data[owner], trees)
            reply = booster[trees:trees + 1].save_raw("json") if bagging else booster.save_raw("ubj")
            return [np.frombuffer(reply, np.uint8)]

        server_rounds = rounds if bagging else rounds * len(owners)  # a cyclic round has one owner
        models = federation.run(self.strategy, client, [len(rows.x) for rows in owners], [np.zeros(0, np.uint8)],
                                server_rounds)
        return xgb.Booster(params, model_file=bytearray(models[-1][0]))

    def federate(self, owners: list[Rows], rounds: int | None = None) -> list[Any]:
        rounds = rounds or math.ceil(MAX_TREES / len(owners))
        boosters = [self.boost(owners, column, rounds) for column in self.params]
        return [[booster[:done * len(owners)] for booster in boosters] for done in range(1, rounds + 1)]

    def tune(self, model: Any, own: Rows, steps: int) -> Any:
        return [xgb.train(params, xgb.DMatrix(own.x, own.y[:, column], nthread=1), steps, xgb_model=booster)
                for (column, params), booster in zip(self.params.items(), model)]

    def predict(self, model: Any, x: Array) -> Array:
        scores = np.column_stack([booster.inplace_predict(x) for booster in model])
        if self.width == 2:
            return np.column_stack([1 - scores, scores])
        return scores if self.width == 1 else scores / scores.sum(axis=1, keepdims=True)


def loss(learner: Learner, models: list[Any], validation: list[Rows]) -> float:
    """Return the mean logarithm of the owners' squared errors, by rows. models has a model for each owner."""
    errors = [((learner.predict(model, rows.x) - rows.y) ** 2).sum(axis=1).mean()
              for model, rows in zip(models, validation)]
    return float(np.average(np.log(np.add(errors, 1e-9)), weights=[len(rows.x) for rows in validation]))


def search(candidates: list[Learner], owners: list[Rows]) -> tuple[Learner, int, int]:
    """Return the learner, the rounds and the steps of fine-tuning with the least validation loss."""
    held_out = [np.arange(len(rows.x)) % 5 == 0 for rows in owners]
    train = [Rows(rows.x[~mask], rows.y[~mask]) for rows, mask in zip(owners, held_out)]
    validation = [Rows(rows.x[mask], rows.y[mask]) for rows, mask in zip(owners, held_out)]
    trials = [(learner, rounds, model)
              for learner in candidates for rounds, model in enumerate(learner.federate(train), 1)]
    learner, rounds, model = min(trials, key=lambda trial: loss(trial[0], [trial[2]] * len(owners), validation))
    steps = min(learner.tuning_steps,
                key=lambda steps: loss(learner, [learner.tune(model, rows, steps) for rows in train], validation))
    return learner, rounds, steps


def candidates(pooled: Rows) -> dict[str, list[Learner]]:
    depths = [8, 3]  # Flower's quickstart has 8
    return {
        "fedavg": [Network(pooled, (), 0.1), Network(pooled, (32,), 0.03), Network(pooled, (32,), 1.0)],
        "bagging": [Trees(pooled, FedXgbBagging, depth) for depth in depths],
        "cyclic": [Trees(pooled, FedXgbCyclic, depth) for depth in depths],
    }


def measure(split: Split) -> results.Result:
    """All owners share one encoding and scaling, fitted on the pooled training rows."""
    encoder = one_hot().fit(features(split.train))
    x, x_test = (encoder.transform(features(rows)) for rows in (split.train, split.test))
    y = split.targets(split.train)
    mean, scale = (y.mean(), y.std()) if split.regression else (0, 1)
    pooled = Rows(x, (y - mean) / scale)
    owners = [Rows(pooled.x[mask], pooled.y[mask]) for mask in (split.train[OWNER] == name for name in split.owners)]
    predictions, chosen = {}, {}
    for name, learners in candidates(pooled).items():
        learner, rounds, steps = search(learners, owners)
        model = learner.federate(owners, rounds)[-1]
        tuned = np.zeros_like(split.targets(split.test))
        for owner, rows in zip(split.owners, owners):
            mask = split.test[OWNER] == owner
            tuned[mask] = learner.predict(learner.tune(model, rows, steps), x_test[mask])
        predictions[name] = learner.predict(model, x_test) * scale + mean
        predictions[f"{name}-tuned"] = tuned * scale + mean
        chosen[name] = {"candidate": learners.index(learner), "rounds": rounds, "tuning steps": steps}
    return {"predictions": predictions, "chosen": chosen}


if __name__ == "__main__":
    warnings.filterwarnings("ignore", "Got `batch_size`")  # an owner has fewer rows than a batch
    sklearn.set_config(assume_finite=True, skip_parameter_validation=True)  # saves time in thousands of small calls
    results.measure("flower", measure, results.arguments())
