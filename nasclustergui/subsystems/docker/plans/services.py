"""Plans that create, change and remove services."""

import re
from collections.abc import Collection, Iterator
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import DASH, format_count
from nasclustergui.subsystems.docker import postconditions
from nasclustergui.subsystems.docker.commands import docker
from nasclustergui.subsystems.docker.model import DockerState, ServiceSpec, SwarmService
from nasclustergui.subsystems.docker.placement import ineligibility_reason, is_unbalanced, satisfies_constraint
from nasclustergui.subsystems.docker.plans import (
    docker_plan,
    docker_step,
    info_consequence,
    require_manager_node,
    require_member,
    require_service,
    warning_consequence,
)
from nasclustergui.subsystems.docker.plans.objects import require_container, stop_step
from nasclustergui.subsystems.docker.spec import create_arguments, differences, update_arguments
from nasclustergui.subsystems.docker.stuck_updates import start_first_advice, why_update_would_wait

_SWARM_OBJECT_KINDS = ("network", "secret", "config")
# settings that can change without replacing tasks
_IN_PLACE_SETTINGS = re.compile(r"replicas|label|update-.*|rollback-.*")


@rebuildable_from_fresh_state
def plan_create(state: DockerState, spec: ServiceSpec, cluster: str) -> Plan:
    if existing := state.services_by_name.get(spec.name):
        error_class = NameTaken if differences(existing.spec, spec) else AlreadyInEffect
        raise error_class(_("A service “{name}” already exists.").format(name=spec.name), field="name")
    title = _("Create service {name}").format(name=spec.name)
    remove = docker("service", "rm", spec.name)
    create = docker_step(
        title,
        require_manager_node(state),
        _create_command(spec),
        undo=remove,
        background_task="service",
        driver_args={"services": spec.name},
    ).with_postconditions(
        postconditions.tasks_converged(spec),
        postconditions.service_has_settings(spec),
        after_undo=[postconditions.service_removed(spec.name)],
    )
    return docker_plan(
        title,
        cluster,
        locked_resource=("service", spec.name),
        steps=[create],
        consequences=spec_warnings(state, spec),
        undo=_("Remove the service."),
    )


@rebuildable_from_fresh_state
def plan_change(state: DockerState, name: str, spec: ServiceSpec, cluster: str) -> Plan:
    service = require_service(state, name)
    old_spec = service.spec
    # an empty update resumes a paused one
    if not (arguments := update_arguments(old_spec, spec)) and not service.update_status.state.endswith("paused"):
        raise AlreadyInEffect(_("{name} already has these settings.").format(name=name))
    if old_spec.digest and old_spec.image != spec.image:  # undo must restore the exact image
        old_spec = old_spec.with_setting("image", old_spec.pinned_image)
    title = _("Change service {name}").format(name=name)
    task_consequences = (
        _change_consequences(state, service, spec) if arguments else replacement_consequences(state, service)
    )
    try:
        undo = update_command(name, *update_arguments(spec, old_spec)) if arguments else None
    except InvalidInput:  # only a rollback can undo it, for example setting a first logging driver
        undo = None
    change = service_step(
        title, state, service, update_command(name, *arguments), undo=undo, consequences=task_consequences
    )
    change = _with_settings_verified(change, service, spec)
    all_consequences = [
        *spec_warnings(state, spec, service.spec),
        *task_consequences,
        *_setting_changes(service.spec, spec),
    ]
    if not arguments:
        all_consequences.append(info_consequence(_("The paused update is resumed")))
    return docker_plan(
        title,
        cluster,
        locked_resource=("service", name),
        steps=[change],
        consequences=all_consequences,
        undo=_("Roll back the service."),
    )


