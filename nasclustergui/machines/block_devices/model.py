"""A node's disks, with the evidence of what each one holds."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from itertools import chain, count

from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _

BRICKS_FOLDER = "/bricks"
MIN_XFS_BYTES = 300 << 20  # mkfs.xfs refuses anything smaller
MIN_THIN_BYTES = 1 << 30
THIN_USABLE_PERCENT = 80  # see resources/disks/format.sh
LVM_SIGNATURE = "LVM2_member"


class DeviceState(StrEnum):
    BLANK = "blank"  # Every check ran and found nothing.
    PREPARED = "prepared"  # Formatted by this application, mounted and listed in fstab.
    UNFINISHED = "unfinished"  # Formatted by this application, but not mounted or not listed in fstab.
    HAS_DATA = "has-data"  # Holds something, but nothing uses it now.
    IN_USE = "in-use"
    UNKNOWN = "unknown"


class DiskFindingKind(StrEnum):
    """What a check found. Except for DUPLICATE, the values are printed by `resources/disks/probe.sh`."""

    ZEROS = "zeros"
    MOUNTED = "mounted"
    SWAP = "swap"
    HOLDER = "holder"
    READ_ONLY = "read-only"
    FSTAB = "fstab"
    PARTITION = "partition"
    SIGNATURE = "signature"
    DATA = "data"
    UNREADABLE = "unreadable"
    MISSING_TOOL = "missing-tool"
    DUPLICATE = "duplicate"


_IN_USE = {
    DiskFindingKind.MOUNTED,
    DiskFindingKind.SWAP,
    DiskFindingKind.HOLDER,
    DiskFindingKind.READ_ONLY,
    DiskFindingKind.FSTAB,
}
_INCONCLUSIVE = {DiskFindingKind.UNREADABLE, DiskFindingKind.MISSING_TOOL, DiskFindingKind.DUPLICATE}


@dataclass(frozen=True)
class DiskFinding:
    """One finding about a disk. The detail of a signature is its type, followed by its UUID if it has one."""

    kind: DiskFindingKind
    detail: str = ""

    @property
    def line(self) -> str:
        """The finding as the probe prints it."""
        return f"{self.kind} {self.detail}".strip()


@dataclass(frozen=True)
class DiskPreparation:
    """How far this application got with preparing a disk. The node has a record of the UUID that the disk carries."""

    uuid: str
    mount_point: str
    thin: bool = False
    in_fstab: bool = False
    mounted: bool = False

    @property
    def volume_group(self) -> str:
        return f"brick_{self.uuid[:8]}" if self.thin else ""

    @property
    def fstab_source(self) -> str:
        """A thin volume is mounted by name, because its snapshots have the same UUID."""
        return f"/dev/mapper/{self.volume_group}-brick" if self.thin else f"UUID={self.uuid}"

    @property
    def own_sources(self) -> tuple[str, ...]:
        """The names of this disk in fstab. Earlier releases wrote the UUID of thin volumes too."""
        return (self.fstab_source, f"UUID={self.uuid}")


@dataclass(frozen=True)
class SurveyedDevice:
    """A whole disk or a multipath device.

    Attributes:
        path: For example "/dev/sdb".
        size: In bytes.
        serial: The serial number, or "" if it has none.
        attachment_id: Changes when the node boots or another disk takes this name.
        udev_symlinks: Its names in /dev/disk/by-id and /dev/disk/by-path.
        has_bricks: Whether it is not mounted, but holds bricks or LVM that was prepared for them. See `ownership`.
        volumes: The volumes of this cluster that these bricks belong to.
    """

    path: str
    size: int
    serial: str = ""
    wwn: str = ""
    model: str = ""
    rotational: bool = False
    attachment_id: str = ""
    udev_symlinks: tuple[str, ...] = ()
    findings: tuple[DiskFinding, ...] = ()
    preparation: DiskPreparation | None = None
    has_bricks: bool = False
    volumes: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        return self.path.rpartition("/")[2]

    @property
    def stable_name(self) -> str:
        """The name to store for it: one that survives a reboot if there is one, otherwise its path."""
        return min(self.udev_symlinks, default=self.wwn or self.serial or self.path)

    @property
    def is_in_use(self) -> bool:
        return any(finding.kind in _IN_USE for finding in self.findings)

    @property
    def state(self) -> DeviceState:
        kinds = {finding.kind for finding in self.findings}
        if not kinds or kinds & _INCONCLUSIVE:
            return DeviceState.IN_USE if self.is_in_use else DeviceState.UNKNOWN
        if self.preparation is not None:
            is_finished = self.preparation.mounted and self.preparation.in_fstab
            return DeviceState.PREPARED if is_finished else DeviceState.UNFINISHED
        if self.is_in_use:
            return DeviceState.IN_USE
        return DeviceState.BLANK if kinds == {DiskFindingKind.ZEROS} else DeviceState.HAS_DATA

    def finding_details(self, kind: DiskFindingKind) -> tuple[str, ...]:
        """Return the details of all findings of one kind."""
        return tuple(finding.detail for finding in self.findings if finding.kind is kind)


@dataclass(frozen=True)
class DiskSurvey:
    """The disks of one node, and what else decides whether they can be prepared.

    Attributes:
        mount_points: Where something is mounted now.
        fstab: The source of each mount point in /etc/fstab.
        installed_tools: Which of the programs for preparing a disk are installed.
        supports_thin: Whether the kernel has device-mapper's thin provisioning.
        memory: The node's memory in bytes, or 0 if it is unknown.
        has_own_memory_target: Whether its ceph.conf sets `osd_memory_target`, which overrides the central setting.
    """

    node: str
    devices: tuple[SurveyedDevice, ...] = ()
    mount_points: frozenset[str] = frozenset()
    fstab: Mapping[str, str] = field(default_factory=dict)
    installed_tools: frozenset[str] = frozenset()
    supports_thin: bool = False
    memory: int = 0
    running_osds: int = 0
    has_own_memory_target: bool = False

    @property
    def blank_devices(self) -> tuple[SurveyedDevice, ...]:
        """The blank disks that are large enough for a brick."""
        return tuple(disk for disk in self.devices if disk.state is DeviceState.BLANK and disk.size >= MIN_XFS_BYTES)

    @property
    def preparable_devices(self) -> tuple[SurveyedDevice, ...]:
        """The partly prepared disks, followed by the blank ones."""
        return (*(disk for disk in self.devices if disk.state is DeviceState.UNFINISHED), *self.blank_devices)

    def device_at_path(self, path: str) -> SurveyedDevice | None:
        return next((disk for disk in self.devices if disk.path == path), None)

    def require_device(self, name: str) -> SurveyedDevice:
        """Return the disk with this path, kernel name, link, serial number or WWN. Raises InvalidInput."""
        matches = [
            disk
            for disk in self.devices
            if name in (disk.path, disk.name, *disk.udev_symlinks)
            or (name and name.casefold() in (disk.serial.casefold(), disk.wwn.casefold()))
        ]
        if len(matches) == 1:
            return matches[0]
        paths = ", ".join(disk.path for disk in matches or self.devices)
        hint = _("Name one of these whole disks: {disks}.").format(disks=paths) if paths else ""
        if matches:
            text = _("“{name}” matches several disks on {node}.")
            raise InvalidInput(text.format(name=name, node=self.node), hint=hint, field="device")
        raise NotFound(_("{node} has no disk “{name}”.").format(node=self.node, name=name), hint=hint, field="device")

    def was_thin(self, mount_point: str) -> bool:
        """Return whether fstab lists a thin volume of this application for the mount point."""
        return bool(re.fullmatch(r"/dev/mapper/brick_\w+-brick", self.fstab.get(mount_point, "")))

    def default_mount_point(self, device: SurveyedDevice) -> str:
        """Return the mount point that the disk was prepared for, or else an unused one such as /bricks/sdb."""
        if device.preparation is not None:
            return device.preparation.mount_point
        reserved = (disk.preparation.mount_point for disk in self.devices if disk.preparation)
        taken = {*self.mount_points, *self.fstab, *reserved}
        first = f"{BRICKS_FOLDER}/{re.sub(r'[^A-Za-z0-9_-]', '_', device.name)}"
        candidates = chain([first], (f"{first}-{number}" for number in count(2)))
        return next(path for path in candidates if path not in taken)


@dataclass(frozen=True)
class BrickDiskSpec:
    """A disk to prepare for bricks.

    Attributes:
        device: Any name that `DiskSurvey.require_device` accepts.
        thin: Whether to put the file system on thin LVM, which GlusterFS snapshots need.
        replaces_disk: Whether it takes over the fstab entry of a failed disk with the same mount point.
    """

    device: str
    mount_point: str
    thin: bool = False
    replaces_disk: bool = False
