"""Failover volumes in the Overview and in the links between detail pages."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.impact import FailureScenario
from nasclustergui.core.objects import ClusterObject, failover_volume_path, node_paths, open_row_action_id
from nasclustergui.core.topology import Layer, TopologyMember, TopologyRow
from nasclustergui.subsystem import Capacity
from nasclustergui.subsystems.share.availability import is_holder_unread, possible_holders
from nasclustergui.subsystems.share.failover.status import volume_status
from nasclustergui.subsystems.share.model.failover import FailoverVolume
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.ui.theme.states import DisplayState

VOLUME_CHART_ID = "share.volume-used"


def volume_rows(state: ShareState, scenario: FailureScenario) -> Iterator[TopologyRow]:
    for volume in state.failover_volumes.values():
        display_state, text = volume_status(state, volume, scenario.offline_nodes)
        yield TopologyRow(
            failover_volume_path(volume.name),
            Layer.STORAGE,
            volume.name,
            tuple(_member(state, volume, node.name) for node in state.clustered_nodes),
            type_label=_("Failover volume"),
            icon="database",
            open_action_id=f"share.failover:{volume.name}",
            state=display_state,
            status_text="" if display_state is DisplayState.OK else text,
        )


def _member(state: ShareState, volume: FailoverVolume, node: str) -> TopologyMember:
    if node == volume.holder:
        return TopologyMember(node, label=pgettext("failover volume", "holder"), icon="crown")
    if node == volume.address_node and is_holder_unread(state, volume):
        return TopologyMember(node, DisplayState.UNKNOWN, _("Unknown"))
    if node == volume.address_node:
        return TopologyMember(node, DisplayState.CRITICAL, _("not mounted"))
    if node in possible_holders(state, volume):
        return TopologyMember(node, label=_("standby"))
    return TopologyMember(node, DisplayState.WARNING, _("not ready"))


def volume_capacities(state: ShareState) -> Iterator[Capacity]:
    for volume in state.failover_volumes.values():
        space = volume.space
        if volume.size:
            yield Capacity(
                volume.name,
                used=space.size - space.available if space else None,
                total=space.size if space else volume.size,
                open_action_id=f"share.failover:{volume.name}",
                usage_chart_id=VOLUME_CHART_ID,
            )


def volume_objects(state: ShareState) -> Iterator[ClusterObject]:
    for volume in state.failover_volumes.values():
        yield ClusterObject(
            path=failover_volume_path(volume.name),
            name=volume.name,
            category=_("Failover volume"),
            icon="database",
            open_action_id=open_row_action_id("share.failover", volume.name),
            status=volume_status(state, volume),
            depends_on=node_paths(volume.agents),
            detail=volume.address,
        )
