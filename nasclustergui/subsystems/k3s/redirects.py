"""The ports of the nodes that Kubernetes redirects: host ports, which ServiceLB uses too, and those of services."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.port_redirects import PortRedirect
from nasclustergui.core.state_cache import cached_while_unchanged
from nasclustergui.subsystems.k3s.model import K3sState, Kind, ObjectRef, Pod

SERVICE_LB_NODE_LABEL = "svccontroller.k3s.cattle.io/enablelb"
_SERVICE_NAME_LABEL = "svccontroller.k3s.cattle.io/svcname"
_SERVICE_NAMESPACE_LABEL = "svccontroller.k3s.cattle.io/svcnamespace"


@cached_while_unchanged
def port_redirects(state: K3sState) -> Iterator[PortRedirect]:
    nodes = [node for node in state.nodes if node.profile_node]
    for node in nodes:
        for pod in state.pods_on(node.name):
            yield from pod_redirects(pod, node.profile_node)
    advice = _("Change the port of the Kubernetes service.")
    owners = {address: [node] for node in nodes for address in node.addresses}
    for service in state.services:
        target = service.ref.kind_and_name
        for port in service.tcp_ports:
            if port.node_port:
                yield from (PortRedirect(node.profile_node, port.node_port, target, advice) for node in nodes)
            for address in service.external_addresses if service.type != "ExternalName" else ():
                for node in owners.get(address, nodes):
                    yield PortRedirect(node.profile_node, port.number, target, advice, address)


def pod_redirects(pod: Pod, profile_node: str) -> list[PortRedirect]:
    """Return the ports that the pod takes if it runs on this node."""
    if pod.is_finished or not pod.redirected_ports:
        return []
    target = pod.owner or pod.ref
    advice = _("Change the pod's hostPort, or keep the pod off this node.")
    if service := exposed_service(pod):
        target = service
        advice = service_lb_advice()
    return [
        PortRedirect(profile_node, port.number, target.kind_and_name, advice, port.address)
        for port in pod.redirected_ports
    ]


def exposed_service(pod: Pod) -> ObjectRef | None:
    """Return the service to which a pod of ServiceLB forwards, or None for any other pod."""
    name = pod.labels.get(_SERVICE_NAME_LABEL)
    return ObjectRef(Kind.SERVICE, pod.labels.get(_SERVICE_NAMESPACE_LABEL, pod.namespace), name) if name else None


def service_lb_advice() -> str:
    text = _(
        "To keep ServiceLB off this node, give only other nodes the label “{label}=true”, "
        "or add “disable: [servicelb]” to the configuration of the K3s servers and restart them."
    )
    return text.format(label=SERVICE_LB_NODE_LABEL)
