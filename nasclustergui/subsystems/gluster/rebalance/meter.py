"""Estimate the progress and remaining time of a rebalance or brick removal. No I/O.

Each node runs its own process, which crawls the node's bricks, puts the files into a queue of 500 and migrates those
that are on the wrong brick. `lookups` counts queued files, in increments of 300; `files` counts migrated ones. See
docs/design/gluster-facts.md for the measurements.
"""

import math
from collections.abc import Mapping
from dataclasses import dataclass

from nasclustergui.subsystems.gluster.estimate import MIN_MEASURING_SECONDS, ProgressEstimate, RateEstimator
from nasclustergui.subsystems.gluster.model import Brick, NodeProgress, Task, TaskKind, TaskState, Volume

GFID_DIRS = 65536  # .glusterfs/xx/yy directories, created on first use
GFID_PARENTS = 256  # .glusterfs/xx directories
EMPTY_BRICK_INODES = 40  # approximate number of inodes that GlusterFS uses on an empty brick
MAX_ESTIMATED_PROGRESS = 0.99  # the file count is an estimate, so only "completed" means 100 %
MAX_UNPROCESSED = 510  # the most files that are scanned but not yet processed: the queue of 500, plus a margin
MIN_MOVES_FOR_RATE = 20  # with fewer migrations, the rate is estimated from scanned files
STALL_TIMEOUT = 30.0  # seconds within which an active node's run time must change
NEGLIGIBLE_FRACTION = 0.1  # a node with less than this fraction of the largest file count is ignored for the time left
ACTIVE_STATES = (TaskState.RUNNING, TaskState.NOT_STARTED)
COMPLETED_ESTIMATE = ProgressEstimate(progress=1.0, seconds_left_range=(0.0, 0.0, 0.0))

SecondsLeft = tuple[float, float, float]  # the lowest, the most likely and the highest estimate


@dataclass(frozen=True)
class Workload:
    """The estimated number of files to scan and, of those, to migrate (0 if unknown)."""

    files_to_scan: float
    files_to_migrate: float = 0.0


def estimate_file_count(used_inodes: float) -> float:
    """Estimate the number of files and directories on a brick from its used inodes.

    Each file uses one inode (its entry below `.glusterfs` is a hard link), but the `.glusterfs/xx/yy` directories use
    inodes too: n files distributed by hash occupy about 65536 · (1 − e^(−n/65536)) of them.
    """
    target_inodes = max(0.0, used_inodes - EMPTY_BRICK_INODES)
    low = 0.0
    high = target_inodes
    for __ in range(60):  # bisection
        n = (low + high) / 2
        low, high = (n, high) if _inodes_for_files(n) < target_inodes else (low, n)
    return (low + high) / 2


def files_per_set(volume: Volume, moved: Mapping[str, float] | None = None) -> tuple[float, ...] | None:
    """Estimate the number of files in each set from its fullest brick. Return None if a set's usage is unknown.

    `moved` maps nodes to the files they have already migrated, which are added back to get the initial count. The
    estimate is too high if another volume has bricks on the same file systems.
    """
    counts = []
    for brick_set in volume.brick_sets:
        known = [used for brick in brick_set if (used := brick.inodes_used) is not None]
        if not known:
            return None
        migrated = sum((moved or {}).get(node, 0.0) for node in nodes_of(brick_set))
        counts.append(estimate_file_count(max(known) + migrated))
    return tuple(counts)


def total_workload(volume: Volume) -> Workload | None:
    """Estimate the volume's file count and how many files exceed their set's share by size. None if unknown."""
    files = files_per_set(volume)
    return None if files is None else Workload(sum(files), sum(_surplus_files(volume, files)))


def node_workloads(volume: Volume, task: Task | None = None) -> dict[str, Workload]:
    """Estimate each node's workload, keyed by peer UUID or else host name. Empty if the usage is unknown.

    `task` gives the work already done if the rebalance is in progress. In a replica set, every node scans all files and
    migrates its part of them.
    """
    moved = {node_key(node): float(node.files) for node in task.node_progress} if task else {}
    current = files_per_set(volume)
    initial = files_per_set(volume, moved)
    if current is None or initial is None:
        return {}
    workloads: dict[str, Workload] = {}
    for group, files, surplus in zip(volume.brick_sets, initial, _surplus_files(volume, current), strict=True):
        nodes = nodes_of(group)
        for node in nodes:
            before = workloads.get(node, Workload(0.0))
            done = moved.get(node, 0.0) / sum(node in nodes_of(brick_set) for brick_set in volume.brick_sets)
            moves = surplus / len(nodes) + done if surplus else 0.0
            workloads[node] = Workload(before.files_to_scan + files, before.files_to_migrate + moves)
    return workloads


