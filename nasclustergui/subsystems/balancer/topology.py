"""The virtual IPs, the HAProxy nodes and the backends as rows of the topology."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureScenario
from nasclustergui.core.topology import Layer, TopologyMember, TopologyRow, online_count_text
from nasclustergui.subsystems.balancer.health import describe_check, nodes_holding_vip
from nasclustergui.subsystems.balancer.listeners import haproxy_listens_on_vip, host_part
from nasclustergui.subsystems.balancer.model import (
    BackendServer,
    Balancer,
    BalancerState,
    HaproxyNode,
    ServerStatus,
    VirtualIp,
    VrrpRouter,
)
from nasclustergui.subsystems.balancer.objects import HAPROXY_PATH, balancer_path, virtual_ip_path


def topology_rows(state: BalancerState, scenario: FailureScenario) -> Iterator[TopologyRow]:
    """Yield the rows in the order in which a client's request passes them."""
    for vip in state.virtual_ips:
        yield _virtual_ip_row(state, vip, scenario)
    remaining = [host for host in state.hosts if host.node not in scenario.offline_nodes]
    if state.hosts:
        yield _haproxy_row(state, running=sum(state.haproxy_runs_on(host.node) for host in remaining))
    is_haproxy_down = not any(host.running or host.error for host in remaining)
    for balancer in state.balancers:
        row = _backend_row(state, balancer, scenario, is_haproxy_down=is_haproxy_down)
        yield row if state.responding_hosts else row.as_stale()


def _virtual_ip_row(state: BalancerState, vip: VirtualIp, scenario: FailureScenario) -> TopologyRow:
    masters = [node for node in nodes_holding_vip(vip) if node not in scenario.offline_nodes]
    priorities = {router.node: router.priority for router in vip.routers}
    standby = [node for node in vip.standby_nodes if node not in scenario.offline_nodes]
    successor = ""
    if nodes_holding_vip(vip) and not masters and standby:
        successor = max(standby, key=lambda node: priorities[node])
        masters = [successor]
        standby.remove(successor)
    row_state, status_text = _virtual_ip_status(state, vip, masters, has_standby=bool(standby))
    return TopologyRow(
        key=f"balancer/vip/{vip.name}",
        object_path=virtual_ip_path(vip.name),
        layer=Layer.CLIENT_ACCESS,
        name=", ".join(vip.ips) or vip.name,
        members=tuple(_router_member(state, router, successor) for router in vip.routers),
        type_label=_("virtual IP"),
        icon="globe",
        state=row_state,
        status_text=status_text,
        open_action_id=f"balancer.open-vip:{next(iter(vip.ips), vip.name)}",
    )


def current_virtual_ip_status(state: BalancerState, vip: VirtualIp) -> tuple[str, str]:
    return _virtual_ip_status(state, vip, list(nodes_holding_vip(vip)), has_standby=bool(vip.standby_nodes))


def _virtual_ip_status(
    state: BalancerState, vip: VirtualIp, masters: list[str], *, has_standby: bool
) -> tuple[str, str]:
    if len(masters) > 1:
        return "critical", _("Several masters")
    if not masters:
        is_incomplete = state.vrrp_errors or len(state.responding_hosts) < len(state.hosts)
        return (
            ("unknown", _("Master unknown"))
            if is_incomplete and not nodes_holding_vip(vip)
            else ("critical", _("No master"))
        )
    host = state.host(masters[0])
    if host is not None and not host.error and not host.running and haproxy_listens_on_vip(state, vip):
        return "critical", _("HAProxy down")
    if not has_standby and len(vip.routers) > 1:
        return "warn", _("No backup node")
    return ("ok", "") if masters[0] in nodes_holding_vip(vip) else ("warn", _("Fails over"))


