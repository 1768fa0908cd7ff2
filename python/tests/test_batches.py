"""All batches of a table are predicted by the same models."""

from typing import Any

import numpy as np
import pytest
from customers import NUMBERS, PRICE, X
from sklearn.linear_model import LinearRegression
from sklearn.tree import DecisionTreeRegressor

import caucus
from caucus._inputs import LARGE_BATCH_ROWS


def test_a_member_that_changes_its_model_has_no_vote_on_the_rest(share: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    features = X[NUMBERS].fillna(0)
    linear = LinearRegression().fit(features, PRICE)
    ana = share(linear, features, PRICE, name="ana")
    bo = share(DecisionTreeRegressor(max_depth=4).fit(features, PRICE), features, PRICE, name="bo", join=ana.join_link)
    team = caucus.Regressor(ana, weights={"ana": 1, "bo": 1})
    send, batches = type(ana)._ask_columnar, []

    def replace_bo_after_first_batch(*args: Any) -> Any:
        if len(batches) == 1:
            bo.close()
            stump = DecisionTreeRegressor(max_depth=1).fit(features[:50], PRICE[:50])
            share(stump, features[:50], PRICE[:50], name="bo", join=ana.join_link)
        batches.append(send(*args))
        return batches[-1]

    monkeypatch.setattr(type(ana), "_ask_columnar", replace_bo_after_first_batch)
    rows = features.sample(LARGE_BATCH_ROWS + 100, replace=True, random_state=0)
    with pytest.warns(UserWarning, match="bo.*changed its model since the first rows"):
        predicted = team.predict(rows)
    alone = linear.predict(rows)
    assert not np.allclose(predicted[:100], alone[:100], rtol=1e-3)
    np.testing.assert_allclose(predicted[-100:], alone[-100:], rtol=1e-3)
