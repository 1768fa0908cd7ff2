"""Reports on a prediction that takes long."""

import sys
import threading
import time

INTERVAL = 10.0  # seconds


class Progress:
    """Prints how many rows are done at each INTERVAL, also while one request is pending, until its block ends."""

    def __init__(self, total: int | None) -> None:
        self.done = 0
        self._of_total = f" of {total:,}" if total else ""
        self._ended = threading.Event()

    def __enter__(self) -> "Progress":
        threading.Thread(target=self._report, daemon=True).start()
        return self

    def __exit__(self, *exception: object) -> None:
        self._ended.set()

    def _report(self) -> None:
        start = time.monotonic()
        advice = " To limit the wait, set timeout= in seconds."
        while not self._ended.wait(INTERVAL):
            seconds = time.monotonic() - start
            text = f"Waiting for votes: {self.done:,}{self._of_total} rows after {seconds:.0f} s."
            print(text + advice, file=sys.stderr, flush=True)
            advice = ""
