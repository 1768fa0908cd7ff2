"""Starts a node for a fitted model."""

import base64
import json
import os
import warnings
from typing import Any

from ._advice import in_python
from ._child import Child
from ._copies import LentRows, await_copies, is_table, paths_of, tell_holders, with_flag
from ._drift import check_prepare
from ._held_out import HeldOut
from ._huggingface import PLACEHOLDER_TEXTS, Pipeline, TextPipeline, adapt
from ._ids import features_with, pick, training_ids, without_unused_id
from ._lend import CHOOSE, NotLentError
from ._model import Model
from ._node import Node, shared
from ._overrule import trust_flag, weights_flag
from ._persons import means_nobody, person_codes, person_ids, persons_in_index
from ._pictures import PictureModel, are_pictures
from ._rare import facts_if_missed, low_recall_warning
from ._secrets import Secret
from ._server import Server
from ._settings import as_arguments, flag_value, setting_name
from ._thread import copy_settings, doubt_in_thread

_LISTED = 5  # teammates that share names


def share(
    model, X=None, y=None, *, prepare=None, join=None, name=None, columns=None, labels=None, test=None, lend=False,
    here: bool | None = None, members_only: bool | None = None, held_out: Any = None, with_: Any = None,
    id: str | None = None, rowwise: bool | None = None, weights: Any = None, trust: Any = None, person: Any = None,
    send_rows: bool | None = None, **settings,
):
    """Serve a fitted model as a member of a team, until the node is closed or Python exits.

    The node remembers `here`, `members_only`, `groups`, `drop` and `person` under its name, so omitting one never
    lifts it. It also remembers the weighting of `Node.set`. All other arguments last for this call.

    Parameters
    ----------
    model : estimator or callable
        Anything with `predict`, or a function from rows to predictions or probabilities.
        For images, a function that takes one PIL image. Or a Hugging Face pipeline that classifies texts or images.
        Share it again after a new `fit`, which updates neither its score nor its lent copy.
    X : DataFrame, array, sparse matrix, list or path, optional
        The training rows. Without `send_rows`, they stay on this machine. Teammates get the model card (features,
        ranges and classes) and centroids of groups of rows; `groups=0` sends no centroids.
        For images, a folder with one subfolder per class, or None.
    y : array-like, optional
        The training targets.
    prepare : callable, optional
        Computes the model's features from a DataFrame like `X`. Then `X` and all requests have the raw columns.
    join : str, optional
        A teammate's join link, or the line that contains it. The line's privacy flags apply if they are stricter.
        By default the node rejoins its last team, or starts a new one. "" cancels a pending join.
    name : str, optional
        The member's name. Under the same name, a better model is the same member, with its team and settings.
        Without one, each model type is another member, such as `ana-SVC`.
    columns : list of str, optional
        Feature names, if `X` has none.
    labels : list of str or dict, optional
        Class names, or a dict from the model's classes to their names. A list of the classes or their unique
        prefixes, such as "pos" for "POSITIVE", may have any order. Other lists are paired in order, and that pairing
        is printed. If `y` has these names, and the predictions for `X` fit another pairing far better, you get
        a warning.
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
    rowwise : bool, optional
        True declares that the model and `prepare` treat each row independently, which is checked on a few rows.
        Then waiting requests are merged into one call, and `prepare` gets only the input rows. By default, only
        common estimators of scikit-learn, XGBoost, LightGBM and CatBoost without `prepare` count as row-wise.
        `Node.rowwise` tells whether yours does.
    weights : dict, optional
        This node's vote weights by member name, instead of learned ones: see `Classifier`. An unknown name gives a
        warning with the predictions, since that member may join later.
    trust : list of str, optional
        Members whose out-of-fold predictions this node takes at face value, and whom it never mutes for disagreeing
        with the team. A name stays bound to the first node that has it.
    person : str or array-like, optional
        Whose row each is, like scikit-learn's `groups`: a column or index of `X`, or one id per row.
        A person stays in one fold, and a centroid has several. By default, a feature or index such as `patient_id` is
        recognised. "none" turns that off for this call, and "" clears a saved value.
        Pass it in every call: a saved or invited name is looked up only among the model's features. If it is not there,
        `share` warns, shares no centroids or categories, and cannot keep a person in one fold.
    send_rows : bool, optional
        True scores the teammates on your own rows, which fits the weights better than centroids do. Present and later
        members see the features of up to 1,000 rows of `X`, and your scores alone and together. No target is sent,
        but they can often infer it by asking your model. The `id` and `person` columns are blank. It needs `y` and
        out-of-fold predictions, and `here` overrides it.
    **settings
        `drop` is a list of private columns; a name that is no feature gives a warning. It adds to the saved list,
        which `drop=[]` empties unless you pass `join`.
        `groups` is the minimum number of rows per centroid, by default 5.
        Other flags of `caucus serve` work too, as in `public_url="https://..."`. Python keywords end in an underscore:
        `for_` is "me" or "anyone", as in `Classifier`; `as_` is "labels" (classification) or "number" (regression).
        With `here` or `members_only`, `id` and lent predictions need `allow_guessing=True`.

    Returns
    -------
    Node
        The running node. It replaces an earlier node of this process with the same name.
    """
    join = join and Secret(join)
    model = adapt(model, y)
    columns = [columns] if isinstance(columns, str) else columns
    if isinstance(model, Pipeline) and labels is None and y is not None:
        model.abbreviate(y)
    if isinstance(model, Pipeline) and labels is not None and not isinstance(labels, dict):
        labels = model.in_class_order(list(labels))
    has_placeholders = X is None and isinstance(model, TextPipeline)
    if has_placeholders:
        X, columns = PLACEHOLDER_TEXTS, ["text"] if columns is None else columns
    settings.update(weights=weights_flag(weights), trust=trust_flag(trust))
    if isinstance(lend, (str, os.PathLike)) and os.path.splitext(lend)[1]:
        raise ValueError(f'lend takes rows, not a file name: lend=pandas.read_csv("{lend}")')
    if are_pictures(X) and is_table(lend):
        raise ValueError("predictions can be lent for the rows of a table, but not for images")
    ids = None if id is None else training_ids(X, y, id)
    if person is None and not are_pictures(X):
        person = persons_in_index(X)
    if isinstance(person, str):
        settings["person"] = person
        person = None if means_nobody(X, person) else person
    if person is not None and are_pictures(X):
        raise ValueError("images cannot be grouped by person: omit person")
    person_names = None if person is None else person_ids(X, person)
    persons = person_names and person_codes(person_names)
    for column in id, person:
        if isinstance(column, str) and prepare is None:
            X = without_unused_id(model, X, column)
    if are_pictures(X):
        voter = PictureModel(model, X, labels, y=y, columns=columns, test=test, prepare=prepare, rowwise=rowwise)
        settings["data"] = X
    else:
        voter = Model(model, X, y, columns, labels, test, settings.pop("as_", None), prepare, ids, rowwise)
    voter.card["facts"] = facts_if_missed(voter)
    apply_settings = copy_settings()
    voter.doubt = doubt_in_thread(voter, apply_settings) or voter.doubt
    if has_placeholders:
        voter.forget_rows()
    folds = HeldOut(voter, X, y, held_out)
    copy, not_lent = b"", ""
    lent_rows = LentRows(lend, X, voter.card, id) if is_table(lend) else None
    if prepare is not None and not rowwise and (drift := check_prepare(voter, lend if lent_rows else None)):
        warnings.warn(drift, stacklevel=2)
    if not lent_rows and lend:
        try:
            copy = voter.make_copy()
        except NotLentError as e:
            not_lent = voter.card["not_lent"] = str(e)
    unnamed, name = not name, name or voter.card["kind"]
    replaced = [node for node in shared if node._folder == name]
    for old in replaced:
        old.close()  # the cell ran again
    server = Server(voter, apply_settings)
    settings.update(upstream=server.url, join=join, name=name)
    sent = {"rows": voter.sample, "answers": voter.sample_answers, "ids": ids and voter.sample_ids}
    persons = persons and pick(persons, voter.indexes)
    sent["persons"] = persons and pick(persons, voter.sample_indexes)
    sent["copy"] = base64.b64encode(copy).decode()
    settings.update(here=here, members_only=members_only, id=id, send_rows=send_rows)
    with_ = paths_of(with_)
    settings.update(with_=with_flag(with_), child_lent_rows=lent_rows and lent_rows.count)
    flags = [f"--{setting_name(key)}={flag_value(value)}" for key, value in settings.items() if value is not None]
    flags = [Secret(flag) if flag.startswith("--join=") else flag for flag in flags]
    flags += [f"--child-{what}" for what, line in sent.items() if line]
    flags += ["--child-unnamed"] * unnamed + ["--child-held-out"] * bool(folds)
    id_features = json.dumps(_id_features(voter, ids, person_names))
    child = Child(flags, os.environ | {"CAUCUS_CHILD_ID_FEATURES": id_features})
    node = Node("", "", name, voter.values, child, server)
    node._folds = folds
    node.rowwise = voter.card.get("row_wise", False)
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
        units = started.get("units", [])  # these lack rows if the node has only a sample
        folds.start(child.send, units if len(units) == len(voter.right) else persons, started.get("folds", []))
    _tell_membership(node, started, is_added=not replaced)
    _tell(node, voter, started, bool(lent_rows), not_lent)
    lends = "in_copy" in started
    holders = await_copies(node, with_votes=lends)  # the script may end next, and the copy's weight needs the votes
    if lends and lent_rows:
        tell_holders(holders)
    elif lends and started.get("teammates") and not holders:
        print('No online teammate has stored this model. Wait for one, or send a file: node.save("NAME.caucus")')
    return node


