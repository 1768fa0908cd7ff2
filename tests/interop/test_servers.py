"""A node in front of a real model server predicts exactly what the model itself predicts."""
import csv
import json
import re
import shlex
import shutil
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from harness import HERE, Node, Process, free_port, request

READY_PATHS = {
    "flask": ["/numbers?feature0=1&feature1=1&feature2=1"],
    "django": ["/"],
    "fastapi": ["/openapi.json"],
    "mlflow": ["/ping"],
    "gradio": ["/config"],
    "bentoml": ["/readyz"],
    "mlserver": ["/v2/models/mixed/ready", "/v2/models/numbers/ready"],
    "kserve": ["/v2/models/mixed/ready"],
    "litserve": ["/health"],
}


class Server(Process):
    """A running script from the folder servers."""

    def __init__(self, folder: Path, python: Path, name: str) -> None:
        shutil.copytree(HERE / "servers", folder, dirs_exist_ok=True)
        port = free_port()
        self.url = f"http://127.0.0.1:{port}"
        super().__init__(folder, python, f"{name}_app.py", port)

    def data_flags(self, model: str) -> list[object]:
        return ["--data", self.folder / f"{model}.csv", "--label", "target"]

    def expected(self, model: str) -> tuple[list[dict[str, Any]], list[str]]:
        """Return some rows, and the model's own predictions for them."""
        saved = json.loads((self.folder / f"{model}.json").read_text())
        return saved["rows"], saved["labels"]


Serve = Callable[[str], Server]
Start = Callable[..., Node]


@pytest.fixture(scope="module")
def serve(venv: Callable[[str], Path], tmp_path_factory: pytest.TempPathFactory) -> Iterator[Serve]:
    """serve(NAME) returns a server that is ready. The tests share it."""
    servers: dict[str, Server] = {}

    def start(name: str) -> Server:
        if name not in servers:
            servers[name] = Server(tmp_path_factory.mktemp(name), venv(name), name)
        server = servers[name]
        server.wait_for(lambda: all(request(server.url + path)[0] == 200 for path in READY_PATHS[name]))
        return server

    yield start
    for server in servers.values():
        server.stop()


def predict(app: Node, rows: list[dict[str, Any]]) -> list[str]:
    replies = [app.call("/predict", {"features": row}) for row in rows]
    return [reply.get("label", reply) for reply in replies]


def predict_file(app: Node, file: Path) -> list[str]:
    app.run("consensus", file, "--save", "saved.csv", "--timeout", "60s")
    with open(app.folder / "saved.csv") as saved:
        return [row["prediction"] for row in csv.DictReader(saved)]


def vote_of_app(teammate: Node, row: dict[str, Any]) -> Any:
    votes = teammate.call("/consensus?quorum=2&timeout=60s", {"features": row})["votes"]
    return next(vote.get("label", vote) for vote in votes if vote["name"] == "app")


def join_link(member: Node) -> str:
    return member.url + "/" + re.findall(r"#join=[^\s\"]+", member.run("invite"))[0]


@pytest.mark.parametrize("name, path, model", [
    ("flask", "", "mixed"),
    ("fastapi", "", "mixed"),
    ("mlflow", "", "mixed"),
    ("gradio", "", "mixed"),
    ("bentoml", "", "mixed"),
    ("bentoml", "/columns", "mixed"),
    ("mlserver", "/v2/models/mixed", "mixed"),
    ("mlserver", "/v2/models/numbers", "numbers"),
    ("kserve", "", "numbers"),
    ("kserve", "/v1/models/records", "mixed"),
    ("kserve", "/v1/models/mixed", "mixed"),
    ("kserve", "/v2/models/mixed", "mixed"),
    ("litserve", "", "mixed"),
])
def test_predictions_are_the_models_own(serve: Serve, node: Start, name: str, path: str, model: str) -> None:
    server = serve(name)
    rows, labels = server.expected(model)
    app = node("--name", "app", "--upstream", server.url + path, *server.data_flags(model))
    assert predict(app, rows) == labels
    assert predict_file(app, server.folder / f"{model}-asked.csv") == labels
    teammate = node("--model", "tree", "--join", join_link(app), *server.data_flags(model))
    assert [vote_of_app(teammate, row) for row in rows] == labels


