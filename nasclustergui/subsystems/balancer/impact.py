"""The impact of node failures on load balancers and virtual IPs, for `Subsystem.impact`."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm
from nasclustergui.subsystems.balancer.health import failing_router_advice, nodes_holding_vip
from nasclustergui.subsystems.balancer.listeners import canonical_ip, haproxy_listens_on_vip, host_part
from nasclustergui.subsystems.balancer.model import BackendServer, Balancer, BalancerState, ServerStatus, VirtualIp
from nasclustergui.subsystems.balancer.remaining_clients import sticky_session_effects


def impact(state: BalancerState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Yield the effects of losing the nodes as HAProxy nodes, as holders of virtual IPs and as backend servers."""
    yield from _host_effects(state, scenario)
    for node, reason in state.vrrp_errors.items():
        if node in scenario.failed_nodes:
            yield FailureEffect(Harm.UNKNOWN, _("The virtual IPs of {node} are unknown").format(node=node), reason)
    for vip in state.virtual_ips:
        yield from _vip_effects(state, vip, scenario)
    yield from sticky_session_effects(state, scenario.failed_nodes)
    still_served: list[str] = []
    for balancer in state.balancers:
        if effect := _balancer_effect(state, balancer, scenario):
            yield effect
        elif any(server.node in scenario.failed_nodes for server in balancer.serving_servers):
            still_served.append(balancer.name)
    if still_served:
        title = ngettext(
            "{names} would still have a server", "{names} would each still have a server", len(still_served)
        )
        yield FailureEffect(Harm.NONE, title.format(names=summarize_names(still_served)))


def _balancer_effect(state: BalancerState, balancer: Balancer, scenario: FailureScenario) -> FailureEffect | None:
    """Return the effect on one load balancer; None if its clients are unaffected."""
    affected = [server for server in balancer.servers if server.node in scenario.failed_nodes]
    unknown = _("The status of the servers of {balancer} is unknown").format(balancer=balancer.name)
    if affected and not balancer.is_loaded:
        return FailureEffect(Harm.UNKNOWN, unknown)
    servers_by_host = serving_by_host(state, balancer)
    servers_per_remaining_host = [
        servers for host, servers in servers_by_host.items() if host not in scenario.offline_nodes
    ] or [balancer.serving_servers]
    hands_over_clients = any(servers for host, servers in servers_by_host.items() if host in scenario.failed_nodes)
    for servers in servers_per_remaining_host:
        remaining = [server for server in servers if server.node not in scenario.offline_nodes]
        if not remaining and (
            any(server.node in scenario.failed_nodes for server in servers) or (not servers and hands_over_clients)
        ):
            title = _("{balancer} would lose its last server")
            advice = _("Add a server on another node first.")
            return FailureEffect(
                Harm.OUTAGE,
                title.format(balancer=balancer.name),
                _("Clients of this load balancer would get an error."),
                advice,
            )
        if remaining and scenario.failed_nodes and all(map(_has_unknown_node, remaining)):
            text = _("HAProxy does not report which machine {address} resolves to.").format(
                address=remaining[0].address
            )
            return FailureEffect(Harm.UNKNOWN, unknown, text)
    if unchecked := [
        server.name for server in affected if server.is_serving and server.status is ServerStatus.UNCHECKED
    ]:
        title = _("{balancer} would keep sending clients to {servers}").format(
            balancer=balancer.name, servers=summarize_names(unchecked)
        )
        return FailureEffect(
            Harm.DEGRADED,
            title,
            _("Without a health check, HAProxy does not detect the failure."),
            _("Drain the backend server first."),
        )
    return None


def last_server_effects(state: BalancerState, node: str, port: int) -> Iterator[FailureEffect]:
    """Report the load balancers for which some HAProxy node has no other server than the one at this port."""
    for balancer in state.balancers:
        for host, servers in serving_by_host(state, balancer).items():
            if servers and all(server.node == node and server.address.endswith(f":{port}") for server in servers):
                yield FailureEffect(
                    Harm.OUTAGE,
                    _("{balancer} would lose its last server").format(balancer=balancer.name),
                    _("HAProxy on {node} sends no clients to its other servers.").format(node=host),
                    _("Put one of them back into service first."),
                    temporary=any(server.status_on(host) is ServerStatus.DOWN for server in balancer.servers),
                )


def serving_by_host(state: BalancerState, balancer: Balancer) -> dict[str, tuple[BackendServer, ...]]:
    """Return the servers that get clients from each running HAProxy node. The nodes may disagree."""
    hosts = (host.node for host in state.responding_hosts if host.running)
    return {host: tuple(server for server in balancer.servers if server.is_serving_on(host)) for host in hosts}


