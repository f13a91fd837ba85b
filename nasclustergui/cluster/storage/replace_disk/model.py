"""The disks that hold data."""

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.machines.block_devices.data_disks import DataDiskUse, DiskIdentity, DiskReplacementRecord


class DataDiskStatus(StrEnum):
    """The gravest first."""

    DEAD = "dead"
    TAKEN_OUT = "taken-out"
    REPLACING = "replacing"
    FAILING = "failing"  # It works, but SMART reports a fault.
    STOPPED = "stopped"  # Its daemon does not run, and nothing is known against the disk.
    WORKING = "working"

    @property
    def label(self) -> str:
        return {
            DataDiskStatus.DEAD: pgettext("disk", "Failed"),
            DataDiskStatus.TAKEN_OUT: _("Taken out"),
            DataDiskStatus.REPLACING: _("Being replaced"),
            DataDiskStatus.FAILING: _("Failing"),
            DataDiskStatus.STOPPED: _("Offline"),
            DataDiskStatus.WORKING: _("Online"),
        }[self]

    @property
    def awaits_replacement(self) -> bool:
        """Whether the disk is out of service for good, or about to be."""
        return self in (DataDiskStatus.DEAD, DataDiskStatus.TAKEN_OUT, DataDiskStatus.REPLACING)


@dataclass(frozen=True)
class DataDisk:
    """The disk of an OSD or of bricks. Until its replacement is finished, this is the old disk.

    Attributes:
        usage: What the node has found. It describes the new disk as soon as that is in its place.
        record: That of its unfinished replacement.
        volumes: The GlusterFS volumes that have a brick on it.
        lacks_copies: Whether copies that belong on it are missing, or may be.
        is_rebuilding: Whether copies are being written.
    """

    node: str
    identity: DiskIdentity
    status: DataDiskStatus
    usage: DataDiskUse
    record: DiskReplacementRecord | None = None
    volumes: tuple[str, ...] = ()
    lacks_copies: bool = False
    is_rebuilding: bool = False

    @property
    def osd_id(self) -> int | None:
        use = self.usage.use
        return int(use.removeprefix("osd.")) if use.startswith("osd.") else None

    @property
    def key(self) -> str:
        """What names it within its node."""
        return self.identity.serial or self.usage.use

    @property
    def label(self) -> str:
        """What people can recognize it by, or "" if nothing is known."""
        return self.identity.serial or self.identity.path.removeprefix("/dev/")

    @property
    def has_successor(self) -> bool:
        """Whether a new disk has taken over its OSD or its mount point."""
        return self.record is not None and self.usage.content not in ("", self.record.content)

    @property
    def successor_label(self) -> str:
        """The new disk's serial number or device, or "" if none has been chosen."""
        if self.has_successor and (label := self.usage.identity.serial or self.usage.identity.path):
            return label
        return self.record.new_serial or self.record.new_path if self.record else ""

    def is_named(self, name: str) -> bool:
        """Return whether this is its serial number, device, OSD or mount point, or the new disk's serial number."""
        path = self.identity.path
        new_serial = self.record.new_serial if self.record else ""
        names = (self.identity.serial, self.usage.use, path, path.removeprefix("/dev/"), new_serial)
        return name.casefold() in {each.casefold() for each in names if each}
