"""Replace a failed disk with a blank one, which the same plan prepares."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from nasclustergui.core.disks import Disk
from nasclustergui.core.i18n import _
from nasclustergui.machines.block_devices.candidates import BlankDisk
from nasclustergui.machines.block_devices.commands import filesystem_device
from nasclustergui.machines.block_devices.model import THIN_USABLE_PERCENT, BrickDiskSpec, DiskSurvey
from nasclustergui.machines.block_devices.steps import resolve_spec
from nasclustergui.subsystems.gluster.disk_replacement.model import (
    BrickDiagnosis,
    BrickFault,
    BrickStorageState,
    DirectoryState,
    MountEntry,
)


def blank_disks_for_same_path(diagnosis: BrickDiagnosis, disks: Iterable[Disk]) -> list[BlankDisk]:
    """Return the blank disks that could take over the mount point of a brick whose disk is not mounted."""
    storage = diagnosis.storage
    if diagnosis.fault is not BrickFault.NOT_MOUNTED or storage.fstab_mount_point in ("", storage.path):
        return []
    return [
        replace(disk, planned_mount=storage.fstab_mount_point)
        for disk in disks
        if isinstance(disk, BlankDisk) and disk.node == storage.node and disk.usable
    ]


def with_blank_disk_advice(diagnosis: BrickDiagnosis, disks: Sequence[Disk]) -> BrickDiagnosis:
    """Return the diagnosis without the advice to install a blank disk if its node already has one."""
    node = diagnosis.storage.node
    has_blank_disk = any(disk.is_blank and disk.usable and disk.node == node for disk in disks)
    if diagnosis.fault is not BrickFault.NOT_MOUNTED or not has_blank_disk:
        return diagnosis
    if blank_disks_for_same_path(diagnosis, disks):
        advice = _("{node} has a blank disk. The plan can format it and mount it at the same path.")
    else:
        advice = _("{node} has a blank disk. Use it at another location, or mount a formatted disk and check again.")
    return replace(diagnosis, advice=advice.format(node=node))


def expected_storage(disk: BlankDisk, path: str, *, thin: bool) -> BrickStorageState:
    """Return the state that the path will have once the disk is prepared. Raises InvalidInput.

    The step that creates the brick directory checks it against the node.
    """
    return storage_after_preparation(disk.survey, disk.spec(thin=thin), path)


def storage_after_preparation(survey: DiskSurvey, spec: BrickDiskSpec, path: str) -> BrickStorageState:
    device, preparation = resolve_spec(survey, spec)
    usable_bytes = device.size * THIN_USABLE_PERCENT // 100 if spec.thin else device.size
    return BrickStorageState(
        node=survey.node,
        path=path,
        directory_state=DirectoryState.ABSENT,
        mount=MountEntry(device=filesystem_device(device, preparation), mount_point=spec.mount_point, filesystem="xfs"),
        fstab_mount_point=spec.mount_point,
        size=usable_bytes,
        free=usable_bytes,
    )
