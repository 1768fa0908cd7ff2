"""Virtual environments, processes and Caucus nodes for the interoperability tests."""
import contextlib
import json
import os
import signal
import socket
import subprocess
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

import psutil

HERE = Path(__file__).parent
TIMEOUT = 300  # seconds; enough for a cold start on a busy machine
NO_TELEMETRY = {
    "DO_NOT_TRACK": "1",
    "BENTOML_DO_NOT_TRACK": "True",
    "GRADIO_ANALYTICS_ENABLED": "False",
    "HF_HUB_OFFLINE": "1",
    "MLFLOW_DISABLE_TELEMETRY": "true",
}


def install(name: str) -> Path:
    """Install requirements/NAME.txt into a cached virtual environment, and return its Python."""
    unpinned = os.environ.get("CAUCUS_UNPINNED") == "1"
    cache = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache"))
    folder = cache / "caucus-interop" / ("newest" if unpinned else "pinned") / name
    python = folder / "bin" / "python"
    if not python.exists():
        version = (HERE.parents[1] / ".python-version").read_text().strip()
        subprocess.run(["uv", "venv", "--quiet", "--clear", "--no-project", "--python", version, folder], check=True)
    command = ["install", "--upgrade", "--exact", "-r", f"{name}.in"] if unpinned else ["sync", f"{name}.txt"]
    subprocess.run(["uv", "pip", *command, "--python", python], cwd=HERE / "requirements", check=True)
    return python


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


def request(url: str, body: Any = None) -> tuple[int, bytes]:
    """GET url, or POST body as JSON. Return the status and the response, or status 0 if nothing listens."""
    data = None if body is None else json.dumps(body).encode()
    message = urllib.request.Request(url, data, {"Content-Type": "application/json"})
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(message, timeout=TIMEOUT) as response:
            return response.status, response.read()
    except urllib.error.HTTPError as error:
        return error.code, error.read()
    except OSError:
        return 0, b""


class Process:
    """A background process whose home and working directory is folder."""

    def __init__(self, folder: Path, program: Path, *args: object) -> None:
        self.folder = folder
        self.program = program
        self.env = {name: value for name, value in os.environ.items() if not name.startswith("CAUCUS_")}
        self.env.update(NO_TELEMETRY, HOME=str(folder), CAUCUS_STATE_DIR=str(folder / "state"))
        self.env.pop("PYTHONDONTWRITEBYTECODE", None)  # a server's workers would each compile its packages again
        self.env["PATH"] = f"{program.parent}{os.pathsep}{os.environ['PATH']}"
        with open(folder / "log", "w") as log:
            self.process = psutil.Popen(
                [program, *map(str, args)], cwd=folder, env=self.env,
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True,
            )

    def log(self) -> str:
        return (self.folder / "log").read_text(errors="replace")

    def wait_for(self, condition: Callable[[], bool]) -> None:
        deadline = time.monotonic() + TIMEOUT
        while not condition():
            assert self.process.poll() is None, f"the process exited:\n{self.log()}"
            assert time.monotonic() < deadline, f"timed out:\n{self.log()}"
            time.sleep(0.2)

    def stop(self) -> None:
        """Kill the process and its descendants. BentoML's workers leave the process group."""
        with contextlib.suppress(psutil.NoSuchProcess):
            self.process.suspend()  # a supervisor would replace its workers
            for child in self.process.children(recursive=True):
                with contextlib.suppress(psutil.NoSuchProcess):
                    child.kill()
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()


class Node(Process):
    """A running `caucus serve`."""

    def __init__(self, folder: Path, binary: Path, *flags: object) -> None:
        address = f"127.0.0.1:{free_port()}"
        self.url = f"http://{address}"
        super().__init__(folder, binary, "serve", "--nearby=false", "--listen", address, *flags)

    def call(self, path: str, body: Any = None) -> Any:
        """GET path, or POST body to it, and return the decoded response."""
        status, response = request(self.url + path, body)
        assert status == 200, f"{status} {response!r}\n{self.log()}"
        return json.loads(response)

    def run(self, *args: object) -> str:
        """Run a caucus command as the owner of this node, and return its standard output."""
        result = subprocess.run(
            [self.program, *map(str, args)], cwd=self.folder, env=self.env,
            stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT,
        )
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout
