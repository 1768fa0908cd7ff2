"""No dropped column and no hidden row leaves a notebook. cmd/caucus/agent/policy_test.go has the other sources."""

import base64
import binascii
import contextlib
import json
import os
import pathlib
import re
import subprocess
import warnings
import zlib
from collections.abc import Callable
from typing import Any

import numpy
import pandas
import pytest
from sklearn.compose import make_column_transformer
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder
from sklearn.tree import DecisionTreeClassifier

import caucus
from caucus._child import program

Share = Callable[..., caucus.Node]
MARKER = "Quillfeather"
LENT = ["answers", "model"]


def patients() -> pandas.DataFrame:
    random = numpy.random.default_rng(1)
    table = pandas.DataFrame({"weight": random.normal(70, 9, 200).round(3), "pulse": random.normal(70, 9, 200).round()})
    table["hiv"] = [MARKER, "negative"] * 100
    table["ward"] = [f"marker-{i}-x" if i % 16 == 0 else "ABC"[i % 3] for i in range(200)]
    table["ill"] = numpy.where(table.weight + random.normal(0, 5, 200) > 70, "yes", "no")
    return table


def decoded(data: bytes) -> bytes:
    """Return data, followed by the content of all gzip streams and base64 texts in it, at any depth."""
    parts = []
    for start in re.finditer(b"\x1f\x8b\x08", data):
        with contextlib.suppress(zlib.error):
            parts.append(zlib.decompressobj(31).decompress(data[start.start():]))
    for text in re.findall(rb"[A-Za-z0-9+/]{40,}=*", data):
        with contextlib.suppress(binascii.Error):
            parts.append(base64.b64decode(text))
    return data + b"".join(map(decoded, parts))


def ways_out(share: Share, table: pandas.DataFrame, lent: str, **settings: Any) -> tuple[dict[str, bytes], str]:
    """Share a model of the table. Return the decoded bytes of each way out that is not refused, and the warnings."""
    X, y = table.drop(columns="ill"), table.ill
    plain = DecisionTreeClassifier(max_depth=2).fit(X[["weight"]], y)
    one_hot = OneHotEncoder(handle_unknown="ignore")
    encoder = make_column_transformer((one_hot, ["hiv", "ward"]), remainder="passthrough")
    pipeline = make_pipeline(encoder, DecisionTreeClassifier(max_depth=2)).fit(X, y)
    mate = share(plain, X[["weight"]], y, name="mate")
    settings.update(name="ana", join=mate.join_link)
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        if lent == "model":
            ana = share(pipeline, X, y, lend=True, **settings)
        else:
            ana = share(plain, X, y, prepare=lambda rows: rows[["weight"]], lend=X[:20], **settings)
    out = {}
    with contextlib.suppress(RuntimeError):
        ana.save("ana.caucus")
        out["save"] = pathlib.Path("ana.caucus").read_bytes()
    with contextlib.suppress(RuntimeError):
        out["pack"] = json.dumps(ana.ask("/pack")).encode()
    ana.close()
    mate.close()
    out["lend"] = b"\n".join(f.read_bytes() for f in pathlib.Path("state/nodes/mate").rglob("*") if f.is_file())
    return {way: decoded(data) for way, data in out.items()}, " ".join(str(w.message) for w in caught)


@pytest.mark.parametrize("lent", LENT)
def test_the_search_finds_a_column_that_is_not_dropped(share: Share, lent: str) -> None:
    out, _ = ways_out(share, patients(), lent)
    found = {way for way, data in out.items() if MARKER.encode() in data}
    assert found == ({"save", "lend", "pack"} if lent == "model" else {"save", "lend"})


@pytest.mark.parametrize("drop", ["hiv", ["HIV", "pulse"]])
@pytest.mark.parametrize("lent", LENT)
def test_a_dropped_column_takes_no_way_out(share: Share, lent: str, drop: Any) -> None:
    out, warned = ways_out(share, patients(), lent, drop=drop)
    assert [way for way, data in out.items() if MARKER.encode() in data] == []
    assert ("save" in out) == (lent == "answers")
    assert "dropped columns" in warned


def test_dropped_cells_change_neither_groups_nor_checksums(share: Share) -> None:
    def saved_card(table: pandas.DataFrame) -> Any:
        text = ways_out(share, table, "answers", drop="hiv,pulse")[0]["save"].decode(errors="replace")
        card = json.JSONDecoder().raw_decode(text.partition('"card":')[2])[0]
        return card["columns"], card["summary"], card["digest"]

    edited = patients().assign(hiv=["a", "b", "b", "c"] * 50, pulse=[1.0, 7.0] * 100)
    assert saved_card(patients()) == saved_card(edited)


