"""The postconditions of stack plans, and their verifiers.

A verifier reads the swarm after a step has run. It returns "" if the postcondition holds, otherwise what it observed.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Protocol

from nasclustergui.core.command import Command
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.docker.compose.changes import compare_services
from nasclustergui.subsystems.docker.compose.definitions import FINGERPRINT_LABEL, compare_definitions
from nasclustergui.subsystems.docker.compose.read import service_spec
from nasclustergui.subsystems.docker.compose.sent_file import decode_file
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.spec import SettingChange

SPEC_TIMEOUT = 5.0  # seconds; a service's settings are stored before the command returns


class SwarmReader(Protocol):
    def read(self, job: Job) -> DockerState: ...


def matches_deployed_file(stack: str, services: Sequence[str], deploy: Command) -> Postcondition:
    """Expect the services to match the deployed file.

    The expected settings may contain secrets, so they come from the input of `deploy`, not from `driver_args`.
    """
    description = _("The settings of {names} match the Compose file").format(names=", ".join(services))
    return Postcondition(description, "stack_deployed", {"stack": stack}, timeout=SPEC_TIMEOUT, command=deploy)


def images_are_resolved(services: Sequence[str]) -> Postcondition:
    description = _("The images of {names} were resolved from the registry").format(names=", ".join(services))
    return Postcondition(description, "stack_images_resolved", {"services": " ".join(services)}, timeout=SPEC_TIMEOUT)


def services_are_removed(services: Sequence[str]) -> Postcondition:
    description = _("Removed from the swarm: {names}").format(names=", ".join(services))
    return Postcondition(description, "stack_services_removed", {"services": " ".join(services)})


def stack_is_removed(stack: str) -> Postcondition:
    description = _("No service, network, secret or config of stack {name} remains").format(name=stack)
    return Postcondition(description, "stack_removed", {"stack": stack})


def has_fingerprint(kind: str, name: str, fingerprint: str) -> Postcondition:
    description = _("{name} has the content of its file").format(name=name)
    return Postcondition(description, "stack_content_marked", {"kind": kind, "name": name, "mark": fingerprint})


def verify_deployed(manager: SwarmReader, condition: Postcondition, job: Job) -> str:
    assert condition.command is not None
    stack = condition.args["stack"]
    file = decode_file(condition.command.stdin)
    state = _read_swarm(manager, job)
    desired = [service_spec(file, key, stack) for key in file["services"]]

    observed = []
    for change in compare_services(state, stack, desired):
        if change.kind == "new":
            observed.append(_("There is no service “{name}”.").format(name=change.service))
        elif change.kind == "changed":
            observed.append(_describe(change.service, change.differences))
    definitions = compare_definitions(state, file)
    observed += [
        _describe(definition.name, definition.differences) for definition in definitions if definition.differences
    ]
    return join_sentences(*observed)


def _describe(name: str, differences: Iterable[SettingChange]) -> str:
    text = _("{setting} is “{actual}” instead of “{expected}”")
    listed = "; ".join(
        text.format(setting=difference.setting, actual=difference.old, expected=difference.new)
        for difference in differences
    )
    return f"{name}: {listed}."


def verify_images_resolved(manager: SwarmReader, condition: Postcondition, job: Job) -> str:
    """Verify that each image has a digest.

    If Docker cannot reach the registry, it only warns and stores the image without one.
    """
    services = _read_swarm(manager, job).services_by_name
    names = condition.args["services"].split()
    unresolved = [name for name in names if name not in services or not services[name].spec.digest]
    if not unresolved:
        return ""
    text = _("The registry could not be queried for the image of {names}, so the nodes may be running an old copy.")
    return text.format(names=", ".join(unresolved))


def verify_services_removed(manager: SwarmReader, condition: Postcondition, job: Job) -> str:
    services = _read_swarm(manager, job).services_by_name
    return _still_present_message([name for name in condition.args["services"].split() if name in services])


def verify_stack_removed(manager: SwarmReader, condition: Postcondition, job: Job) -> str:
    stack = condition.args["stack"]
    state = _read_swarm(manager, job)
    remaining = [service.name for service in state.stacks.get(stack, ())]
    remaining += [
        docker_object.name
        for docker_object in state.objects
        if docker_object.stack == stack and docker_object.kind != "volume"
    ]
    return _still_present_message(remaining)


def _still_present_message(names: Sequence[str]) -> str:
    return _("Still present: {names}.").format(names=", ".join(names)) if names else ""


def verify_fingerprint(manager: SwarmReader, condition: Postcondition, job: Job) -> str:
    name = condition.args["name"]
    for docker_object in _read_swarm(manager, job).objects:
        is_target = (docker_object.kind, docker_object.name) == (condition.args["kind"], name)
        if is_target and dict(docker_object.labels).get(FINGERPRINT_LABEL) == condition.args["mark"]:
            return ""
    return _("Docker has not confirmed the content of {name}.").format(name=name)


def _read_swarm(manager: SwarmReader, job: Job) -> DockerState:
    state = manager.read(job)
    if not state.queried_manager:
        raise ServiceDown(_("No Swarm manager is responding."))
    return state


# The functions that read back a step's effect, selected by `Postcondition.verifier`.
VERIFIERS = {
    "stack_deployed": verify_deployed,
    "stack_images_resolved": verify_images_resolved,
    "stack_services_removed": verify_services_removed,
    "stack_removed": verify_stack_removed,
    "stack_content_marked": verify_fingerprint,
}
