"""Pure functions that plan deploying, rolling back and removing stacks."""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import verified_by_task_waiter
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resources import resource_text
from nasclustergui.core.yaml_lines import yaml_error
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.docker.commands import docker
from nasclustergui.subsystems.docker.compose import checks, versions
from nasclustergui.subsystems.docker.compose.changes import (
    StackChange,
    compare_services,
    compare_stack,
    service_differences,
)
from nasclustergui.subsystems.docker.compose.definitions import (
    FINGERPRINT_LABEL,
    ComparedDefinition,
    DefinitionMatch,
    compare_definitions,
    content_fingerprint,
    entry_labels,
)
from nasclustergui.subsystems.docker.compose.read import IMAGE_LABEL, OBJECT_SECTIONS, ComposeStack
from nasclustergui.subsystems.docker.compose.sent_file import encode_file, services_file
from nasclustergui.subsystems.docker.flags import split_options
from nasclustergui.subsystems.docker.model import STACK_LABEL, DockerObject, DockerState, ServiceSpec, SwarmService
from nasclustergui.subsystems.docker.plans import (
    docker_plan,
    docker_step,
    info_consequence,
    not_in_swarm_error,
    require_manager_node,
    warning_consequence,
)
from nasclustergui.subsystems.docker.plans.objects import plan_create_object
from nasclustergui.subsystems.docker.plans.services import (
    replacement_consequences,
    rollback_consequences,
    rollback_step,
    spec_warnings,
)
from nasclustergui.subsystems.docker.spec import SettingChange

__all__ = ["compare_stack", "plan_deploy", "plan_stack_remove", "plan_stack_rollback"]

DEPLOY_TIMEOUT = 300.0  # Docker queries the registry for each image
# prefixes of the settings that can change without replacing tasks
_IN_PLACE_SETTINGS = ("replicas", "label", "update-", "rollback-")


def _format_changes(changes: Iterable[SettingChange]) -> str:
    lines = []
    for change in changes:
        value = f"{change.old} → {change.new}" if change.old else change.new
        lines.append(f"{change.setting}: {value}")
    return "\n".join(lines)


@rebuildable_from_fresh_state
def plan_deploy(state: DockerState, stack: ComposeStack, cluster: str, prune: bool = False, pull: bool = False) -> Plan:
    """Plan the deployment of new and changed services.

    Args:
        prune: First remove the services that are not in the file.
        pull: Deploy all services and resolve their image tags from the registry again.
    """
    if stack.deploy_errors:
        raise yaml_error(*stack.deploy_errors)
    if not re.fullmatch(r"[A-Za-z0-9][\w.-]*", stack.name, re.ASCII):
        raise InvalidInput(_("A stack name may contain letters, digits, “-” and “_”."), field="name")
    changes = {change.service: change for change in compare_services(state, stack.name, stack.services)}
    specs = [spec for spec in stack.services if pull or changes[spec.name].kind != "same"]
    orphaned = [name for name, change in changes.items() if change.kind == "gone"]
    definitions = compare_definitions(state, stack.merged_config)
    _reject_conflicts(definitions)

    consequences = [warning_consequence(str(remark)) for remark in stack.warnings]
    steps = _secret_and_config_steps(state, stack, definitions, cluster, consequences=consequences)
    if orphaned and prune:
        steps.insert(0, _prune_step(state, orphaned, consequences))
    elif orphaned:
        consequences.append(
            info_consequence(_("Not in the file, but left running: {names}").format(names=", ".join(orphaned)))
        )
    if not steps and not specs:
        hint = _("To get newer images under the same tags, pull the images again (--pull).")
        raise AlreadyInEffect(_("Stack {name} already matches the file.").format(name=stack.name), hint=hint)

    replaced = {spec.name for spec in specs} | (set(orphaned) if prune else set())
    future_state = _state_after_deploy(state, stack, replaced)
    for spec in specs:
        consequences += _service_consequences(state, future_state, stack, spec, change=changes[spec.name], pull=pull)
    consequences += _old_worker_warnings(state, stack)
    steps += _deploy_steps(state, stack, specs, pull=pull)
    undo = _(
        "Roll back the stack: each service returns to its previous settings. New services remain until you remove them."
    )
    return docker_plan(
        title=_("Deploy stack {name}").format(name=stack.name),
        cluster=cluster,
        locked_resource=("service",),
        steps=steps,
        consequences=consequences,
        undo=undo,
    )


