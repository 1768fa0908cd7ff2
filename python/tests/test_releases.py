"""The package and the binary work with those of 0.8.0, and all four pairs give the same answers."""

import json
import os
import pathlib
import pickle
import subprocess
import sys
from typing import Any

import pytest

import caucus
from caucus._child import program

pytestmark = pytest.mark.current

HERE = pathlib.Path(__file__).resolve().parent
RELEASE = "c566573b"  # 0.8.0, the last one with JSON rows


def answers(packages: pathlib.Path, binary: Any, folder: pathlib.Path) -> Any:
    folder.mkdir()
    settings = {"PYTHONPATH": packages, "CAUCUS_BIN": binary, "CAUCUS_STATE_DIR": folder / "state"}
    environment = os.environ | {name: str(value) for name, value in settings.items()}
    subprocess.run([sys.executable, HERE / "release_answers.py"], cwd=folder, env=environment, check=True, timeout=900)
    return json.loads((folder / "answers.json").read_text())


@pytest.mark.usefixtures("share")  # for its environment
def test_packages_and_binaries_of_both_releases_agree(tmp_path: pathlib.Path) -> None:
    archive = subprocess.check_output(["git", "-C", HERE.parents[1], "archive", RELEASE])
    subprocess.run(["tar", "-x", "-C", tmp_path], input=archive, check=True)
    # These are the flags of tests/e2e, so both share Go's cache.
    flags = ["-buildvcs=false", "-tags=nomsgpack", "-trimpath", "-gcflags=caucus/...=-N -l -dwarf=false"]
    build = ["go", "build", *flags, "-o", "old", "./cmd/caucus"]
    subprocess.run(build, cwd=tmp_path, env=os.environ | {"CGO_ENABLED": "0"}, check=True)
    packages = {"old": tmp_path / "python", "new": pathlib.Path(caucus.__file__).resolve().parents[1]}
    binaries = {"old": tmp_path / "old", "new": program()}

    expected = answers(packages["old"], binaries["old"], tmp_path / "expected")
    assert expected["forest"]["trained"] == 7 + 90  # 90 copies of the first row have an odd unused value
    assert {outcome for outcome, *_ in expected["regression"]["alone"]} == {"ok", "abstain"}
    for package, binary in ("new", "new"), ("new", "old"), ("old", "new"):
        actual = answers(packages[package], binaries[binary], tmp_path / f"{package}-{binary}")
        for model in expected:
            assert actual[model] == expected[model], f"{model}: {package} package, {binary} binary"


def test_a_classifier_pickled_by_the_first_release_keeps_its_class_types(share: Any) -> None:
    rows, classes = [[i] for i in range(20)], [0] * 10 + [1] * 10
    old = caucus.Classifier.__new__(caucus.Classifier)
    node = share(lambda rows: [int(row[0] > 9) for row in rows], rows, classes)
    vars(old).update(node=node, labels_={"1": 1, "0": 0})
    team = pickle.loads(pickle.dumps(old))
    assert list(team.predict(rows)) == classes
    assert list(team.classes_) == [0, 1]


def test_share_warns_that_an_old_binary_forgets_restrictions(share: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("caucus._share.version_of", lambda card: (0, 9))
    with pytest.warns(UserWarning, match="may not keep restrictions"):
        share(lambda rows: [int(row[0] > 9) for row in rows], [[i] for i in range(20)], [0] * 10 + [1] * 10)
