"""Runs the binary in CAUCUS_BIN, and asks its nodes."""
import contextlib
import json
import os
import pathlib
import re
import subprocess
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from typing import Any

from usage import wait_until_idle

TIMEOUT = 600  # seconds
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def run(*arguments: str) -> None:
    command = [os.environ["CAUCUS_BIN"], *arguments]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT)
    if done.returncode:
        raise RuntimeError(f"caucus {arguments[0]}: {done.stderr}")


def wait_for(find: Callable[[], Any]) -> Any:
    deadline = time.monotonic() + TIMEOUT
    while not (found := find()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited for {TIMEOUT} s")
        time.sleep(0.1)
    return found


class Node:
    """A running `caucus serve`, which ends with the stack."""

    def __init__(self, stack: contextlib.ExitStack, name: str, *flags: str) -> None:
        self.name = name
        self.log = pathlib.Path(f"{name}.log")
        command = [os.environ["CAUCUS_BIN"], "serve", "--name", name, "--listen=127.0.0.1:0", "--nearby=false", *flags]
        with self.log.open("w") as log:
            self.process = stack.enter_context(
                subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log))
        stack.callback(self.process.kill)
        self.page, self.url, self.password = wait_for(self.find_page).group(0, 1, 2)

    def find_page(self) -> re.Match[str] | None:
        output = self.log.read_text()
        if self.process.poll() is not None:
            raise RuntimeError(f"{self.name} has ended: {output}")
        return re.search(r"(http://localhost:\d+)/#password=([\w-]+)", output)

    def run(self, *arguments: str) -> None:
        run(*arguments, "--node", self.name)

    def ask(self, route: str, body: Any = None) -> Any:
        """Call a route such as "GET /card". A body is sent as JSON, unless it is bytes."""
        method, path = route.split()
        if body is not None and not isinstance(body, bytes):
            body = json.dumps(body).encode()
        headers = {"Authorization": f"Bearer {self.password}"}
        request = urllib.request.Request(self.url + path, body, headers, method=method)
        try:
            with DIRECT.open(request, timeout=TIMEOUT) as reply:
                return json.load(reply)
        except urllib.error.HTTPError as error:
            raise RuntimeError(f"{route}: {error.read().decode()}") from None

    def settle(self, members: int) -> None:
        """Wait until so many members are online, and all have fitted their weights."""
        wait_for(lambda: sum(member["state"] == "online" for member in self.ask("GET /members")["members"]) == members)
        self.ask("GET /weights")
        wait_until_idle()
