"""Says what the program says in the words of a notebook: arguments, and no flags."""

import csv
import inspect
import json
import re
import shlex
import sys
import warnings
from typing import Any

PLAIN = {"--lend=false": "lend=False", "--lend": "lend=True"}
PLAIN |= {"--feature-names": "columns=", "--label-names": "labels=", "--data": "X and y"}
PLAIN |= {"--allow-guessing": "allow_guessing=True", "--with=": "with_=[]", "--with": "with_="}
PLAIN |= {"--person=": 'person=""', "--live": "live=True", "--weights": "weights="}
WITH_VALUE = "for|as|tunnel|public-url|listen|groups|labels-from|name|yes|id|trust|person|threshold"
FLAG = re.compile(rf'(?<![\w-])(?:{"|".join(PLAIN)}|--({WITH_VALUE})(?: ("[^"]*"|[\w:/.@,-]*\w))?)(?![\w-])')
TERMINAL_ONLY = re.compile(r" [^.?]*--upstream[^.]*--join\.")
SERVE_WITH = re.compile(r'caucus serve YOUR\.csv --with (".*")')
SET_LIST = re.compile(r"""caucus set --(trust|weights) ((?:"[^"]*"|'[^']*'|\\'|[^\s"'\\])+) --node localhost:\d+""")
CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]")

told: set[tuple[str, str]] = set()  # the URL of a node, and a note of it


def in_python(text: str) -> str:
    """Write for_="me" in place of --for me. A text may come from a teammate, so it loses its escape codes."""
    text = TERMINAL_ONLY.sub("", CONTROL.sub("", text))
    text = SERVE_WITH.sub(r"caucus.share(model, X, y, with_=\1)", text)
    if command := SET_LIST.search(text):  # apart, since a name in its list may look like a flag
        return FLAG.sub(_argument, text[: command.start()]) + _set_call(command) + in_python(text[command.end() :])
    return FLAG.sub(_argument, text)


def _set_call(command: re.Match[str]) -> str:
    """Write node.set(trust=["bo", "cy"]) in place of caucus set --trust bo,cy."""
    setting, quoted = command.groups()
    try:
        entries = next(csv.reader(shlex.split(quoted)))
        pairs = (entry.rpartition("=") for entry in entries)
        value = entries if setting == "trust" else {name: float(weight) for name, _, weight in pairs}
    except (ValueError, csv.Error):  # a teammate's text only resembles the command
        return command[0]
    return f"node.set({setting}={json.dumps(value, ensure_ascii=False)})"


def _argument(flag: re.Match[str]) -> str:
    name, value = flag.groups("")
    if not name:
        return PLAIN[flag[0]]
    name = name + "_" if name in ("for", "as") else name.replace("-", "_")
    is_python = value == "" or value.isdigit() or value.startswith('"')
    return f"{name}={value}" if is_python else f'{name}="{value}"'


def warn_about(url: str, reply: dict[str, Any]) -> None:
    """Show the notes of a reply that this node has not given before. Show all while votes or weights are missing."""
    lost = [vote for vote in reply["votes"] if vote["outcome"] in ("offline", "timeout", "error", "busy")]
    notes = [f"the vote of {vote['name']} is missing: {vote.get('reason', vote['outcome'])}" for vote in lost]
    notes += reply.get("notes", [])  # one of these names who was not invited
    for note in notes:
        if lost or reply.get("missing") or reply.get("weights_pending") or (url, note) not in told:
            told.add((url, note))
            warnings.warn(in_python(note), stacklevel=_level_of_user())


def warn_once(url: str, topic: str, note: str) -> None:
    """Warn, unless this node has had a warning on that topic."""
    if (url, topic) not in told:
        told.add((url, topic))
        warnings.warn(in_python(note), stacklevel=_level_of_user())


def warn_each_time(note: str) -> None:
    """Warn even if the user's line has had this warning before. The user's filters still apply."""
    user = sys._getframe(_level_of_user() - 1)
    module = user.f_globals.get("__name__", "<string>")
    warnings.warn_explicit(in_python(note), UserWarning, user.f_code.co_filename, user.f_lineno, module, registry=None)


def _level_of_user() -> int:
    """Return the stacklevel of the line that called this package. Python shows a warning once for each line."""
    level, frame = 0, inspect.currentframe()
    while frame and frame.f_globals.get("__package__") == __package__:
        level, frame = level + 1, frame.f_back
    return level


def forget(url: str) -> None:
    """Let the next node at this URL give its notes again."""
    told.difference_update([note for note in list(told) if note[0] == url])
