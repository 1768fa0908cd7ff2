"""Checks whether the answers of held-out rows can reach a notebook's model, and tells its owner how to mend that."""

import contextlib
import sys
from collections.abc import Callable
from typing import Any

from ._answers import answers_of
from ._folds import take
from ._frames import reset_index, select
from ._proof import is_same_vote

COLUMN, FROZEN = "column", "frozen"  # as in node/team/heldout.go
TRIED_ROWS = 300  # to see whether a model uses a column
EFFECT = "The model gets no rank and almost no weight until it is scored on new rows: node.evaluate(X_new, y_new)."
USE_PIPELINE = (
    "If it is a target encoding, fit it inside a Pipeline, and share that: "
    'make_pipeline(make_column_transformer((TargetEncoder({}), ["the key"]), remainder="passthrough"), model). '
    "Or drop the feature."
)
USE_PREPARE = " If the feature is legitimate, compute it in prepare=, where Caucus can verify it."


class LeakCheck:
    """Looks at the columns that a model takes at once, and later at what its clones show.

    leak is COLUMN, FROZEN or "", and warning says it in words. is_done is False if the columns could not be searched.
    """

    def __init__(self, voter: Any, X: Any, y: Any) -> None:
        self.leak, self.warning, self.is_done = "", "", False
        self.unused: set[str] = set()  # columns that leak, and that the model does not use
        if not voter.sample_answers or "numpy" not in sys.modules:
            return
        self.voter, self.is_done = voter, True
        prepare, truth = voter.prepare, answers_of(y)[0]
        self.raw = reset_index(select(X, prepare.features)) if prepare else X
        self.answers = truth if voter.number else voter.named(truth)
        self.made = prepare.made if prepare else X
        make = prepare.of if prepare else None
        self._search("prepare" if prepare else "X", self._is_used, self.made, self.raw, self.answers, make)

    def add_probe(self, probe: dict[str, Any]) -> None:
        """Take the result of _folds.probe."""
        if probe.get("frozen"):
            self.leak = FROZEN
            self.warning = (
                f"The model is frozen: a clone predicts the same after training on shuffled targets. {EFFECT} "
                "Share the inner estimator, which can be refitted. "
                "If the model is a hand-written rule, add held_out=False, and its vote counts."
            )
        for table in probe.get("tables", []):
            places = list(self.voter.indexes)  # the rows that the clones have got
            rows, answers = take(self.raw, places), take(self.answers, places)
            self._search("a step of the Pipeline", lambda name: name not in self.unused, table, rows, answers)

    def _search(
        self, where: str, is_used: Callable[[str], bool], made: Any, raw: Any, answers: list[Any], prepare: Any = None
    ) -> None:
        if self.leak:
            return
        from ._leaks import find_leaks  # it needs numpy, which the rest of this package does not

        try:
            with sys.modules["numpy"].errstate(all="ignore"):
                name = next(filter(is_used, find_leaks(made, raw, answers, bool(self.voter.number), prepare)), None)
        except Exception:  # a table of an unknown kind. Its model must still vote
            self.is_done = False
            return
        if name is not None:
            self.leak = COLUMN
            advice = USE_PIPELINE.format('target_type="continuous"' if self.voter.number else "")
            self.warning = (
                f'Suspected target leakage: the feature "{name}" of {where} reveals the targets of the training rows. '
                f"{EFFECT} {advice}{'' if prepare else USE_PREPARE}"
            )

    def _is_used(self, name: str) -> bool:
        """Return whether the model's votes depend on a column. A Pipeline may take only a part of X."""
        from ._arrays import with_column_shuffled

        if name not in self.unused:
            with contextlib.suppress(Exception):  # if that cannot be tried, the model is taken to use what it gets
                rows = take(self.made, list(range(0, len(self.answers), 1 + len(self.answers) // TRIED_ROWS)))
                changed = with_column_shuffled(rows, name)
                if all(map(is_same_vote, self.voter.votes_on(rows), self.voter.votes_on(changed))):
                    self.unused.add(name)
        return name not in self.unused
