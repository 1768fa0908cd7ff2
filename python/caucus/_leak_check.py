"""Checks whether the answers of held-out rows can reach a notebook's model, and tells its owner how to mend that."""

import sys
from typing import Any

from ._answers import answers_of
from ._folds import take

COLUMN, FROZEN = "column", "frozen"  # as in node/team/heldout.go
EFFECT = "So the model has no rank, and its vote hardly counts until new rows measure it: node.evaluate(X_new, y_new)."
USE_PIPELINE = (
    "If it is a mean of y for each group, let a Pipeline learn it in fit, and share that: "
    'make_pipeline(make_column_transformer((TargetEncoder(), ["the key"]), remainder="passthrough"), model). '
    "TargetEncoder is in scikit-learn from 1.3 on. Else leave the column out."
)


class LeakCheck:
    """Looks at the columns that a model takes at once, and later at what its clones show.

    leak is COLUMN, FROZEN or "", and warning says it in words. is_done is False if the columns could not be searched.
    """

    def __init__(self, voter: Any, X: Any, y: Any) -> None:
        self.leak, self.warning, self.is_done = "", "", False
        if not voter.sample_answers or "numpy" not in sys.modules:
            return
        self.voter, self.is_done = voter, True
        prepare, truth = voter.prepare, answers_of(y)[0]
        self.raw = X.drop(columns=prepare.answer).reset_index(drop=True) if prepare else X
        self.answers = truth if voter.number else voter.named(truth)
        if prepare:
            answer = {name: X[name].iloc[0] for name in prepare.answer}  # as for a question, which has none
            self._search("prepare", prepare.made, self.raw, self.answers, lambda rows: prepare.of(rows, answer))
        else:
            self._search("X", X, X, self.answers)

    def add_probe(self, probe: dict[str, Any]) -> None:
        """Take the result of _folds.probe."""
        if probe.get("frozen"):
            self.leak = FROZEN
            self.warning = (
                f"The model is frozen: a clone says the same after it has learnt shuffled answers. {EFFECT} "
                "Share the model that is inside, which can be fitted again."
            )
        for table in probe.get("tables", []):
            places = list(range(0, len(self.answers), self.voter.every))  # the rows that the clones have got
            self._search("a step of the Pipeline", table, take(self.raw, places), take(self.answers, places))

    def _search(self, where: str, made: Any, raw: Any, answers: list[Any], prepare: Any = None) -> None:
        if self.leak:
            return
        from ._leaks import find_leak  # it needs numpy, which the rest of this package does not

        try:
            name = find_leak(made, raw, answers, bool(self.voter.number), prepare)
        except Exception:  # a table of an unknown kind. Its model must still vote
            self.is_done = False
            return
        if name:
            self.leak = COLUMN
            self.warning = (
                f'The column "{name}" of {where} is computed from the answers of its own rows. '
                f"New rows will not have that help. {EFFECT} {USE_PIPELINE}"
            )
