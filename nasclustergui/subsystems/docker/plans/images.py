"""Plans that pull images."""

from collections.abc import Collection

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.docker import postconditions
from nasclustergui.subsystems.docker.commands import docker
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.plans import (
    docker_plan,
    docker_step,
    info_consequence,
    require_engine,
    require_manager_node,
    require_service,
)
from nasclustergui.subsystems.docker.plans.services import replacement_consequences, service_step, update_command

PULL_TIMEOUT = 1800.0  # seconds


@rebuildable_from_fresh_state
def plan_pull(state: DockerState, name: str, cluster: str) -> Plan:
    """Plan updating a service to the image that its tag currently points to in the registry.

    A manager pulls the image first, because `docker service update` only warns and continues if it cannot reach the
    registry.
    """
    service = require_service(state, name)
    spec = service.spec
    if "@" in spec.image:
        text = _("{name} refers to its image by digest, so there is no newer version.").format(name=name)
        raise InvalidInput(text, hint=_("Edit the service and specify the image by tag."))
    node = require_manager_node(state)
    consequences = replacement_consequences(state, service)
    update = service_step(
        _("Update {name} to the pulled image").format(name=name),
        state,
        service,
        update_command(name, "--image", spec.image),
        undo=update_command(name, "--image", spec.pinned_image) if spec.digest else None,
        consequences=consequences,
    )
    undo_conditions = [postconditions.tasks_running(spec)] if spec.digest else []
    update = update.with_postconditions(postconditions.tasks_run_pulled_image(spec, node), after_undo=undo_conditions)
    consequences.append(info_consequence(_("If the image in the registry is unchanged, the tasks keep running")))
    title = _("Pull the image of {name}").format(name=name)
    steps = [_pull_step(node, spec.image), update]
    return docker_plan(
        title,
        cluster,
        locked_resource=("service", name),
        steps=steps,
        consequences=consequences,
        undo=_("Roll back the service."),
    )


@rebuildable_from_fresh_state
def plan_prefetch(state: DockerState, image: str, nodes: Collection[str], cluster: str) -> Plan:
    """Plan pulling an image on nodes that may have to take over a task."""
    steps = [_pull_step(require_engine(state, node).node, image) for node in nodes]
    title = _("Pull {image} on {node}").format(image=image, node=", ".join(nodes))
    consequences = [info_consequence(_("For a private image, these nodes must be logged in to its registry"))]
    return docker_plan(
        title,
        cluster,
        locked_resource=("image",),
        steps=steps,
        consequences=consequences,
        undo=_("Remove the image with “docker image rm”."),
    )


def _pull_step(node: str, image: str) -> Step:
    title = _("Pull {image} on {node}").format(image=image, node=node)
    present = _("{node} has image {image}").format(image=image, node=node)
    pull = docker_step(title, node, docker("pull", "--quiet", image, timeout=PULL_TIMEOUT))
    return pull.with_postconditions(command_succeeds(present, docker("image", "inspect", "--format={{.Id}}", image)))
