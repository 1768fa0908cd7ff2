"""A notebook gets advice that it can run."""

import pytest

from caucus._advice import in_python


@pytest.mark.parametrize(
    ("flags", "call"),
    [
        ("--trust bo,cy", 'node.set(trust=["bo", "cy"])'),
        ('--trust "my --lend,me"', 'node.set(trust=["my --lend", "me"])'),
        (r"""--trust '"a,b",it'\''s'""", """node.set(trust=["a,b", "it's"])"""),
        ("--weights a=b=0.5,cy=1", 'node.set(weights={"a=b": 0.5, "cy": 1.0})'),
    ],
)
def test_caucus_set_becomes_a_call(flags: str, call: str) -> None:
    assert in_python(f"Add --lend, or: caucus set {flags} --node localhost:5001") == f"Add lend=True, or: {call}"


@pytest.mark.parametrize(
    ("flags", "call"),
    [
        ("caucus set --send-rows --node localhost:5001", "node.set(send_rows=True)"),
        ("caucus set --send-rows=false", "node.set(send_rows=False)"),
        ("--send-rows", "send_rows=True"),
        ("--send-rows=false", "send_rows=False"),
    ],
)
def test_send_rows_becomes_an_argument(flags: str, call: str) -> None:
    assert in_python(f"Try: {flags}. Or not ({flags})") == f"Try: {call}. Or not ({call})"
