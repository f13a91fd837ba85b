"""Describe a data disk, for its problem, the dialog and the command line."""

from nasclustergui.cluster.storage.replace_disk.model import DataDisk, DataDiskStatus
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.data_disks import DiskCondition


def disk_name(disk: DataDisk) -> str:
    """Return for example "Disk Z1X9 in nas3", to begin a sentence."""
    if not disk.label:
        return _("A disk in {node}").format(node=disk.node)
    return _("Disk {disk} in {node}").format(disk=disk.label, node=disk.node)


def model_and_size(disk: DataDisk) -> str:
    identity = disk.identity
    return ", ".join(filter(None, (identity.model, format_size(identity.size) if identity.size else "")))


def identity_text(disk: DataDisk) -> str:
    if not disk.identity.serial:
        return _("Its serial number is unknown.")
    details = ", ".join(filter(None, (disk.identity.serial, model_and_size(disk))))
    return _("Serial number, model and size: {details}.").format(details=details)


def situation_text(disk: DataDisk) -> str:
    """Say what has been observed of the disk and its copies."""
    match disk.status:
        case DataDiskStatus.WORKING:
            return _("It is in use, and no fault is known.")
        case DataDiskStatus.FAILING:
            return _("It reports a fault, and may fail completely.")
        case DataDiskStatus.STOPPED:
            return _("It is not in use, but no fault of the disk is known. Starting its service may be enough.")
        case DataDiskStatus.REPLACING:
            return _replacement_text(disk)
        case DataDiskStatus.TAKEN_OUT:
            cause = _("It has been taken out of service, and can be pulled.")
        case DataDiskStatus.DEAD if disk.usage.condition is DiskCondition.MISSING:
            cause = _("The node no longer finds it.")
        case DataDiskStatus.DEAD:
            cause = _("It returns errors or does not answer.")
    return join_sentences(cause, _copies_text(disk))


def _copies_text(disk: DataDisk) -> str:
    if not disk.lacks_copies:
        return _("Its copies have been rebuilt on the other disks.")
    if disk.is_rebuilding:
        return _("The copies that were on it are missing, and some are being rebuilt.")
    return _("The copies that were on it are missing.")


def _replacement_text(disk: DataDisk) -> str:
    new = disk.successor_label
    if disk.is_rebuilding:
        return _("The new disk {new} is being filled.").format(new=new)
    if disk.lacks_copies:
        return _("The new disk {new} does not have all its copies yet.").format(new=new)
    return _("No copy is known to be missing, but the replacement by {new} is not finished.").format(new=new)
