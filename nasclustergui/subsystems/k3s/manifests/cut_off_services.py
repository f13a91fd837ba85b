"""Find the services that would select no pod after manifests are applied."""

from collections.abc import Iterator, Mapping, Sequence

from nasclustergui.core.job import Job
from nasclustergui.remote.kubernetes.client import KubernetesClient
from nasclustergui.remote.kubernetes.watch import parsing_response
from nasclustergui.subsystems.k3s.manifests.api import DryRun
from nasclustergui.subsystems.k3s.manifests.model import CutOffService, ref_of
from nasclustergui.subsystems.k3s.model import Kind, KubeService, Pod, group_by
from nasclustergui.subsystems.k3s.parse_selectors import parse_selector
from nasclustergui.subsystems.k3s.read import list_in_namespace
from nasclustergui.subsystems.k3s.redaction import JsonObject
from nasclustergui.subsystems.k3s.workloads.model import ROLLOUT_KINDS

Labels = Mapping[str, str]


def read_cut_off_services(client: KubernetesClient, changes: Sequence[DryRun], job: Job) -> Iterator[CutOffService]:
    relevant = (change for change in changes if _is_service(change) or _is_workload(change) or _is_pod(change))
    for namespace, group in group_by(relevant, lambda change: ref_of(change.resulting_object).namespace).items():
        if any(change.live_object for change in group):
            services = list_in_namespace(client, Kind.SERVICE, namespace, job)
            pods = list_in_namespace(client, Kind.POD, namespace, job)
            with parsing_response():
                yield from cut_off_services(services, pods, group)


def cut_off_services(
    services: Sequence[KubeService], pods: Sequence[Pod], changes: Sequence[DryRun]
) -> Iterator[CutOffService]:
    """Compare what the services of one namespace select before and after the changes to that namespace."""
    specs = {ref_of(item.resulting_object): item.resulting_object["spec"] for item in changes if _is_service(item)}
    labels_after = list(_labels_after(pods, changes))
    for service in services:
        if service.selector is None:
            continue
        selector = service.selector
        if service.ref in specs:  # Without a selector it keeps its endpoints, and the empty one matches all pods.
            selector = parse_selector({"matchLabels": specs[service.ref].get("selector", {})})
        ready = sum(pod.is_serving and service.selector.matches(pod.labels) for pod in pods)
        if ready and not any(map(selector.matches, labels_after)):
            yield CutOffService(service.ref, ready)


def _labels_after(pods: Sequence[Pod], changes: Sequence[DryRun]) -> Iterator[Labels]:
    """Yield the labels of the pods that remain, and of those that the changes create."""
    redefined = {ref_of(item.resulting_object): item.resulting_object for item in changes if _is_pod(item)}
    yield from (body["metadata"].get("labels", {}) for body in redefined.values())
    remaining = [pod for pod in pods if not (pod.is_finished or pod.terminating or pod.ref in redefined)]
    for change in filter(_is_workload, changes):
        spec = change.resulting_object["spec"]
        selector = parse_selector(spec.get("selector", {}))
        replaced = [pod for pod in remaining if pod.owner and change.live_object and selector.matches(pod.labels)]
        remaining = [pod for pod in remaining if pod not in replaced]
        if spec.get("replicas", 1):
            new = _template_labels(change.resulting_object)
            yield new
            for pod in replaced:  # Its controller has added labels of its own, such as the pod's name.
                old = _template_labels(change.live_object)
                yield {name: value for name, value in pod.labels.items() if name not in old} | dict(new)
    yield from (pod.labels for pod in remaining)


def _template_labels(workload: JsonObject) -> Labels:
    return dict(workload["spec"].get("template", {}).get("metadata", {}).get("labels", {}))


def _is_service(change: DryRun) -> bool:
    return (change.resulting_object["apiVersion"], change.resulting_object["kind"]) == ("v1", Kind.SERVICE)


def _is_pod(change: DryRun) -> bool:
    return (change.resulting_object["apiVersion"], change.resulting_object["kind"]) == ("v1", Kind.POD)


def _is_workload(change: DryRun) -> bool:
    return change.resulting_object["apiVersion"] == "apps/v1" and change.resulting_object["kind"] in ROLLOUT_KINDS
