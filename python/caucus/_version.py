"""Refuses a node or a binary that is too old for this package."""

import re
import urllib.parse
from typing import Any

from ._advice import CONTROL

# An older node would silently ignore options that it does not know, even those that keep a row private.
# cmd/caucus/cli/node_version.go has the same minimum.
MIN_VERSION = "0.12.0"


def check_node(url: str, card: dict[str, Any], is_own: bool) -> None:
    """Check the node with this reply to GET /card. is_own says that the user runs it on this machine."""
    advice = "Its owner must upgrade Caucus on that machine, and restart the node"
    if is_own:
        # Only the same start repeats restrictions from the environment, which are not saved.
        advice = (
            f'Upgrade Caucus, and stop the node with "caucus stop {urllib.parse.urlsplit(url).netloc}". '
            "Start it again in the same way, with the same CAUCUS_ variables"
        )
    _check(card.get("version", ""), f"the node at {url} runs", advice)


def check_binary(path: str, version: str) -> None:
    """Check the binary that would run a node."""
    advice = "Reinstall the package, which brings its own binary, and unset CAUCUS_BIN or set it to a newer one"
    _check(version, f"the binary {path} is", advice)


def _check(version: str, subject: str, advice: str) -> None:
    if _numbers(version) < _numbers(MIN_VERSION):
        found = version[:40] or "of an unknown version"
        message = f"{subject} Caucus {found}, but this package needs {MIN_VERSION} or later. {advice}"
        raise RuntimeError(CONTROL.sub("", message))


def _numbers(version: str) -> list[int]:
    """Return [0, 12, 0] for 0.12.0+g1a2b3c4, and [] for a text that is no version."""
    found = re.match(r"v?(\d+)\.(\d+)\.(\d+)", version)
    return list(map(int, found.groups())) if found else []
