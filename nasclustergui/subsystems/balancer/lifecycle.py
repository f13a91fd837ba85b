"""Load balancer steps for a node that joins, is drained or leaves, so that clients are redirected first. No I/O."""

from collections.abc import Collection, Iterator
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps
from nasclustergui.subsystem.lifecycle import concatenate_steps
from nasclustergui.subsystems.balancer import edits, plans
from nasclustergui.subsystems.balancer.model import AdminState, BalancerState, ServerStatus
from nasclustergui.subsystems.balancer.remaining_clients import wait_for_sessions_steps
from nasclustergui.subsystems.balancer.runtime_states import save_states_steps
from nasclustergui.subsystems.balancer.vrrp_handover import hand_back_steps, hand_over_steps


def lifecycle_steps(state: BalancerState, node: str, event: LifecycleEvent) -> LifecycleSteps:
    """Return the load balancer's part of the plan that adds, drains, undrains or removes the node."""
    if event == LifecycleEvent.DRAIN:
        return drain_steps(state, node, drained_nodes=())
    servers = _servers_on(state, node)
    if event == LifecycleEvent.JOIN:
        text = _(
            "Drag the node onto a load balancer on the Load balancer page, or run: nasclustergui balancer add-server"
        )
        offer = Consequence(Severity.INFO, _("The node is not a backend server of any load balancer yet"), text)
        return LifecycleSteps(consequences=(offer,) if state.balancers and not servers else ())
    if event == LifecycleEvent.LEAVE:
        return _leave_steps(
            state, node, [(balancer, server) for balancer, server in servers if not server.is_discovered]
        )
    return concatenate_steps([_server_steps(state, node, AdminState.READY), _undrain_vip_steps(state, node)])


def drain_steps(state: BalancerState, node: str, drained_nodes: Collection[str]) -> LifecycleSteps:
    for_servers = _server_steps(state, node, AdminState.DRAIN)
    return concatenate_steps([for_servers, _drain_vip_steps(state, node, drained_nodes)])


def drain_renewal_steps(state: BalancerState, node: str) -> LifecycleSteps:
    hosts = [host.node for host in state.hosts if host.running]
    gets_clients = any(server.is_serving_on(host) for _balancer, server in _servers_on(state, node) for host in hosts)
    return _server_steps(state, node, AdminState.DRAIN) if gets_clients else LifecycleSteps()


def steps_before_maintenance(state: BalancerState, node: str) -> tuple[Step, ...]:
    return (*wait_for_sessions_steps(state, node), *save_states_steps(state, node))


def _servers_on(state: BalancerState, node: str) -> plans.BalancerServers:
    return [(balancer, server) for balancer in state.balancers for server in balancer.servers if server.node == node]


def _server_steps(state: BalancerState, node: str, target_state: AdminState) -> LifecycleSteps:
    """A server in MAINT was taken out for another reason, and stays there."""
    servers = [
        (balancer, server)
        for balancer, server in _servers_on(state, node)
        if server.all_statuses != {ServerStatus.MAINT}
    ]
    ready_title = _("Send clients to {node} again").format(node=node)
    drain_title = _("Stop sending new clients to {node}").format(node=node)
    title, undo_title = (ready_title, drain_title) if target_state is AdminState.READY else (drain_title, ready_title)
    try:
        steps = plans.server_steps(state, servers, target_state, title, keeps_maint=True)
    except InvalidInput as error:
        return LifecycleSteps(consequences=(_not_updated_warning(node, error),))
    return LifecycleSteps(
        tuple(step.with_undo_title(undo_title) for step in steps),
        tuple(plans.server_consequences(servers, target_state)) if steps else (),
    )


def _drain_vip_steps(state: BalancerState, node: str, drained_nodes: Collection[str]) -> LifecycleSteps:
    try:
        handover = hand_over_steps(state, node, drained_nodes)
    except InvalidInput as error:
        return LifecycleSteps(consequences=(_not_updated_warning(node, error), *_remaining_duties(state, node)))
    return handover if handover.steps else LifecycleSteps(consequences=tuple(_remaining_duties(state, node)))


