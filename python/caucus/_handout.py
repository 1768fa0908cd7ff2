"""Gets the table that a teammate hands out."""

import io
import subprocess
from typing import Any

from ._advice import CONTROL
from ._child import program, sentence


def table(link: str) -> Any:
    """Return the table that a teammate hands out, as a DataFrame. It needs no node.

    Numbers are read as the nodes read them: 4,9% is 4.9, and ? is NaN.

    link: the link of a teammate, or the line that it stands in
    """
    import pandas

    done = subprocess.run(
        [program(), "table", "--plain", "--", link],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        creationflags=getattr(subprocess, "CREATE_NO_WINDOW", 0),
    )
    said = done.stderr.decode(errors="replace")
    if done.returncode != 0:
        raise RuntimeError(sentence(said))
    print(CONTROL.sub("", said).strip())
    return pandas.read_csv(io.BytesIO(done.stdout), low_memory=False, keep_default_na=False, na_values=[""])
