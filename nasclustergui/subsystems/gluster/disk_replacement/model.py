"""The state of a brick's directory and disk, and the diagnosis derived from it."""

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.disks import READ_ONLY_OPTIONS
from nasclustergui.core.i18n import _
from nasclustergui.core.stored import stored_as

FULL_PERCENT = 99.0  # percent of space or inodes; GlusterFS refuses writes when 1 % is left
# mount points of the operating system
SYSTEM_MOUNTS = frozenset({"/", "/boot", "/usr", "/var", "/home", "/tmp", "/opt", "/srv"})


class DirectoryState(StrEnum):
    """What exists at the brick's path. The values are those printed by the inspection script."""

    PRESENT = "present"
    ABSENT = "absent"
    FILE = "file"  # exists, but is not a directory
    UNREADABLE = "unreadable"  # the disk returns an error
    UNKNOWN = "unknown"  # the node could not be queried


@dataclass(frozen=True)
class MountEntry:
    """A mounted file system. `options` are as in /proc/self/mounts, where "ro" means read-only."""

    device: str
    mount_point: str  # The mount point.
    filesystem: str
    options: frozenset[str] = frozenset()


@stored_as(entry_count="entries", directory_state="directory")
@dataclass(frozen=True)
class BrickStorageState:
    """The state of a brick's directory and file system, as seen on its node.

    Attributes:
        node, path: The brick's location.
        directory_state: What exists at the path.
        error: The system's error message if the path is unreadable, e.g. "Input/output error".
        mount: The file system that contains the path; None if unknown.
        fstab_mount_point: The mount point that /etc/fstab specifies for the path; "" if only system mounts apply.
        volume_id: The volume ID in the directory's extended attribute, as a lower-case UUID; "" if there is none.
        entry_count: Number of directory entries, excluding those of GlusterFS itself.
        size, free: Size and free space of the file system in bytes; None if unknown.
        inodes, inodes_free: Total and free inodes; None if unknown.
        kernel_messages: The latest kernel messages about the device, newest last.
        inspection_error: Why the node could not be queried; "" if it could.
    """

    node: str
    path: str
    directory_state: DirectoryState = DirectoryState.UNKNOWN
    error: str = ""
    mount: MountEntry | None = None
    fstab_mount_point: str = ""
    volume_id: str = ""
    entry_count: int = 0
    size: int | None = None
    free: int | None = None
    inodes: int | None = None
    inodes_free: int | None = None
    kernel_messages: tuple[str, ...] = ()
    inspection_error: str = ""

    @property
    def read_only(self) -> bool:
        return self.mount is not None and not READ_ONLY_OPTIONS.isdisjoint(self.mount.options)

    @property
    def has_old_content(self) -> bool:
        """Whether the path is a file, or a directory that has entries or a volume ID."""
        used = self.directory_state is DirectoryState.PRESENT and bool(self.volume_id or self.entry_count)
        return used or self.directory_state is DirectoryState.FILE

    @property
    def on_system_disk(self) -> bool:
        """Whether the path is currently on the operating system's disk."""
        return self.mount is not None and self.mount.mount_point in SYSTEM_MOUNTS

    @property
    def mount_missing(self) -> bool:
        """Whether /etc/fstab specifies a file system for the path that is not mounted."""
        return bool(self.fstab_mount_point) and (self.mount is None or self.mount.mount_point != self.fstab_mount_point)

    @property
    def full(self) -> bool:
        """Whether the file system is almost out of space or inodes, which can be mistaken for a disk failure."""
        parts = ((self.size, self.free), (self.inodes, self.inodes_free))
        return any(total and free is not None and 100.0 * (1 - free / total) >= FULL_PERCENT for total, free in parts)


class BrickFault(StrEnum):
    """What is wrong with a brick, in order of increasing severity."""

    NONE = "none"
    PROCESS_DOWN = "process"  # the disk is fine, but the brick process is down
    FULL = "full"
    EMPTY_DIRECTORY = "prepared"  # an empty directory exists on a mounted disk
    DIRECTORY_MISSING = "directory gone"
    FOREIGN_CONTENT = "foreign"  # the directory's content doesn't belong to this volume
    READ_ONLY = "read-only"
    NOT_MOUNTED = "not mounted"
    DISK_ERRORS = "broken"  # the disk returns errors
    NODE_OFFLINE = "node gone"
    UNKNOWN = "unknown"


