"""Asks the team about tables."""

import inspect
import math
import numbers
import subprocess
import sys
from collections.abc import Iterator, Mapping
from typing import Any

from ._advice import in_python, warn_about, warn_each_time, warn_once
from ._answers import answers_of, as_list
from ._cells import Columns, rows_of
from ._child import program, sentence
from ._explain import as_shap, explain_rows
from ._inputs import InputTable, Reply, ask_rows
from ._node import Node, shared
from ._overrule import checked_weights
from ._pictures import questions_of
from ._progress import Progress
from ._secrets import redact
from ._table import is_sparse, part_of, sliceable

SETTINGS = ["node", "for_", "here", "timeout", "weights", "live", "quorum"]
# An old pickle may have a program's own attribute under the name of these settings. It then has another type.
SETTING_TYPES: dict[str, Any] = {"quorum": numbers.Integral, "threshold": (str, Mapping)}
OVERLAP = (
    "The members were trained on {:,} of these {:,} rows, and fit does not retrain them, so a score is optimistic. "
    "For out-of-fold scores: node.evaluate(X, y)"
)


class Team:
    """What a classifier and a regressor have in common."""

    for_: str | None = None  # a subclass, or a pickle of an earlier release, may have only the node
    here = False
    timeout: float | None = None
    weights: Mapping[str, float] | None = None
    live = False
    quorum: int | None = None
    _settings = SETTINGS
    _own: tuple[str, ...] = ()  # see __setstate__. MLflow would refuse to save a frozenset

    def __init__(
        self,
        node: Any = None,
        *,
        for_: str | None = None,
        here: bool = False,
        timeout: float | None = None,
        weights: Mapping[str, float] | None = None,
        live: bool = False,
        quorum: int | None = None,
    ) -> None:
        self.node, self.for_, self.here, self.timeout = node, for_, here, timeout
        self.weights = weights
        self.live = live
        self.quorum = self._or_inherited("quorum", quorum)

    def _or_inherited(self, name: str, value: Any) -> Any:
        """Return an argument, or for None what a subclass has set under that name."""
        return getattr(self, name) if value is None else value

    def _setting(self, name: str) -> Any:
        """Return a setting, or None if it is an old pickle's own attribute, such as `threshold = 0.3`."""
        value = getattr(self, name)
        return None if name in self._own and not isinstance(value, SETTING_TYPES[name]) else value

    def votes(self, X: Any) -> Any:
        """Return each member's prediction for each row. It needs pandas.

        Parameters
        ----------
        X : DataFrame, array or list
            Input rows, as for `predict`.

        Returns
        -------
        DataFrame
            A column for each member, with the index of `X`. A cell is missing if the member did not vote.
        """
        import pandas

        votes: dict[str, dict[int, Any]] = {}  # by member and row; a member may join or leave between two batches
        rows = 0
        for node, reply, columns in self._replies(X, with_votes=True):
            classes = dict(enumerate(self._values(node, reply["classes"]))) if reply["classes"] else {}
            for vote in reply["votes"]:
                said = vote.get("predictions") or map(classes.get, vote.get("labels", []))
                votes.setdefault(vote["name"], {}).update(enumerate(said, rows))
            rows += len(columns[0])
        index = X.index if isinstance(X, (pandas.DataFrame, pandas.Series)) and len(X) == rows else None
        return pandas.DataFrame({name: list(map(votes[name].get, range(rows))) for name in sorted(votes)}, index=index)

    def explain(self, X: Any) -> dict[str, Any]:
        """Return sampled Shapley values of the ensemble. For each row, every member predicts about 1,000 made-up ones.

        Parameters
        ----------
        X : DataFrame, array or list
            Input rows, as for `predict`.

        Returns
        -------
        dict
            The arguments of `shap.Explanation`. "values" has the shape (n_samples, n_features), and in classification
            a last axis for the classes in "output_names". With "base_values", it sums to the predictions or
            probabilities. A missing value contributes 0, and a row without an explanation has NaN.
        """
        node = self._find()
        card = node.ask("/card")
        table = InputTable(X, card)
        explanations = explain_rows(node, card, table, self._options(card) | self._wait_options())
        classes = dict(sorted(zip(self._values(node, card["classes"]), card["classes"]))) if card["classes"] else {}
        return as_shap(table, explanations, classes)

    def _see(self, X: Any, y: Any) -> list[Any]:
        """Note the columns of X, as scikit-learn's tools expect it of fit, and return the right answers."""
        answers = [] if y is None else answers_of(y)[0]
        if X is not None:
            rows = rows_of(part_of(sliceable(X), slice(1)) if is_sparse(X) else X)
            if not rows and not answers:
                raise ValueError("X and y have 0 rows: pass some labelled rows")
            if rows and not rows[0]:
                raise ValueError(f"X has 0 feature(s) (shape=({len(rows)}, 0)) while a minimum of 1 is required.")
            if rows:
                self.n_features_in_ = len(rows[0])
        return answers

    def _options(self, card: dict[str, Any]) -> dict[str, Any]:
        """Return the settings of a question."""
        if self.for_ not in (None, "me", "anyone"):
            raise ValueError(f'for_ must be "me" or "anyone", not {self.for_!r}')
        options = {
            "for": self.for_,
            "here": bool(self.here),
            "weights": checked_weights(self.weights),
            "live": bool(self.live),
            "quorum": _checked_quorum(self._setting("quorum")),
        }
        return {name: value for name, value in options.items() if value}

    def _wait_options(self) -> dict[str, Any]:
        """Return how long the node waits for votes."""
        if self.timeout is None:
            return {"wait": "all", "patient": True}
        if not isinstance(self.timeout, numbers.Real) or not 0 < self.timeout < math.inf:
            raise ValueError(f"timeout is {self.timeout!r}: pass a positive number of seconds, or None to wait")
        return {"wait": "all", "timeout": f"{self.timeout:f}".rstrip("0").rstrip(".") + "s"}

    def _requests(self, node: Node, X: Any, with_votes: bool) -> Iterator[Reply]:
        """Send the rows in batches. Yield the reply to each, and its columns: predictions, then class probabilities."""
        card = node.ask("/card")
        models: dict[str, str] = {}  # a member that changes its model has no vote in later batches
        changed: set[str] = set()
        options = self._options(card) | self._wait_options() | {"models": models}
        replies: Iterator[Reply]
        if any(column.get("picture") for column in card["columns"]):
            total, replies = None, (ask_rows(node, rows, options) for rows in questions_of(X, bool(node.password)))
        else:
            table = InputTable(X, card)
            total, replies = table.count, table.ask(node, options, with_votes)
        with Progress(total) as progress:
            for reply, columns in replies:
                for name, model in reply.get("models", {}).items():
                    if models.setdefault(name, model) != model and name not in changed:
                        changed.add(name)
                        warn_each_time(f"{name} has changed its model since the first rows, so it no longer votes")
                yield reply, columns
                progress.done += len(columns[0])

    def _replies(self, X: Any, with_votes: bool = False) -> Iterator[tuple[Node, dict[str, Any], Columns]]:
        """Yield the node, and what _requests does."""
        node = self._find()
        has_warned = False
        rows = overlap = 0
        for reply, columns in self._requests(node, X, with_votes):
            rows += len(columns[0])
            overlap += reply.get("overlap", 0)
            if reply.get("not_joined"):
                note = reply["notes"].pop(0)
                del reply.get("note_details", [])[:1]
                if not has_warned:
                    warn_each_time(note)
                has_warned = True
            if all(vote["outcome"] != "ok" for vote in reply["votes"]):
                reasons = "; ".join(v["name"] + ": " + v["reason"] for v in reply["votes"])
                raise RuntimeError("nobody voted: " + in_python(reasons))
            warn_about(node.url, reply)
            yield node, reply, columns
        if overlap:  # predicting one's training rows must not use up the warning about a test set
            topic = "training rows" if overlap > 0.95 * rows else "overlap"
            warn_once(node.url, topic, OVERLAP.format(overlap, rows))

    def _values(self, node: Any, classes: list[str]) -> list[Any]:
        """Return the team's classes as the user writes them."""
        return classes

    def _find(self) -> Node:
        if self.node or shared:
            node = self.node or shared[-1]
            return node if isinstance(node, Node) else Node(node)
        found = subprocess.run([program(), "invite", "--page"], capture_output=True, encoding="utf-8")
        if found.returncode:
            raise RuntimeError(sentence(found.stderr))
        url, _, password = found.stdout.strip().partition("/#password=")
        return Node(url, password)

    def get_params(self, deep: bool = True) -> dict[str, Any]:  # this and the rest is for scikit-learn's tools
        takes = inspect.signature(type(self).__init__).parameters  # a subclass may take fewer, or more
        names = [name for name in takes if name in vars(self)]
        if any(parameter.kind == parameter.VAR_KEYWORD for parameter in takes.values()):
            names += self._settings
        return {name: self._setting(name) for name in names}

    def set_params(self, **params: Any) -> Any:
        for name in params.keys() - {*self._settings, *self.get_params()}:
            raise ValueError(f"invalid parameter {name}: use {', '.join(self.get_params())}")
        vars(self).update(params)
        return self

    def __sklearn_is_fitted__(self) -> bool:
        return True

    def __sklearn_tags__(self) -> Any:  # from version 1.6 on
        from sklearn.utils import InputTags, Tags, TargetTags

        inputs = InputTags(allow_nan=True, string=True, sparse=True)
        return Tags(None, TargetTags(required=False), input_tags=inputs, requires_fit=False)

    def _more_tags(self) -> dict[str, Any]:  # until version 1.5
        return {"requires_fit": False, "allow_nan": True, "X_types": ["2darray", "string"]}

    def __repr__(self) -> str:
        given = {name: value for name, value in self.get_params().items() if hasattr(value, "items") or value}
        params = ", ".join(f"{name}={value!r}" for name, value in given.items())
        return redact(f"caucus.{type(self).__name__}({params})")

    def __getstate__(self) -> dict[str, Any]:
        state = dict(vars(self))
        if isinstance(state.get("node"), str) and "#" in self.node:  # a link with a secret, which a Node withholds
            state["node"] = Node(self.node)
        return {"_own": (), **state}  # see __setstate__

    def __setstate__(self, state: dict[str, Any]) -> None:
        vars(self).update(state)
        if "_own" not in state:  # an old pickle
            values = {name: getattr(self, name) for name in SETTING_TYPES if getattr(self, name, None) is not None}
            self._own = tuple(name for name, value in values.items() if not isinstance(value, SETTING_TYPES[name]))


