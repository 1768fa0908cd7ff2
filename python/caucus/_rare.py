"""Finds out whether a notebook's model misses a rare label, which its accuracy hides."""

import collections
from typing import Any

FEWEST, MOST = 5, 100  # rows with that label


def facts_if_missed(voter: Any, held_out: list[Any] | None = None) -> dict[str, Any] | None:
    """Return the facts for the card if the model finds less than half of its own rows with the rarest label.

    They are as in ml/facts.go, and rare is as in ml/fit/facts.go. Of new rows it hardly finds more.
    With held_out, the held-out votes for all its rows, these count in place of its own.
    """
    if not voter.sample_answers or voter.number or "patience_s" in voter.card:  # that one takes each row by itself
        return None
    counts = collections.Counter(label for label in voter.sample_answers if label is not None)
    most = counts.total() / max(5, 2 * len(counts))
    rare = [label for label, count in counts.items() if FEWEST <= count <= most]
    if not rare:
        return None
    label = min(rare, key=counts.__getitem__)
    rows = [place for place, answer in enumerate(voter.sample_answers) if answer == label][:MOST]
    if held_out:
        rows = [place for place in rows if "label" in held_out[place * voter.sample_step]]
        found = sum(voter.labels[held_out[place * voter.sample_step]["label"]] == label for place in rows)
    else:
        found = sum(vote.get("label") == label for vote in voter.predict([voter.sample[place] for place in rows]))
    if 2 * found >= len(rows):
        return None
    always, count = counts.most_common(1)[0]
    missed = {"label": label, "rows": len(rows), "found": found}
    return {"always": always, "fixed": count / counts.total(), "rare": missed}