@rebuildable_from_fresh_state
def plan_scale(state: DockerState, name: str, replicas: int, cluster: str) -> Plan:
    service = require_service(state, name)
    old_spec = service.spec
    if old_spec.is_global or replicas < 0:
        text = _("{name} is a global service, so it has no replica count.")
        text = text.format(name=name) if old_spec.is_global else _("The replica count must be 0 or more.")
        raise InvalidInput(text, field="replicas")
    if old_spec.replicas == replicas:
        text = ngettext("{name} already has {n} replica.", "{name} already has {n} replicas.", replicas)
        raise AlreadyInEffect(text.format(name=name, n=format_count(replicas)))
    template = _("Scale {name} from {old} to {new}")
    title = template.format(name=name, old=format_count(old_spec.replicas), new=format_count(replicas))
    undo_title = template.format(name=name, old=format_count(replicas), new=format_count(old_spec.replicas))
    command, undo = (docker("service", "scale", "--detach", f"{name}={n}") for n in (replicas, old_spec.replicas))
    scaled = old_spec.with_setting("replicas", str(replicas))
    task_consequences = _change_consequences(state, service, scaled)
    scale = service_step(title, state, service, command, undo=undo, consequences=task_consequences)
    all_consequences = [*task_consequences, *spec_warnings(state, scaled, old_spec)]
    return docker_plan(
        title,
        cluster,
        locked_resource=("service", name),
        steps=[_with_settings_verified(scale.with_undo_title(undo_title), service, scaled)],
        consequences=all_consequences,
    )


@rebuildable_from_fresh_state
def plan_restart(state: DockerState, name: str, cluster: str) -> Plan:
    """Plan replacing all tasks of a service, with unchanged settings and image."""
    service = require_service(state, name)
    if not service.desired_task_count and not service.spec.is_global:
        raise InvalidInput(_("{name} is scaled to 0, so there is no task to restart.").format(name=name))
    title = _("Restart service {name}").format(name=name)
    consequences = replacement_consequences(state, service)
    restart = service_step(title, state, service, update_command(name, "--force"), consequences=consequences)
    restart = replace(restart, risk=Risk.CAUTION).with_postconditions(postconditions.tasks_replaced(service))
    undo = _("There is nothing to undo: the service settings do not change.")
    return docker_plan(
        title, cluster, locked_resource=("service", name), steps=[restart], consequences=consequences, undo=undo
    )


@rebuildable_from_fresh_state
def plan_rollback(state: DockerState, name: str, cluster: str) -> Plan:
    """Plan a rollback of the service's last change."""
    rollback = rollback_step(state, name)
    service = require_service(state, name)
    previous = service.previous_spec or service.spec
    all_consequences = [*rollback_consequences(state, service), *_setting_changes(service.spec, previous)]
    undo = _("Roll back again to reapply the change.")
    return docker_plan(
        rollback.title,
        cluster,
        locked_resource=("service", name),
        steps=[rollback],
        consequences=all_consequences,
        undo=undo,
    )


def rollback_consequences(state: DockerState, service: SwarmService) -> list[Consequence]:
    """Return the consequences for the running tasks. Docker replaces them by the rollback policy, not the update's."""
    restored = service.previous_spec or service.spec
    for setting in ("order", "parallelism"):
        restored = restored.with_setting(f"update-{setting}", *restored[f"rollback-{setting}"])
    return _change_consequences(state, service, restored)


def rollback_step(state: DockerState, name: str) -> Step:
    """Return the rollback step. Raise NotFound if the service has never been changed."""
    service = require_service(state, name)
    if service.previous_spec is None:
        raise NotFound(_("{name} has never been changed, so there is nothing to roll back to.").format(name=name))
    command = docker("service", "rollback", "--detach", name)
    consequences = rollback_consequences(state, service)
    title = _("Roll back {name}").format(name=name)
    rollback = service_step(title, state, service, command, undo=command, consequences=consequences)
    return _with_settings_verified(rollback, service, service.previous_spec)


