"""Make this node's quota daemon read from its own bricks.

Before a brick moves a directory, it asks the daemon for its size. The daemon may take the answer from another brick
that is in the middle of the same move and has none, and the first brick then refuses. With a node off, that leaves
the directory under two names, or in split-brain. `cluster.choose-local` has no effect on the daemon, and a volume
option is the same on all nodes, so the daemon's volfile is edited whenever glusterd has written it.
"""

from __future__ import annotations

import os
import re
import signal
import socket
import time
from collections.abc import Iterable
from pathlib import Path

from nascluster_node import glusterd
from nascluster_node.files import replace_file
from nascluster_node.glusterd import StoredVolume

SOCKET_FILE = Path("/run/gluster/quotad.socket")
_START_SECONDS = 10  # A daemon that gets the signal while it starts takes that as a failure, and ends.
_OPTION = "    option read-subvolume-index"


def prefer_own_bricks(volumes: Iterable[StoredVolume]) -> None:
    """Raises OSError if the daemon does not run."""
    volfile = glusterd.STORE / "quotad" / "quotad.vol"
    written = volfile.read_text("utf-8")
    edited = with_read_positions(written, volumes)
    if edited == written or abs(time.time() - SOCKET_FILE.stat().st_mtime) < _START_SECONDS:
        return
    pid = _listening_process()
    if volfile.read_text("utf-8") != written:
        return
    replace_file(volfile, edited, mode=0o600)  # It has the volumes' internal passwords.
    os.kill(pid, signal.SIGHUP)  # It fetches the volfile again, and keeps its connections.


def _listening_process() -> int:
    """Return the ID of the daemon that serves the bricks. The PID file may name one that is starting."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(1)
        connection.connect(str(SOCKET_FILE))
        pid = connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED)  # The first field of struct ucred
    if pid <= 1:
        raise ProcessLookupError
    return pid


def with_read_positions(volfile: str, volumes: Iterable[StoredVolume]) -> str:
    for volume in volumes:
        own = [brick for brick in glusterd.own_bricks(volume) if not brick.is_arbiter]
        for number, bricks in enumerate(volume.brick_sets):
            if local := next((brick for brick in bricks if brick in own), None):
                header = f"volume {volume.name}-replicate-{number}\n    type cluster/replicate\n"
                before, found, rest = volfile.partition(header)
                if found:
                    options, end, after = rest.partition("end-volume\n")
                    options = re.sub(f"(?m)^{_OPTION} .*\n", "", options)
                    volfile = f"{before}{header}{_OPTION} {local.position}\n{options}{end}{after}"
    return volfile
