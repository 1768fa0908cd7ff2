"""Lends a model's answers, waits for copies that are on their way, and saves a copy as a file (see node/addon/lend)."""

import base64
import os
import subprocess
import time
import urllib.parse
import warnings
from collections.abc import Iterator
from http import HTTPStatus
from pathlib import Path
from typing import Any

from ._advice import in_python
from ._cells import names_of, rows_of
from ._child import program, sentence
from ._ids import require_ids
from ._table import count_of

PART_CELLS = 50_000  # the node gets the rows in parts of about this size
PROGRESS_EVERY = 10.0  # seconds
TRANSFER_TIMEOUT = 300.0
EXIT_REFUSED = 2
NOT_ASKED = "this node lends nothing. Share with lend=True, or with lend=test to lend its predictions for those rows"


def is_table(lend: Any) -> bool:
    """Return whether the argument lend has rows, and is not True or False."""
    return isinstance(lend, (list, tuple)) or bool(getattr(lend, "shape", ()))


class LentRows:
    """The rows for which a model lends its answers, in the order of its columns."""

    def __init__(self, rows: Any, X: Any, card: dict[str, Any], id: str | None = None) -> None:
        self.ids = None if id is None else require_ids(rows, id, "lend")
        self.rows = rows.tocsr() if hasattr(rows, "tocsr") else rows
        self.count: int = count_of(self.rows)
        if not self.count:
            raise ValueError("lend has no rows. Pass those that your team will predict, such as lend=test")
        wanted, names = [column["name"] for column in card["columns"]], names_of(rows)
        width = len(rows_of(self.rows[:1])[0])
        by_name = names if names and (names_of(X) or set(wanted) <= set(names)) else None
        if by_name and by_name == names_of(X) and width == len(wanted):  # columns= may have renamed them
            by_name = None
        if by_name:
            missing = [name for name in wanted if name not in by_name]
            if missing:
                raise ValueError(f"lend has no column {missing[0]}. Pass rows like those of X, or drop it from X")
        elif width != len(wanted):
            raise ValueError(f"lend has {width} columns, but X has {len(wanted)}. Pass rows like those of X")
        self.indexes = [by_name.index(name) for name in wanted] if by_name else list(range(width))

    def parts(self) -> Iterator[list[Any]]:
        """Yield some rows at a time, and an empty list at the end. The node takes the next when it has the answers."""
        size, told = min(5000, 1 + PART_CELLS // len(self.indexes)), time.monotonic()
        by_position = getattr(self.rows, "iloc", self.rows)
        for start in range(0, self.count, size):
            if time.monotonic() - told > PROGRESS_EVERY:
                print(f"Your model has predicted {start:,} of {self.count:,} rows ...", flush=True)
                told = time.monotonic()
            rows = [[row[j] for j in self.indexes] for row in rows_of(by_position[start : start + size])]
            yield rows if self.ids is None else [[*row, id] for row, id in zip(rows, self.ids[start : start + size])]
        yield []


def paths_of(files: Any) -> list[str]:
    """Return the argument with_, one or more paths, as a list."""
    paths = [files] if isinstance(files, (str, os.PathLike)) else list(files or [])
    return [str(Path(path).expanduser().absolute()) for path in paths]


def with_flag(paths: list[str]) -> str | None:
    """Return paths as the value of --with, which is a line of CSV."""
    return ",".join('"' + path.replace('"', '""') + '"' for path in paths) or None


def await_copies(node: Any, with_votes: bool) -> list[str]:
    """Wait until no copy is on its way and, if asked, the held-out votes are in this node's. Return who has it."""
    start, told = time.monotonic(), False
    while True:
        state = node.ask("/lending")
        is_fitting, waited = with_votes and state["fitting"], time.monotonic() - start
        if not is_fitting and (not state["pending"] or waited > TRANSFER_TIMEOUT):
            break
        if waited > PROGRESS_EVERY and not told:
            print("Waiting for cross-validation ..." if is_fitting else "Transferring lent models ...", flush=True)
            told = True
        time.sleep(0.1)
    if state["pending"]:
        warnings.warn("A lent model is still being transferred. Keep this notebook open.", stacklevel=3)
    return [in_python(name) for name in state["holders"]]


def tell_holders(holders: list[str]) -> None:
    """Say whether the notebook may be closed now."""
    if holders:
        print(f"Your predictions are stored by {', '.join(holders)}. You can close this notebook.")
    else:
        print('No online teammate has stored your predictions. Wait for one, or send a file: node.save("NAME.caucus")')


def write_export(path: Path, content: bytes, inputs: list[str]) -> None:
    """Write a file through the binary, which decides what may be replaced (see cmd/caucus/cli/save.go)."""
    command = [program(), "save-export", str(path.absolute()), *inputs]
    no_window = getattr(subprocess, "CREATE_NO_WINDOW", 0)
    done = subprocess.run(command, input=content, capture_output=True, creationflags=no_window)
    if done.returncode:
        error = FileExistsError if done.returncode == EXIT_REFUSED else OSError
        raise error(sentence(done.stderr.decode(errors="replace")))
    print(done.stderr.decode(errors="replace"), end="")  # it may have kept a copy


def save(node: Any, file: Any, is_unnamed: bool, not_lent: str, inputs: list[str]) -> None:
    """Write what a node lends to a file. not_lent says why lending has failed, if it has."""
    path = Path(file).expanduser()
    if path.suffix != ".caucus":
        raise ValueError(f'the file name must end in .caucus, such as "{path.stem}.caucus"')
    if not path.parent.is_dir():
        raise FileNotFoundError(f"there is no folder {path.parent}. Create it, or choose another one")
    await_copies(node, with_votes=True)
    try:
        reply = node.ask("/export?" + urllib.parse.urlencode({"name": path.stem if is_unnamed else ""}))
    except RuntimeError as e:
        if getattr(e.__context__, "code", None) != HTTPStatus.CONFLICT:  # the status for a node that lends nothing
            raise
        raise RuntimeError(f"There is nothing to export: {not_lent or NOT_ASKED}") from None
    write_export(path, base64.b64decode(reply["file"]), inputs)
    for note in reply.get("notes", []):
        warnings.warn(note, stacklevel=3)
    print(f'Saved {reply["name"]} as {path}. Teammates pass it to share: with_=["{path.name}"]')
    print(f'To see what it contains: !caucus privacy "{path}"')
