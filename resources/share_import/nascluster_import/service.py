"""What a run does as a systemd service: it locks its directory while it lives, and reports that it has started."""

from __future__ import annotations

import fcntl
import os
import socket
import sys
import time
from pathlib import Path

STATE = Path("/var/lib/nascluster-import")
_LOCK_ATTEMPTS = 20  # `status` holds the lock for a moment.


def try_lock(fd: int, mode: int) -> bool:
    try:
        fcntl.flock(fd, mode | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def lock_until_exit(directory: Path) -> None:
    fd = os.open(directory, os.O_DIRECTORY)
    for _attempt in range(_LOCK_ATTEMPTS):
        if try_lock(fd, fcntl.LOCK_EX):
            return
        time.sleep(0.25)
    sys.exit("The import is running.")


def notify_started() -> None:
    if address := os.environ.pop("NOTIFY_SOCKET", ""):
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            systemd.sendto(b"READY=1", "\0" + address[1:] if address.startswith("@") else address)
