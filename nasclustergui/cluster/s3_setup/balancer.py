"""The virtual IP and the load balancer in front of the gateways. No I/O.

HAProxy passes TLS through, so that only the gateways need the certificate and its key.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.add_service.plans import plan_add_service
from nasclustergui.cluster.s3_setup.model import S3Facts, S3SetupSpec
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.resources import resource_text
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.balancer import edits, nonlocal_bind, plans, postconditions
from nasclustergui.subsystems.balancer.listeners import canonical_ip, configured_listeners, host_part
from nasclustergui.subsystems.balancer.model import BalancerState, ServerStatus, VirtualIp
from nasclustergui.subsystems.balancer.presets import free_router_id
from nasclustergui.subsystems.balancer.proxies import parse_balancers
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec, VirtualIpSpec
from nasclustergui.subsystems.balancer.vrrp_plans import plan_set_vip, read_vip_spec
from nasclustergui.subsystems.ceph.gateways.daemons import managed_gateways, new_gateway
from nasclustergui.subsystems.ceph.gateways.model import GATEWAY_GROUP, Gateway, S3Settings

NAME = "ceph-s3"  # Of the load balancer, and of a virtual IP that the setup creates
_CHANGE_TITLE = "ceph s3 setup"  # Untranslated, so that any later run recognises its pending configuration
_BALANCER = BalancerSpec(
    NAME,
    mode="tcp",
    balance="leastconn",
    check="/",
    expect="200",
    timeouts=(("connect", "2s"), ("check", "5s"), ("client", "10m"), ("server", "10m")),
    redispatch=True,
)
# Closing the connections to a hung gateway makes its clients try again at once.
_SERVER_DEFAULTS = "default-server check-ssl verify none downinter 1s on-marked-down shutdown-sessions"


def expected_state(facts: S3Facts, gateway_nodes: Sequence[str]) -> BalancerState:
    """Return the state of the HAProxy nodes. If the cluster has none, the gateways' nodes become them."""
    state = facts.balancer
    if facts.profile.balancers:
        return state
    hosts = [host for host in state.hosts if host.node in gateway_nodes]
    for host in hosts:
        has_virtual_ip = any(router.node == host.node for vip in state.virtual_ips for router in vip.routers)
        if has_virtual_ip or configured_listeners(host.raw_config):
            text = _("{node} has load balancers or virtual IPs that the profile does not list.").format(node=host.node)
            raise InvalidInput(text, field="nodes", hint=_("Add them with “Discover services…” first."))
    # The package's own file is unknown until it is installed. The plan is then built again.
    config = next((host.raw_config for host in hosts if host.version), resource_text("setup", "haproxy.cfg").encode())
    installed = (host if host.version else replace(host, version="new", raw_config=config) for host in hosts)
    return replace(state, hosts=tuple(replace(host, running=True) for host in installed), virtual_ips=())


def plan_installation(facts: S3Facts, state: BalancerState, settings: S3Settings) -> Plan | None:
    """Plan what the HAProxy nodes still need for a new virtual IP, or return None."""
    if _find_virtual_ip(state, settings.address):
        return None
    nodes = tuple(host.node for host in state.responding_hosts)
    try:
        return plan_add_service(replace(facts.keepalived, selected_names=nodes))
    except AlreadyInEffect:
        return None


def virtual_ip_steps(state: BalancerState, spec: S3SetupSpec, settings: S3Settings) -> LifecycleSteps:
    """Create the virtual IP, or finish its creation. Any other existing one is used as it is."""
    nodes = tuple(host.node for host in state.configurable_hosts)
    existing = _find_virtual_ip(state, settings.address)
    if existing is None:
        taken = {vip.name for vip in state.virtual_ips}
        name = next(name for name in (NAME, *(f"{NAME}-{n}" for n in range(2, 257))) if name not in taken)
        desired = VirtualIpSpec(name, spec.virtual_ip, free_router_id(state), nodes)
    elif existing.name == NAME and state.balancer(NAME) is None and len(existing.routers) < len(nodes):
        current = read_vip_spec(state, NAME)
        desired = replace(current, nodes=tuple(dict.fromkeys((*current.nodes, *nodes))))
    else:
        return LifecycleSteps(tuple(_nonlocal_bind_steps(state, settings)))
    plan = plan_set_vip(state, desired, cluster="")
    return LifecycleSteps(plan.steps, _warnings(plan))


def balancer_steps(
    facts: S3Facts, state: BalancerState, settings: S3Settings, gateways: Sequence[Gateway]
) -> LifecycleSteps:
    """Create the load balancer, or bring its address and servers up to date."""
    if facts.settings is None and state.balancer(NAME):
        text = _("A load balancer “{name}” already exists.").format(name=NAME)
        raise NameTaken(text, hint=_("Delete it on the Load balancer page first."))
    machines = facts.machines
    addresses = {
        server_name(gateway): machines[gateway.node].address for gateway in gateways if gateway.node in machines
    }
    if not _find_virtual_ip(state, settings.address):
        state = replace(state, virtual_ips=(*state.virtual_ips, VirtualIp(NAME, (settings.address,), router_id=0)))

    def edit(config: bytes) -> bytes:
        return _with_balancer(settings, addresses, _without_removed_gateways(facts, gateways, config))

    return _config_steps(state, edit)


