"""Offer the unused disks of a survey next to a node's mounted file systems."""

from dataclasses import dataclass, field

from nasclustergui.core.disks import Disk
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.model import (
    MIN_XFS_BYTES,
    BrickDiskSpec,
    DeviceState,
    DiskSurvey,
    SurveyedDevice,
)
from nasclustergui.machines.block_devices.text import describe_contents


@dataclass(frozen=True, kw_only=True)
class BlankDisk(Disk):
    """A blank disk, with the survey from which its preparation is planned."""

    survey: DiskSurvey = field(hash=False, repr=False)

    def spec(self, *, thin: bool) -> BrickDiskSpec:
        """Return how to prepare it. If `planned_mount` was set to a failed disk's, it takes over that fstab entry."""
        replaces_disk = self.planned_mount in self.survey.fstab
        return BrickDiskSpec(self.device, self.planned_mount, thin=thin, replaces_disk=replaces_disk)


def unused_disks(survey: DiskSurvey, rack: str) -> tuple[Disk, ...]:
    """Return the disks that nothing uses. Those that are not blank carry the reason."""
    return tuple(_as_disk(survey, device, rack) for device in survey.devices if not device.is_in_use)


def _as_disk(survey: DiskSurvey, device: SurveyedDevice, rack: str) -> Disk:
    disk = Disk(
        node=survey.node,
        device=device.path,
        mount="",
        filesystem="",
        size=device.size,
        free=device.size,
        rack=rack,
        kind="HDD" if device.rotational else "SSD",
        unusable_reason=_unusable_reason(device),
        planned_mount=survey.default_mount_point(device) if device in survey.blank_devices else "",
    )
    return BlankDisk(**vars(disk), survey=survey) if disk.is_blank else disk


def _unusable_reason(device: SurveyedDevice) -> str:
    if device.state is DeviceState.UNFINISHED:
        return _("it is partly prepared; finish that on the node's Disks tab")
    if device.state is DeviceState.UNKNOWN:
        return _("it may not be blank: {contents}").format(contents=describe_contents(device))
    if device.state is not DeviceState.BLANK:
        return _("it is not blank: {contents}").format(contents=describe_contents(device))
    return _("it is smaller than {size}").format(size=format_size(MIN_XFS_BYTES)) if device.size < MIN_XFS_BYTES else ""
