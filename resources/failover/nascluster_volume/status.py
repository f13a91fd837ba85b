"""What an agent reports: a file for the application, metrics for notifications, and its log."""

from __future__ import annotations

import sys
import time
from dataclasses import asdict, dataclass
from enum import Enum

from nascluster_node.files import write_json
from nascluster_node.metrics import format_sample, write_metrics

from nascluster_volume.file_system import Space
from nascluster_volume.flush_library import samba_has_library
from nascluster_volume.pool import PoolSpace
from nascluster_volume.volume import RUNTIME, Volume

_REWRITE_SECONDS = 10
_SAMBA_CHECK_SECONDS = 3


class Phase(str, Enum):
    STANDBY = "standby"
    WAITING = "waiting"  # For Ceph, for CTDB or for the previous holder
    MOUNTING = "mounting"
    MOUNTED = "mounted"
    HUNG = "hung"  # Mounted, but a flushed write does not end
    FAILED = "failed"  # It has the address, and tries again later.
    RELEASING = "releasing"
    STUCK = "stuck"  # It cannot get rid of its mount or mapping.


@dataclass
class Status:
    """`error` says why the phase is FAILED or STUCK, and `ceph_error` why the last request to Ceph has failed."""

    phase: Phase = Phase.STANDBY
    error: str = ""
    ceph_error: str = ""
    is_given_up: bool = False
    limits_unwritten_data: bool = True
    flushes_changes: bool = True
    size: int = 0
    space: Space | None = None
    pool: PoolSpace | None = None


class Reporter:
    def __init__(self, volume: Volume) -> None:
        self._volume = volume
        self.status = Status()
        self._published: dict[str, object] = {}
        self._published_at = 0.0
        self._next_samba_check = 0.0

    def enter(self, phase: Phase, error: str = "") -> None:
        if (phase, error) != (self.status.phase, self.status.error):
            log(f"{phase.value}: {error}" if error else phase.value)
        self.status.phase = phase
        self.status.error = error
        self.publish()

    def publish(self) -> None:
        """Write the status if it has changed, and often enough that a reader can tell a stopped agent."""
        now = time.monotonic()
        if now >= self._next_samba_check:
            self._next_samba_check = now + _SAMBA_CHECK_SECONDS
            self.status.flushes_changes = samba_has_library()
        fields = asdict(self.status)
        if fields == self._published and now - self._published_at < _REWRITE_SECONDS:
            return
        self._published = fields
        self._published_at = now
        figures = {"space": self.status.space, "pool": self.status.pool}
        named = {name: value._asdict() if value else None for name, value in figures.items()}
        try:
            write_json(RUNTIME / f"{self._volume.name}.json", {**fields, **named, "uptime": now}, sync=False)
            write_metrics(f"volume-{self._volume.name}", self._samples())
        except OSError as error:  # A full disk must not stop the volume.
            log(f"the status cannot be written: {error}")

    def _samples(self) -> list[str]:
        status = self.status
        values: dict[str, float] = {
            "mounted": status.phase is Phase.MOUNTED,
            "stuck": status.phase is Phase.STUCK,
            "reported_timestamp_seconds": int(time.time()),
        }
        if status.space:
            values |= {f"{name}_bytes": value for name, value in status.space._asdict().items()}
        if status.space and status.pool:
            values["pool_available_bytes"] = status.pool.available
        labels = {"volume": self._volume.name}
        return [format_sample(f"nascluster_failover_volume_{name}", labels, value) for name, value in values.items()]


def log(message: str) -> None:
    sys.stderr.write(f"{message}\n")
