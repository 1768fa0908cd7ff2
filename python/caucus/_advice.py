"""Says what the program says in the words of a notebook: arguments, and no flags."""

import csv
import inspect
import json
import re
import shlex
import sys
import warnings
from typing import Any, NamedTuple

from ._fixes import with_fix

PLAIN = {"--lend=false": "lend=False", "--lend": "lend=True"}
PLAIN |= {"--feature-names": "columns=", "--label-names": "labels=", "--data": "X and y"}
PLAIN |= {"--allow-guessing": "allow_guessing=True", "--with=": "with_=[]", "--with": "with_="}
PLAIN |= {"--person=": 'person=""', "--live": "live=True", "--weights": "weights="}
PLAIN |= {"caucus set --send-rows=false": "node.set(send_rows=False)", "--send-rows=false": "send_rows=False"}
PLAIN |= {"caucus set --send-rows": "node.set(send_rows=True)", "--send-rows": "send_rows=True"}
WITH_VALUE = "for|as|tunnel|public-url|listen|groups|labels-from|name|yes|id|trust|person|threshold"
FLAG = re.compile(rf'(?<![\w-])(?:{"|".join(PLAIN)}|--({WITH_VALUE})(?: ("[^"]*"|[\w:/.@,-]*\w))?)(?![\w-])')
TERMINAL_ONLY = re.compile(r" [^.?]*--upstream[^.]*--join\.")
SERVE_WITH = re.compile(r'caucus serve YOUR\.csv --with (".*")')
SET_LIST = re.compile(r"""caucus set --(trust|weights) ((?:"[^"]*"|'[^']*'|\\'|[^\s"'\\])+) --node localhost:\d+""")
OWN_NODE = re.compile(r"(?<=caucus set --send-rows) --node localhost:\d+")
CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]")

# The codes of notes that say that votes or weights are missing.
LOSSES = {"members_offline", "weights_pending", "not_lent"}

told: set[tuple[str, str]] = set()  # the URL of a node, and a note of it


def in_python(text: str) -> str:
    """Write for_="me" in place of --for me. A text may come from a teammate, so it loses its escape codes."""
    text = TERMINAL_ONLY.sub("", CONTROL.sub("", text))
    text = OWN_NODE.sub("", text)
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


class Note(NamedTuple):
    """A note of a reply, in the words of a notebook."""

    text: str
    code: str
    is_warning: bool


def notes_of(reply: dict[str, Any]) -> list[Note]:
    """Return the notes of a reply. Only one without a code can have a flag in its text."""
    details = reply.get("note_details", [])
    notes = []
    for i, text in enumerate(reply.get("notes") or []):
        detail = details[i] if i < len(details) else {}
        code = detail.get("code", "")
        if code and "fix" in detail:
            text = with_fix(text, detail["fix"])
        notes.append(Note(CONTROL.sub("", text) if code else in_python(text), code, detail.get("severity") != "hint"))
    return notes


def warn_about(url: str, reply: dict[str, Any]) -> None:
    """Show the warnings that this node has not given before. Repeat that votes or weights are missing."""
    lost = [vote for vote in reply["votes"] if vote["outcome"] in ("offline", "timeout", "error", "busy")]
    for vote in lost:
        text = f"the vote of {vote['name']} is missing: {vote.get('reason', vote['outcome'])}"
        warnings.warn(in_python(text), stacklevel=_level_of_user())
    is_partial = lost or reply.get("missing") or reply.get("weights_pending")
    for note in notes_of(reply):
        if note.is_warning and (is_partial and note.code in LOSSES or (url, note.text) not in told):
            told.add((url, note.text))
            warnings.warn(note.text, stacklevel=_level_of_user())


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
