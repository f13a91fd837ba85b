"""Run probes concurrently and within a time limit. Written by NAS Cluster GUI.

A probe is a function `probe_MODULE.FUNCTION(deadline, **arguments)`. It returns if it succeeds, and otherwise raises
ProbeFailure or OSError. These modules run on the workstation and on the nodes, so they use only the standard library
of Python 3.7. They are compiled for each run on a node: import slow modules inside the function that needs them.
"""

from __future__ import annotations

import errno
import json
import os
import sys
import threading
import time

TYPE_CHECKING = False  # Importing `typing` would take as long as starting Python.
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    Request = dict[str, Any]  # "kind", "arguments", and "isolated" for a probe that gets its own process
    Report = dict[str, Any]  # "seconds", and for a failure also "failure" and "detail"

# The values of `nasclustergui.core.probes.FailureKind`.
UNREACHABLE = "unreachable"
DENIED = "denied"
NO_RESPONSE = "no-response"
BAD_RESPONSE = "bad-response"
LOGIN = "login"
PERMISSION = "permission"
MISSING = "missing"
READ_ONLY = "read-only"
NO_SPACE = "no-space"
NO_INODES = "no-inodes"
QUOTA = "quota"
IO_ERROR = "io-error"
NOT_SET_UP = "not-set-up"
CANNOT_RUN = "cannot-run"

LOCK_FILE = "/run/nascluster-probes.lock"
MAX_THREADS = 256
MAX_PROCESSES = 4  # Probes that work at the same time on a node, whoever has started them
MAX_DETAIL_LENGTH = 300
GRACE = 0.5  # Seconds for a probe to report its own timeout, which says more than the runner's.
FAILURES_BY_ERRNO = {
    errno.EACCES: PERMISSION,
    errno.EPERM: PERMISSION,
    errno.ENOENT: MISSING,
    errno.ENOTDIR: MISSING,
    errno.EROFS: READ_ONLY,
    errno.ENOSPC: NO_SPACE,
    errno.EDQUOT: QUOTA,
    errno.ETIMEDOUT: NO_RESPONSE,
    errno.ECONNRESET: BAD_RESPONSE,
    errno.EPIPE: BAD_RESPONSE,
    errno.EMFILE: CANNOT_RUN,
}


class ProbeFailure(Exception):
    """A probe has failed. `kind` is one of the constants above, and `detail` is the evidence."""

    def __init__(self, kind: str, detail: str = "") -> None:
        super().__init__(detail)
        self.kind = kind
        self.detail = detail


class Deadline:
    """The time limit of a probe."""

    def __init__(self, seconds: float) -> None:
        self.ends_at = time.monotonic() + seconds

    def remaining(self) -> float:
        """Return the seconds left. Raises ProbeFailure if there are none."""
        seconds = self.ends_at - time.monotonic()
        if seconds <= 0:
            raise ProbeFailure(NO_RESPONSE)
        return seconds


def failure_report(kind: str, seconds: float, detail: str = "") -> Report:
    return {"seconds": seconds, "failure": kind, "detail": " ".join(detail.split())[:MAX_DETAIL_LENGTH]}


def find_function(kind: str) -> Callable[..., object]:
    module, _dot, name = kind.partition(".")
    function: Callable[..., object] = getattr(__import__(f"probe_{module}"), name)
    return function


def run_probe(request: Request, deadline: Deadline) -> Report:
    """Run one probe in this thread."""
    started_at = time.monotonic()
    try:
        find_function(request["kind"])(deadline, **request["arguments"])
    except ProbeFailure as failure:
        return failure_report(failure.kind, time.monotonic() - started_at, failure.detail)
    except OSError as error:
        is_timeout = type(error).__name__ in ("timeout", "TimeoutError")  # `socket.timeout` before Python 3.10
        kind = NO_RESPONSE if is_timeout else FAILURES_BY_ERRNO.get(error.errno or 0, IO_ERROR)
        return failure_report(kind, time.monotonic() - started_at, error.strerror or "")
    except Exception as error:
        return failure_report(CANNOT_RUN, time.monotonic() - started_at, repr(error))
    return {"seconds": time.monotonic() - started_at}


def try_to_lock(descriptor: int, offset: int) -> bool:
    import fcntl

    try:
        fcntl.lockf(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB, 1, offset)
    except OSError:
        return False
    return True


def wait_for_turn(lock: int, seconds: float) -> None:
    """Wait until few other probes are at work, but not for long, since they may hang."""
    ends_at = time.monotonic() + seconds
    places = range(2**32, 2**32 + MAX_PROCESSES)  # Behind the probes' own locks
    while not any(try_to_lock(lock, place) for place in places) and time.monotonic() < ends_at:
        time.sleep(0.02)


