"""Gets the votes that a model gives for its own rows while they are held out (see node/scoring/heldout)."""

import contextlib
import importlib
import math
import os
import pickle
import random
import sys
import threading
import warnings
from collections.abc import Callable
from typing import Any

from . import _baseline, _folds
from ._agreement import Trial, Vote, label_orders_of, loss, orders_of, why_too_good, why_unrelated
from ._answers import as_list
from ._clone import clone_model, is_catboost
from ._ids import pick
from ._leak_check import LeakCheck
from ._rare import facts_if_missed

FOLDS = 5
FIRST_FOLD = 15.0  # seconds of CPU time. If the first fold takes longer, it is stopped
LATER_FOLD = 60.0  # a slower fold must not waste those that are done
# The CPU limit misses a fit that hangs, holds Python's lock or runs in other processes. This many times it is the
# limit in wall time.
WALL_FACTOR = 10
LIBRARIES = {"sklearn", "xgboost", "lightgbm", "catboost"}  # the fit of others may write files, or fill a GPU
# Through these parameters, a clone would write to the files of the model itself.
NO_FILES = {"callbacks": None, "memory": None, "train_dir": ".", "save_snapshot": False}
ROUNDS = {"n_estimators", "iterations", "num_iterations", "num_boost_round", "num_trees"}  # of boosting
NO_VOTE = {"abstain": "it has no out-of-fold prediction for this row"}
ADVICE = "If you have out-of-fold predictions, pass them as held_out=. To skip cross-validation: held_out=False"
TRIED_ROWS = 1000  # the model answers so many of its own, to compare held-out votes with


