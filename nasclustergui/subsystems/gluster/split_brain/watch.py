"""Check for split-brain when a heal backlog stops shrinking. `heal info` is far too slow to run on every poll.

The node runs one check at a time, ends it with the connection, and leaves a large heal alone (`nascluster_node`).
"""

import json
import threading
import time
from collections.abc import Mapping, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundled_script
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.gluster.commands import HEAL_INFO_TIMEOUT
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, Volume, VolumeStatus

CHECK_INTERVAL = 60.0  # minimum seconds between two checks of the same volume
STUCK_AFTER = 10.0  # seconds after which a backlog that hasn't shrunk triggers a check
ONE_OFF_TIMEOUT = 10.0  # seconds that a one-off reading waits for its checks
_COMMAND_TIMEOUT = HEAL_INFO_TIMEOUT + 15.0


class SplitBrainWatch:
    """Keeps the number of entries in split-brain per (volume, brick name). Checks one volume at a time."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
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
            stuck = [volume for volume in volumes if self._is_stuck(volume, at)]
            self._start_checks(sorted(stuck, key=lambda volume: self._checked_at.get(volume.name, 0.0))[:1], at)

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
            self._start_checks([volume for volume in candidates if self._is_due(volume, now)], now)
        self._wait_until_idle(job, deadline)

    def _start_checks(self, volumes: Sequence[Volume], at: float) -> None:
        """Check the volumes in a background thread, unless a check is running. The caller holds the lock."""
        if not volumes or not self._idle.is_set() or self._job.cancelled:
            return
        self._idle.clear()
        self._checked_at.update({volume.name: at for volume in volumes})
        threading.Thread(target=self._run_checks, args=(volumes,), daemon=True, name="gluster-split-brain").start()

    def _run_checks(self, volumes: Sequence[Volume]) -> None:
        try:
            for volume in volumes:
                self.check_volume(volume)
        finally:
            self._idle.set()

    def _wait_until_idle(self, job: Job, deadline: float) -> None:
        while not self._idle.wait(0.1) and time.monotonic() < deadline:
            job.raise_if_cancelled()

    def check_volume(self, volume: Volume) -> None:
        """Count the volume's entries in split-brain. Without a recent result, only what was found before stays."""
        try:
            counts, age = self._read_counts(volume)
        except NasError, Cancelled:
            counts, age = {}, 0.0
        with self._lock:
            if counts and (age <= CHECK_INTERVAL or any(counts.values())):
                self._counts[volume.name] = counts
            elif not any(self._counts.get(volume.name, {}).values()):
                self._counts.pop(volume.name, None)

    def _read_counts(self, volume: Volume) -> tuple[dict[str, int], float]:
        node = self._nodes[_checking_node(volume) or next(iter(self._nodes.online_names() or self._nodes))]
        argv = ("python3", "-ISc", bundled_script("gluster", "split_brain_counts.py"), volume.name)
        result = node.run(Command(argv, timeout=_COMMAND_TIMEOUT, include_in_recording=False), self._job)
        try:
            data = json.loads(result.stdout)
            return {brick: count for brick, count in data["by_brick"].items() if count is not None}, data["age"]
        except (ValueError, LookupError, TypeError, AttributeError) as error:
            raise unexpected_output_error(node.name, result) from error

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


def _checking_node(volume: Volume) -> str:
    """Return the node that sees a large heal advance. All who ask choose the same one, and so share its gate."""
    bricks = [brick for brick in volume.bricks if brick.online and brick.node]
    half_of_longest = max((brick.heal_pending or 0 for brick in bricks), default=0) / 2
    return next((brick.node for brick in bricks if (brick.heal_pending or 0) >= half_of_longest), "")
