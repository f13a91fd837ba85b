"""Problems of load balancers and virtual IPs."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity, Urgency, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.balancer.certificates import expiry_problems
from nasclustergui.subsystems.balancer.following.health import exclusion_note, service_follower_problems
from nasclustergui.subsystems.balancer.listeners import haproxy_listens_on_vip
from nasclustergui.subsystems.balancer.model import (
    FAULT_PRIORITY_DROP,
    BackendServer,
    Balancer,
    BalancerState,
    ConfigError,
    HaproxyNode,
    ServerStatus,
    VirtualIp,
)
from nasclustergui.subsystems.balancer.nonlocal_bind import bound_virtual_ips, sysctl_name_for

WARN = Severity.WARN
CRITICAL = Severity.CRITICAL
INFO = Severity.INFO


def problems(state: BalancerState) -> tuple[Problem, ...]:
    """Return all problems, most severe first."""
    result = [*shared_problems(state), *service_follower_problems(state)]
    result += [problem for balancer in state.balancers for problem in _balancer_problems(state, balancer)]
    result += [problem for vip in state.virtual_ips for problem in _holder_problems(state, vip)]
    result += [problem for vip in state.virtual_ips for problem in _failover_problems(state, vip)]
    result += [
        _unassigned_ip_problem(balancer, unassigned)
        for balancer in state.balancers
        if (unassigned := ", ".join(state.unassigned_ips(balancer.binds)))
    ]
    return sort_by_severity(result)


def shared_problems(state: BalancerState) -> list[Problem]:
    """Return the problems that affect every load balancer."""
    return [
        *_host_problems(state),
        *map(_config_error_problem, state.config_errors),
        *_configuration_problems(state),
        *_keepalived_problems(state),
        *expiry_problems(state.certificates),
    ]


def is_down_anywhere(server: BackendServer) -> bool:
    """Return whether the server is down according to at least one HAProxy node."""
    return ServerStatus.DOWN in (server.status, *server.differing_statuses.values())


def describe_check(check: str) -> str:
    """Describe the result of a health check: "L7STS 503" becomes "status 503"."""
    code, _blank, status = check.partition(" ")
    texts = {
        **dict.fromkeys(("L4OK", "L6OK", "L7OK", "L7OKC"), _("check passed")),
        "L4CON": _("connection refused"),
        "L4TOUT": _("connection timeout"),
        "L6RSP": _("TLS error"),
        "L6TOUT": _("TLS timeout"),
        "L7RSP": _("invalid response"),
        "L7TOUT": _("response timeout"),
        "L7STS": _("status {status}").format(status=status) if status else _("error response"),
    }
    return texts.get(code, check)


def describe_failure(server: BackendServer) -> str:
    """Return why HAProxy considers the server unavailable; "" if it does not say."""
    return _("host name cannot be resolved") if server.is_unresolved else describe_check(server.check_status)


def _balancer_problems(state: BalancerState, balancer: Balancer) -> Iterator[Problem]:
    unresolved = {server.name for server in balancer.unresolved_servers}
    down_servers = [server for server in balancer.servers if is_down_anywhere(server) or server.name in unresolved]
    is_down = state.clients_get_errors(balancer)
    hosts_without_server = state.hosts_without_server(balancer)
    if not (down_servers or is_down or hosts_without_server):
        return
    names = ", ".join(server.name for server in down_servers)
    reason = ", ".join(f"{server.name}: {failure}" for server in down_servers if (failure := describe_failure(server)))
    title = ngettext(
        "Load balancer {balancer}: server {names} is down",
        "Load balancer {balancer}: servers {names} are down",
        len(down_servers),
    )
    text = _("The remaining servers are handling the clients.")
    if balancer.is_down:
        title = _("Load balancer {balancer} has no available server")
        text = _("Clients of this load balancer get an error.")
    elif hosts_without_server:
        title = _("Load balancer {balancer} has no available server on {nodes}")
        if is_down:
            text = _("Clients that connect there get an error.")
        else:
            text = _("Clients will get an error if a virtual IP moves there.")
    advice = (_("Check whether the service is running on the backend servers, and whether they are drained."),)
    show = Action("balancer.show", balancer.name, _("Open load balancer"))
    severity = CRITICAL if is_down else WARN
    title = title.format(balancer=balancer.name, names=names, nodes=", ".join(hosts_without_server))
    key = f"balancer/{balancer.name}"
    hidden_if_unreachable = down_servers[0].node if len(down_servers) == 1 and not is_down else ""
    text = join_sentences(text, exclusion_note(state, balancer.name), reason)
    yield Problem(
        key=key,
        severity=severity,
        title=title,
        text=text,
        advice=advice,
        action=show,
        subject=balancer.name,
        urgency=Urgency.SERVICE_OUTAGE if is_down else Urgency.NORMAL,
        caused_by_nodes=tuple(server.node or server.name for server in down_servers),
        hidden_by_outage_of=hidden_if_unreachable,
    )


def _unassigned_ip_problem(balancer: Balancer, unassigned: str) -> Problem:
    title = _("Load balancer {balancer} is unreachable at {ip}").format(balancer=balancer.name, ip=unassigned)
    text = _("No HAProxy node has this address.")
    advice = _("Create it as a virtual IP, or change the load balancer.")
    show = Action("balancer.show", balancer.name, _("Open load balancer"))
    return Problem(
        key=f"balancer/nowhere/{balancer.name}",
        severity=CRITICAL,
        title=title,
        text=text,
        advice=(advice,),
        action=show,
        subject=balancer.name,
    )


def _host_problems(state: BalancerState) -> Iterator[Problem]:
    """Yield the problems of HAProxy nodes. A node that cannot be read is treated as if it were down."""
    running_nodes = [host.node for host in state.hosts if host.running]
    holders_without_haproxy = {node for vip in state.virtual_ips for node in _holders_without_haproxy(state, vip)}
    for host in state.hosts:
        if host.running and not host.error:
            continue
        if host.is_hung:
            yield _hung_problem(state, host.node)
            continue
        action = Action("balancer.read", subject="", label=_("Refresh"))
        bind_advice: tuple[str, ...] = ()
        if host.error:
            title = _("The status of HAProxy on {node} is unknown")
            text = host.error
            advice = _("Check that the node is online and that HAProxy is running: systemctl status haproxy")
        elif host.version:
            title = _("HAProxy is not running on {node}")
            text = _("Clients that connect to this node get no response.")
            advice = _("Start it: systemctl start haproxy")
            bind_advice = _nonlocal_bind_advice(state, host)
            action = Action("balancer.start", host.node, _("Start HAProxy…"))
        else:
            title = _("HAProxy is not installed on {node}")
            text = _("The cluster profile lists this node as an HAProxy node.")
            advice = _("Install it, or remove the node from the HAProxy nodes in the cluster settings.")
            action = Action("service.install", f"haproxy/{host.node}", _("Install HAProxy…"))
        others = _("Clients are served by {nodes}.").format(nodes=", ".join(running_nodes))
        others = others if running_nodes and host.node not in holders_without_haproxy else ""
        text = join_sentences(text, others)
        severity = WARN if running_nodes else CRITICAL
        key = f"balancer/host/{host.node}"
        title = title.format(node=host.node)
        hidden_if_unreachable = host.node if running_nodes else ""
        yield Problem(
            key=key,
            severity=severity,
            title=title,
            text=text,
            advice=(advice, *bind_advice),
            action=action,
            subject=host.node,
            urgency=Urgency.CAUSES_OTHER_PROBLEMS,
            hidden_by_outage_of=hidden_if_unreachable,
            caused_by_nodes=(host.node,),
        )


def _hung_problem(state: BalancerState, node: str) -> Problem:
    """keepalived's usual check only looks for the process, so a hung HAProxy keeps its virtual IPs."""
    vips = [vip for vip in state.virtual_ips if haproxy_listens_on_vip(state, vip)]
    has_clients = not vips or any(node in nodes_holding_vip(vip) for vip in vips)
    return Problem(
        key=f"balancer/host/{node}",
        severity=CRITICAL if has_clients else WARN,
        title=_("HAProxy on {node} is not responding").format(node=node),
        text=_("Clients that connect to this node get no response."),
        advice=(_("Read its log with “journalctl -u haproxy”, then run “systemctl restart haproxy” on the node."),),
        action=Action("balancer.read", subject="", label=_("Refresh")),
        subject=node,
        urgency=Urgency.SERVICE_OUTAGE if has_clients else Urgency.CAUSES_OTHER_PROBLEMS,
        hidden_by_outage_of=node,
        caused_by_nodes=(node,),
    )


