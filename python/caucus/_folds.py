"""Fits clones of a model, in a process of its own. There it can be stopped, and its warnings and output disturb nobody.

It reads from standard input, each with pickle: sys.path, then the model with X and y, then the folds. It writes None
when it has loaded them, then for each fold what the clone says, or a text if that fails.
"""

import copy
import os
import pickle
import sys
from typing import Any


def take(table: Any, places: list[int]) -> Any:
    """Return some rows of any kind of table."""
    if hasattr(table, "iloc"):
        return table.iloc[places]
    if isinstance(table, (list, tuple)):
        return [table[place] for place in places]
    return (table.tocsr() if hasattr(table, "tocsr") else table)[places]


def answer(fresh: Any, X: Any, y: Any, fold: list[int]) -> list[Any]:
    """Return the answers, the probabilities and the labels of a clone that has not seen the fold."""
    others = sorted(set(range(len(y))) - set(fold))
    model = copy.deepcopy(fresh)
    model.fit(take(X, others), take(y, others))
    asked = take(X, fold)
    shares = model.predict_proba(asked) if hasattr(model, "predict_proba") else None
    said = [model.predict(asked), shares, getattr(model, "classes_", [])]
    return [x.tolist() if hasattr(x, "tolist") else x for x in said]


def main() -> None:
    out = os.fdopen(os.dup(1), "wb", buffering=0)
    os.dup2(2, 1)  # models print what they like
    if hasattr(os, "nice"):
        os.nice(5)
    try:
        sys.path[:] = pickle.load(sys.stdin.buffer)
        (fresh, X, y), folds = pickle.load(sys.stdin.buffer), pickle.load(sys.stdin.buffer)
        pickle.dump(None, out)
        for fold in folds:
            pickle.dump(answer(fresh, X, y, fold), out)
    except Exception as e:  # models raise what they like
        pickle.dump(str(e).strip() or type(e).__name__, out)


if __name__ == "__main__":
    main()
