import os
from collections.abc import Callable, Iterable, Mapping
from typing import Any, TypeAlias

from ._node import Node

_Path: TypeAlias = str | os.PathLike[str]

def share(
    model: Any,
    X: Any = None,
    y: Any = None,
    *,
    prepare: Callable[[Any], Any] | None = None,
    join: str | None = None,
    name: str | None = None,
    columns: Iterable[Any] | None = None,
    labels: Mapping[Any, Any] | Iterable[Any] | None = None,
    test: tuple[Any, Any] | list[Any] | None = None,
    lend: bool | Any = False,
    here: bool | None = None,
    members_only: bool | None = None,
    held_out: Any = None,
    with_: _Path | Iterable[_Path] | None = None,
    id: str | None = None,
    rowwise: bool | None = None,
    weights: Mapping[str, float] | str | None = None,
    trust: Iterable[str] | str | None = None,
    person: Any = None,
    send_rows: bool | None = None,
    **settings: object,
) -> Node: ...
