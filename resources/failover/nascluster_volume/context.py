"""What the parts of one volume's agent share."""

from __future__ import annotations

import subprocess
import tempfile
import time
from collections.abc import Callable, Sequence
from contextlib import suppress

from nascluster_volume import ctdb, fencing
from nascluster_volume.pool import Pool
from nascluster_volume.record import Record
from nascluster_volume.stall import StallWatch
from nascluster_volume.status import Reporter
from nascluster_volume.volume import Volume, VolumeError

TICK_SECONDS = 0.1
_HOUSEKEEPING_SECONDS = 30


class Interval:
    """Is due at once, and then again after a pause."""

    def __init__(self, seconds: float) -> None:
        self._seconds = seconds
        self._next = 0.0

    def is_due(self) -> bool:
        if time.monotonic() < self._next:
            return False
        self.postpone()
        return True

    def postpone(self) -> None:
        self._next = time.monotonic() + self._seconds


class Context:
    def __init__(self, volume: Volume, pool: Pool) -> None:
        self.volume = volume
        self.pool = pool
        self.reporter = Reporter(volume)
        self.stall = StallWatch(pool.is_writable)
        self.is_stopping = False
        self._housekeeping = Interval(_HOUSEKEEPING_SECONDS)
        self._liftable: set[str] = set()

    @property
    def is_wanted(self) -> bool:
        """Whether this node has the volume's address."""
        return ctdb.seconds_since_takeover(self.volume.address) is not None and self.volume.is_defined

    def try_update(self, change: Callable[[Record], Record] = lambda record: record) -> Record | None:
        """Change or just read the record. If that fails, report why and return None."""
        status = self.reporter.status
        try:
            record = self.pool.update_record(self.volume.name, change)
        except VolumeError as error:
            status.ceph_error = str(error)
            self.stall.restart()
            return None
        else:
            status.ceph_error = ""
            status.is_given_up = record.is_given_up
            return record
        finally:
            self.reporter.publish()

    def keep_house(self, record: Record, mapped_client: str = "") -> None:
        """Renew the figures, and lift the fences that were already needless last time, when no request is in flight."""
        if not self._housekeeping.is_due():
            return
        entries = fencing.liftable_fences(record, mapped_client)
        with suppress(VolumeError):
            for entry in entries:
                if entry.client in self._liftable:
                    fencing.lift_fence(self.pool, self.volume.name, entry)
            self.reporter.status.size = self.pool.image_size(self.volume.name) or 0
            self.reporter.status.pool = self.pool.space()
        self._liftable = {entry.client for entry in entries}

    def run(self, argv: Sequence[str], while_waiting: Callable[[], object] | None = None) -> None:
        """Run a command without a time limit, since one that waits for the device cannot be killed."""
        with tempfile.TemporaryFile(dir="/run") as output:
            process = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
            while True:
                with suppress(subprocess.TimeoutExpired):
                    process.wait(TICK_SECONDS)
                    break
                self.reporter.publish()
                if while_waiting:
                    while_waiting()
            if process.returncode:
                output.seek(0)
                message = " ".join(output.read().decode(errors="replace").split())
                raise VolumeError(message or f"{argv[0]} ended with exit status {process.returncode}.")
