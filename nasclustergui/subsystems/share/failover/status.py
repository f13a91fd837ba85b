"""The status of a failover volume."""

from collections.abc import Collection

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.availability import Status, is_holder_unread, possible_holders
from nasclustergui.subsystems.share.model.failover import FailoverVolume
from nasclustergui.subsystems.share.model.failover_faults import MOVING_PHASES, agent_fault
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.ui.theme.states import DisplayState


def is_being_mounted(volume: FailoverVolume) -> bool:
    """Return whether the node with the address is on its way to serve the volume, with nothing known against it."""
    agent = volume.agents.get(volume.address_node)
    return agent is not None and agent.phase in MOVING_PHASES and not agent_fault(volume, volume.address_node)


def volume_status(state: ShareState, volume: FailoverVolume, failed_nodes: Collection[str] = ()) -> Status:
    """Return the volume's status, or what it would be without the `failed_nodes`."""
    capable = possible_holders(state, volume).difference(failed_nodes)
    if is_holder_unread(state, volume):
        return DisplayState.UNKNOWN, _("Unknown")
    if not volume.holder:
        return DisplayState.CRITICAL, _("Moving") if is_being_mounted(volume) else _("Unavailable")
    if failed_nodes and not capable:
        return DisplayState.CRITICAL, _("Unavailable")
    if volume.space and not volume.space.available:
        return DisplayState.CRITICAL, _("Full")
    if volume.scrub and volume.scrub.is_damaged:
        return DisplayState.CRITICAL if volume.scrub.damaged_files else DisplayState.WARNING, _("Damaged")
    if len(capable) < len(state.clustered_nodes):
        return DisplayState.WARNING, _("Degraded")
    return DisplayState.OK, _("Healthy")
