"""Cache the latest `volume status` reading and refresh it in the background, so that polls never block on it."""

import threading
import time
from collections.abc import Iterable, Sequence
from dataclasses import replace

from nasclustergui.core.errors import Cancelled
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.assemble import StatusReading
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.status_reader import StatusReader

# seconds; readings take glusterd's lock, which other tools need too
MIN_INTERVAL = 2.0
MAX_INTERVAL = 15.0
MAX_LOCK_FRACTION = 0.05  # the largest fraction of time spent holding the lock
OVERDUE_AFTER_SECONDS = 3.0  # seconds after which a running reading counts as late
ERROR_BACKOFF = (4.0, 8.0, 15.0, 30.0)  # seconds of backoff after consecutive errors


class StatusCache:
    """A thread-safe cache that runs at most one reading at a time. A reading may outlive the poll that started it."""

    def __init__(self, reader: StatusReader) -> None:
        self._reader = reader
        reader.on_partial_reading = self._publish
        self._job = Job("volume status", unlisted=True, is_poll=True)
        self._lock = threading.Lock()
        self._idle = threading.Condition(self._lock)
        self._reading = StatusReading()
        self._busy_since: float | None = None
        self._tried_at = 0.0
        self._interval = MIN_INTERVAL
        self._disconnected: set[str] = set()
        self._failed: set[str] = set()
        self._error_count = 0
        self._expired_while_reading = False
        self._unexpected_error: BaseException | None = None

    @property
    def latest_reading(self) -> StatusReading:
        with self._lock:
            return self._reading

    @property
    def is_overdue(self) -> bool:
        """Whether the running reading is overdue."""
        with self._lock:
            return self._busy_since is not None and time.monotonic() - self._busy_since > OVERDUE_AFTER_SECONDS

    def expire(self) -> None:
        """Mark the cached reading, and any running one, as outdated after a change."""
        with self._lock:
            self._tried_at = 0.0
            self._error_count = 0
            self._expired_while_reading = self._busy_since is not None
            self._reading = replace(self._reading, details_read_at=0.0)

    def mark_due(self) -> None:
        """Make the next `refresh` start a reading immediately, unless one is already running."""
        with self._lock:
            self._tried_at = 0.0

    def refresh(self, volumes: Sequence[Volume], disconnected: Sequence[str], failed: Iterable[str] = ()) -> None:
        """Start a reading if one is due and none is running.

        Args:
            disconnected: The nodes whose peers are disconnected.
            failed: The nodes on which the gluster CLI failed.
        """
        with self._lock:
            interval = (
                ERROR_BACKOFF[min(self._error_count, len(ERROR_BACKOFF)) - 1] if self._error_count else self._interval
            )
            urgent = set(disconnected) != self._disconnected  # refresh at once if a peer connected or disconnected
            urgent = urgent or (not self._error_count and not self._failed >= set(failed))  # or a node has newly failed
            self._failed = set(failed)
            due = urgent or time.monotonic() - self._tried_at >= interval or not self._tried_at
            if not due or self._busy_since is not None or self._job.cancelled:
                return
            self._busy_since = time.monotonic()
            self._disconnected = set(disconnected)
        threading.Thread(
            target=self._read_in_background,
            args=(tuple(volumes), tuple(disconnected)),
            daemon=True,
            name="gluster-status",
        ).start()

    def wait(self, seconds: float, job: Job) -> None:
        """Wait for the running reading, until at most `seconds` after its start. Raises Cancelled."""
        while True:
            with self._lock:
                remaining = 0.0 if self._busy_since is None else self._busy_since + seconds - time.monotonic()
                if remaining > 0:
                    self._idle.wait(min(remaining, 0.1))
                crash = self._unexpected_error
                self._unexpected_error = None
            if crash is not None:
                raise crash
            if remaining <= 0:
                return
            job.raise_if_cancelled()

    def close(self) -> None:
        """Cancel the running reading and start no more."""
        self._job.cancel()

    def _publish(self, reading: StatusReading) -> None:
        """Publish a partial result of the running reading."""
        with self._lock:
            self._reading = reading

    def _read_in_background(self, volumes: tuple[Volume, ...], disconnected: tuple[str, ...]) -> None:
        before = self.latest_reading
        crash = None
        reading = before
        try:
            reading = self._reader.read(volumes, disconnected, before, self._job)
        except Cancelled:
            pass
        except Exception as error:  # re-raised in the waiting poll so that a bug does not go unnoticed
            crash = error
        with self._lock:
            self._reading = replace(reading, details_read_at=0.0) if self._expired_while_reading else reading
            self._unexpected_error = crash
            self._error_count = self._error_count + 1 if reading.error else 0
            now = time.monotonic()
            duration = (
                now - (self._busy_since or now) if reading.lock_held_seconds is None else reading.lock_held_seconds
            )
            self._interval = min(max(duration / MAX_LOCK_FRACTION, MIN_INTERVAL), MAX_INTERVAL)
            self._tried_at = 0.0 if self._expired_while_reading else now
            self._busy_since = None
            self._expired_while_reading = False
            self._idle.notify_all()
