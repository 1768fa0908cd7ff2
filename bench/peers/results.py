"""Caches each measurement outside the checkout, so that an interrupted run continues where it stopped."""
import hashlib
import json
import os
import sys
import time
from collections.abc import Callable
from functools import cache
from pathlib import Path
from typing import Any

import splits
from splits import Split

HERE = Path(__file__).resolve().parent
RESULTS = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")) / "caucus-peers" / "results"

# {"predictions": {method: one row per test row}, "cpu": seconds of training, if measured}
Result = dict[str, Any]


@cache
def folder(step: str) -> Path:
    """Return where a step's results go. Other pinned versions, or another Caucus, give another folder."""
    packages = "caucus" if step in ("stacking", "contest") else step
    inputs = [HERE / "requirements" / f"{packages}.txt"]
    if step in ("caucus", "contest", "serving"):
        inputs.append(Path(os.environ["CAUCUS_BIN"]))
    if step in ("contest", "serving"):
        inputs += sorted((HERE.parents[1] / "python" / "caucus").glob("*.py"))
    digest = hashlib.sha256(b"".join(path.read_bytes() for path in inputs)).hexdigest()[:12]
    return RESULTS / f"{step}-{digest}"


def file_name(split: Split) -> str:
    return f"{split.table}-{split.digest}-{split.seed}.json"


def publish(step: str) -> None:
    """Make load read the results of this run of step."""
    (RESULTS / step).unlink(missing_ok=True)
    (RESULTS / step).symlink_to(folder(step).name)


def save(path: Path, result: Result) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    partial = path.with_suffix(".partial")
    partial.write_text(json.dumps(result, default=lambda array: array.tolist()))
    partial.replace(path)


def load(step: str, name: str) -> Result:
    """Return a result of the last complete run of step."""
    path = RESULTS / step / name
    if not path.exists():
        raise SystemExit(f"{path} is missing; measure it with make peers ONLY={step}")
    return dict(json.loads(path.read_text()))


def measure(step: str, method: Callable[[Split], Result], chosen: list[Split]) -> None:
    """Run method on each split that has no result yet, and print progress."""
    for count, split in enumerate(chosen, 1):
        path = folder(step) / file_name(split)
        if path.exists():
            continue
        start = time.monotonic()
        save(path, method(split))
        seconds = time.monotonic() - start
        print(f"{step} {count}/{len(chosen)}: {split.table}, split {split.seed}, {seconds:.0f} s", flush=True)
    publish(step)


def arguments() -> list[Split]:
    """Return the splits of the folders that the command line names."""
    return splits.read_all([Path(argument) for argument in sys.argv[1:]])
