"""The plan that removes a dead agent from the gossip pool, the catalog and the Raft configuration."""

from collections.abc import Iterator

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.consul import planning
from nasclustergui.subsystems.consul.checks import (
    AgentRemoved,
)
from nasclustergui.subsystems.consul.commands import ApiWriteRequest
from nasclustergui.subsystems.consul.model import ConsulNode, ConsulServer, ConsulState, MemberStatus

RECONCILE_TIMEOUT = 90.0  # The leader compares the gossip pool with the catalog every minute.


@rebuildable_from_fresh_state
def plan_force_leave(state: ConsulState, name: str, cluster: str) -> Plan:
    planning.require_own_datacenter(state)
    server = next((server for server in state.servers if server.name == name), None)
    node = state.nodes_by_name.get(name)
    is_in_gossip_pool = node is not None and node.status is not MemberStatus.UNKNOWN
    if server is not None and server.status is MemberStatus.FAILED and not is_in_gossip_pool:
        step = remove_peer_step(server)
    else:
        step = force_leave_step(state, _require_down(planning.require_node(state, name)))
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=tuple(_consequences(state, name)),
        undo_text=_("Start its agent. With retry_join in its configuration, it joins again by itself."),
        confirmation_name=state.display_name(name),
        locked_resources=("consul/catalog", "consul/members"),
        icon="log-out",
    )


def _require_down(node: ConsulNode) -> ConsulNode:
    if node.is_alive:
        text = _("The agent on {node} is running and would join again at once.").format(node=node.display_name)
        raise InvalidInput(text, hint=_("Stop Consul on the node first."))
    if not node.is_down:
        raise InvalidInput(_("{node} is only in the catalog and has no agent.").format(node=node.display_name))
    return node


def force_leave_step(state: ConsulState, node: ConsulNode) -> Step:
    """Ask a server if possible, which also removes another server from the WAN pool."""
    agent = next((server.profile_node for server in state.healthy_voters() if server.profile_node), "")
    change = ApiWriteRequest(f"/v1/agent/force-leave/{node.name}", {"prune": "true"}, agent=agent)
    title = _("Force {node} to leave Consul").format(node=node.display_name)
    address = next((server.address for server in state.servers if server.name == node.name), "")
    return planning.api_step(title, change, risk=Risk.CAUTION).with_postconditions(_is_gone(node, address))


def remove_peer_step(server: ConsulServer) -> Step:
    change = ApiWriteRequest("/v1/operator/raft/peer", {"id": server.id}, method="DELETE")
    title = _("Remove {node} from the Raft configuration").format(node=server.display_name)
    return planning.api_step(title, change, risk=Risk.CAUTION).with_postconditions(_is_gone(server, server.address))


def _is_gone(member: ConsulNode | ConsulServer, raft_address: str) -> Postcondition:
    description = _("Consul no longer lists {node}").format(node=member.display_name)
    return AgentRemoved(member.name, raft_address).as_postcondition(description, timeout=RECONCILE_TIMEOUT)


def _consequences(state: ConsulState, name: str) -> Iterator[Consequence]:
    if any(server.name == name for server in state.servers):
        voters = [voter for voter in state.voters if voter.name != name]
        tolerance = sum(voter.is_healthy_voter for voter in voters) - (len(voters) // 2 + 1)
        title = _("Voting servers afterwards: {voters}. Failure tolerance: {tolerance}")
        severity = Severity.INFO if tolerance > 0 else Severity.WARN
        yield Consequence(severity, title.format(voters=len(voters), tolerance=max(0, tolerance)))
    if services := sorted({instance.name for instance in planning.instances_on(state, name)}):
        title = _("The node's service instances are removed from the catalog: {services}").format(
            services=summarize_names(services)
        )
        yield Consequence(Severity.INFO, title)
    yield Consequence(Severity.INFO, _("The other agents stop trying to reconnect to the node"))