def _config_error_problem(error: ConfigError) -> Problem:
    edit = Action("balancer.edit-config", subject="", label=_("Edit configuration…"))
    refresh = Action("balancer.read", subject="", label=_("Refresh"))
    return Problem(
        key=f"balancer/invalid/{error.node}/{error.service}",
        severity=WARN,
        title=_("{service} on {node} would not load its configuration").format(service=error.service, node=error.node),
        text=_("The configuration on disk is invalid: {reason}").format(reason=error.reason),
        advice=(_("Correct it before the next reload, restart or reboot."),),
        action=edit if error.service == "HAProxy" else refresh,
        subject=error.node,
        urgency=Urgency.CAUSES_OTHER_PROBLEMS,
        hidden_by_outage_of=error.node,
    )


def _nonlocal_bind_advice(state: BalancerState, host: HaproxyNode) -> tuple[str, ...]:
    """Name the kernel settings that HAProxy needs if its configuration binds virtual IPs."""
    advice = _("If it cannot bind a virtual IP, set {setting}=1 with sysctl and in /etc/sysctl.d.")
    settings = sorted({sysctl_name_for(ip) for ip in bound_virtual_ips(state, host)})
    return tuple(advice.format(setting=setting) for setting in settings)


def _configuration_problems(state: BalancerState) -> Iterator[Problem]:
    """Yield at most one configuration problem, since each of them explains the ones after it."""
    hosts = state.configurable_hosts
    invalid_nodes = {error.node for error in state.config_errors if error.service == "HAProxy"}
    compare = Action("balancer.drift", subject="", label=_("Compare…"))
    if pending := next((host.pending_config for host in hosts if host.pending_config), None):
        title = _("A new HAProxy configuration is pending confirmation until {time}").format(
            time=short_time(pending.expires_at)
        )
        text = join_sentences(pending.title, _("After that, it is rolled back."))
        confirm = Action("balancer.confirm", subject="", label=_("Confirm…"))
        yield Problem(
            key="balancer/trial",
            severity=WARN,
            title=title,
            text=text,
            advice=(_("Confirm it if everything works."),),
            action=confirm,
            subject="HAProxy",
        )
    elif differing := state.hosts_with_config_drift:
        title = _("The HAProxy nodes have different configurations")
        advice = (_("Copy the correct one to all HAProxy nodes."),)
        text = _(
            "{nodes} differs from {other_nodes}: clients are served differently depending on which node they reach."
        )
        rollback_reason = next((host.rollback_message for host in hosts if host.rollback_message), "")
        text = join_sentences(text.format(nodes=differing[0].node, other_nodes=hosts[0].node), rollback_reason)
        yield Problem(
            key="balancer/drift",
            severity=WARN,
            title=title,
            text=text,
            advice=advice,
            action=compare,
            subject="HAProxy",
        )
    elif stale_nodes := [host.node for host in hosts if host.needs_reload and host.node not in invalid_nodes]:
        title = _("HAProxy on {nodes} has not loaded its current configuration file").format(
            nodes=", ".join(stale_nodes)
        )
        text = _("The file was changed, but HAProxy was not reloaded.")
        advice = (_("Review the file, then apply it."),)
        yield Problem(
            key="balancer/stale",
            severity=WARN,
            title=title,
            text=text,
            advice=advice,
            action=compare,
            subject=stale_nodes[0],
        )
    elif rollback_reason := next((host.rollback_message for host in hosts if host.rollback_message), ""):
        title = _("The HAProxy configuration was rolled back")
        advice = (_("If the change was correct, apply it again."),)
        history = Action("balancer.versions", subject="", label=_("Configuration history…"))
        yield Problem(
            key="balancer/reverted",
            severity=INFO,
            title=title,
            text=rollback_reason,
            advice=advice,
            action=history,
            subject="HAProxy",
        )


