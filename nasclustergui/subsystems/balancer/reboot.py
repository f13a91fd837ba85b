"""Checks on the nodes before a reboot, and the conditions that rolling maintenance waits for afterwards."""

import posixpath
import re
from collections.abc import Iterator
from functools import partial

from nasclustergui.core.command import Result
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm
from nasclustergui.core.job import Job
from nasclustergui.machines.daemons.read import read_daemons
from nasclustergui.machines.volatile_directories import directories_lost_at_boot
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.balancer import commands, nonlocal_bind, vrrp_nodes
from nasclustergui.subsystems.balancer.health import is_down_anywhere, nodes_holding_vip
from nasclustergui.subsystems.balancer.impact import impact, last_server_effects, serving_by_host
from nasclustergui.subsystems.balancer.listeners import binds_cover_vip
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import BalancerState, HaproxyNode, ServerStatus, VirtualIp
from nasclustergui.subsystems.balancer.plans import plan_copy_config
from nasclustergui.subsystems.balancer.proxies import parse_balancers
from nasclustergui.subsystems.balancer.redirects import takeover_effects
from nasclustergui.subsystems.balancer.runtime_states import lost_state_effects
from nasclustergui.subsystems.balancer.vrrp_agreement import packet_dropping_keyword, peer_config_mismatches
from nasclustergui.subsystems.balancer.vrrp_source import prepend_config_id_marker

MAX_PROBES = 5  # servers without a health check that are probed per load balancer
_SOCKET_PATH = re.compile(r"^\s*(?:stats\s+socket|bind)\s+(?:unix@)?(/[^\s,]+)", re.MULTILINE)
_CHROOT = re.compile(r"^\s*chroot\s+(/\S+)", re.MULTILINE)


def check_daemon_stop(
    manager: BalancerManager, cluster: Cluster, node: str, stop: DaemonStop, job: Job
) -> Iterator[FailureEffect]:
    if stop.promises_takeover and stop.port:
        yield from last_server_effects(manager.read_for_plan(job), node, stop.port)


