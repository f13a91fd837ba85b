"""The plans that bring a resource up or down, and connect or disconnect it.

Each acts on one node, or on all nodes if `node` is empty, and raises InvalidInput.
"""

from collections.abc import Collection

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.drbd import guards
from nasclustergui.subsystems.drbd.checks.postconditions import IsConnected
from nasclustergui.subsystems.drbd.difference_guards import guard_disconnection, guard_resync
from nasclustergui.subsystems.drbd.model import ConnectionState, DrbdState, Replica, Resource
from nasclustergui.subsystems.drbd.quorum.forecast import ResourceChange
from nasclustergui.subsystems.drbd.quorum.guards import check_quorum
from nasclustergui.subsystems.drbd.steps import ReplicaSteps, external_metadata_warnings, resource_plan


@rebuildable_from_fresh_state
def plan_up(state: DrbdState, name: str, node: str, cluster: str) -> Plan:
    resource = state.resource(name)
    nodes = [replica.node for replica in guards.select_replicas(resource, node) if not replica.is_up]
    if not nodes:
        raise AlreadyInEffect(_("{resource} is already up.").format(resource=name))
    guards.refuse_externally_managed(resource)
    for node_name in nodes:
        guards.require_config_file(resource, resource.replica(node_name))
    steps = [ReplicaSteps(resource, node_name).up() for node_name in nodes]
    plan = resource_plan(
        resource,
        cluster,
        title=_("Bring up {resource} on {node}").format(resource=name, node=", ".join(nodes)),
        steps=steps,
        consequences=[_resync_notice(), *external_metadata_warnings(steps)],
        undo_text=_("Take the resource down."),
        icon="play",
    )
    return guard_resync(_with_connection_postcondition(plan, resource), resource)


@rebuildable_from_fresh_state
def plan_down(state: DrbdState, name: str, node: str, cluster: str) -> Plan:
    resource = state.resource(name)
    replicas = [replica for replica in guards.select_replicas(resource, node) if replica.is_up]
    if not replicas:
        raise AlreadyInEffect(_("{resource} is already down.").format(resource=name))
    guards.refuse_externally_managed(resource)
    for replica in replicas:
        guards.refuse_in_use(resource, replica)
    # The primary goes first, so that no node falls behind.
    nodes = [replica.node for replica in sorted(replicas, key=lambda replica: not replica.is_primary)]
    for primary in resource.primaries:
        if primary.node not in nodes:
            _require_data_access(resource, primary, lost_nodes=nodes)
    quorum_warnings = check_quorum(resource, ResourceChange(stopped_nodes=frozenset(nodes), is_graceful=True))
    plan = resource_plan(
        resource,
        cluster,
        title=_("Take down {resource} on {node}").format(resource=name, node=", ".join(nodes)),
        steps=[ReplicaSteps(resource, node_name).down() for node_name in nodes],
        consequences=[_replication_warning(nodes), *quorum_warnings],
        undo_text=_("Bring the resource up."),
        icon="circle-stop",
    )
    return guard_disconnection(plan, resource)


@rebuildable_from_fresh_state
def plan_connect(state: DrbdState, name: str, node: str, cluster: str) -> Plan:
    resource = state.resource(name)
    guards.refuse_unrelated_data(resource)
    if resource.split_brain_pairs:
        text = _("The nodes of {resource} cannot connect because of a split-brain.").format(resource=name)
        raise InvalidInput(text, hint=_("Resolve the split-brain first."))
    steps = []
    for replica in _up_replicas(resource, node):
        is_version_9 = state.node(replica.node).is_version_9
        steps += [
            ReplicaSteps(resource, replica.node).connect(peer=peer if is_version_9 else None)
            for peer in (replica.peer(other.node) for other in resource.replicas_except(replica.node))
            if peer.connection is ConnectionState.STANDALONE and (peer.connection_name or not is_version_9)
        ]
    if not steps:
        raise AlreadyInEffect(_("{resource} is already connected or waiting for its peer.").format(resource=name))
    nodes = dict.fromkeys(step.node for step in steps)
    plan = resource_plan(
        resource,
        cluster,
        title=_("Connect {resource} on {node}").format(resource=name, node=", ".join(nodes)),
        steps=steps,
        consequences=[_resync_notice()],
        undo_text=_("Disconnect the resource."),
        icon="plug",
    )
    return guard_resync(_with_connection_postcondition(plan, resource), resource)