def server_removal_steps(facts: S3Facts, remaining: Sequence[Gateway]) -> LifecycleSteps:
    return _config_steps(facts.balancer, partial(_without_removed_gateways, facts, remaining))


def balancer_deletion_steps(state: BalancerState) -> LifecycleSteps:
    return _config_steps(state, lambda config: edits.delete(config, NAME) if _read_spec(config) else config)


def server_name(gateway: Gateway) -> str:
    return gateway.name.removeprefix(f"{GATEWAY_GROUP}.")


def is_taken_out(state: BalancerState, gateway: Gateway) -> bool:
    """Return whether any HAProxy node has been told to send the gateway no clients."""
    balancer = state.balancer(NAME)
    return balancer is not None and any(
        server.all_statuses & {ServerStatus.DRAIN, ServerStatus.MAINT} or server.weight == 0 or server.zero_weight_hosts
        for server in balancer.servers
        if server.name == server_name(gateway)
    )


def servers_are_up(state: BalancerState, gateways: Sequence[Gateway]) -> list[Postcondition]:
    servers = [f"{NAME}/{server_name(gateway)}" for gateway in gateways]
    return [postconditions.servers_pass_checks(host.node, servers) for host in state.configurable_hosts if host.running]


def _find_virtual_ip(state: BalancerState, address: str) -> VirtualIp | None:
    return next((vip for vip in state.virtual_ips if address in map(canonical_ip, vip.ips)), None)


def _nonlocal_bind_steps(state: BalancerState, settings: S3Settings) -> Iterator[Step]:
    """Let the standby nodes bind a virtual IP that someone else has set up, unless they already do."""
    for host in state.configurable_hosts:
        if settings.address not in nonlocal_bind.bound_virtual_ips(state, host):
            yield from nonlocal_bind.enable_steps(host.node, nonlocal_bind.sysctl_name_for(settings.address))


def _read_spec(config: bytes) -> BalancerSpec | None:
    return edits.read_spec(config, NAME) if any(item.name == NAME for item in parse_balancers(config)) else None


def _without_removed_gateways(facts: S3Facts, remaining: Sequence[Gateway], config: bytes) -> bytes:
    """Also catch up on removals that an HAProxy node has missed. Servers with other names are the user's."""
    possible = (*managed_gateways(facts.ceph), *(new_gateway(node.name) for node in facts.profile.nodes))
    removed = set(map(server_name, possible)) - set(map(server_name, remaining))
    current = _read_spec(config)
    for server in current.servers if current else ():
        if server.name in removed:
            config = edits.remove_server(config, NAME, server.name)
    return config


def _with_balancer(settings: S3Settings, addresses: dict[str, str], config: bytes) -> bytes:
    """Keep what the user has changed, such as weights, timeouts and further addresses."""
    bind = join_host_port(settings.address, settings.port)
    current = _read_spec(config)
    servers = {server.name: server for server in current.servers} if current else {}
    names = {name.removeprefix(f"{GATEWAY_GROUP}.") for name in settings.gateways}
    for name in sorted(names & servers.keys()):
        host = host_part(servers[name].address)
        servers[name] = replace(servers[name], address=join_host_port(host, settings.gateway_port))
    for name, host in addresses.items():
        servers.setdefault(name, ServerSpec(name, join_host_port(host, settings.gateway_port)))
    if current is None:
        spec = replace(_BALANCER, binds=(bind,), servers=tuple(servers.values()))
        return edits.create(config, spec, extra_directives=(_SERVER_DEFAULTS,))
    binds = current.binds if bind in current.binds else (bind,)
    return edits.change(config, NAME, replace(current, binds=binds, servers=tuple(servers.values())))


def _config_steps(state: BalancerState, edit: Callable[[bytes], bytes]) -> LifecycleSteps:
    """Deploy and confirm the edited configuration. What an interrupted run left pending is confirmed first."""
    title = _("Confirm the configuration")
    pending = [host for host in state.hosts if host.pending_config and host.pending_config.title == _CHANGE_TITLE]
    steps = [plans.confirm_step(title, host.node, host.raw_config) for host in pending]
    hosts = tuple(replace(host, pending_config=None) if host in pending else host for host in state.hosts)
    state = replace(state, hosts=hosts)
    edited = {host.node: edit(host.raw_config) for host in state.configurable_hosts}
    if edited and all(edited[host.node] == host.raw_config for host in state.configurable_hosts):
        return LifecycleSteps(tuple(steps))
    results = tuple(replace(host, raw_config=edited.get(host.node, b"")) for host in hosts)
    config = plans.require_common_config(replace(state, hosts=results))
    plan = plans.plan_deploy_config(state, config, _CHANGE_TITLE, "")
    steps += plan.steps
    steps += (plans.confirm_step(title, step.node, config) for step in plan.steps if step.file_change)
    return LifecycleSteps(tuple(steps), _warnings(plan))


def _warnings(plan: Plan) -> tuple[Consequence, ...]:
    return tuple(item for item in plan.consequences if item.severity >= Severity.WARN)
