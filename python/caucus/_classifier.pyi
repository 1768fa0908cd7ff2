from collections.abc import Mapping, Sequence
from typing import Any

from typing_extensions import Self

from ._team import Team

# Arrays are Any: they are NumPy's if the program has imported NumPy, and lists otherwise.
class Classifier(Team):
    labels_: Sequence[Any]
    threshold: Mapping[Any, float] | str | None
    def __init__(
        self,
        node: Any = None,
        *,
        for_: str | None = None,
        here: bool = False,
        timeout: float | None = None,
        weights: Mapping[str, float] | None = None,
        live: bool = False,
        quorum: int | None = None,
        threshold: Mapping[Any, float] | str | None = None,
    ) -> None: ...
    def fit(self, X: Any, y: Any) -> Self: ...
    def predict(self, X: Any) -> Any: ...
    def predict_proba(self, X: Any) -> Any: ...
    def score(self, X: Any, y: Any, sample_weight: Any = None) -> float: ...
    @property
    def classes_(self) -> Any: ...
    def __setstate__(self, state: dict[str, Any]) -> None: ...
    def __sklearn_tags__(self) -> Any: ...
