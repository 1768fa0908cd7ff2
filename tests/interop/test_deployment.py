"""The Kubernetes manifest against the API schema, and its command line against a real node."""
import json
import re
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from harness import HERE, TIMEOUT, Process, free_port, request

MANIFEST = HERE.parents[1] / "configs" / "kubernetes" / "caucus.yaml"


def validate(python: Path, manifest: Path, version: str) -> subprocess.CompletedProcess[str]:
    command = [python.parent / "kubernetes-validate", "--strict", "--kubernetes-version", version, manifest]
    return subprocess.run([str(word) for word in command], capture_output=True, text=True, timeout=TIMEOUT)


@pytest.mark.parametrize("version", ["1.30", "1.37"])
def test_kubernetes_schema(venv: Callable[..., Path], version: str, tmp_path: Path) -> None:
    result = validate(venv("kubernetes"), MANIFEST, version)
    assert result.returncode == 0 and "statefulset/caucus" in result.stdout, result.stdout + result.stderr
    misspelt = tmp_path / "misspelt.yaml"
    misspelt.write_text(MANIFEST.read_text().replace("readinessProbe", "readynessProbe"))
    assert validate(venv("kubernetes"), misspelt, version).returncode != 0


def test_kubernetes_command_line(binary: Path, tmp_path: Path) -> None:
    text = MANIFEST.read_text()
    for name, command in re.findall(r'--from-literal=([\w-]+)="\$\((.*)\)"', text):
        (tmp_path / name).write_bytes(subprocess.check_output(command, shell=True))
    address = f"127.0.0.1:{free_port()}"
    line = " ".join(re.findall(r"(?m)^ +- (serve|--.*)$", text))
    local = {"$(POD_NAME)": "caucus-0", "/secrets": tmp_path, "caucus-peers:5001": address, ":5001": address}
    for old, new in local.items():
        line = re.sub(rf"(?<==){re.escape(old)}", str(new), line)
    pod = Process(tmp_path, binary, *line.split())
    try:
        pod.wait_for(lambda: request(f"http://{address}/readyz")[0] == 200)
        pod.process.terminate()
        assert pod.process.wait(TIMEOUT) == 0, pod.log()
    finally:
        pod.stop()
    events = [json.loads(record)["msg"] for record in pod.log().splitlines()]
    assert events == ["node started", "draining requests", "node stopped"]
