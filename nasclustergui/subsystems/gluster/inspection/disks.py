"""Find bricks on failed disks. GlusterFS takes about 50 s to stop such a brick, and never says why it did."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.disk_replacement.model import (
    BrickDiagnosis,
    BrickFault,
    BrickStorageState,
    DirectoryState,
)
from nasclustergui.subsystems.gluster.disk_replacement.storage import inspect_paths
from nasclustergui.subsystems.gluster.model import Brick, DiskFault, GlusterState, Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool

# By brick name and process ID, so that a fault does not stick to a brick that has been started again.
DiskFaults = Mapping[tuple[str, int | None], DiskFault]

NO_DISK_FAULT = frozenset({BrickFault.NONE, BrickFault.PROCESS_DOWN, BrickFault.FULL, BrickFault.UNKNOWN})


def bricks_to_examine(volumes: Sequence[Volume], working_disks: Collection[tuple[str, str]]) -> list[Brick]:
    """Return the offline bricks, and the online ones whose (node, path) is not known to be on a working disk."""
    return [
        brick
        for volume in volumes
        for brick in volume.bricks
        if brick.online is False or (brick.online and (brick.node, brick.path) not in working_disks)
    ]


def read_disk_faults(pool: Pool, volumes: Sequence[Volume], bricks: Sequence[Brick], job: Job) -> DiskFaults:
    """Examine the disks of these bricks, as far as their nodes can be reached. Raises Cancelled."""
    reachable = set(pool.nodes.online_names())
    paths_by_node = group_by_key((brick.node, brick.path) for brick in bricks if brick.node in reachable)
    storages = inspect_paths(pool, paths_by_node, job)
    return {key: fault for volume in volumes for key, fault in disk_faults(volume, storages).items()}


def disk_faults(volume: Volume, storages: Mapping[tuple[str, str], BrickStorageState]) -> DiskFaults:
    """Return the faults of the volume's bricks, given the state of some of their (node, path)."""
    from nasclustergui.subsystems.gluster.disk_replacement.read import diagnose_brick

    diagnoses = {
        brick: diagnose_brick(GlusterState(), volume, brick, storages[brick.node, brick.path])
        for brick in volume.bricks
        if (brick.node, brick.path) in storages
    }
    absent = [item for item in diagnoses.values() if item.storage.directory_state is DirectoryState.ABSENT]
    if len(absent) == len(volume.bricks) and all(item.online and not item.storage.mount_missing for item in absent):
        return {}  # The bricks run in containers, under paths that the nodes do not have.
    return {
        (brick.name, brick.pid): DiskFault(diagnosis.fault, diagnosis.description)
        for brick, diagnosis in diagnoses.items()
        if _is_disk_fault(diagnosis)
    }


def _is_disk_fault(diagnosis: BrickDiagnosis) -> bool:
    """Return whether the disk keeps the brick from working. A running brick counts as working unless it cannot be."""
    storage = diagnosis.storage
    if diagnosis.fault in NO_DISK_FAULT or storage.error == "Permission denied":
        return False
    return not diagnosis.online or storage.read_only or storage.directory_state is not DirectoryState.PRESENT


def with_disk_faults(volume: Volume, faults: DiskFaults) -> Volume:
    """Return the volume with the bricks on failed disks marked, and offline even if their processes still run."""

    def mark(brick: Brick) -> Brick:
        fault = faults.get((brick.name, brick.pid))
        if fault is None or brick.online is None:
            return brick
        return replace(brick, online=False, disk_fault=fault, heal_pending=None, missing_changes=None)

    return replace(volume, bricks=tuple(map(mark, volume.bricks))) if faults else volume
