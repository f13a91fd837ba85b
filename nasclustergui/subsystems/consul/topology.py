"""The Consul agents as a row of the Overview page's topology."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureScenario
from nasclustergui.core.topology import Layer, TopologyMember, TopologyRow, online_count_text
from nasclustergui.subsystems.consul import wording
from nasclustergui.subsystems.consul.model import ConsulNode, ConsulServer, ConsulState


def topology_rows(state: ConsulState, scenario: FailureScenario) -> Iterator[TopologyRow]:
    """Show all servers, and the clients on the profile's nodes."""
    clients = [node for node in state.nodes if node.profile_node and not node.is_server]
    row_state, status_text = _row_status(state, scenario)
    yield TopologyRow(
        key="consul/agents",
        object_path="consul",
        layer=Layer.COORDINATION,
        name="Consul",
        members=(*map(_server_member, state.servers), *map(_client_member, clients)),
        type_label=state.datacenter,
        icon="waypoints",
        state=row_state,
        status_text=status_text,
        open_action_id="consul.show:servers",
    )


def _row_status(state: ConsulState, scenario: FailureScenario) -> tuple[str, str]:
    if not state.has_leader:
        return "critical", _("No leader")
    if not state.all_voter_statuses_known:
        return "unknown", _("Members unknown")
    healthy = len(state.healthy_voters(scenario.offline_nodes))
    if scenario.failed_nodes and healthy < state.quorum_size:
        return "critical", _("No quorum")
    if healthy < state.expected_server_count:
        return "warn", online_count_text(healthy, state.expected_server_count)
    return "ok", ""


def _server_member(server: ConsulServer) -> TopologyMember:
    if not server.is_healthy_voter:
        display_state, status = wording.server_badge(server)
        return TopologyMember(server.display_name, display_state, status, detail=wording.server_explanation(server))
    if server.is_leader:
        return TopologyMember(server.display_name, label=_("leader"), icon="crown")
    return TopologyMember(server.display_name, label=_("server"))


def _client_member(node: ConsulNode) -> TopologyMember:
    if node.is_alive:
        return TopologyMember(node.display_name, label=_("client"))
    display_state, status = wording.member_badge(node.status)
    return TopologyMember(node.display_name, display_state, status)
