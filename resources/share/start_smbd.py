"""Start the guard of the recycle bins, and become smbd. Written by NAS Cluster GUI.

Arguments: smbd's command line. If the guard cannot start, smbd runs without it, which the status reports.
"""

from __future__ import annotations

import fcntl
import os
import signal
import socket
import sys
import syslog
import time
import traceback
from collections.abc import Callable
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

from nascluster_bins.guard import GUARDED_CALLS, serve
from nascluster_bins.seccomp import install_filter

LOCK_FILE = "/run/nascluster-bin-guard.lock"  # It is locked while the guard runs.


def start_child(function: Callable[[], object]) -> int:
    """Run a function in a child process, and return its ID."""
    child = os.fork()
    if child == 0:
        try:
            function()
            os._exit(0)
        except BaseException:
            syslog.syslog(syslog.LOG_ERR, traceback.format_exc())
        finally:
            os._exit(1)
    return child


def keep_guard_running(channel: socket.socket) -> None:
    """Hold the listener, without which the guarded calls fail, until the last smbd has ended."""
    os.setsid()
    signal.signal(signal.SIGTERM, signal.SIG_IGN)  # smbd still deletes files while it stops.
    lock = os.open(LOCK_FILE, os.O_RDONLY | os.O_CREAT, 0o600)
    channel.sendall(b"ready")
    _message, listeners, _flags, _address = socket.recv_fds(channel, 1, 1)
    if listeners:
        fcntl.flock(lock, fcntl.LOCK_SH)
        channel.close()
        while os.waitpid(start_child(lambda: serve(listeners[0])), 0)[1]:
            time.sleep(1)


def start_guard() -> None:
    """The guard is a grandchild, since smbd expects to know its children. Raises OSError."""
    own_end, guard_end = socket.socketpair()

    def detach() -> None:
        own_end.close()
        start_child(lambda: keep_guard_running(guard_end))

    with own_end:
        with guard_end:
            os.waitpid(start_child(detach), 0)
        if not own_end.recv(len(b"ready")):
            raise OSError("The guard has ended")
        listener = install_filter(GUARDED_CALLS)
        socket.send_fds(own_end, [b"."], [listener])
        os.close(listener)
        own_end.recv(1)  # Returns once the guard has its lock.


if __name__ == "__main__":
    syslog.openlog("nascluster-recycle")
    try:
        start_guard()
    except OSError as failure:
        syslog.syslog(syslog.LOG_ERR, f"smbd runs without the guard of the recycle bins: {failure}")
    for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(ignored_by_python, signal.SIG_DFL)
    os.execv(sys.argv[1], sys.argv[1:])
