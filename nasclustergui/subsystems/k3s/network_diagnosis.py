"""Explain why a service or an ingress leads to no pod."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.subsystems.k3s.model import Ingress, K3sState, KubeService, Workload
from nasclustergui.subsystems.k3s.selectors import Selector

_SET_BY_CONTROLLERS = ("statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index", "pod-template-hash")
_EXTERNAL_NAME = "ExternalName"
_ACTION_IN_ANNOTATION = "use-annotation"  # A port name by which some ingress controllers refer to no service at all.


def selected_workloads(state: K3sState, service: KubeService) -> list[Workload]:
    """Return the workloads whose pods the service would select, whether or not they have any."""
    if service.selector is None:
        return []
    selector = Selector(tuple(item for item in service.selector.requirements if item.label not in _SET_BY_CONTROLLERS))
    return [
        workload
        for workload in state.top_level_workloads
        if workload.namespace == service.namespace and selector.matches(workload.template_labels)
    ]


def may_be_empty(state: K3sState, service: KubeService) -> bool:
    """Return whether it can be intended that the service selects no pod.

    Operators keep services for roles that no pod has, and monitoring charts add headless ones for the components that
    K3s runs without pods.
    """
    if service.owner or not service.allows_probes or (service.namespace, service.cluster_ip) == ("kube-system", "None"):
        return True
    workloads = selected_workloads(state, service)
    return bool(workloads) and all(workload.is_batch or not workload.desired_count for workload in workloads)


def service_fault(state: K3sState, service: KubeService) -> str:
    """Return what is wrong with the service itself, or "". Pods that are not ready are a fault of their workload."""
    if service.selector is None or service.terminating:
        return ""
    if backends := state.backends_of(service.ref):
        served = {name for backend in backends for name in backend.ports}
        unserved = [str(port.number) for port in service.tcp_ports if port.name not in served]
        text = _("The targetPort of its port {port} is a name that none of its pods has for a port.")
        return text.format(port=unserved[0]) if unserved and service.allows_probes else ""
    if any(not pod.is_finished for pod in state.pods_matching(service.namespace, service.selector)):
        return ""
    if may_be_empty(state, service) or selected_workloads(state, service):
        return ""
    labels = ",".join(f"{name}={value}" for name, value in service.selector.exact_labels)
    return _("No pod matches its selector {selector}.").format(selector=labels)


def ingress_fault(state: K3sState, ingress: Ingress) -> str:
    """Name the backends that do not exist, or return ""."""
    return join_sentences(*dict.fromkeys(_missing_backends(state, ingress)))


def _missing_backends(state: K3sState, ingress: Ingress) -> Iterator[str]:
    for backend in ingress.backends:
        service = state.service_of(ingress, backend)
        if backend.port == _ACTION_IN_ANNOTATION:
            continue
        if service is None:
            yield _("The service {service} does not exist.").format(service=backend.service)
        elif service.type != _EXTERNAL_NAME and service.find_tcp_port(backend.port) is None:
            yield _("The service {service} has no port {port}.").format(service=backend.service, port=backend.port)