def _router_member(state: BalancerState, router: VrrpRouter, successor: str) -> TopologyMember:
    node = router.node
    if node in state.vrrp_errors:
        return TopologyMember(node, "unknown", _("unknown"), detail=state.vrrp_errors[node])
    if node == successor:
        return TopologyMember(node, label=_("new master"), icon="crown")
    if router.has_config_mismatch:
        return TopologyMember(node, "warn", _("misconfigured"))
    if router.holds_address:
        return TopologyMember(node, label=_("master"), icon="crown")
    if router.state == "backup":
        return TopologyMember(node, label=_("backup"), icon="circle-dot")
    return TopologyMember(node, "critical", _("fault") if router.state else _("stopped"))


def _haproxy_row(state: BalancerState, running: int) -> TopologyRow:
    if not state.responding_hosts:
        row_state = "unknown"
        status_text = _("Unknown")
    elif running < len(state.hosts):
        row_state = "warn" if running else "critical"
        status_text = online_count_text(running, len(state.hosts))
    else:
        row_state = "ok"
        status_text = ""
    return TopologyRow(
        key="balancer/hosts",
        object_path=HAPROXY_PATH,
        layer=Layer.CLIENT_ACCESS,
        name="HAProxy",
        members=tuple(map(_host_member, state.hosts)),
        type_label=_("load balancer"),
        icon="scale",
        state=row_state,
        status_text=status_text,
        open_action_id="page:balancer",
    )


def _host_member(host: HaproxyNode) -> TopologyMember:
    if host.error:
        return TopologyMember(host.node, "unknown", _("unknown"), detail=host.error)
    return TopologyMember(host.node) if host.running else TopologyMember(host.node, "critical", _("stopped"))


def _backend_row(
    state: BalancerState, balancer: Balancer, scenario: FailureScenario, *, is_haproxy_down: bool
) -> TopologyRow:
    serving = sum(server.node not in scenario.offline_nodes for server in balancer.serving_servers)
    total = len(balancer.servers)
    if is_haproxy_down:
        row_state = "critical"
        status_text = _("HAProxy down")
    elif not balancer.is_loaded:
        row_state = "unknown"
        status_text = _("Not loaded") if total else _("No servers")
    elif serving and (hosts := state.hosts_without_server(balancer)):
        row_state = "critical" if state.clients_get_errors(balancer) else "warn"
        status_text = _("No server on {nodes}").format(nodes=", ".join(hosts))
    elif serving < total:
        row_state = "warn" if serving else "critical"
        status_text = _("{serving} of {total} serving").format(serving=serving, total=total)
    else:
        row_state = "ok"
        status_text = ""
    ports = ", ".join(dict.fromkeys(":" + bind.rpartition(":")[2] for bind in balancer.binds if ":" in bind))
    return TopologyRow(
        key=f"balancer/backend/{balancer.name}",
        object_path=balancer_path(balancer.name),
        layer=Layer.CLIENT_ACCESS,
        name=balancer.name,
        members=tuple(map(_server_member, balancer.servers)),
        type_label=f"{_('backend')} {ports}{balancer.paths_text}".strip(),
        icon="arrow-left-right",
        state=row_state,
        status_text=status_text,
        open_action_id=f"balancer.open:{balancer.name}",
    )


def _server_member(server: BackendServer) -> TopologyMember:
    state, label = {
        ServerStatus.UP: ("ok", _("backup") if server.backup else ""),
        ServerStatus.DOWN: ("critical", "DOWN"),
        ServerStatus.DRAIN: ("drain", "DRAIN"),
        ServerStatus.NOLB: ("drain", "NOLB"),
        ServerStatus.MAINT: ("maint", "MAINT"),
        ServerStatus.UNCHECKED: ("unknown", _("not checked")),
        ServerStatus.NOT_LOADED: ("unknown", _("not loaded")),
    }[server.status]
    if state == "ok" and server.weight == 0:
        state = "drain"
        label = _("weight 0")
    elif state == "ok" and not all(map(server.is_serving_on, (*server.differing_statuses, *server.zero_weight_hosts))):
        state = "warn"
        label = _("partly available")
    return TopologyMember(
        server.node or host_part(server.address) or server.name,
        state,
        label,
        detail=" ".join(filter(None, (server.name, server.address, describe_check(server.check_status)))),
        icon="circle-dot" if server.backup else "",
    )
