"""Restart this node's quota daemon if it runs without its socket.

glusterd restarts the daemon on several occasions, such as the return of a peer, and does not wait for the old one. If
that still has the socket, the new one runs on without it, and writes to directories with a limit hang.
"""

from __future__ import annotations

import fcntl
import os
import re
import signal
import struct
import sys
import time
from pathlib import Path

from nascluster_node.commands import run_command

PID_FILE = Path("/run/gluster/quotad/quotad.pid")
UNIX_SOCKETS = Path("/proc/net/unix")
GRACE_SECONDS = 30  # A daemon opens its socket only once glusterd has sent it the volfile.
_EXIT_SECONDS = 5
_START_SECONDS = 30
_LISTENING_SOCKET = re.compile(rb" 00010000 .*/quotad\.socket$", re.MULTILINE)
_FLOCK = struct.Struct("hhqqi4x")  # type, whence, start, length, process
# Like a daemon that glusterd has started, it outlasts this service, and serves the bricks to the end of a shutdown.
_IN_OWN_SCOPE = ("systemd-run", "--scope", "--quiet", "--collect", "--nice=0", "--property=DefaultDependencies=no")


class QuotaSocketWatch:
    def __init__(self) -> None:
        self._pid: int | None = None  # of a daemon without its socket
        self._restart_at = 0.0

    def advance(self) -> None:
        pid = _running_daemon()
        if pid is None or _LISTENING_SOCKET.search(UNIX_SOCKETS.read_bytes()):
            self._pid = None
        elif pid != self._pid:
            self._pid = pid
            self._restart_at = time.monotonic() + GRACE_SECONDS
        elif time.monotonic() >= self._restart_at:
            self._pid = None
            try:
                _restart(pid)
            except OSError as error:
                sys.stderr.write(f"The quota daemon had no socket, and could not be restarted: {error}\n")
            else:
                sys.stderr.write("The quota daemon had no socket, and was restarted.\n")


def _running_daemon() -> int | None:
    """Return the process that has locked the PID file. The number in the file may be that of anybody's process now."""
    try:
        with PID_FILE.open("rb") as file:
            lock = fcntl.fcntl(file, fcntl.F_GETLK, _FLOCK.pack(fcntl.F_RDLCK, os.SEEK_SET, 0, 0, 0))
    except FileNotFoundError:
        return None
    kind, *_range, pid = _FLOCK.unpack(lock)
    return pid if kind == fcntl.F_WRLCK and pid > 1 else None


def _restart(pid: int) -> None:
    """Run the daemon's own command again, since `volume start force` would also start every stopped brick."""
    command = os.fsdecode(Path(f"/proc/{pid}/cmdline").read_bytes()).rstrip("\0").split("\0")
    os.kill(pid, signal.SIGKILL)
    deadline = time.monotonic() + _EXIT_SECONDS
    while _running_daemon() == pid and time.monotonic() < deadline:
        time.sleep(0.1)
    run_command(*_IN_OWN_SCOPE, *command, directory="/", timeout=_START_SECONDS)
