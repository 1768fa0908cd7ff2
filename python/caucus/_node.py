"""Runs nodes, and asks them."""

import base64
import contextlib
import http.server
import json
import os
import re
import socketserver
import threading
import urllib.error
import urllib.parse
import urllib.request
import warnings
from html import escape
from typing import Any

from ._advice import forget, in_python
from ._child import Child
from ._copies import LentRows, await_copies, is_table, paths_of, save, tell_holders, with_flag
from ._held_out import HeldOut
from ._ids import training_ids, without_unused_id
from ._lend import CHOOSE, NotLentError
from ._model import Model
from ._pictures import PictureModel, are_pictures
from ._rare import facts_if_missed
from ._scoreboard import Scoreboard, question_of
from ._thread import copy_settings, doubt_in_thread

LOCAL = ("http://localhost:", "http://127.0.0.1:")  # no proxy can reach these
# Uses no proxy. It is built once, since each new opener loads all TLS root certificates.
_DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
shared = []  # the nodes of this notebook, the last one last


def share(
    model, X=None, y=None, *, prepare=None, join=None, name=None, columns=None, labels=None, test=None, lend=False,
    here: bool | None = None, members_only: bool | None = None, held_out: Any = None, with_: Any = None,
    id: str | None = None, **settings,
):
    """Let a fitted model vote from now on, until the notebook ends.

    model: anything with predict, or a function that takes rows and returns labels or probabilities
    X, y: what it was fitted on. The rows stay here; the team sees what columns and labels there are, and
        the means of groups of rows, so that the model counts where it knows most (groups=0: no groups)
        For pictures, model takes one PIL image, and X is a folder with one folder for each label, or is left out
    prepare: the function that makes the model's columns of a DataFrame like X. Then X has the raw rows, as in
        train.csv, and the team asks with such rows
    join: the link of a teammate, or the line that it stands in. Without it, the node goes back to its team of
        last time. The first time, a new team begins
    name: what the others call this node; by default you and the kind of model, such as ana-SVC
    columns, labels: their names, if X and y don't have them
    test: (X_test, y_test), to show the others how often the model is right
    held_out: out-of-fold predictions for X, so that the model can be measured on its own rows: labels, numbers or
        probabilities, which a DataFrame may have in any order. By default, clones are fitted in the background if the
        model is from scikit-learn, XGBoost, LightGBM or CatBoost. With True, any model is cloned. With False, none is
    lend: leave a copy of the model with each teammate. It votes while this notebook is closed. This needs the
        package skl2onnx, but not for XGBoost. Or give rows like X, such as lend=test: then teammates get only the
        answers to these rows, which works with any model. With here or members_only, add allow_guessing=True
    id: the column or index of X that identifies a row, such as id="Id". Among members that set it, lent answers and
        out-of-fold predictions are matched by id, so each may parse, fill, sort or drop rows in their own way.
        Whoever guesses an id can read your prediction for it. With here or members_only, add allow_guessing=True
    with_: files of teammates, from node.save or "caucus export". Each model in them votes as a member
    here: let no question and no labelled row leave this machine. The model still votes for others
    members_only: answer nobody without a password, also at the nodes of teammates
    settings: other options of "caucus serve", such as public_url="https://...". Words of Python end in _:
        for_="me" or "anyone" says whose rows this node is asked about, as_="number" or "labels" what y is
    """
    if isinstance(lend, (str, os.PathLike)) and os.path.splitext(lend)[1]:
        raise ValueError(f'lend takes the rows, and not the name of their file: lend=pandas.read_csv("{lend}")')
    if are_pictures(X) and is_table(lend):
        raise ValueError("answers can be lent for the rows of a table, but not for pictures")
    ids = None if id is None else training_ids(X, y, id)
    if id is not None and prepare is None:
        X = without_unused_id(model, X, id)
    if are_pictures(X):
        voter = PictureModel(model, X, labels, y=y, columns=columns, test=test, prepare=prepare)
        settings["data"] = X
    else:
        voter = Model(model, X, y, columns, labels, test, settings.pop("as_", None), prepare, ids)
    voter.card["facts"] = facts_if_missed(voter)
    apply_settings = copy_settings()
    voter.doubt = doubt_in_thread(voter, apply_settings) or voter.doubt
    folds = HeldOut(voter, X, y, held_out)
    copy, not_lent = b"", ""
    lent_rows = LentRows(lend, X, voter.card, id) if is_table(lend) else None
    if not lent_rows and lend:
        try:
            copy = voter.make_copy()
        except NotLentError as e:
            not_lent = str(e)
    unnamed, name = not name, name or voter.card["kind"]
    for old in [node for node in shared if node._folder == name]:
        old.close()  # the cell ran again
    server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), _Handler)
    server.daemon_threads, server.model, server.lock = True, voter, threading.Lock()
    server.folds, server.apply_settings = folds, apply_settings
    threading.Thread(target=server.serve_forever, daemon=True).start()
    settings.update(upstream=f"http://127.0.0.1:{server.server_address[1]}", join=join, name=name)
    sent = {"rows": voter.sample, "answers": voter.sample_answers, "ids": ids and voter.sample_ids}
    sent["copy"] = base64.b64encode(copy).decode()
    settings.update(here=here, members_only=members_only, id=id)
    with_ = paths_of(with_)
    settings.update(with_=with_flag(with_), child_lent_rows=lent_rows and lent_rows.count)
    flags = [f"--{key.rstrip('_').replace('_', '-')}={value}" for key, value in settings.items() if value is not None]
    flags += [f"--child-{what}" for what, line in sent.items() if line]
    child = Child(flags + ["--child-unnamed"] * unnamed + ["--child-held-out"] * bool(folds))
    node = Node("", "", name, voter.values, child, server)
    shared.append(node)
    try:
        started = child.started(*filter(None, sent.values()), more=lent_rows.parts() if lent_rows else ())
    except BaseException:
        node.close()
        raise
    node.url, _, node.password = started["page"].partition("/#password=")
    node.name, node._unnamed = started["name"], unnamed
    node._inputs = with_
    if folds:
        folds.start(child.send, started.get("units"))
    _tell(node, voter, started, bool(lent_rows), not_lent)
    lends_answers = bool(lent_rows) and "in_copy" in started
    holders = await_copies(node, with_votes=lends_answers)
    if lends_answers:
        tell_holders(holders)
    return node


