"""Says what the program says in the words of a notebook: arguments, and no flags."""

import re
import warnings

PLAIN = {"--lend": "lend=True", "--feature-names": "columns=", "--label-names": "labels=", "--data": "X and y"}
WITH_VALUE = "for|as|tunnel|public-url|listen|groups|labels-from|name"
FLAG = re.compile(rf'(?<![\w-])(?:{"|".join(PLAIN)}|--({WITH_VALUE})(?: ("[^"]*"|[\w:/.@-]*\w))?)(?![\w-])')

told: set[tuple[str, str]] = set()  # the URL of a node, and a note of it


def in_python(text: str) -> str:
    """Write for_="me" in place of --for me."""
    return FLAG.sub(_argument, text)


def _argument(flag: re.Match[str]) -> str:
    name, value = flag.groups("")
    if not name:
        return PLAIN[flag[0]]
    name = name + "_" if name in ("for", "as") else name.replace("-", "_")
    is_python = value == "" or value.isdigit() or value.startswith('"')
    return f"{name}={value}" if is_python else f'{name}="{value}"'


def warn_once(url: str, notes: list[str]) -> None:
    """Show the notes of a reply that this node has not given before."""
    for note in notes:
        if (url, note) not in told:
            told.add((url, note))
            warnings.warn(in_python(note))


def forget(url: str) -> None:
    """Let the next node at this URL give its notes again."""
    told.difference_update([note for note in told if note[0] == url])
