"""The tables of the K3s page and of the command line."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from enum import StrEnum
from typing import Any, NamedTuple

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.units import count
from nasclustergui.subsystems.k3s.diagnosis import Diagnosis, diagnose
from nasclustergui.subsystems.k3s.model import (
    Ingress,
    K3sState,
    Kind,
    KubeNode,
    KubeObject,
    Pod,
    VolumeClaim,
    Workload,
)
from nasclustergui.subsystems.k3s.node_status import role_text
from nasclustergui.subsystems.k3s.scheduling import Resources
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind

ICONS: Mapping[str, str] = {
    Kind.NODE: "server",
    Kind.POD: "container",
    Kind.DEPLOYMENT: "boxes",
    Kind.REPLICA_SET: "boxes",
    Kind.STATEFUL_SET: "database",
    Kind.DAEMON_SET: "layers",
    Kind.JOB: "play",
    Kind.CRON_JOB: "clock",
    Kind.SERVICE: "network",
    Kind.INGRESS: "globe",
    Kind.VOLUME_CLAIM: "hard-drive",
    Kind.CONFIG_MAP: "file-text",
    Kind.SECRET: "lock",
}


class Listing(StrEnum):
    """A table. The value is its command, and the ID of its tab. On the page, pods are listed under their workloads."""

    WORKLOADS = "workloads"
    PODS = "pods"
    NODES = "nodes"
    SERVICES = "services"
    CLAIMS = "claims"
    CONFIGS = "configs"
    EVENTS = "events"


class TableEntry(NamedTuple):
    """An object with what its row shows from the rest of the state.

    Attributes:
        pods: The unfinished pods of a workload, or those on a node. A pod has itself.
        nodes: The display names of the nodes of those pods, or of a claim's volume.
    """

    item: Any
    diagnosis: Diagnosis
    pods: Sequence[Pod]
    nodes: Sequence[str]

    @property
    def restarts(self) -> int:
        return sum(pod.restarts for pod in self.pods)


def tab_titles() -> dict[Listing, str]:
    return {
        Listing.WORKLOADS: _("Workloads"),
        Listing.NODES: _("Nodes"),
        Listing.SERVICES: _("Network"),
        Listing.CLAIMS: _("Volume claims"),
        Listing.CONFIGS: _("Configuration"),
        Listing.EVENTS: _("Events"),
    }


def listed_objects(state: K3sState, listing: Listing, namespace: str = "") -> Sequence[KubeObject]:
    objects: Mapping[Listing, Sequence[KubeObject]] = {
        Listing.WORKLOADS: state.top_level_workloads,
        Listing.PODS: state.pods,
        Listing.NODES: state.nodes,
        Listing.SERVICES: (*state.services, *state.ingresses),
        Listing.CLAIMS: state.claims,
        Listing.CONFIGS: state.configs,
        Listing.EVENTS: state.events,
    }
    return [item for item in objects[listing] if not namespace or item.namespace in ("", namespace)]


def table_entry(state: K3sState, item: KubeObject) -> TableEntry:
    pods: Sequence[Pod] = ()
    node_names: set[str] = set()
    match item:
        case Pod():
            pods = [item]
        case Workload():
            pods = [pod for pod in state.pods_of(item) if not pod.is_finished]
        case KubeNode():
            pods = [pod for pod in state.pods_on(item.name) if not pod.is_finished]
        case VolumeClaim():
            node_names.update(state.nodes_for_claim(item.namespace, item.name) or ())
    node_names.update(pod.node_name for pod in pods if pod.node_name)
    return TableEntry(item, diagnose(state, item), pods, sorted(map(state.node_display_name, node_names)))


def ready_count(entry: TableEntry) -> tuple[int, int]:
    """Return the ready and the desired pods of a workload, completions of a job, or containers of a pod."""
    item = entry.item
    if isinstance(item, Pod):
        containers = [container for container in item.containers if not container.is_init]
        return sum(container.ready and not item.node_lost for container in containers), len(containers)
    ready = item.ready if item.is_batch else sum(pod.is_serving for pod in entry.pods)
    return ready, item.desired


def columns_of(listing: Listing) -> list[Column[TableEntry]]:
    builders = {
        Listing.WORKLOADS: _workload_columns,
        Listing.PODS: _workload_columns,
        Listing.NODES: _node_columns,
        Listing.SERVICES: _network_columns,
        Listing.CLAIMS: _claim_columns,
        Listing.CONFIGS: _config_columns,
        Listing.EVENTS: _event_columns,
    }
    return builders[listing]()


def _name_column() -> Column[TableEntry]:
    def name(entry: TableEntry) -> tuple[str, str]:
        item = entry.item
        has_other_name = isinstance(item, KubeNode) and item.display_name != item.name
        return item.name, item.display_name if has_other_name else ""

    return Column(_("Name"), name, ColumnKind.NAME, width=240, icon=lambda entry: ICONS[entry.item.kind])


def _namespace_column() -> Column[TableEntry]:
    return Column(_("Namespace"), lambda entry: entry.item.namespace, width=120)


def _kind_column() -> Column[TableEntry]:
    return Column(_("Kind"), lambda entry: entry.item.kind, width=110)


def _status_column() -> Column[TableEntry]:
    def status(entry: TableEntry) -> tuple[str, str] | None:
        return (entry.diagnosis.display_state, entry.diagnosis.status) if entry.diagnosis.status else None

    return Column(_("Status"), status, ColumnKind.STATE, width=140, tip=lambda entry: entry.diagnosis.explanation)


def _nodes_column() -> Column[TableEntry]:
    return Column(_("Nodes"), lambda entry: summarize_names(entry.nodes, limit=3) or None, width=150)


def _workload_columns() -> list[Column[TableEntry]]:
    def ready(entry: TableEntry) -> str | None:
        return None if entry.item.kind == Kind.CRON_JOB else "/".join(map(count, ready_count(entry)))

    def images(entry: TableEntry) -> str:
        return ", ".join(container.image for container in entry.item.containers if not container.is_init)

    return [
        _name_column(),
        _namespace_column(),
        _kind_column()._replace(hide_below_width=800),
        _status_column(),
        Column(_("Ready"), ready, ColumnKind.NUMBER, width=70),
        Column(_("Restarts"), lambda entry: entry.restarts, ColumnKind.COUNT, width=80),
        _nodes_column(),
        Column(_("Image"), images, ColumnKind.ELIDED, width=STRETCH),
    ]


def _node_columns() -> list[Column[TableEntry]]:
    def cpu(entry: TableEntry) -> tuple[float, str] | None:
        return (Resources.requested_by(entry.pods).cpu / entry.item.cpu, "accent") if entry.item.cpu else None

    def memory(entry: TableEntry) -> tuple[float, str] | None:
        return (Resources.requested_by(entry.pods).memory / entry.item.memory, "accent") if entry.item.memory else None

    return [
        _name_column(),
        _status_column(),
        Column(_("Role"), lambda entry: role_text(entry.item)),
        Column(_("Pods"), lambda entry: len(entry.pods), ColumnKind.COUNT, width=70),
        Column(_("CPU requested"), cpu, ColumnKind.LEVEL, width=150),
        Column(_("Memory requested"), memory, ColumnKind.LEVEL, width=150),
        Column(_("Version"), lambda entry: entry.item.version, width=STRETCH),
    ]


def _network_columns() -> list[Column[TableEntry]]:
    def kind(entry: TableEntry) -> tuple[str, str]:
        return entry.item.kind, entry.item.ingress_class if isinstance(entry.item, Ingress) else entry.item.type

    def addresses(entry: TableEntry) -> str | None:
        item = entry.item
        if isinstance(item, Ingress):
            return ", ".join(item.addresses) or None
        return ", ".join(item.external_addresses) or item.cluster_ip or None

    def targets(entry: TableEntry) -> str | None:
        return ", ".join(entry.item.routes if isinstance(entry.item, Ingress) else entry.item.ports) or None

    return [
        _name_column(),
        _namespace_column(),
        Column(_("Kind"), kind, width=170),
        _status_column(),
        Column(_("Address"), addresses, ColumnKind.MONO, width=150),
        Column(_("Ports and routes"), targets, width=STRETCH),
    ]


def _claim_columns() -> list[Column[TableEntry]]:
    return [
        _name_column(),
        _namespace_column(),
        _status_column(),
        Column(_("Size"), lambda entry: entry.item.capacity or None, ColumnKind.SIZE),
        Column(_("Storage class"), lambda entry: entry.item.storage_class or None, width=130),
        _nodes_column(),
        Column(_("Volume"), lambda entry: entry.item.volume or None, ColumnKind.ELIDED, width=STRETCH),
    ]


def _config_columns() -> list[Column[TableEntry]]:
    return [
        _name_column(),
        _namespace_column(),
        _kind_column(),
        Column(_("Keys"), lambda entry: entry.item.entry_count, ColumnKind.COUNT),
        Column(_("Type"), lambda entry: entry.item.type or None, width=STRETCH),
    ]


def _event_columns() -> list[Column[TableEntry]]:
    def reason(entry: TableEntry) -> tuple[str, str]:
        return "warn" if entry.item.is_warning else "info", entry.item.reason

    return [
        Column(_("Time"), lambda entry: entry.item.last_seen_at, ColumnKind.TIME),
        Column(_("Reason"), reason, ColumnKind.STATE, width=170, tip=lambda entry: entry.item.message),
        Column(_("Object"), lambda entry: entry.item.subject.title, ColumnKind.ELIDED, width=240),
        Column(_("Count"), lambda entry: entry.item.count, ColumnKind.COUNT, width=70, hide_below_width=900),
        Column(_("Message"), lambda entry: entry.item.message, width=STRETCH),
    ]
