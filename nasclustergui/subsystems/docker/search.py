"""What the search finds on the Docker Swarm page: services, stacks, standalone containers and their actions."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.docker.model import DockerState, SwarmService

_action = partial(SearchItem, kind=SearchKind.ACTION)


def search_items(state: DockerState) -> Iterator[SearchItem]:
    if not state.swarm_id and all(engine.docker_missing for engine in state.engines):
        return
    tab = partial(SearchItem, kind=SearchKind.PAGE, icon="container", parent_name="Docker Swarm")
    yield tab(_("Services"), "docker.tab:services", keywords="services stacks tasks")
    yield tab(_("Nodes"), "docker.tab:nodes", keywords="swarm managers workers")
    yield tab(_("Containers"), "docker.tab:containers", keywords="containers")
    yield tab(_("Networks and data"), "docker.tab:objects", keywords="networks volumes secrets configs")
    for engine in state.engines:
        for container in engine.standalone_containers:
            command = f"docker.container:{engine.node}/{container.name}"
            yield SearchItem(
                container.name, command, icon="container", parent_name=engine.node, category=_("Container")
            )
    if not state.swarm_id:
        yield _action(_("Create swarm…"), "docker.init", icon="plus", keywords="create init docker swarm")
        return
    yield _action(_("Create service…"), "docker.create", icon="plus", keywords="create new docker service")
    yield _action(_("Deploy stack…"), "docker.deploy", icon="boxes", keywords="deploy stack docker compose")
    yield _action(_("Add nodes…"), "docker.join", icon="plus", parent_name="Docker Swarm", keywords="add join nodes")
    for name in state.stacks:
        yield SearchItem(name, f"docker.open-stack:{name}", icon="boxes", category=_("Stack"), keywords="stack")
        action = partial(_action, parent_name=name, category=_("Stack"))
        yield action(_("Redeploy…"), f"docker.redeploy-stack:{name}", icon="pencil", keywords="redeploy stack")
        yield action(_("Remove…"), f"docker.remove-stack:{name}", icon="trash-2", keywords="remove", destructive=True)
    for service in state.services:
        yield from _service_items(service)


def _service_items(service: SwarmService) -> Iterator[SearchItem]:
    name = service.name
    keywords = f"service {service.spec.image}"
    yield SearchItem(name, f"docker.open:{name}", icon="container", category=_("Service"), keywords=keywords)
    action = partial(_action, parent_name=name, category=_("Service"))
    if not service.spec.is_global:
        yield action(_("Scale…"), f"docker.scale:{name}", icon="trending-up", keywords="scale replicas")
    if service.previous_spec is not None:
        yield action(_("Roll back…"), f"docker.rollback:{name}", icon="undo-2", keywords="roll back rollback")
    yield action(_("Edit…"), f"docker.edit:{name}", icon="pencil", keywords="edit update")
    yield action(_("Restart…"), f"docker.restart:{name}", icon="rotate-cw", keywords="restart")
    yield action(_("Logs"), f"docker.logs:{name}", icon="scroll-text", keywords="logs")
    yield action(_("Remove…"), f"docker.remove:{name}", icon="trash-2", keywords="remove delete", destructive=True)
