"""Collect the cluster's objects from its nodes and subsystems."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.cluster.node_status import node_status_label
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import ClusterObject, ObjectGraph, node_path
from nasclustergui.session.state import ClusterState


def build_object_graph(state: ClusterState) -> ObjectGraph:
    return ObjectGraph([*_node_objects(state), *_subsystem_objects(state)])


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
        )


def _subsystem_objects(state: ClusterState) -> Iterator[ClusterObject]:
    for subsystem, subsystem_state in state.subsystem_states:
        is_stale = subsystem.id in state.read_errors
        for item in subsystem.cluster_objects(subsystem.with_probe_results(subsystem_state, state.probes)):
            yield item._replace(is_stale=True) if is_stale else item
