"""Fits clones of a model, in a process of its own. There it can be stopped, and its warnings and output disturb nobody.

    notebook ──> guard ──> fitter ──> its workers

The guard gets the task on standard input, and hands it to the fitter, which runs in an empty folder. When that input
ends, also with a killed notebook, the guard ends the fitter and its workers. A thread of the fitter could not do
that: a fit may hold Python's lock for minutes.

The task has three pickles: sys.path, then scikit-learn's settings with the model, X and y, then the folds. The fitter
writes None when it has loaded them, then for each fold what the clone says, or a text if that fails.
"""

import contextlib
import copy
import importlib
import os
import pickle
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from typing import Any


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
    if isinstance(table, (list, tuple)):
        return [table[place] for place in places]
    return (table.tocsr() if hasattr(table, "tocsr") else table)[places]


def answer(fresh: Any, X: Any, y: Any, fold: list[int]) -> list[Any]:
    """Return the answers, the probabilities and the labels of a clone that has not seen the fold."""
    others = sorted(set(range(len(y))) - set(fold))
    model = copy.deepcopy(fresh)
    model.fit(take(X, others), take(y, others))
    asked = take(X, fold)
    shares = model.predict_proba(asked) if hasattr(model, "predict_proba") else None
    said = [model.predict(asked), shares, getattr(model, "classes_", [])]
    return [x.tolist() if hasattr(x, "tolist") else x for x in said]


def guard() -> None:
    task = pickle.load(sys.stdin.buffer)
    folder = tempfile.mkdtemp(prefix="caucus-clones-")
    try:
        fitter = _run("fitter", cwd=folder, stdout=sys.stdout, stderr=subprocess.DEVNULL)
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


def fit() -> None:
    out = os.fdopen(os.dup(1), "wb", buffering=0)
    os.dup2(2, 1)  # models print what they like
    if hasattr(os, "nice"):
        os.nice(5)
    try:
        sys.path[:] = pickle.load(sys.stdin.buffer)
        (config, fresh, X, y), folds = pickle.load(sys.stdin.buffer), pickle.load(sys.stdin.buffer)
        importlib.import_module("sklearn").set_config(**config)
        pickle.dump(None, out)
        for fold in folds:
            pickle.dump(answer(fresh, X, y, fold), out)
    except Exception as e:  # models raise what they like
        pickle.dump(str(e).strip() or type(e).__name__, out)


if __name__ == "__main__":
    {"guard": guard, "fitter": fit}[sys.argv[1]]()
