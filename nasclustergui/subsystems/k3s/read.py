"""The collections that are read from the API, and the state that is built from them."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.core.job import Job
from nasclustergui.remote.kubernetes.client import KubernetesClient
from nasclustergui.remote.kubernetes.watch import ApiCollection
from nasclustergui.subsystems.k3s.cron import is_overdue
from nasclustergui.subsystems.k3s.model import WORKLOAD_KINDS, Container, K3sState, Kind, KubeEvent, Pod, Workload
from nasclustergui.subsystems.k3s.parse import parse_object

ObjectsByKind = Mapping[str, tuple[Any, ...]]

MAX_EVENTS = 500
STALL_SECONDS = 120
STABLE_SECONDS = 60  # A restarted container is stable after this time, and after twice as long as its previous run.
SHORT_RUN_SECONDS = 1800
_PROBE_FAILURES = ("Liveness probe failed", "Startup probe failed")
CONFIG_KINDS = (Kind.CONFIG_MAP, Kind.SECRET)
API_COLLECTIONS: Mapping[str, ApiCollection[Any]] = {
    kind: ApiCollection(kind.collection_path(), partial(parse_object, kind), as_table=kind in CONFIG_KINDS)
    for kind in Kind
}


def list_in_namespace(client: KubernetesClient, kind: Kind, namespace: str, job: Job) -> tuple[Any, ...]:
    return replace(API_COLLECTIONS[kind], path=kind.collection_path(namespace)).read(client, job)


def build_state(objects: ObjectsByKind, now: float) -> K3sState:
    """Build a state without its servers, marking what depends on the time or on other objects."""

    def merge_kinds(kinds: Iterable[Kind]) -> tuple[Any, ...]:
        items = (item for kind in kinds for item in objects[kind])
        return tuple(sorted(items, key=lambda item: (item.namespace, item.name)))

    ready_nodes = {node.name for node in objects[Kind.NODE] if node.is_ready}
    events = sorted(objects[Kind.EVENT], key=lambda event: event.last_seen_at, reverse=True)
    latest_warnings = {event.subject: event.message for event in reversed(events) if event.is_warning}
    probe_failures = {event.subject: event for event in reversed(events) if event.message.startswith(_PROBE_FAILURES)}

    def mark_restarts(pod: Pod) -> Pod:
        if not pod.restarts:
            return pod
        containers = tuple(_mark_restarts(item, probe_failures.get(pod.ref), now) for item in pod.containers)
        return pod if containers == pod.containers else replace(pod, containers=containers)

    def mark_lost_or_stalled(pod: Pod) -> Pod:
        if pod.node_name and pod.node_name not in ready_nodes:
            return replace(pod, node_lost=True)
        if pod.ready or pod.is_finished or now - (pod.ready_changed_at or pod.created_at) < STALL_SECONDS:
            return pod
        return replace(pod, is_stuck_unready=True, message=pod.message or latest_warnings.get(pod.ref, ""))

    return K3sState(
        read_at=now,
        nodes=objects[Kind.NODE],
        namespaces=objects[Kind.NAMESPACE],
        workloads=tuple(_mark_overdue(workload, now) for workload in merge_kinds(WORKLOAD_KINDS)),
        pods=tuple(mark_lost_or_stalled(mark_restarts(pod)) for pod in objects[Kind.POD]),
        services=objects[Kind.SERVICE],
        endpoint_slices=objects[Kind.ENDPOINT_SLICE],
        ingresses=objects[Kind.INGRESS],
        claims=objects[Kind.VOLUME_CLAIM],
        volumes=objects[Kind.VOLUME],
        config_maps_and_secrets=merge_kinds(CONFIG_KINDS),
        disruption_budgets=objects[Kind.DISRUPTION_BUDGET],
        events=tuple(events[:MAX_EVENTS]),
    )


def _mark_restarts(container: Container, probe_failure: KubeEvent | None, now: float) -> Container:
    if not container.restarts or container.exit_reason == "Unknown":  # A reboot of the node ends a run that way.
        return container
    run_seconds = container.last_exited_at - container.last_started_at
    is_stable = run_seconds > SHORT_RUN_SECONDS or now - container.started_at > max(STABLE_SECONDS, 2 * run_seconds)
    # The kubelet reports a warning that keeps recurring only every few minutes.
    is_related = probe_failure and probe_failure.last_seen_at > container.last_started_at - SHORT_RUN_SECONDS
    return replace(
        container,
        keeps_restarting=container.restarts > 1 and not is_stable,
        probe_failure=probe_failure.message if probe_failure and is_related else "",
    )


def _mark_overdue(workload: Workload, now: float) -> Workload:
    if workload.kind != Kind.CRON_JOB:
        return workload
    # A change may have resumed it, or given it another schedule.
    since = max(workload.last_scheduled_at, workload.changed_at, workload.created_at)
    return replace(workload, is_overdue=True) if is_overdue(workload.schedule, now - since) else workload
