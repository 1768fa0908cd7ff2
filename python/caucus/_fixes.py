"""Words the fix of a note for a notebook. See the Go package node/note."""

import csv
import json
from typing import Any

# By the code of a fix; {} is its setting as an argument. Python has no way to apply the other fixes, so it omits them.
SENTENCES = {
    "trust_member": "To overrule that: node.set({})",
    "trust_own_table": "To vouch for that table: node.set({})",
    "for_anyone": "For anyone's rows: {}",
    "for_me": "For rows like your own: {}",
    "ask_live": "To query the models of online lenders: {}",
    "balance": "To find more: {}",
    "lower_threshold": "To find more, give that class a low threshold",
    "fix_weights": "To overrule that, pass weights",
    "prepare_features": "If its notebook computes such features, pass that function to caucus.share as prepare=",
    "match_by_id": "To match rows by id, each member shares with {}",
    "send_rows": "To score them, send them the features of your rows: node.set(send_rows=True)",
    "ask_to_lend": "To score them on your rows, ask them to lend their models",
    "stop_sending": "To stop sending: node.set(send_rows=False)",
}


def with_fix(text: str, fix: dict[str, Any]) -> str:
    """Return a text in which the terminal's sentence for a fix is replaced by that for Python."""
    sentence = SENTENCES.get(fix["code"], "").format(_argument(fix.get("setting", ""), fix.get("value", "")))
    return text.replace(f". {fix['text']}", f". {sentence}" if sentence else "")


def _argument(setting: str, value: str) -> str:
    if setting == "live":
        return "live=True"
    parsed = next(csv.reader([value])) if setting == "trust" else value
    return f"{'for_' if setting == 'for' else setting}={json.dumps(parsed, ensure_ascii=False)}"