@pytest.mark.parametrize("name", ["fastapi", "mlflow"])
def test_declared_types_need_no_table(serve: Serve, node: Start, name: str) -> None:
    server = serve(name)
    rows, labels = server.expected("mixed")
    app = node("--upstream", server.url, "--label-names", "no,yes")
    assert predict(app, rows) == labels
    assert predict_file(app, server.folder / "mixed-asked.csv") == labels


@pytest.mark.parametrize("name, path, model", [
    ("flask", "/numbers", "numbers"),
    ("mlserver", "/v2/models/numbers", "numbers"),
])
def test_columns_are_named_by_a_teammate(serve: Serve, node: Start, name: str, path: str, model: str) -> None:
    server = serve(name)
    rows, labels = server.expected(model)
    teammate = node("--model", "tree", *server.data_flags(model))
    app = node("--upstream", server.url + path, "--join", join_link(teammate))
    app.wait_for(lambda: b"income" in request(app.url + "/card")[1])
    assert predict(app, rows) == labels


def test_an_app_without_a_table_gets_units_and_a_warning(serve: Serve, node: Start) -> None:
    server = serve("flask")
    rows, labels = server.expected("mixed")
    teammate = node("--model", "tree", *server.data_flags("mixed"))
    app = node("--name", "app", "--upstream", server.url + "/lenient", "--join", join_link(teammate))
    app.wait_for(lambda: b"income" in request(app.url + "/card")[1])
    assert predict(app, rows) == labels
    app.wait_for(lambda: "gets numbers for district," in app.log())


def test_an_app_that_parses_percentages_gets_text(serve: Serve, node: Start, tmp_path: Path) -> None:
    server = serve("flask")
    table = tmp_path / "percent.csv"
    table.write_text(re.sub(r"(?m)^\d+", r"\g<0>%", (server.folder / "mixed.csv").read_text()))
    rows, labels = server.expected("mixed")
    app = node("--upstream", server.url + "/percent", "--data", table, "--label", "target")
    assert predict(app, [row | {"age": f"{row['age']}%"} for row in rows]) == labels


def test_mlserver_with_another_column_order_gets_advice_that_works(serve: Serve, node: Start, tmp_path: Path) -> None:
    server = serve("mlserver")
    with open(server.folder / "numbers.csv") as source, open(tmp_path / "reordered.csv", "w") as reordered:
        csv.writer(reordered).writerows([row[2], row[0], row[1], row[3]] for row in csv.reader(source))
    flags = ["--upstream", server.url + "/v2/models/numbers", "--data", reordered.name, "--label", "target"]
    assert "age,income,children" in node(*flags).log()
    rows, labels = server.expected("numbers")
    assert predict(node(*flags, "--feature-names", "age,income,children"), rows) == labels


def serve_as_probed(server: Server, node: Start, binary: Path, folder: Path, upstream: str) -> str:
    """Run the command that `caucus probe` prints, compare the node with the model, and return all output."""
    probe = Process(folder, binary, "probe", upstream, *server.data_flags("mixed"))
    assert probe.process.wait() == 0, probe.log()
    app = node(*shlex.split(probe.log().splitlines()[-1])[2:])
    rows, labels = server.expected("mixed")
    assert predict(app, rows) == labels
    assert predict_file(app, server.folder / "mixed-asked.csv") == labels
    return probe.log() + app.log()


def test_a_flask_form_votes_with_a_web_page(serve: Serve, node: Start, binary: Path, tmp_path: Path) -> None:
    server = serve("flask")
    assert "--reply-values percent" in serve_as_probed(server, node, binary, tmp_path, server.url + "/form")


def test_a_django_form_votes_with_a_pasted_request(serve: Serve, node: Start, binary: Path, tmp_path: Path) -> None:
    server = serve("django")
    assert request(server.url + "/apply/", {})[0] == 403
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(server.url + "/login/") as page:
        cookies = [line.split(";")[0] for line in page.headers.get_all("Set-Cookie")]
        token = re.findall(r'value="(\w+)"', page.read().decode())[0]
    form = f"csrfmiddlewaretoken={token}&age=40&income=50&owner=True&term=36+months&district=01067&doors=4&city=Oslo"
    command = shlex.join(["curl", server.url + "/apply/", "-b", "; ".join(cookies), "--data-raw", form])
    output = serve_as_probed(server, node, binary, tmp_path, command)
    for secret in token, *(cookie.split("=")[1] for cookie in cookies):
        assert secret not in output