def _has_unknown_node(server: BackendServer) -> bool:
    """Return whether the server's address is an unresolved name or variable, so that it could be any node."""
    is_socket = "/" in server.address or server.address.startswith("abns")
    return not (server.node or server.resolved_address or is_socket or canonical_ip(host_part(server.address)))


def _host_effects(state: BalancerState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    affected = [host for host in state.hosts if host.node in scenario.failed_nodes]
    for host in affected:
        if host.error:
            title = _("It is unknown whether HAProxy on {node} is serving clients").format(node=host.node)
            yield FailureEffect(Harm.UNKNOWN, title, host.error)
    running = [host.node for host in affected if host.running]
    others = [
        host.node for host in state.hosts if host.running and not host.error and host.node not in scenario.offline_nodes
    ]
    if running and not others:
        title = _("No HAProxy node would remain")
        text = _("Clients of all load balancers would get no response.")
        yield FailureEffect(Harm.OUTAGE, title, text, _("Start HAProxy on another node first."))
    elif running and not state.virtual_ips:
        text = _("Clients that connect directly to {nodes} would get no response.").format(
            nodes=summarize_names(running)
        )
        yield FailureEffect(
            Harm.DEGRADED, _("HAProxy would keep running on {nodes}").format(nodes=summarize_names(others)), text
        )


def _vip_effects(state: BalancerState, vip: VirtualIp, scenario: FailureScenario) -> Iterator[FailureEffect]:
    if not any(router.node in scenario.failed_nodes for router in vip.routers):
        return
    ip = ", ".join(vip.addresses)
    remaining_holders = set(nodes_holding_vip(vip)) - scenario.offline_nodes
    priorities = {router.node: router.priority for router in vip.routers}
    standby = sorted(
        (node for node in vip.standby_nodes if node not in scenario.offline_nodes),
        key=lambda node: -priorities[node],
    )
    if any(router.has_config_mismatch and router.holds_address for router in vip.routers):
        yield FailureEffect(Harm.UNKNOWN, _("Virtual IP {ip} is configured inconsistently").format(ip=ip))
    elif (
        not remaining_holders
        and standby
        and not state.haproxy_runs_on(standby[0])
        and haproxy_listens_on_vip(state, vip)
    ):
        title = _("{node} would take over virtual IP {ip}, but is not running HAProxy").format(node=standby[0], ip=ip)
        advice = _("Start HAProxy on {node} first.").format(node=standby[0])
        yield FailureEffect(Harm.OUTAGE, title, _("Clients that use this virtual IP would get no response."), advice)
    elif not remaining_holders and not standby:
        title = _("No node would take over virtual IP {ip}")
        advice = failing_router_advice(vip) or _("Start keepalived on another node of this virtual IP first.")
        yield FailureEffect(
            Harm.OUTAGE, title.format(ip=ip), _("Clients that use this virtual IP would get no response."), advice
        )
    elif not remaining_holders:
        title = _("{node} would take over virtual IP {ip}")
        text = _("Open connections would be dropped once.")
        yield FailureEffect(Harm.REDUCED_REDUNDANCY, title.format(node=standby[0], ip=ip), text)
    elif not standby:
        title = _("{node} would keep virtual IP {ip}")
        text = _("There would be no standby node until the others are back.")
        yield FailureEffect(
            Harm.REDUCED_REDUNDANCY,
            title.format(node=summarize_names(sorted(remaining_holders)), ip=ip),
            text,
            surviving_nodes=frozenset(remaining_holders),
        )


def critical_node_sets(state: BalancerState, losses: int) -> Iterator[frozenset[str]]:
    """Yield the sets of at most `losses` nodes whose joint failure causes an outage."""
    groups = {frozenset(host.node for host in state.hosts if host.running and not host.error)}
    for vip in state.virtual_ips:
        candidates = frozenset((*nodes_holding_vip(vip), *vip.standby_nodes))
        if haproxy_listens_on_vip(state, vip):
            candidates = frozenset(
                node for node in candidates if node in nodes_holding_vip(vip) or state.haproxy_runs_on(node)
            )
        groups |= {candidates} if candidates else {frozenset({router.node}) for router in vip.routers}
    for balancer in (balancer for balancer in state.balancers if balancer.is_loaded):
        servers_by_host = serving_by_host(state, balancer).values()
        groups |= {
            frozenset(server.node for server in servers) for servers in servers_by_host or [balancer.serving_servers]
        }
    yield from (group for group in groups if 0 < len(group) <= losses and "" not in group)
