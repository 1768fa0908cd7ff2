"""Lets any fitted model answer like a Caucus node, and reads the tables that people have."""

import collections
import functools
import math
import statistics
import sys
from typing import Any

from ._answers import answers_of, as_list
from ._lend import NotLentError, make_copy
from ._number import classes_of, errors_of, is_number, number_card, says_places
from ._prepare import Prepare
from ._scores import Scores


def names_of(X):
    """Return the names of the columns, or None if X has none."""
    names = [getattr(X, "name", None)] if hasattr(X, "to_frame") else list(getattr(X, "columns", []))
    return names if names and all(isinstance(name, str) for name in names) else None


def rows_of(X, infinite=lambda x: None):
    """Return the rows of a table as lists of numbers, texts, True, False and None, which is unknown."""
    if hasattr(X, "iloc"):  # pandas
        X = X.astype(object).where(X.notna(), None).values
    elif hasattr(X, "toarray"):  # SciPy's sparse tables
        X = X.toarray()
    elif hasattr(X, "rows"):  # polars
        X = X.rows()
    return [[_plain(v, infinite) for v in (row if isinstance(row, (list, tuple)) else [row])] for row in as_list(X)]


def _plain(value, infinite):
    value = value.item() if hasattr(value, "item") else value
    if isinstance(value, complex):
        raise ValueError(f"Complex data not supported: X has {value}. Make two columns of it")
    if isinstance(value, float):
        return value if math.isfinite(value) else None if math.isnan(value) else infinite(value)
    return value if value is None or isinstance(value, (int, str)) else str(value)  # a date, for instance


def word(value: Any) -> str:
    """Return a label or a category as Caucus writes it, such as 1 for 1.0."""
    return str(int(value)) if isinstance(value, float) and value.is_integer() else str(value)


class Column:
    """One feature, as it was in the training data."""

    def __init__(self, name, values):
        known = [v for v in values if v is not None]
        self.names = []  # some values, if nearly each row has its own text: teammates may not see them
        self.is_text = any(isinstance(v, str) for v in known)
        self.is_bool = bool(known) and all(isinstance(v, bool) for v in known)  # words in a CSV file
        self.card = {"name": name, "text": self.is_text or self.is_bool, "empty": 2 * len(known) < len(values)}
        typical = math.nan
        if self.card["text"]:
            uses = dict(collections.Counter(map(word, known)).most_common())
            common = list(uses)
            typical = common[0] if self.is_text else float(common[0] == "True")
            if len(common) <= min(100, len(known) / 2):  # else they are no categories, but names, say
                self.card.update(values=common, uses=uses)  # the node hides the rare ones
            elif len(common) > len(known) / 2:
                self.names = common[:10]
        elif known:
            typical = float(statistics.median_low(known))
            self.card.update(min=float(min(known)), max=float(max(known)), typical=typical)
        self.typical = typical
        # Many models fail if a value is missing where none was before.
        self.missing = typical if len(known) == len(values) else math.nan

    def read(self, value):
        """Return a value as the model knows it."""
        if value is None or value == "":
            return self.missing
        if self.is_text:
            return word(value)
        try:
            return float({"True": 1, "False": 0}.get(value, value))
        except ValueError:
            kind = "True or False" if self.is_bool else "a number"
            raise ValueError(f"{self.card['name']} must be {kind}, not '{value:.40}'") from None


