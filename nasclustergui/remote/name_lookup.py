"""Resolve a host name as this workstation's other programs do: by its hosts file, DNS and mDNS."""

import socket
import threading
import time
from collections.abc import Sequence


def resolve_ipv4(name: str) -> tuple[str, ...]:
    try:
        entries = socket.getaddrinfo(name, None, socket.AF_INET, socket.SOCK_STREAM)
    except OSError, UnicodeError:
        return ()
    return tuple(sorted({str(entry[4][0]) for entry in entries}))


def resolve_names(names: Sequence[str], timeout: float) -> dict[str, tuple[str, ...]]:
    """Return the IPv4 addresses of each name. One that gets no answer in time has none."""
    answers: dict[str, tuple[str, ...]] = {}

    def resolve(name: str) -> None:
        answers[name] = resolve_ipv4(name)

    threads = [threading.Thread(target=resolve, args=(name,), daemon=True) for name in names]
    for thread in threads:
        thread.start()
    deadline = time.monotonic() + timeout
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))
    return {name: answers.get(name, ()) for name in names}
