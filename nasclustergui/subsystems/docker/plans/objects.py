"""Plans for standalone containers, networks, secrets, configs and volumes."""

import re
from collections.abc import Collection

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.docker import postconditions
from nasclustergui.subsystems.docker.checks import ContainerIsKept
from nasclustergui.subsystems.docker.commands import docker
from nasclustergui.subsystems.docker.model import Container, DockerState
from nasclustergui.subsystems.docker.plans import (
    docker_plan,
    docker_step,
    info_consequence,
    not_in_swarm_error,
    require_manager_node,
    warning_consequence,
)

MAX_CONTENT_BYTES = {"secret": 500 * 1024, "config": 1000 * 1024}  # bytes
CONTAINER_TIMEOUT = 600.0  # seconds; a container may have a long --stop-timeout


def require_container(state: DockerState, node: str, name: str) -> Container:
    """Return a standalone container. Raise NotFound, or InvalidInput if its node is unavailable."""
    engine = state.engine(node)
    if engine and engine.error:
        raise InvalidInput(engine.error)
    for container in engine.standalone_containers if engine else ():
        if container.name == name:
            return container
    raise NotFound(_("There is no container “{name}” on {node}.").format(name=name, node=node), field="name")


@rebuildable_from_fresh_state
def plan_container_action(state: DockerState, node: str, name: str, action: str, cluster: str) -> Plan:
    """Plan an action on a container: "start", "stop", "restart" or "remove"."""
    container = require_container(state, node, name)
    is_running = container.state == "running"
    if (action == "start" and is_running) or (action == "stop" and not container.is_active):
        raise AlreadyInEffect(_("Container {name} is already in that state.").format(name=name))
    make_step = {"start": _start_step, "stop": stop_step, "restart": _restart_step, "remove": _remove_step}[action]
    change = make_step(node, container)
    consequences = (
        [warning_consequence(_("{name} is unavailable while it is stopped").format(name=name))] if is_running else []
    )
    undo = ""
    if container.auto_remove and action in ("stop", "remove"):
        consequences.append(auto_removal_warning(container))
        undo = _("This cannot be undone.")
    elif container.auto_remove:
        title = _("If {name} fails to start or exits, Docker deletes it").format(name=name)
        consequences.append(warning_consequence(title, auto_removal_warning(container).text))
    elif action == "remove":
        text = _("Its volumes and directories are kept on the node.")
        consequences.append(warning_consequence(_("Files written inside the container are lost"), text))
        undo = _("This cannot be undone.")
    return docker_plan(
        change.title,
        cluster,
        locked_resource=("container", node, name),
        steps=[change],
        consequences=consequences,
        undo=undo,
    )


def auto_removal_warning(container: Container) -> Consequence:
    """Return the consequence of stopping a container that was started with --rm."""
    title = _("Docker deletes container {name}, which was started with --rm").format(name=container.name)
    text = _("Its settings and the files written inside it are lost. Named volumes and directories are kept.")
    if container.anonymous_volumes:
        loss_text = _("The data in its anonymous volumes is lost: {paths}.")
        text = join_sentences(loss_text.format(paths=", ".join(container.anonymous_volumes)), text)
    return Consequence(Severity.CRITICAL, title, text)


def _start_step(node: str, container: Container) -> Step:
    name = container.name
    title = _("Start container {name}").format(name=name)
    start = docker("start", name, timeout=CONTAINER_TIMEOUT)
    started = postconditions.container_started(node, name)
    if container.auto_remove:
        return docker_step(title, node, start, risk=Risk.CAUTION).with_postconditions(started)
    stop = docker("stop", name, timeout=CONTAINER_TIMEOUT)
    change = with_preconditions(docker_step(title, node, start, undo=stop), before_undo=[ContainerIsKept(name)])
    return change.with_postconditions(started, after_undo=[postconditions.container_stopped(node, name)])


def stop_step(node: str, container: Container) -> Step:
    """Return the stop step. It can be undone only if Docker keeps the container."""
    name = container.name
    stop = docker("stop", name, timeout=CONTAINER_TIMEOUT)
    if container.auto_remove:
        title = _("Stop and delete container {name}").format(name=name)
        return docker_step(title, node, stop, risk=Risk.DESTRUCTIVE).with_postconditions(
            postconditions.container_removed(node, name)
        )
    title = _("Stop container {name}").format(name=name)
    start = docker("start", name, timeout=CONTAINER_TIMEOUT)
    change = with_preconditions(docker_step(title, node, stop, undo=start, risk=Risk.CAUTION), ContainerIsKept(name))
    stopped = postconditions.container_stopped(node, name)
    return change.with_postconditions(stopped, after_undo=[postconditions.container_started(node, name)])


def _restart_step(node: str, container: Container) -> Step:
    """Return the restart step. Docker keeps a --rm container during a restart, but deletes it if it then fails."""
    name = container.name
    risk = Risk.DESTRUCTIVE if container.auto_remove else Risk.CAUTION
    restart = docker("restart", name, timeout=CONTAINER_TIMEOUT)
    change = docker_step(_("Restart container {name}").format(name=name), node, restart, risk=risk)
    if not container.auto_remove:
        change = with_preconditions(change, ContainerIsKept(name))
    return change.with_postconditions(postconditions.container_started(node, name))


