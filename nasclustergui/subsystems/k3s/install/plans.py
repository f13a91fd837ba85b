"""The steps that install K3s beside the cluster's other services."""

from collections.abc import Iterator
from dataclasses import replace
from ipaddress import ip_address, ip_network

from nasclustergui.core.command import LocalFile, Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Risk, Step, in_parallel
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.program_path import with_program_on_path
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.files import NO_BACKUP, replace_file_command, replace_file_step
from nasclustergui.machines.service_catalog import ETCD_CLIENT_PORT, ETCD_PEER_PORT, K3S_API_PORT
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.machines.upload import program_step
from nasclustergui.subsystems.k3s.commands import kubectl_command
from nasclustergui.subsystems.k3s.hosts.model import (
    AGENT_UNIT,
    DEFAULT_CONFIG_FILE,
    GENERATED_CONFIG_HEADER,
    SERVER_UNIT,
)
from nasclustergui.subsystems.k3s.hosts.plans import START_TIMEOUT_SECONDS, untested_plan_warning
from nasclustergui.subsystems.k3s.install.model import (
    AGENT_TOKEN_FILE,
    K3S_BINARY_PATH,
    POD_NETWORK,
    SERVICE_NETWORK,
    InstallFacts,
    InstallTarget,
)
from nasclustergui.subsystems.k3s.install.network import expected_redirects, flannel_endpoint
from nasclustergui.subsystems.k3s.redaction import format_yaml
from nasclustergui.subsystems.k3s.redirects import service_lb_advice

_ETCD_PORTS = frozenset({ETCD_CLIENT_PORT, ETCD_PEER_PORT})
_WEB_PORTS = frozenset({80, 443})
_AGENT_PORTS = frozenset({6444, 10248, 10250})
_WEB_COMPONENTS = ("servicelb", "traefik")


def install_steps(facts: InstallFacts, binary: LocalFile) -> tuple[Step, ...]:
    """Return the steps for the machines on which K3s does not run yet. Raises InvalidInput for a collision."""
    _check_names(facts)
    for target in facts.targets_to_install:
        _check_machine(facts, target)
    files = (step for target in facts.targets_to_install for step in _file_steps(facts, target, binary))
    starts = [start_step(target, _unit(facts, target), facts.server.name) for target in facts.targets_to_install]
    if starts and "coredns" not in facts.server.host.disabled_components:
        starts[-1] = starts[-1].with_postconditions(_dns_is_ready(facts.server.name))
    return (*in_parallel(_("Prepare the nodes"), files), *starts)


def packet_filter_warning() -> Consequence:
    text = _(
        "NodePort services bypass the firewall. "
        "A firewall must allow the networks {pods} and {services}, including forwarded traffic."
    )
    text = text.format(pods=POD_NETWORK, services=SERVICE_NETWORK)
    return Consequence(Severity.WARN, _("K3s adds its own packet filter rules"), text)


def install_consequences(facts: InstallFacts) -> Iterator[Consequence]:
    yield untested_plan_warning()
    yield packet_filter_warning()
    for target in facts.targets_to_install:
        yield from _network_warnings(facts, target)
    server = facts.server
    if server.host.is_running:
        return
    text = _("While the server is down, pods keep running, but nothing can be changed or rescheduled.")
    yield Consequence(Severity.WARN, _("{node} is the only server").format(node=server.name), text)
    if server.listening_ports & _ETCD_PORTS:
        text = _("Its embedded etcd would need ports 2379 and 2380, which are in use on {node}.")
        yield Consequence(Severity.INFO, _("K3s stores its data in SQLite"), text.format(node=server.name))
    if names := _nodes_using_web_ports(facts):
        text = _("Traefik and ServiceLB would take ports 80 and 443 from HAProxy or another program on {nodes}.")
        yield Consequence(
            Severity.INFO, _("Traefik and ServiceLB are disabled"), text.format(nodes=summarize_names(names))
        )
    else:
        yield Consequence(Severity.INFO, _("Traefik takes ports 80 and 443 on every K3s node"))


def _network_warnings(facts: InstallFacts, target: InstallTarget) -> Iterator[Consequence]:
    endpoint = flannel_endpoint(facts, target)
    if endpoint is not None and str(endpoint.address.ip) != target.address:
        title = _("The pod network of {node} uses {address}").format(node=target.name, address=endpoint.address.ip)
        yield Consequence(
            Severity.WARN, title, _("Firewalls must allow 8472/udp between that address and the other nodes.")
        )
    if facts.server.host.is_running and target.name in facts.haproxy_nodes and _has_service_lb_on_new_nodes(facts):
        title = _("New LoadBalancer services can take HAProxy's ports on {node}").format(node=target.name)
        yield Consequence(Severity.WARN, title, service_lb_advice())


def _nodes_using_web_ports(facts: InstallFacts) -> list[str]:
    return sorted(
        {
            *facts.haproxy_nodes,
            *(target.name for target in facts.targets_to_install if target.listening_ports & _WEB_PORTS),
        }
    )


def _check_names(facts: InstallFacts) -> None:
    names = [target.host.kube_node_name for target in (facts.server, *facts.agents) if target.host.kube_node_name]
    for name in names:
        if names.count(name) > 1:
            raise InvalidInput(_("Several nodes have the host name {name}. K3s needs unique names.").format(name=name))


