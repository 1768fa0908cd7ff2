"""Asks a running node."""

import contextlib
import http
import json
import re
import urllib.error
import urllib.parse
import urllib.request
import warnings
from collections.abc import Iterable
from html import escape
from typing import Any

from . import _columnar as columnar
from . import _upload as upload
from ._advice import forget, in_python, notes_of
from ._confirm import confirm
from ._copies import save
from ._http import build_opener
from ._labels import values_of
from ._overrule import checked_threshold
from ._scoreboard import Scoreboard
from ._secrets import Secret, is_pickling_for_worker, look_up, withhold
from ._settings import keywords_of, request_of
from ._version import check_node

LOCAL = ("http://localhost:", "http://127.0.0.1:")  # no proxy can reach these
# Uses no proxy. It is built once, since each new opener loads all TLS root certificates.
_DIRECT = build_opener(proxies={})
shared = []  # the nodes of this notebook, the last one last
_Body = bytes | Iterable[bytes] | None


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
    rowwise : bool
        Whether the shared model gets the requests of several clients in one call.
    """

    def __init__(self, url, password="", name="", labels={}, child=None, server=None):
        password = password or url.partition("#password=")[2]
        url = url.partition("#")[0]  # messages and pickles show the URL
        self.url, self.password, self.name, self.labels = url.rstrip("/"), password, name, labels
        self._fingerprint = ""  # set from unpickling until the node has accepted a password
        self._has_checked_version = False
        self._child, self._server, self._folder, self._unnamed = child, server, name, False
        self._inputs: list[str] = []
        self._not_lent = ""
        self._folds: Any = None
        self.rowwise = False

    def _state(self) -> dict[str, Any]:
        """Return what a copy needs to ask the same node. It cannot close it."""
        of_original = "_child", "_server", "_folds", "_folder", "_unnamed", "_inputs", "_not_lent"
        omitted = *of_original, "_has_checked_version"  # another node may run when a pickle is loaded
        return {name: value for name, value in vars(self).items() if name not in omitted}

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
            pointer = f". To predict, use caucus.Classifier(node).{name}(X) or caucus.Regressor(node).predict(X)"
            is_guess = name in ("predict", "predict_proba")
            raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}{pointer * is_guess}")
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
        worth = self.ask("/weights")["worth"]
        if "fix" in worth:
            worth["fix"]["text"] = in_python(worth["fix"]["text"])
        return worth | {key: in_python(worth[key]) for key in ("text", "advice") if key in worth}

    @property
    def members(self):
        """A list with one dict per member, as in `GET /members`. A notebook shows it as a table."""
        return Members(self.ask("/members")["members"])

    def evaluate(self, X: Any = None, y: Any = None, *, for_: str | None = None, threshold: Any = None) -> Scoreboard:
        """Return the leaderboard: the scores of each member, the ensemble and a baseline.

        Parameters
        ----------
        X, y : array-like, optional
            Labelled test rows. `X` is sent to the members, and `y` stays here.
            By default the node uses the votes that it already has for its training and labelled rows.
        for_ : {"me", "anyone"}, optional
            How to weight the ensemble, as in `Classifier`.
        threshold : dict or "balanced", optional
            As in `Classifier`. It also applies to each member's probabilities, but not to a hidden test.

        Returns
        -------
        dict
            The reply of `/evaluate`, which prints as a table. "joint" has the ensemble's scores, "members" each
            member's, and "board" the leaderboard of the team's hidden test, if there is one.
            Its `to_frame()` returns a DataFrame, and gives the notes as a warning.
            If members have `send_rows`, "gains" has the scores that they report for their own rows, alone and
            together. They print as a second table, and `gains_frame()` returns them as a DataFrame.
        """
        body = None if X is None and y is None else upload.Upload(X, y, self.ask("/card"))
        query = {"for": for_ or ""}
        if threshold is not None:
            card = self.ask("/card")
            values = values_of(card["classes"], list(self.labels.values()), self.labels)
            query["threshold"] = json.dumps(checked_threshold(threshold, card, values))
        if body is None:
            return Scoreboard(self.ask("/evaluate?" + urllib.parse.urlencode(query)))
        path = "/evaluate/rows.csv?" + urllib.parse.urlencode(query)
        return Scoreboard(json.loads(self._send(path, body, None, upload.CONTENT_TYPE)))  # a large table takes long

    def save(self, file: Any) -> None:
        """Export the lent model or predictions, for teammates to pass to `share` as `with_`.

        Parameters
        ----------
        file : str or path
            A name that ends in `.caucus`. The node must have been shared with `lend`.
        """
        save(self, file, self._unnamed, self._not_lent, self._inputs)

    def set(self, **settings: Any) -> dict[str, Any]:
        """Change the settings of the running node, like `caucus set`.

        Parameters
        ----------
        **settings
            `here`, `members_only`, `groups`, `drop`, `person`, `weights`, `trust`, `for_` and `labels_from` are
            saved for the next `share` with the same `name` argument.
            A new `name`, `send_rows` and `lend=False` last until then.
            If `send_rows=True` needs a new budget of 1,000 rows, it asks first, and fails where it cannot ask.
            A list or dict replaces the earlier one, and an empty one clears it.
            A name in `drop` that is no feature gives a warning, or an error if it looks like a misspelled one.

        Returns
        -------
        dict
            The current values of these settings.
        """
        request = request_of(settings)
        before = now = self.ask("/settings")
        if "values" not in before:
            raise RuntimeError(before["fixed"])
        if request:
            now = self._change(request)
        disclosure = now["switches"].get("send-rows")  # a note repeats it while rows are sent
        if request.get("send-rows"):
            print(disclosure)
        for note in notes_of(now):
            is_disclosure = disclosure and note.text.startswith(disclosure)
            if note.is_warning and not is_disclosure and note not in notes_of(before):
                warnings.warn(note.text, stacklevel=2)
        self.name = now["settings"]["name"]
        return keywords_of(now["settings"])

    def _change(self, request: dict[str, Any], is_confirmed: bool = False) -> dict[str, Any]:
        """Send new settings, and pass the node's questions on to the user."""
        path = "/settings?lasting=true" + "&confirm=true" * is_confirmed
        try:
            return json.loads(self._request(path, json.dumps(request).encode(), None, "", "PATCH"))
        except RuntimeError as error:
            if getattr(error.__context__, "code", None) != http.HTTPStatus.CONFLICT:
                raise
            question = str(error)
        confirm(question)
        return self._change(request, is_confirmed=True)

    def close(self):
        """Stop the node. Sharing under the same name again rejoins its team."""
        if self in shared:
            shared.remove(self)
            forget(self.url)
            self._folds.close()
            self._child.close()
            self._server.close()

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
        return json.loads(self._send(path, question and json.dumps(question).encode(), _socket_timeout(question)))

    def _ask_columnar(self, columns: Any, meta: dict[str, Any]) -> tuple[list[list[Any]], dict[str, Any]]:
        """Send a table to /consensus, and return the columns and the meta of the reply."""
        body = columnar.encode(columns, meta)
        columns, meta = columnar.decode(self._send("/consensus", body, _socket_timeout(meta), columnar.CONTENT_TYPE))
        return list(map(list, columns)), meta

    def _send(self, path: str, body: _Body, timeout: float | None, content_type: str = "") -> bytes:
        if self._fingerprint:
            self._find_password()
            # A public route would take a wrong password for that of a guest.
            self._request("/members", None, _socket_timeout(None), "")
            self._fingerprint = ""
        if not self._has_checked_version:
            card = self._request("/card", None, _socket_timeout(None), "")
            check_node(self.url, json.loads(card), is_own=bool(self.password) and self.url.startswith(LOCAL))
            self._has_checked_version = True
            if path == "/card" and body is None:
                return card
        return self._request(path, body, timeout, content_type)

    def _request(
        self, path: str, body: _Body, timeout: float | None, content_type: str, method: str | None = None
    ) -> bytes:
        bearer = Secret("Bearer " + self.password.strip())
        if not (bearer.isascii() and bearer.isprintable()):  # the error of http.client would quote it
            raise ValueError('the password has an invalid character: copy it again from "caucus invite --password"')
        headers = {"Authorization": bearer}
        if not self.url.startswith(LOCAL):  # with this header, a node takes a request for a tunnelled one
            headers["ngrok-skip-browser-warning"] = "1"
        if content_type:
            headers["Content-Type"] = content_type
        request = urllib.request.Request(self.url + path, body, headers, method=method)
        opener = _DIRECT if self.url.startswith(LOCAL) else build_opener()
        try:
            with opener.open(request, timeout=timeout) as reply:
                return reply.read()
        except urllib.error.HTTPError as e:
            text = e.read().decode(errors="replace")
            text = json.loads(text)["error"] if text.startswith("{") else _foreign_error(self.url, e)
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