class HeldOut:
    """The held-out votes of a Model: those that its owner gives, or those of clones."""

    def __init__(self, voter: Any, X: Any, y: Any, given: Any) -> None:
        self.voter, self.closed, self.too_slow = voter, False, ""  # too_slow names the limit that was exceeded
        self.process: Any = None
        self.reported: list[Vote] = []
        self.check = LeakCheck(voter, X, y)
        if self.check.leak:
            warnings.warn(self.check.warning, stacklevel=3)
            given = False  # held-out votes would prove nothing
        self.task = _pack(voter, X, y, given is True) if given is None or given is True else b""
        is_reported = given is not None and not isinstance(given, bool)
        ways = [read_reported(voter, way) for way in _ways_to_read(voter, given, X)] if is_reported else []
        self.own = _own_votes(voter) if ways or self.task else {}
        self.baseline = _baseline.BaselineCheck(voter, self.own or _tried_votes(voter))
        if self.baseline.lacks_skill() and voter.prepare:  # a group's size is wrong for a row that is asked again
            self.baseline = _baseline.BaselineCheck(voter, _votes_as_trained(voter))
        self.is_unfit = not self.check.leak and self.baseline.is_worse()
        if self.is_unfit:
            warnings.warn(_baseline.WARNING, stacklevel=3)
            self.task = b""
            return
        objections = [why_unrelated(voter, t) or why_too_good(voter, t) for t in map(self._trials, ways)]
        if "" in objections:
            self.reported = ways[objections.index("")]
        elif objections:
            text = f"The model votes, but the predictions in held_out are not used: {objections[-1]}"
            warnings.warn(text, stacklevel=3)

    def _trials(self, votes: list[Vote]) -> list[Trial]:
        rows = [(votes[place], own, self.voter.right[place]) for place, own in self.own.items()]
        return [(vote, own, right) for vote, own, right in rows if NO_VOTE not in (vote, own) and right == right]

    def __bool__(self) -> bool:
        return bool(self.reported or self.task or self.check.leak or self.is_unfit)

    def start(self, send: Callable[[dict[str, Any]], None], units: list[int] | None) -> None:
        """Send the votes when they are there. units has the same number for rows that must be held out together."""
        threading.Thread(target=lambda: send(self._get(units)), daemon=True).start()

    def close(self) -> None:
        self.closed = True
        self._stop()

    def _get(self, units: list[int] | None) -> dict[str, Any]:
        if self.check.leak:
            return {"leak": self.check.leak}
        if self.is_unfit:
            return {"unfit": True}
        if self.reported:
            return {**self._message(self.reported), "reported": True}
        try:
            votes, probe = self._fit(_deal(self.voter, units))
            self.check.add_probe(probe)
            if self.check.leak:
                warnings.warn(self.check.warning)
                return {"leak": self.check.leak}
            objection = why_too_good(self.voter, self._trials(votes))
            if not objection:
                return {**self._message(votes), "checked": self.check.is_done and bool(probe)}
            self.is_unfit = self.baseline.lacks_skill()
            if self.is_unfit:
                warnings.warn(_baseline.WARNING)
                return {"unfit": True}
            warnings.warn(f"The model votes, but its out-of-fold predictions are not used: {objection} {ADVICE}")
            return {}
        except Warning as e:  # this notebook makes errors of them
            why = str(e)
        except Exception as e:  # models raise what they like
            why = f"one fold takes over {self.too_slow}" if self.too_slow else f"a clone fails ({e!s:.200})"
        if not self.closed:
            _report_untested(why)
        return {"leak": self.check.leak, "unfit": self.is_unfit}

    def _message(self, votes: list[Vote]) -> dict[str, Any]:
        return {"votes": _for_node(self.voter, votes), "facts": facts_if_missed(self.voter, votes)}

    def _fit(self, folds: list[list[int]]) -> tuple[list[Vote], dict[str, Any]]:
        """Return the votes of the clones, and the result of _folds.probe."""
        votes: list[Vote] = [NO_VOTE] * len(self.voter.right)
        self.process = _folds.start()
        try:
            paths = [os.path.abspath(path) for path in sys.path]  # the clones run in another folder
            limits = [FIRST_FOLD] + [LATER_FOLD] * FOLDS
            pickle.dump(pickle.dumps(paths) + self.task + pickle.dumps((folds, limits)), self.process.stdin)
            self.process.stdin.flush()
            self.task = b""
            self._receive_within(LATER_FOLD)  # it has loaded the model
            for fold, limit in zip(folds, limits):
                for place, vote in zip(fold, _votes_of(self.voter, *self._receive_within(limit))):
                    votes[place] = vote
            probe: dict[str, Any] = {}
            with contextlib.suppress(Exception):  # the votes are there, and the node then treats them as unchecked
                probe = self._receive_within(LATER_FOLD)
        finally:
            self._stop()
            self.process.stdout.close()
            threading.Thread(target=self.process.wait, daemon=True).start()
        return votes, probe

    def _stop(self) -> None:
        if self.process:
            with contextlib.suppress(OSError):  # it has ended already
                self.process.stdin.close()

    def _stop_slow(self, limit: str) -> None:
        self.too_slow = limit
        self._stop()

    def _receive_within(self, cpu_seconds: float) -> Any:
        seconds = WALL_FACTOR * cpu_seconds
        timer = threading.Timer(seconds, self._stop_slow, [f"{seconds:g} s"])
        timer.daemon = True
        timer.start()
        try:
            said = pickle.load(self.process.stdout)
        except EOFError:
            said = "its process has crashed, or has run out of memory"
        finally:
            timer.cancel()
        if isinstance(said, TimeoutError):
            self._stop_slow(str(said))
            raise said
        if isinstance(said, str) or self.closed:
            raise RuntimeError(said)
        return said


def _pack(voter: Any, X: Any, y: Any, clone_any: bool) -> bytes:
    """Return a clone of the model with its rows as they are now, or nothing if it has none."""
    can_clone = bool(voter.sample_answers) and ("sklearn.base" in sys.modules or is_catboost(voter.model))
    if not can_clone or not hasattr(voter.model, "fit"):
        return b""
    model = getattr(voter.model, "best_estimator_", voter.model)
    try:
        params = model.get_params(deep=True)
    except Exception:  # this is no model of scikit-learn's kind
        return b""
    foreign = [part for part in (model, *params.values()) if _is_foreign_estimator(part)]
    if foreign and not clone_any:
        name = type(foreign[0]).__name__
        print(f"The model votes, but is not cross-validated: refitting {name} might overwrite your files.")
        print(f"If it does not, add held_out=True. {ADVICE}")
        return b""
    last_names = {name: name.rpartition("__")[2] for name, value in params.items() if value is not None}
    changes = {name: NO_FILES[last] for name, last in last_names.items() if last in NO_FILES}
    for prefix, part in [("", model), *((f"{name}__", value) for name, value in params.items())]:
        changes.update({prefix + name: value for name, value in _in_place_of_early_stopping(part).items()})
    places = list(voter.indexes)
    try:
        fresh = clone_model(model)
        if changes:
            fresh.set_params(**changes)
        rows = _folds.take(voter.prepare.made if voter.prepare else X, places)
        config = sys.modules["sklearn"].get_config() if "sklearn" in sys.modules else {}
        return _dumps((config, fresh, rows, _folds.take(y, places)))
    except Exception as e:  # models raise what they like
        _report_untested(f"cloning it fails ({type(e).__name__}: {e!s:.300})")
        return b""


