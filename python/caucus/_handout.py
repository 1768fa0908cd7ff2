"""Gets the table that a teammate hands out."""

import io
import json
import subprocess
from typing import Any

from ._advice import CONTROL
from ._child import program, sentence


def table(link: str) -> Any:
    """Return the table that a teammate hands out, as a DataFrame. It needs no node.

    Numbers are read as the nodes read them: 4,9% is 4.9, and ? is NaN. Labels such as 01 stay text.

    link: the link of a teammate, or the line that it stands in
    """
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
