"""Writes docs/reference/python.md from the signatures and docstrings of the public API.

It parses the source, so it needs neither the binary nor an installed package.
"""

import ast
import re
import textwrap
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PACKAGE = ROOT / "python" / "caucus"
PAGE = ROOT / "docs" / "reference" / "python.md"
NAMES = ["share", "Node", "Classifier", "Regressor", "load", "table"]  # caucus.__all__, in reading order
BASES = {"Classifier": "Team", "Regressor": "Team"}
INHERITED = ["__init__", "votes", "explain"]  # the base's other methods serve scikit-learn's tools

Definition = ast.FunctionDef | ast.ClassDef


def definitions(body: list[ast.stmt]) -> dict[str, Definition]:
    return {node.name: node for node in body if isinstance(node, Definition)}


def signature(name: str, function: Definition) -> str:
    """Return a code block with the call's arguments and defaults. The docstring has the types."""
    assert isinstance(function, ast.FunctionDef)
    for argument in ast.walk(function.args):
        if isinstance(argument, ast.arg):
            argument.annotation = None
    arguments = re.sub(r"^self(, )?", "", ast.unparse(function.args))
    return "```text\n" + textwrap.fill(f"{name}({arguments})", 100, subsequent_indent="    ") + "\n```"


def markdown(definition: Definition) -> Iterator[str]:
    """Yield the paragraphs of a numpydoc docstring. Each section, such as Parameters, becomes a list."""
    docstring = ast.get_docstring(definition)
    if not docstring:
        raise ValueError(f"{definition.name} is public, but has no docstring")
    summary, *sections = re.split(r"\n\n(\w+)\n-+\n", docstring)
    yield summary
    for title, body in zip(sections[::2], sections[1::2]):
        items = []
        for head, text in re.findall(r"^(\S.*)((?:\n .*)*)", body, re.MULTILINE):
            name, _, kind = head.partition(" : ")
            items.append(f"- `{name}`" + (f" ({kind})" if kind else "") + ": " + " ".join(text.split()))
        yield f"**{title}**"
        yield "\n".join(items)


def describe(name: str, package: dict[str, Definition]) -> Iterator[str]:
    """Yield the paragraphs about a function, or a class with its public methods and properties."""
    definition = package[name]
    members = definitions(definition.body)
    yield f"## caucus.{name}"
    if isinstance(definition, ast.FunctionDef):
        yield signature(f"caucus.{name}", definition)
    elif name in BASES:  # users create no Node
        for method in INHERITED:
            members.setdefault(method, definitions(package[BASES[name]].body)[method])
        yield signature(f"caucus.{name}", members["__init__"])
    yield from markdown(definition)
    for member in members.values():
        if not member.name.startswith("_"):
            yield f"### {name}.{member.name}"
            if "property" not in map(ast.unparse, member.decorator_list):
                yield signature(member.name, member)
            yield from markdown(member)


def without_repeats(paragraphs: list[str]) -> Iterator[str]:
    """Yield the paragraphs. Parameters that an earlier section describes in the same words are only named."""
    described: dict[str, str] = {}  # the section of each list item
    section = ""
    for previous, paragraph in zip(["", *paragraphs], paragraphs):
        if paragraph.startswith("#"):
            section = paragraph.lstrip("# ")
        if previous != "**Parameters**":
            yield paragraph
            continue
        items = []
        repeated: dict[str, list[str]] = {}
        for item in paragraph.splitlines():
            first = described.setdefault(item, section)
            if first == section:
                items.append(item)
            else:
                repeated.setdefault(first, []).append(item.split("`")[1])
        for first, names in repeated.items():
            items.append("- " + ", ".join(f"`{name}`" for name in names) + f": As in `{first}`.")
        yield "\n".join(items)


def render() -> str:
    modules = {path.stem: ast.parse(path.read_text("utf-8")) for path in sorted(PACKAGE.glob("*.py"))}
    imports = [node for node in modules["__init__"].body if isinstance(node, ast.ImportFrom) and node.level]
    public = ["_team", *(str(node.module) for node in imports)]
    package = definitions([node for module in public for node in modules[module].body])
    paragraphs = [
        "# Python API",
        '<!-- Generated from the docstrings in python/caucus by "make docs". Do not edit. -->',
        str(ast.get_docstring(modules["__init__"])),
        *(paragraph for name in NAMES for paragraph in describe(name, package)),
    ]
    return "\n\n".join(without_repeats(paragraphs)) + "\n"


if __name__ == "__main__":
    PAGE.write_text(render(), "utf-8")
