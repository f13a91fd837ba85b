"""The heal backlog of each volume since the application started. Updated on every reading, whichever page is open."""

import math
from collections import deque
from dataclasses import dataclass, field
from typing import NamedTuple

from nasclustergui.core.series import Series
from nasclustergui.subsystems.gluster.estimate import BacklogMeter, ProgressEstimate
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus, has_redundancy

CAPACITY = 2400  # readings per brick: over an hour at one every two seconds
MAX_BACKLOG_POINTS = 300  # readings of the total backlog that are kept for the diagnosis


class BacklogPoint(NamedTuple):
    at: float  # Unix time
    entries: int


@dataclass
class VolumeHealHistory:
    """The backlog history of one volume. Only `HealHistory.record` modifies it.

    Attributes:
        backlog_by_brick: The backlog over time by brick name; NaN where it could not be read.
        points: The total backlog, oldest first. It is cleared whenever the backlog is unknown.
        estimate: The heal progress. Empty while a brick is offline, since that brick can't be healed.
        progressed_at: Unix time when the backlog last shrank or first appeared; 0.0 without a backlog.
        peak, peak_at: The largest backlog since it was last empty, and its time.
    """

    backlog_by_brick: dict[str, Series] = field(default_factory=dict)
    points: deque[BacklogPoint] = field(default_factory=lambda: deque(maxlen=MAX_BACKLOG_POINTS))
    estimate: ProgressEstimate = field(default_factory=ProgressEstimate)
    progressed_at: float = 0.0
    peak: int = 0
    peak_at: float = 0.0
    meter: BacklogMeter | None = None

    def seconds_stalled(self, now: float) -> float:
        """Return the seconds since the backlog last shrank, or 0 without a backlog."""
        return max(0.0, now - self.progressed_at) if self.progressed_at else 0.0

    def backlog_growth(self, seconds: float) -> int:
        """Return the change in the backlog over the last `seconds` of known readings."""
        if len(self.points) < 2:
            return 0
        latest_at, latest = self.points[-1]
        before = next((n for at, n in self.points if at >= latest_at - seconds), latest)
        return latest - before


class HealHistory:
    """The backlog histories of all volumes. Not thread-safe."""

    def __init__(self) -> None:
        self._volumes: dict[str, VolumeHealHistory] = {}
        self._read_at = 0.0

    def for_volume(self, volume: Volume) -> VolumeHealHistory:
        """Return the volume's history, which is empty before its first reading."""
        if volume.uuid not in self._volumes:
            self._volumes[volume.uuid] = VolumeHealHistory()
        return self._volumes[volume.uuid]

    def record(self, state: GlusterState) -> None:
        """Record the backlogs of a newly read state.

        If its brick status is not newer than the last one, nothing is added, except NaN if reading the status failed.
        """
        healable = {volume.uuid: volume for volume in state.volumes if has_redundancy(volume)}
        self._volumes = {uuid: history for uuid, history in self._volumes.items() if uuid in healable}
        if state.status_read_at <= self._read_at:
            if state.status_error:
                self.record_gap(state.read_at)
            return
        self._read_at = state.status_read_at
        for volume in healable.values():
            _record_volume(self.for_volume(volume), volume, state.status_read_at)

    def clear(self) -> None:
        """Discard the history, as needed when playback jumps to another time."""
        self._volumes.clear()
        self._read_at = 0.0

    def record_gap(self, at: float) -> None:
        """Record that nothing could be read at Unix time `at`."""
        for history in self._volumes.values():
            for series in history.backlog_by_brick.values():
                if not math.isnan(series.last_value):
                    series.append(at, math.nan)


def _record_volume(history: VolumeHealHistory, volume: Volume, at: float) -> None:
    started = volume.status is VolumeStatus.STARTED
    backlogs = {brick.name: brick.heal_pending for brick in volume.bricks}
    if list(backlogs) != list(history.backlog_by_brick):
        history.backlog_by_brick = {name: history.backlog_by_brick.get(name) or Series(CAPACITY) for name in backlogs}
    for name, backlog in backlogs.items():
        history.backlog_by_brick[name].append(at, backlog if started and backlog is not None else math.nan)
    pending = volume.heal_pending if started else None
    if pending is None:
        history.points.clear()
        history.estimate = ProgressEstimate()
        history.meter = None
        return
    _record_backlog(history, volume, at, pending)


def _record_backlog(history: VolumeHealHistory, volume: Volume, at: float, pending: int) -> None:
    before = history.points[-1].entries if history.points else None
    history.points.append(BacklogPoint(at, pending))
    all_online = all(brick.online for brick in volume.bricks)
    if not pending:
        if all_online:
            history.estimate = ProgressEstimate()
            history.meter = None
            history.progressed_at = 0.0
            history.peak = 0
            history.peak_at = 0.0
        return
    if before is None or pending < before or not history.progressed_at:
        history.progressed_at = at
    if pending > history.peak:
        history.peak = pending
        history.peak_at = at
    if all_online:
        history.meter = history.meter or BacklogMeter()
        history.estimate = history.meter.add(at, pending)
    else:
        history.estimate = ProgressEstimate()
        history.meter = None