def nodes_holding_vip(vip: VirtualIp) -> tuple[str, ...]:
    """Return the nodes that currently have the virtual IP; normally exactly one."""
    return tuple(router.node for router in vip.routers if router.holds_address)


def successor_if_haproxy_fails(vip: VirtualIp, node: str) -> str:
    """Return the node that takes over the virtual IP when the holder's tracked checks fail; "" if it would
    not move.
    """
    holder = next(router for router in vip.routers if router.node == node)
    backups = [router for router in vip.routers if router.state == "backup" and not router.has_config_mismatch]
    if holder.priority_drop_on_failure != FAULT_PRIORITY_DROP:
        reduced_priority = max(holder.priority, holder.base_priority) - holder.priority_drop_on_failure
        backups = [
            router
            for router in backups
            if holder.priority_drop_on_failure and not router.nopreempt and router.priority > reduced_priority
        ]
    return max(backups, key=lambda router: router.priority).node if backups else ""


def _holders_without_haproxy(state: BalancerState, vip: VirtualIp) -> list[str]:
    """Return the nodes that hold a load-balanced virtual IP but are not running HAProxy."""
    stopped = [host.node for host in state.responding_hosts if not host.running and host.node in nodes_holding_vip(vip)]
    return stopped if stopped and haproxy_listens_on_vip(state, vip) else []


