"""A closed-loop HTTP load generator: each connection sends its next request when it has the response."""
import asyncio
import itertools
import json
import re
import time
from collections.abc import Iterator
from typing import Any

CONTENT_LENGTH = re.compile(rb"content-length: *(\d+)", re.IGNORECASE)


def encode(port: int, path: str, body: Any) -> bytes:
    data = json.dumps(body)
    return (f"POST {path} HTTP/1.1\r\nHost: 127.0.0.1:{port}\r\nContent-Type: application/json\r\n"
            f"Content-Length: {len(data)}\r\n\r\n{data}").encode()


async def connection(port: int, requests: Iterator[bytes], deadline: float) -> int:
    """Send requests until the deadline, and return how many. Any status but 200 is an error."""
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    count = 0
    while time.monotonic() < deadline:
        writer.write(next(requests))
        head = await reader.readuntil(b"\r\n\r\n")
        length = CONTENT_LENGTH.search(head)
        if not length or not head.startswith(b"HTTP/1.1 200"):
            raise RuntimeError(f"want status 200 with a Content-Length, got {head!r}")
        await reader.readexactly(int(length[1]))
        count += 1
    writer.close()
    return count


def run(port: int, path: str, bodies: list[Any], connections: int, seconds: float) -> tuple[int, float]:
    """POST the bodies in turn. Return the number of responses, and the seconds until the last one."""
    requests = itertools.cycle([encode(port, path, body) for body in bodies])
    start = time.monotonic()

    async def total() -> int:
        return sum(await asyncio.gather(*(connection(port, requests, start + seconds) for _ in range(connections))))

    return asyncio.run(total()), time.monotonic() - start
