"""Repeat the inspections of the bricks in the background, so that a poll never waits for a hung disk."""

import threading
import time
from collections.abc import Callable, Collection, Hashable, Mapping, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.disks import MOUNTED_BY_GLUSTERD
from nasclustergui.core.errors import Cancelled
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.boot_guard.model import SnapshotStore
from nasclustergui.subsystems.gluster.boot_guard.read import read_snapshot_stores
from nasclustergui.subsystems.gluster.guard.model import NodeGuard
from nasclustergui.subsystems.gluster.guard.read import read_guards, with_suspicions
from nasclustergui.subsystems.gluster.inspection.attributes import read_differing_directories
from nasclustergui.subsystems.gluster.inspection.corruption import read_scrub_findings
from nasclustergui.subsystems.gluster.inspection.disks import bricks_to_examine, read_disk_faults, with_disk_faults
from nasclustergui.subsystems.gluster.inspection.quotas import read_quota_enforcement
from nasclustergui.subsystems.gluster.inspection.schedules import (
    ScheduleFindings,
    possibly_scheduled_volumes,
    read_schedule_findings,
)
from nasclustergui.subsystems.gluster.model import (
    DiskFault,
    Peer,
    QuotaEnforcement,
    ScrubFindings,
    Volume,
    VolumeStatus,
    is_bitrot_enabled,
    is_quota_enabled,
)
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.replicas.after_heal import uncompared_sets
from nasclustergui.subsystems.gluster.replicas.model import ReplicaVerification
from nasclustergui.subsystems.gluster.replicas.read import read_verifications
from nasclustergui.subsystems.gluster.thin_pools.model import ThinStorage
from nasclustergui.subsystems.gluster.thin_pools.read import possibly_thin_bricks, read_thin_storage
from nasclustergui.subsystems.gluster.tls.model import NodeTls, is_encrypted
from nasclustergui.subsystems.gluster.tls.read import poll_tls

# seconds between two readings
DISK_INTERVAL = 12.0
QUOTA_INTERVAL = 20.0
ATTRIBUTE_INTERVAL = 600.0
SCRUB_INTERVAL = 60.0
VERIFICATION_INTERVAL = 60.0
RUNNING_VERIFICATION_INTERVAL = 5.0
THIN_POOL_INTERVAL = 20.0
SCHEDULE_INTERVAL = 60.0
SNAPSHOT_INTERVAL = 60.0
GUARD_INTERVAL = 12.0
TLS_INTERVAL = 120.0
NEW_BRICK_TIMEOUT = 1.0  # seconds that a poll waits for the marks of a brick that has just started
MAX_BUSY_FRACTION = 0.25  # Slow readings, such as those of thousands of quota limits, are repeated less often.
ONE_OFF_TIMEOUT = 8.0  # seconds that a one-off reading waits for the inspections


class RepeatedReading[K, V]:
    """Holds the latest result of a reading, of which at most one runs at a time. Thread-safe."""

    def __init__(self, name: str, interval: float) -> None:
        self.result: Mapping[K, V] = {}
        self._name = name
        self.interval = interval
        self._job = Job(name, unlisted=True, is_poll=True)
        self._lock = threading.Lock()
        self._idle = threading.Event()
        self._idle.set()
        self._subjects: frozenset[Hashable] = frozenset()
        self._due_at = 0.0

    def start_if_due(self, subjects: Collection[Hashable], read: Callable[[Job], Mapping[K, V]]) -> None:
        """Start a reading if the interval has passed or there is a new subject. Without subjects, none is needed."""
        with self._lock:
            if not self._idle.is_set() or self._job.cancelled:
                return
            if not subjects:
                self.result = {}
                self._subjects = frozenset()
                return
            if self.covers(subjects) and time.monotonic() < self._due_at:
                return
            self._subjects = frozenset(subjects)
            self._idle.clear()
        threading.Thread(target=self._run, args=(read,), daemon=True, name=f"gluster-{self._name}").start()

    def covers(self, subjects: Collection[Hashable]) -> bool:
        return self._subjects.issuperset(subjects)

    def wait(self, deadline: float, job: Job) -> None:
        """Wait for the running reading, until at most this monotonic time. Raises Cancelled."""
        while not self._idle.wait(0.1) and time.monotonic() < deadline:
            job.raise_if_cancelled()

    def mark_due(self) -> None:
        with self._lock:
            self._subjects = frozenset()

    def close(self) -> None:
        self._job.cancel()

    def _run(self, read: Callable[[Job], Mapping[K, V]]) -> None:
        started_at = time.monotonic()
        try:
            self.result = read(self._job)
        except Cancelled:
            pass
        finally:
            with self._lock:
                duration = time.monotonic() - started_at
                self._due_at = started_at + max(self.interval, duration / MAX_BUSY_FRACTION)
                self._idle.set()


