"""Keeps passwords and join links out of pickles, reprs and tracebacks, which people publish.

A pickle identifies its node by a fingerprint: the SHA-256 of the password, which has 128 bits from the node's key.
"""

import hashlib
import inspect
import os
import re
import subprocess
import traceback

from ._child import program

# The functions that pickle for a pipe to a worker process, by module. To register a reducer with joblib instead, this
# package would have to import it. Any other pickler gets no password.
_WORKER_PICKLERS = {
    "multiprocessing.reduction": ("dump", "dumps"),
    "joblib.externals.loky.backend.reduction": ("dump", "dumps"),
    "loky.backend.reduction": ("dump", "dumps"),
    "joblib.pool": ("send",),
    "caucus._held_out": ("_dumps",),
}
_SECRET = re.compile(r"#(password|join)=[\w-]+")

_pickled: dict[str, str] = {}  # the passwords that this process has left out of pickles, by fingerprint


class Secret(str):
    """A string that is not shown by tracebacks with local variables."""

    def __repr__(self) -> str:
        return "<secret>"


def redact(text: str) -> str:
    """Remove the password or token from each link in a text."""
    return _SECRET.sub(r"#\1=...", text)


def is_pickling_for_worker() -> bool:
    """Return whether the pickle that is being written goes to a worker process, as with n_jobs."""
    return any(
        frame.f_code.co_name in _WORKER_PICKLERS.get(frame.f_globals.get("__name__", ""), ())
        for frame, _ in traceback.walk_stack(inspect.currentframe())
    )


def withhold(password: str) -> str:
    """Return the fingerprint that stands for a password in a pickle."""
    fingerprint = _fingerprint(password)
    _pickled[fingerprint] = password
    return fingerprint


def look_up(fingerprint: str, url: str) -> tuple[str, str]:
    """Return the current URL and the password of a pickled node."""
    local_url, _, password = _local_page(fingerprint).partition("/#password=")
    if password:
        return local_url, password
    if fingerprint in _pickled:
        return url, _pickled[fingerprint]
    given = Secret(os.environ.get("CAUCUS_PASSWORD", "").strip())
    if _fingerprint(given) == fingerprint:  # the password of another node must not be sent to this one
        return url, given
    raise RuntimeError(
        f"pickles do not contain the password of the node at {url}, and that node is not running on this machine. "
        + ("CAUCUS_PASSWORD is not the password that it had then. " if given else "")
        + 'Start the node, or run "caucus invite --password" on its machine, and assign the result to '
        + ("estimator.node.password" if given else "estimator.node.password or to the variable CAUCUS_PASSWORD")
    )


def _fingerprint(password: str) -> str:
    return hashlib.sha256(password.strip().encode()).hexdigest()


def _local_page(fingerprint: str) -> str:
    """Return the link to a node's web UI, or "" if it does not run on this machine."""
    try:
        return subprocess.check_output(
            [program(), "find-node", fingerprint],
            stdin=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            encoding="utf-8",
            creationflags=getattr(subprocess, "CREATE_NO_WINDOW", 0),
        ).strip()
    except (RuntimeError, OSError, subprocess.CalledProcessError):  # the client of a remote node needs no binary
        return ""
