import os
from collections.abc import Mapping
from contextlib import AbstractContextManager
from typing import Any, TypeAlias

from ._scoreboard import Scoreboard

_Path: TypeAlias = str | os.PathLike[str]

LOCAL: tuple[str, ...]
shared: list[Node]

class Members(list[dict[str, Any]]): ...

class Node(AbstractContextManager[Node]):
    url: str
    password: str
    name: str
    rowwise: bool
    labels: Mapping[str, Any]
    def __init__(
        self,
        url: str,
        password: str = "",
        name: str = "",
        labels: Mapping[str, Any] = {},
        child: Any = None,
        server: Any = None,
    ) -> None: ...
    @property
    def join_link(self) -> str: ...
    @property
    def page(self) -> str: ...
    @property
    def worth(self) -> dict[str, Any]: ...
    @property
    def members(self) -> Members: ...
    def evaluate(
        self, X: Any = None, y: Any = None, *, for_: str | None = None, threshold: Any = None
    ) -> Scoreboard: ...
    def save(self, file: _Path) -> None: ...
    def set(self, **settings: Any) -> dict[str, Any]: ...
    def close(self) -> None: ...
    def ask(self, path: str, question: Any = None) -> Any: ...
    def __exit__(self, *problem: object) -> None: ...
    def __copy__(self) -> Node: ...
    def __deepcopy__(self, memo: Any) -> Node: ...