def _reject_conflicts(definitions: Iterable[ComparedDefinition]) -> None:
    """Reject changes to immutable objects. Docker would keep the old object and report success."""
    conflicts = [definition for definition in definitions if definition.match is DefinitionMatch.CONFLICT]
    if not conflicts:
        return
    first = conflicts[0]
    if first.kind in ("secret", "config"):
        text = _("“{name}” already exists with different content, and Docker cannot change a secret or config.")
    else:
        text = _(
            "“{name}” already exists with different settings ({settings}), and Docker cannot change a "
            "network or volume."
        )
    message = text.format(name=first.name, settings=_format_changes(first.differences).replace("\n", "; "))
    hint = _("Give it a new name in the file: “name: {name}-2”.").format(name=first.name)
    details = "\n".join(
        f"{conflict.name}: {_format_changes([difference])}"
        for conflict in conflicts
        for difference in conflict.differences
    )
    raise NameTaken(message, field="text", hint=hint, details=details)


def _prune_step(state: DockerState, names: Sequence[str], consequences: list[Consequence]) -> Step:
    """Return the step that removes these services, and append its warnings to `consequences`."""
    listed = ", ".join(names)
    consequences.append(
        warning_consequence(_("{name} will no longer be available").format(name=listed), _("Volumes are kept."))
    )
    losses = list(_anonymous_volume_warnings(state, [state.services_by_name[name] for name in names]))
    consequences += losses
    title = _("Remove {names}").format(names=listed)
    remove = docker_step(
        title,
        require_manager_node(state),
        docker("service", "rm", *names),
        risk=Risk.DESTRUCTIVE if losses else Risk.CAUTION,
    )
    return remove.with_postconditions(checks.services_are_removed(names))


def _mount_sources(spec: ServiceSpec) -> dict[str, str]:
    """Map each mount target to its source."""
    mounts = (split_options(text, known_keys=["source", "target"]).known_options for text in spec["mount"])
    return {mount["target"]: mount.get("source", "") for mount in mounts}


def _anonymous_volume_warnings(state: DockerState, services: Iterable[SwarmService]) -> Iterator[Consequence]:
    for service in services:
        if targets := state.anonymous_volumes(service):
            title = _("The data of {name} in {paths} is deleted").format(name=service.name, paths=", ".join(targets))
            yield warning_consequence(title, _("Docker deletes an anonymous volume together with its container."))


def _service_consequences(
    state: DockerState,
    future_state: DockerState,
    stack: ComposeStack,
    spec: ServiceSpec,
    change: StackChange,
    *,
    pull: bool,
) -> Iterator[Consequence]:
    """Yield the consequences of deploying one service. Raise InvalidInput if Docker would reject it."""
    running = state.services_by_name.get(spec.name)
    if running is None:
        yield from spec_warnings(future_state, spec)
        yield info_consequence(_("{name} is new").format(name=spec.name), _format_changes(change.differences))
        return
    if running.spec.stack != stack.name:
        raise NameTaken(_("A service “{name}” already exists outside the stack.").format(name=spec.name))
    if running.spec.mode != spec.mode:
        text = _("Docker cannot change the mode of {name} from {old} to {new}.")
        message = text.format(name=spec.name, old=running.spec.mode, new=spec.mode)
        raise InvalidInput(message, field="text", hint=_("Remove the service and create it again."))
    yield from spec_warnings(future_state, spec, running.spec)
    if pull or spec.is_job or _replaces_tasks(running.spec, spec):
        yield from replacement_consequences(state, running, spec)
    sources = _mount_sources(running.spec)
    for target, source in _mount_sources(spec).items():
        old_source = sources.get(target)
        if source and old_source and source != old_source:
            title = _("{name} sees different data in {target}").format(name=spec.name, target=target)
            yield warning_consequence(
                title,
                _("The service mounts {new} instead of {old}. Nothing is copied.").format(new=source, old=old_source),
            )
    if change.kind == "same":
        text = _("If the registry has a newer image under this tag, the tasks are replaced.")
        yield info_consequence(_("{name} pulls {image} again").format(name=spec.name, image=spec.image), text)
    else:
        yield info_consequence(_("{name} changes").format(name=spec.name), _format_changes(change.differences))


def _replaces_tasks(old: ServiceSpec, new: ServiceSpec) -> bool:
    changed = [flag for flag in {*old.flags, *new.flags} if old[flag] != new[flag]]
    return new.digest not in ("", old.digest) or any(not flag.startswith(_IN_PLACE_SETTINGS) for flag in changed)


