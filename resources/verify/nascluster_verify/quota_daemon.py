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
from collections.abc import Iterable
from pathlib import Path

from nascluster_node import glusterd
from nascluster_node.files import replace_file
from nascluster_node.glusterd import StoredVolume

PID_FILE = Path("/run/gluster/quotad/quotad.pid")
_OPTION = "    option read-subvolume-index"


def prefer_own_bricks(volumes: Iterable[StoredVolume]) -> None:
    """Raises OSError or ValueError if the daemon has never run, or does not now."""
    volfile = glusterd.STORE / "quotad" / "quotad.vol"
    written = volfile.read_text("utf-8")
    edited = with_read_positions(written, volumes)
    if edited == written or volfile.read_text("utf-8") != written:
        return
    replace_file(volfile, edited, mode=0o600)  # It has the volumes' internal passwords.
    pid = int(PID_FILE.read_text("ascii"))
    if b"gluster/quotad" in Path(f"/proc/{pid}/cmdline").read_bytes():
        os.kill(pid, signal.SIGHUP)  # It fetches the volfile again, and keeps its connections.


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
