"""Makes warnings.catch_warnings safe for the tests. Python imports this file at its start (see test_scripts.py).

catch_warnings saves the state of the module warnings, and restores it at its end. scikit-learn uses it in each
predict, and a shared model predicts in another thread. If such a block ends after a test has begun to record
warnings, it restores the old state, and the expected warning goes to stderr. So the main thread waits here until
no other thread is inside such a block.
"""

import functools
import os
import threading
import warnings
from collections.abc import Callable
from typing import Any

lock = threading.RLock()


def renew_lock() -> None:
    global lock
    lock = threading.RLock()


def locked(function: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(function)
    def call(*args: Any, **keywords: Any) -> Any:
        with lock:
            return function(*args, **keywords)

    return call


class CatchWarnings(warnings.catch_warnings):  # type: ignore[type-arg]
    """Holds the lock while it begins and ends. Outside the main thread, it also holds it in between."""

    def __enter__(self) -> Any:
        if threading.current_thread() is not threading.main_thread():
            lock.acquire()
        with lock:
            return super().__enter__()

    def __exit__(self, *exception: Any) -> None:
        with lock:
            super().__exit__(*exception)
        if threading.current_thread() is not threading.main_thread():
            lock.release()


setattr(warnings, "catch_warnings", CatchWarnings)
for name in "simplefilter", "filterwarnings":
    setattr(warnings, name, locked(getattr(warnings, name)))
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=renew_lock)
