"""Restore a rebuilt node as an HAProxy node, a VRRP router and a server. See docs/design/rebuild.md."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.ports import PortRule
from nasclustergui.machines.config_copy import ConfigFile, copy_steps, read_config_files, read_differing_files
from nasclustergui.machines.service_catalog import HAPROXY, KEEPALIVED, ServiceNodes
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.rebuild import RebuildStage, RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystems.balancer import nonlocal_bind, plans, postconditions, rebuild_config
from nasclustergui.subsystems.balancer.checks import ADMIN_STATES
from nasclustergui.subsystems.balancer.document import HaproxyConfig
from nasclustergui.subsystems.balancer.following.plans import copy_followers_steps
from nasclustergui.subsystems.balancer.listeners import parse_listener
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import AdminState, BalancerState, HaproxyNode, ServerStatus, VirtualIp
from nasclustergui.subsystems.balancer.proxies import parse_balancers
from nasclustergui.subsystems.balancer.vrrp_nodes import WriteMode
from nasclustergui.subsystems.balancer.vrrp_plans import write_config_step

_HAPROXY_PATHS = ("/etc/haproxy", "/etc/default/haproxy", "/etc/systemd/system/haproxy.service.d")


def read_rebuild_steps(cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    balancers = cluster.profile.balancers
    names = [name for name in balancers if name in target.survivor_names]
    manager = BalancerManager(cluster)
    survivors = manager.read_nodes(names, job, refresh_vrrp=True)
    parts = [server_steps(survivors, target), _server_ports(survivors, target)]
    if target.former.name in balancers:
        state = manager.read_nodes([*names, target.machine.name], job, refresh_vrrp=True)
        parts += _read_balancer_node(cluster.nodes, state, survivors, target, job)
    return RebuildSteps.combine(RebuildStage.FRONTEND, parts)


def _left_out(title: str, *advice: str) -> RebuildSteps:
    return RebuildSteps(left_out=(rebuild_obstacle("balancer", title, *advice),))


def _read_balancer_node(
    nodes: Nodes, state: BalancerState, survivors: BalancerState, target: RebuildTarget, job: Job
) -> Iterator[RebuildSteps]:
    machine = state.hosts[-1]
    source = min(survivors.configurable_hosts, key=lambda host: (not host.running, host.needs_reload), default=None)
    if source is None:
        if not machine.open_frontends:
            title = _("The load balancers of {node} are not restored.").format(node=target.former.name)
            yield _left_out(title, _("No other HAProxy node responds. Create them again."))
        return
    own_names = {balancer.name for balancer in parse_balancers(machine.raw_config)}
    if target.is_replacement and own_names - {balancer.name for balancer in survivors.balancers}:
        raise InvalidInput(_("{node} already has other load balancers.").format(node=machine.node))
    if not machine.running or machine.needs_reload or (source.open_frontends and not machine.open_frontends):
        yield _frontend_ports(state)
        yield _read_haproxy(nodes, state, source, target, job)
        yield RebuildSteps(steps=tuple(_server_state_steps(survivors, source, target)))
    if followers := tuple(copy_followers_steps(source, machine)):
        yield RebuildSteps(packages=("python3",), steps=followers)
    try:
        yield _read_keepalived(nodes, state, target, job)
    except InvalidInput as error:
        title = _("The virtual IPs of {node} are not restored.").format(node=target.former.name)
        yield _left_out(title, str(error), _("Configure them on {node} by hand.").format(node=machine.node))


# ---- The node as a server


def server_steps(survivors: BalancerState, target: RebuildTarget) -> RebuildSteps:
    """Give each surviving HAProxy the machine in place of the former node. Raises PartiallyCreated."""
    title = _change_title(target)
    steps: list[Step] = []
    for host in survivors.configurable_hosts:
        config = rebuild_config.with_machine_as_server(host.raw_config, target)
        if config != host.raw_config:
            steps += plans.config_steps(replace(survivors, hosts=(host,)), config, title)
        if config != host.raw_config or (host.pending_config and host.pending_config.title == title):
            steps.append(plans.confirm_step(_("Confirm the configuration"), host.node, config))
    unavailable = [
        balancer.name
        for balancer in survivors.balancers
        if any(_machine_ports(server.address, target) and not server.is_serving for server in balancer.servers)
    ]
    summary = _("{node} is a server of {names}").format(node=target.machine.name, names=", ".join(unavailable))
    note = Consequence(Severity.WARN, summary, _("Your own applications are not restored. Install them again."))
    return RebuildSteps(steps=tuple(steps), consequences=(note,) if unavailable else ())


def _change_title(target: RebuildTarget) -> str:
    """Return the name of the pending configuration. It is untranslated, so that any later run recognises it."""
    return f"node replace {target.former.name} {target.machine.name}"


def _machine_ports(address: str, target: RebuildTarget) -> Sequence[int]:
    server = parse_listener(address)
    if server and (target.former.is_known_as(server.host) or target.machine.is_known_as(server.host)):
        return server.ports
    return ()


def _server_ports(survivors: BalancerState, target: RebuildTarget) -> RebuildSteps:
    """Open the ports of the machine's servers to the HAProxy nodes, and those of the others to a new HAProxy node."""
    addresses = [server.address for balancer in survivors.balancers for server in balancer.servers]
    ports = sorted({port for address in addresses for port in _machine_ports(address, target)})
    if not ports:
        return RebuildSteps()
    service = replace(HAPROXY, peer_ports=tuple(map(PortRule, ports)))
    hosts = [server.host for server in map(parse_listener, addresses) if server]
    others = (node.name for node in target.survivors if survivors.host(node.name) or any(map(node.is_known_as, hosts)))
    return RebuildSteps(services=(ServiceNodes(service, (target.machine.name, *others)),))