def _check_machine(facts: InstallFacts, target: InstallTarget) -> None:
    is_server = target is facts.server
    if target.host.has_foreign_config or (target.host.unit and target.host.is_server != is_server):
        text = _("{node} has an installation of K3s that is not running. Start it or remove it first.")
        raise InvalidInput(text.format(node=target.name))
    if ip_address(target.address).version != 4 or ip_address(facts.server.address).version != 4:
        raise InvalidInput(_("K3s can be installed only on nodes that are reached over IPv4."))
    needed = _AGENT_PORTS | {K3S_API_PORT} if is_server else _AGENT_PORTS
    if not target.host.unit and (taken := needed & target.listening_ports):
        raise InvalidInput(
            _("K3s needs port {port}, which is in use on {node}.").format(port=min(taken), node=target.name)
        )
    require_default_route(target)
    if facts.server.host.is_running:
        _check_redirects(facts, target)
    else:
        _check_networks(target)


def require_default_route(target: InstallTarget) -> None:
    if not target.has_default_route:
        text = _("{node} has no default route, which K3s needs to reach its services.")
        raise InvalidInput(text.format(node=target.name), hint=_("Add one. A route to a dummy interface is enough."))


def _check_redirects(facts: InstallFacts, target: InstallTarget) -> None:
    used_ports = target.listening_ports | _WEB_PORTS if target.name in facts.haproxy_nodes else target.listening_ports
    for redirect in expected_redirects(facts, target):
        if redirect.port in used_ports:
            text = _("{target} would take port {port} from HAProxy or another program on {node}.")
            text = text.format(target=redirect.target, port=redirect.port, node=target.name)
            raise InvalidInput(text, hint=redirect.advice)
    # A server that has just started has yet to create Traefik's pods.
    awaits_traefik = "traefik" not in facts.server.host.disabled_components and not facts.running_cluster.pods
    if used_ports & _WEB_PORTS and awaits_traefik and _has_service_lb_on_new_nodes(facts):
        text = _("Traefik would take ports 80 and 443 from HAProxy or another program on {node}.")
        raise InvalidInput(text.format(node=target.name), hint=service_lb_advice())


def _has_service_lb_on_new_nodes(facts: InstallFacts) -> bool:
    return "servicelb" not in facts.server.host.disabled_components and not facts.running_cluster.restricts_service_lb


def _check_networks(target: InstallTarget) -> None:
    for network in target.routed_networks:
        for own in (POD_NETWORK, SERVICE_NETWORK):
            if ip_network(network).overlaps(ip_network(own)):
                text = _("{node} has a route to {network}, which overlaps the K3s network {own}.")
                hint = _("Install the server by hand, with other values for cluster-cidr and service-cidr.")
                raise InvalidInput(text.format(node=target.name, network=network, own=own), hint=hint)


def _settings(facts: InstallFacts, target: InstallTarget) -> dict[str, object]:
    server = facts.server
    settings: dict[str, object] = {"node-ip": target.address}
    if endpoint := flannel_endpoint(facts, target):
        settings["flannel-iface"] = endpoint.interface
    if target is not server:
        return settings | {"server": f"https://{server.address}:{server.host.api_port}", "token-file": AGENT_TOKEN_FILE}
    if _nodes_using_web_ports(facts):
        settings["disable"] = list(_WEB_COMPONENTS)
    return settings | {"agent-token-file": AGENT_TOKEN_FILE}


def _unit(facts: InstallFacts, target: InstallTarget) -> str:
    return SERVER_UNIT if target is facts.server else AGENT_UNIT


def _file_steps(facts: InstallFacts, target: InstallTarget, binary: LocalFile) -> Iterator[Step]:
    yield program_step(target.name, binary, K3S_BINARY_PATH)
    unit_text = resource_text("k3s", "k3s.service").format(role="server" if target is facts.server else "agent")
    files = {
        DEFAULT_CONFIG_FILE: GENERATED_CONFIG_HEADER + format_yaml(_settings(facts, target)),
        f"/etc/systemd/system/{_unit(facts, target)}.service": unit_text,
    }
    for path, text in files.items():
        yield replace_file_step(
            target.name, _("Write {file}").format(file=path), path, text, can_undo=not target.host.unit
        )
    yield token_step(target.name, AGENT_TOKEN_FILE, facts.agent_token)


def token_step(node: str, path: str, token: Secret) -> Step:
    write = replace_file_command(path, content="", secret=token, backup_suffix=NO_BACKUP)
    command = replace(write, include_in_recording=False)
    is_written = command_succeeds(
        _("{file} has the new contents").format(file=path),
        replace(command, argv=("cmp", "-s", "-", path)),
    )
    return Step(_("Write {file}").format(file=path), node, command, driver="nodes", postconditions=(is_written,))


def _dns_is_ready(server: str) -> Postcondition:
    """Require a ready CoreDNS pod. Its deployment counts as available without one, because maxUnavailable is 1."""
    template = "{{if .status.readyReplicas}}ready{{else}}no ready pod{{end}}"
    command = kubectl_command(
        "get", "deployment/coredns", "--namespace=kube-system", f"--output=go-template={template}"
    )
    return command_succeeds(
        _("CoreDNS is ready, which needs the image registry and the service network"),
        with_program_on_path(command),
        expected_output="ready",
        node=server,
        timeout=START_TIMEOUT_SECONDS,
    )


def start_step(target: InstallTarget, unit: str, server: str) -> Step:
    is_ready = command_succeeds(
        _("{node} is a ready node of the K3s cluster").format(node=target.name),
        with_program_on_path(kubectl_command("wait", "--for=condition=Ready", f"node/{target.host.kube_node_name}")),
        node=server,
        timeout=START_TIMEOUT_SECONDS,
    )
    title = _("Start and enable {unit}").format(unit=unit)
    step = unit_step(
        target.name, title, UnitVerb.ENABLE_AND_RESTART, unit, risk=Risk.CAUTION, timeout=2 * START_TIMEOUT_SECONDS
    )
    return step.with_postconditions(is_ready)
