"""The tables of the K3s page and of the command line."""

from collections.abc import Mapping, Sequence
from enum import StrEnum
from typing import Any, NamedTuple

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.units import format_count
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


class TableKind(StrEnum):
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

    kube_object: Any
    diagnosis: Diagnosis
    pods: Sequence[Pod]
    nodes: Sequence[str]

    @property
    def restarts(self) -> int:
        return sum(pod.restarts for pod in self.pods)


def tab_titles() -> dict[TableKind, str]:
    return {
        TableKind.WORKLOADS: _("Workloads"),
        TableKind.NODES: _("Nodes"),
        TableKind.SERVICES: _("Network"),
        TableKind.CLAIMS: _("Volume claims"),
        TableKind.CONFIGS: _("Configuration"),
        TableKind.EVENTS: _("Events"),
    }


def listed_objects(state: K3sState, listing: TableKind, namespace: str = "") -> Sequence[KubeObject]:
    objects: Mapping[TableKind, Sequence[KubeObject]] = {
        TableKind.WORKLOADS: state.top_level_workloads,
        TableKind.PODS: state.pods,
        TableKind.NODES: state.nodes,
        TableKind.SERVICES: (*state.services, *state.ingresses),
        TableKind.CLAIMS: state.claims,
        TableKind.CONFIGS: state.config_maps_and_secrets,
        TableKind.EVENTS: state.events,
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


def ready_and_desired(entry: TableEntry) -> tuple[int, int]:
    """Return the ready and the desired pods of a workload, completions of a job, or containers of a pod."""
    item = entry.kube_object
    if isinstance(item, Pod):
        containers = [container for container in item.containers if not container.is_init]
        return sum(container.ready and not item.node_lost for container in containers), len(containers)
    ready = item.ready_count if item.is_batch else sum(pod.is_serving for pod in entry.pods)
    return ready, item.desired_count


def columns_of(listing: TableKind) -> list[Column[TableEntry]]:
    builders = {
        TableKind.WORKLOADS: _workload_columns,
        TableKind.PODS: _workload_columns,
        TableKind.NODES: _node_columns,
        TableKind.SERVICES: _network_columns,
        TableKind.CLAIMS: _claim_columns,
        TableKind.CONFIGS: _config_columns,
        TableKind.EVENTS: _event_columns,
    }
    return builders[listing]()


def _name_column() -> Column[TableEntry]:
    def name(entry: TableEntry) -> tuple[str, str]:
        item = entry.kube_object
        has_other_name = isinstance(item, KubeNode) and item.display_name != item.name
        return item.name, item.display_name if has_other_name else ""

    return Column(_("Name"), name, ColumnKind.NAME, width=240, icon=lambda entry: ICONS[entry.kube_object.kind])


def _namespace_column() -> Column[TableEntry]:
    return Column(_("Namespace"), lambda entry: entry.kube_object.namespace, width=120)


def _kind_column() -> Column[TableEntry]:
    return Column(_("Kind"), lambda entry: entry.kube_object.kind, width=110)


def _status_column() -> Column[TableEntry]:
    def status(entry: TableEntry) -> tuple[str, str] | None:
        return (entry.diagnosis.display_state, entry.diagnosis.status_label) if entry.diagnosis.status_label else None

    return Column(_("Status"), status, ColumnKind.STATE, width=140, tip=lambda entry: entry.diagnosis.explanation)


def _nodes_column() -> Column[TableEntry]:
    return Column(_("Nodes"), lambda entry: summarize_names(entry.nodes, limit=3) or None, width=150)


def _workload_columns() -> list[Column[TableEntry]]:
    def ready(entry: TableEntry) -> str | None:
        return (
            None if entry.kube_object.kind == Kind.CRON_JOB else "/".join(map(format_count, ready_and_desired(entry)))
        )

    def images(entry: TableEntry) -> str:
        return ", ".join(container.image for container in entry.kube_object.containers if not container.is_init)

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
        return (
            (Resources.requested_by(entry.pods).cpu / entry.kube_object.allocatable_cpu, "accent")
            if entry.kube_object.allocatable_cpu
            else None
        )

    def memory(entry: TableEntry) -> tuple[float, str] | None:
        return (
            (Resources.requested_by(entry.pods).memory / entry.kube_object.allocatable_memory, "accent")
            if entry.kube_object.allocatable_memory
            else None
        )

    return [
        _name_column(),
        _status_column(),
        Column(_("Role"), lambda entry: role_text(entry.kube_object)),
        Column(_("Pods"), lambda entry: len(entry.pods), ColumnKind.COUNT, width=70),
        Column(_("CPU requested"), cpu, ColumnKind.METER, width=150),
        Column(_("Memory requested"), memory, ColumnKind.METER, width=150),
        Column(_("Version"), lambda entry: entry.kube_object.version, width=STRETCH),
    ]


def _network_columns() -> list[Column[TableEntry]]:
    def kind(entry: TableEntry) -> tuple[str, str]:
        return entry.kube_object.kind, entry.kube_object.ingress_class if isinstance(
            entry.kube_object, Ingress
        ) else entry.kube_object.type

    def addresses(entry: TableEntry) -> str | None:
        item = entry.kube_object
        if isinstance(item, Ingress):
            return ", ".join(item.addresses) or None
        return ", ".join(item.external_addresses) or item.cluster_ip or None

    def targets(entry: TableEntry) -> str | None:
        return (
            ", ".join(entry.kube_object.routes if isinstance(entry.kube_object, Ingress) else entry.kube_object.ports)
            or None
        )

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
        Column(_("Size"), lambda entry: entry.kube_object.capacity or None, ColumnKind.SIZE),
        Column(_("Storage class"), lambda entry: entry.kube_object.storage_class or None, width=130),
        _nodes_column(),
        Column(_("Volume"), lambda entry: entry.kube_object.volume or None, ColumnKind.ELIDED, width=STRETCH),
    ]


def _config_columns() -> list[Column[TableEntry]]:
    return [
        _name_column(),
        _namespace_column(),
        _kind_column(),
        Column(_("Keys"), lambda entry: entry.kube_object.entry_count, ColumnKind.COUNT),
        Column(_("Type"), lambda entry: entry.kube_object.type or None, width=STRETCH),
    ]


def _event_columns() -> list[Column[TableEntry]]:
    def reason(entry: TableEntry) -> tuple[str, str]:
        return "warn" if entry.kube_object.is_warning else "info", entry.kube_object.reason

    return [
        Column(_("Time"), lambda entry: entry.kube_object.last_seen_at, ColumnKind.TIME),
        Column(_("Reason"), reason, ColumnKind.STATE, width=170, tip=lambda entry: entry.kube_object.message),
        Column(_("Object"), lambda entry: entry.kube_object.subject.kind_and_name, ColumnKind.ELIDED, width=240),
        Column(_("Count"), lambda entry: entry.kube_object.count, ColumnKind.COUNT, width=70, hide_below_width=900),
        Column(_("Message"), lambda entry: entry.kube_object.message, width=STRETCH),
    ]