def _tell(node: "Node", voter: Model, started: dict[str, Any], answers: bool, not_lent: str) -> None:
    """Say how the start went. People publish notebooks, so this shows no link."""
    renamed = node.ask("/card")["columns"][0]["name"] != voter.card["columns"][0]["name"]
    for note in map(in_python, started["notes"] or []):
        if renamed and note.startswith(node.name + ":"):
            print(note)  # that it got names from its team is no fault
        else:
            warnings.warn(note, stacklevel=3)
    if voter.doubt:
        warnings.warn(voter.doubt, stacklevel=3)
    if voter.card["facts"]:
        print('It finds {found} of {rows} rare cases ("{label}") in its rows.'.format(**voter.card["facts"]["rare"]))
    if "left_behind" in started:
        names = " or ".join(f'name="{name}"' for name in started["left_behind"][:5])
        print(f"A new node begins, with a new team. To go back to your teammates with this model, add {names}.")
    print("The page of your team: node.page (if you wrote node=caucus.share(...))")
    print("Teammates join with:   caucus.share(model, X, y, join=LINK), where LINK is your node.join_link")
    print("Both links let people in. Keep them out of a notebook that you publish.")
    print("To see how good it is: node.evaluate()")
    print(f"To see what leaves this machine: !caucus privacy --node {node.url}")
    if "rare_labels" in started:
        print(started["rare_labels"])
    if "not_lent" in started:
        not_lent = in_python(started["not_lent"])
        not_lent += "" if answers or started.get("by_policy") else f". {CHOOSE}"
    if not_lent:
        node._not_lent = not_lent
        warnings.warn(f"The model votes, but it is not lent: {not_lent}", stacklevel=3)
    elif "in_copy" in started:
        what = "your answers" if answers else "the model"
        print(f"Your teammates get a copy of {what}. It votes while you are away. They may keep it.")
        print(started["in_copy"])


class _Handler(http.server.BaseHTTPRequestHandler):
    """Answers the node: GET /card and POST /predict."""

    def do_POST(self):
        question = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "null")
        self.server.apply_settings()  # each question has a new thread
        with self.server.lock:  # not every model can answer two questions at once
            model = self.server.model
            answer = {"predictions": model.predict(question["instances"])} if question else model.card
        with contextlib.suppress(ConnectionError):  # the node no longer waits, which needs no traceback in the notebook
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps(answer).encode())

    do_GET = do_POST
    log_message = lambda *args: None  # else each question prints a line into the notebook


