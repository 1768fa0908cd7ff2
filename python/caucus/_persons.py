"""Finds the person of each row, for caucus.share(person=...). See ml/dataset/persons.go."""

import re
from typing import Any

from ._answers import as_list
from ._cells import plain, word
from ._frames import library_of
from ._ids import find_ids
from ._table import count_of

MIN_PERSONS = 5
MANY_PERSONS = 10

# The clearest of the names in ml/persons.go.
_PERSON_NAME = re.compile(r"(pat|patient|subject|person|participant|student|user|customer|mrn|email)(id|no|number)?")


def persons_in_index(X: Any) -> list[str] | None:
    """Return the ids in an index level such as patient_id, if they repeat. The node sees only the columns."""
    for name in X.index.names if library_of(X) == "pandas" else []:
        if _PERSON_NAME.fullmatch(re.sub(r"[\W_]", "", str(name).lower())):
            ids = [text or "no id" for text in find_ids(X, name) or []]
            if MANY_PERSONS <= len(set(ids)) < len(ids):
                return ids
    return None


def means_nobody(X: Any, person: str) -> bool:
    """Return whether person is "" or "none". The latter names a column of X if that can identify persons."""
    if person.lower() != "none":
        return not person
    return len(set(find_ids(X, person) or []) - {""}) < MIN_PERSONS


def person_ids(X: Any, person: Any) -> list[str]:
    """Return the id of the person in each row of X."""
    ids = find_ids(X, person) if isinstance(person, str) else _in_order_of(X, person)
    if ids is None:
        raise ValueError(f'X has no column or index "{person}". Pass its values instead: person=table["{person}"]')
    if len(ids) != count_of(X):
        raise ValueError(f"X has {count_of(X)} rows, but person has {len(ids)}. Pass one id for each row of X")
    if "" in ids:
        raise ValueError(f"person is missing in {ids.count('')} of the rows. Fill it in")
    return ids


def person_codes(ids: list[str]) -> list[int]:
    """Return the person of each row, counted from 1."""
    codes = {text: code for code, text in enumerate(dict.fromkeys(ids), 1)}
    if len(codes) < MIN_PERSONS:
        raise ValueError(f"cross-validation needs {MIN_PERSONS} persons, but person has {len(codes)}")
    return [codes[text] for text in ids]


def _in_order_of(X: Any, person: Any) -> list[str]:
    if library_of(X) == library_of(person) == "pandas" and not person.index.equals(X.index):
        raise ValueError("person has another index than X. Align them, as in person.loc[X.index], or pass an array")
    return ["" if cell is None else word(cell).strip() for cell in map(plain, as_list(person))]
