"""Converts predictions for a model's own rows to the node's votes: those of the model, of a clone, or of held_out=."""

import math
from typing import Any

from . import _folds
from ._agreement import Vote, label_orders_of, loss, orders_of
from ._answers import as_list
from ._ids import pick

NO_VOTE = {"abstain": "it has no out-of-fold prediction for this row"}
TRIED_ROWS = 1000  # the model answers so many of its own, to compare held-out votes with


def votes_of(voter: Any, answers: list[Any], shares: list[Any] | None, classes: list[Any]) -> list[Vote]:
    """Read what a clone says, in the way of the model itself."""
    labels = [] if voter.number or not voter.shares_of else voter.named(classes)  # it may lack a rare one
    return [_as_vote(voter, vote, labels or voter.labels) for vote in voter.read_votes(answers, shares)]


def _as_vote(voter: Any, said: dict[str, Any], labels: list[str]) -> Vote:
    """Write what Model.votes_on says as the node reads it. labels are those of its probabilities."""
    if voter.number:
        return {"number": said["prediction"]} if math.isfinite(said["prediction"]) else NO_VOTE
    shares = dict(zip(labels, said["probabilities"]))
    if not all(map(math.isfinite, shares.values())):
        return NO_VOTE
    probabilities = [round(shares.get(label, 0), 6) for label in voter.labels] if shares else []
    return {"label": voter.labels.index(said["label"]), "probabilities": probabilities}


def for_node(voter: Any, votes: list[Vote]) -> list[Vote]:
    """Return the votes for the rows that the node has in its table."""
    sample = pick(votes, voter.sample_indexes)
    return [vote for vote, answer in zip(sample, voter.sample_answers) if answer is not None]


def own_votes(voter: Any) -> dict[int, Vote]:
    """Return what the model itself says about some of its rows, by their places."""
    step = 1 + len(voter.sample) // (10 if "patience_s" in voter.card else TRIED_ROWS)
    places = voter.sample_indexes[::step] if voter.right else []
    said = zip(places, voter.predict(voter.sample[::step]))
    return {place: _as_vote(voter, vote, voter.labels) for place, vote in said if "error" not in vote}


def tried_votes(voter: Any) -> dict[int, Vote]:
    """Return what own_votes does for fewer rows, without another call of the model."""
    if not voter.sample_answers:
        return {}
    places = range(0, len(voter.right), voter.own_step)
    return {place: _as_vote(voter, vote, voter.labels) for place, vote in zip(places, voter.own_votes)}


def votes_as_trained(voter: Any) -> dict[int, Vote]:
    """Return what own_votes does, with the features that prepare has computed from all of X together."""
    places = list(range(0, len(voter.right), 1 + len(voter.right) // TRIED_ROWS))
    try:
        votes = voter.votes_on(_folds.take(voter.prepare.made, [voter.indexes[place] for place in places]))
    except Exception:  # models raise what they like
        return {}
    return {place: _as_vote(voter, vote, voter.labels) for place, vote in zip(places, votes)}


def ways_to_read(voter: Any, held_out: Any, X: Any) -> list[Any]:
    labels, values = ([], []) if voter.number else (voter.labels, list(voter.values.values()))
    return [way for rows in orders_of(held_out, X) for way in label_orders_of(rows, labels, values)]


def read_reported(voter: Any, held_out: Any) -> list[Vote]:
    """Read out-of-fold predictions: a label, a number, or probabilities for each row of X."""
    if not voter.sample_answers:
        raise ValueError("held_out needs X and y, with one target value for each row")
    if isinstance(held_out, (str, int, float)):
        raise ValueError(f"held_out is {held_out!r}: pass out-of-fold predictions, or False")
    said = as_list(held_out)
    if len(said) != voter.card["rows"]:
        raise ValueError(f"held_out has {len(said)} predictions, but X has {voter.card['rows']} rows")
    said = [x[0] if isinstance(x, list) and len(x) == 1 else x for x in pick(said, voter.indexes)]
    are_labels = all(not isinstance(x, (list, tuple)) and (x != x or x in voter.meant) for x in said)
    votes = [_read(voter, x, are_labels) for x in said]
    advice = "Each must come from a model not trained on its row, as with cross_val_predict(method='predict_proba')"
    given = [(vote, right) for vote, right in zip(votes, voter.right) if vote is not NO_VOTE]
    alike = len({max(vote.get("probabilities") or [1]) for vote, _ in given}) == 1
    if not given or alike and all(loss(voter, vote, right) == 0 for vote, right in given):
        raise ValueError(f"held_out {'equals the true targets, y' if given else 'has no predictions'}. {advice}")
    own = [_as_vote(voter, said, voter.labels) for said in voter.own_votes]
    if own and all(map(_is_same, votes[:: voter.own_step], own)):
        raise ValueError(f"held_out equals the model's in-sample predictions for X. {advice}")
    return votes


def _read(voter: Any, said: Any, is_label: bool) -> Vote:
    if said is None or said != said:  # some ways to split leave rows out
        return NO_VOTE
    if is_label and not voter.number:
        return {"label": voter.labels.index(voter.says.get(said, voter.meant[said])), "probabilities": []}
    try:
        if voter.number:
            return _as_vote(voter, {"prediction": float(said)}, [])
        shares = [float(x) for x in said] if isinstance(said, (list, tuple)) else [1 - float(said), float(said)]
    except (TypeError, ValueError):
        shares = []
    if any(map(math.isnan, shares)):
        return NO_VOTE
    if voter.number or len(shares) != len(voter.labels) or min(shares) < 0 or abs(sum(shares) - 1) > 0.01:
        wanted = "a number" if voter.number else f"a class, or a probability for each of {voter.labels[:20]}"
        raise ValueError(f"held_out has {said!r:.60}. Each row needs {wanted}")
    return {"label": shares.index(max(shares)), "probabilities": shares}


def _is_same(given: Vote, own: Vote) -> bool:
    """Return whether two votes differ by no more than rounding."""
    if given is NO_VOTE or own is NO_VOTE:
        return True
    if "number" in given:
        return math.isclose(given["number"], own["number"], rel_tol=1e-4, abs_tol=1e-9)
    close = all(abs(a - b) < 0.001 for a, b in zip(given["probabilities"], own["probabilities"]))
    return close and bool(given["label"] == own["label"])