# ---- HAProxy


def _frontend_ports(state: BalancerState) -> RebuildSteps:
    """Return one service for each port, because the survivors may open only some of them to all clients."""
    listeners = filter(None, (parse_listener(bind) for balancer in state.balancers for bind in balancer.binds))
    nodes = tuple(host.node for host in state.hosts)
    services = []
    for ports in dict.fromkeys(listener.ports for listener in listeners if listener.ports):
        rule = PortRule(ports[0], last=ports[-1] if len(ports) > 1 else 0)
        services.append(
            ServiceNodes(replace(HAPROXY, title=f"HAProxy ({rule.first}/tcp)", client_ports=(rule,)), nodes)
        )
    return RebuildSteps(services=tuple(services))


def _read_haproxy(
    nodes: Nodes, state: BalancerState, source: HaproxyNode, target: RebuildTarget, job: Job
) -> RebuildSteps:
    machine = target.machine.name
    if source.pending_config and source.pending_config.title != _change_title(target):
        text = _("Another configuration is still pending confirmation.")
        raise InvalidInput(text, hint=_("Confirm it or roll it back first."))
    counterparts = rebuild_config.counterparts_of(state, source.node, machine)

    def adapt(raw: bytes) -> bytes:
        return rebuild_config.with_own_binds(rebuild_config.with_machine_as_server(raw, target), counterparts)

    files = {
        path: replace(file, text=adapt(file.content).decode("utf-8", "surrogateescape"))
        if path in source.config_files
        else file
        for path, file in _read_haproxy_files(nodes[source.node], source, job).items()
    }
    steps = list(copy_steps(machine, read_differing_files(nodes[machine], files, job), source=source.node))
    for setting in sorted(set(map(nonlocal_bind.sysctl_name_for, nonlocal_bind.bound_virtual_ips(state, source)))):
        steps += nonlocal_bind.enable_steps(machine, setting)
    start = unit_step(
        machine, _("Start and enable {unit}").format(unit="haproxy"), UnitVerb.ENABLE_AND_RESTART, "haproxy"
    )
    steps.append(start.with_postconditions(postconditions.runs_configuration(machine, adapt(source.raw_config))))
    title = _("{node} gets the HAProxy configuration and certificates of {source}")
    text = _("Programs that renew certificates, and virtual IPs that only the lost system had, are not restored.")
    note = Consequence(Severity.INFO, title.format(node=machine, source=source.node), text)
    return RebuildSteps(packages=HAPROXY.packages, steps=tuple(steps), consequences=(note,))


