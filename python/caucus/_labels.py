"""Matches the labels of the team with those of y, which may write them in another way."""

from typing import Any

from ._cells import word

FLOWERS = ["setosa", "versicolor", "virginica"]  # 0, 1 and 2 in scikit-learn


def values_of(team: list[str], y: list[Any], own: dict[str, Any]) -> list[Any]:
    """Return what y has for each label of the team.

    y: its different values
    own: what a model of this notebook calls its labels, and their values
    """
    numbers = all(label.lstrip("-").isdigit() for label in team)
    numbers = numbers and len(set(map(int, team))) == len(team)  # 01 and 1 may be two classes
    plain: list[Any] = [int(label) if numbers else label for label in team]
    by_name = {**{label.casefold(): label for label in team}, **{label: label for label in team}}
    by_name.update(zip(map(str, plain), team))
    by_name.update({f"iris-{label}": label for label in FLOWERS if label in team})
    by_value = {value: label for label, value in own.items() if label in team}
    found = {}
    for value in y:
        name = word(value)
        found[value] = by_value.get(value) or by_name.get(name) or by_name.get(name.casefold())
    if None in found.values() and set(y) <= set(range(len(team))) and (len(y) == len(team) or team == FLOWERS):
        places = sorted(plain)  # y has their numbers
        return [places.index(value) for value in plain]
    if y and not any(found.values()):
        kind = "Unknown label type: " if any(isinstance(value, float) and value % 1 for value in y) else ""
        raise ValueError(f"{kind}y has the classes {_some(y)}, but the team has {_some(team)}: use the same names")
    values = {label: value for value, label in found.items()}
    return [values.get(label, value) for label, value in zip(team, plain)]


def guessed_type_warning(team: list[str]) -> str:
    """Return a warning if the classes, without a y to follow, may not compare equal to the target. Otherwise ""."""
    values = values_of(team, [], {})
    if sorted(label.casefold() for label in team) == ["false", "true"]:
        got, wanted = "strings", "Booleans, first call fit(None, [False, True])"
    elif list(map(str, values)) != team:
        got, wanted = "integers", "strings, first call fit(None, y)"
    else:
        return ""
    return f"The classes {_some(team)} are predicted as {got}. For {wanted} on this estimator"


def _some(labels: list[Any]) -> str:
    return ", ".join(map(str, labels[:8])) + (", ..." if len(labels) > 8 else "")