def check_reboot(
    state: BalancerState, manager: BalancerManager, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Yield what only fresh queries reveal: whether the other nodes can take over, and these would start again."""
    scenario = FailureScenario(nodes)
    already_reported = {effect.title for effect in impact(state, scenario)}
    fresh = manager.read_hosts(job, refresh_vrrp=True)
    yield from (
        effect
        for effect in impact(fresh, scenario)
        if effect.harm >= Harm.UNKNOWN and effect.title not in already_reported
    )
    yield from _unchecked_servers(fresh, cluster, nodes, job)
    yield from _missing_frontends(fresh, nodes)
    yield from _dropping_successors(fresh, nodes)
    for host in fresh.responding_hosts:
        if host.node in nodes:
            yield from lost_state_effects(fresh, host)
            yield from _haproxy_at_boot(fresh, host, cluster, job)
            yield from _directories_at_boot(host, cluster, job)
            yield from _binds_at_boot(fresh, host, cluster, job)
            yield from _keepalived_at_boot(fresh, host.node, cluster, job)
    yield from _redirecting_successors(fresh, cluster, nodes, job)


def _successor(vip: VirtualIp, nodes: frozenset[str]) -> str:
    """Return the node that would take over the virtual IP from these, or "" if none has to or can."""
    successor = vip.successor(without=nodes)
    if successor is None or not nodes.issuperset(nodes_holding_vip(vip)):
        return ""
    return successor.node


def _dropping_successors(state: BalancerState, nodes: frozenset[str]) -> Iterator[FailureEffect]:
    """If the holder has the same setting, its probes show whether it matters, such as for a router."""
    for vip in state.virtual_ips:
        successor = _successor(vip, nodes)
        keyword, *of_holders = (
            packet_dropping_keyword(state.keepalived_configs.get(node, b""), vip)
            for node in (successor, *nodes_holding_vip(vip))
        )
        if keyword and not any(of_holders):
            title = _("{node} would take over virtual IP {ip}, but drop its packets")
            yield FailureEffect(
                Harm.OUTAGE,
                title.format(node=successor, ip=summarize_names(vip.ips)),
                _("Its keepalived.conf has “{keyword}”.").format(keyword=keyword),
                _("Use the same settings on all nodes, then reload keepalived."),
            )


def _redirecting_successors(
    state: BalancerState, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    takeovers = [(vip, host) for vip in state.virtual_ips if (host := state.host(_successor(vip, nodes)))]
    redirects = cluster.read_port_redirects(job) if takeovers else ()
    for vip, successor in takeovers:
        yield from takeover_effects(state, vip, successor, redirects)


def _missing_frontends(state: BalancerState, nodes: frozenset[str]) -> Iterator[FailureEffect]:
    """Check that the node that would take over a virtual IP has all its frontends open."""
    open_on = {host.node: host.open_frontends for host in state.hosts if host.running}
    for vip in state.virtual_ips:
        successor = _successor(vip, nodes)
        if successor not in open_on:
            continue
        served = {name for holder in nodes_holding_vip(vip) for name in open_on.get(holder, ())}
        missing = [
            frontend.name
            for frontend in state.frontends
            if frontend.name in served.difference(open_on[successor]) and binds_cover_vip(frontend.binds, vip)
        ]
        if missing:
            title = _("{node} would take over virtual IP {ip}, but does not serve {frontends}")
            yield FailureEffect(
                Harm.OUTAGE,
                title.format(node=successor, ip=summarize_names(vip.ips), frontends=summarize_names(missing)),
                _("Clients that use this virtual IP would get no response."),
                _("Enable these frontends there, or give all HAProxy nodes the same configuration."),
            )


def _unchecked_servers(
    state: BalancerState, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Probe the remaining servers if none of them has a health check, since nothing else shows that they are alive."""
    for balancer in state.balancers:
        if not any(server.node in nodes for server in balancer.serving_servers):
            continue
        servers_by_host = serving_by_host(state, balancer)
        host = next((host for host in servers_by_host if host not in nodes), "")
        remaining = [server for server in servers_by_host.get(host, ()) if server.node not in nodes]
        if not remaining or any(server.status_on(host) is not ServerStatus.UNCHECKED for server in remaining):
            continue
        addresses = [server.resolved_address for server in remaining[:MAX_PROBES]]
        if not all(address.rpartition(":")[2].strip("0").isdecimal() for address in addresses):
            continue  # a socket, or a server that uses the client's port
        if not cluster.nodes[host].run(commands.probe_servers(*addresses), job).stdout.strip():
            title = _("{balancer} would lose its last server").format(balancer=balancer.name)
            text = _("The other servers have no health check and do not accept connections: {addresses}.").format(
                addresses=summarize_names(addresses)
            )
            yield FailureEffect(Harm.OUTAGE, title, text, _("Start the service on another backend server first."))


def _haproxy_at_boot(state: BalancerState, host: HaproxyNode, cluster: Cluster, job: Job) -> Iterator[FailureEffect]:
    if not host.running:
        return
    result = cluster.nodes[host.node].run(commands.check_boot_config(), job)
    if result.status == commands.EXIT_INVALID_CONFIG:
        title = _("HAProxy would not start on {node} after the reboot").format(node=host.node)
        text = _("The configuration on disk is invalid: {reason}").format(reason=commands.first_alert(result.stderr))
        yield _bad_configuration(state, host, cluster, title, text=text)
    elif result.status == commands.EXIT_OTHER_FILES:
        title = _("HAProxy would start with a different configuration on {node}").format(node=host.node)
        text = _("The systemd unit specifies {files}, but HAProxy is running with {running}.")
        text = text.format(files=result.stderr.strip(), running=summarize_names(host.config_files))
        yield FailureEffect(Harm.OUTAGE, title, text, _("First correct the unit, or restart HAProxy and check it."))
    elif result.status:
        yield _unknown_effect("HAProxy", host.node, result)
    elif host.needs_reload:
        on_disk = {balancer.name for balancer in parse_balancers(host.raw_config)}
        running = (
            candidate
            for candidate in state.balancers
            if any(server.is_serving_on(host.node) for server in candidate.servers)
        )
        if missing := [balancer.name for balancer in running if balancer.name not in on_disk]:
            title = _("HAProxy would start without {names} on {node}").format(
                names=summarize_names(missing), node=host.node
            )
            yield _bad_configuration(
                state, host, cluster, title, text=_("The file was changed, but HAProxy was not reloaded.")
            )


def _bad_configuration(
    state: BalancerState, host: HaproxyNode, cluster: Cluster, title: str, text: str
) -> FailureEffect:
    """Return the effect of a bad configuration.

    The remedy, if available, is the configuration that another node runs.
    """
    healthy = (
        other.node
        for other in state.configurable_hosts
        if other.running and not other.needs_reload and other.raw_config != host.raw_config
    )
    source = next(healthy, "")
    if not source:
        return FailureEffect(Harm.OUTAGE, title, text, _("Correct the configuration first."))
    advice = _("Correct the configuration, or run: nasclustergui balancer drift --from {node}").format(node=source)
    return FailureEffect(
        Harm.OUTAGE,
        title,
        text,
        advice,
        remedy_plan_factory=partial(plan_copy_config, state, source, cluster.profile.name),
    )


def _directories_at_boot(host: HaproxyNode, cluster: Cluster, job: Job) -> Iterator[FailureEffect]:
    """HAProxy does not create the directories of its sockets, and `haproxy -c` does not check them."""
    text = host.raw_config.decode("utf-8", "replace")
    directories = sorted({*map(posixpath.dirname, _SOCKET_PATH.findall(text)), *_CHROOT.findall(text)})
    if not host.running or not directories:
        return
    node = cluster.nodes[host.node]
    units = {daemon.unit for daemon in read_daemons(node, job).daemons_of("haproxy") if not daemon.in_container}
    for unit in sorted(units - {""}):
        for directory in directories_lost_at_boot(node, unit, directories, job):
            yield FailureEffect(
                Harm.OUTAGE,
                _("HAProxy would not start on {node} after the reboot").format(node=host.node),
                _("It needs {directory}, which exists only in memory and is not created at boot.").format(
                    directory=directory
                ),
                _("Create it with a file in /etc/tmpfiles.d, or with RuntimeDirectory in the unit."),
            )


def _binds_at_boot(state: BalancerState, host: HaproxyNode, cluster: Cluster, job: Job) -> Iterator[FailureEffect]:
    """Check that HAProxy can bind its virtual IPs at boot, when the node does not hold them."""
    ips = nonlocal_bind.bound_virtual_ips(state, host) if host.running else []
    for setting, ip in {nonlocal_bind.sysctl_name_for(ip): ip for ip in ips}.items():
        if cluster.nodes[host.node].run(nonlocal_bind.boot_setting_check_command(setting), job).status:
            yield FailureEffect(
                Harm.OUTAGE,
                _("HAProxy would not start on {node} after the reboot").format(node=host.node),
                _("HAProxy binds {ip}, but ip_nonlocal_bind is not set at boot.").format(ip=ip),
                _("Set ip_nonlocal_bind in /etc/sysctl.d first."),
                remedy_plan_factory=partial(nonlocal_bind.plan_set_at_boot, host.node, setting, cluster.profile.name),
            )


def _keepalived_at_boot(state: BalancerState, node: str, cluster: Cluster, job: Job) -> Iterator[FailureEffect]:
    running = [vip for vip in state.virtual_ips if any(router.node == node and router.state for router in vip.routers)]
    if not running:
        return
    result = cluster.nodes[node].run(vrrp_nodes.boot_config_check_command(), job)
    advice = _("Correct the configuration first.")
    if result.status == commands.EXIT_INVALID_CONFIG:
        title = _("keepalived would not start properly on {node} after the reboot").format(node=node)
        text = _("The configuration on disk is invalid: {reason}").format(
            reason=result.stderr.strip().partition("\n")[0]
        )
        yield FailureEffect(Harm.OUTAGE, title, text, advice)
    elif result.status:
        yield _unknown_effect("keepalived", node, result)
    else:
        at_boot = {
            (ip, instance.router_id)
            for instance in vrrp_nodes.parse_boot_virtual_ips(result.stdout)
            for ip in instance.ips
        }
        if missing := [ip for vip in running for ip in vip.ips if (ip, vip.router_id) not in at_boot]:
            title = _("{node} would not be a standby for {ip} after the reboot").format(
                node=node, ip=summarize_names(missing)
            )
            yield FailureEffect(
                Harm.OUTAGE, title, _("keepalived's configuration on disk differs from the running one."), advice
            )
        config_id, _newline, written = result.stdout.partition("\n")
        on_disk = prepend_config_id_marker(written.encode("utf-8", "surrogateescape"), config_id)
        for vip in running:
            yield from _dual_master_effects(state, vip, node, on_disk)


def _dual_master_effects(state: BalancerState, vip: VirtualIp, node: str, on_disk: bytes) -> Iterator[FailureEffect]:
    for other, keywords in peer_config_mismatches(state, vip, node, on_disk):
        title = _("{node} and {other} could both claim {ip} after the reboot")
        text = _("Their keepalived files differ in: {keywords}.").format(keywords=", ".join(keywords))
        advice = _("Use the same settings on all nodes, then reload keepalived.")
        yield FailureEffect(
            Harm.OUTAGE, title.format(node=node, other=other, ip=summarize_names(vip.ips)), text, advice
        )


def _unknown_effect(service: str, node: str, result: Result) -> FailureEffect:
    title = _("It is unknown whether {service} would start on {node}").format(service=service, node=node)
    return FailureEffect(Harm.UNKNOWN, title, commands.first_alert(result.stderr))


def pending_recovery(
    before: BalancerState | None, state: BalancerState, manager: BalancerManager, cluster: Cluster, node: str, job: Job
) -> Iterator[str]:
    """Yield what has not come back on the node yet. Anything that was failing before the reboot is left out."""
    if state.host(node) is not None:
        state = manager.read_hosts(job, refresh_vrrp=True)
        if (before is None or before.haproxy_runs_on(node)) and not state.haproxy_runs_on(node):
            yield "HAProxy"
        for ip in sorted(
            _available_vips(before or state, node, configured=before is None) - _available_vips(state, node)
        ):
            yield _("virtual IP {ip}").format(ip=ip)
    not_expected = _down_servers(before, node) | _servers_out_of_service(before) if before else set()
    for name in sorted(_down_servers(state, node) - not_expected):
        yield _("server {name}").format(name=name)


def _available_vips(state: BalancerState, node: str, *, configured: bool = False) -> set[str]:
    """Return the virtual IPs that the node holds or could take over; with `configured`, all that it is
    configured for.
    """
    return {
        ", ".join(vip.ips)
        for vip in state.virtual_ips
        for router in vip.routers
        if router.node == node and (configured or router.holds_address or node in vip.standby_nodes)
    }


def _servers_out_of_service(state: BalancerState) -> set[str]:
    return {
        f"{balancer.name}/{server.name}"
        for balancer in state.balancers
        for server in balancer.servers
        if server.is_taken_out  # Once a server in NOLB is DOWN, a 404 does not bring it back.
    }


def _down_servers(state: BalancerState, node: str) -> set[str]:
    """Return the servers on the node that fail the health check of at least one HAProxy node."""
    return {
        f"{balancer.name}/{server.name}"
        for balancer in state.balancers
        for server in balancer.servers
        if server.node == node and is_down_anywhere(server)
    }
