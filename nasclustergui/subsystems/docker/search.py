"""What the search finds on the Docker Swarm page: services, stacks, standalone containers and their actions."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.actions import action_items, object_action_items
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    open_row_action_id,
)
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.docker import actions
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.row_data import stack_key


def search_items(state: DockerState) -> Iterator[SearchItem]:
    if not state.swarm_id and all(engine.docker_missing for engine in state.engines):
        return
    service_actions = actions.service_actions()
    for tab, title, keywords, row_actions in (
        ("services", _("Services"), "services stacks tasks", service_actions),
        ("nodes", _("Nodes"), "swarm managers workers", actions.member_actions()),
        ("containers", _("Containers"), "containers", actions.container_actions()),
        ("objects", _("Networks and data"), "networks volumes secrets configs", actions.object_actions()),
    ):
        yield SearchItem(title, f"docker.tab:{tab}", SearchKind.PAGE, "container", "Docker Swarm", keywords=keywords)
        yield from action_items(row_actions, f"docker.tab:{tab}", parent_name="Docker Swarm", category=title)
    for engine in state.engines:
        for container in engine.standalone_containers:
            command = open_row_action_id("docker.tab:containers", f"{engine.node}/{container.name}")
            yield SearchItem(
                container.name, command, icon="container", parent_name=engine.node, category=_("Container")
            )
    offered = [actions.swarm_actions()[name] for name in (("create", "deploy") if state.swarm_id else ("init",))]
    yield from action_items(offered, "page:docker", parent_name="Docker Swarm")
    actions_on = partial(object_action_items, service_actions, "docker.tab:services")
    for name, services in state.stacks.items():
        command = open_row_action_id("docker.tab:services", stack_key(name))
        yield SearchItem(name, command, icon="boxes", category=_("Stack"), keywords="stack")
        yield from actions_on(tuple(services), name, _("Stack"), row_key=stack_key(name))
    for service in state.services:
        name = service.name
        keywords = f"service {service.spec.image}"
        yield SearchItem(name, f"docker.open:{name}", icon="container", category=_("Service"), keywords=keywords)
        yield from actions_on(service, name, _("Service"))
