"""Collect the cluster's objects from its nodes and subsystems."""

from collections.abc import Iterator

from nasclustergui.cluster.disks.objects import NodeStorage
from nasclustergui.cluster.node_status import node_status_label
from nasclustergui.core.i18n import _
from nasclustergui.core.object_status import NO_FAULTS, ObjectStatuses
from nasclustergui.core.objects import ClusterObject, ObjectGraph, node_path
from nasclustergui.machines.model import NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState


def build_object_graph(state: ClusterState, statuses: ObjectStatuses = NO_FAULTS) -> ObjectGraph:
    objects = {item.path: item for item in (*_node_objects(state), *_subsystem_objects(state))}
    for node in state.nodes.nodes:
        _add_disks(objects, state, node)
    for path in statuses.faults.keys() & objects.keys():
        status = statuses.status_of(path, *objects[path].status[:2])
        if status.reason:
            objects[path] = objects[path]._replace(status=status)
    unread = [*state.read_errors, *(subsystem.id for subsystem in state.never_read_subsystems)]
    return ObjectGraph(objects.values(), unread_subsystems=unread)


def _add_disks(objects: dict[str, ClusterObject], state: ClusterState, node: NodeState) -> None:
    """Add the node's disks, and put them between the node and the objects whose data they hold."""
    storage = NodeStorage(state, node)
    objects.update((disk.path, disk) for disk in storage.objects())
    for component in state.components_on(node.name):
        item = objects.get(component.object_path)
        if item is not None and (disks := storage.paths_holding(component)):
            others = (path for path in item.depends_on if path != node_path(node.name))
            objects[item.path] = item._replace(depends_on=[*others, *disks])


def _node_objects(state: ClusterState) -> Iterator[ClusterObject]:
    for node in state.nodes.nodes:
        status = node_status_label(state, node)
        yield ClusterObject(
            path=node_path(node.name),
            name=node.name,
            category=_("Node"),
            icon="server",
            open_action_id=f"node.open:{node.name}",
            status=(status.display_state, status.label, status.detail),
            json_state=_json_state(state, node, status.display_state),
        )


def _json_state(state: ClusterState, node: NodeState, display_state: str) -> str:
    """A node that is down is "stale", and one that must stay up is "warn"."""
    if node.connection_state is LinkState.LOST:
        return "stale"
    must_stay_up = any(component.node_severity == "info" for component in state.components_on(node.name))
    return "warn" if must_stay_up and display_state in ("info", "drain") else ""


def _subsystem_objects(state: ClusterState) -> Iterator[ClusterObject]:
    for subsystem, subsystem_state in state.subsystem_states:
        is_stale = subsystem.id in state.read_errors
        for item in subsystem.cluster_objects(subsystem_state):
            yield item._replace(is_stale=True) if is_stale else item