class Node(contextlib.AbstractContextManager):
    """A running node. caucus.share starts one."""

    def __init__(self, url, password="", name="", labels={}, child=None, server=None):
        self.url, self.password, self.name, self.labels = url.rstrip("/"), password, name, labels
        self._child, self._server, self._folder, self._unnamed = child, server, name, False
        self._inputs: list[str] = []
        self._not_lent = ""

    def __reduce__(self):  # a copy asks the same node, but cannot close it
        return Node, (self.url, self.password, self.name, self.labels)

    @property
    def join_link(self):
        """What teammates give to share as join."""
        return self.ask("/members")["join_link"]

    @property
    def page(self) -> str:
        """The link to the page of this node, with its password."""
        return f"{self.url}/#password={self.password}"

    @property
    def worth(self) -> dict[str, Any]:
        """What the team is worth on the rows of this node. "text" says it in words."""
        too_old = {"state": "not measured", "text": "This node is too old to measure its team: update caucus there."}
        worth = self.ask("/weights").get("worth", too_old)
        return {**worth, "text": in_python(worth["text"])}

    @property
    def members(self):
        """Who is in the team."""
        return Members(self.ask("/members")["members"])

    def evaluate(self, X: Any = None, y: Any = None, *, for_: str | None = None) -> Scoreboard:
        """Return how good each member is, and all together. A notebook shows it as a table.

        Without X and y, it takes the rows that this node has, and none leaves. Else the rows of X go to the members.
        If a teammate keeps a test, it shows the board of that, which is also in ["board"].
        """
        question = None if X is None and y is None else question_of(X, y, self.ask("/card"))
        return Scoreboard(self.ask("/evaluate?" + urllib.parse.urlencode({"for": for_ or ""}), question))

    def save(self, file: Any) -> None:
        """Write what this node lends to a file, such as "bo.caucus". Teammates give it to share as with_."""
        save(self, file, self._unnamed, self._not_lent, self._inputs)

    def close(self):
        """Leave the team."""
        if self in shared:
            shared.remove(self)
            forget(self.url)
            self._server.folds.close()
            self._child.close()
            self._server.shutdown()
            self._server.server_close()

    def ask(self, path, question=None):
        """Send a question to the node, and return its answer."""
        headers = {"Authorization": "Bearer " + self.password, "ngrok-skip-browser-warning": "1"}
        request = urllib.request.Request(self.url + path, question and json.dumps(question).encode(), headers)
        opener = _DIRECT if self.url.startswith(LOCAL) else urllib.request.build_opener()
        try:
            with opener.open(request, timeout=_socket_timeout(question)) as reply:
                return json.load(reply)
        except urllib.error.HTTPError as e:
            text = e.read().decode(errors="replace")
            text = json.loads(text)["error"] if text.startswith("{") else f"{self.url} is not a node: {e}"
            raise RuntimeError(in_python(text)) from None
        except OSError as e:
            raise RuntimeError(f"no node answers at {self.url}: {e}") from None

    def __exit__(self, *problem):
        self.close()

    def __repr__(self):
        return f"<caucus node {self.name} at {self.url}>"

    def _repr_html_(self):
        try:
            return escape(repr(self)) + self.members._repr_html_() + escape(self.worth["text"])
        except RuntimeError as e:
            is_closed = self._child and self not in shared
            return escape(f"{self!r} is closed." if is_closed else f"{self!r}: {e}")


def _socket_timeout(question: Any) -> float | None:
    """Return how many seconds a reply may take: those that the node waits for votes, and two minutes."""
    options = question if isinstance(question, dict) else {}
    if options.get("patient"):
        return None
    seconds = re.fullmatch(r"(\d+\.?\d*)s", str(options.get("timeout")))
    return 120 + (float(seconds[1]) if seconds else 0)


class Members(list):
    """One dict for each member. A notebook shows a table."""

    def _repr_html_(self):
        rows = [["name", "model", "accuracy", "state", ""]]
        for m in self:
            accuracy = f"{m['accuracy']:.0%}" if "accuracy" in m else ""
            if "accuracy_range" in m:
                accuracy += ", likely {:.0%} to {:.0%}".format(*m["accuracy_range"])
            state = "from a file" if m.get("from_file") else "down" if m.get("down") else m["state"]
            if "lent_answers" in m:
                state += f", has lent {m['lent_answers']:,} of its answers"
            rows.append([m["name"], m["model"], accuracy, state, in_python(m.get("reason", ""))])
        return "<table><tr>" + "<tr>".join("".join(f"<td>{escape(x)}" for x in row) for row in rows) + "</table>"