def _checked_quorum(quorum: Any) -> int | None:
    if quorum is None:
        return None
    if isinstance(quorum, bool) or not isinstance(quorum, numbers.Integral) or quorum < 1:
        raise ValueError(f"quorum is {quorum!r}: pass the number of members that must vote, or None for any number")
    return int(quorum)


def weights_of(sample_weight: Any, predictions: int, targets: int) -> list[float]:
    """Return the weight of each row in a score, after checking that X, y and sample_weight have one length."""
    if predictions != targets:
        raise ValueError(f"X has {predictions} rows, but y has {targets}")
    weights = [1.0] * targets if sample_weight is None else [float(x) for x in as_list(sample_weight)]
    if len(weights) != targets:
        raise ValueError(f"sample_weight has {len(weights)} values, but y has {targets}")
    if not 0 < sum(weights) < math.inf:
        raise ValueError(f"the sum of sample_weight is {sum(weights)}: it must be positive and finite")
    return weights


def array(values: list[Any]) -> Any:
    """Return an array of numpy, if the notebook has that."""
    numpy = sys.modules.get("numpy")  # nobody without it wants an array
    return numpy.array(values) if numpy else values


def matrix(columns: Columns) -> Any:
    """Return columns as rows, like array. With NumPy, the result keeps its width even if there are no rows."""
    numpy = sys.modules.get("numpy")
    return numpy.column_stack(columns) if numpy else list(map(list, zip(*columns)))
