"""Tell what keeps a new disk from having all its copies. No I/O."""

from nasclustergui.core.events import Resolution
from nasclustergui.core.i18n import _
from nasclustergui.core.patience import Obstacle
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.ceph.availability import is_clean
from nasclustergui.subsystems.ceph.disk_terms import copies_advice
from nasclustergui.subsystems.ceph.model import CephState, PlacementGroups


def filling_obstacle(state: CephState, node: str, disk: str) -> Obstacle | None:
    """Copies that belong on another disk that is down are not waited for, since that needs a replacement of its own."""
    osd = next((osd for osd in state.osds if osd.is_up and osd.node == node and disk in osd.devices), None)
    if osd is None:
        text = _("The new disk in {node} is offline.").format(node=node)
        return Obstacle(text, advice=_("Check the node and the disk."))
    if state.statistics_error:
        return Obstacle(state.statistics_error)
    has_other_gap = any(not other.is_up for other in state.osds)
    pending = [groups for groups in state.placement_groups if not _is_settled(state, groups, has_other_gap)]
    has_begun = not state.pools or any(osd.id in groups.acting for groups in state.placement_groups)
    if not pending and (has_begun or not has_other_gap):
        return None
    text = _("Filling the new disk. Pieces left to copy: {count}")
    advice = _("Another disk has no room.") if any(groups.is_stuck for groups in pending) else copies_advice(state)
    return Obstacle(text.format(count=format_count(state.recovery.pending_objects)), Resolution.AUTOMATIC, advice)


def _is_settled(state: CephState, groups: PlacementGroups, has_other_gap: bool) -> bool:
    is_copying = any(name.startswith(("backfill", "recover")) for name in groups.states)
    return is_clean(state, groups) or (has_other_gap and groups.is_active and not is_copying)
