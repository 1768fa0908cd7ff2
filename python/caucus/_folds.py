"""Fits clones of a model, in a process of its own. There it can be stopped, and its warnings and output disturb nobody.

    notebook ──> guard ──> fitter ──> its workers

The guard gets the task on standard input, and hands it to the fitter, which runs in an empty folder. When that input
ends, also with a killed notebook, the guard ends the fitter and its workers. A thread of the fitter could not do
that: a fit may hold Python's lock for minutes.

The task has three pickles: sys.path, then scikit-learn's settings with the model, X and y, then the folds with their
time limits. The fitter writes None when it has loaded them, then for each fold what the clone says, and at last the
result of probe. If something fails, it writes a text, and at a time limit a TimeoutError.
"""

import contextlib
import copy
import importlib
import os
import pickle
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from typing import Any, BinaryIO

PROBED_CELLS = 5_000_000  # of the table that a step of a Pipeline makes
ROUNDING = 1e-9  # of the range of the predictions. With n_jobs, a forest adds up its trees in any order


def start() -> Any:
    """Start a guard. Closing its standard input ends all."""
    process = _run("guard", stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    if hasattr(os, "register_at_fork"):  # worker processes of the notebook must not hold that input open
        os.register_at_fork(after_in_child=process.stdin.raw.close)
    return process


def _run(role: str, **how: Any) -> Any:
    command = [sys.executable, os.path.abspath(__file__), role]
    no_window = getattr(subprocess, "CREATE_NO_WINDOW", 0)
    return subprocess.Popen(command, stdin=subprocess.PIPE, start_new_session=True, creationflags=no_window, **how)


def take(table: Any, places: list[int]) -> Any:
    """Return some rows of any kind of table."""
    if hasattr(table, "iloc"):
        return table.iloc[places]
    if hasattr(table, "to_pylist"):  # pyarrow
        return table.take(places)
    if isinstance(table, (list, tuple)):
        return [table[place] for place in places]
    return (table.tocsr() if hasattr(table, "tocsr") else table)[places]


def fitted(fresh: Any, X: Any, y: Any, rows: list[int], answers: list[int]) -> Any:
    """Return a clone that has learnt some rows, with the answers at some places."""
    model = copy.deepcopy(fresh)
    model.fit(take(X, rows), _like_rows(take(y, answers), take(y, rows)))
    return model


def _like_rows(answers: Any, own: Any) -> Any:
    """Give answers the index of other rows. Else a step that groups them by a column of X would sort them back."""
    return answers.set_axis(own.index, axis=0) if hasattr(answers, "iloc") else answers


def answer(model: Any, asked: Any) -> list[Any]:
    """Return the answers, the probabilities and the labels of a clone."""
    shares = model.predict_proba(asked) if hasattr(model, "predict_proba") else None
    said: list[Any] = [model.predict(asked), shares, getattr(model, "classes_", [])]
    return [x.tolist() if hasattr(x, "tolist") else x for x in said]


def probe(fresh: Any, X: Any, y: Any, model: Any, fold: list[int]) -> dict[str, Any]:
    """Fit a clone on shuffled answers. Whatever it still knows of the right ones has not come from its fit.

    model is the clone that has not seen the fold. The result says whether it is "frozen", and has the "tables" that
    the owner's own steps in a Pipeline make of X. It is empty if no clone can learn such answers.
    """
    rows = sorted(set(range(len(y))) - set(fold))
    for some in rows[::2], rows:  # half of them take less time, but may lack a label
        with contextlib.suppress(Exception):  # models raise what they like
            shuffled = fitted(fresh, X, y, some, random.Random(0).sample(some, len(some)))
            return {"frozen": _is_frozen(model, shuffled, take(X, fold)), "tables": _made_by_own_steps(shuffled, X)}
    return {}


def _is_frozen(model: Any, shuffled: Any, asked: Any) -> bool:
    """Return whether two clones, or a model inside of both, say the same."""
    last = model[-1] if isinstance(getattr(model, "steps", None), list) else model
    if type(last).__module__ == "sklearn.dummy":  # with a seed, it guesses the same each time
        return False
    if _say_the_same(answer(model, asked), answer(shuffled, asked)):
        return True
    with contextlib.suppress(Exception):  # an inner model may take other columns
        if last is not model and (_inner_models(last) or _keeps_its_fit(last)):
            for step in _transformers(model):  # model[:-1] counts as not fitted if its last step learns nothing
                asked = step.transform(asked)
            return _is_frozen(last, shuffled[-1], asked)
        return any(_is_frozen(a, b, asked) for a, b in zip(_inner_models(model), _inner_models(shuffled)))
    return False


def _say_the_same(first: list[Any], second: list[Any]) -> bool:
    """Compare two results of answer. To say one thing for all rows is no proof.

    Probabilities decide if there are any, since a threshold on them may be learnt anew.
    """
    import numpy  # the guard runs without it

    a, b = (numpy.asarray(shares or answers) for answers, shares, _ in (first, second))
    if a.shape == b.shape and a.dtype.kind == "f":
        return bool(abs(a - b).max() < ROUNDING * numpy.ptp(a, axis=0).max())
    return bool(numpy.array_equal(a, b) and (a != a[0]).any())


def _keeps_its_fit(part: Any) -> bool:
    return type(part).__name__ == "FrozenEstimator"


def _transformers(model: Any) -> list[Any]:
    return [step for _, step in getattr(model, "steps", [])[:-1] if hasattr(step, "transform")]


def _inner_models(model: Any) -> list[Any]:
    """Return the fitted models of a vote, a stack or a calibration."""
    calibrated = [getattr(part, "estimator", None) for part in getattr(model, "calibrated_classifiers_", [])[:1]]
    return [part for part in [*getattr(model, "named_estimators_", {}).values(), *calibrated] if hasattr(part, "fit")]


def _made_by_own_steps(model: Any, X: Any) -> list[Any]:
    """Return the table after each step of a Pipeline that has a function, a class or a frozen part of its owner."""
    steps = _transformers(model)
    tables = []
    with contextlib.suppress(Exception):  # a step may fail on rows that it has not learnt from
        while any(map(_has_own_code, steps)):
            step = steps.pop(0)
            X = step.transform(X)
            if _has_own_code(step) and X.shape[0] * X.shape[1] <= PROBED_CELLS:
                tables.append(X)
    return tables


def _has_own_code(step: Any) -> bool:
    parts = [step, *(step.get_params(deep=True).values() if hasattr(step, "get_params") else [])]
    steps = [part for part in parts if hasattr(part, "transform")]
    is_foreign = any(not type(part).__module__.startswith("sklearn.") for part in steps)
    return is_foreign or any(hasattr(part, "func") or _keeps_its_fit(part) for part in steps)


def guard() -> None:
    task = pickle.load(sys.stdin.buffer)
    folder = tempfile.mkdtemp(prefix="caucus-clones-")
    try:
        env = {"OMP_WAIT_POLICY": "PASSIVE", **os.environ}  # on a busy machine, spinning threads use up the CPU limit
        fitter = _run("fitter", cwd=folder, env=env, stdout=sys.stdout, stderr=subprocess.DEVNULL)
        os.dup2(2, 1)  # so the notebook sees it when the fitter ends
        threading.Thread(target=_hand_over, args=(task, fitter.stdin), daemon=True).start()
        del task
        sys.stdin.buffer.read()
        _end_with_workers(fitter.pid)
    finally:
        shutil.rmtree(folder, ignore_errors=True)


def _hand_over(task: bytes, pipe: Any) -> None:
    with contextlib.suppress(OSError), pipe:
        pipe.write(task)


def _end_with_workers(pid: int) -> None:
    if sys.platform == "win32":
        subprocess.run(["taskkill", "/F", "/T", "/PID", str(pid)], creationflags=subprocess.CREATE_NO_WINDOW)
        return
    with contextlib.suppress(OSError):  # all have ended
        os.killpg(pid, signal.SIGTERM)
        time.sleep(1)  # joblib frees its shared memory
        os.killpg(pid, signal.SIGKILL)


@contextlib.contextmanager
def _cpu_limit(seconds: float, out: BinaryIO) -> Iterator[None]:
    """Write a TimeoutError once the block has taken this much CPU time, and, as it may use many cores, wall time."""
    deadline = time.process_time() + seconds
    done = threading.Event()

    def watch() -> None:
        done.wait(seconds)
        while not done.wait(0.1):
            if time.process_time() > deadline:
                pickle.dump(TimeoutError(f"{seconds:g} s of CPU time"), out)
                return

    watcher = threading.Thread(target=watch, daemon=True)
    watcher.start()
    try:
        yield
    finally:
        done.set()
        watcher.join()  # only one thread may write


def fit() -> None:
    out = os.fdopen(os.dup(1), "wb", buffering=0)
    os.dup2(2, 1)  # models print what they like
    if hasattr(os, "nice"):
        os.nice(5)
    try:
        sys.path[:] = pickle.load(sys.stdin.buffer)
        config, fresh, X, y = pickle.load(sys.stdin.buffer)
        folds, limits = pickle.load(sys.stdin.buffer)
        if config:  # CatBoost works without scikit-learn
            importlib.import_module("sklearn").set_config(**config)
        pickle.dump(None, out)
        dealt = set().union(*folds)  # of a large table in time order, only the node's sample has a known place in time
        for fold, limit in zip(folds, limits):
            model = None  # so that only one is in memory
            others = sorted(dealt - set(fold))
            with _cpu_limit(limit, out):
                model = fitted(fresh, X, y, others, others)
                predictions = answer(model, take(X, fold))
            pickle.dump(predictions, out)
        with _cpu_limit(limits[-1], out):
            probed = probe(fresh, X, y, model, fold)
        pickle.dump(probed, out)
    except Exception as e:  # models raise what they like
        pickle.dump(str(e).strip() or type(e).__name__, out)


if __name__ == "__main__":
    {"guard": guard, "fitter": fit}[sys.argv[1]]()
