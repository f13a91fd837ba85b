"""Process handles that are safe against PID reuse."""

import os
import signal
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from pathlib import Path

PROC = Path("/proc")


@dataclass(frozen=True)
class Process:
    """A process, identified by its PID and its start time in clock ticks since boot."""

    pid: int
    start: int

    @classmethod
    def of(cls, pid: int) -> Process | None:
        """Return the process that currently has this PID, or None if it has exited or is a zombie."""
        fields = _stat(pid)
        if fields is None or fields[0] in ("Z", "X"):
            return None
        return cls(pid, int(fields[19]))

    def alive(self) -> bool:
        return Process.of(self.pid) == self

    def stopped(self) -> bool:
        """Return whether it is suspended by SIGSTOP."""
        fields = _stat(self.pid)
        return fields is not None and fields[0] == "T"

    def kill(self, number: int = signal.SIGKILL) -> None:
        """Send a signal, if this is still the same process."""
        if self.alive():
            try:
                os.kill(self.pid, number)
            except ProcessLookupError:
                return

    def children(self) -> list[Process]:
        try:
            pids = (PROC / f"{self.pid}/task/{self.pid}/children").read_text().split()
        except OSError:
            return []
        return [child for pid in pids if (child := Process.of(int(pid)))]


def _stat(pid: int) -> list[str] | None:
    try:
        # The program name is in parentheses and can contain anything, including parentheses and spaces.
        return (PROC / f"{pid}/stat").read_text(errors="replace").rsplit(")", 1)[1].split()
    except OSError, IndexError:
        return None


def find_processes(predicate: Callable[[int], bool]) -> list[Process]:
    """Return all visible processes whose PID satisfies the predicate."""
    pids = [int(entry) for entry in os.listdir(PROC) if entry.isdigit()]
    # Checked twice, since the PID may have been reused in between.
    return [process for pid in pids if predicate(pid) and (process := Process.of(pid)) and predicate(pid)]


def marked(mark: str) -> list[Process]:
    """Return the processes that were started with the environment entry `mark`."""
    wanted = mark.encode()
    return find_processes(lambda pid: wanted in _environment(pid))


def _environment(pid: int) -> list[bytes]:
    try:
        with open(f"/proc/{pid}/environ", "rb", buffering=0) as file:
            return file.read().split(b"\0")
    except OSError:
        return []


def in_network(namespace: Path) -> list[Process]:
    """Return the processes whose main thread is in the network namespace with this file."""
    try:
        wanted = namespace.stat()
    except OSError:
        return []
    return find_processes(lambda pid: same_namespace(pid, "net", wanted))


def same_namespace(pid: int, kind: str, wanted: os.stat_result) -> bool:
    """Return whether the process is in the namespace of this `kind` ("net", "pid" …) whose file status is `wanted`."""
    try:
        return os.path.samestat(os.stat(f"/proc/{pid}/ns/{kind}"), wanted)
    except OSError:
        return False


def lineage() -> set[int]:
    """Return the PIDs of this process and its ancestors, which must never be killed."""
    pids = set()
    pid = os.getpid()
    while pid > 0:
        pids.add(pid)
        fields = _stat(pid)
        pid = int(fields[1]) if fields else 0
    return pids


def wait_until(condition: Callable[[], bool], seconds: float, pause: float = 0.01) -> bool:
    """Poll until the condition holds. Return False on timeout. Slow conditions are polled less often than `pause`."""
    deadline = (polled_at := time.monotonic()) + seconds
    while not condition():
        now = time.monotonic()
        if now > deadline:
            return False
        time.sleep(max(pause, min(4 * (now - polled_at), 0.3)))
        polled_at = time.monotonic()
    return True


def wait_gone(processes: Iterable[Process], seconds: float = 10) -> bool:
    """Wait until all processes have exited. Return False on timeout."""
    left = list(processes)
    return wait_until(lambda: not any(process.alive() for process in left), seconds)
