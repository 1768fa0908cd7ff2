"""Converts keyword arguments to settings of a node, and back. See cmd/caucus/settings."""

import csv
import os
from collections.abc import Iterable, Mapping
from typing import Any

from ._copies import with_flag
from ._overrule import trust_flag, weights_flag

LISTS = "drop", "labels-from", "trust", "weights"
CHANGEABLE = *LISTS, "person", "groups", "here", "members-only", "for", "lend", "send-rows", "name"


def setting_name(keyword: str) -> str:
    return keyword.rstrip("_").replace("_", "-")


def keyword_of(setting: str) -> str:
    return setting.replace("-", "_") + "_" * (setting in ("for", "as", "with"))


def flag_value(value: Any) -> str:
    """Return a value as a flag has it. A list is a line of CSV."""
    if isinstance(value, Mapping):
        value = [f"{key}={item}" for key, item in value.items()]
    if isinstance(value, (str, os.PathLike)) or not isinstance(value, Iterable):
        return f"{value}"
    return with_flag([str(item) for item in value]) or ""


def request_of(keywords: Mapping[str, Any]) -> dict[str, Any]:
    """Return the body of PATCH /settings. None omits a setting, as in share."""
    request = {setting_name(key): value for key, value in keywords.items() if value is not None}
    for name, value in request.items():
        if name not in CHANGEABLE:
            known = ", ".join(map(keyword_of, CHANGEABLE))
            raise TypeError(f"set() cannot change {keyword_of(name)}, only {known}. Pass other settings to share()")
        request[name] = _json_value(name, value)
    return request


def _json_value(name: str, value: Any) -> Any:
    if name in LISTS:
        text = weights_flag(value) if name == "weights" else trust_flag(value) if name == "trust" else flag_value(value)
        return next(csv.reader([text or ""], skipinitialspace=True))
    if isinstance(value, Iterable) and not isinstance(value, str):
        raise TypeError(f"set() takes no rows for {name}. Pass them to share()")
    return value.item() if hasattr(value, "item") else value  # a NumPy scalar


def keywords_of(settings: Mapping[str, Any]) -> dict[str, Any]:
    """Return the changeable settings in a reply, as Node.set takes them."""
    keywords = {keyword_of(name): settings[name] for name in CHANGEABLE if name in settings}
    if "weights" in keywords:
        pairs = (pair.rpartition("=") for pair in keywords["weights"])
        keywords["weights"] = {name: float(weight) for name, _, weight in pairs}
    return keywords


def as_arguments(settings: Mapping[str, Any]) -> str:
    """Return the settings in a reply as a user would type them."""
    return ", ".join(f"{key}={value!r}" for key, value in keywords_of(settings).items())
