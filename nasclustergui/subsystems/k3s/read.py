"""The collections that are read from the API, and the state that is built from them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.remote.kubernetes.watch import ApiCollection
from nasclustergui.subsystems.k3s.model import WORKLOAD_KINDS, K3sState, Kind, Pod
from nasclustergui.subsystems.k3s.parse import parse_object

ObjectsByKind = Mapping[str, tuple[Any, ...]]

MAX_EVENTS = 500
STALL_SECONDS = 120
CONFIG_KINDS = (Kind.CONFIG_MAP, Kind.SECRET)
API_COLLECTIONS: Mapping[str, ApiCollection[Any]] = {
    kind: ApiCollection(kind.collection_path(), partial(parse_object, kind), as_table=kind in CONFIG_KINDS)
    for kind in Kind
}


def build_state(objects: ObjectsByKind, now: float) -> K3sState:
    """Build a state without its servers, marking the pods that are stalled or on a lost node."""

    def merge_kinds(kinds: Iterable[Kind]) -> tuple[Any, ...]:
        items = (item for kind in kinds for item in objects[kind])
        return tuple(sorted(items, key=lambda item: (item.namespace, item.name)))

    ready_nodes = {node.name for node in objects[Kind.NODE] if node.is_ready}
    events = sorted(objects[Kind.EVENT], key=lambda event: event.last_seen_at, reverse=True)
    latest_warnings = {event.subject: event.message for event in reversed(events) if event.is_warning}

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
        workloads=merge_kinds(WORKLOAD_KINDS),
        pods=tuple(map(mark_lost_or_stalled, objects[Kind.POD])),
        services=objects[Kind.SERVICE],
        ingresses=objects[Kind.INGRESS],
        claims=objects[Kind.VOLUME_CLAIM],
        volumes=objects[Kind.VOLUME],
        config_maps_and_secrets=merge_kinds(CONFIG_KINDS),
        disruption_budgets=objects[Kind.DISRUPTION_BUDGET],
        events=tuple(events[:MAX_EVENTS]),
    )