def _old_worker_warnings(state: DockerState, stack: ComposeStack) -> Iterator[Consequence]:
    """Warn of workers that silently ignore settings that their Docker version does not support."""
    for feature in versions.FEATURES:
        old = [
            member.name
            for member in state.members
            if versions.major_version(member.version) < feature.min_engine_version
        ]
        if old and any(versions.occurrences(service, feature) for service in stack.merged_config["services"].values()):
            title = _("Docker on {nodes} ignores “{name}”").format(nodes=", ".join(old), name=feature.path[-1])
            text = _(
                "This option requires Docker {needed} or newer. "
                "Keep the service off these nodes with a placement constraint."
            )
            yield warning_consequence(title, text.format(needed=feature.min_engine_version))


def _deploy_steps(state: DockerState, stack: ComposeStack, specs: Sequence[ServiceSpec], *, pull: bool) -> list[Step]:
    """Return the deploy steps. An unchanged image keeps its digest unless `pull` is set.

    With `--resolve-image changed`, Docker keeps the running image if the service's label names the file's image, even
    after `service update --image`. Such services are deployed by a second command that always resolves the image.
    """
    resolved = [spec.name for spec in specs if pull or _has_stale_label(state, spec)]
    others = [spec.name for spec in specs if spec.name not in resolved]
    has_existing_objects = any(
        docker_object.stack == stack.name and not docker_object.node for docker_object in state.objects
    )
    is_new = stack.name not in state.stacks and not has_existing_objects

    steps = []
    for names, resolve in ((others, "changed"), (resolved, "always")):
        if not names:
            continue
        options = ("--compose-file", "-", "--with-registry-auth", "--resolve-image", resolve)
        file = encode_file(services_file(stack, names))
        command = docker("stack", "deploy", *options, stack.name, timeout=DEPLOY_TIMEOUT, stdin=file)
        listed = " ".join(names)
        title = _("Deploy {names}").format(names=listed)
        undo = _remove_command(stack.name) if is_new else None
        # The background task makes the step wait until the tasks of these services are running.
        deploy = docker_step(
            title,
            require_manager_node(state),
            command,
            undo=undo,
            risk=Risk.CAUTION,
            background_task="service",
            driver_args={"services": listed},
        )
        converged = verified_by_task_waiter(
            _("The requested tasks of {names} are running").format(names=", ".join(names))
        )
        conditions = [converged, checks.matches_deployed_file(stack.name, names)]
        if pull:
            conditions.append(checks.images_are_resolved(names))
        steps.append(
            deploy.with_postconditions(*conditions, after_undo=[checks.stack_is_removed(stack.name)] if undo else [])
        )
    return steps


def _has_stale_label(state: DockerState, spec: ServiceSpec) -> bool:
    """Return whether the service's label names the file's image, although the service runs another one."""
    running = state.services_by_name.get(spec.name)
    if running is None:
        return False
    image_label = next(label for label in spec["label"] if label.startswith(f"{IMAGE_LABEL}="))
    runs_other_image = running.spec.image != spec.image or spec.digest not in ("", running.spec.digest)
    return runs_other_image and image_label in running.spec["label"]


def _secret_and_config_steps(
    state: DockerState,
    stack: ComposeStack,
    definitions: Iterable[ComparedDefinition],
    cluster: str,
    consequences: list[Consequence],
) -> list[Step]:
    """Create the file's secrets and configs, and have Docker compare existing ones whose content cannot be read."""
    steps: list[Step] = []
    for definition in definitions:
        if "data" not in definition.entry or definition.match is DefinitionMatch.SAME:
            continue
        entry = definition.entry
        labels = entry_labels(entry) | {STACK_LABEL: stack.name, FINGERPRINT_LABEL: content_fingerprint(entry)}
        unchanged = _("“{name}” is left unchanged").format(name=definition.name)
        if definition.existing is None:
            options = [f"--label={label}={text}" for label, text in labels.items()]
            options += [f"--template-driver={entry['template_driver']}"] if "template_driver" in entry else []
            steps += plan_create_object(
                state,
                kind=definition.kind,
                name=definition.name,
                content=entry["data"],
                cluster=cluster,
                options=options,
            ).steps
        elif definition.existing.stack == stack.name:
            steps.append(_label_step(state, stack.name, definition, dict(definition.existing.labels) | labels))
            text = _("Docker compares it with the file and fails if the content differs. Only its labels change.")
            consequences.append(info_consequence(unchanged, text))
        else:
            consequences.append(
                warning_consequence(unchanged, _("It is not possible to check whether the file has the same content."))
            )
    return steps