def _dumps(task: Any) -> bytes:
    """Pickle with cloudpickle if it is installed, because pickle fails on a lambda."""
    for pickler in "cloudpickle", "joblib.externals.cloudpickle":
        with contextlib.suppress(ImportError):
            return bytes(importlib.import_module(pickler).dumps(task))
    return pickle.dumps(task)


def _report_untested(why: str) -> None:
    print(f"The model votes, but cannot be cross-validated: {why}. {ADVICE}")


def _in_place_of_early_stopping(part: Any) -> dict[str, Any]:
    """Return the parameters with which a clone grows as many trees as the model uses. It has no rows to stop by."""
    library = type(part).__module__.partition(".")[0]
    if library == "xgboost" and hasattr(part, "best_score"):  # it has that only after early stopping
        rounds = part.best_iteration + 1
    elif library == "xgboost" and getattr(part, "callbacks", None) and hasattr(part, "_Booster"):
        rounds = part.get_booster().num_boosted_rounds()  # with save_best, it has cut off the others
    elif library == "lightgbm" and getattr(part, "best_iteration_", None):
        rounds = part.best_iteration_
    elif library == "catboost" and getattr(part, "best_iteration_", None) is not None:
        rounds = part.tree_count_
    else:
        return {}
    params = part.get_params(deep=False)
    no_stop = {name: None for name, value in params.items() if name.startswith("early_stopping") and value}
    if library == "catboost":  # these defaults depend on the number of iterations
        no_stop["eta" if "eta" in params else "learning_rate"] = part.learning_rate_
        no_stop["leaf_estimation_iterations"] = part.get_all_params()["leaf_estimation_iterations"]
    return {**no_stop, **dict.fromkeys(ROUNDS.intersection(params) or ["iterations"], rounds)}


def _is_foreign_estimator(part: Any) -> bool:
    """Return whether this predicts, and is from none of LIBRARIES. A pipeline counts as its steps."""
    is_estimator = hasattr(part, "fit") and hasattr(part, "predict") and not hasattr(part, "named_steps")
    return is_estimator and type(part).__module__.partition(".")[0] not in LIBRARIES


def _deal(voter: Any, units: list[int] | None) -> list[list[int]]:
    """Return the places of the rows in each fold. Each has its share of each label."""
    together: dict[int, list[int]] = {}
    for place, unit in enumerate(units if units and len(units) == len(voter.right) else range(len(voter.right))):
        together.setdefault(unit, []).append(place)
    dealt = list(together.values())
    random.Random(0).shuffle(dealt)
    if not voter.number:
        dealt.sort(key=lambda places: str(voter.right[places[0]]))
    return [[place for places in dealt[k::FOLDS] for place in places] for k in range(min(FOLDS, len(dealt)))]


def _votes_of(voter: Any, answers: list[Any], shares: list[Any] | None, classes: list[Any]) -> list[Vote]:
    """Read what a clone says, in the way of the model itself."""
    labels = [] if voter.number or not voter.shares_of else voter.named(classes)  # it may lack a rare one
    return [_as_vote(voter, vote, labels or voter.labels) for vote in voter.read_votes(answers, shares)]


def _as_vote(voter: Any, said: dict[str, Any], labels: list[str]) -> Vote:
    """Write what Model.votes_on says as the node reads it. labels are those of its probabilities."""
    if voter.number:
        return {"number": said["prediction"]} if math.isfinite(said["prediction"]) else NO_VOTE
    shares = dict(zip(labels, said["probabilities"]))
    if not all(map(math.isfinite, shares.values())):
        return NO_VOTE
    probabilities = [round(shares.get(label, 0), 6) for label in voter.labels] if shares else []
    return {"label": voter.labels.index(said["label"]), "probabilities": probabilities}


def _for_node(voter: Any, votes: list[Vote]) -> list[Vote]:
    """Return the votes for the rows that the node has in its table."""
    sample = pick(votes, voter.sample_indexes)
    return [vote for vote, answer in zip(sample, voter.sample_answers) if answer is not None]


