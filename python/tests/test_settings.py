"""A node remembers its owner's restrictions, whichever front end starts it."""

import json
import subprocess
import urllib.request
from collections.abc import Callable
from typing import Any

import numpy
import pandas
import pytest
from sklearn.linear_model import LogisticRegression
from sklearn.tree import DecisionTreeClassifier

import caucus
from caucus._child import program

Share = Callable[..., caucus.Node]
Output = pytest.CaptureFixture[str]

X = pandas.DataFrame(numpy.random.default_rng(0).normal(size=(600, 3)), columns=["a", "b", "c"])
y = (X.a + X.b > 0).rename("ill")
LINEAR, TREE = LogisticRegression().fit(X, y), DecisionTreeClassifier(max_depth=3).fit(X, y)


def has(node: caucus.Node, **expected: Any) -> bool:
    return {key: value for key, value in node.set().items() if key in expected} == expected


def serve(*flags: str) -> dict[str, Any]:
    """Run caucus serve for a moment, and return its settings."""
    with subprocess.Popen([program(), "serve", *flags], stdout=subprocess.PIPE, text=True) as process:
        try:
            return caucus.Node(next(line for line in process.stdout if "Page: " in line).split()[-1]).set()
        finally:
            process.terminate()


def test_only_restrictions_outlast_a_call(share: Share, capsys: Output) -> None:
    share(LINEAR, X, y, name="a", members_only=True, groups=9, drop=["x", "y, z"], trust=["bo"], for_="me")
    node = share(TREE, X, y, name="a")
    assert has(node, members_only=True, groups=9, drop=["x", "y, z"], trust=[], for_="")
    assert "To undo: node.set(drop=[], groups=5, members_only=False)" in capsys.readouterr().out
    node.set(drop=[], groups=5, members_only=False)
    assert has(share(TREE, X, y, name="a"), members_only=False, groups=5, drop=[])


def test_share_adds_to_the_drop_list_and_set_replaces_it(share: Share) -> None:
    share(LINEAR, X, y, name="a", drop=["c"])
    node = share(LINEAR, X, y, name="a", drop=["b"])
    assert has(node, drop=["b", "c"])
    with pytest.warns(UserWarning, match="c is no longer dropped"):
        node.set(drop=["b"])
    assert has(share(LINEAR, X, y, name="a", drop=[]), drop=[])


@pytest.mark.parametrize("rename", [{}, {"name": "dee"}])
def test_restrictions_follow_the_name_that_teammates_see(share: Share, rename: dict[str, str]) -> None:
    with share(LINEAR, X, y, members_only=True, groups=9) as node:
        name = node.set(**rename)["name"]
    assert has(share(TREE, X, y, name=name), members_only=True, groups=9)


def test_a_second_kernel_has_the_restrictions_of_the_first(share: Share) -> None:
    with subprocess.Popen([program(), "serve", "--name=a", "--here"], stdout=subprocess.PIPE, text=True) as first:
        try:
            next(line for line in first.stdout if "Page: " in line)
            with pytest.warns(UserWarning, match="a still runs"), share(LINEAR, X, y, name="a") as second:
                assert has(second, name="a-2", here=True)
            assert has(share(LINEAR, X, y, name="a-2"), here=True)
        finally:
            first.terminate()


def test_a_lender_is_told_that_nobody_has_the_new_model(share: Share, capsys: Output) -> None:
    with share(LINEAR, X, y, name="ana") as ana:
        share(LINEAR, X, y, name="bo", lend=True, join=ana.join_link)
    assert "No online teammate" not in capsys.readouterr().out
    share(TREE, X, y, name="bo", lend=True)
    assert "No online teammate has stored this model" in capsys.readouterr().out


def test_serve_and_share_have_the_same_restrictions(share: Share) -> None:
    serve("--name=a", "--here", "--model=tree", "--lend", "--trust=bo")
    with share(LINEAR, X, y, name="a", members_only=True) as node:
        assert has(node, here=True, lend=False, trust=[])
    share(LINEAR, X, y, name="later", groups=0).close()
    again = serve()
    assert (again["name"], again["members_only"], again["lend"], again["trust"]) == ("a", True, True, ["bo"])


def test_an_invitation_only_tightens(share: Share, capsys: Output) -> None:
    link = share(LINEAR, X, y, name="ana").join_link
    line = f'caucus serve --data YOUR.csv --lend --drop +x --groups 0 --here --members-only --join "{link}"'
    share(TREE, X, y, name="bo", join=line)
    said = capsys.readouterr().out
    assert "bo is in a team with ana." in said and "To replace ana, use name='ana'" in said
    assert has(share(TREE, X, y, name="bo"), drop=["x"], groups=0, here=True, members_only=True, lend=False)