def create_rebalance_meter(volume: Volume, task: Task | None = None) -> RebalanceMeter:
    """Return a meter initialised with the volume's estimated workload."""
    return RebalanceMeter(total_workload(volume), node_workloads(volume, task))


class RebalanceMeter:
    """Overall progress of a rebalance or brick removal, which never decreases.

    The nodes work in parallel, so the slowest one determines the remaining time.
    """

    def __init__(self, overall: Workload | None, by_node: Mapping[str, Workload] | None = None) -> None:
        """Create the meter from the total workload and each node's workload."""
        self._workloads = dict(by_node or {})
        self._overall = NodeMeter(overall if overall and overall.files_to_scan else None)
        self._meters: dict[str, NodeMeter] = {}
        self.by_node: dict[str, ProgressEstimate] = {}
        self._progress = 0.0

    def add(self, timestamp: float, task: Task) -> ProgressEstimate:
        """Add a reading and return the new estimate. `timestamp` is in seconds, on any clock."""
        if task.state is TaskState.COMPLETED:
            self.by_node = {node_key(node): COMPLETED_ESTIMATE for node in task.node_progress}
            return COMPLETED_ESTIMATE
        overall = self._overall.add(timestamp, _sum_progress(task))
        if task.kind is TaskKind.FIX_LAYOUT:
            return ProgressEstimate()  # a fix-layout reports only its run time
        if not all(node_key(node) in self._workloads for node in task.node_progress) or not task.node_progress:
            self.by_node = {}
            return overall
        for node in task.node_progress:
            key = node_key(node)
            meter = self._meters.setdefault(key, NodeMeter(self._workloads[key]))
            self.by_node[key] = meter.add(timestamp, node)
        return ProgressEstimate(self._fraction_done(), self._slowest_time(task), overall.rate)

    def _fraction_done(self) -> float:
        total = sum(meter.total_files for meter in self._meters.values())
        done = sum(meter.processed_files for meter in self._meters.values())
        self._progress = max(self._progress, min(MAX_ESTIMATED_PROGRESS, done / total if total else 0.0))
        return self._progress

    def _slowest_time(self, task: Task) -> SecondsLeft | None:
        """Return the remaining time of the slowest node, ignoring nodes that have very few files."""
        largest_total = max(meter.total_files for meter in self._meters.values())
        working = [node_key(node) for node in task.node_progress if node.state in ACTIVE_STATES]
        working = [
            key for key in working if self._meters[key].total_files >= NEGLIGIBLE_FRACTION * largest_total
        ] or working
        known = [left for key in working if (left := self.by_node[key].seconds_left_range) is not None]
        if not known:
            return None
        lows, likelies, highs = zip(*known, strict=True)
        return max(lows), max(likelies), max(highs)


