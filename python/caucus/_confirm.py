"""Asks the user a question of the node."""

import sys


def confirm(question: str) -> None:
    """Raise a RuntimeError unless the user agrees, in a terminal or a notebook."""
    cannot_ask = RuntimeError(f"{question}\nNothing has changed. To answer, run this in a notebook or a terminal")
    is_terminal = sys.stdin is not None and sys.stdin.isatty()
    if not is_terminal and "ipykernel" not in sys.modules:
        raise cannot_ask
    try:
        answer = input(f"{question} [y/N] ")
    except (EOFError, NotImplementedError):  # the latter in a notebook that runs unattended
        raise cannot_ask from None
    if answer.strip().lower() not in ("y", "yes"):
        raise RuntimeError("nothing has changed")
