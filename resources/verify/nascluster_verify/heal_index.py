"""Whether a brick has recorded a heal since the copies were last compared.

A brick adds an entry to its heal index when another one misses a change, and removes it when that is healed. So the
index's modification time, its *stamp*, shows every absence, also after a reboot and if nobody was watching.
The stamp that the last comparison covered is in a file, whose own time says until when the stamp was unchanged.
"""

from __future__ import annotations

import os
import time
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from nascluster_node.files import replace_file
from nascluster_node.glusterd import StoredBrick
from nascluster_node.names import BRICK_METADATA

from nascluster_verify.records import state_file

_NOTE_SECONDS = 10
_SETTLE_SECONDS = 1  # A further change within the same tick of the kernel's clock would leave the stamp as it is.
_DOZE_SECONDS = 10
_STUCK_SECONDS = 60


class IndexState(NamedTuple):
    """The durations are in seconds, so that the nodes' clocks need not agree.

    Attributes:
        stamp: "" if the index was never used.
        is_covered: The copies were compared since its last change.
        idle: How long ago that change was.
        uncovered: How long ago it last had a covered stamp, or None if that is unknown.
        is_online: The brick's process runs.
    """

    stamp: str
    is_covered: bool
    is_empty: bool
    idle: float
    uncovered: float | None
    is_online: bool

    @property
    def is_settled(self) -> bool:
        """Whether the heals have ended, or do not advance."""
        return self.idle >= (_SETTLE_SECONDS if self.is_empty else _STUCK_SECONDS)

    @property
    def is_dozing(self) -> bool:
        """Whether heals have just stopped. What a crawl has left over would wait ten minutes for the next one."""
        return not self.is_empty and _DOZE_SECONDS <= self.idle < _STUCK_SECONDS


class HealIndex:
    def __init__(self, brick: StoredBrick) -> None:
        self._directory = Path(brick.path, BRICK_METADATA, "indices", "xattrop")
        self._record = state_file(brick, "compared")
        self._pid_file = brick.pid_file

    def read(self) -> IndexState:
        """Raises OSError if the brick's disk is missing or has failed."""
        with os.scandir(self._directory) as entries:
            is_empty = all(entry.name.startswith("xattrop-") for entry in entries)
        changed = self._directory.stat().st_mtime_ns
        # GlusterFS creates the other indexes right after this one.
        is_used = changed > self._directory.parent.stat().st_mtime_ns
        stamp = f"{changed // 10**9}.{changed % 10**9:09}" if is_used else ""
        now = time.time()
        covered = ""
        uncovered = None
        with suppress(FileNotFoundError):
            covered = self._record.read_text().strip()
            noted = self._record.stat().st_mtime
            uncovered = now - noted if noted <= now else None
        idle = abs(now - changed / 1e9)
        return IndexState(stamp, stamp in ("", covered), is_empty, idle, uncovered, self._is_online())

    def _is_online(self) -> bool:
        try:
            return Path("/proc", str(int(self._pid_file.read_text()))).exists()
        except (OSError, ValueError):
            return False

    def read_and_note(self) -> IndexState:
        """Like `read`, but also note the time if nothing has changed. That keeps the next comparison short."""
        now = time.time()
        state = self.read()
        if state.is_covered and (state.uncovered is None or state.uncovered > _NOTE_SECONDS):
            self._record.touch()
            os.utime(self._record, (now, now))
        return state

    def cover(self, stamp: str, seconds_ago: float) -> None:
        """Record a comparison that began at that time and with that stamp."""
        began = time.time() - seconds_ago
        draft = self._record.with_suffix(".comparing")  # The record must never have a later time.
        replace_file(draft, f"{stamp}\n")
        os.utime(draft, (began, began))
        draft.replace(self._record)
