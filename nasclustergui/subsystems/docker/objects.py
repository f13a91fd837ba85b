"""Swarm services, which depend on their networks, data and nodes, and standalone containers."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    ClusterObject,
    node_path,
    node_paths,
    open_row_action_id,
    swarm_service_path,
)
from nasclustergui.core.probes import Endpoint
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.subsystems.docker.badges import (
    OBJECT_ICONS,
    container_badge_state,
    object_kind_labels,
    service_badge,
)
from nasclustergui.subsystems.docker.model import DockerObject, DockerState, SwarmService
from nasclustergui.subsystems.docker.row_data import object_key


def docker_object_path(item: DockerObject) -> str:
    return resource_path("docker", item.kind, item.node, item.name)


def container_path(node: str, name: str) -> str:
    return resource_path("docker", "container", node, name)


def cluster_objects(state: DockerState) -> Iterator[ClusterObject]:
    labels = object_kind_labels()
    paths_by_name: dict[tuple[str, str], list[str]] = {}
    for item in state.objects:
        path = docker_object_path(item)
        paths_by_name.setdefault((item.kind, item.name), []).append(path)
        yield ClusterObject(
            path=path,
            name=item.name,
            category=labels[item.kind],
            icon=OBJECT_ICONS[item.kind],
            open_action_id=open_row_action_id("docker.tab:objects", object_key(item)),
            depends_on=node_paths([item.node]),
            detail=item.node,
        )
    for service in state.services:
        used = [path for entry in service.spec.used_objects for path in paths_by_name.get(entry, ())]
        yield ClusterObject(
            path=swarm_service_path(service.name),
            name=service.name,
            category=_("Swarm service"),
            icon="container",
            open_action_id=f"docker.open:{service.name}",
            status=service_badge(state, service),
            depends_on=[*used, *node_paths(_task_nodes(state, service))],
            is_stale=not state.has_quorum,
        )
    yield from _containers(state)


def _task_nodes(state: DockerState, service: SwarmService) -> Iterator[str]:
    members = (state.members_by_id.get(task.node_id) for task in service.running_tasks)
    return (member.name for member in members if member is not None)


def _containers(state: DockerState) -> Iterator[ClusterObject]:
    for engine in state.engines:
        for container in engine.standalone_containers:
            yield ClusterObject(
                path=container_path(engine.node, container.name),
                name=container.name,
                category=_("Container"),
                icon="container",
                open_action_id=open_row_action_id("docker.tab:containers", f"{engine.node}/{container.name}"),
                status=(container_badge_state(container), container.state.capitalize()),
                depends_on=[node_path(engine.node)],
                is_stale=bool(engine.error),
            )


def problem_objects(state: DockerState, problem: Problem) -> Iterator[str]:
    return _objects_of_key(problem.key)


def endpoint_objects(state: DockerState, endpoint: Endpoint, failed_nodes: Sequence[str]) -> Iterator[str]:
    return _objects_of_key(endpoint.key)


def _objects_of_key(key: str) -> Iterator[str]:
    match key.split("/")[1:]:
        case ["service", name, *_]:
            yield swarm_service_path(name)
        case ["container" | "engine" | "bind", node, name, *_]:
            yield container_path(node, name)