class BrickInspectionWatch:
    """Keeps the failed disks, reached quotas, corrupted files, thin pools and schedules up to date. Thread-safe."""

    def __init__(self, pool: Pool) -> None:
        self._pool = pool
        self._disks = RepeatedReading[tuple[str, int | None], DiskFault]("disks", DISK_INTERVAL)
        self._quotas = RepeatedReading[str, QuotaEnforcement]("quotas", QUOTA_INTERVAL)
        self._attributes = RepeatedReading[str, tuple[str, ...]]("attributes", ATTRIBUTE_INTERVAL)
        self._scrubs = RepeatedReading[str, ScrubFindings]("scrubs", SCRUB_INTERVAL)
        self._verifications = RepeatedReading[str, ReplicaVerification]("verifications", VERIFICATION_INTERVAL)
        self._thin_pools = RepeatedReading[str, ThinStorage]("thin-pools", THIN_POOL_INTERVAL)
        self._schedules = RepeatedReading[str, ScheduleFindings]("schedules", SCHEDULE_INTERVAL)
        self._snapshots = RepeatedReading[str, SnapshotStore]("snapshots", SNAPSHOT_INTERVAL)
        self._guards = RepeatedReading[str, NodeGuard]("guards", GUARD_INTERVAL)
        self._tls = RepeatedReading[str, NodeTls]("tls", TLS_INTERVAL)
        self._readings = (
            self._snapshots,
            self._disks,
            self._quotas,
            self._attributes,
            self._scrubs,
            self._verifications,
            self._thin_pools,
            self._schedules,
            self._guards,
            self._tls,
        )

    def poll_guards(self, volumes: Sequence[Volume], peers: Sequence[Peer], job: Job) -> dict[str, NodeGuard]:
        """Return the peers' guards. A brick that returns after a power cut must not appear trusted for one poll."""
        nodes = {peer.node for peer in peers}
        reachable = nodes.intersection(self._pool.nodes.online_names())
        subjects = {
            *reachable,
            *((brick.name, brick.pid) for volume in volumes for brick in volume.bricks if brick.pid),
        }
        has_new_subjects = not self._guards.covers(subjects)
        self._guards.start_if_due(subjects, partial(read_guards, self._pool.nodes, reachable, self._guards.result))
        if has_new_subjects:
            self._guards.wait(time.monotonic() + NEW_BRICK_TIMEOUT, job)
        return {node: guard for node, guard in self._guards.result.items() if node in nodes}

    def poll_verifications(self, volumes: Sequence[Volume], job: Job) -> None:
        """A brick that has returned or healed must not appear compared for one poll."""
        redundant = [volume for volume in volumes if volume.status is VolumeStatus.STARTED and volume.set_size > 1]
        bricks = (brick for volume in redundant for brick in volume.bricks if brick.online)
        situation = frozenset((brick.name, brick.pid, bool(brick.heal_pending)) for brick in bricks)
        subjects = {situation} if situation else set()
        has_changed = not self._verifications.covers(subjects)
        self._verifications.start_if_due(subjects, partial(self._read_verifications, redundant))
        if has_changed:
            self._verifications.wait(time.monotonic() + NEW_BRICK_TIMEOUT, job)

    def mark_guards_due(self) -> None:
        self._guards.mark_due()

    def start_if_due(self, volumes: Sequence[Volume], working_disks: Collection[tuple[str, str]]) -> None:
        """Start the readings that are due. The bricks at the (node, path) in `working_disks` need no examination."""
        started = [volume for volume in volumes if volume.status is VolumeStatus.STARTED]
        suspects = bricks_to_examine(started, working_disks)
        self._disks.start_if_due(
            {(brick.name, brick.pid) for brick in suspects}, partial(read_disk_faults, self._pool, started, suspects)
        )
        with_quota = [volume for volume in started if is_quota_enabled(volume.options)]
        self._quotas.start_if_due(_online_bricks(with_quota), partial(read_quota_enforcement, self._pool, with_quota))
        distributed = [volume for volume in started if len(volume.brick_sets) > 1]
        self._attributes.start_if_due(
            _online_bricks(distributed), partial(read_differing_directories, self._pool, distributed)
        )
        scrubbed = [volume for volume in started if is_bitrot_enabled(volume)]
        self._scrubs.start_if_due(_online_bricks(scrubbed), partial(read_scrub_findings, self._pool, scrubbed))
        self._thin_pools.start_if_due(
            {(brick.name, brick.device) for brick in possibly_thin_bricks(started)},
            partial(read_thin_storage, self._pool, started),
        )
        scheduled = possibly_scheduled_volumes(started)
        self._schedules.start_if_due(scheduled, partial(read_schedule_findings, self._pool, scheduled))

    def inspect_snapshots_if_due(self, volumes: Sequence[Volume], peers: Sequence[Peer]) -> None:
        """Read all reachable peers if the pool uses snapshots, and otherwise those whose glusterd may have failed."""
        counts = tuple(volume.snapshot_count for volume in volumes)
        bricks = (brick for volume in volumes for brick in volume.bricks)
        uses_snapshots = any(counts) or any(brick.path.startswith(MOUNTED_BY_GLUSTERD) for brick in bricks)
        reachable = set(self._pool.nodes.online_names())
        chosen = [peer for peer in peers if peer.node in reachable and (uses_snapshots or not peer.connected)]
        self._snapshots.start_if_due(
            {(peer.node, peer.connected, counts) for peer in chosen},
            partial(read_snapshot_stores, self._pool, [peer.node for peer in chosen]),
        )

    def inspect_tls_if_due(self, volumes: Sequence[Volume], peers: Sequence[Peer]) -> None:
        """Read the reachable peers, unless the volumes show that the pool does not use TLS."""
        may_use_tls = self._tls.result or not volumes or any(is_encrypted(volume.options) for volume in volumes)
        reachable = set(self._pool.nodes.online_names()) if may_use_tls else set()
        names = [peer.node for peer in peers if peer.node in reachable]
        self._tls.start_if_due(names, partial(poll_tls, self._pool.nodes, names, self._tls.result))

    @property
    def tls_nodes(self) -> Mapping[str, NodeTls]:
        return self._tls.result

    @property
    def snapshot_stores(self) -> tuple[SnapshotStore, ...]:
        return tuple(self._snapshots.result.values())

    def apply(self, volume: Volume) -> Volume:
        """Return the volume with the latest findings."""
        volume = with_suspicions(volume, self._guards.result)
        if volume.status is not VolumeStatus.STARTED:
            return volume
        if is_quota_enabled(volume.options) and (quota := self._quotas.result.get(volume.uuid)):
            volume = replace(volume, quota=quota)
        if directories := self._attributes.result.get(volume.uuid):
            volume = replace(volume, differing_directories=directories)
        if is_bitrot_enabled(volume) and (scrub := self._scrubs.result.get(volume.uuid)):
            volume = replace(volume, scrub=scrub)
        verification = self._verifications.result.get(volume.uuid)
        if verification and len(verification.sets) in (0, len(volume.brick_sets)):
            volume = replace(volume, verification=verification)
        if thin_storage := self._thin_pools.result.get(volume.uuid):
            volume = replace(volume, thin_storage=thin_storage)
        if schedules := self._schedules.result.get(volume.name):
            volume = replace(
                volume,
                failed_schedules=schedules.failed,
                stopped_schedules=schedules.stopped,
                schedule_errors=schedules.node_errors,
            )
        return with_disk_faults(volume, self._disks.result)

    @property
    def findings(self) -> tuple[object, ...]:
        """A value that changes whenever a reading has found something else."""
        return tuple(reading.result for reading in self._readings)

    def wait(self, job: Job) -> None:
        """Wait a limited time for the running readings. Raises Cancelled."""
        deadline = time.monotonic() + ONE_OFF_TIMEOUT
        for reading in self._readings:
            reading.wait(deadline, job)

    def mark_due(self) -> None:
        for reading in self._readings:
            reading.mark_due()

    def close(self) -> None:
        for reading in self._readings:
            reading.close()

    def _read_verifications(self, volumes: Sequence[Volume], job: Job) -> dict[str, ReplicaVerification]:
        results = read_verifications(self._pool, volumes, job)
        is_active = any(result.is_running or result.error or result.read_error for result in results.values())
        is_active |= any(uncompared_sets(replace(volume, verification=results[volume.uuid])) for volume in volumes)
        self._verifications.interval = RUNNING_VERIFICATION_INTERVAL if is_active else VERIFICATION_INTERVAL
        return results


def _online_bricks(volumes: Sequence[Volume]) -> set[str]:
    return {brick.name for volume in volumes for brick in volume.bricks if brick.online}
