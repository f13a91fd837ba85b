"""The current and the configured mount of a path, and the rules that compare the two."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from enum import Enum, auto
from pathlib import PurePosixPath

from nasclustergui.core.disks import MOUNTED_BY_GLUSTERD
from nasclustergui.subsystems.gluster.snapshot_devices import is_snapshot_device

VOLATILE_TYPES = frozenset({"tmpfs", "ramfs"})
AUTO_MOUNT_OPTIONS = ("x-systemd.automount", "x-systemd.wanted-by=", "x-systemd.required-by=")
NAMES_SHARED_WITH_SNAPSHOTS = ("UUID=", "/dev/disk/by-uuid/", "LABEL=", "/dev/disk/by-label/")
BOOT_TARGETS = frozenset({"local-fs.target", "remote-fs.target", "multi-user.target", "glusterd.service"})


@dataclass(frozen=True)
class MountEntry:
    """A line of fstab, or the same settings of a mount unit."""

    source: str
    fstype: str
    options: tuple[str, ...]

    @property
    def mounts_automatically(self) -> bool:
        return "noauto" not in self.options or any(option.startswith(AUTO_MOUNT_OPTIONS) for option in self.options)

    @property
    def bind(self) -> bool:
        return "bind" in self.options or "rbind" in self.options


@dataclass(frozen=True)
class MountFacts:
    """The mount that contains a path.

    Attributes:
        path: The path, with symbolic links resolved.
        current_mount: What is currently mounted at `target`. Symbolic links in its source are resolved.
        fsroot: The mounted directory of the file system. Differs from "/" for bind mounts and subvolumes.
        bind_source_path: Another path at which that directory is visible, "" if there is none.
        tags: The values of "UUID", "LABEL", "PARTUUID" and "PARTLABEL", where known.
        backing_file: The file behind a loop device.
        fstab_entry: The fstab entry for `target`.
        unit_entry: The settings of the mount unit for `target`.
        configured_path: The configured source with symbolic links resolved, if it is a path.
        is_configured_path_mounted: Whether `configured_path` is the directory that is mounted at `target`.
        fstab_targets: The mount points of all automatic fstab entries.
        unit_file_state: The `UnitFileState` of the mount unit.
        automount_unit_file_state: The `UnitFileState` of the automount unit.
        pulled_in_by: Units that want or require `unit`.
        zfs_properties: Properties of the dataset, plus the state of zfs-mount.service under "service".
        encrypted_devices: The dm-crypt devices below the mount, except those that also hold the root file system.
        crypttab: Options by device name.
        logical_volume: The source's name in /dev/mapper, if it is one.
        twins: The other logical volumes that have its UUID, as thin snapshots do.
    """

    path: str
    target: str
    current_mount: MountEntry
    fsroot: str = "/"
    bind_source_path: str = ""
    tags: Mapping[str, str] = field(default_factory=dict)
    backing_file: str = ""
    fstab_entry: MountEntry | None = None
    unit_entry: MountEntry | None = None
    configured_path: str = ""
    is_configured_path_mounted: bool = False
    fstab_targets: tuple[str, ...] = ()
    unit: str = ""
    unit_file_state: str = ""
    automount_unit_file_state: str = ""
    pulled_in_by: frozenset[str] = frozenset()
    zfs_properties: Mapping[str, str] = field(default_factory=dict)
    encrypted_devices: tuple[str, ...] = ()
    crypttab: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    logical_volume: str = ""
    twins: tuple[str, ...] = ()

    @property
    def stable_source(self) -> str:
        """A name that selects this file system at every boot, or "". A snapshot may have been mounted by mistake."""
        if self.logical_volume:
            return "" if is_snapshot_device(self.logical_volume) else self.logical_volume
        return f"UUID={self.tags['UUID']}" if "UUID" in self.tags else ""

    @property
    def required_path(self) -> str:
        """The configured directory of a bind mount or file of a loop mount, which must be available first, or "".

        A loop device that is configured as a device is attached elsewhere, possibly by the host of a container, so the
        path of its backing file may be meaningless on the node.
        """
        entry = self.fstab_entry or self.unit_entry
        if self.target == "/" or entry is None:
            return ""
        return self.configured_path if entry.bind or self.configured_path == self.backing_file else ""


class ObstacleCause(Enum):
    """Why a path would be unavailable after a reboot."""

    NOT_CONFIGURED = auto()
    NOAUTO = auto()
    OTHER_SOURCE = auto()
    SHARED_UUID = auto()
    UNIT_DISABLED = auto()
    UNIT_MASKED = auto()
    COVERED = auto()
    VOLATILE = auto()
    ZFS_CANMOUNT = auto()
    ZFS_SERVICE = auto()
    NOT_IN_CRYPTTAB = auto()
    NEEDS_PASSPHRASE = auto()


@dataclass(frozen=True)
class BootObstacle:
    """One reason why a mount would not be restored at boot.

    `subject` is the encrypted device, dataset or covering mount point, if the cause has one.
    """

    cause: ObstacleCause
    mount: MountFacts
    subject: str = ""


def find_obstacles(mount: MountFacts, *, expects_snapshots: bool = False) -> Iterator[BootObstacle]:
    """Yield everything that prevents this mount from being restored at boot.

    Does not follow `MountFacts.required_path`, or check the keys of dm-crypt devices.
    """
    for target in mount.fstab_targets:
        if _is_below(mount.path, target) and not _is_below(mount.target, target):
            yield BootObstacle(ObstacleCause.COVERED, mount, target)
    if mount.target == "/" or mount.target.startswith(MOUNTED_BY_GLUSTERD):
        return
    if mount.current_mount.fstype in VOLATILE_TYPES:
        yield BootObstacle(ObstacleCause.VOLATILE, mount)
        return
    entry = mount.fstab_entry or mount.unit_entry
    has_twins = mount.twins or (expects_snapshots and mount.logical_volume)
    if has_twins and entry is not None and entry.source.startswith(NAMES_SHARED_WITH_SNAPSHOTS):
        yield BootObstacle(ObstacleCause.SHARED_UUID, mount)
    elif cause := _why_not_mounted(mount):
        yield BootObstacle(cause, mount)
    if mount.zfs_properties.get("keylocation") == "prompt":
        yield BootObstacle(ObstacleCause.NEEDS_PASSPHRASE, mount, mount.current_mount.source)
    for device in mount.encrypted_devices:
        if "noauto" in mount.crypttab.get(device, ("noauto",)):
            yield BootObstacle(ObstacleCause.NOT_IN_CRYPTTAB, mount, device)


def _why_not_mounted(mount: MountFacts) -> ObstacleCause | None:
    if mount.unit_file_state == "masked":
        return ObstacleCause.UNIT_MASKED
    starts_at_boot = "enabled" in (mount.unit_file_state, mount.automount_unit_file_state) or bool(
        mount.pulled_in_by & BOOT_TARGETS
    )
    if mount.fstab_entry is not None and mount.fstab_entry.mounts_automatically:
        return None if _matches_mount(mount.fstab_entry, mount) else ObstacleCause.OTHER_SOURCE
    if mount.unit_entry is not None and starts_at_boot:
        return None if _matches_mount(mount.unit_entry, mount) else ObstacleCause.OTHER_SOURCE
    if mount.zfs_properties.get("mountpoint") == mount.target:
        if mount.zfs_properties.get("canmount") != "on":
            return ObstacleCause.ZFS_CANMOUNT
        return None if mount.zfs_properties.get("service") == "enabled" or starts_at_boot else ObstacleCause.ZFS_SERVICE
    if mount.fstab_entry is not None:
        return ObstacleCause.NOAUTO if _matches_mount(mount.fstab_entry, mount) else ObstacleCause.OTHER_SOURCE
    return ObstacleCause.UNIT_DISABLED if mount.unit_entry is not None else ObstacleCause.NOT_CONFIGURED


def _matches_mount(entry: MountEntry, mount: MountFacts) -> bool:
    """Return whether the entry describes this mount and not another disk, as it may after a disk replacement."""
    if entry.bind:
        return mount.is_configured_path_mounted
    tag, is_tag, value = entry.source.partition("=")
    if is_tag and not entry.source.startswith("/"):
        return not mount.tags or mount.tags.get(tag, "").casefold() == value.strip('"').casefold()
    if entry.source.startswith("/"):
        several_devices = mount.current_mount.fstype == "btrfs"
        sources = {mount.current_mount.source, mount.backing_file} - {""}
        return several_devices or bool(sources & {entry.source, mount.configured_path})
    return entry.source == mount.current_mount.source


def _is_below(path: str, directory: str) -> bool:
    return PurePosixPath(path).is_relative_to(directory)
