"""Finds out whether a notebook's model misses a rare label, which its accuracy hides."""

import collections
import math
from typing import Any

FEWEST = 5  # rows with a rare label
MOST_LABELS, MOST_ROWS = 10, 100  # the model itself is asked about the rarest labels only, and some rows of each


def facts_if_missed(voter: Any, held_out: list[Any] | None = None) -> dict[str, Any] | None:
    """Return the facts for the card if the model finds less than half of its own rows with a rare label.

    They are as in ml/facts.go, and name the label that it misses most, as in ml/train/facts.go. Of new rows it hardly
    finds more. With held_out, the held-out votes for all its rows, these count in place of its own.
    """
    if not voter.sample_answers or voter.number or "patience_s" in voter.card:  # that one takes each row by itself
        return None
    counts = collections.Counter(label for label in voter.sample_answers if label is not None)
    most = counts.total() / max(5, 2 * len(counts))
    rare = sorted((label for label, count in counts.items() if FEWEST <= count <= most), key=counts.__getitem__)
    results = [_count_found(voter, label, held_out) for label in (rare if held_out else rare[:MOST_LABELS])]
    missed = [result for result in results if result["rows"] >= FEWEST and 2 * result["found"] < result["rows"]]
    if not missed:
        return None
    worst = min(missed, key=lambda result: (result["found"] / result["rows"], -result["rows"]))
    always, count = counts.most_common(1)[0]
    return {"always": always, "fixed": count / counts.total(), "rare": worst, "only_rare": True}


def low_recall_warning(rare: dict[str, Any]) -> str:
    """Word the entry "rare" of facts_if_missed. Its counts may be those of a sample."""
    return (
        'Low recall on the rare class "{label}": {found} of {rows} checked training rows. '.format(**rare)
        + 'To predict it more often, pass threshold="balanced" to caucus.Classifier.'
    )


def _count_found(voter: Any, label: str, held_out: list[Any] | None) -> dict[str, Any]:
    """Return how many rows with a label were tried, and how many of them got that label."""
    rows = [place for place, answer in enumerate(voter.sample_answers) if answer == label]
    if held_out:
        votes = [held_out[voter.sample_indexes[place]] for place in rows]
        said = [voter.labels[vote["label"]] for vote in votes if "label" in vote]
    else:
        spread = rows[:: math.ceil(len(rows) / MOST_ROWS)]  # the first rows of a sorted table are not typical
        said = [vote.get("label") for vote in voter.predict([voter.sample[place] for place in spread])]
    return {"label": label, "rows": len(said), "found": said.count(label)}
