"""A fold's limit is CPU time, so a busy machine does not leave a small model unscored."""

import time
from collections.abc import Callable
from typing import Any

import pytest
from customers import own_score
from sklearn.linear_model import LogisticRegression
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import FunctionTransformer

import caucus

X = [[row] for row in range(100)]
Y = [int(row >= 50) for row in range(100)]
LIMIT = 0.5


@pytest.mark.parametrize("computes", [False, True])
def test_only_cpu_time_counts(
    share: Callable[..., caucus.Node], monkeypatch: pytest.MonkeyPatch, capsys: Any, computes: bool
) -> None:
    def step(rows: Any) -> Any:
        if len(rows) == 80:  # the training rows of a fold
            time.sleep(LIMIT + 0.2)
            while computes:
                pass
        return rows

    monkeypatch.setattr("caucus._held_out.FIRST_FOLD", LIMIT)
    monkeypatch.setattr("caucus._held_out.WALL_FACTOR", 200)
    model = make_pipeline(FunctionTransformer(step), LogisticRegression()).fit(X, Y)
    assert own_score(share(model, X, Y, held_out=None))["counted"] == (0 if computes else 100)
    assert ("one fold takes over 0.5 s of CPU time" in capsys.readouterr().out) == computes
