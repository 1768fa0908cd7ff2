"""Pairs the `labels` of `share` with the classes of a model."""

import collections
import math
import numbers
import statistics
import warnings
from collections.abc import Mapping
from typing import Any

from ._answers import as_list
from ._cells import word

_LISTED = 8


def match_names(names: list[Any], classes: list[Any]) -> dict[int, int]:
    """Return, by class index, the index of the name that is that class in any case, or a unique prefix of it.

    Only words match: the labels 1, 2 and 3 may well stand for the classes 0, 1 and 2.
    """
    open_names, open_classes = _words(names), _words(classes)
    found = {}
    for fits in str.__eq__, _is_same_word, _is_prefix:
        pairs = [(k, i) for k, value in open_classes.items() for i, name in open_names.items() if fits(name, value)]
        by_class = collections.Counter(k for k, _ in pairs)
        by_name = collections.Counter(i for _, i in pairs)
        for k, i in pairs:
            if by_class[k] == by_name[i] == 1:
                found[k] = i
                del open_classes[k], open_names[i]
    return found


def _words(values: list[Any]) -> dict[int, str]:
    return {i: x for i, x in enumerate(values) if isinstance(x, str) and any(map(str.isalpha, x))}


def _is_same_word(name: str, value: str) -> bool:
    return name.casefold() == value.casefold()


def _is_prefix(name: str, value: str) -> bool:
    return value.casefold().startswith(name.casefold())


def pair(labels: Any, classes: list[Any], is_ordered: bool = True) -> tuple[list[Any], list[Any]]:
    """Return the labels and their classes, in the model's order. A pairing that the names do not give is printed.

    classes: empty if only the labels tell them
    is_ordered: the model declares the order of its classes; otherwise a list of labels does
    """
    if isinstance(labels, Mapping) and _is_code_by_name(labels, classes):
        labels = sorted(labels, key=labels.__getitem__)
    if isinstance(labels, Mapping):
        are_new_names = set(classes) <= set(labels.values()) and not set(classes) <= set(labels)
        if not classes or are_new_names and not is_ordered:  # only the keys tell what a function returns
            classes = list(labels) if _words(list(labels)) else sorted(labels)
        return _renamed(labels, classes), classes
    labels = as_list(labels)
    if not classes:
        return labels, labels
    if len(labels) != len(classes):
        raise ValueError(f"labels={labels} do not match the model: name each class of {classes[:_LISTED]}")
    order = _order(labels, classes)
    if is_ordered:
        return [labels[i] for i in order], classes
    return labels, [classes[order.index(i)] for i in range(len(labels))]


def _order(labels: list[Any], classes: list[Any]) -> list[int]:
    """Return the index of the label for each class. Unless all name a class, they keep their order."""
    named = match_names(labels, classes)
    spelt_out = {k: i for i, k in match_names(classes, labels).items()}  # "positive" for the class "pos"
    found = next((found for found in (named, spelt_out) if len(found) == len(classes)), {})
    order = [found.get(k, k) for k in range(len(classes))]
    renamed = [k for k, i in enumerate(order) if word(labels[i]) != word(classes[k])]
    if any(named.get(k) != order[k] for k in renamed):
        pairs = [f"{classes[k]!r}: {labels[order[k]]!r}" for k in renamed[:_LISTED]]
        pairs += ["..."] * (len(renamed) > _LISTED)
        text = f"The classes are named as with labels={{{', '.join(pairs)}}}. To change that, pass such a dict."
        print(text)
        if any(order[k] != i for k, i in named.items()):
            warnings.warn(f"A label resembles another class than the one at its position. {text}", stacklevel=5)
    return order


def has_sorted_columns(said: list[tuple[Any, Any]], labels: list[Any], classes: list[Any]) -> bool:
    """Return whether a function's probabilities fit y in the order of the sorted classes, not in that of labels.

    said: its output for some rows, and their classes in y
    """
    named = {i: classes[k] for k, i in match_names(labels, classes).items()}
    lead = 0
    for output, truth in said:
        scores = [1 - output, output] if isinstance(output, float) else output
        if not isinstance(scores, list) or not len(scores) == len(named) == len(classes):
            return False
        column = scores.index(max(scores))
        lead += (classes[column] == truth) - (named[column] == truth)
    return lead > 0


def _is_code_by_name(labels: Mapping[Any, Any], classes: list[Any]) -> bool:
    """Return whether a dict is like torchvision's class_to_idx."""
    names = list(labels)
    are_new = all(isinstance(name, str) for name in names) and not match_names(names, classes)
    return are_new and all(isinstance(code, numbers.Integral) for code in labels.values())


def _renamed(labels: Mapping[Any, Any], classes: list[Any]) -> list[Any]:
    """Return the name of each class. A key is a class, or the index of one that is a word."""
    names = list(classes)
    spelt = [word(value) for value in classes]
    for key, name in labels.items():
        found = [spelt.index(word(key))] if word(key) in spelt else list(match_names([key], classes))
        if not found and (key in _words(classes) or classes == [False, True] and key in (0, 1)):
            found = [key]
        if not found:
            advice = f"Its keys must be among the model's classes, {classes[:_LISTED]}, and its values their new names"
            raise ValueError(f"labels has the key {key!r}. {advice}")
        names[found[0]] = name
    name, count = collections.Counter(map(word, names)).most_common(1)[0]
    if count > 1:
        raise ValueError(f"labels gives {count} classes the name {name!r}. To merge classes, share a function")
    return names


def swap_warning(predicted: list[Any], truth: list[Any]) -> str:
    """Return a warning if two classes fit y significantly better when swapped, at 2.5% over all pairs of classes."""
    counts = collections.Counter(both for both in zip(predicted, truth) if None not in both)
    pairs = math.comb(len({name for both in counts for name in both}), 2)
    z = statistics.NormalDist().inv_cdf(1 - 0.025 / max(1, pairs))
    for a, b in list(counts):
        right = counts[a, a] + counts[b, b]
        swapped = counts[a, b] + counts[b, a]
        is_mutual = counts[a, b] > counts[b, b] and counts[b, a] > counts[a, a]
        if is_mutual and swapped - right >= z * math.sqrt(swapped + right):
            return (
                f"The labels {a!r} and {b!r} seem swapped: the model contradicts y in {swapped} of {swapped + right} "
                "rows. Pass labels as a dict from the model's classes to their names in y"
            )
    return ""
