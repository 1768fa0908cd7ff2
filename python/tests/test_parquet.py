"""pandas and Polars read the CLI's Parquet output with the values and types of its input."""

import decimal
import subprocess
from collections.abc import Callable

import numpy as np
import pandas as pd
from sklearn.linear_model import LogisticRegression

import caucus
from caucus._child import program


def test_output_keeps_the_input(share: Callable[..., caucus.Node]) -> None:
    import polars as pl

    count = 600
    random = np.random.default_rng(0)
    X = pd.DataFrame({"a": random.normal(size=count), "b": random.normal(size=count).astype("float32")})
    y = (X.a + X.b > 0).astype(int)
    model = LogisticRegression().fit(X, y)
    node = share(model, X, y)
    rows = X.assign(
        level=pd.Categorical(["high", None, "low"] * 200, ["low", "unused", "high"], ordered=True),
        small=pd.array([1, None] * 300, "Int8"),
        long_id=2**62 + np.arange(count),
        price=pd.Series([decimal.Decimal("-1.250"), None] * 300),
        time=pd.date_range("2024", periods=count, freq="1234ms", tz="Europe/Oslo"),
        waited=pd.to_timedelta(np.arange(count), "s"),
        tags=pd.Series([["x", "y"], [], None] * 200),
        city=pd.Series(["a/b", "New York", None] * 200),
    ).set_axis(pd.RangeIndex(7, 7 + count, name="id"))
    rows.to_parquet("rows.parquet", row_group_size=400)
    rows.reset_index().to_parquet("partitions", partition_cols=["city"])
    want = pd.read_parquet("rows.parquet")

    for source in "rows.parquet", "partitions":
        out = f"scored-{source}.parquet"
        subprocess.run([program(), "consensus", source, "--node", node.url, "--save", out], check=True)
        got = pd.read_parquet(out)
        if source == "partitions":
            got = got.set_index("id").sort_index()
        pd.testing.assert_frame_equal(got[want.columns], want)
        np.testing.assert_array_equal(got.prediction, model.predict(X), strict=True)
        assert pl.read_parquet(out, columns=list(want.columns)).schema == pl.read_parquet("rows.parquet").schema