@rebuildable_from_fresh_state
def plan_disconnect(state: DrbdState, name: str, node: str, cluster: str) -> Plan:
    resource = state.resource(name)
    nodes = [
        replica.node
        for replica in _up_replicas(resource, node)
        if any(peer.connection is not ConnectionState.STANDALONE for peer in replica.peers)
    ]
    if not nodes:
        raise AlreadyInEffect(_("{resource} is already disconnected.").format(resource=name))
    for primary in resource.primaries:
        if primary.node in nodes:
            guards.refuse_dual_primary(resource)
        _require_data_access(resource, primary, lost_nodes=resource.nodes if primary.node in nodes else nodes)
    change = ResourceChange(isolated_nodes=frozenset(nodes), is_graceful=True)
    consequences = [_replication_warning(nodes), *check_quorum(resource, change)]
    options = resource.config.options if resource.config else {}
    if any(key.endswith((".fencing", ".quorum")) and options[key] not in ("dont-care", "off") for key in options):
        title = _("Fencing or quorum is configured, so a node may be fenced or its I/O suspended")
        consequences.append(Consequence(Severity.WARN, title))
    plan = resource_plan(
        resource,
        cluster,
        title=_("Disconnect {resource} on {node}").format(resource=name, node=", ".join(nodes)),
        steps=[ReplicaSteps(resource, node_name).disconnect() for node_name in nodes],
        consequences=consequences,
        undo_text=_("Connect the resource."),
        icon="unplug",
    )
    return guard_disconnection(plan, resource)


def _up_replicas(resource: Resource, node: str) -> tuple[Replica, ...]:
    if node or not resource.up_replicas:
        return (guards.require_up(resource, node or resource.nodes[0]),)
    return resource.up_replicas


def _require_data_access(resource: Resource, primary: Replica, lost_nodes: Collection[str]) -> None:
    """Refuse to cut a primary off from the last up-to-date copy, if it reads that over the network."""
    if not primary.is_state_known or primary.disks_report_up_to_date:
        return
    peers = (primary.peer(other.node) for other in resource.replicas_with_newest_data)
    sources = {peer.node for peer in peers if peer.is_connected and peer.allows_remote_read}
    if sources.issubset(lost_nodes):
        text = _("The primary {node} would lose access to the last up-to-date copy.").format(node=primary.node)
        raise InvalidInput(text, hint=_("Switch over to a node that is up to date first."))


def _with_connection_postcondition(plan: Plan, resource: Resource) -> Plan:
    """Require that the plan's nodes connect to every peer that accepts connections by then."""
    has_single_connection = len(resource.replicas) == 2
    for node in plan.nodes[-1:] if has_single_connection else plan.nodes:
        replica = resource.replica(node)
        if peer_count := sum(_will_accept(other, replica, plan) for other in resource.replicas_except(node)):
            plan = plan.with_postconditions(ReplicaSteps(resource, node).expect(IsConnected, peer_count))
    return plan


def _will_accept(listener: Replica, caller: Replica, plan: Plan) -> bool:
    peer = listener.peer(caller.node)
    if listener.is_diskless_client and caller.is_diskless_client and peer not in listener.peers:
        return False  # Two clients need no connection.
    return listener.node in plan.nodes or peer.connection is not ConnectionState.STANDALONE


def _resync_notice() -> Consequence:
    return Consequence(Severity.INFO, _("A node that is behind is resynchronised in the background"))


def _replication_warning(nodes: Collection[str]) -> Consequence:
    title = _("Replication stops on {nodes}").format(nodes=", ".join(nodes))
    return Consequence(Severity.WARN, title, _("Until it resumes, new data has fewer copies."))