def test_set_keeps_the_votes_and_saves_the_weighting(share: Share) -> None:
    node = share(LINEAR, X, y, name="a", lend=X[:50] + 1, held_out=None)
    before = node.evaluate().to_frame()["accuracy"]["a"]
    node.set(weights={"a": 2}, trust=["bo"], groups=numpy.int64(8))
    assert node.evaluate().to_frame()["accuracy"]["a"] == before
    assert node.members[0]["lent_answers"] == 50
    with pytest.warns(UserWarning, match="allow_guessing"):
        node.set(here=True)
    assert "lent_answers" not in node.members[0]
    assert has(share(TREE, X, y, name="a", weights={}), weights={})
    node = share(TREE, X, y, name="a")
    assert has(node, weights={"a": 2}, trust=["bo"])
    with pytest.raises(RuntimeError, match="lend cannot change"):
        node.set(lend=True)
    with pytest.raises(TypeError, match="cannot change model"):
        node.set(model="tree")


def test_omitted_persons_stop_the_centroids(share: Share) -> None:
    share(LINEAR, X, y, name="a", person=numpy.arange(100).repeat(6))
    with pytest.warns(UserWarning, match='no centroids leave.*person=""'):
        share(TREE, X, y, name="a")
    assert has(share(TREE, X, y, name="a", person=""), person="")


def test_a_category_of_one_person_is_not_listed(share: Share) -> None:
    table = X.assign(ward=["isolation"] * 6 + ["north"] * 594)
    node = share(lambda rows: rows.a > 0, table, y, name="a", person=numpy.arange(100).repeat(6))
    with urllib.request.urlopen(node.url + "/card") as reply:
        assert json.load(reply)["columns"][3]["values"] == ["north"]


def test_a_resumed_node_shows_its_current_model(share: Share) -> None:
    first = share(LINEAR, X, y)
    key = first.members[0]["id"]
    second = share(TREE, X, y, name="LogisticRegression")
    assert second.name == first.name.replace("LogisticRegression", "DecisionTreeClassifier")
    assert second.members[0]["id"] == key


def test_a_list_arrives_as_a_list(share: Share) -> None:
    node = share(LINEAR, X, y, allow_origin=["https://a.example", "https://b.example"])
    request = urllib.request.Request(node.url + "/card", headers={"Origin": "https://b.example"})
    with urllib.request.urlopen(request) as reply:
        assert reply.headers["Access-Control-Allow-Origin"] == "https://b.example"


def test_a_kept_drop_cannot_find_its_column_in_an_array(share: Share) -> None:
    share(LINEAR, X, y, name="a", drop=["c"])
    with pytest.warns(UserWarning, match="X has no column names, so c may be"):
        share(LogisticRegression().fit(X.values, y), X.values, y, name="a")


def test_set_refuses_a_misspelled_drop(share: Share) -> None:
    table = X.assign(illness=X.c > 0)
    node = share(lambda rows: rows.a > 0, table, y, name="a")
    with pytest.raises(RuntimeError, match='"ilness".*did you mean "illness"'):
        node.set(drop="ilness")
    assert has(node, drop=[])


@pytest.mark.parametrize("column", ["phone", "wage", "diagnosis2", "weight"])
def test_set_warns_of_a_drop_that_is_no_feature(share: Share, column: str) -> None:
    table = X.assign(age=X.a + 1, diagnosis1=X.b + 1, height=X.c + 1)
    node = share(lambda rows: rows.a > 0, table, y, name="a")
    with pytest.warns(UserWarning, match=f"no feature {column} to drop"):
        node.set(drop=column)
    assert has(node, drop=[column])


@pytest.mark.parametrize("target", [y, None], ids=["with y", "without y"])
def test_share_warns_of_a_misspelled_drop(share: Share, target: Any) -> None:
    table = X.assign(illness=X.c > 0)
    with pytest.warns(UserWarning, match="no feature ilness to drop") as warned:
        share(lambda rows: rows.a > 0, table, target, labels=["False", "True"], drop="ilness", lend=table[:20])
    assert sum("no feature" in str(warning.message) for warning in warned) == 1


@pytest.mark.parametrize("drop", ["C", "town", "x,y", "case"], ids=["case", "one-hot", "comma", "person"])
def test_a_drop_that_applies_is_not_called_missing(share: Share, drop: str, recwarn: pytest.WarningsRecorder) -> None:
    table = X.assign(**{"town_Oslo": X.a > 1, "town_Rome": X.a < -1, "x,y": X.b * 2})
    model = LogisticRegression().fit(table, y)
    share(model, table.assign(case=numpy.arange(100).repeat(6)), y, person="case", drop=drop)
    assert [warning for warning in recwarn if "no feature" in str(warning.message)] == []


def test_a_new_node_warns_once_of_what_another_drops(share: Share, recwarn: pytest.WarningsRecorder) -> None:
    share(LINEAR, X, y, drop="c").close()
    with pytest.warns(UserWarning, match=r'another node of yours drops c.*node.set\(drop=\["c"\]\)'):
        share(TREE, X, y).close()
    recwarn.clear()
    share(TREE, X, y)
    assert [warning for warning in recwarn if "another node" in str(warning.message)] == []
