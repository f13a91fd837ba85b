"""Consul's services, which depend on the nodes of their instances."""

from collections.abc import Iterator

from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.object_status import members_and_nodes
from nasclustergui.core.objects import (
    ClusterObject,
    node_paths,
    open_row_action_id,
    registered_service_path,
)
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.subsystems.consul.model import ConsulState
from nasclustergui.subsystems.consul.wording import service_badge


def cluster_objects(state: ConsulState) -> Iterator[ClusterObject]:
    for name, service in state.services.items():
        yield ClusterObject(
            path=registered_service_path(StoreKind.CONSUL, name),
            name=name,
            category=_("Consul service"),
            icon="waypoints",
            open_action_id=open_row_action_id("consul.show:services", name),
            status=service_badge(service),
            depends_on=node_paths(state.display_name(instance.node) for instance in service.instances),
            is_stale=not state.has_leader,
        )


def problem_objects(state: ConsulState, problem: Problem) -> Iterator[str]:
    match problem.key.split("/")[1:]:
        case ["service", name]:
            yield registered_service_path(StoreKind.CONSUL, name)
        case ["port" | "sync" | "unlisted" | "check", node, *_]:
            yield from members_and_nodes("consul", [node])