@pytest.fixture
def handed_out(share: Share) -> pandas.DataFrame:
    """The rows that a node on this machine has handed out."""
    patients().to_csv("t.csv", index=False)
    command = [program(), "serve", "t.csv", "--label=ill", "--model=tree", "--hand-out", "--name=teacher"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as teacher:
        try:
            page = next(line for line in teacher.stdout if "/#password=" in line).split()[-1]
            return caucus.table(caucus.Node(*page.split("/#password=")).join_link)
        finally:
            teacher.terminate()


@pytest.mark.parametrize("lent", LENT)
def test_a_hidden_row_leaves_only_after_a_yes(share: Share, handed_out: pandas.DataFrame, lent: str) -> None:
    hidden = set(patients().ward) - set(handed_out.ward)

    def leaking(out: dict[str, bytes]) -> set[str]:
        return {way for way, data in out.items() if any(marker.encode() in data for marker in hidden)}

    out, _ = ways_out(share, handed_out, lent)
    assert "save" in out and not leaking(out)
    out, warned = ways_out(share, patients(), lent)
    assert "save" not in out and not leaking(out)
    assert "60 rows matching the hidden test" in warned, warned
    out, _ = ways_out(share, patients(), lent, yes=re.search(r'yes="?(\w+)', warned)[1])
    assert "save" in out
    assert leaking(out) == ({"save", "lend", "pack"} if lent == "model" else set())


ENCODINGS = {
    "one-hot": pandas.get_dummies,
    "float32": lambda X: X[["weight", "pulse"]].astype("float32"),
    "array": lambda X: pandas.get_dummies(X, drop_first=True).to_numpy("float32"),
}


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("encoding", ENCODINGS)
def test_hidden_rows_are_found_after_encoding(share: Share, handed_out: pandas.DataFrame, encoding: str) -> None:
    def save(table: pandas.DataFrame) -> None:
        X = ENCODINGS[encoding](table.drop(columns="ill"))
        with share(DecisionTreeClassifier(max_depth=2).fit(X, table.ill), X, table.ill, lend=X[:20]) as node:
            node.save("ana.caucus")

    save(handed_out)
    with pytest.raises(RuntimeError, match="hidden test"):
        save(patients().sample(frac=0.8, random_state=1))


def test_scaled_rows_could_not_be_checked(share: Share, handed_out: pandas.DataFrame) -> None:
    X = patients()[["weight", "pulse"]].to_numpy() / 7.3
    y = patients().ill.to_numpy()  # an unnamed target may be that of the test
    with pytest.warns(UserWarning, match="could not be checked against the hidden test of your node teacher"):
        node = share(DecisionTreeClassifier(max_depth=2).fit(X, y), X, y, lend=X[:20])
    with pytest.warns(UserWarning, match="could not be checked"):
        node.save("ana.caucus")


def test_an_export_does_not_lose_a_file_that_a_notebook_uses(share: Share) -> None:
    table = patients()[["weight", "ill"]]
    table.to_csv("t.csv", index=False)
    export = [program(), "export", "t.csv", "--model=tree", "--save=bo.caucus"]
    teammate = {**os.environ, "CAUCUS_STATE_DIR": os.path.abspath("teammate")}
    subprocess.run(export, check=True, capture_output=True, env=teammate)
    X = table[["weight"]]
    share(DecisionTreeClassifier(max_depth=2).fit(X, table.ill), X, table.ill, name="ana", with_="bo.caucus")
    before = pathlib.Path("bo.caucus").read_bytes()
    refused = subprocess.run([*export, "--name=ana"], capture_output=True, text=True)
    assert "is an input of your node ana" in refused.stderr
    assert "kept as bo.caucus.old" in subprocess.run(export, capture_output=True, text=True, check=True).stderr
    assert pathlib.Path("bo.caucus.old").read_bytes() == before


def test_dropped_categories_do_not_leave_as_feature_names(share: Share) -> None:
    X, y = pandas.get_dummies(patients()[["weight", "hiv"]]), patients().ill
    with pytest.warns(UserWarning, match="dropped column"):
        node = share(DecisionTreeClassifier(max_depth=2).fit(X, y), X, y, lend=X[:20], drop="hiv")
    with pytest.raises(RuntimeError, match="reveal categories"):
        node.save("ana.caucus")


def test_a_centroid_counts_the_visits_of_a_patient_once(share: Share) -> None:
    X = pandas.DataFrame([{"patient": p, "age": 30 + p * 7 % 16, "day": day} for p in range(16) for day in range(12)])
    y = (X.patient % 2).rename("ill")
    with pytest.warns(UserWarning, match="a centroid needs 20 persons, so your table has only 0"):
        share(DecisionTreeClassifier().fit(X, y), X, y, groups=20)