@rebuildable_from_fresh_state
def plan_remove(state: DockerState, name: str, cluster: str) -> Plan:
    service = require_service(state, name)
    spec = service.spec
    title = _("Remove service {name}").format(name=name)
    lost_data = _anonymous_volumes_lost(state, service)
    all_consequences = [_unavailable_warning(name), *lost_data]
    if spec["mount"] and not lost_data:
        text = _("A new service can reuse these volumes and directories.")
        all_consequences.append(info_consequence(_("Its volumes and directories are kept on the nodes"), text))
    command = docker("service", "rm", name)
    removed = postconditions.service_removed(name)
    if lost_data:
        remove = docker_step(title, require_manager_node(state), command, risk=Risk.DESTRUCTIVE).with_postconditions(
            removed
        )
    else:
        create = _create_command(spec.with_setting("image", spec.pinned_image))
        remove = docker_step(title, require_manager_node(state), command, undo=create, risk=Risk.CAUTION)
        remove = remove.with_postconditions(removed, after_undo=_restored_conditions(service, changed_to=None))
    undo = _("Create the service again with the same settings.")
    return docker_plan(
        title, cluster, locked_resource=("service", name), steps=[remove], consequences=all_consequences, undo=undo
    )


@rebuildable_from_fresh_state
def plan_rebalance(state: DockerState, names: Collection[str], cluster: str) -> Plan:
    """Plan rebalancing the tasks of these services across the nodes; of all services if none is named."""
    selected = [require_service(state, name) for name in names] or state.services
    steps: list[Step] = []
    all_consequences: list[Consequence] = []
    title = _("Rebalance the tasks of {name}")
    for service in (service for service in selected if is_unbalanced(state, service)):
        name = service.name
        task_consequences = replacement_consequences(state, service)
        force = service_step(
            title.format(name=name), state, service, update_command(name, "--force"), consequences=task_consequences
        )
        force = force.with_postconditions(postconditions.tasks_replaced(service))
        if not service.spec["placement-pref"]:  # a preference spreads over racks or similar, not over nodes
            force = force.with_postconditions(postconditions.tasks_balanced(name))
        steps.append(force)
        all_consequences += task_consequences
    if not steps:
        raise AlreadyInEffect(_("The tasks are already evenly distributed."))
    undo = _("There is nothing to undo: the service settings do not change.")
    return docker_plan(
        title=_("Rebalance tasks"),
        cluster=cluster,
        locked_resource=("service",),
        steps=steps,
        consequences=all_consequences,
        undo=undo,
    )


@rebuildable_from_fresh_state
def plan_convert_container(
    state: DockerState,
    node: str,
    container: str,
    spec: ServiceSpec,
    cluster: str,
    shared_directories: Collection[str] = (),
) -> Plan:
    """Plan converting a standalone container into a service.

    `shared_directories` lists the directories that are identical on all nodes.
    """
    existing = require_container(state, node, container)
    require_manager_node(state)  # raises if the swarm cannot be changed
    if existing.auto_remove:
        text = _("{name} was started with --rm: Docker deletes it when it stops.").format(name=container)
        if existing.anonymous_volumes:
            loss_text = _("The data in its anonymous volumes is lost: {paths}.")
            text = join_sentences(text, loss_text.format(paths=", ".join(existing.anonymous_volumes)))
        hint = _(
            "Copy the data out with “docker cp”, then start the container without --rm or create the service manually."
        )
        raise InvalidInput(text, hint=hint)
    sources = [name for kind, name in spec.used_objects if kind in ("volume", "bind")]
    node_local_paths = [
        source for source in sources if not any(f"{source}/".startswith(f"{path}/") for path in shared_directories)
    ]
    text = _("If the service fails to start, it is removed and the container is started again.")
    all_consequences = [
        warning_consequence(_("{name} is unavailable until the service is running").format(name=container), text)
    ]
    if node_local_paths and not _is_pinned(spec, node, state):
        spec = spec.with_setting(
            "constraint", *spec["constraint"], f"node.hostname=={require_member(state, node).hostname}"
        )
        text = _("Only this node has {paths}.").format(paths=", ".join(node_local_paths))
        all_consequences.append(
            info_consequence(_("The service is pinned to {node}, which has its data").format(node=node), text)
        )
    create_plan = plan_create(state, spec, cluster)
    title = _("Keep container {name} stopped when {node} boots").format(name=container, node=node)
    keep_stopped = docker_step(title, node, docker("update", "--restart=no", container))
    steps = [
        *create_plan.steps,
        keep_stopped.with_postconditions(postconditions.container_has_restart_policy(node, container, "no")),
    ]
    if existing.is_active:
        steps.insert(0, stop_step(node, existing))
    title = _("Convert container {name} to a service")
    undo = _("Remove the service and start the old container.")
    plan = docker_plan(
        title=title.format(name=container),
        cluster=cluster,
        locked_resource=("service", spec.name),
        steps=steps,
        consequences=[*all_consequences, *create_plan.consequences],
        undo=undo,
    )
    return replace(plan, rollback_on_failure=True)


