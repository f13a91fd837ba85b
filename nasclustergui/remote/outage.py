"""Measures the outage that clients of a service experience."""

import socket
import time
from contextlib import suppress
from itertools import pairwise
from typing import NamedTuple

from nasclustergui.core.job import Job
from nasclustergui.core.threads import DaemonPool

PROBE_INTERVAL = 0.05  # Seconds between probes.
# Seconds. After 1 s the kernel retransmits the SYN, and a probe made during the outage would succeed.
PROBE_TIMEOUT = 0.9
_GATEWAY_ERRORS = (b"502", b"503", b"504")  # The load balancer responds, but has no backend server.


class Outage(NamedTuple):
    """`seconds` is the longest time without a response; `failed` of the `tries` probes got none."""

    seconds: float
    failed: int
    tries: int


def is_serving(address: str, port: int, path: str = "") -> bool:
    """Return whether a new client can connect now. With a `path`, an HTTP request must also be served."""
    with suppress(OSError), socket.create_connection((address, port), PROBE_TIMEOUT) as server:
        if not path:
            return True
        server.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
        # A TLS server closes the connection at once, which also shows that it is up.
        return server.recv(12)[9:] not in _GATEWAY_ERRORS
    return False


def measure_outage(address: str, port: int, path: str, seconds: float, job: Job) -> Outage:
    """Probe the service at a fixed rate for `seconds`, regardless of whether earlier probes have finished."""
    begin = time.monotonic()
    tries = 0
    success_times = [begin]
    clients = DaemonPool("client", 40)  # Enough threads for all probes that can overlap.

    def probe() -> None:
        if is_serving(address, port, path):
            success_times.append(time.monotonic())

    while (elapsed := time.monotonic() - begin) < seconds:
        clients.submit(probe)
        tries = tries + 1
        job.progress = elapsed / seconds
        job.sleep(PROBE_INTERVAL)
    job.sleep(PROBE_TIMEOUT)
    sorted_times = sorted(success_times)
    longest = round(max(b - a for a, b in pairwise((*sorted_times, begin + seconds))), 2)
    return Outage(longest, tries + 1 - len(sorted_times), tries)
