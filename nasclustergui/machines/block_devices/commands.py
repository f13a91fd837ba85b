"""The commands that format, mount and wipe a disk. Each can be repeated after an interruption."""

from nasclustergui.core.command import Command
from nasclustergui.core.resources import load_compact_script, load_script
from nasclustergui.machines.block_devices.model import DiskFindingKind, DiskPreparation, SurveyedDevice
from nasclustergui.machines.fstab import BOOT_OPTIONS, WRITE_FSTAB_SCRIPT
from nasclustergui.machines.scripts import shell

MOUNT_OPTIONS = ("rw", "inode64", "noatime", *BOOT_OPTIONS, "x-systemd.device-timeout=60")
_WRITE_TIMEOUT = 1800.0  # mkfs.xfs discards the whole of an SSD first

_ADD_MOUNT_POINT = load_script("disks", "add_mount_point.sh")
# systemd may mount the new entry at the same moment.
_MOUNT = """mountpoint -q "$1" ||
  mount --target "$1" ||
  mountpoint -q "$1\""""
_READ_UUID = """source=$(findmnt -n -o SOURCE --mountpoint "$1") &&
  wipefs --no-act --noheadings --output UUID "$source\""""


def filesystem_device(device: SurveyedDevice, preparation: DiskPreparation) -> str:
    """Return the device that holds the file system, as the kernel's mount table names it."""
    return preparation.fstab_source if preparation.thin else device.path


def format_disk(device: SurveyedDevice, preparation: DiskPreparation) -> Command:
    """Return the command that checks that this is still the same blank disk, and formats it."""
    arguments = (preparation.uuid, preparation.mount_point, preparation.volume_group)
    script = load_compact_script("disks", "format.sh")
    return guarded_disk_command(script, device, arguments, fail_if_reattached=not (device.serial or device.wwn))


def wipe_disk(device: SurveyedDevice) -> Command:
    """Return the command that checks that this is still the same disk with the same contents, and wipes it."""
    # Some enclosures report their own serial number for any disk, so the attachment is always compared.
    evidence = tuple(finding.line for finding in device.findings)
    return guarded_disk_command(load_compact_script("disks", "wipe.sh"), device, evidence, fail_if_reattached=True)


def wipe_brick_disk(device: SurveyedDevice, mount_point: str, brick_path: str) -> Command:
    """Return the command that unmounts and wipes the disk, unless it holds anything besides this stopped brick."""
    evidence = (finding.line for finding in device.findings if finding.kind is not DiskFindingKind.MOUNTED)
    script = load_compact_script("disks", "other_files.sh", "release_brick_disk.sh", "wipe.sh")
    return guarded_disk_command(script, device, (mount_point, brick_path, *evidence), fail_if_reattached=True)


def add_to_volume_group(device: SurveyedDevice, group: str) -> Command:
    """Return the command that checks that this is still the same blank disk, and gives it to LVM."""
    return guarded_disk_command(
        load_compact_script("disks", "extend_group.sh"), device, (group,), fail_if_reattached=True
    )


def guarded_disk_command(
    script: str, device: SurveyedDevice, arguments: tuple[str, ...], *, fail_if_reattached: bool
) -> Command:
    """Build a command that runs the script only if the device path still refers to the surveyed disk.

    With `fail_if_reattached`, the node must also not have rebooted, nor the disk been plugged in again, since the
    survey.
    """
    identity = (
        device.path,
        device.serial,
        device.wwn,
        str(device.size),
        device.attachment_id if fail_if_reattached else "",
    )
    return shell(
        load_compact_script("disks", "probe.sh", "guard.sh") + script, *identity, *arguments, timeout=_WRITE_TIMEOUT
    )


def add_to_fstab(preparation: DiskPreparation, *, source: str = "", kind: str = "xfs") -> Command:
    source = source or preparation.fstab_source
    options = (option for option in MOUNT_OPTIONS if kind == "xfs" or option != "inode64")
    line = f"{source} {preparation.mount_point} {kind} {','.join(options)} 0 0"
    script = _ADD_MOUNT_POINT + WRITE_FSTAB_SCRIPT
    return shell(script, preparation.mount_point, line, fstab_backup_path(preparation), timeout=120.0)


def fstab_backup_path(preparation: DiskPreparation) -> str:
    return f"/etc/fstab.before-{preparation.uuid[:8]}"


def mount(mount_point: str) -> Command:
    return shell(_MOUNT, mount_point, timeout=120.0)


def read_uuid(path: str) -> Command:
    return Command(("wipefs", "--no-act", "--noheadings", "--output", "UUID", path))


def read_mounted_uuid(mount_point: str) -> Command:
    return shell(_READ_UUID, mount_point)


def read_fstab_source(mount_point: str) -> Command:
    return Command(("findmnt", "--fstab", "--noheadings", "--output", "SOURCE", "--mountpoint", mount_point))


def probe_disk_usage(device: SurveyedDevice) -> Command:
    """Return the command that lists the signs that a disk holds data or is in use."""
    return shell(load_compact_script("disks", "probe.sh") + 'evidence_of "$1"', device.path)
