"""With send_rows, a notebook scores its teammates on its own rows, and they see only the features of those."""

from collections.abc import Callable
from typing import Any

import numpy
import pandas
import pytest
from sklearn.linear_model import LinearRegression, LogisticRegression

import caucus
from caucus._scoreboard import Scoreboard

Share = Callable[..., caucus.Node]
Output = pytest.CaptureFixture[str]

CONSENT = "Present and later members see the features"
ADVICE = "node.set(send_rows=True)"


def site(seed: int, is_number: bool = True) -> tuple[Any, Any, Any]:
    """Return a model with its X and y. Each seed has other rows, of 40 other patients."""
    random = numpy.random.default_rng(seed)
    X = pandas.DataFrame(random.normal(size=(120, 2)).round(4), columns=["a", "b"])
    X["patient"] = 100 * seed + numpy.arange(120) % 40
    X["visit"] = 200 * seed + random.permutation(120)
    dose = 3 * X.a + X.b + random.normal(size=120)
    y = (dose if is_number else dose > 0).rename("outcome")
    return (LinearRegression() if is_number else LogisticRegression(max_iter=5000)).fit(X, y), X, y


class Recorder:
    """A teammate whose function keeps the rows that it gets."""

    def __init__(self, share: Share, name: str, join: str | None = None) -> None:
        self.tables: list[Any] = []
        _, X, y = site(2)
        self.node = share(self.predict, X, y, name=name, join=join, person="none")  # else its node blanks the ids

    def predict(self, rows: Any) -> Any:
        self.tables.append(rows.copy())
        return 3 * rows.a + rows.b

    def rows_of(self, X: Any) -> Any:
        """Return the received rows that are rows of X."""
        return pandas.concat(self.tables).merge(X[["a", "b"]])


def scored(node: caucus.Node) -> set[str]:
    return {member["name"] for member in node.evaluate()["members"] if member["counted"]}


@pytest.mark.filterwarnings(f"error:{CONSENT}")
@pytest.mark.parametrize("is_number", [False, True], ids=["classification", "regression"])
def test_the_advice_scores_teammates_and_adds_the_gains(share: Share, capsys: Output, is_number: bool) -> None:
    ana = share(*site(1, is_number), name="ana", held_out=None)
    bo = share(*site(2, is_number), name="bo", held_out=None, join=ana.join_link)
    before = ana.evaluate()
    assert str(before).count(ADVICE) == 1 and "X_new" not in str(before)
    assert before.gains_frame().empty and "as it reports" not in str(before)
    worth = ana.worth
    assert all(text.endswith(ADVICE) for text in (worth["text"], worth["advice"], worth["fix"]["text"]))
    assert CONSENT not in capsys.readouterr().out

    assert ana.set(send_rows=True)["send_rows"]
    assert capsys.readouterr().out.count(CONSENT) == 1
    assert scored(ana) == {"ana", "bo"} and ADVICE not in str(ana.evaluate())

    result = bo.evaluate()
    gains = result.gains_frame()
    assert gains.rows.to_dict() == {"ana": 120, "bo": 0}
    assert gains.alone["ana"] == pytest.approx(ana.worth["alone"], rel=0.05)
    assert gains.loc["bo", ["alone", "together", "verdict"]].isna().all()
    headings, first, second = (line.split() for line in str(result).splitlines()[-3:])
    assert ("RMSE" if is_number else "AUC") in headings
    assert first[:2] == ["ana", "120"] and second == "bo - - - does not report".split()
    assert "<td>does not report</td>" in result._repr_html_().split("<table>")[2]


def test_send_rows_lasts_one_call(share: Share, capsys: Output) -> None:
    model, X, y = site(1)
    bo = Recorder(share, "bo")
    ana = share(model, X, y, name="ana", held_out=None, send_rows=True, join=bo.node.join_link)
    assert capsys.readouterr().out.count(CONSENT) == 1
    assert scored(ana) == {"ana", "bo"} and len(bo.rows_of(X)) >= len(X)

    bo.tables.clear()
    ana = share(model, X, y, name="ana", held_out=None)
    cy = Recorder(share, "cy", ana.join_link)
    assert scored(ana) == {"ana"}
    assert cy.rows_of(X).empty and (not bo.tables or bo.rows_of(X).empty)
    assert CONSENT not in capsys.readouterr().out


@pytest.mark.parametrize("person", ["name", "column", "floats"])
def test_teammates_get_no_id_and_no_person(share: Share, person: str) -> None:
    model, X, y = site(1)
    persons = {"name": "patient", "column": X.patient, "floats": X.patient.to_numpy(float)}[person]
    bo = Recorder(share, "bo")
    ana = share(model, X, y, name="ana", held_out=None, id="visit", person=persons, join=bo.node.join_link)
    ana.set(send_rows=True)
    assert scored(ana) == {"ana", "bo"}
    received = bo.rows_of(X)
    assert len(received) >= len(X) and list(received) == list(X)
    assert not received.patient.isin(X.patient).any()
    assert not received.visit.isin(X.visit).any()


def test_no_rows_are_sent_if_the_saved_persons_are_unknown(share: Share) -> None:
    model, X, y = site(1)
    share(model, X, y, name="ana", person=X.patient)
    with pytest.raises(RuntimeError, match="cannot be sent: an earlier call had person="):
        share(model, X, y, name="ana", held_out=None, send_rows=True)


def test_a_shifted_large_table_sends_more_rows_only_after_a_yes(
    share: Share, capsys: Output, monkeypatch: pytest.MonkeyPatch
) -> None:
    random = numpy.random.default_rng(1)
    X = pandas.DataFrame(random.normal(size=(110_000, 2)).round(6), columns=["a", "b"])
    y = (3 * X.a + X.b + random.normal(size=len(X))).rename("outcome")
    model = LinearRegression().fit(X, y)
    bo = Recorder(share, "bo")

    def received() -> int:
        return len(bo.rows_of(X).drop_duplicates(["a", "b"]))

    ana = share(model, X, y, name="ana", held_out=None, send_rows=True, join=bo.node.join_link)
    assert "These columns leave: a, b." in capsys.readouterr().out
    assert scored(ana) == {"ana", "bo"} and received() == 1000

    with pytest.warns(UserWarning, match="no rows are sent: up to 1,000 rows have left"):
        ana = share(model, X.iloc[1:], y.iloc[1:], name="ana", held_out=None, send_rows=True)
    with pytest.raises(RuntimeError, match="1,000 rows have left(.|\n)*Nothing has changed"):
        ana.set(send_rows=True)
    monkeypatch.setattr("sys.stdin.isatty", lambda: True)
    monkeypatch.setattr("builtins.input", lambda question: "no")
    with pytest.raises(RuntimeError, match="nothing has changed"):
        ana.set(send_rows=True)
    assert scored(ana) == {"ana"} and received() == 1000

    monkeypatch.setattr("builtins.input", lambda question: "yes")
    ana.set(send_rows=True)
    assert scored(ana) == {"ana", "bo"} and received() == 2000


def test_a_name_in_the_gains_stays_text() -> None:
    name = "<b>\x1b[2J"
    gains = [["MEMBER", ""], [name, "better"]]
    result = Scoreboard(members=[], verdict="", cells={"gains": gains})
    assert "\x1b" not in str(result) and "<b>" in str(result)
    assert "<b>" not in result._repr_html_() and "&lt;b&gt;" in result._repr_html_()
