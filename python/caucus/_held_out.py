"""Gets the votes that a model gives for its own rows while they are held out (see node/scoring/heldout)."""

import contextlib
import importlib
import os
import pickle
import random
import sys
import threading
import warnings
from collections.abc import Callable
from typing import Any

from . import _baseline, _folds
from ._agreement import Trial, Vote, why_too_good, why_unrelated
from ._clone import clone_model, is_catboost
from ._held_votes import (
    NO_VOTE, for_node, own_votes, read_reported, tried_votes, votes_as_trained, votes_of, ways_to_read,
)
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
ADVICE = "If you have out-of-fold predictions, pass them as held_out=. To skip cross-validation: held_out=False"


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
        ways = [read_reported(voter, way) for way in ways_to_read(voter, given, X)] if is_reported else []
        self.own = own_votes(voter) if ways or self.task else {}
        self.baseline = _baseline.BaselineCheck(voter, self.own or tried_votes(voter))
        if self.baseline.lacks_skill() and voter.prepare:  # a group's size is wrong for a row that is asked again
            self.baseline = _baseline.BaselineCheck(voter, votes_as_trained(voter))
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

    def start(self, send: Callable[[dict[str, Any]], None], units: list[int] | None, in_time: list[list[int]]) -> None:
        """Send the votes when they are there.

        units has the same number for rows that must be held out together. in_time has the node's folds if it has found
        the rows in time order, as indexes into the voter's sample.
        """
        threading.Thread(target=lambda: send(self._get(units, in_time)), daemon=True).start()

    def close(self) -> None:
        self.closed = True
        self._stop()

    def _get(self, units: list[int] | None, in_time: list[list[int]]) -> dict[str, Any]:
        if self.check.leak:
            return {"leak": self.check.leak}
        if self.is_unfit:
            return {"unfit": True}
        if self.reported:
            return {**self._message(self.reported), "reported": True}
        try:
            consecutive = [[self.voter.sample_indexes[row] for row in fold] for fold in in_time]
            votes, probe = self._fit(consecutive or _deal(self.voter, units))
            self.check.add_probe(probe)
            if self.check.leak:
                warnings.warn(self.check.warning)
                return {"leak": self.check.leak}
            objection = why_too_good(self.voter, self._trials(votes))
            if not objection:
                is_checked = self.check.is_done and bool(probe)
                return {**self._message(votes), "checked": is_checked, "consecutive": bool(consecutive)}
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
        return {"votes": for_node(self.voter, votes), "facts": facts_if_missed(self.voter, votes)}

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
                for place, vote in zip(fold, votes_of(self.voter, *self._receive_within(limit))):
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