def _foreign_error(url: str, error: urllib.error.HTTPError) -> str:
    """Explain an error reply that is not from a node, such as a proxy's."""
    if error.code == http.HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
        advice = f"Send fewer rows, or raise its limit. In nginx: client_max_body_size {upload.MAX_MB}m;"
        return f"a proxy in front of {url} rejects the request as too large (HTTP 413). {advice}"
    return f"{url} is not a Caucus node: {error}"


def _accuracy(score: dict[str, Any]) -> str:
    """Format the accuracy that a member reports, or that on labelled rows."""
    if "accuracy" not in score:
        return ""
    text = f"{'at most ' if score.get('is_bound') else ''}{score['accuracy']:.0%}"
    if "accuracy_range" in score:
        text += " (95% CI {:.0%} to {:.0%})".format(*score["accuracy_range"])
    return text + (f" on labelled rows: {score['rows']:,}" if "rows" in score else "")


class Members(list):
    """One dict for each member. A notebook shows a table."""

    def _repr_html_(self):
        rows = [["name", "model", "accuracy", "state", ""]]
        for m in self:
            accuracy = _accuracy(m.get("labelled_score", m))
            state = "from a file" if m.get("from_file") else "down" if m.get("down") else m["state"]
            if "lent_answers" in m:
                state += f", lent predictions: {m['lent_answers']:,}"
            rows.append([m["name"], m["model"], accuracy, state, in_python(m.get("reason", ""))])
        return "<table><tr>" + "<tr>".join("".join(f"<td>{escape(x)}" for x in row) for row in rows) + "</table>"
