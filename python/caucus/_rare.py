"""Finds out whether a notebook's model misses a rare label, which its accuracy hides."""

import collections
from typing import Any

FEWEST, MOST = 5, 100  # rows with that label


def missed_rare(voter: Any) -> str:
    """Say so if the model finds less than half of its own rows with the rarest label. Rare is as in ml/fit/facts.go."""
    if not voter.sample_answers or voter.number or "patience_s" in voter.card:  # that one takes each row by itself
        return ""
    counts = collections.Counter(voter.sample_answers)
    most = counts.total() / max(5, 2 * len(counts))
    rare = [label for label, count in counts.items() if label is not None and FEWEST <= count <= most]
    if not rare:
        return ""
    label = min(rare, key=counts.__getitem__)
    rows = [row for row, answer in zip(voter.sample, voter.sample_answers) if answer == label][:MOST]
    found = sum(vote.get("label") == label for vote in voter.predict(rows))
    if 2 * found >= len(rows):
        return ""
    return f'even a clear answer can miss a rare case: your model finds {found} of {len(rows)} ("{label}") in its rows'
