"""Ceph's daemons and mapped images on the Nodes page."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.state_cache import cached_while_unchanged
from nasclustergui.core.units import format_percent
from nasclustergui.subsystem import NodeComponent
from nasclustergui.subsystems.ceph.badges import osd_badge
from nasclustergui.subsystems.ceph.columns import daemon_entries
from nasclustergui.subsystems.ceph.model import CephState, Osd
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge


@cached_while_unchanged
def node_components(state: CephState, _profile: Profile) -> Iterator[NodeComponent]:
    for daemon in daemon_entries(state):
        if daemon.node:
            yield _component(daemon.node, daemon.name, daemon.badge, icon="server")
    for osd in state.osds:
        if osd.node:
            yield _osd_component(osd)._replace(
                device=next(iter(osd.devices), ""),
                usage_text="" if osd.used_fraction is None else format_percent(100 * osd.used_fraction),
                outage_affects_users=osd.is_in,
                unresponsive=not osd.is_up,
            )
    # A maintenance waits for all components, so images that do not come back after a reboot are left out.
    for host in state.hosts:
        devices = {mapping.spec: mapping.device for mapping in host.mappings if mapping.spec in host.rbdmap_images}
        for spec, device in devices.items():
            badge = StatusBadge(DisplayState.OK, _("Mapped"), device)
            yield _component(host.node, spec, badge, icon="disc")._replace(stale=bool(host.error))


def _osd_component(osd: Osd) -> NodeComponent:
    """A node has not recovered just because Ceph has given up waiting for its disk."""
    component = _component(osd.node, osd.name, osd_badge(osd), icon="hard-drive")
    if not osd.is_up and (osd.is_in or "autoout" in osd.flags):
        return component._replace(node_severity=DisplayState.WARNING, status_text=_("Disk offline"), status_detail="")
    return component._replace(status_text=_("Disk full"), status_detail="") if "full" in osd.flags else component


def _component(node: str, name: str, badge: StatusBadge, icon: str) -> NodeComponent:
    component = NodeComponent(node, name=name, icon=icon, key=f"ceph/{name}", row_status=badge, belongs_to="Ceph")
    if badge.state == DisplayState.CRITICAL:
        return component._replace(node_severity=DisplayState.WARNING, status_text=_("Ceph fault"), status_detail=name)
    return component
