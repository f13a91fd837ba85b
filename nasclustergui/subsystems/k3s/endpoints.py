"""What clients of a K3s cluster use: the API, services, their node ports and load balancers, and ingresses."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.port_probes import (
    UNKNOWN_PROTOCOL_PROBE,
    limit_probes,
    opted_out_reason,
    port_arguments,
    reason_not_to_probe,
)
from nasclustergui.core.probes import Endpoint, Probe, ProbeSite
from nasclustergui.core.profile import Profile
from nasclustergui.core.state_cache import cached_while_unchanged
from nasclustergui.subsystems.k3s.controllers import controller_probes
from nasclustergui.subsystems.k3s.model import Controller, Ingress, K3sState, Kind, KubeService, ObjectRef, ServicePort

API_SERVICE = ObjectRef(Kind.SERVICE, "default", "kubernetes")


def endpoints(state: K3sState, _profile: Profile) -> tuple[Endpoint, ...]:
    return _endpoints(state)


@cached_while_unchanged
def _endpoints(state: K3sState) -> Iterator[Endpoint]:
    yield Endpoint(
        "k3s/api", _("Kubernetes"), _("API server"), tuple(_api_probes(state)), open_action_id="k3s.tab:nodes"
    )
    for controller in Controller:
        probes = controller_probes(state, controller)
        yield Endpoint(f"k3s/{controller}", _("Kubernetes"), controller.value, probes, open_action_id="k3s.tab:nodes")
    # A service without a selector leads to addresses that Kubernetes does not manage.
    services = [service for service in state.services if service.selector is not None]
    yield from limit_probes(
        [
            *(_service_endpoint(state, service) for service in services),
            *(endpoint for service in services for endpoint in _external_endpoint(state, service)),
            *(_ingress_endpoint(state, ingress) for ingress in state.ingresses),
        ]
    )


def _api_probes(state: K3sState) -> Iterator[Probe]:
    """Probe the addresses that the servers advertise. Even "Unauthorized" shows that a server responds."""
    failed = {server.profile_node for server in state.api_servers if server.error}
    nodes_by_address = {address: node for node in state.nodes for address in node.addresses}
    for backend in state.backends_of(API_SERVICE):
        node = nodes_by_address.get(backend.address)
        if node is None or (node.is_ready and node.profile_node not in failed):
            for port in backend.ports.values():
                yield Probe(
                    "network.http",
                    _("The Kubernetes API at {address}").format(address=backend.address),
                    {"host": backend.address, "port": port, "path": "/livez", "tls": True, "method": "GET"},
                    node=node.profile_node if node else "",
                    service="k3s/api",
                    has_fallback=True,
                    is_lasting=True,
                    explained_by=("k3s/read",),
                )


def _service_endpoint(state: K3sState, service: KubeService) -> Endpoint:
    probes = tuple(_pod_probes(state, service, service.tcp_ports))
    return Endpoint(
        key=f"k3s/{service.ref.key}",
        kind=_("Kubernetes service"),
        name=service.ref.full_name,
        probes=probes,
        open_action_id=f"k3s.open:{service.ref.key}",
        unchecked_reason="" if probes else _unchecked_reason(state, service),
    )


def _unchecked_reason(state: K3sState, service: KubeService) -> str:
    if not service.allows_probes:
        return opted_out_reason()
    if not service.tcp_ports:
        return _("It has no TCP port.")
    numbers = (number for port in service.tcp_ports for number in _port_numbers(state, service, port))
    return reason_not_to_probe(*numbers) or _("It has no ready pod on a node of this cluster.")


def _port_numbers(state: K3sState, service: KubeService, port: ServicePort) -> set[int]:
    """Return the service's port and the ports of the pods behind it."""
    return {port.number, *(backend.ports.get(port.name, port.number) for backend in state.backends_of(service.ref))}


def _may_probe(state: K3sState, service: KubeService, port: ServicePort) -> bool:
    return service.allows_probes and not reason_not_to_probe(*_port_numbers(state, service, port))