class NodeMeter:
    """The progress of one node.

    Attributes:
        total_files: Number of files to scan.
        processed_files: Number of files already processed.
    """

    def __init__(self, workload: Workload | None) -> None:
        self._workload = workload
        self._files_to_scan = workload.files_to_scan if workload else 0.0
        self._files_to_migrate = workload.files_to_migrate if workload else 0.0
        self.total_files = self._files_to_scan
        self.processed_files = 0.0
        self._scan_rates = RateEstimator()
        self._move_rates = RateEstimator()
        self._progress = 0.0

    def add(self, at: float, node: NodeProgress) -> ProgressEstimate:
        moved = node.files + node.failures + node.skipped
        for rates, count in ((self._scan_rates, node.lookups), (self._move_rates, moved)):
            if rates.empty and count and node.run_time_seconds > MIN_MEASURING_SECONDS:
                rates.add(at - node.run_time_seconds, 0.0)  # already running: use the run time that GlusterFS reports
            rates.add(at, count)
        rate = (self._move_rates if moved else self._scan_rates).rate
        if node.state not in ACTIVE_STATES:
            self.total_files = self.processed_files = float(node.lookups)
            ended = node.state is TaskState.COMPLETED
            return COMPLETED_ESTIMATE if ended else ProgressEstimate(self._progress or None)
        if self._workload is None:
            return ProgressEstimate(rate=rate)
        self.total_files = max(self._files_to_scan, node.lookups)
        fraction = self._fraction_to_move(node.lookups, moved)
        low = max(float(moved), node.lookups - MAX_UNPROCESSED)
        self.processed_files = min(max(moved / fraction if fraction else node.lookups, low), float(node.lookups))
        self._progress = max(
            self._progress,
            min(MAX_ESTIMATED_PROGRESS, self.processed_files / self.total_files if self.total_files else 0.0),
        )
        return ProgressEstimate(self._progress, self._time_left(fraction, moved, node.lookups), rate)

    def _fraction_to_move(self, scanned: float, moved: float) -> float:
        """Estimate the fraction of files to migrate: the initial estimate, bounded by the counts observed so far."""
        if not moved:
            return min(1.0, self._files_to_migrate / self.total_files) if self.total_files else 0.0
        min_share = moved / scanned if scanned else 0.0
        max_share = moved / max(moved, scanned - MAX_UNPROCESSED, 1.0)
        # Without an initial estimate, assume that the queue is 70 % full, midway between a refill and the next.
        expected = (
            self._files_to_migrate / self.total_files
            if self._files_to_migrate and self.total_files
            else moved / max(moved, scanned - 0.7 * MAX_UNPROCESSED)
        )
        return min(max(expected, min_share), max_share, 1.0)

    def _time_left(self, fraction: float, moved: float, scanned: float) -> SecondsLeft | None:
        """Estimate the remaining time from the migration rate, or from the scan rate if few files are migrated."""
        if moved >= MIN_MOVES_FOR_RATE or fraction * self.total_files > MAX_UNPROCESSED:
            return _widen_range(
                self._move_rates.estimate_seconds_range(max(1.0, fraction * self.total_files - moved)), moved
            )
        return _widen_range(self._scan_rates.estimate_seconds_range(max(1.0, self.total_files - scanned)), scanned)


class StallDetector:
    """Detects nodes reported as running whose run time no longer advances, because glusterd missed the process's exit.

    This was observed for processes that ended within a second, such as a fix-layout of a small volume.
    """

    def __init__(self) -> None:
        self._seen: dict[str, tuple[float, float]] = {}  # node → (run time, when it was first seen)

    def add(self, at: float, task: Task) -> tuple[str, ...]:
        """Add a reading and return the keys of the stalled nodes. `at` is in seconds, on any clock."""
        working = {
            node_key(node): node.run_time_seconds for node in task.node_progress if node.state is TaskState.RUNNING
        }
        self._seen = {
            key: self._seen[key] if key in self._seen and self._seen[key][0] == seconds else (seconds, at)
            for key, seconds in working.items()
        }
        return tuple(key for key, (_seconds, since) in self._seen.items() if at - since >= STALL_TIMEOUT)


def node_key(node: NodeProgress) -> str:
    """Return the key that identifies the node within a task."""
    return node.host_uuid or node.node


def nodes_of(brick_set: tuple[Brick, ...]) -> tuple[str, ...]:
    """Return the nodes of a set, each as its peer UUID or else its host name."""
    return tuple(dict.fromkeys(brick.host_uuid or brick.host for brick in brick_set))


def _widen_range(time_range: SecondsLeft | None, sample_count: float) -> SecondsLeft | None:
    """Widen the time range if it is based on few samples: by a factor of 2 after 16 files, and 1.2 after 400."""
    if time_range is None:
        return None
    factor = 1.0 + 4.0 / math.sqrt(max(sample_count, 1.0))
    low, likely, high = time_range
    return min(low, likely / factor), likely, max(high, likely * factor)


def _surplus_files(volume: Volume, files: tuple[float, ...]) -> tuple[float, ...]:
    """Return the number of files by which each set exceeds its share by size. All 0 if a size is unknown."""
    sizes = [
        max((brick.size or 0 for brick in brick_set if not brick.arbiter), default=0) for brick_set in volume.brick_sets
    ]
    if not all(sizes):
        return tuple(0.0 for __ in files)
    return tuple(max(0.0, n - sum(files) * size / sum(sizes)) for n, size in zip(files, sizes, strict=True))


def _sum_progress(task: Task) -> NodeProgress:
    kinds = ("files", "bytes", "lookups", "failures", "skipped")
    counts = {kind: sum(getattr(node, kind) for node in task.node_progress) for kind in kinds}
    return NodeProgress(
        node="",
        host_uuid="",
        state=task.state,
        run_time_seconds=max((node.run_time_seconds for node in task.node_progress), default=0.0),
        **counts,
    )


def _inodes_for_files(n: float) -> float:
    return n + GFID_DIRS * -math.expm1(-n / GFID_DIRS) + GFID_PARENTS * -math.expm1(-n / GFID_PARENTS)
