"""Shows the scoreboard of a node as a table."""

from collections.abc import Sequence
from html import escape
from typing import Any

from ._advice import CONTROL, in_python, notes_of, warn_each_time
from ._fixes import SENTENCES, with_fix

# codes of findings
NEEDS_NEW_ROWS = {"too_good", "leak", "lacks_column", "other_values", "knows_part", "few_in_common", "random_folds"}
NEW_ROWS = "To evaluate on new rows: node.evaluate(X_new, y_new)"
FOR_UNSCORED = {"send_rows", "ask_to_lend"}  # codes of advice
GAINS_TITLE = "Each member on its own rows, as it reports:"
ACRONYMS = {"AUC", "MAE", "RMSE"}
# A notebook shows the columns of the terminal, and these optional ones, by their titles in the reply.
TITLES = {"right, with decimal", "AUC", "weight"}
LINE_LABELS = {"joint": "ensemble", "anyone": "ensemble (for anyone)", "mean": "unweighted mean"}
# The columns of to_frame, by their keys in the reply.
CLASSIFICATION_METRICS = {"accuracy": "accuracy", "low": "ci_low", "high": "ci_high"}
CLASSIFICATION_METRICS |= {"auc": "auc", "log_loss": "log_loss", "balanced_accuracy": "balanced_accuracy"}
REGRESSION_METRICS = {"error": "mae", "low": "ci_low", "high": "ci_high", "rmse": "rmse", "r2": "r2"}


class Scoreboard(dict[str, Any]):
    """The reply of /evaluate. It prints as a leaderboard, and to_frame returns that as a DataFrame."""

    def to_frame(self) -> Any:
        """Return the scores as a DataFrame of numbers, indexed by name. A score that was not measured is NaN.

        A frame has no place for the notes that qualify the scores, so they become a warning.
        """
        import pandas

        if notes := self._notes(with_hints=False):
            warn_each_time("\n".join(notes))
        lines = _board_scores(self["board"]) if self._shows_board() else _scores(self)
        return pandas.DataFrame(lines, columns=None if lines else ["name"]).set_index("name")

    def gains_frame(self) -> Any:
        """Return the members' own reports as a DataFrame, indexed by name. It is empty if nobody reports.

        "alone" and "together" are the accuracy or the MAE. "metric_alone" and "metric_together" are the figures that
        decide the verdict, in the metric that "metric" names. All are NaN for a member that does not report.
        """
        import pandas

        lines = []
        for gain in self.get("gains", []):
            report = gain if "verdict" in gain else {"name": gain["name"], "rows": 0}
            lines.append({**report, "offline": gain.get("offline", False)})
        tested = ["metric_alone", "metric_together"]
        columns = ["name", "rows", "alone", "together", "verdict", "offline", "metric", *tested]
        frame = pandas.DataFrame(lines, columns=columns).set_index("name")
        return frame.astype(dict.fromkeys(["alone", "together", *tested], float))

    def _shows_board(self) -> bool:
        """Return whether the team has a test, and that is not just the file of some teammate."""
        return "board" in self and bool(self["board"].get("is_main") or not self["joint"].get("counted"))

    def _table(self) -> list[list[str]]:
        if self._shows_board():
            return _entries(self["board"])
        if not any(member["counted"] for member in self["members"] or []):
            return []
        cells = self["cells"]
        shown = [c["title"] for c in cells["columns"] if c["title"] in TITLES or not c.get("optional")]
        titles = [title for title in shown if title != "right" and any(title in x["text"] for x in cells["lines"])]
        labels = {c["title"]: c["label"] for c in cells["columns"]}
        lines = [[line["label"], *(line["text"].get(title, "") for title in titles)] for line in cells["lines"]]
        return [["name", *(labels[title] for title in titles)], *lines]

    def _notes(self, with_hints: bool = True, after_remarks: Sequence[str] = ()) -> list[str]:
        if self._shows_board():
            note = self["board"].get("note")
            return [in_python(f"Note: {note}.")] if note else []
        remarks = [in_python(f"{m['name']}: {m['note']}.") for m in self["members"] or [] if "note" in m]
        notes = notes_of(self)
        hints = [f"Hint: {note.text}" for note in notes if with_hints and not note.is_warning]
        remarks += after_remarks
        return remarks + [f"Note: {note.text}" for note in notes if note.is_warning] + hints[:1]

    def _sentences(self) -> list[str]:
        if self._shows_board():
            title = "Scores for {target} on the hidden test set of {keeper} ({rows:,} rows).".format(**self["board"])
            return [in_python(title), *self._notes()]
        needs_rows = any(finding["code"] in NEEDS_NEW_ROWS for finding in self.get("findings", []))
        verdict = self["verdict"]
        for fix in self.get("advice", []):
            verdict = with_fix(verdict, fix)
        said = [in_python(sentence) for sentence in (self.get("about"), verdict) if sentence]
        remedies = [SENTENCES[fix["code"]] for fix in self.get("advice", []) if fix["code"] in FOR_UNSCORED]
        return said + self._notes(after_remarks=remedies) + [NEW_ROWS] * needs_rows

    def _gains_table(self) -> list[list[str]]:
        """Return the members' own reports as text, with headings in the case of the leaderboard's."""
        if self._shows_board() or "gains" not in self["cells"]:
            return []
        headings, *rows = self["cells"]["gains"]
        return [[" ".join(x if x in ACRONYMS else x.lower() for x in heading.split()) for heading in headings], *rows]

    def __repr__(self) -> str:
        lines = _text_lines(self._table()) + self._sentences()
        if gains := self._gains_table():
            lines += ["", GAINS_TITLE, *_text_lines(gains)]
        return "\n".join(lines)

    def _repr_html_(self) -> str:
        html = _html_table(self._table()) + "".join(f"<p>{escape(text)}</p>" for text in self._sentences())
        if gains := self._gains_table():
            html += f"<p>{GAINS_TITLE}</p>{_html_table(gains)}"
        return html


