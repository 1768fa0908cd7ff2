"""Measures the CPU time and the peak memory of this process's descendants, and of itself. It needs Linux."""
import contextlib
import ctypes
import dataclasses
import os
import pathlib
import re
import threading
import time
from collections.abc import Callable, Iterable

SELF = pathlib.Path("/proc/self")
IDLE_SECONDS = 0.3
IDLE_CPU = 0.015  # one clock tick


@dataclasses.dataclass(frozen=True)
class Usage:
    seconds: float  # of all processes
    megabytes: float  # of the largest one


def median(usages: Iterable[Usage]) -> Usage:
    ordered = sorted(usages, key=lambda usage: usage.seconds)
    return ordered[len(ordered) // 2]


def adopt_orphans() -> None:
    """Keep counting a process whose parent has ended, such as the one that cross-validates a shared model."""
    set_child_subreaper = 36  # prctl(2)
    ctypes.CDLL(None).prctl(set_child_subreaper, 1, 0, 0, 0)


def descendants(parent: pathlib.Path = SELF) -> list[pathlib.Path]:
    found = []
    with contextlib.suppress(OSError):  # it has ended
        for thread in list((parent / "task").iterdir()):
            with contextlib.suppress(OSError):
                for pid in (thread / "children").read_text().split():
                    child = pathlib.Path("/proc", pid)
                    found += [child, *descendants(child)]
    return found


def descendants_seconds() -> float:
    """Return the CPU time of the descendants, running or ended."""
    ticks = 0
    for process in descendants():
        with contextlib.suppress(OSError):  # it has ended
            fields = (process / "stat").read_text().rpartition(")")[2].split()
            ticks += sum(map(int, fields[11:15]))  # utime, stime, cutime and cstime in proc(5)
    ended = os.times()
    return ended.children_user + ended.children_system + ticks / os.sysconf("SC_CLK_TCK")


def has_started(process: pathlib.Path) -> bool:
    """Report whether it runs its own program. Until then, it has its parent's memory."""
    with contextlib.suppress(OSError):  # it has ended
        return (process / "cmdline").read_bytes() != (SELF / "cmdline").read_bytes()
    return False


def peak_megabytes(process: pathlib.Path) -> float:
    with contextlib.suppress(OSError):  # it has ended
        if peak := re.search(r"VmHWM:\s+(\d+)", (process / "status").read_text()):
            return int(peak[1]) / 1024
    return 0


def wait_until_idle() -> None:
    while True:
        before = descendants_seconds()
        time.sleep(IDLE_SECONDS)
        if descendants_seconds() - before < IDLE_CPU:
            return


def measure(work: Callable[[], object], includes_self: bool) -> Usage:
    own = [SELF] if includes_self else []
    for process in own + descendants():
        (process / "clear_refs").write_text("5")  # resets the peak
    peaks: list[float] = [0]
    done = threading.Event()
    watcher_seconds = 0.0

    def watch() -> None:
        """Sample the peaks, since the getrusage of a child includes its parent's memory."""
        nonlocal watcher_seconds
        while not done.wait(0.02):
            peaks.extend(map(peak_megabytes, filter(has_started, descendants())))
        watcher_seconds = time.thread_time()

    watcher = threading.Thread(target=watch)
    descendants_start = descendants_seconds()
    own_start = time.process_time()
    watcher.start()
    try:
        work()
    finally:
        done.set()
        watcher.join()
    seconds = descendants_seconds() - descendants_start
    if includes_self:
        seconds += time.process_time() - own_start - watcher_seconds
    peaks.extend(map(peak_megabytes, own + descendants()))
    return Usage(seconds, max(peaks))