def _remove_step(node: str, container: Container) -> Step:
    name = container.name
    remove = docker("rm", "--force", name, timeout=CONTAINER_TIMEOUT)
    change = docker_step(_("Remove container {name}").format(name=name), node, remove, risk=Risk.DESTRUCTIVE)
    if not container.auto_remove:
        change = with_preconditions(change, ContainerIsKept(name))
    return change.with_postconditions(postconditions.container_removed(node, name))


@rebuildable_from_fresh_state
def plan_start_at_boot(state: DockerState, node: str, name: str, cluster: str) -> Plan:
    """Plan a restart policy under which the container starts again after a reboot."""
    require_container(state, node, name)
    title = _("Start container {name} whenever {node} boots").format(name=name, node=node)
    change = docker_step(title, node, docker("update", "--restart=unless-stopped", name))
    change = change.with_postconditions(postconditions.container_has_restart_policy(node, name, "unless-stopped"))
    consequences = [
        info_consequence(_("Docker also restarts the container whenever it exits, unless it is stopped manually"))
    ]
    undo = _("Restore its previous policy with “docker update --restart”.")
    return docker_plan(
        title,
        cluster,
        locked_resource=("container", node, name),
        steps=[change],
        consequences=consequences,
        undo=undo,
    )


@rebuildable_from_fresh_state
def plan_create_object(
    state: DockerState, kind: str, name: str, content: bytes | Secret, cluster: str, options: Collection[str] = ()
) -> Plan:
    """Plan a new "network", "secret" or "config".

    `options` are passed to `docker … create`, for example "--attachable".
    """
    if not re.fullmatch(r"[A-Za-z0-9]([\w.-]{0,62}[A-Za-z0-9])?", name, re.ASCII):
        raise InvalidInput(_("A name may contain up to 64 letters, digits, “-”, “_” and “.”."), field="name")
    if any(
        (docker_object.kind, docker_object.name) == (kind, name) and not docker_object.node
        for docker_object in state.objects
    ):
        raise NameTaken(_("The name “{name}” is already in use.").format(name=name), field="name")
    stdin = content.encode() if isinstance(content, Secret) else content
    if kind in MAX_CONTENT_BYTES and not 0 < len(stdin) <= MAX_CONTENT_BYTES[kind]:
        text = _("The content must be between 1 byte and {maximum}, but is {size}.")
        raise InvalidInput(
            text.format(maximum=format_size(MAX_CONTENT_BYTES[kind]), size=format_size(len(stdin))), field="content"
        )
    title, text = {
        "network": (_("Create network {name}"), _("Services attached to the network can reach each other by name")),
        "secret": (
            _("Create secret {name}"),
            _("Only services that are granted access can read the secret, in /run/secrets"),
        ),
        "config": (_("Create config {name}"), _("A config cannot be changed later, only replaced")),
    }[kind]
    arguments = ("--driver", "overlay", *options, name) if kind == "network" else (*options, name, "-")
    command = docker(kind, "create", *arguments, stdin=stdin)
    undo = docker(kind, "rm", name)
    create = docker_step(title.format(name=name), require_manager_node(state), command, undo=undo)
    exists = postconditions.resource_exists(kind, name)
    steps = [create.with_postconditions(exists, after_undo=[postconditions.resource_removed(kind, name)])]
    return docker_plan(
        steps[0].title,
        cluster,
        locked_resource=(kind, name),
        steps=steps,
        consequences=[info_consequence(text)],
        undo=_("Remove it again."),
    )


@rebuildable_from_fresh_state
def plan_remove_object(state: DockerState, kind: str, name: str, node: str, cluster: str) -> Plan:
    """Plan the removal of an object. `node` is given for a volume, and is "" for a swarm object."""
    if not any(
        (docker_object.kind, docker_object.name, docker_object.node) == (kind, name, node)
        for docker_object in state.objects
    ):
        message = _("“{name}” does not exist.").format(name=name)
        if not node:
            raise not_in_swarm_error(state, message, field="name")
        if (engine := state.engine(node)) and engine.error:
            raise InvalidInput(engine.error)
        raise NotFound(message, field="name")
    member_ids = {member.id for member in state.members if node in ("", member.profile_node)}
    candidates = [
        service
        for service in state.services
        if not node or any(task.node_id in member_ids for task in service.running_tasks)
    ]
    if users := ", ".join(service.name for service in candidates if (kind, name) in service.spec.used_objects):
        raise InvalidInput(_("“{name}” is used by {services}.").format(services=users, name=name))
    title, text = {
        "network": (_("Remove network {name}"), _("Standalone containers can no longer use the network either")),
        "secret": (_("Remove secret {name}"), _("Its content is lost")),
        "config": (_("Remove config {name}"), _("Its content is lost")),
        "volume": (_("Remove volume {name}"), _("All data in the volume is lost")),
    }[kind]
    risk = Risk.CAUTION if kind == "network" else Risk.DESTRUCTIVE
    remove = docker_step(
        title.format(name=name), node or require_manager_node(state), docker(kind, "rm", name), risk=risk
    )
    steps = [remove.with_postconditions(postconditions.resource_removed(kind, name, node))]
    return docker_plan(
        steps[0].title,
        cluster,
        locked_resource=(kind, name),
        steps=steps,
        consequences=[warning_consequence(text)],
        undo=_("Create it again."),
    )
