"""The postconditions of stack plans."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.docker.checks import missing_service_text
from nasclustergui.subsystems.docker.compose.changes import compare_services
from nasclustergui.subsystems.docker.compose.definitions import FINGERPRINT_LABEL, compare_definitions
from nasclustergui.subsystems.docker.compose.read import service_spec
from nasclustergui.subsystems.docker.compose.sent_file import decode_file
from nasclustergui.subsystems.docker.manager import DockerManager
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.spec import SettingChange

SPEC_TIMEOUT = 5.0  # seconds; a service's settings are stored before the command returns


def matches_deployed_file(stack: str, services: Sequence[str]) -> Postcondition:
    description = _("The settings of {names} match the Compose file").format(names=", ".join(services))
    return StackDeployed(stack).as_postcondition(description, timeout=SPEC_TIMEOUT)


def images_are_resolved(services: Sequence[str]) -> Postcondition:
    description = _("The images of {names} were resolved from the registry").format(names=", ".join(services))
    return ImagesResolved(tuple(services)).as_postcondition(description, timeout=SPEC_TIMEOUT)


def services_are_removed(services: Sequence[str]) -> Postcondition:
    description = _("Removed from the swarm: {names}").format(names=", ".join(services))
    return ServicesRemoved(tuple(services)).as_postcondition(description)


def stack_is_removed(stack: str) -> Postcondition:
    description = _("No service, network, secret or config of stack {name} remains").format(name=stack)
    return StackRemoved(stack).as_postcondition(description)


def has_fingerprint(kind: str, name: str, fingerprint: str) -> Postcondition:
    description = _("{name} has the content of its file").format(name=name)
    return HasFingerprint(kind, name, fingerprint).as_postcondition(description)


@dataclass(frozen=True)
class StackDeployed(Check[DockerManager], postcondition="stack_deployed"):
    """The services match the deployed file. It may contain secrets, so it is taken from the step's input."""

    stack: str

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        file = decode_file(step.command.stdin)
        state = _read_swarm(manager, job)
        desired = [service_spec(file, key, self.stack) for key in file["services"]]

        observed = []
        for change in compare_services(state, self.stack, desired):
            if change.kind == "new":
                observed.append(missing_service_text(change.service))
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


@dataclass(frozen=True)
class ImagesResolved(Check[DockerManager], postcondition="stack_images_resolved"):
    """Each image has a digest. If Docker cannot reach the registry, it only warns and stores the image without one."""

    services: tuple[str, ...]

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        services = _read_swarm(manager, job).services_by_name
        unresolved = [name for name in self.services if name not in services or not services[name].spec.digest]
        if not unresolved:
            return ""
        text = _("The registry could not be queried for the image of {names}, so the nodes may be running an old copy.")
        return text.format(names=", ".join(unresolved))


@dataclass(frozen=True)
class ServicesRemoved(Check[DockerManager], postcondition="stack_services_removed"):
    services: tuple[str, ...]

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        services = _read_swarm(manager, job).services_by_name
        return _still_present_message([name for name in self.services if name in services])


@dataclass(frozen=True)
class StackRemoved(Check[DockerManager], postcondition="stack_removed"):
    stack: str

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        state = _read_swarm(manager, job)
        remaining = [service.name for service in state.stacks.get(self.stack, ())]
        remaining += [
            docker_object.name
            for docker_object in state.objects
            if docker_object.stack == self.stack and docker_object.kind != "volume"
        ]
        return _still_present_message(remaining)


def _still_present_message(names: Sequence[str]) -> str:
    return _("Still present: {names}.").format(names=", ".join(names)) if names else ""


@stored_as(fingerprint="mark")
@dataclass(frozen=True)
class HasFingerprint(Check[DockerManager], postcondition="stack_content_marked"):
    kind: str
    name: str
    fingerprint: str

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        for docker_object in _read_swarm(manager, job).objects:
            is_target = (docker_object.kind, docker_object.name) == (self.kind, self.name)
            if is_target and dict(docker_object.labels).get(FINGERPRINT_LABEL) == self.fingerprint:
                return ""
        return _("Docker has not confirmed the content of {name}.").format(name=self.name)


def _read_swarm(manager: DockerManager, job: Job) -> DockerState:
    state = manager.read(job)
    if not state.queried_manager:
        raise ServiceDown(_("No Swarm manager is responding."))
    return state
