"""Check for split-brain when a heal backlog stops shrinking. `heal info` is far too slow to run on every poll."""

from __future__ import annotations

import threading
import time
from collections.abc import Mapping, Sequence

from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.heal import parse_heal_info
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, Volume, VolumeStatus

CHECK_INTERVAL = 60.0  # minimum seconds between two checks of the same volume
STUCK_AFTER = 10.0  # seconds after which a backlog that hasn't shrunk triggers a check
ONE_OFF_TIMEOUT = 10.0  # seconds that a one-off reading waits for its checks


class SplitBrainWatch:
    """Keeps the number of entries in split-brain per (volume, brick name). Checks one volume at a time."""

    def __init__(self, client: GlusterClient) -> None:
        self._client = client
        self._job = Job("heal info", unlisted=True, is_poll=True)
        self._lock = threading.Lock()
        self._counts: dict[str, dict[str, int]] = {}
        self._checked_at: dict[str, float] = {}
        self._backlogs: dict[str, tuple[int, float]] = {}  # by volume: the lowest backlog, and when it was reached
        self._idle = threading.Event()  # cleared while a check runs
        self._idle.set()

    @property
    def counts(self) -> Mapping[tuple[str, str], int]:
        """The counts known so far, for `assemble.with_split_brain`."""
        with self._lock:
            return {(volume, brick): n for volume, bricks in self._counts.items() for brick, n in bricks.items()}

    def check_stuck_volumes(self, volumes: Sequence[Volume], now: float | None = None) -> None:
        """Start a background check of the first volume whose backlog is stuck. Doesn't block."""
        at = time.monotonic() if now is None else now
        with self._lock:
            stuck = [volume.name for volume in volumes if self._is_stuck(volume, at)]
            self._start_checks(stuck[:1], at)

    def check_pending_volumes(self, volumes: Sequence[Volume], job: Job, timeout: float = ONE_OFF_TIMEOUT) -> None:
        """Check the volumes with pending heals now, for a reading that no poll follows. Raises Cancelled.

        A volume with an offline brick is skipped: it is reported anyway, and `heal info` would wait for that brick.
        """
        deadline = time.monotonic() + timeout
        candidates = [
            volume for volume in volumes if _may_be_split(volume) and all(brick.online for brick in volume.bricks)
        ]
        if not candidates:
            return
        self._wait_until_idle(job, deadline)
        with self._lock:
            now = time.monotonic()
            self._start_checks([volume.name for volume in candidates if self._is_due(volume, now)], now)
        self._wait_until_idle(job, deadline)

    def _start_checks(self, names: Sequence[str], at: float) -> None:
        """Check the volumes in a background thread, unless a check is running. The caller holds the lock."""
        if not names or not self._idle.is_set() or self._job.cancelled:
            return
        self._idle.clear()
        self._checked_at.update(dict.fromkeys(names, at))
        threading.Thread(target=self._run_checks, args=(names,), daemon=True, name="gluster-split-brain").start()

    def _run_checks(self, names: Sequence[str]) -> None:
        try:
            for name in names:
                self.check_volume(name)
        finally:
            self._idle.set()

    def _wait_until_idle(self, job: Job, deadline: float) -> None:
        while not self._idle.wait(0.1) and time.monotonic() < deadline:
            job.raise_if_cancelled()

    def check_volume(self, volume: str) -> None:
        """Count the volume's entries in split-brain. If that fails, the counts become unknown."""
        try:
            command = commands.volume_heal_info(volume, "summary")
            bricks, _node = self._client.query(command, parse_heal_info, self._job)
            counts = {brick.brick: brick.split_brain_count for brick in bricks if brick.split_brain_count is not None}
        except (NasError, Cancelled):
            counts = None
        with self._lock:
            if counts is None:
                self._counts.pop(volume, None)
            else:
                self._counts[volume] = counts

    def close(self) -> None:
        self._job.cancel()

    def _is_stuck(self, volume: Volume, at: float) -> bool:
        if not _may_be_split(volume):
            self._counts.pop(volume.name, None)
            self._backlogs.pop(volume.name, None)
            return False
        pending = volume.heal_pending or 0
        before, since = self._backlogs.get(volume.name, (pending, at))
        if pending < before or volume.name not in self._backlogs:
            self._backlogs[volume.name] = (pending, at)
            return False
        return at - since >= STUCK_AFTER and self._is_due(volume, at)

    def _is_due(self, volume: Volume, at: float) -> bool:
        checked_at = self._checked_at.get(volume.name)
        return checked_at is None or at - checked_at >= CHECK_INTERVAL


def _may_be_split(volume: Volume) -> bool:
    """Return whether the volume can have entries in split-brain; they count as pending heal."""
    return bool(volume.heal_pending) and volume.status is VolumeStatus.STARTED and volume.type in REPLICATED_TYPES
