"""Fresh exports give the predictions of the library that made them, and of onnxruntime."""
import csv
import json
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from harness import HERE, TIMEOUT, Node, Process


@pytest.fixture(scope="module")
def exports(venv: Callable[..., Path], tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("exports")
    python = venv("exporters")
    subprocess.run([python, HERE / "exports.py", folder], check=True, timeout=TIMEOUT)
    return folder


def run(binary: Path, folder: Path, *args: object) -> tuple[int, str]:
    process = Process(folder, binary, *args)
    try:
        return process.process.wait(TIMEOUT), process.log()
    finally:
        process.stop()


def matches(cell: str, expected: Any) -> bool:
    if isinstance(expected, str):
        return cell == expected
    return bool(cell and float(cell) == pytest.approx(expected, rel=1e-5, abs=1e-5))


def count_differences(binary: Path, case: Path) -> dict[str, int]:
    """Return how many of Caucus's predictions differ from the library's and, for ONNX, from onnxruntime's."""
    paths = [case / "library.json", *case.glob("onnxruntime.json")]
    oracles = {path.stem: json.loads(path.read_text()) for path in paths}
    flags = ["--probabilities"] if len(oracles["library"]) > 1 else []
    status, log = run(binary, case, "consensus", next(case.glob("model.*")), "rows.csv", "--save", "out.csv", *flags)
    assert status == 0, log
    rows = list(csv.DictReader((case / "out.csv").read_text("utf-8-sig").splitlines()))
    assert len(rows) == len(oracles["library"]["prediction"]), log
    return {
        name: sum(not all(matches(row[key], columns[key][i]) for key in columns) for i, row in enumerate(rows))
        for name, columns in oracles.items()
    }


def test_predictions_equal_the_library(binary: Path, exports: Path) -> None:
    counts = {case.name: count_differences(binary, case) for case in (exports / "exact").iterdir()}
    assert {name: count for name, count in counts.items() if any(count.values())} == {}


def test_documented_losses_are_the_exporters(binary: Path, exports: Path) -> None:
    """If an exporter stops losing something, remove it from docs/reference/external-models.md."""
    counts = {case.name: count_differences(binary, case) for case in (exports / "lossy").iterdir()}
    assert {name: count for name, count in counts.items() if count.get("onnxruntime") or not count["library"]} == {}


@pytest.mark.parametrize("file, name", [
    ("model.txt", "LightGBM"), ("model.cbm", "CatBoost"), ("model.ubj", "XGBoost"),
    ("model.skops", "a skops"), ("model.joblib", "pickle"), ("forest.onnx", "2 of its 3 classes"),
])
def test_unsupported_formats_are_named(binary: Path, exports: Path, file: str, name: str) -> None:
    for args in [("consensus", file, "rows.csv"), ("serve", file, "--nearby=false", "--listen", "127.0.0.1:0")]:
        status, log = run(binary, exports / "unsupported", *args)
        assert status != 0 and name in log, log


def test_boolean_target(node: Callable[..., Node], exports: Path, tmp_path: Path) -> None:
    case = exports / "exact" / "logistic-boolean"
    predictions = json.loads((case / "library.json").read_text())["prediction"]
    target = ["label", *(str(prediction == "1") for prediction in predictions)]
    lines = (case / "rows.csv").read_text().splitlines()
    table = tmp_path / "table.csv"
    table.write_text("".join(f"{line},{cell}\n" for line, cell in zip(lines, target)))

    assert node(case / "model.onnx", "--data", table).call("/predict?age=3&income=3")["label"] == "True"
    scores = json.loads(node(case / "model.onnx").run("evaluate", table, "--json"))
    assert scores["members"][0]["accuracy"] == 1, scores