def _id_features(voter: Model, *id_lists: list[str] | None) -> list[int]:
    """Return the indexes of the features that have the ids or the persons, so that send_rows leaves them blank."""
    found = []
    for ids in filter(None, id_lists):
        found += features_with(pick(pick(ids, voter.indexes), voter.sample_indexes), voter.sample)
    return found


def _tell(node: "Node", voter: Model, started: dict[str, Any], answers: bool, not_lent: str) -> None:
    """Say how the start went. People publish notebooks, so this shows no link."""
    card = node.ask("/card")
    renamed = card["columns"][0]["name"] != voter.card["columns"][0]["name"]
    for note in map(in_python, started["notes"] or []):
        if renamed and note.startswith(node.name + ":"):
            print(note)  # that it got names from its team is no fault
        else:
            warnings.warn(note, stacklevel=3)
    if voter.doubt:
        warnings.warn(voter.doubt, stacklevel=3)
    if voter.card["facts"]:
        print(low_recall_warning(voter.card["facts"]["rare"]))
    if "left_behind" in started:
        names = " or ".join(f'name="{name}"' for name in started["left_behind"][:5])
        print(f"This is a new node in a new team. To rejoin your teammates with this model, add {names}.")
    print("Web UI: node.page. Teammates' join=: node.join_link. Both grant access, so do not publish them.")
    print(f"Leaderboard: node.evaluate(). Privacy report: !caucus privacy --node {node.url}")
    if "rare_labels" in started:
        print(started["rare_labels"])
    if "in_sample" in started:
        print(started["in_sample"])
    if "not_lent" in started:
        not_lent = in_python(started["not_lent"])
        not_lent += "" if answers or started.get("by_policy") else f". {CHOOSE}"
    if not_lent:
        node._not_lent = not_lent
        warnings.warn(f"The model votes, but it is not lent: {not_lent}", stacklevel=3)
    elif "in_copy" in started:
        what = "your predictions" if answers else "the model"
        print(f"Teammates can keep a copy of {what}. {started['in_copy']}")


def _tell_membership(node: "Node", started: dict[str, Any], is_added: bool) -> None:
    """Say whom the node has joined, and which of its settings are not from this call."""
    teammates = started.get("teammates", [])
    if teammates:
        more = f" and {len(teammates) - _LISTED} more" if len(teammates) > _LISTED else ""
        print(in_python(f"{node.name} is in a team with {', '.join(teammates[:_LISTED])}{more}."))
    own = [other for other in shared if other is not node and other.name in teammates]
    if own and is_added:
        first = own[0]
        print(f"This adds another member from this process. To replace {first.name}, use name={first._folder!r}.")
    if started.get("kept"):
        print(f"As last time: {as_arguments(started['kept'])}. To undo: node.set({as_arguments(started['reset'])})")
    if started.get("invited"):
        print(f"As the invitation asks: {as_arguments(started['invited'])}.")
