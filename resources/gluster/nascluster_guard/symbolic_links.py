"""Unblock the heal of symbolic links that a brick lacks.

If all sources note that a link's metadata is pending, GlusterFS assumes that the brick has the link under another name,
and tries for ever to make a hard link to it (`afr_new_entry_mark_status`). Without that note on one source, it asks the
brick, sets the note again and creates the link.
"""

from __future__ import annotations

import os
import re
import time

from nascluster_node.glusterd import StoredVolume, own_bricks, read_volumes

from nascluster_guard.heal_log import HealLog
from nascluster_guard.system import gluster, log, logging_errors

HEAL_INTERVAL = 15.0  # Starting a heal takes the volume's lock in glusterd.
# The groups are the ID of the brick, its volume and the link's GFID.
_MISSING_LINK = re.compile(
    rb"^\[.*:client4_0_link_cbk\] \d+-(([\w-]+)-client-\d+): .*source=<gfid:([0-9a-f-]{36})>.*errno=(?:2|116)\}"
)
_METADATA_COUNT = slice(4, 8)  # Between those of data and entries


class SymbolicLinkWatch:
    """Acts only on new failures, since a brick may have received the link after an old one."""

    def __init__(self) -> None:
        self._heal_log = HealLog()
        self._heal_log.skip_to_end()
        self._unblocked_volumes: set[str] = set()
        self._next_heal_at = 0.0

    def advance(self) -> None:
        if failures := list(self._heal_log.new_matches(_MISSING_LINK)):
            volumes = {volume.name: volume for volume in read_volumes()}
            for brick_id, volume_name, gfid in failures:
                with logging_errors():
                    self._unblock(volumes[volume_name], brick_id, gfid)
        if self._unblocked_volumes and time.monotonic() >= self._next_heal_at:
            self._next_heal_at = time.monotonic() + HEAL_INTERVAL
            gluster("volume", "heal", self._unblocked_volumes.pop())  # If this fails, the next crawl heals them.

    def _unblock(self, volume: StoredVolume, brick_id: str, gfid: str) -> None:
        attribute = f"trusted.afr.{brick_id}"
        for brick in own_bricks(volume):
            link = brick.handle_path(gfid)
            if not (os.path.islink(link) and attribute in os.listxattr(link, follow_symlinks=False)):
                continue
            pending = bytearray(os.getxattr(link, attribute, follow_symlinks=False))
            if any(pending[_METADATA_COUNT]):
                pending[_METADATA_COUNT] = bytes(4)
                os.setxattr(link, attribute, pending, follow_symlinks=False)
                self._unblocked_volumes.add(volume.name)
                log.info("Volume %s: unblocked the heal of the symbolic link %s", volume.name, gfid)
