"""Gets the table that a teammate hands out."""

import io
import json
import subprocess
from typing import Any

from ._advice import CONTROL
from ._child import program, sentence
from ._secrets import Secret


def table(link: str) -> Any:
    """Download the training table that a teammate hands out. It needs pandas, but no running node.

    Parameters
    ----------
    link : str
        The teammate's join link, or the line that contains it.

    Returns
    -------
    pandas.DataFrame
        The table, parsed as the nodes parse it: `4,9%` is 4.9, `?` is NaN, and a class such as `01` stays a string.
    """
    link = Secret(link)
    done = subprocess.run(
        [program(), "table", "--plain", "--child", "--", link],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        creationflags=getattr(subprocess, "CREATE_NO_WINDOW", 0),
    )
    said = done.stderr.decode(errors="replace")
    if done.returncode != 0:
        raise RuntimeError(sentence(said))
    print(CONTROL.sub("", said).strip())
    text_columns, _, rows = done.stdout.partition(b"\n")
    return _read(rows, json.loads(text_columns) or [])


def _read(rows: bytes, text_columns: "list[int]") -> Any:
    """Read CSV. A text column keeps the type that pandas guesses only if that changes no cell, as for 0 and 1."""
    import pandas

    options = {"low_memory": False, "keep_default_na": False, "na_values": [""]}
    frame = pandas.read_csv(io.BytesIO(rows), **options)
    for name, text in pandas.read_csv(io.BytesIO(rows), usecols=text_columns, dtype=str, **options).items():
        guessed = frame[name].dropna().astype(str)
        if list(guessed.str.lower()) != list(text.dropna().str.lower()):  # TRUE may become True
            frame[name] = text
    return frame
