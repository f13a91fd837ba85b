"""What Consul contributes to the status of the profile's nodes."""

from collections.abc import Collection, Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import NodeRole, Profile
from nasclustergui.keyvalue.nodes.hooks import drain_components, drain_notes, missing_heartbeats, registered_roles
from nasclustergui.machines.model import NodeState
from nasclustergui.subsystem import NodeComponent, Role
from nasclustergui.subsystems.consul import wording
from nasclustergui.subsystems.consul.model import ConsulState
from nasclustergui.ui.theme.states import DisplayState

FAILURE_DETECTION_SECONDS = 30.0  # For so long, the gossip pool may call a dead node alive.


def node_components(state: ConsulState, _profile: Profile) -> Iterator[NodeComponent]:
    servers = {server.name: server for server in state.servers}
    with_services = {instance.node for instance in state.instances}
    for node in state.nodes:
        if not node.profile_node:
            continue
        server = servers.get(node.name)
        is_faulty_server = server is not None and not server.is_healthy_voter
        display_state, status = (
            wording.server_badge(server) if server and is_faulty_server else wording.node_badge(node)
        )
        if node.is_alive and display_state is DisplayState.CRITICAL:  # A check fails, but the agent itself works.
            display_state = DisplayState.WARNING
        component = NodeComponent(
            node=node.profile_node,
            name="Consul",
            icon="waypoints",
            key="consul",
            row_status=(display_state, status, wording.server_role(server) if server else wording.agent_role(node)),
            outage_affects_users=node.is_server or node.name in with_services,
            unresponsive=node.is_down,
        )
        if node.is_down or is_faulty_server:
            component = component._replace(node_severity="warn", status_text=f"Consul: {status}")
        if server is not None and server.in_raft:
            blocker = _("{node} is a Consul server: remove it from Consul first.").format(node=node.profile_node)
            component = component._replace(removal_blocker=blocker)
        yield component
    yield from drain_components(state.node_records)


def roles(state: ConsulState) -> dict[str, Role]:
    """Return the registered roles, if the nodes register in Consul. A server that never did is a manager."""
    if not state.node_records.expected_nodes:
        return {}
    servers = {server.profile_node: Role(NodeRole.MANAGER) for server in state.voters if server.profile_node}
    leader = state.leader.profile_node if state.leader else ""
    by_node = servers | registered_roles(state.node_records)
    return {node: role._replace(is_leader=node == leader) for node, role in by_node.items()}


def drained_nodes(state: ConsulState) -> dict[str, str]:
    return drain_notes(state.node_records)


def incomplete_nodes(state: ConsulState, _profile: Profile) -> dict[str, str]:
    return missing_heartbeats(state.node_records)


def online_nodes(state: ConsulState) -> frozenset[str]:
    return frozenset(node.profile_node for node in state.nodes if node.profile_node and node.is_alive)


def is_serving(state: ConsulState, node: NodeState) -> bool:
    is_past_detection = state.read_at > (node.last_seen_at or 0.0) + FAILURE_DETECTION_SECONDS
    return is_past_detection and node.name in online_nodes(state)


def outage_text(state: ConsulState | None, node: NodeState, unreachable: Collection[str]) -> str:
    if state is None or not state.has_leader or all(server.profile_node != node.name for server in state.servers):
        return ""
    if len(state.healthy_voters(unreachable)) != state.quorum_size:
        return ""
    return _("Consul loses quorum if another server fails.")