def run_exclusively(request: Request, deadline: Deadline, max_wait: float) -> Report:
    """Run the probe unless an earlier run still hangs, so that processes never pile up behind a hung mount."""
    import zlib

    started_at = time.monotonic()
    identity = json.dumps([request["kind"], request["arguments"]], sort_keys=True)
    try:
        lock = os.open(LOCK_FILE, os.O_WRONLY | os.O_CREAT, 0o600)
    except OSError:  # A full /run is no reason not to probe.
        return run_probe(request, deadline)
    while time.monotonic() < deadline.ends_at:
        if try_to_lock(lock, zlib.crc32(identity.encode())):
            wait_for_turn(lock, max_wait - (time.monotonic() - started_at))
            return run_probe(request, deadline)
        time.sleep(0.05)
    return failure_report(NO_RESPONSE, time.monotonic() - started_at)


def start_process(request: Request, deadline: Deadline, max_wait: float) -> int:
    """Start a probe in a process of its own, and return the pipe on which it reports.

    The process is never killed and outlives the SSH session, so it always removes what it has written.
    """
    reader, writer = os.pipe()
    if os.fork():
        os.close(writer)
        return reader
    try:
        os.setsid()
        null = os.open(os.devnull, os.O_RDWR)
        for descriptor in (0, 1, 2):
            os.dup2(null, descriptor)
        os.write(writer, json.dumps(run_exclusively(request, deadline, max_wait)).encode())
    finally:
        os._exit(0)


def read_process_report(reader: int, deadline: Deadline) -> Report | None:
    """Return the report of a probe's process, or None if it has not finished in time."""
    import select

    poller = select.poll()
    poller.register(reader, select.POLLIN)
    try:
        if not poller.poll(1000 * max(0.0, deadline.ends_at + GRACE - time.monotonic())):
            return None
        report: Report = json.loads(os.read(reader, 65536))
    except ValueError:
        return failure_report(CANNOT_RUN, 0.0, "the probe's process ended without a result")
    finally:
        os.close(reader)
    return report


def run_in_threads(requests: dict[int, Request], timeout: float) -> dict[int, Report]:
    """Run probes in threads, and return the reports of those that have finished in time."""
    waiting = list(requests.items())
    reports: dict[int, Report] = {}
    deadline = Deadline(timeout)

    def work() -> None:
        while True:
            try:
                index, request = waiting.pop()
            except IndexError:
                return
            if time.monotonic() > deadline.ends_at - timeout / 2:  # Too little time is left to blame the endpoint.
                reports[index] = failure_report(CANNOT_RUN, 0.0, "too many probes are waiting for a response")
            else:
                reports[index] = run_probe(request, deadline)

    threads: list[threading.Thread] = []
    while waiting and len(threads) < min(MAX_THREADS, len(requests)):
        threads.append(threading.Thread(target=work, name="probe", daemon=True))
        threads[-1].start()
    for thread in threads:
        thread.join(max(0.0, deadline.ends_at + GRACE - time.monotonic()))
    return dict(reports)


def run_probes(requests: list[Request], timeout: float) -> list[Report]:
    """Run all probes and return their reports in the same order, at most `GRACE` seconds after the timeout.

    Isolated probes are forked, so call this with them only in a process without other threads.
    """
    deadline = Deadline(timeout)
    isolated = [index for index, request in enumerate(requests) if request["isolated"]]
    pipes = {}
    for position, index in enumerate(isolated):  # Even the last one has half of the time.
        max_wait = 0.0 if position < 2 * MAX_PROCESSES else timeout / 2 * position / len(isolated)
        pipes[index] = start_process(requests[index], deadline, max_wait)
    reports: dict[int, Report | None] = {}
    reports.update(run_in_threads({index: item for index, item in enumerate(requests) if index not in pipes}, timeout))
    for index, reader in pipes.items():
        reports[index] = read_process_report(reader, deadline)
    return [reports.get(index) or failure_report(NO_RESPONSE, timeout) for index in range(len(requests))]


def import_probes(requests: list[Request]) -> None:
    """Import the modules once, and not in every process."""
    for request in requests:
        find_function(request["kind"])


def main(task: dict[str, Any]) -> None:
    """Print the reports for `task["requests"]` as one line of JSON, and exit without waiting for hung probes."""
    import_probes(task["requests"])
    sys.stdout.write(json.dumps(run_probes(task["requests"], task["timeout"])) + "\n")
    sys.stdout.flush()
    os._exit(0)


if __name__ == "__main__":
    sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
    __import__("probe_runner").main(json.load(sys.stdin))  # The probes must share its ProbeFailure.
