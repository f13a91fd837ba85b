"""Labels for a brick's diagnosis, shared by the wizard and the command line."""

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickDiagnosis, BrickFault


def disk_to_pull_text(diagnosis: BrickDiagnosis) -> str:
    """Return a sentence that identifies the failed disk, or "" if it is unknown."""
    if not diagnosis.physical_disks:
        return ""
    if len(diagnosis.physical_disks) == 1:
        text = _("The disk to pull from {node} is {disks}.")
    else:
        text = _("It lies on several disks of {node}. Check their health before you pull one: {disks}.")
    return text.format(node=diagnosis.storage.node, disks=", ".join(diagnosis.physical_disks))


def disk_status_label(fault: BrickFault) -> str:
    """Return the state of the brick's disk in at most 16 characters, regardless of the brick process."""
    return {
        BrickFault.NONE: _("Healthy"),
        BrickFault.PROCESS_DOWN: _("Healthy"),
        BrickFault.FULL: _("Full"),
        BrickFault.EMPTY_DIRECTORY: _("Prepared"),
        BrickFault.DIRECTORY_MISSING: _("Empty disk"),
        BrickFault.FOREIGN_CONTENT: _("Foreign files"),
        BrickFault.READ_ONLY: _("Read-only"),
        BrickFault.NOT_MOUNTED: _("Not mounted"),
        BrickFault.DISK_ERRORS: _("Disk errors"),
        BrickFault.NODE_OFFLINE: _("Node offline"),
        BrickFault.UNKNOWN: _("Unknown"),
    }[fault]
