"""Steps that put the web UI and API load balancers behind a virtual IP on the managers."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.cluster.setup.model import SetupFacts, SetupMachineFacts, SetupPart
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.core.plan import SHOW_STDIN, Consequence, Step
from nasclustergui.core.postcondition import unit_is_enabled
from nasclustergui.core.resources import load_script, resource_text
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.balancer import edits, plans, postconditions
from nasclustergui.subsystems.balancer.model import DRIVER, BalancerState
from nasclustergui.subsystems.balancer.presets import PRESETS, free_router_id
from nasclustergui.subsystems.balancer.proxies import parse_balancers
from nasclustergui.subsystems.balancer.specs import ServerSpec, VirtualIpSpec
from nasclustergui.subsystems.balancer.vrrp_plans import plan_set_vip, read_vip_spec, strip_prefix_length

FRONTEND_PORT = 80
BACKEND_PORT, _WEB_UI = PRESETS["web"]
_API = PRESETS["api"][1]
VIRTUAL_IP_NAME = "cluster"
_WRITE_FIRST_CONFIG = with_replace_file(load_script("setup", "first_haproxy_config.sh"))


def balancer_steps(facts: SetupFacts) -> LifecycleSteps:
    """Set up the virtual IP and HAProxy on new managers, and add all new nodes as servers."""
    state = facts.balancer
    if state is None:
        return LifecycleSteps()
    pending = facts.machines_needing(SetupPart.VIRTUAL_IP)
    new_hosts = [machine.name for machine in pending if state.host(machine.name)]
    address = facts.description.services.virtual_ip
    bind = join_host_port(strip_prefix_length(address), FRONTEND_PORT)
    steps = (*_virtual_ip_steps(state, address, new_hosts), *_config_steps(state, bind, pending, new_hosts))
    title = _("The load balancers at {address} expect your web UI and API on port {port} of each node")
    text = _(
        "The setup does not install your web UI or API. "
        "A backend server is reported as down until it responds at /health."
    )
    note = Consequence(Severity.WARN, title.format(address=bind, port=BACKEND_PORT), text)
    return LifecycleSteps(steps, (note,))


def _virtual_ip_steps(state: BalancerState, address: str, nodes: Sequence[str]) -> tuple[Step, ...]:
    existing = next((vip for vip in state.virtual_ips if strip_prefix_length(address) in vip.ips), None)
    if existing is None:
        existing = next((vip for vip in state.virtual_ips if vip.name == VIRTUAL_IP_NAME), None)
    if existing is None:
        spec = VirtualIpSpec(VIRTUAL_IP_NAME, address, free_router_id(state), nodes=())
    else:
        spec = read_vip_spec(state, existing.name)
    missing = [node for node in nodes if node not in spec.nodes]
    if not missing:
        return ()
    return plan_set_vip(state, replace(spec, nodes=(*spec.nodes, *missing)), cluster="").steps


def _config_steps(
    state: BalancerState, bind: str, servers: Sequence[SetupMachineFacts], new_hosts: Sequence[str]
) -> Iterator[Step]:
    title = _("Add the new nodes to the load balancers")
    confirm_title = _("Confirm the configuration")
    blank = [host.node for host in state.hosts if host.node in new_hosts and not parse_balancers(host.raw_config)]
    configured = [host for host in state.configurable_hosts if host.node not in blank]
    for index, host in enumerate(configured):
        if host.pending_config and host.pending_config.title == title:  # left by an interrupted run
            yield plans.confirm_step(confirm_title, host.node, host.raw_config)
            configured[index] = replace(host, pending_config=None)
    is_first = all(host.node in new_hosts for host in state.hosts)
    extended = tuple(
        replace(host, raw_config=_extend(host.raw_config, bind, servers, create=is_first)) for host in configured
    )
    if extended:
        config = plans.require_common_config(replace(state, hosts=extended))
    else:
        config = _extend(resource_text("setup", "haproxy.cfg").encode(), bind, servers, create=True)
    if outdated := tuple(host for host in configured if host.raw_config != config):
        yield from plans.config_steps(replace(state, hosts=outdated), config, title)
        yield from (plans.confirm_step(confirm_title, host.node, config) for host in outdated)
    for node in blank:
        command = shell(_WRITE_FIRST_CONFIG, str(len(config)), stdin=config, timeout=60.0)
        step = Step(_("Configure the load balancers"), node, command, DRIVER, driver_args=SHOW_STDIN)
        yield step.with_postconditions(postconditions.config_is_confirmed(node, config), unit_is_enabled("haproxy"))


def _extend(config: bytes, bind: str, machines: Sequence[SetupMachineFacts], *, create: bool) -> bytes:
    """Add the machines as servers of the two load balancers. One that does not exist is added only with `create`."""
    servers = tuple(ServerSpec(machine.name, join_host_port(machine.address, BACKEND_PORT)) for machine in machines)
    existing = {balancer.name: {server.name for server in balancer.servers} for balancer in parse_balancers(config)}
    for spec in (replace(_WEB_UI, binds=(bind,)), _API):
        if spec.name in existing:
            for server in servers:
                if server.name not in existing[spec.name]:
                    config = edits.add_server(config, spec.name, server)
        elif create:
            config = edits.create(config, replace(spec, servers=servers, redispatch=True))
    return config