def fault_texts() -> dict[BrickFault, tuple[str, str]]:
    """Return, for each fault, its description and what must be done before the path can be reused."""
    return {
        BrickFault.NONE: (_("The disk is working, the brick directory exists and the brick process is running."), ""),
        BrickFault.PROCESS_DOWN: (
            _("The disk is working and the brick directory exists. Only the brick process is down."),
            _("Start the brick; the changes it missed are then healed. Nothing needs to be replaced."),
        ),
        BrickFault.FULL: (
            _("The disk has not failed, but its file system is full."),
            _("Free up disk space on {node}, or add bricks to the volume."),
        ),
        BrickFault.EMPTY_DIRECTORY: (_("The new disk is mounted, and an empty directory is ready at {path}."), ""),
        BrickFault.DIRECTORY_MISSING: (_("A disk is mounted, but it does not contain the brick directory {path}."), ""),
        BrickFault.FOREIGN_CONTENT: (
            _("The content of {path} does not belong to this volume."),
            _("The directory is renamed before the brick is created; nothing in it is deleted."),
        ),
        BrickFault.READ_ONLY: (
            _("The file system on {device} is mounted read-only. The kernel often does this after an error."),
            _("Replace the disk, or repair its file system and mount it read-write on {node}. Then check again."),
        ),
        BrickFault.NOT_MOUNTED: (
            _("No disk is mounted for {path} on {node}. Data written there would fill the system disk."),
            _("Install a blank disk in {node}, or mount a formatted one at {mount}. Then check again."),
        ),
        BrickFault.DISK_ERRORS: (
            _("The disk {device} in {node} returns errors: {error}."),
            _("Unmount {mount} on {node}, swap the disk, then check again. Or use a disk at another location."),
        ),
        BrickFault.NODE_OFFLINE: (
            _("{node} is not connected to the pool, so the state of its disk is unknown."),
            _(
                "Bring {node} back online first; its bricks then resume automatically. "
                "If it is permanently lost, use a disk at another location."
            ),
        ),
        BrickFault.UNKNOWN: (
            _("The cause on {node} is unknown: {reason}"),
            _("Check again once {node} is responding. A hung disk can make the whole node unresponsive."),
        ),
    }


@stored_as(fault="trouble", description="sentence")
@dataclass(frozen=True)
class BrickDiagnosis:
    """The diagnosis of one brick.

    Attributes:
        volume, brick: Their names, e.g. "node3:/bricks/d1/data" for the brick.
        set_number: The number of the brick's set, starting at 1.
        fault: The most severe fault found.
        description: The fault, as a sentence.
        advice: What to do about it; "" if nothing.
        storage: The state of the brick's directory and file system.
        online: Whether GlusterFS reports the brick process as online; None if unknown.
        pending_heal_count: Number of entries that the rest of the set has pending for this brick; None if unknown.
        physical_disks: The disks below `failed_mount`, each with its model and serial number, as far as they are known.
        is_geo_replicating: Whether the volume has a started geo-replication session.
    """

    volume: str
    brick: str
    set_number: int
    fault: BrickFault
    description: str
    advice: str
    storage: BrickStorageState
    online: bool | None
    pending_heal_count: int | None = None
    physical_disks: tuple[str, ...] = ()
    is_geo_replicating: bool = False

    @property
    def own_mount(self) -> MountEntry | None:
        """The brick's own file system, if that is mounted."""
        return None if self.storage.on_system_disk or self.storage.mount_missing else self.storage.mount

    @property
    def failed_mount(self) -> MountEntry | None:
        """The brick's own file system, if it has failed and is still mounted."""
        return self.own_mount if self.fault in (BrickFault.DISK_ERRORS, BrickFault.READ_ONLY) else None

    @property
    def failed(self) -> bool:
        """Whether the brick can't serve clients: its process is down, or soon will be because of its disk."""
        return self.fault not in (BrickFault.NONE, BrickFault.FULL)

    @property
    def may_be_failing(self) -> bool:
        """Whether GlusterFS still reports the brick as online despite a fault. It takes 50 s to notice."""
        return bool(self.online) and self.fault not in (BrickFault.NONE, BrickFault.FULL, BrickFault.UNKNOWN)

    @property
    def reset_blocking_reason(self) -> str:
        """Why the brick can't be reset at the same path now, as a sentence; "" if it can."""
        return self.advice if self.fault in _FAULTS_BLOCKING_RESET else ""


FAULTS_WITH_INTACT_DISK = frozenset({BrickFault.NONE, BrickFault.PROCESS_DOWN, BrickFault.FULL})
_FAULTS_BLOCKING_RESET = frozenset(
    {
        BrickFault.READ_ONLY,
        BrickFault.NOT_MOUNTED,
        BrickFault.DISK_ERRORS,
        BrickFault.NODE_OFFLINE,
        BrickFault.UNKNOWN,
        BrickFault.FULL,
    }
)
