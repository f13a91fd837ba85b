"""The progress of each volume's rebalance or brick removal since the application started. Updated on every reading."""

import math
from dataclasses import dataclass, field

from nasclustergui.core.series import Series
from nasclustergui.subsystems.gluster.bricks.removal import RemovalMeter, estimate_files_on
from nasclustergui.subsystems.gluster.estimate import ProgressEstimate
from nasclustergui.subsystems.gluster.model import GlusterState, Task, TaskKind, TaskState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.rebalance.meter import RebalanceMeter, StallDetector, create_rebalance_meter

CAPACITY = 2400  # readings: over an hour at one every two seconds


@dataclass
class TaskProgress:
    """The progress history of one task. Only `TaskHistory.record` modifies it.

    Attributes:
        task: The last reading of the task that included counters. It is kept after the task ends.
        estimate, node_estimates: The overall progress, and the progress by peer UUID.
        file_rates, byte_rates: The migration rate per second over time; NaN where it could not be read.
        running: False once the task has ended or disappeared.
        read_at: Unix time of the last reading.
        changed_at: Unix time of the last reading at which more files had been migrated.
        stalled_nodes: The keys of nodes that are reported as running but whose process seems to have exited.
    """

    task: Task
    meter: RebalanceMeter | RemovalMeter
    estimate: ProgressEstimate = field(default_factory=ProgressEstimate)
    node_estimates: dict[str, ProgressEstimate] = field(default_factory=dict)
    file_rates: Series = field(default_factory=lambda: Series(CAPACITY))
    byte_rates: Series = field(default_factory=lambda: Series(CAPACITY))
    running: bool = True
    read_at: float = 0.0
    changed_at: float = 0.0
    stalled_nodes: tuple[str, ...] = ()
    _stall_detector: StallDetector = field(default_factory=StallDetector)

    def seconds_idle(self, now: float) -> float:
        """Return the seconds since a file was last completed, or since the first reading if none was."""
        return max(0.0, now - self.changed_at) if self.changed_at else 0.0

    def add(self, at: float, task: Task) -> None:
        if self.read_at and at > self.read_at:
            seconds = at - self.read_at
            self.file_rates.append(at, max(0.0, _total_files(task) - _total_files(self.task)) / seconds)
            self.byte_rates.append(at, max(0.0, _total_bytes(task) - _total_bytes(self.task)) / seconds)
        if not self.changed_at or _total_files(task) != _total_files(self.task):
            self.changed_at = at
        self.stalled_nodes = self._stall_detector.add(at, task)
        self.estimate = self.meter.add(at, task)
        self.node_estimates = dict(self.meter.by_node)
        self.task = task
        self.read_at = at

    def record_gap(self, at: float) -> None:
        """Record that the task could not be read, which leaves a gap in the chart."""
        for series in (self.file_rates, self.byte_rates):
            if len(series) and not math.isnan(series.last_value):
                series.append(at, math.nan)


class TaskHistory:
    """The task histories of all volumes. Not thread-safe."""

    def __init__(self) -> None:
        self._by_volume: dict[str, TaskProgress] = {}  # by volume UUID
        self._read_at = 0.0

    def for_volume(self, volume: Volume) -> TaskProgress | None:
        """Return the volume's most recent task that had counters, or None."""
        return self._by_volume.get(volume.uuid)

    def running_task(self, volume: Volume) -> TaskProgress | None:
        """Return the running task, or None if there is none or its counters haven't been read yet."""
        progress = self._by_volume.get(volume.uuid)
        return progress if progress is not None and progress.running else None

    def record(self, state: GlusterState) -> None:
        """Record a reading, unless its brick status is unchanged since the last one."""
        if state.status_read_at == self._read_at:
            return
        self._read_at = state.status_read_at
        known = {volume.uuid for volume in state.volumes}
        self._by_volume = {uuid: progress for uuid, progress in self._by_volume.items() if uuid in known}
        for volume in state.volumes:
            self._record_volume(volume, state.status_read_at)

    def clear(self) -> None:
        """Discard the history, as needed when playback jumps to another time."""
        self._by_volume.clear()
        self._read_at = 0.0

    def record_gap(self, at: float) -> None:
        """Record that the pool could not be read at Unix time `at`."""
        for progress in self._by_volume.values():
            progress.record_gap(at)

    def _record_volume(self, volume: Volume, at: float) -> None:
        progress = self._by_volume.get(volume.uuid)
        task = next((task for task in volume.tasks if task.state is TaskState.RUNNING), None)
        if task is None or volume.status is not VolumeStatus.STARTED:
            if progress is not None and progress.running:
                progress.running = False
                progress.record_gap(at)
            return
        if not task.node_progress:  # its counters could not be read this time
            return
        if progress is None or progress.task.id != task.id:
            progress = self._by_volume[volume.uuid] = TaskProgress(task, _create_meter(volume, task))
        progress.running = True
        progress.add(at, task)


def _create_meter(volume: Volume, task: Task) -> RebalanceMeter | RemovalMeter:
    """Return the same kind of meter that the job uses for this task."""
    if task.kind is TaskKind.REMOVE_BRICK:
        return RemovalMeter(estimate_files_on(volume, task.bricks))
    return create_rebalance_meter(volume, task)


def _total_files(task: Task) -> int:
    return sum(node.files for node in task.node_progress)


def _total_bytes(task: Task) -> int:
    return sum(node.bytes for node in task.node_progress)