def _pod_probes(state: K3sState, service: KubeService, ports: Sequence[ServicePort]) -> Iterator[Probe]:
    """Probe each ready pod from its own node, whose connections no network policy can block."""
    advice = _(
        "Check the pod's log, and that the targetPort of service {service} is the port on which the pod listens."
    )
    for port in ports:
        for backend in state.backends_of(service.ref) if _may_probe(state, service, port) else ():
            pod = state.serving_pod_of(backend)
            node = state.nodes_by_name.get(pod.node_name) if pod else None
            if pod is None or node is None or not node.profile_node or port.name not in backend.ports:
                continue
            owner = (state.workload_of(pod) or pod).ref
            number = backend.ports[port.name]
            yield Probe(
                UNKNOWN_PROTOCOL_PROBE,
                _("Port {port} of {workload}").format(port=number, workload=owner.kind_and_name),
                port_arguments(backend.address, number, port.number),
                site=ProbeSite.NODE,
                node=node.profile_node,
                # Charts often list ports that are not in use, so one of several is only a warning.
                has_fallback=len(ports) > 1,
                explained_by=(f"k3s/object/{owner.key}",) if pod.is_restarting else (),
                advice=advice.format(service=service.ref.full_name),
            )


def _external_endpoint(state: K3sState, service: KubeService) -> Iterator[Endpoint]:
    """Yield the service's node ports and load balancer addresses, if it has any and a pod is ready behind them.

    Whether they are meant to work from a given place depends on the service proxy, the traffic policy and network
    policies. So a miss counts only from where that address has been reached before.
    """
    pods = list(filter(None, map(state.serving_pod_of, state.backends_of(service.ref))))
    hosts = {pod.node_name for pod in pods}
    nodes = [node for node in state.nodes if node.is_ready and (node.name in hosts or not service.is_node_local)]
    node_addresses = [address for node in nodes for address in [*filter(is_ip_address, node.addresses)][:1]]
    unused = {address for node in state.nodes if node not in nodes for address in node.addresses}
    targets: list[tuple[str, int, ServicePort]] = []
    for port in service.tcp_ports:
        if pods and _may_probe(state, service, port):
            targets += ((address, port.number, port) for address in service.external_addresses if address not in unused)
            # A load balancer's node ports are rarely used directly.
            if port.node_port and not service.external_addresses:
                targets += ((address, port.node_port, port) for address in node_addresses)
    profile_nodes = {address: node.profile_node for node in nodes for address in node.addresses}
    target = _("Port {port} of service {service} at {address}")
    probes = tuple(
        Probe(
            UNKNOWN_PROTOCOL_PROBE,
            target.format(service=service.ref.full_name, address=address, port=number),
            port_arguments(address, number, port.number),
            node=profile_nodes.get(address, ""),
            has_fallback=len(service.tcp_ports) > 1,
            may_be_unused=True,
            advice=_("If its pods respond, check the firewall, the service proxy and the pod network."),
        )
        for address, number, port in targets
    )
    if probes:
        yield Endpoint(
            key=f"k3s/{service.ref.key}/external",
            kind=_("Load balancer") if service.external_addresses else _("Node port"),
            name=service.ref.full_name,
            probes=probes,
            open_action_id=f"k3s.open:{service.ref.key}",
        )


def _ingress_endpoint(state: K3sState, ingress: Ingress) -> Endpoint:
    """Probe the pods behind the ingress. Its controller is probed as a service."""
    probes: dict[str, Probe] = {}
    for backend in ingress.backends:
        service = state.service_of(ingress, backend)
        if service is not None and (port := service.find_tcp_port(backend.port)):
            probes |= {probe.key: probe for probe in _pod_probes(state, service, [port])}
    return Endpoint(
        key=f"k3s/{ingress.ref.key}",
        kind=_("Ingress"),
        name=ingress.ref.full_name,
        probes=tuple(probes.values()),
        open_action_id=f"k3s.open:{ingress.ref.key}",
        unchecked_reason="" if probes else _("None of its backends can be probed."),
    )
