"""DRBD's resources, which depend on their nodes."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    ClusterObject,
    node_paths,
    open_row_action_id,
)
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
