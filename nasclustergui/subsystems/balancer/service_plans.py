"""Pure functions that plan starting and stopping HAProxy on one node."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound, PartiallyCreated
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.subsystems.balancer import commands
from nasclustergui.subsystems.balancer.checks import ADMIN_STATES
from nasclustergui.subsystems.balancer.health import nodes_holding_vip, successor_if_haproxy_fails
from nasclustergui.subsystems.balancer.listeners import haproxy_listens_on_vip
from nasclustergui.subsystems.balancer.model import DRIVER, BalancerState, HaproxyNode
from nasclustergui.subsystems.balancer.postconditions import haproxy_state_is

LOCKED_RESOURCES = (
    resource_path(DRIVER),
)  # What these plans lock while they run: everything about the load balancers.
_service_plan = partial(Plan, locked_resources=LOCKED_RESOURCES, estimated_seconds=2.0)


@rebuildable_from_fresh_state
def plan_start(state: BalancerState, node: str, cluster: str) -> Plan:
    host = _require_host(state, node)
    if host.running:
        raise AlreadyInEffect(_("HAProxy is already running on {node}.").format(node=node))
    title = _("Start HAProxy on {node}").format(node=node)
    consequences = tuple(_start_consequences(state, host))
    step = Step(
        title,
        node,
        commands.start(),
        DRIVER,
        risk=Risk.CAUTION if any(consequence.severity >= Severity.WARN for consequence in consequences) else Risk.SAFE,
        postconditions=(haproxy_state_is(node, running=True),),
    )
    return _service_plan(title, cluster, (step,), consequences, undo_text=_("Stop it again."), icon="play")


def _start_consequences(state: BalancerState, host: HaproxyNode) -> Iterator[Consequence]:
    if any(other.running and other.raw_config != host.raw_config for other in state.configurable_hosts):
        title = _("The configuration of {node} differs from that of the running HAProxy nodes").format(node=host.node)
        yield Consequence(
            Severity.WARN, title, _("Clients are served differently depending on which HAProxy node they reach.")
        )
    disabled_servers = [
        f"{balancer.name}/{server.name}"
        for balancer in state.balancers
        for server in balancer.servers
        if server.status in ADMIN_STATES
    ]
    if disabled_servers:
        title = _("{node} may send clients to {servers}").format(
            node=host.node, servers=summarize_names(disabled_servers)
        )
        yield Consequence(
            Severity.WARN,
            title,
            _("A newly started HAProxy does not know which servers are drained or in maintenance."),
        )
    for vip in state.virtual_ips:
        preferred = max(vip.routers, key=lambda router: router.base_priority, default=None)
        if preferred and preferred.node == host.node and preferred.state == "backup" and not preferred.nopreempt:
            title = _("{node} takes over virtual IP {ip}").format(node=host.node, ip=", ".join(vip.addresses))
            yield Consequence(Severity.WARN, title, _("Open connections are dropped once."))
    yield Consequence(Severity.INFO, _("{node} accepts clients again").format(node=host.node))


@rebuildable_from_fresh_state
def plan_stop(state: BalancerState, node: str, cluster: str) -> Plan:
    host = _require_host(state, node)
    if not host.running:
        raise AlreadyInEffect(_("HAProxy is already stopped on {node}.").format(node=node))
    if host.pending_config:
        raise PartiallyCreated(
            _("Another configuration is still pending confirmation."), hint=_("Confirm it or roll it back first.")
        )
    title = _("Stop HAProxy on {node}").format(node=node)
    step = Step(
        title,
        node,
        commands.stop(),
        DRIVER,
        risk=Risk.CAUTION,
        undo_text=_("Undo: start it"),
        undo_command=commands.start(),
        postconditions=(haproxy_state_is(node, running=False),),
        undo_postconditions=(haproxy_state_is(node, running=True),),
    )
    consequences = sort_by_severity(_stop_consequences(state, node))
    undo = _("Start it again. It also starts at the next boot if its systemd unit is enabled.")
    return _service_plan(title, cluster, (step,), consequences, undo_text=undo, icon="circle-stop")


def _stop_consequences(state: BalancerState, node: str) -> Iterator[Consequence]:
    if not any(state.haproxy_runs_on(host.node) for host in state.hosts if host.node != node):
        yield Consequence(
            Severity.CRITICAL, _("No HAProxy node remains"), _("Clients of all load balancers get no response.")
        )
    if reason := state.vrrp_errors.get(node):
        yield Consequence(Severity.WARN, _("The virtual IPs of {node} are unknown").format(node=node), reason)
    for vip in state.virtual_ips:
        if node not in nodes_holding_vip(vip) or not haproxy_listens_on_vip(state, vip):
            continue
        ip = ", ".join(vip.addresses)
        successor = successor_if_haproxy_fails(vip, node)
        if successor and state.haproxy_runs_on(successor):
            title = _("{node} takes over virtual IP {ip}").format(node=successor, ip=ip)
            yield Consequence(
                Severity.WARN, title, _("Clients of the virtual IP get no response until the failover is complete.")
            )
        else:
            title = _("No HAProxy is running behind virtual IP {ip}").format(ip=ip)
            yield Consequence(
                Severity.CRITICAL, title, _("The virtual IP does not fail over to a running HAProxy: move it first.")
            )
    text = _("Runtime changes on this node (drain, maintenance, weights) are lost.")
    yield Consequence(Severity.WARN, _("Open connections through {node} are dropped").format(node=node), text)


def _require_host(state: BalancerState, node: str) -> HaproxyNode:
    host = state.host(node)
    if host is None:
        raise NotFound(_("{node} is not an available HAProxy node.").format(node=node), field="node")
    if host.error or not host.version:
        raise InvalidInput(host.error or _("HAProxy is not installed there."), field="node")
    return host