def _text_lines(table: list[list[str]]) -> list[str]:
    widths = [max(map(len, column)) for column in zip(*table)]
    lines = ["   ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in table]
    return [CONTROL.sub("", line) for line in lines]


def _html_table(table: list[list[str]]) -> str:
    rows = [
        "<tr>" + "".join(f"<{tag}>{escape(cell)}</{tag}>" for cell in row) + "</tr>"
        for tag, row in zip(["th"] + ["td"] * len(table), table)
    ]
    return f"<table>{''.join(rows)}</table>"


def _entries(board: dict[str, Any]) -> list[list[str]]:
    table = [["rank", "name", "model", "MAE" if board["is_number"] else "accuracy", "submissions", ""]]
    for e in board["entries"]:
        note = in_python(e.get("reason") or e.get("note") or ("offline" if e.get("away") else ""))
        table.append([str(e.get("rank", "-")), e["name"], e["model"], e["text"] or "-", str(e["tries"]), note])
    if line := board.get("together"):
        table.append(["", LINE_LABELS["joint"], f"{line['models']} models", line["text"], "", ""])
    if line := board.get("always"):
        table.append(["", f"baseline ({line['name']})", "", line["text"], "", ""])
    return table


def _scores(reply: dict[str, Any]) -> list[dict[str, Any]]:
    """Return the figures of each ensemble, member and baseline, in the order of the leaderboard."""
    members = sorted(reply["members"] or [], key=lambda member: member.get("rank", len(reply["members"]) + 1))
    measured = sum(member["counted"] > 0 and not member.get("offline") for member in members)
    lines = []
    for kind in "joint", "anyone":
        if measured > 1 and kind in reply:
            lines.append({"name": LINE_LABELS[kind], **_metrics(reply[kind])})
    for member in members:
        lines.append({"name": member["name"], **_metrics(member), "weight": member.get("counts", 0.0)})
    if "mean" in reply:
        lines.append({"name": LINE_LABELS["mean"], **_metrics(reply["mean"])})
    if measured:
        lines.append({"name": f"baseline ({reply['always']['name']})", **_metrics(reply["always"])})
    return lines


def _metrics(score: dict[str, Any]) -> dict[str, Any]:
    if not score["counted"]:
        return {"rows": 0}
    names = REGRESSION_METRICS if "number" in score else CLASSIFICATION_METRICS
    figures = score.get("number", score)
    return {**{name: figures[key] for key, name in names.items() if key in figures}, "rows": score["counted"]}


def _board_scores(board: dict[str, Any]) -> list[dict[str, Any]]:
    """Return the figures of each line of a hidden test's leaderboard."""
    metric = "mae" if board["is_number"] else "accuracy"
    lines = [
        {"name": e["name"], metric: e["figure"] if e["text"] else None, "submissions": e["tries"]}
        for e in board["entries"]
    ]
    if line := board.get("together"):
        lines.append({"name": LINE_LABELS["joint"], metric: line["figure"]})
    if line := board.get("always"):
        lines.append({"name": f"baseline ({line['name']})", metric: line["figure"]})
    return lines