class Model:
    """A fitted model with its card, which says what it predicts and from what (see ml/card.go)."""

    def __init__(self, model, X, y=None, columns=None, labels=None, test=None, as_=None, prepare=None):
        self.model = model
        self.prepare = None if prepare is None else Prepare(prepare, X, y)
        if self.prepare:
            X = X.drop(columns=self.prepare.answer)
            test = test and (test[0][X.columns], test[1])
        self.label_of, self.shares_of = getattr(model, "predict", model), getattr(model, "predict_proba", None)
        if "keras" in type(model).__module__:
            self.label_of = functools.partial(self.label_of, verbose=0)  # else each vote prints a line
        self.like = X[:0]
        self.is_texts = not hasattr(X, "columns") and isinstance(next(iter(X)), str)
        rows = rows_of(X[:: 1 + len(X) // 100_000])
        names = names_of(X) if columns is None else list(columns)
        names = names or [f"feature{i}" for i in range(len(rows[0]))]
        if len(names) != len(rows[0]):
            raise ValueError(f"X has {len(rows[0])} columns, but there are {len(names)} names for them")
        self.columns = [Column(name, values) for name, values in zip(names, zip(*rows))]
        self.sample = rows[:: 1 + len(rows) // 10_000]
        self.trained = {hash(tuple(self.read(row))) for row in rows}

        truth, one_hot = answers_of([] if y is None else y)
        right = truth[:: 1 + len(X) // 100_000] if len(truth) == len(X) else []  # else y only tells the labels
        if truth and not right:
            print(f"X has {len(X)} rows, but y has {len(truth)}. So the team is not measured on your rows.")
        labels = [] if labels is None else as_list(labels)
        step = 1 + len(rows) // 100
        try:
            tried = self.answers(self.table([self.read(row) for row in rows[::step]]))
        except Exception:  # it need not judge every row, but the first one
            tried = self.answers(self.table([self.read(rows[0])]))
        said = list(zip(tried, right[::step] or [None] * len(tried)))
        self.number = number_card(truth) if not labels and is_number(model, truth, said, as_) else None
        classes = one_hot or classes_of(model) or sorted(set(truth)) or labels
        if one_hot:  # then scikit-learn gives probabilities for each column apart
            self.shares_of = None
        classes = ["a number"] if self.number else classes
        self.labels = [word(label) for label in labels or classes]
        if not classes or len(self.labels) != len(classes):
            raise ValueError(f'labels={labels} do not fit the model: name each of its labels, such as ["no", "yes"]')
        self.values = dict(zip(self.labels, classes))  # as y has them
        # A model may say the number of a label, its name, or its value in y.
        self.meant = {**dict(enumerate(self.labels)), **{x: x for x in self.labels}, **dict(zip(classes, self.labels))}
        self.says = dict(enumerate(self.labels)) if says_places(tried, classes) else {}  # 1 may be a label, too

        target = y.columns[0] if hasattr(y, "columns") and not one_hot else getattr(y, "name", None)
        target = target if isinstance(target, str) and target not in ("target", "y") else ""  # these say nothing
        columns = [column.card for column in self.columns]
        model = getattr(model, "best_estimator_", model)
        model = model.steps[-1][1] if hasattr(model, "steps") else model
        kind = getattr(model, "__name__", type(model).__name__).strip("<>")
        self.card = {"kind": kind, "target": target, "labels": self.labels, "columns": columns, "rows": len(X)}
        if self.number:
            self.card.update(labels=[], number=self.number)
        if self.prepare or not hasattr(model, "get_params"):
            self.card["own_code"] = True
        if self.prepare and self.prepare.goes_row_by_row():
            self.card["patience_s"] = 60
            print("prepare computes each row from all others, as a scaler does. So it gets one row at a time.")
            print("That is slow for large files: move such steps into a Pipeline with your model.")
        sample = right[:: 1 + len(rows) // 10_000]
        self.sample_answers = [x if math.isfinite(x) else None for x in sample] if self.number else self.named(sample)
        self.scores = None if self.number else self.find_scores(tried, right[::step])
        self.vote([self.read(rows[0])])  # if the model does not work, people should see it now
        if test is not None:
            self.measure(self.predict(rows_of(test[0])), answers_of(test[1])[0])

    def measure(self, votes: list[Any], y: list[Any]) -> None:
        """Write on the card how good these votes are."""
        self.card["tested"] = len(votes)
        if self.number:
            self.number.update(errors_of(votes, y))
        else:
            self.card["accuracy"] = statistics.mean(v.get("label") == x for v, x in zip(votes, self.named(y)))

    def named(self, y: list[Any]) -> list[str | None]:
        """Return answers as the card writes them."""
        return [self.meant.get(x) for x in y]

    def read(self, row):
        return [column.read(value) for column, value in zip(self.columns, row)]

    def predict(self, rows):
        """Return the vote for each row, or an error if the model cannot judge it."""
        try:
            return self.vote([self.read(row) for row in rows])
        except Exception as e:  # models raise what they like
            return [self.predict([row])[0] for row in rows] if len(rows) > 1 else [{"error": str(e)}]

    def make_copy(self) -> bytes:
        """Return a file that says the same as the model, or raise NotLentError."""
        if self.prepare:
            raise NotLentError("prepare is Python, and runs only in this notebook. Leave it open, or drop lend=True")
        example = self.table([[column.typical for column in self.columns]])
        missing = [None if c.names or c.missing != c.missing else c.missing for c in self.columns]
        copy = make_copy(self.model, example, missing)
        for column in self.columns:
            if column.names and all(name.encode() in copy for name in column.names):
                advice = "Leave that column out, and fit the model again"
                raise NotLentError(f"it keeps the texts of {column.card['name']} inside. {advice}")
        return copy

    def answers(self, table: Any) -> list[Any]:
        """Return what the model says of each row: a label, a number, or a list of them."""
        answers = as_list(self.label_of(table))
        return [x[0] if isinstance(x, list) and len(x) == 1 else x for x in answers]

    def find_scores(self, answers: list[Any], y: list[Any]) -> Scores | None:
        """Return how to read the model's numbers, or None if it names its labels."""
        if not isinstance(answers[0], (float, list)):
            return None
        if all(isinstance(x, list) for x in answers):
            return Scores(answers, [])
        if len(self.labels) != 2 or all(x in self.meant for x in answers):
            return None
        return Scores([[x] for x in answers], [label == self.labels[1] for label in self.named(y)])

    def vote(self, rows):
        table, votes = self.table(rows), []
        if self.number:
            numbers = [float(x) for x in self.answers(table)]
            return [{"prediction": x, "trained": hash(tuple(row)) in self.trained} for row, x in zip(rows, numbers)]
        shares = as_list(self.shares_of(table)) if self.shares_of else [None] * len(rows)
        for row, answer, p in zip(rows, self.answers(table), shares):
            if self.scores:
                p = self.scores.probabilities(answer if isinstance(answer, list) else [answer])
                answer = self.labels[p.index(max(p))]
            if answer not in self.meant:
                raise ValueError(f"the model says {answer!r}, which is none of its labels: {self.labels[:20]}")
            p = [round(x, 6) for x in p or []]
            label = self.says.get(answer, self.meant[answer])
            votes.append({"label": label, "probabilities": p, "trained": hash(tuple(row)) in self.trained})
        return votes

    def table(self, rows):
        """Return rows as a table of the kind that the model was fitted on."""
        X = self.like
        if self.is_texts:
            return [row[0] for row in rows]
        if hasattr(X, "iloc"):  # pandas; whole numbers may stay floats
            table = type(X)(rows, columns=X.columns).astype({c: t for c, t in X.dtypes.items() if t.kind not in "iu"})
            return self.prepare(table) if self.prepare else table
        if hasattr(X, "rows"):  # polars
            columns = [[None if v != v else v for v in column] for column in zip(*rows)]
            return type(X)(columns, schema=X.schema, orient="col", strict=False)
        if hasattr(X, "new_tensor"):  # PyTorch
            return X.new_tensor(rows)
        if hasattr(X, "dtype"):
            return sys.modules["numpy"].array(rows, dtype=float if X.dtype.kind in "iub" else X.dtype)
        return rows
