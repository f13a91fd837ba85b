"""Repair the times of directories that the self-heal daemon has merged.

A merge has no source brick, and GlusterFS then copies the times from unrelated memory (`afr_selfheal_restore_time`).
Its permission check ignores a directory whose change time is 0, so each new mount denies everyone but root.
Replacing a brick merges the volume's root.
"""

from __future__ import annotations

import os
import re
import struct
import time

from nascluster_node.commands import run_command
from nascluster_node.glusterd import StoredBrick, StoredVolume, own_bricks, read_volumes

from nascluster_guard.heal_log import HealLog
from nascluster_guard.system import log, logging_errors

ROOT_GFID = "00000000-0000-0000-0000-000000000001"
RETRY_DELAY = 20.0
BATCH_SIZE = 500
_MERGE = re.compile(rb"\] \d+-([\w-]+)-replicate-\d+: Completed [a-z ]*entry selfheal on ([0-9a-f-]{36})\. sources= ")
_TIMES = struct.Struct(">9xq8xq")  # The seconds of the change and modification times in trusted.glusterfs.mdata
_YEAR = 365 * 86400
# The mount ends with its namespaces. As an internal client, it may write to a read-only volume.
_IN_NAMESPACES = ("timeout", "-s", "KILL", "120", "unshare", "--mount", "--pid", "--kill-child")
_TOUCH = """point=/run/nascluster-brick-guard
glusterfs --volfile-server=/run/glusterd.socket --volfile-server-transport=unix --volfile-id="/$0" --client-pid=-4 \\
    --aux-gfid-mount --log-file=/var/log/glusterfs/nascluster-guard.log --log-level=ERROR $point &&
    cd $point && mountpoint -q . && touch -c "$@"
"""


class DirectoryTimesWatch:
    """Checks the directories that the daemon's log names, and once the root of each volume."""

    def __init__(self) -> None:
        self._heal_log = HealLog()
        self._unchecked: dict[str, set[str]] = {}  # GFIDs by volume
        self._retry_at: dict[str, float] = {}

    def advance(self) -> None:
        for volume_name, gfid in self._heal_log.new_matches(_MERGE):
            self._unchecked_in(volume_name).add(gfid)
        for volume in read_volumes():
            is_due = time.monotonic() >= self._retry_at.get(volume.name, 0)
            if volume.is_started and is_due and self._unchecked_in(volume.name):
                with logging_errors():
                    self._repair(volume)

    def _unchecked_in(self, volume: str) -> set[str]:
        return self._unchecked.setdefault(volume, {ROOT_GFID})

    def _repair(self, volume: StoredVolume) -> None:
        bricks = own_bricks(volume)
        batch = sorted(self._unchecked[volume.name])[:BATCH_SIZE]
        if damaged := [gfid for gfid in batch if any(_has_impossible_times(brick, gfid) for brick in bricks)]:
            self._retry_at[volume.name] = time.monotonic() + RETRY_DELAY
            paths = ("." if gfid == ROOT_GFID else f".gfid/{gfid}" for gfid in damaged)
            run_command(*_IN_NAMESPACES, "sh", "-c", _TOUCH, volume.name, *paths)
            log.info("Volume %s: directories whose times a heal had destroyed: %d, now set", volume.name, len(damaged))
        self._unchecked[volume.name].difference_update(batch)


def _has_impossible_times(brick: StoredBrick, gfid: str) -> bool:
    # Each parent is a link, and the kernel follows only 40.
    directory = os.path.realpath(brick.handle_path(gfid))
    try:
        times = _TIMES.unpack_from(os.getxattr(directory, "trusted.glusterfs.mdata"))
    except (OSError, struct.error):
        return False
    return not all(_YEAR < seconds < time.time() + _YEAR for seconds in times)
