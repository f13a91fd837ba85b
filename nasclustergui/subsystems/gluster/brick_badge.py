"""The status of a brick, as all tables and diagrams show it."""

from collections.abc import Iterable

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickFault
from nasclustergui.subsystems.gluster.model import Brick, DiskFault
from nasclustergui.ui.theme.status_badge import StatusBadge


def brick_badge(brick: Brick, started: bool) -> StatusBadge:
    """Return a brick's badge. Bricks of a stopped volume are shown as stopped rather than offline."""
    if not started:
        return StatusBadge("stopped", _("Stopped"))
    if brick.online is None:
        return StatusBadge("unknown", _("Unknown"))
    if brick.disk_fault:
        return StatusBadge("critical", _disk_fault_label(brick.disk_fault))
    if brick.hung:
        return StatusBadge("critical", _("Not responding"))
    if brick.has_orphaned_process:
        return StatusBadge("warn", _("Orphaned"))
    if not brick.online:
        return StatusBadge("critical", _("Offline"))
    if brick.split_brain_count:
        return StatusBadge("critical", _("Split-brain"))
    return suspicion_badge([brick]) or StatusBadge("ok", _("Online"))


def suspicion_badge(bricks: Iterable[Brick]) -> StatusBadge | None:
    suspicions = [brick.suspicion for brick in bricks if brick.suspicion]
    if not suspicions:
        return None
    return StatusBadge("warn" if all(item.is_precaution for item in suspicions) else "critical", _("Suspect"))


def _disk_fault_label(fault: DiskFault) -> str:
    """Return the status of a brick with this fault, in a word or two."""
    labels = {
        BrickFault.DISK_ERRORS: _("Disk errors"),
        BrickFault.NOT_MOUNTED: _("Not mounted"),
        BrickFault.READ_ONLY: _("Read-only"),
    }
    return labels.get(fault.kind, _("Data missing"))
