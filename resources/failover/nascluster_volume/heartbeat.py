"""Show the other nodes that this one is alive, and whether its device gets anything done."""

from __future__ import annotations

import time

from nascluster_volume.context import Context, Interval
from nascluster_volume.device import Mapping
from nascluster_volume.record import Record

HEARTBEAT_SECONDS = 2
SILENT_SECONDS = 5  # Without a heartbeat for so long, a node that CTDB has lost is taken for dead.


class Heartbeat:
    """Reads count as progress only while mounting. A deadlocked file system may still serve some."""

    def __init__(self, context: Context, mapping: Mapping, *, counts_reads: bool = False) -> None:
        self._context = context
        self._mapping = mapping
        self._counts_reads = counts_reads
        self._interval = Interval(HEARTBEAT_SECONDS)
        self._requests = self._completed_requests()
        self._has_progress = False
        self.progress_at = time.monotonic()

    def _completed_requests(self) -> int:
        try:
            return self._mapping.completed_writes + (self._mapping.completed_reads if self._counts_reads else 0)
        except OSError:  # It has just been unmapped.
            return -1

    def note_progress(self) -> None:
        self._has_progress = True
        self.progress_at = time.monotonic()

    def beat(self) -> Record | None:
        """Return the record if a heartbeat was due and Ceph has answered."""
        if not self._interval.is_due():
            return None
        requests = self._completed_requests()
        if requests != self._requests:
            self._requests = requests
            self.note_progress()
        record = self._context.try_update(self._renewed)
        if record:
            self._has_progress = False
        self._interval.postpone()
        return record

    def _renewed(self, record: Record) -> Record:
        if not record.is_held_by(self._mapping.client):
            return record
        record = record._replace(seen_at=time.time())
        return record.with_progress() if self._has_progress else record
