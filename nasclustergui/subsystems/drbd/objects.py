"""DRBD's resources, which depend on their nodes."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.object_status import members_and_nodes
from nasclustergui.core.objects import (
    ClusterObject,
    node_paths,
    open_row_action_id,
)
from nasclustergui.core.probes import Endpoint
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.subsystems.drbd.health import main_finding
from nasclustergui.subsystems.drbd.model import DrbdState


def drbd_resource_path(name: str) -> str:
    return resource_path("drbd", "resource", name)


def cluster_objects(state: DrbdState) -> Iterator[ClusterObject]:
    for resource in state.resources:
        finding = main_finding(resource)
        yield ClusterObject(
            path=drbd_resource_path(resource.name),
            name=resource.name,
            category=_("DRBD resource"),
            icon="copy",
            open_action_id=open_row_action_id("drbd.open", resource.name),
            status=(finding.severity.name.lower(), finding.status.label),
            depends_on=node_paths(replica.node for replica in resource.replicas),
        )


def problem_objects(state: DrbdState, problem: Problem) -> Iterator[str]:
    if problem.key.startswith(f"drbd/{problem.subject}/"):
        yield drbd_resource_path(problem.subject)


def endpoint_objects(state: DrbdState, endpoint: Endpoint, failed_nodes: Sequence[str]) -> Iterator[str]:
    return members_and_nodes(drbd_resource_path(endpoint.key.split("/")[1]), failed_nodes)
