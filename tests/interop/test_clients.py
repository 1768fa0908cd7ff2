"""Our HTTP API against KServe's client, a generated TypeScript client, and its own OpenAPI document."""
import json
import random
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from harness import HERE, TIMEOUT, Node

# An XGBoost regressor with the categories "01", "1", "NA" and " 1". It predicts 1 for "1" or a missing value, else 2.
PLANS = {"learner": {
    "feature_names": ["plan"],
    "objective": {"name": "reg:squarederror"},
    "learner_model_param": {"base_score": "0", "num_feature": "1"},
    "gradient_booster": {"name": "gbtree", "model": {
        "cats": {"enc": [{"offsets": [0, 2, 3, 5, 7], "values": list(b"011NA 1")}]},
        "tree_info": [0],
        "trees": [{
            "left_children": [1, -1, -1], "right_children": [2, -1, -1], "default_left": [1, 0, 0],
            "split_indices": [0, 0, 0], "split_conditions": [0, 1, 2], "split_type": [1, 0, 0],
            "categories": [0, 2, 3], "categories_sizes": [3],
        }],
    }},
}}

# Requests are not checked against the schema: the API accepts more forms than it lists, and rows must fit the model.
CHECKS = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance"

# These could make the node call another address, end its membership, or change the password of this test.
EXCLUDED = ["PATCH /settings", "GET /doctor", "POST /leave", "POST /credentials/rotate"]

# These end the node, so each task tries one of them, and does that last.
STOPS = {"classification": "POST /stop", "regression with a hidden test": "POST /stop/only"}

CONFIG = """
[[operations]]
include-path-regex = "^/consensus"
checks.not_a_server_error.expected-statuses = ["2xx", "4xx", "503"]  # 503 is the documented reply to a missed quorum

[[operations]]
include-name = "POST /via/{id}/predict"
parameters.id = "%s"

[[operations]]
include-path = "/marks/{name}"
parameters.name = "1.csv"

[[operations]]
include-path = "/monitor"
parameters.follow = "false"  # otherwise the reply never ends
"""


def test_kserve_client(venv: Callable[..., Path], node: Callable[..., Node], tmp_path: Path) -> None:
    model = tmp_path / "model.json"
    model.write_text(json.dumps(PLANS))
    urls = [node("--model", "randforest").url, node(model, "--name", "plans").url]
    subprocess.run([venv("kserve"), HERE / "kserve_client.py", *urls], check=True, timeout=TIMEOUT)


def write_houses(path: Path, seed: int) -> Path:
    generator = random.Random(seed)
    lines = ["area,town,price"]
    for _ in range(150):
        area = generator.uniform(30, 200)
        lines.append(f"{area:.1f},{generator.choice(['Bern', 'Oslo'])},{generator.gauss(3 * area, 60):.1f}")
    path.write_text("\n".join(lines))
    return path


def test_typescript_client(node: Callable[..., Node], tmp_path: Path) -> None:
    server = node(write_houses(tmp_path / "houses.csv", 1), "--label", "price", "--model", "linear", "--name", "ana")
    project = shutil.copytree(HERE / "typescript", tmp_path / "project")

    def run(command: str) -> str:
        result = subprocess.run(command.split(), cwd=project, capture_output=True, text=True, timeout=TIMEOUT)
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    run("npm install --ignore-scripts --no-audit --no-fund")
    run(f"node_modules/.bin/openapi-typescript {server.url}/openapi.json -o caucus.ts")
    run("node_modules/.bin/eslint --max-warnings 0 client.ts")
    run("node_modules/.bin/tsc --strict --target es2022 --module nodenext client.ts")
    got = json.loads(run(f"node client.js {server.url} {server.run('invite', '--password')}"))

    wanted = [server.call(f"/predict?{row}")["prediction"] for row in 4 * ["area=100&town=Oslo"] + ["area=40"]]
    assert got.pop("predictions") == pytest.approx(wanted)
    assert got == {"counted": 1, "voters": ["ana"], "members": ["ana"], "refused": 401}


@pytest.mark.parametrize("task", STOPS)
def test_schemathesis(venv: Callable[..., Path], node: Callable[..., Node], tmp_path: Path, task: str) -> None:
    flags: list[object] = ["--model", "tree", "--name", "ana"]
    if task != "classification":
        train, test = write_houses(tmp_path / "train.csv", 1), write_houses(tmp_path / "test.csv", 2)
        flags += [train, "--label", "price", "--test", test]
    server = node(*flags)
    (tmp_path / "schemathesis.toml").write_text(CONFIG % json.loads(server.run("members", "--json"))["self"])
    password = server.run("invite", "--password").strip()
    command = [
        venv("schemathesis").with_name("schemathesis"), "run", f"{server.url}/openapi.json",
        "--header", f"Authorization: Bearer {password}", "--checks", CHECKS,
        "--phases", "examples,fuzzing", "--seed", "1", "--max-examples", "20", "--generation-database", "none",
        "--suppress-health-check", "all", "--request-timeout", str(TIMEOUT), "--max-redirects", "0",
    ]
    others = [f"--exclude-name={name}" for name in [*EXCLUDED, *STOPS.values()]]
    for selection in others, [f"--include-name={STOPS[task]}"]:
        subprocess.run([*command, *selection], cwd=tmp_path, check=True, timeout=2 * TIMEOUT)
    assert server.process.wait(TIMEOUT) == 0
