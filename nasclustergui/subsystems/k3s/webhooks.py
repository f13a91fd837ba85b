"""Find the admission webhooks that would go down with a node and then keep pods from being created."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from nasclustergui.core.job import Job
from nasclustergui.remote.kubernetes.client import KubernetesClient
from nasclustergui.remote.kubernetes.watch import parsing_response
from nasclustergui.subsystems.k3s.model import K3sState, Kind, ObjectRef, Pod
from nasclustergui.subsystems.k3s.parse import ApiObject
from nasclustergui.subsystems.k3s.parse_selectors import parse_selector
from nasclustergui.subsystems.k3s.scheduling import SchedulerSimulation, movable_pods, pinned_to_node_reason
from nasclustergui.subsystems.k3s.selectors import Selector

_CONFIGURATION_PATHS = (
    "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations",
    "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
)
_POD_CREATION = {
    "operations": {"CREATE", "*"},
    "apiGroups": {"", "*"},
    "resources": {"pods", "pods/*", "*", "*/*"},
}


@dataclass(frozen=True)
class PodWebhook:
    """A webhook in the cluster without which pods cannot be created. Its match conditions are assumed to hold."""

    name: str
    service: ObjectRef
    namespaces: frozenset[str]
    pod_selector: Selector

    def intercepts(self, pod: Pod) -> bool:
        return pod.namespace in self.namespaces and self.pod_selector.matches(pod.labels)

    def serving_pods(self, state: K3sState) -> list[Pod]:
        return [pod for pod in map(state.serving_pod_of, state.backends_of(self.service)) if pod]


def read_pod_webhooks(client: KubernetesClient, job: Job) -> list[PodWebhook]:
    """Read the mutating and validating webhooks that are required to create pods. Raises NasError."""
    with parsing_response():
        configurations = [item for path in _CONFIGURATION_PATHS for item in client.get(path, job)["items"]]
        if not configurations:
            return []
        namespaces = client.get(Kind.NAMESPACE.collection_path(), job)["items"]
        return [webhook for item in configurations for webhook in parse_pod_webhooks(item, namespaces)]


def parse_pod_webhooks(configuration: ApiObject, namespaces: Sequence[ApiObject]) -> Iterator[PodWebhook]:
    labels = {item["metadata"]["name"]: item["metadata"].get("labels", {}) for item in namespaces}
    for raw in configuration.get("webhooks", ()):
        service = raw["clientConfig"].get("service")
        if service and raw.get("failurePolicy") != "Ignore" and any(map(_covers_pod_creation, raw.get("rules", ()))):
            namespace_selector = parse_selector(raw.get("namespaceSelector", {}))
            yield PodWebhook(
                name=raw["name"],
                service=ObjectRef(Kind.SERVICE, service["namespace"], service["name"]),
                namespaces=frozenset(name for name in labels if namespace_selector.matches(labels[name])),
                pod_selector=parse_selector(raw.get("objectSelector", {})),
            )


def _covers_pod_creation(rule: ApiObject) -> bool:
    is_listed = all(values.intersection(rule.get(key, ())) for key, values in _POD_CREATION.items())
    return is_listed and rule.get("scope") != "Cluster"


def lost_webhooks(state: K3sState, webhooks: Sequence[PodWebhook], node_names: frozenset[str]) -> list[PodWebhook]:
    """Return the webhooks that run only on these nodes, and whose pods cannot move or need such a webhook to start."""
    scheduler = SchedulerSimulation(state, node_names)
    movable = {pod.ref for pod in movable_pods(state, node_names) if pod.owner}
    lost = [
        webhook
        for webhook in webhooks
        if (pods := webhook.serving_pods(state)) and all(pod.node_name in node_names for pod in pods)
    ]

    def starts_elsewhere(pod: Pod) -> bool:
        if pod.ref not in movable or pinned_to_node_reason(state, pod) or scheduler.unschedulable_reason(pod):
            return False
        return not any(webhook.intercepts(pod) for webhook in lost)

    while recovered := [webhook for webhook in lost if any(map(starts_elsewhere, webhook.serving_pods(state)))]:
        lost = [webhook for webhook in lost if webhook not in recovered]
    return lost
