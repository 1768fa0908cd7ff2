"""docs/reference/python.md is current, and covers the whole public API."""

import inspect
import pathlib
import re
import runpy

import pytest

import caucus

TOOL = runpy.run_path(str(pathlib.Path(__file__).parents[1] / "tools" / "reference.py"))


def test_reference_is_current() -> None:
    assert TOOL["PAGE"].read_text("utf-8") == TOOL["render"](), "run: make docs"


def test_reference_has_every_public_name() -> None:
    assert sorted(TOOL["NAMES"]) == sorted(caucus.__all__)


@pytest.mark.parametrize("name", sorted(set(caucus.__all__) - {"Node"}))
def test_every_parameter_is_documented(name: str) -> None:
    public = getattr(caucus, name)
    section = re.search(r"Parameters\n-+\n(.*?)(\n\n|$)", inspect.getdoc(public) or "", re.DOTALL)
    assert section
    assert re.findall(r"^\**(\w+)", section[1], re.MULTILINE) == list(inspect.signature(public).parameters)
