"""The state as command-line tables and as JSON, whose names are stable."""

from collections.abc import Sequence
from typing import Any

from nasclustergui.console.table import pick_by_json_names, print_table
from nasclustergui.console.terminal import print_line
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.k3s.model import (
    ConfigObject,
    Ingress,
    K3sState,
    KubeEvent,
    KubeNode,
    KubeService,
    Pod,
    VolumeClaim,
    Workload,
)
from nasclustergui.subsystems.k3s.tables import (
    TableEntry,
    TableKind,
    columns_of,
    listed_objects,
    ready_and_desired,
    table_entry,
)
from nasclustergui.ui.tables.columns import Column, build_text_rows

_JSON_FIELDS = {
    KubeNode: "profile_node is_server is_etcd_member cordoned addresses version",
    Workload: "images schedule",
    Pod: "phase address",
    KubeService: "type cluster_ip external_addresses ports",
    Ingress: "ingress_class addresses routes",
    VolumeClaim: "volume storage_class capacity",
    ConfigObject: "type entry_count",
}


def state_json(state: K3sState) -> dict[str, Any]:
    data: dict[str, Any] = {
        "servers": [pick_by_json_names(server, "profile_node error") for server in state.api_servers]
    }
    for listing in (TableKind.NODES, TableKind.WORKLOADS):
        data[listing.value] = [entry_json(entry) for entry in list_entries(state, listing)]
    return data


def print_status(state: K3sState | None, _error: NasError | None) -> None:
    if state is not None and state.top_level_workloads:
        print_line()
        print_table(build_text_rows(columns_of(TableKind.WORKLOADS), list_entries(state, TableKind.WORKLOADS)))


def list_entries(state: K3sState, listing: TableKind, namespace: str = "") -> list[TableEntry]:
    return [table_entry(state, item) for item in listed_objects(state, listing, namespace)]


def text_table(listing: TableKind, entries: Sequence[TableEntry]) -> list[tuple[str, ...]]:
    columns = columns_of(listing)
    if any(entry.diagnosis.explanation for entry in entries):
        columns.append(Column(_("Reason"), lambda entry: entry.diagnosis.explanation))
    return build_text_rows(columns, entries)


def entry_json(entry: TableEntry) -> dict[str, Any]:
    item = entry.kube_object
    if isinstance(item, KubeEvent):
        return item.subject._asdict() | pick_by_json_names(item, "is_warning reason message count last_seen_at")
    data = pick_by_json_names(item, f"kind namespace name created_at {_JSON_FIELDS[type(item)]}")
    data |= {"status": entry.diagnosis.code, "explanation": entry.diagnosis.explanation}
    if isinstance(item, Pod | Workload):
        ready, desired = ready_and_desired(entry)
        data |= {"ready": ready, "desired": desired, "restarts": entry.restarts}
    if isinstance(item, Pod | Workload | VolumeClaim):
        data["nodes"] = entry.nodes
    return data
