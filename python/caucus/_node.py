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
from ._drift import check_prepare
from ._held_out import HeldOut
from ._ids import training_ids, without_unused_id
from ._lend import CHOOSE, NotLentError
from ._model import Model
from ._pictures import PictureModel, are_pictures
from ._rare import facts_if_missed
from ._scoreboard import Scoreboard, question_of
from ._secrets import Secret, is_pickling_for_worker, look_up, withhold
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
    """Serve a fitted model as a member of a team, until the node is closed or Python exits.

    Parameters
    ----------
    model : estimator or callable
        Anything with `predict`, or a function from rows to predictions or probabilities.
        For images, a function that takes one PIL image.
    X : DataFrame, array, sparse matrix, list or path, optional
        The training rows. They stay on this machine. Teammates get the model card (features, ranges and classes)
        and centroids of groups of rows; `groups=0` sends no centroids.
        For images, a folder with one subfolder per class, or None.
    y : array-like, optional
        The training targets.
    prepare : callable, optional
        Computes the model's features from a DataFrame like `X`. Then `X` and all requests have the raw columns.
    join : str, optional
        A teammate's join link, or the line that contains it. By default the node rejoins its last team,
        or starts a new one.
    name : str, optional
        The member's name. By default your user name and the model type, such as `ana-SVC`.
    columns : list of str, optional
        Feature names, if `X` has none.
    labels : list of str, optional
        Class names, if `y` has only codes.
    test : tuple (X_test, y_test), optional
        Held-out rows for the score on the model card.
    lend : bool or DataFrame, default=False
        True gives teammates a copy of the model, which votes while this node is offline. That needs `skl2onnx`,
        except for XGBoost. A table, such as `X_test`, lends only the predictions for its rows; any model can.
        Teammates can keep what you lend.
    here : bool, optional
        Predict locally; never send inputs or labelled rows to peers. The model still votes for others.
    members_only : bool, optional
        Give no vote to clients without a password, even through a teammate's node.
    held_out : array-like or bool, optional
        Out-of-fold predictions for `X`: classes, values or probabilities. They give the model its score and weight.
        By default, clones of a scikit-learn, XGBoost, LightGBM or CatBoost model are cross-validated in the
        background. True clones any model, and False none.
    with_ : path or list of paths, optional
        Exported model files of teammates, from `Node.save` or `caucus export`. Each model votes as a member.
    id : str, optional
        The column or index of `X` that identifies a row. Members that set it match lent and out-of-fold predictions
        by id, so each may preprocess differently. Whoever guesses an id can read your prediction for it.
    **settings
        Other flags of `caucus serve`, such as `public_url="https://..."`. Python keywords end in an underscore:
        `for_` is "me" or "anyone", as in `Classifier`; `as_` is "labels" (classification) or "number" (regression).
        With `here` or `members_only`, `id` and lent predictions need `allow_guessing=True`.

    Returns
    -------
    Node
        The running node. It replaces an earlier node of this process with the same name.
    """
    join = join and Secret(join)
    if isinstance(lend, (str, os.PathLike)) and os.path.splitext(lend)[1]:
        raise ValueError(f'lend takes rows, not a file name: lend=pandas.read_csv("{lend}")')
    if are_pictures(X) and is_table(lend):
        raise ValueError("predictions can be lent for the rows of a table, but not for images")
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
    if prepare is not None and (drift := check_prepare(voter, lend if lent_rows else None)):
        warnings.warn(drift, stacklevel=2)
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
    flags = [Secret(flag) if flag.startswith("--join=") else flag for flag in flags]
    flags += [f"--child-{what}" for what, line in sent.items() if line]
    child = Child(flags + ["--child-unnamed"] * unnamed + ["--child-held-out"] * bool(folds))
    node = Node("", "", name, voter.values, child, server)
    shared.append(node)
    try:
        started = child.started(*filter(None, sent.values()), more=lent_rows.parts() if lent_rows else ())
    except BaseException:
        node.close()
        raise
    node.url, _, node.password = started.pop("page").partition("/#password=")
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
        rare = voter.card["facts"]["rare"]
        print('Low recall on the rare class "{label}": {found} of {rows} training rows.'.format(**rare))
    if "left_behind" in started:
        names = " or ".join(f'name="{name}"' for name in started["left_behind"][:5])
        print(f"This is a new node in a new team. To rejoin your teammates with this model, add {names}.")
    print("Web UI:         node.page (with node = caucus.share(...))")
    print("Teammates join: caucus.share(model, X, y, join=LINK), where LINK is your node.join_link")
    print("Leaderboard:    node.evaluate()")
    print(f"Privacy report: !caucus privacy --node {node.url}")
    print("node.page and node.join_link grant access: keep them out of a notebook that you publish.")
    if "rare_labels" in started:
        print(started["rare_labels"])
    if "not_lent" in started:
        not_lent = in_python(started["not_lent"])
        not_lent += "" if answers or started.get("by_policy") else f". {CHOOSE}"
    if not_lent:
        node._not_lent = not_lent
        warnings.warn(f"The model votes, but it is not lent: {not_lent}", stacklevel=3)
    elif "in_copy" in started:
        what = "your predictions" if answers else "the model"
        print(f"Your teammates get a copy of {what}. It votes while you are offline, and they can keep it.")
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
    """A running node, as returned by `share`. As a context manager, it closes the node on exit.

    Pickles omit the password. It is looked up if the node runs on this machine; otherwise assign `password`, or set
    `CAUCUS_PASSWORD`. Copies and `n_jobs` workers keep it.

    Attributes
    ----------
    name : str
        The member's name.
    url : str
        Base URL of its HTTP API.
    password : str
        Bearer token for that API.
    """

    def __init__(self, url, password="", name="", labels={}, child=None, server=None):
        password = password or url.partition("#password=")[2]
        url = url.partition("#")[0]  # messages and pickles show the URL
        self.url, self.password, self.name, self.labels = url.rstrip("/"), password, name, labels
        self._fingerprint = ""  # set from unpickling until the node has accepted a password
        self._child, self._server, self._folder, self._unnamed = child, server, name, False
        self._inputs: list[str] = []
        self._not_lent = ""

    def _state(self) -> dict[str, Any]:
        """Return what a copy needs to ask the same node. It cannot close it."""
        of_original = "_child", "_server", "_folder", "_unnamed", "_inputs", "_not_lent"
        return {name: value for name, value in vars(self).items() if name not in of_original}

    def __getstate__(self) -> dict[str, Any]:
        if is_pickling_for_worker():
            with contextlib.suppress(RuntimeError):  # the worker reports that when it needs the password
                self._find_password()
            return self._state()
        state = self._state()
        if state.get("password"):
            state["_fingerprint"] = withhold(state.pop("password"))
        return state

    def __setstate__(self, state: dict[str, Any]) -> None:
        Node.__init__(self, state["url"])
        del self.password
        vars(self).update(state)

    def __copy__(self) -> "Node":
        node = object.__new__(type(self))
        node.__setstate__(self._state())
        return node

    def __deepcopy__(self, memo: Any) -> "Node":
        node = self.__copy__()
        node.labels = dict(self.labels)
        return node

    def __getattr__(self, name: str) -> str:
        if name != "password":
            raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}")
        self._find_password()
        return self.password

    def _find_password(self) -> None:
        """Look up the password of an unpickled node. That waits for its first use, so that the user can assign one."""
        if "password" not in vars(self):
            self.url, self.password = look_up(self._fingerprint, self.url)

    @property
    def join_link(self):
        """The secret link that teammates pass to `share` as `join`."""
        return self.ask("/members")["join_link"]

    @property
    def page(self) -> str:
        """The URL of the web UI. It contains the password."""
        self._find_password()
        return f"{self.url}/#password={self.password}"

    @property
    def worth(self) -> dict[str, Any]:
        """A dict that compares the ensemble with this node's model, on this node's rows. "text" sums it up."""
        too_old = {"state": "not measured", "text": "This node is too old to evaluate its team: update Caucus there."}
        worth = self.ask("/weights").get("worth", too_old)
        return {**worth, "text": in_python(worth["text"])}

    @property
    def members(self):
        """A list with one dict per member, as in `GET /members`. A notebook shows it as a table."""
        return Members(self.ask("/members")["members"])

    def evaluate(self, X: Any = None, y: Any = None, *, for_: str | None = None) -> Scoreboard:
        """Return the leaderboard: the scores of each member, the ensemble and a baseline.

        Parameters
        ----------
        X, y : array-like, optional
            Labelled test rows. `X` is sent to the members, and `y` stays here.
            By default the node uses its own training and labelled rows, and sends none of them.
        for_ : {"me", "anyone"}, optional
            How to weight the ensemble, as in `Classifier`.

        Returns
        -------
        dict
            The reply of `/evaluate`, which prints as a table. "joint" has the ensemble's scores, "members" each
            member's, and "board" the leaderboard of the team's hidden test, if there is one.
        """
        question = None if X is None and y is None else question_of(X, y, self.ask("/card"))
        return Scoreboard(self.ask("/evaluate?" + urllib.parse.urlencode({"for": for_ or ""}), question))

    def save(self, file: Any) -> None:
        """Export the lent model or predictions, for teammates to pass to `share` as `with_`.

        Parameters
        ----------
        file : str or path
            A name that ends in `.caucus`. The node must have been shared with `lend`.
        """
        save(self, file, self._unnamed, self._not_lent, self._inputs)

    def close(self):
        """Stop the node. Sharing under the same name again rejoins its team."""
        if self in shared:
            shared.remove(self)
            forget(self.url)
            self._server.folds.close()
            self._child.close()
            self._server.shutdown()
            self._server.server_close()

    def ask(self, path, question=None):
        """Call the node's HTTP API with its password.

        Parameters
        ----------
        path : str
            The route, such as "/weights".
        question : dict or list, optional
            The JSON body of a POST. By default the request is a GET.

        Returns
        -------
        dict or list
            The decoded reply. An error reply raises `RuntimeError`.
        """
        if self._fingerprint:
            self._find_password()
            self._request("/members")  # a public route would take a wrong password for that of a guest
            self._fingerprint = ""
        return self._request(path, question)

    def _request(self, path: str, question: Any = None) -> Any:
        bearer = Secret("Bearer " + self.password.strip())
        if not (bearer.isascii() and bearer.isprintable()):  # the error of http.client would quote it
            raise ValueError('the password has an invalid character: copy it again from "caucus invite --password"')
        headers = {"Authorization": bearer, "ngrok-skip-browser-warning": "1"}
        request = urllib.request.Request(self.url + path, question and json.dumps(question).encode(), headers)
        opener = _DIRECT if self.url.startswith(LOCAL) else urllib.request.build_opener()
        try:
            with opener.open(request, timeout=_socket_timeout(question)) as reply:
                return json.load(reply)
        except urllib.error.HTTPError as e:
            text = e.read().decode(errors="replace")
            text = json.loads(text)["error"] if text.startswith("{") else f"{self.url} is not a Caucus node: {e}"
            if e.code == http.HTTPStatus.UNAUTHORIZED and self.password:
                text += "\nThen assign it to node.password."
            raise RuntimeError(in_python(text)) from None  # _copies.save reads the status in __context__
        except OSError as e:
            raise RuntimeError(f"no node responds at {self.url}: {e}") from None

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
                accuracy += " (95% CI {:.0%} to {:.0%})".format(*m["accuracy_range"])
            state = "from a file" if m.get("from_file") else "down" if m.get("down") else m["state"]
            if "lent_answers" in m:
                state += f", lent predictions: {m['lent_answers']:,}"
            rows.append([m["name"], m["model"], accuracy, state, in_python(m.get("reason", ""))])
        return "<table><tr>" + "<tr>".join("".join(f"<td>{escape(x)}" for x in row) for row in rows) + "</table>"
