"""Choose the disk that the wizard suggests for a brick whose own disk has failed."""

from collections.abc import Iterable
from dataclasses import replace

from nasclustergui.core.disks import Disk
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickDiagnosis
from nasclustergui.subsystems.gluster.disk_replacement.validation import required_bytes
from nasclustergui.subsystems.gluster.model import Volume

MIN_FREE_FRACTION = 0.9  # A fuller file system without bricks probably serves another purpose.


def mark_failed_disks(disks: Iterable[Disk], diagnoses: Iterable[BrickDiagnosis]) -> tuple[Disk, ...]:
    """Return the disks with the failed ones as unusable. A dead file system still reports free space."""
    failed = {(item.storage.node, item.failed_mount.mount_point) for item in diagnoses if item.failed_mount}
    return tuple(
        replace(disk, unusable_reason=disk.unusable_reason or _("it has failed"))
        if (disk.node, disk.mount) in failed
        else disk
        for disk in disks
    )


def find_spare(volume: Volume, diagnosis: BrickDiagnosis, disks: Iterable[Disk]) -> Disk | None:
    """Return an unused disk of the brick's node that holds its data: preferably a blank one, then the largest."""
    needed = next((required_bytes(volume, brick) for brick in volume.bricks if brick.name == diagnosis.brick), None)
    spares = (
        disk
        for disk in disks
        if disk.node == diagnosis.storage.node
        and disk.usable
        and not (disk.used_by_volumes or disk.warning)
        and disk.free >= max(needed or 0, MIN_FREE_FRACTION * disk.size)
    )
    return max(spares, key=lambda disk: (disk.is_blank, disk.size), default=None)