def _undrain_vip_steps(state: BalancerState, node: str) -> LifecycleSteps:
    try:
        return LifecycleSteps(tuple(hand_back_steps(state, node)))
    except InvalidInput as error:
        return LifecycleSteps(consequences=(_not_updated_warning(node, error),))


def _not_updated_warning(node: str, error: InvalidInput) -> Consequence:
    title = _("The load balancers cannot be updated for {node}").format(node=node)
    return Consequence(Severity.WARN, title, error.message_with_hint)


def _remaining_duties(state: BalancerState, node: str) -> Iterator[Consequence]:
    """Yield a note on what a node still does for clients until it is shut down."""
    held_ips = [
        ip
        for vip in state.virtual_ips
        for ip in vip.addresses
        for router in vip.routers
        if router.holds_address and router.node == node
    ]
    duties = ["HAProxy"] if any(host.node == node and host.running for host in state.hosts) else []
    duties += held_ips
    if duties:
        title = _("{node} remains active for clients: {duties}").format(node=node, duties=", ".join(duties))
        text = _(
            "Connections through this node are dropped when it is shut down. Move any virtual IP to another node first."
        )
        yield Consequence(Severity.WARN if held_ips else Severity.INFO, title, text)


def _leave_steps(state: BalancerState, node: str, servers: plans.BalancerServers) -> LifecycleSteps:
    """Remove the node's servers from the configuration of the remaining HAProxy nodes.

    The change is confirmed at once, because the rest of the removal may take hours.
    """
    remaining = replace(state, hosts=tuple(host for host in state.hosts if host.node != node))
    blockers = tuple(_leave_blockers(state, node))
    duties = tuple(_remaining_duties(state, node))
    if blockers or not servers:
        return LifecycleSteps(consequences=duties, blockers=blockers)
    try:
        new_config = plans.require_common_config(remaining)
        for balancer, server in servers:
            new_config = edits.remove_server(new_config, balancer.name, server.name)
        steps = plans.config_steps(remaining, new_config, _("Remove {node} from the load balancers").format(node=node))
    except InvalidInput as error:
        return LifecycleSteps(blockers=(_blocker(str(error), error.hint),))
    confirm_steps = (
        plans.confirm_step(_("Confirm the configuration"), step.node, new_config) for step in steps if step.undo_command
    )
    text = _("New clients go to the other servers. Open connections continue until they close.")
    names = ", ".join(balancer.name for balancer, _server in servers)
    consequence = Consequence(Severity.INFO, _("{node} is removed from {names}").format(node=node, names=names), text)
    return LifecycleSteps((*steps, *confirm_steps), (consequence, *duties))


def _leave_blockers(state: BalancerState, node: str) -> Iterator[Problem]:
    for balancer in state.balancers:
        if balancer.servers and all(server.node == node for server in balancer.servers):
            title = _("{node} is the only server of load balancer {name}").format(node=node, name=balancer.name)
            yield _blocker(title, _("Add another server first, or delete the load balancer."))
    for vip in state.virtual_ips:
        if any(router.node == node for router in vip.routers):
            title = _("{node} is assigned to virtual IP {ip}").format(node=node, ip=", ".join(vip.addresses))
            yield _blocker(title, _("Assign other nodes to that virtual IP first."))
    if reason := state.vrrp_errors.get(node):
        yield _blocker(_("The virtual IPs of {node} are unknown").format(node=node), reason)
    if [host.node for host in state.hosts] == [node]:
        yield _blocker(
            _("{node} is the only HAProxy node").format(node=node),
            _("Add another HAProxy node in the cluster settings."),
        )


def _blocker(title: str, text: str) -> Problem:
    return Problem("balancer/leave", Severity.CRITICAL, title, text)