# ---- Helpers


def _create_command(spec: ServiceSpec) -> Command:
    return docker("service", "create", "--detach", "--with-registry-auth", *create_arguments(spec))


def _is_pinned(spec: ServiceSpec, node: str, state: DockerState) -> bool:
    """Return whether the constraints pin the service to this node, or deliberately exclude it."""
    allowed = {
        member.profile_node
        for member in state.members
        if all(satisfies_constraint(constraint, member) for constraint in spec["constraint"])
    }
    return bool(spec["constraint"]) and (allowed == {node} or node not in allowed)


def update_command(name: str, *arguments: str) -> Command:
    """Build `docker service update`.

    A new image needs the manager's registry login; otherwise the service keeps its credentials.
    """
    registry_auth = ("--with-registry-auth",) if "--image" in arguments else ()
    return docker("service", "update", "--detach", *registry_auth, *arguments, name)


def service_step(
    title: str,
    state: DockerState,
    service: SwarmService,
    command: Command,
    *,
    undo: Command | None = None,
    consequences: Collection[Consequence] = (),
) -> Step:
    """Build a step that changes a service and waits for it to converge.

    Its risk is raised if a consequence is a warning.
    """
    risk = Risk.CAUTION if any(consequence.severity is Severity.WARN for consequence in consequences) else Risk.SAFE
    change = docker_step(
        title,
        require_manager_node(state),
        command,
        undo=undo,
        risk=risk,
        background_task="service",
        driver_args={"services": service.name},
    )
    if undo and any(consequence in consequences for consequence in _anonymous_volumes_lost(state, service)):
        change = replace(change, undo_text=_("The settings can be restored, but not the data"))
    return change.with_postconditions(postconditions.tasks_converged(service.spec))


def _with_settings_verified(change: Step, service: SwarmService, desired: ServiceSpec) -> Step:
    undo = _restored_conditions(service, desired) if change.undo_command else []
    return change.with_postconditions(postconditions.service_has_settings(desired, service.spec), after_undo=undo)


def _restored_conditions(service: SwarmService, changed_to: ServiceSpec | None) -> list[Postcondition]:
    """Expect the service to be as before the change. Its tasks must be running only if they were running then."""
    conditions = [postconditions.service_has_settings(service.spec, changed_to)]
    if len(service.running_tasks) >= service.desired_task_count and not service.spec.is_job:
        conditions.append(postconditions.tasks_running(service.spec))
    return conditions


def _unavailable_warning(name: str) -> Consequence:
    return warning_consequence(_("{name} will no longer be available").format(name=name))


def _change_consequences(state: DockerState, service: SwarmService, desired: ServiceSpec) -> list[Consequence]:
    """Return the consequences of the new settings for the running tasks."""
    current = service.spec
    changed = [flag for flag in {*current.by_flag, *desired.by_flag} if current[flag] != desired[flag]]
    if not current.is_global and current.replicas and not desired.replicas:
        return [_unavailable_warning(service.name), *_anonymous_volumes_lost(state, service)]
    other_digest = current.digest and desired.digest and current.digest != desired.digest
    if current.is_job or other_digest or not all(_IN_PLACE_SETTINGS.fullmatch(flag) for flag in changed):
        return replacement_consequences(state, service, desired)
    return _anonymous_volumes_lost(state, service) if desired.replicas < current.replicas else []


