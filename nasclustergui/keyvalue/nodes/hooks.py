"""What the records about nodes contribute to the Nodes page, through the subsystem of either store."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.store_kind import cluster_store_kind
from nasclustergui.core.units import short_time
from nasclustergui.keyvalue.nodes.health import drain_note
from nasclustergui.keyvalue.nodes.model import NodeRecords
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import NodeComponent, Role


def node_records(state: ClusterState, *, none_if_stale: bool = False) -> NodeRecords | None:
    """Return the records in the cluster's own store, or None if it has none or it was never read.

    With `none_if_stale`, also return None if its latest reading failed.
    """
    store = cluster_store_kind(state.profile)
    if store is None or store not in state.states_by_subsystem or (none_if_stale and store in state.read_errors):
        return None
    records: NodeRecords = state.states_by_subsystem[store].node_records
    return records


def registered_roles(records: NodeRecords) -> dict[str, Role]:
    """Return each node's current role or, marked as stale, the one that it last registered."""
    last = {node: Role(name, stale=True) for node, name in records.last_roles.items()}
    return last | {
        registration.name: Role(registration.role) for registration in records.registrations if registration.role
    }


def drain_notes(records: NodeRecords) -> dict[str, str]:
    return {node: drain_note(drain) for node, drain in records.drains.items()}


def drain_components(records: NodeRecords) -> Iterator[NodeComponent]:
    for drain in records.drains.values():
        since = _("since {time}").format(time=short_time(drain.created_at)) if drain.created_at else ""
        detail = ", ".join(part for part in (since, drain.created_by) if part)
        yield NodeComponent(drain.node, node_severity="drain", status_text=_("Draining"), status_detail=detail)


def missing_heartbeats(records: NodeRecords) -> dict[str, str]:
    """Return the nodes without a heartbeat: all of them if no node is registered."""
    none_registered = not records.registrations and not records.error
    return dict.fromkeys(records.expected_nodes if none_registered else records.unregistered_nodes, _("no heartbeat"))
