"""Events of load balancers and virtual IPs between two consecutive states."""

from collections.abc import Iterator

from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.subsystems.balancer.health import describe_check, nodes_holding_vip
from nasclustergui.subsystems.balancer.model import BalancerState, ServerStatus

EventFields = tuple[Severity, str, str, str]  # severity, title, text, subject


def changes(before: BalancerState, state: BalancerState) -> tuple[Event, ...]:
    timestamp = wall_time()
    parts = (_server_changes, _host_changes, _vip_changes)
    return tuple(Event(timestamp, *change) for part in parts for change in part(before, state))


def _server_changes(before: BalancerState, state: BalancerState) -> Iterator[EventFields]:
    texts = {
        ServerStatus.UP: (Severity.OK, _("{balancer}: {server} is up")),
        ServerStatus.UNCHECKED: (Severity.OK, _("{balancer}: {server} is up")),
        ServerStatus.DOWN: (Severity.WARN, _("{balancer}: {server} went down")),
        ServerStatus.DRAIN: (Severity.INFO, _("{balancer}: {server} gets no new clients")),
        ServerStatus.NOLB: (Severity.INFO, _("{balancer}: {server} gets no new clients")),
        ServerStatus.MAINT: (Severity.INFO, _("{balancer}: {server} is in maintenance")),
    }
    old = {(balancer.name, server.name): server.status for balancer in before.balancers for server in balancer.servers}
    for name, server in ((balancer.name, server) for balancer in state.balancers for server in balancer.servers):
        previous = old.get((name, server.name), ServerStatus.NOT_LOADED)
        if server.status in texts and previous not in (server.status, ServerStatus.NOT_LOADED):
            severity, text = texts[server.status]
            yield (
                severity,
                text.format(balancer=name, server=server.name),
                describe_check(server.check_status),
                server.node or name,
            )


def _host_changes(before: BalancerState, state: BalancerState) -> Iterator[EventFields]:
    old = {host.node: host for host in before.responding_hosts}
    for host in state.responding_hosts:
        previous = old.get(host.node)
        if previous is None:
            continue
        if previous.running != host.running:
            title = _("HAProxy on {node} is running again") if host.running else _("HAProxy on {node} stopped")
            yield Severity.OK if host.running else Severity.WARN, title.format(node=host.node), "", host.node
        if host.rollback_message and not previous.rollback_message:
            title = _("{node} rolled back its HAProxy configuration").format(node=host.node)
            yield Severity.WARN, title, host.rollback_message, host.node


def _vip_changes(before: BalancerState, state: BalancerState) -> Iterator[EventFields]:
    old = {vip.name: nodes_holding_vip(vip) for vip in before.virtual_ips}
    for vip in state.virtual_ips:
        holder_nodes = nodes_holding_vip(vip)
        previous = old.get(vip.name)
        if holder_nodes and previous is not None and holder_nodes != previous:
            title = ngettext(
                "Virtual IP {ip} moved to {node}", "Virtual IP {ip} is now active on {node}", len(holder_nodes)
            )
            title = title.format(node=", ".join(holder_nodes), ip=", ".join(vip.addresses))
            text = _("The virtual IP was previously on {node}.").format(node=", ".join(previous)) if previous else ""
            yield Severity.INFO if len(holder_nodes) == 1 else Severity.CRITICAL, title, text, holder_nodes[0]