def _own_votes(voter: Any) -> dict[int, Vote]:
    """Return what the model itself says about some of its rows, by their places."""
    step = 1 + len(voter.sample) // (10 if "patience_s" in voter.card else TRIED_ROWS)
    places = voter.sample_indexes[::step] if voter.right else []
    said = zip(places, voter.predict(voter.sample[::step]))
    return {place: _as_vote(voter, vote, voter.labels) for place, vote in said if "error" not in vote}


def _tried_votes(voter: Any) -> dict[int, Vote]:
    """Return what _own_votes does for fewer rows, without another call of the model."""
    if not voter.sample_answers:
        return {}
    places = range(0, len(voter.right), voter.own_step)
    return {place: _as_vote(voter, vote, voter.labels) for place, vote in zip(places, voter.own_votes)}


def _votes_as_trained(voter: Any) -> dict[int, Vote]:
    """Return what _own_votes does, with the features that prepare has computed from all of X together."""
    places = list(range(0, len(voter.right), 1 + len(voter.right) // TRIED_ROWS))
    try:
        votes = voter.votes_on(_folds.take(voter.prepare.made, [voter.indexes[place] for place in places]))
    except Exception:  # models raise what they like
        return {}
    return {place: _as_vote(voter, vote, voter.labels) for place, vote in zip(places, votes)}


def _ways_to_read(voter: Any, held_out: Any, X: Any) -> list[Any]:
    labels, values = ([], []) if voter.number else (voter.labels, list(voter.values.values()))
    return [way for rows in orders_of(held_out, X) for way in label_orders_of(rows, labels, values)]


def read_reported(voter: Any, held_out: Any) -> list[Vote]:
    """Read out-of-fold predictions: a label, a number, or probabilities for each row of X."""
    if not voter.sample_answers:
        raise ValueError("held_out needs X and y, with one target value for each row")
    if isinstance(held_out, (str, int, float)):
        raise ValueError(f"held_out is {held_out!r}: pass out-of-fold predictions, or False")
    said = as_list(held_out)
    if len(said) != voter.card["rows"]:
        raise ValueError(f"held_out has {len(said)} predictions, but X has {voter.card['rows']} rows")
    said = [x[0] if isinstance(x, list) and len(x) == 1 else x for x in pick(said, voter.indexes)]
    are_labels = all(not isinstance(x, (list, tuple)) and (x != x or x in voter.meant) for x in said)
    votes = [_read(voter, x, are_labels) for x in said]
    advice = "Each must come from a model not trained on its row, as with cross_val_predict(method='predict_proba')"
    given = [(vote, right) for vote, right in zip(votes, voter.right) if vote is not NO_VOTE]
    alike = len({max(vote.get("probabilities") or [1]) for vote, _ in given}) == 1
    if not given or alike and all(loss(voter, vote, right) == 0 for vote, right in given):
        raise ValueError(f"held_out {'equals the true targets, y' if given else 'has no predictions'}. {advice}")
    own = [_as_vote(voter, said, voter.labels) for said in voter.own_votes]
    if own and all(map(_is_same, votes[:: voter.own_step], own)):
        raise ValueError(f"held_out equals the model's in-sample predictions for X. {advice}")
    return votes


def _read(voter: Any, said: Any, is_label: bool) -> Vote:
    if said is None or said != said:  # some ways to split leave rows out
        return NO_VOTE
    if is_label and not voter.number:
        return {"label": voter.labels.index(voter.says.get(said, voter.meant[said])), "probabilities": []}
    try:
        if voter.number:
            return _as_vote(voter, {"prediction": float(said)}, [])
        shares = [float(x) for x in said] if isinstance(said, (list, tuple)) else [1 - float(said), float(said)]
    except (TypeError, ValueError):
        shares = []
    if any(map(math.isnan, shares)):
        return NO_VOTE
    if voter.number or len(shares) != len(voter.labels) or min(shares) < 0 or abs(sum(shares) - 1) > 0.01:
        wanted = "a number" if voter.number else f"a class, or a probability for each of {voter.labels[:20]}"
        raise ValueError(f"held_out has {said!r:.60}. Each row needs {wanted}")
    return {"label": shares.index(max(shares)), "probabilities": shares}


def _is_same(given: Vote, own: Vote) -> bool:
    """Return whether two votes differ by no more than rounding."""
    if given is NO_VOTE or own is NO_VOTE:
        return True
    if "number" in given:
        return math.isclose(given["number"], own["number"], rel_tol=1e-4, abs_tol=1e-9)
    close = all(abs(a - b) < 0.001 for a, b in zip(given["probabilities"], own["probabilities"]))
    return close and bool(given["label"] == own["label"])
