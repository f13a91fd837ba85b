"""Measure for how long a volume has been stuck although Ceph works."""

from __future__ import annotations

import time
from collections.abc import Callable

from nascluster_volume.record import Record

IDLE_PROBE_SECONDS = 10  # An idle holder shows progress this often.
SUSPECT_SECONDS = 15
FENCE_SECONDS = 30
RESCUE_SECONDS = 40  # Longer, so that a node that waits with the address gets its turn first


class StallWatch:
    def __init__(self, is_pool_writable: Callable[[], bool], clock: Callable[[], float] = time.monotonic) -> None:
        self._is_pool_writable = is_pool_writable
        self._clock = clock
        self._progress: tuple[int, int] | None = None
        self._quiet_since = clock()
        self._stalled_since = clock()
        self._observed_at = clock()

    def restart(self) -> None:
        """Give the holder its full time again."""
        self._stalled_since = self._clock()

    def observe(self, record: Record) -> float:
        """Return the seconds in which the record has shown no progress, and the pool was not found to be at fault."""
        now = self._clock()
        progress = (record.generation, record.progress)
        if progress != self._progress:
            self._progress = progress
            self._quiet_since = now
            self.restart()
        elif now - self._observed_at > SUSPECT_SECONDS or (
            now - self._quiet_since >= SUSPECT_SECONDS and not self._is_pool_writable()
        ):  # This node was suspended, or could not read the record.
            self.restart()
        self._observed_at = self._clock()
        return max(0.0, now - self._stalled_since)