def replacement_consequences(
    state: DockerState, service: SwarmService, desired: ServiceSpec | None = None
) -> list[Consequence]:
    """Return the consequences of replacing the service's tasks, optionally by tasks with the `desired` settings."""
    spec = desired or service.spec
    if spec.is_job:
        return [warning_consequence(_("Job {name} runs again").format(name=service.name))]
    if not service.running_tasks:
        return []
    if reason := why_update_would_wait(state, spec):
        title = _(
            "The update of {name} will get stuck: there is no capacity for a new task alongside the old ones"
        ).format(name=service.name)
        replaced = warning_consequence(title, join_sentences(reason, start_first_advice()))
    elif spec.value("update-order") != "start-first" and (
        service.desired_task_count == 1 or spec.value("update-parallelism") == "0"
    ):
        text = _(
            "Its tasks are stopped before new ones start. The update and rollback order “start-first” avoids this."
        )
        replaced = warning_consequence(_("{name} is briefly unavailable").format(name=service.name), text)
    else:
        replaced = info_consequence(_("The tasks of {name} are replaced in a rolling update").format(name=service.name))
    return [replaced, *_anonymous_volumes_lost(state, service)]


def _anonymous_volumes_lost(state: DockerState, service: SwarmService) -> list[Consequence]:
    paths = state.anonymous_volumes(service)
    if not paths or not service.running_tasks:
        return []
    title = _("{name} loses its data in {paths}").format(name=service.name, paths=", ".join(paths))
    return [
        warning_consequence(title, _("These are anonymous volumes, which Docker deletes together with their task."))
    ]


def _setting_changes(old_spec: ServiceSpec, new_spec: ServiceSpec) -> list[Consequence]:
    return [
        info_consequence(item.setting, f"{item.old or DASH} → {item.new or DASH}")
        for item in differences(old_spec, new_spec)
    ]


def spec_warnings(state: DockerState, spec: ServiceSpec, old_spec: ServiceSpec | None = None) -> Iterator[Consequence]:
    """Yield warnings about what may go wrong with a spec. Raise InvalidInput for what certainly would."""
    publishers: dict[tuple[int, str], list[tuple[str, str]]] = {}  # (port, protocol) → (mode, service)
    for other in state.services:
        for port in other.spec.ports if other.name != spec.name else ():
            publishers.setdefault((port.published, port.protocol), []).append((port.mode, other.name))
    former_ports = set(old_spec.ports) if old_spec else set()
    for port in spec.ports:
        for mode, owner in publishers.get((port.published, port.protocol), ()):
            # host-mode ports are bound only where their tasks run
            if port.published and (port.mode, mode) != ("host", "host"):
                text = _("Port {port} is already published by {service}.").format(port=port.published, service=owner)
                raise NameTaken(text, field="publish")
        if not port.published and port not in former_ports:
            text = _("To choose the published port yourself, enter {port}:{port}.").format(port=port.target)
            yield info_consequence(
                _("Docker assigns the published port for target port {port}").format(port=port.target), text
            )
    known = {(docker_object.kind, docker_object.name) for docker_object in state.objects} | {("network", "host")}
    for kind, name in spec.used_objects:
        if kind in _SWARM_OBJECT_KINDS and (kind, name) not in known:
            text = _("“{name}” does not exist in the swarm.").format(name=name)
            raise NotFound(text, field=kind, hint=_("Create it first."))
    reasons = [ineligibility_reason(spec, member, state) for member in state.members]
    if reasons and all(reasons):
        yield warning_consequence(
            _("No node is eligible for {name}: its tasks stay pending").format(name=spec.name), " ".join(reasons)
        )
    if spec.image.endswith(":latest") and (old_spec is None or old_spec.image != spec.image):
        text = _("The “latest” tag may point to a different image tomorrow. Use a specific tag such as “:1.25”.")
        yield warning_consequence(_("The image has no version tag"), text)