def _label_step(state: DockerState, stack: str, definition: ComparedDefinition, labels: dict[str, str]) -> Step:
    """Update the labels of a secret or config.

    Only `docker stack deploy` can do this, and only if the content is unchanged.
    """
    entry = {"name": definition.name, "file": "/dev/stdin", "labels": labels}
    file = encode_file({"version": versions.BASE_SCHEMA, f"{definition.kind}s": {"content": entry}})
    command = shell(resource_text("docker", "compare_content.sh"), stack, file.decode(), stdin=definition.entry["data"])
    title = _("Compare {name} with its file").format(name=definition.name)
    command = replace(command, include_in_recording=False)  # keep it out of session recordings
    compare_content = docker_step(title, require_manager_node(state), command)
    return compare_content.with_postconditions(
        checks.has_fingerprint(definition.kind, definition.name, labels[FINGERPRINT_LABEL])
    )


def _state_after_deploy(state: DockerState, stack: ComposeStack, changed: Collection[str]) -> DockerState:
    """Return the expected state after the deployment, with the file's objects and the changed services."""
    new = [
        (section.removesuffix("s"), item)
        for section in OBJECT_SECTIONS
        for item in stack.merged_config[section].values()
    ]
    objects = [
        DockerObject(kind, id="", name=item["name"]) for kind, item in new if "data" in item or not item["external"]
    ]
    services = [service for service in state.services if service.name not in changed]
    services += [SwarmService(id="", version=0, spec=spec) for spec in stack.services if spec.name in changed]
    return replace(state, services=tuple(services), objects=(*state.objects, *objects))


# ---- Whole stacks


@rebuildable_from_fresh_state
def plan_stack_rollback(state: DockerState, name: str, cluster: str) -> Plan:
    """Plan a rollback of each service's last change, newest first."""
    steps = []
    consequences = []
    for service in sorted(_require_stack(state, name), key=lambda service: -service.updated_at):
        if service.previous_spec:
            rollback = rollback_step(state, service.name)
            steps.append(rollback)
            consequences += [item for item in rollback_consequences(state, service) if item.severity >= Severity.WARN]
            consequences.append(
                info_consequence(
                    rollback.title, _format_changes(service_differences(service.spec, service.previous_spec))
                )
            )
        else:
            title = _("{name} is left unchanged").format(name=service.name)
            consequences.append(warning_consequence(title, _("The service has no previous version to roll back to.")))
    if not steps:
        raise NotFound(_("{name} has never been changed, so there is nothing to roll back to.").format(name=name))
    undo = _("Roll back again to reapply the change.")
    return docker_plan(
        title=_("Roll back stack {name}").format(name=name),
        cluster=cluster,
        locked_resource=("service",),
        steps=steps,
        consequences=consequences,
        undo=undo,
    )


@rebuildable_from_fresh_state
def plan_stack_remove(state: DockerState, name: str, cluster: str) -> Plan:
    names = ", ".join(service.name for service in _require_stack(state, name))
    deleted = ", ".join(
        docker_object.name
        for docker_object in state.objects
        if docker_object.stack == name and docker_object.kind in ("secret", "config")
    )
    consequences = [warning_consequence(_("{name} will no longer be available").format(name=names))]
    if deleted:
        text = _("Docker never reveals the content of a secret. Keep the source files.")
        consequences.append(
            warning_consequence(_("Secrets and configs are deleted: {names}").format(names=deleted), text)
        )
    anonymous = list(_anonymous_volume_warnings(state, _require_stack(state, name)))
    consequences += anonymous
    consequences.append(
        info_consequence(_("Volumes are kept on the nodes"), _("The stack reuses the volumes if it is redeployed."))
    )
    title = _("Remove stack {name}").format(name=name)
    risk = Risk.DESTRUCTIVE if deleted or anonymous else Risk.CAUTION
    steps = [
        docker_step(title, require_manager_node(state), _remove_command(name), risk=risk).with_postconditions(
            checks.stack_is_removed(name)
        )
    ]
    plan = docker_plan(
        title,
        cluster,
        locked_resource=("service",),
        steps=steps,
        consequences=consequences,
        undo=_("Deploy it again from its file."),
    )
    return replace(plan, confirmation_name=name)


def _require_stack(state: DockerState, name: str) -> tuple[SwarmService, ...]:
    if services := state.stacks.get(name):
        return services
    raise not_in_swarm_error(state, _("There is no stack “{name}”.").format(name=name), field="name")


def _remove_command(name: str) -> Command:
    return shell(resource_text("docker", "remove.sh"), name, f"label={STACK_LABEL}={name}", timeout=90.0)
