"""What K3s objects depend on: ingresses on services, those on workloads, and those on volume claims and nodes."""

from collections.abc import Iterator

from nasclustergui.core.events import Problem
from nasclustergui.core.object_status import members_and_nodes
from nasclustergui.core.objects import (
    ClusterObject,
    node_path,
    node_paths,
)
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.subsystems.k3s.model import (
    Ingress,
    K3sState,
    Kind,
    KubeNode,
    KubeObject,
    KubeService,
    ObjectRef,
    Pod,
)
from nasclustergui.subsystems.k3s.tables import ICONS, table_entry


def kube_object_path(ref: ObjectRef) -> str:
    return resource_path("k3s", ref.kind, ref.namespace, ref.name)


def cluster_objects(state: K3sState) -> Iterator[ClusterObject]:
    """Pods of workloads are left out, since there can be thousands and their workload stands for them."""
    for item in (*state.top_level_workloads, *state.standalone_pods, *state.services, *state.ingresses, *state.claims):
        diagnosis = table_entry(state, item).diagnosis
        yield ClusterObject(
            path=kube_object_path(item.ref),
            name=item.name,
            category=item.kind,
            icon=ICONS[item.kind],
            open_action_id=f"k3s.open:{item.ref.key}",
            status=(diagnosis.display_state, diagnosis.status_label),
            depends_on=dependency_paths(state, item),
            detail=item.namespace,
        )


def dependency_paths(state: K3sState, item: KubeObject) -> list[str]:
    needed: list[ObjectRef] = []
    match item:
        case KubeNode():
            return [node_path(item.display_name)]
        case Ingress():
            needed = [ObjectRef(Kind.SERVICE, item.namespace, backend.service) for backend in item.backends]
        case KubeService() if item.selector is not None:
            needed = [(state.workload_of(pod) or pod).ref for pod in state.pods_matching(item.namespace, item.selector)]
    entry = table_entry(state, item)
    if isinstance(item, Pod) and (workload := state.workload_of(item)):
        needed.append(workload.ref)
    needed += (ObjectRef(Kind.VOLUME_CLAIM, item.namespace, claim) for pod in entry.pods for claim in pod.claims)
    return [*map(kube_object_path, needed), *node_paths(entry.nodes)]


def problem_objects(state: K3sState, problem: Problem) -> Iterator[str]:
    match problem.key.split("/")[1:]:
        case ["object", kind, namespace, name]:
            yield kube_object_path(ObjectRef(kind, namespace, name))
        case ["certificates" | "server", node]:
            yield from members_and_nodes("k3s", [node])
