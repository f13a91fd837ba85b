"""The actions of a node's menu, each with a function that says why it is unavailable. No I/O."""

from nasclustergui.cluster.discovery.findings import REVIEW_ACTION
from nasclustergui.cluster.lost_drains import is_drain_lost
from nasclustergui.cluster.rebuild.health import REBUILD_ACTION, REPLACE_ACTION
from nasclustergui.core.i18n import _
from nasclustergui.core.store_kind import cluster_store_kind
from nasclustergui.keyvalue.nodes.hooks import node_records
from nasclustergui.machines.model import NodeState
from nasclustergui.registry import subsystems
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import NodeAction, NodeActionGroup
from nasclustergui.subsystems.gluster.subsystem import GLUSTER


def node_actions() -> tuple[NodeAction, ...]:
    """Return all node actions. Within each group they are in menu order, starting with those that have a button."""
    operations = (
        NodeAction("node.reboot", "power", _("Reboot…"), maintenance_unavailable_reason),
        NodeAction("node.shutdown", "power-off", _("Shut down…"), maintenance_unavailable_reason),
        NodeAction("node.upgrade", "circle-arrow-up", _("Upgrade packages…"), maintenance_unavailable_reason),
        NodeAction("node.drain", "log-out", _("Drain…"), drain_unavailable_reason),
    )
    maintenance = (
        NodeAction("node.maintain", "wrench", _("Rolling maintenance…"), maintenance_unavailable_reason),
        NodeAction("node.end_maintenance", "undo-2", _("End maintenance…"), end_maintenance_unavailable_reason),
        NodeAction("node.undrain", "undo-2", _("Undrain…"), undrain_unavailable_reason),
    )
    membership = (
        NodeAction("node.join", "plus", _("Join cluster…"), join_unavailable_reason),
        NodeAction(REVIEW_ACTION, "search", _("Unchecked services…"), review_unavailable_reason),
        NodeAction("node.undo_join", "undo-2", _("Undo join…"), undo_join_unavailable_reason, destructive=True),
        NodeAction("node.change_address", "network", _("Change address…"), lambda _state, _node: ""),
        NodeAction("node.rename", "pencil", _("Rename…"), maintenance_unavailable_reason),
        NodeAction("node.heartbeat", "heart-pulse", _("Heartbeat service…"), heartbeat_unavailable_reason),
        NodeAction(REBUILD_ACTION, "wrench", _("Rebuild…"), rebuild_unavailable_reason),
        NodeAction(REPLACE_ACTION, "arrow-left-right", _("Replace…"), replacement_unavailable_reason),
    )
    actions = (
        *(action._replace(group=NodeActionGroup.OPERATION) for action in operations),
        *(action._replace(group=NodeActionGroup.MAINTENANCE) for action in maintenance),
        *(action._replace(group=NodeActionGroup.MEMBERSHIP) for action in membership),
        *(action for subsystem in subsystems() for action in subsystem.node_actions()),
        NodeAction("overview.simulate_failure", "unplug", _("Simulate failure"), lambda _state, _node: ""),
        NodeAction("node.remove", "trash-2", _("Remove from cluster…"), removal_unavailable_reason, destructive=True),
    )
    return tuple(sorted(actions, key=lambda action: not action.has_button))


def join_unavailable_reason(state: ClusterState, node: NodeState) -> str:
    if not node.online:
        return _("{node} is not responding.").format(node=node.name)
    is_incomplete = any(
        node.name in subsystem.incomplete_nodes(subsystem_state, state.profile)
        for subsystem, subsystem_state in state.fresh_subsystem_states
    )
    return "" if is_incomplete else _("{node} has fully joined the cluster.").format(node=node.name)


def rebuild_unavailable_reason(state: ClusterState, _node: NodeState) -> str:
    return _("This is the only node in the profile.") if len(state.profile.nodes) < 2 else ""


def replacement_unavailable_reason(state: ClusterState, node: NodeState) -> str:
    if node.online:
        return _("{node} still responds.").format(node=node.name)
    return rebuild_unavailable_reason(state, node)


def heartbeat_unavailable_reason(state: ClusterState, node: NodeState) -> str:
    if cluster_store_kind(state.profile) is None:
        return _("The cluster's profile has neither etcd nor Consul.")
    return "" if node.online else _("{node} is not responding.").format(node=node.name)


def review_unavailable_reason(state: ClusterState, node: NodeState) -> str:
    """Return why the list of daemons whose health the application cannot check is unavailable, or ""."""
    if node.name in state.discovery.scans:
        return ""
    return _("{node} has not been scanned for services yet").format(node=node.name) + "."


def undo_join_unavailable_reason(state: ClusterState, node: NodeState) -> str:
    if not node.online:
        return _("{node} is not responding.").format(node=node.name)
    if reason := next(
        (component.removal_blocker for component in state.components_on(node.name) if component.removal_blocker), ""
    ):
        return reason
    return _("This is the only node in the profile.") if len(state.profile.nodes) < 2 else ""


def maintenance_unavailable_reason(_state: ClusterState, node: NodeState) -> str:
    return "" if node.online else _("{node} is not responding.").format(node=node.name)


def end_maintenance_unavailable_reason(state: ClusterState, node: NodeState) -> str:
    records = node_records(state)
    is_pending = records is not None and node.name in records.pending_maintenance
    return _store_unavailable_reason(state) or (
        "" if is_pending else _("{node} has no pending maintenance.").format(node=node.name)
    )


def drain_unavailable_reason(state: ClusterState, node: NodeState) -> str:
    text = _("{node} is already being drained.").format(node=node.name)
    is_in_effect = _is_drained(state, node) and not is_drain_lost(state, node.name)
    return _store_unavailable_reason(state) or (text if is_in_effect else "")


def undrain_unavailable_reason(state: ClusterState, node: NodeState) -> str:
    text = _("{node} is not being drained.").format(node=node.name)
    return _store_unavailable_reason(state) or ("" if _is_drained(state, node) else text)


def _is_drained(state: ClusterState, node: NodeState) -> bool:
    records = node_records(state)
    return records is not None and node.name in records.drains


def removal_unavailable_reason(state: ClusterState, node: NodeState) -> str:
    """Return why “Remove from cluster…” is unavailable, or "". A dead node can be removed too."""
    if len(state.profile.nodes) < 2:
        return _("This is the only node in the profile.")
    if state.profile.gluster and state.fresh_state_of(GLUSTER) is None:
        return _("Volume status is unavailable.")
    return ""


def _store_unavailable_reason(state: ClusterState) -> str:
    store = cluster_store_kind(state.profile)
    if store is None:
        return _("The profile has neither etcd nor Consul, so this cannot be recorded.")
    records = node_records(state, none_if_stale=True)
    if records is None:
        return _("{store} is not responding.").format(store=store.label)
    return "" if records.has_leader else _("{store} has no leader.").format(store=store.label)
