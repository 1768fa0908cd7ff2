"""Builds the package with the usual tools, and installs it into new environments outside the checkout."""

import os
import pathlib
import runpy
import shutil
import struct
import subprocess
import sys

import pytest

ROOT = pathlib.Path(__file__).parents[2]
pytestmark = pytest.mark.usefixtures("share")  # for its directory and environment

VOTE = """
import pathlib, subprocess, caucus
assert pathlib.Path(caucus.__file__).with_name("py.typed").exists()
assert caucus.__version__.partition("+")[0] in subprocess.check_output([caucus._child.program(), "version"], text=True)
model = lambda rows: ["high" if row[0] > 9 else "low" for row in rows]
X = [[i] for i in range(20)]
with caucus.share(model, X, model(X)) as node:
    assert list(caucus.Classifier(node).predict([[3], [17]])) == ["low", "high"]
"""


def run(*command: str | pathlib.Path, **variables: str) -> None:
    inherited = {name: value for name, value in os.environ.items() if name not in ("CAUCUS_BIN", "PYTHONPATH")}
    subprocess.run(command, env=inherited | variables, check=True)


@pytest.fixture(scope="module")
def dist(tmp_path_factory: pytest.TempPathFactory) -> pathlib.Path:
    """A folder with an sdist, and a wheel that was built from it."""
    folder = tmp_path_factory.mktemp("dist")
    run(sys.executable, "-m", "build", "--outdir", folder, ROOT)
    return folder


@pytest.fixture
def python(tmp_path: pathlib.Path) -> pathlib.Path:
    """The interpreter of an empty environment. Its folder also has git, and serves as a PATH without Go."""
    run("uv", "venv", "--seed", "--python", sys.executable, tmp_path / "venv")
    (tmp_path / "venv/bin/git").symlink_to(str(shutil.which("git")))
    return tmp_path / "venv/bin/python"


def unoptimised_go() -> pathlib.Path:
    """Write Go settings that compile faster. pip brings another version of Go, which compiles all libraries again."""
    own = pathlib.Path(subprocess.check_output(["go", "env", "GOENV"], text=True).strip())
    settings = pathlib.Path("go.env").absolute()
    settings.write_text((own.read_text() if own.is_file() else "") + "\nGOFLAGS='-gcflags=all=-N -l -dwarf=false'\n")
    return settings


@pytest.mark.parametrize("source", ["*.whl", "*.tar.gz", "git"])
def test_pip_installs_without_go(source: str, dist: pathlib.Path, python: pathlib.Path) -> None:
    [requirement] = ["git+" + ROOT.as_uri()] if source == "git" else dist.glob(source)
    go = {"GOROOT": "", "GOGC": "400", "GOENV": str(unoptimised_go())}
    run(python, "-m", "pip", "install", requirement, PATH=str(python.parent), **go)
    run(python, "-c", VOTE, PATH="")


def test_editable_install(python: pathlib.Path) -> None:
    run(python, "-m", "pip", "install", "--editable", ROOT)
    run(python, "-c", VOTE + f"assert caucus.__file__.startswith({str(ROOT)!r})", PATH="")


def test_uv_builds_a_wheel_that_installs_into_a_target(python: pathlib.Path, tmp_path: pathlib.Path) -> None:
    run("uv", "build", "--python", python, "--out-dir", tmp_path, ROOT)
    run(python, "-m", "pip", "install", "--target", "target", *tmp_path.glob("*.whl"))
    run(python, "-c", VOTE, PATH="", PYTHONPATH="target")


def test_the_lend_extra_is_enough_to_lend(dist: pathlib.Path, python: pathlib.Path) -> None:
    [wheel] = dist.glob("*.whl")
    pins = [] if os.environ.get("CAUCUS_UNPINNED") else ["--constraints", ROOT / "python/requirements/current.txt"]
    run("uv", "pip", "install", "--python", python, *pins, f"{wheel}[lend]")
    run(python, "-c", """
import caucus
from sklearn.datasets import load_iris
from sklearn.ensemble import RandomForestClassifier
X, y = load_iris(return_X_y=True)
with caucus.share(RandomForestClassifier(5, random_state=0).fit(X, y), X, y, lend=True, held_out=False) as node:
    node.save("forest.caucus")
""", PATH="")
    assert pathlib.Path("forest.caucus").exists()


def test_stubs_match_their_modules(tmp_path: pathlib.Path) -> None:
    modules = [f"caucus.{stub.stem}" for stub in ROOT.glob("python/caucus/*.pyi")]
    (tmp_path / "mypy.ini").write_text("[mypy]\nignore_errors = True\n")  # make lint-python reports those
    run(sys.executable, "-m", "mypy.stubtest", "--mypy-config-file=mypy.ini", *modules)


def test_a_macos_wheel_needs_the_version_that_go_wrote(tmp_path: pathlib.Path) -> None:
    program = tmp_path / "caucus"  # the start of a Mach-O file: another command, then LC_BUILD_VERSION with macOS 13
    program.write_bytes(struct.pack("<16xI12x 2I64x 4I8x", 2, 0x19, 72, 0x32, 24, 1, 13 << 16))
    hook = runpy.run_path(str(ROOT / "python/tools/hatch_build.py"))
    assert hook["platform_tag"]("darwin/arm64", program) == "macosx_13_0_arm64"