def _failover_problems(state: BalancerState, vip: VirtualIp) -> Iterator[Problem]:
    """Yield a problem if no HAProxy is behind the virtual IP, now or after a failure."""
    ip = ", ".join(vip.addresses)
    holder_nodes = nodes_holding_vip(vip)
    name = vip.name
    show = Action("balancer.address", name, _("Open virtual IP"))
    if without_haproxy := _holders_without_haproxy(state, vip):
        title = _("No HAProxy is running behind virtual IP {ip}").format(ip=ip)
        text = _("{node} holds the virtual IP, but HAProxy is not running there.").format(node=without_haproxy[0])
        advice = _(
            "Start HAProxy on that node, or stop keepalived there so that another node takes over the virtual IP."
        )
        start = Action("balancer.start", without_haproxy[0], _("Start HAProxy…"))
        yield Problem(
            key=f"balancer/unanswered/{name}",
            severity=CRITICAL,
            title=title,
            text=text,
            advice=(advice,),
            action=start,
            subject=name,
            urgency=Urgency.SERVICE_OUTAGE,
            caused_by_problems=(f"balancer/host/{without_haproxy[0]}",),
        )
    elif mismatched := [router.node for router in vip.routers if router.has_config_mismatch]:
        title = _("Virtual IP {ip} is configured inconsistently").format(ip=ip)
        text = _("keepalived on {nodes} uses a different router ID or different addresses.").format(
            nodes=", ".join(mismatched)
        )
        advice = _("Use the same settings on all nodes, then reload keepalived.")
        yield Problem(
            key=f"balancer/mismatch/{name}",
            severity=WARN,
            title=title,
            text=text,
            advice=(advice,),
            action=show,
            subject=name,
        )
    elif len(holder_nodes) == 1 and vip.standby_nodes and not successor_if_haproxy_fails(vip, holder_nodes[0]):
        title = _("Virtual IP {ip} does not fail over when HAProxy stops").format(ip=ip)
        text = _("If HAProxy stops on {node}, the virtual IP stays there and its clients get no response.")
        advice = _("Configure keepalived to track HAProxy with a script that has no weight.")
        problem = Problem(
            key=f"balancer/untracked/{name}",
            severity=INFO,
            title=title,
            text=text.format(node=holder_nodes[0]),
            advice=(advice,),
            action=show,
            subject=name,
        )
        if haproxy_listens_on_vip(state, vip):
            yield problem


