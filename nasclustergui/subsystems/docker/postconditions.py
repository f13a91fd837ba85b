"""The descriptions and timeouts of the postconditions in `checks.py`."""

from collections.abc import Collection, Iterable, Mapping

from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition, verified_by_task_waiter
from nasclustergui.subsystems.docker import checks
from nasclustergui.subsystems.docker.flags import FORM_FLAGS
from nasclustergui.subsystems.docker.model import ServiceSpec, SwarmNode, SwarmService

SWARM_TIMEOUT = 60.0  # seconds; long enough for a leader election
TASKS_TIMEOUT = 180.0  # seconds; images may have to be pulled
CONTAINER_TIMEOUT = 6.0  # seconds


# ---- Services


def service_has_settings(desired: ServiceSpec, before: ServiceSpec | None = None) -> Postcondition:
    """Expect the service to exist with the settings in which `desired` differs from `before` or from Docker's
    defaults.
    """
    before = before or ServiceSpec()
    changed = [flag for flag in FORM_FLAGS if flag != "option" and before[flag] != desired[flag]]
    settings = {flag: checks.comparable_values(desired, flag) for flag in changed}
    description = _("Service {name} has the requested settings").format(name=desired.name)
    return checks.ServiceHasSettings(desired.name, settings).as_postcondition(description, timeout=SWARM_TIMEOUT)


def _tasks_description(spec: ServiceSpec) -> str:
    if spec.is_job:
        return _("This run of job {name} has completed").format(name=spec.name)
    return _("The requested tasks of {name} are running").format(name=spec.name)


def tasks_converged(spec: ServiceSpec) -> Postcondition:
    """Expect the tasks to be running, for a step that monitors the service until it converges."""
    return verified_by_task_waiter(_tasks_description(spec))


def tasks_running(spec: ServiceSpec) -> Postcondition:
    """Expect the tasks to be running, for an undo step, which is not monitored."""
    description = _tasks_description(spec)
    return checks.TasksRunning(spec.name).as_postcondition(description, timeout=TASKS_TIMEOUT)


def tasks_replaced(service: SwarmService) -> Postcondition:
    """Expect every running task to come from a forced update that is newer than the given state of the service."""
    description = _("All tasks of {name} have been replaced").format(name=service.name)
    check = checks.TasksReplaced(service.name, service.force_update_count)
    return check.as_postcondition(description, timeout=TASKS_TIMEOUT)


def tasks_balanced(name: str) -> Postcondition:
    description = _("The tasks of {name} are spread evenly").format(name=name)
    return checks.TasksBalanced(name).as_postcondition(description)


def tasks_run_pulled_image(spec: ServiceSpec, node: str) -> Postcondition:
    """Expect the service and its tasks to use the digest that the image's tag has on the given node."""
    description = _("{name} runs the registry's current version of {image}").format(name=spec.name, image=spec.image)
    return checks.RunsPulledImage(spec.name, node).as_postcondition(description, timeout=SWARM_TIMEOUT)


def service_removed(name: str) -> Postcondition:
    description = _("Service {name} no longer exists").format(name=name)
    return checks.ServiceRemoved(name).as_postcondition(description, timeout=SWARM_TIMEOUT)


# ---- Containers, networks, secrets, configs and volumes


def container_started(node: str, name: str) -> Postcondition:
    description = _("Container {name} keeps running or exits successfully").format(name=name)
    return checks.ContainerStarted(node, name).as_postcondition(description, timeout=CONTAINER_TIMEOUT)


def container_stopped(node: str, name: str) -> Postcondition:
    description = _("Container {name} is stopped").format(name=name)
    return checks.ContainerStopped(node, name).as_postcondition(description)


def container_removed(node: str, name: str) -> Postcondition:
    description = _("Container {name} no longer exists").format(name=name)
    return checks.ContainerRemoved(node, name).as_postcondition(description)


def container_has_restart_policy(node: str, name: str, policy: str) -> Postcondition:
    description = _("Container {name} has the restart policy “{policy}”").format(name=name, policy=policy)
    return checks.HasRestartPolicy(node, name, policy).as_postcondition(description)


def resource_exists(kind: str, name: str) -> Postcondition:
    """Expect a swarm network, secret or config to exist."""
    description = _("“{name}” exists").format(name=name)
    return checks.ObjectExists(kind, name, node="").as_postcondition(description, timeout=SWARM_TIMEOUT)


def resource_removed(kind: str, name: str, node: str = "") -> Postcondition:
    """Expect an object to be gone. `node` is given for a volume."""
    description = _("“{name}” no longer exists").format(name=name)
    return checks.ObjectRemoved(kind, name, node).as_postcondition(description, timeout=SWARM_TIMEOUT)


# ---- The swarm


def member_has_availability(member: SwarmNode, availability: str) -> Postcondition:
    description = _("The availability of {node} is “{availability}”")
    description = description.format(node=member.name, availability=availability)
    return checks.MemberHasAvailability(member.id, availability).as_postcondition(description, timeout=SWARM_TIMEOUT)


def role_description(node: str, role: str) -> str:
    text = _("{node} is a Swarm manager") if role == "manager" else _("{node} is a Swarm worker")
    return text.format(node=node)


def member_has_role(member: SwarmNode, role: str) -> Postcondition:
    description = role_description(member.name, role)
    return checks.MemberHasRole(member.id, role).as_postcondition(description, timeout=SWARM_TIMEOUT)


def member_has_labels(member: SwarmNode, present: Mapping[str, str], absent: Iterable[str]) -> Postcondition:
    description = _("{node} has the requested labels").format(node=member.name)
    labels = {name: present.get(name) for name in sorted({*present, *absent})}
    return checks.MemberHasLabels(member.id, labels).as_postcondition(description, timeout=SWARM_TIMEOUT)


def members_removed(members: Collection[SwarmNode]) -> Postcondition:
    description = _("The swarm no longer lists {nodes}").format(nodes=", ".join(member.name for member in members))
    member_ids = tuple(member.id for member in members)
    return checks.MembersRemoved(member_ids).as_postcondition(description, timeout=SWARM_TIMEOUT)


def left_swarm(node: str) -> Postcondition:
    description = _("{node} is not in a swarm").format(node=node)
    return checks.LeftSwarm(node).as_postcondition(description, timeout=SWARM_TIMEOUT)


def join_token_rotated(role: str) -> Postcondition:
    """Expect a new token. The step needs the precondition `JoinTokenNoted`, which records the old one."""
    text = _("The manager join token has changed") if role == "manager" else _("The worker join token has changed")
    return checks.JoinTokenRotated(role).as_postcondition(text, timeout=SWARM_TIMEOUT)


def manager_unlocked(node: str) -> Postcondition:
    description = _("{node} is unlocked").format(node=node)
    return checks.ManagerUnlocked(node).as_postcondition(description, timeout=SWARM_TIMEOUT)


def autolock_disabled() -> Postcondition:
    description = _("Autolock is disabled on all responding managers")
    return checks.AutolockDisabled().as_postcondition(description, timeout=SWARM_TIMEOUT)
