"""Describe a disk and what it holds."""

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.model import (
    LVM_SIGNATURE,
    DeviceState,
    DiskFinding,
    DiskFindingKind,
    SurveyedDevice,
)


def state_label(state: DeviceState) -> str:
    return {
        DeviceState.BLANK: _("Blank"),
        DeviceState.PREPARED: _("Prepared"),
        DeviceState.UNFINISHED: _("Partly prepared"),
        DeviceState.HAS_DATA: _("Holds data"),
        DeviceState.IN_USE: _("In use"),
        DeviceState.UNKNOWN: _("Unknown"),
    }[state]


def describe_device(device: SurveyedDevice) -> str:
    """Return for example "/dev/sdb (3.6 TiB, ST4000NM, serial number ZC1)"."""
    serial = _("serial number {serial}").format(serial=device.serial) if device.serial else _("no serial number")
    return f"{device.path} ({', '.join(filter(None, (format_size(device.size), device.model, serial)))})"


def describe_contents(device: SurveyedDevice) -> str:
    """List the evidence for the disk's state, without a full stop."""
    mounts = device.finding_details(DiskFindingKind.MOUNTED)
    findings = (item for item in device.findings if item.kind is not DiskFindingKind.FSTAB or item.detail not in mounts)
    parts = list(dict.fromkeys(_describe_evidence(finding) for finding in findings))
    if device.volumes:
        parts.insert(0, _("bricks of this cluster ({volumes})").format(volumes=", ".join(device.volumes)))
    elif device.has_bricks:
        parts.insert(0, _("bricks of an unidentified volume"))
    return ", ".join(parts)


def brick_disk_advice(device: SurveyedDevice) -> str:
    """Say how a disk with unmounted bricks gets back into service. Return "" for any other disk."""
    if not device.has_bricks:
        return ""
    return _(
        "If the node was reinstalled or the disk was moved, “node rebuild” or “node replace” puts it back into "
        "service with its data."
    )


def thin_lvm_label() -> str:
    return _("Thin LVM for snapshots")


def thin_lvm_notice() -> str:
    return _("If snapshots fill the thin pool, writes to the brick fail. The status warns before that.")


def _describe_evidence(evidence: DiskFinding) -> str:
    if evidence.kind is DiskFindingKind.SIGNATURE:
        return _describe_signature(evidence.detail.partition(" ")[0])
    return {
        DiskFindingKind.ZEROS: _("no signature, only zeros where sampled"),
        DiskFindingKind.MOUNTED: _("mounted at {name}"),
        DiskFindingKind.SWAP: _("active swap"),
        DiskFindingKind.HOLDER: _("part of {name}"),
        DiskFindingKind.READ_ONLY: _("read-only"),
        DiskFindingKind.FSTAB: _("listed in /etc/fstab for {name}"),
        DiskFindingKind.PARTITION: _("partition {name}"),
        DiskFindingKind.DATA: _("unrecognised data"),
        DiskFindingKind.UNREADABLE: _("{name} cannot be read"),
        DiskFindingKind.MISSING_TOOL: _("{name} is not installed"),
        DiskFindingKind.DUPLICATE: _("same serial number as {name}"),
    }[evidence.kind].format(name=evidence.detail)


def _describe_signature(signature: str) -> str:
    if signature.endswith("_raid_member"):
        return _("RAID member")
    if signature in ("gpt", "PMBR", "dos"):
        return _("partition table")
    if signature in ("xfs", "ext2", "ext3", "ext4", "btrfs", "vfat", "exfat", "ntfs"):
        return _("{type} file system").format(type=signature)
    return {
        LVM_SIGNATURE: _("LVM physical volume"),
        "zfs_member": _("ZFS pool member"),
        "ceph_bluestore": "Ceph OSD",
        "crypto_LUKS": _("LUKS-encrypted data"),
    }.get(signature, _("{type} signature").format(type=signature))