def _keepalived_problems(state: BalancerState) -> Iterator[Problem]:
    for node, reason in state.vrrp_errors.items():
        title = _("The virtual IPs of {node} are unknown").format(node=node)
        advice = _("Check keepalived on {node}.").format(node=node)
        refresh = Action("balancer.read", subject="", label=_("Refresh"))
        yield Problem(
            key=f"balancer/keepalived/{node}",
            severity=WARN,
            title=title,
            text=reason,
            advice=(advice,),
            action=refresh,
            subject=node,
            caused_by_nodes=(node,),
        )


def _unreadable_nodes(state: BalancerState) -> tuple[str, ...]:
    """Return the nodes whose virtual IPs are unknown."""
    return tuple(dict.fromkeys((*state.vrrp_errors, *(host.node for host in state.hosts if host.error))))


def _missing_router_nodes(state: BalancerState, vip: VirtualIp) -> tuple[str, ...]:
    """Return the nodes that may be configured for the virtual IP but neither hold it nor stand by."""
    inactive = [router.node for router in vip.routers if not router.holds_address and router.state != "backup"]
    return tuple(dict.fromkeys((*_unreadable_nodes(state), *inactive)))


def failing_router_advice(vip: VirtualIp) -> str:
    """Return what to do about the nodes whose keepalived runs, but has withdrawn because of a check. Or ""."""
    failing = [
        router.node
        for router in vip.routers
        if router.state == "fault" or (router.state == "backup" and router.priority < router.base_priority)
    ]
    text = _("keepalived runs on {nodes}, but a tracked script or interface fails. Check HAProxy and the network.")
    return text.format(nodes=", ".join(failing)) if failing else ""


def _holder_problems(state: BalancerState, vip: VirtualIp) -> Iterator[Problem]:
    holder_nodes = nodes_holding_vip(vip)
    ip = ", ".join(vip.addresses)
    if len(holder_nodes) == 1 and any(router.state == "backup" for router in vip.routers):
        return
    title = _("No node holds virtual IP {ip}")
    text = _("Clients that use this virtual IP get no response.")
    advice = failing_router_advice(vip) or _("Start keepalived on the other nodes of this virtual IP.")
    if len(holder_nodes) > 1:
        title = _("Virtual IP {ip} is active on several nodes: {nodes}")
        text = _("Connections are dropped or hang.")
        advice = join_sentences(
            _("Check whether these nodes can reach each other."),
            _("Any firewall between them must allow VRRP (IP protocol 112)."),
        )
    elif holder_nodes:
        title = _("Virtual IP {ip} on {nodes} has no standby node")
        text = _("Clients get no response if this node fails.")
    elif unreadable := _unreadable_nodes(state):
        title = _("It is unknown whether a node holds virtual IP {ip}")
        text = _("None of the nodes that could be read has it. Not read: {nodes}.").format(nodes=", ".join(unreadable))
        advice = _("Check keepalived on {node}.").format(node=", ".join(unreadable))
    show = Action("balancer.address", vip.name, _("Open virtual IP"))
    severity = WARN if len(holder_nodes) == 1 else CRITICAL
    title = title.format(ip=ip, nodes=", ".join(holder_nodes))
    yield Problem(
        key=f"balancer/address/{vip.name}",
        severity=severity,
        title=title,
        text=text,
        advice=(advice,),
        action=show,
        subject=vip.name,
        urgency=Urgency.CAUSES_OTHER_PROBLEMS,
        fails_clients=not holder_nodes,
        caused_by_nodes=_missing_router_nodes(state, vip) if len(holder_nodes) <= 1 else (),
    )