def _read_haproxy_files(node: Node, host: HaproxyNode, job: Job) -> dict[str, ConfigFile]:
    list_paths = {line.word_after("crt-list") for line in HaproxyConfig(host.raw_config).active_lines}
    lists = [file.content for file in read_config_files(node, list_paths, job).values()]
    referenced = rebuild_config.referenced_files(host.raw_config, lists)
    return read_config_files(node, (*_HAPROXY_PATHS, *host.config_files, *referenced), job)


def _server_state_steps(survivors: BalancerState, source: HaproxyNode, target: RebuildTarget) -> Iterator[Step]:
    """Keep clients away from the servers that are drained or in maintenance, which no file records."""
    if source.lacks_admin_socket:
        return
    started = replace(survivors, hosts=(replace(source, node=target.machine.name),))
    for admin_state in (AdminState.DRAIN, AdminState.MAINT):
        servers = [
            (balancer, replace(server, status=ServerStatus.UP))
            for balancer in survivors.balancers
            for server in balancer.servers
            if ADMIN_STATES.get(server.status) is admin_state
            and not (server.is_discovered or server.is_unresolved)
            and not (target.is_replacement and server.name == target.former.name)
        ]
        title = _("Copy the server states of {node}").format(node=source.node)
        yield from plans.server_steps(started, servers, admin_state, title)


# ---- keepalived


def _read_keepalived(nodes: Nodes, state: BalancerState, target: RebuildTarget, job: Job) -> RebuildSteps:
    """Raises InvalidInput if the configuration cannot be derived."""
    for reason in state.vrrp_errors.values():
        raise InvalidInput(reason)
    machine = target.machine.name
    vips = list(rebuild_config.former_virtual_ips(state, target))
    peers = {router.node: vip for vip in vips for router in vip.routers if router.node != machine}
    steps = []
    for node, vip in peers.items():
        old = state.keepalived_configs[node]
        if (new := rebuild_config.with_new_addresses(old, target)) != old:
            steps.append(write_config_step(node, new=new, old=old, mode=WriteMode.UPDATE, address=vip.addresses[0]))
    own_routers = [router for vip in state.virtual_ips for router in vip.routers if router.node == machine]
    if not vips or any(router.state for router in own_routers):
        return RebuildSteps(steps=tuple(steps))
    old = state.keepalived_configs[machine]
    new = old if own_routers else rebuild_config.keepalived_config(state, vips, target)
    source = vips[0].routers[0].node
    scripts = read_config_files(nodes[source], rebuild_config.keepalived_scripts(new), job)
    steps += copy_steps(machine, read_differing_files(nodes[machine], scripts, job), source=source)
    mode = WriteMode.STAND_BY if _has_healthy_holder(vips[0]) and not own_routers else WriteMode.UPDATE
    write = write_config_step(machine, new=new, old=old, mode=mode, address=vips[0].addresses[0])
    steps.append(
        write.with_postconditions(*(postconditions.address_is_held(vip.ips, (*peers, machine)) for vip in vips))
    )
    addresses = ", ".join(ip for vip in vips for ip in vip.ips)
    title = _("{node} gets the lowest priority for {addresses}").format(node=machine, addresses=addresses)
    note = Consequence(Severity.INFO, title, _("Move a virtual IP to it if it should be the preferred node."))
    return RebuildSteps(
        packages=KEEPALIVED.packages,
        services=(ServiceNodes(KEEPALIVED, (machine, *peers)),),
        steps=tuple(steps),
        consequences=() if own_routers else (note,),
    )


def _has_healthy_holder(vip: VirtualIp) -> bool:
    return any(router.holds_address and router.priority >= router.base_priority for router in vip.routers)
