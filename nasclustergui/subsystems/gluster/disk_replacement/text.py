"""Labels for a brick's diagnosis, shared by the wizard and the command line."""

from __future__ import annotations

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickFault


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
