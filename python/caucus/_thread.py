"""Lets a model vote in another thread as it predicts in the notebook's."""

import sys
import threading
from collections.abc import Callable
from typing import Any

from ._proof import is_same_vote

ADVICE = "Does it need a thread-local setting or connection? Create that inside the shared function"


def copy_settings() -> Callable[[], None]:
    """Return a function that gives its thread the settings that this thread has now."""
    sklearn, torch = sys.modules.get("sklearn"), sys.modules.get("torch")
    config = sklearn.get_config() if sklearn else {}
    with_gradients = torch and torch.is_grad_enabled()

    def apply() -> None:
        if sklearn:
            sklearn.set_config(**config)
        if torch:
            torch.set_grad_enabled(with_gradients)

    return apply


def doubt_in_thread(voter: Any, apply_settings: Callable[[], None]) -> str:
    """Ask about some rows here, and in a new thread as the node does. Return what differs, or "" if nothing does.

    It raises ValueError if the model fails only in the new thread.
    """

    def in_new_thread() -> list[dict[str, Any]]:
        votes: list[dict[str, Any]] = []

        def vote() -> None:
            apply_settings()
            votes.extend(voter.predict(voter.trial_rows))

        thread = threading.Thread(target=vote, daemon=True)
        thread.start()
        thread.join()
        return votes

    here, there = voter.predict(voter.trial_rows), in_new_thread()
    if _agree(here, there):
        return ""
    if all("error" in vote for vote in there):
        problem = "the model predicts in this cell, but fails in the thread that serves it"
        raise ValueError(f"{problem} ({there[0]['error']}). {ADVICE}")
    if all(_agree(here, voter.predict(voter.trial_rows)) and _agree(there, in_new_thread()) for _ in range(3)):
        return f"The model predicts differently in the thread that serves it than in this cell. {ADVICE}"
    return ""  # it answers by chance


def _agree(a: list[dict[str, Any]], b: list[dict[str, Any]]) -> bool:
    return all(("error" in x) == ("error" in y) and is_same_vote(x, y) for x, y in zip(a, b))
