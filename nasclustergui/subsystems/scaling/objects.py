"""The scaling policies, which depend on their Swarm service and on the nodes with a scaling engine."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    ClusterObject,
    node_paths,
    open_row_action_id,
    swarm_service_path,
)
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.subsystems.scaling.columns import policy_rows
from nasclustergui.subsystems.scaling.model import ScalingState


def policy_path(service: str) -> str:
    return resource_path("scaling", "policy", service)


def cluster_objects(state: ScalingState) -> Iterator[ClusterObject]:
    engines = node_paths(engine.node for engine in state.engines if engine.installed_version)
    for row in policy_rows(state):
        service = row.policy.service
        yield ClusterObject(
            path=policy_path(service),
            name=service,
            category=_("Scaling policy"),
            icon="trending-up",
            open_action_id=open_row_action_id("scaling.policy", service),
            status=row.badge,
            depends_on=[swarm_service_path(service), *engines],
            is_stale=bool(state.store_error),
        )
