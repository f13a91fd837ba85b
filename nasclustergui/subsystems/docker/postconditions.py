"""The postconditions of Docker plans, as data. `verifiers.py` checks them."""

from __future__ import annotations

import json
import shlex
from collections.abc import Collection, Iterable, Mapping

from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition, verified_by_task_waiter
from nasclustergui.subsystems.docker.flags import FORM_FLAGS, split_options
from nasclustergui.subsystems.docker.model import ServiceSpec, SwarmNode, SwarmService

SWARM_TIMEOUT = 60.0  # seconds; long enough for a leader election
TASKS_TIMEOUT = 180.0  # seconds; images may have to be pulled
CONTAINER_TIMEOUT = 6.0  # seconds


def _swarm_condition(description: str, verifier: str, /, **args: str) -> Postcondition:
    return Postcondition(description, verifier, args, timeout=SWARM_TIMEOUT)


# ---- Services


def comparable_values(spec: ServiceSpec, flag: str) -> list[str]:
    """Reduce a setting to the parts that Docker reports back unchanged and that cannot contain a secret.

    Postconditions are stored in the audit log, so free text is represented only by its keys or its word count.
    """
    values = spec[flag]
    if flag in ("env", "label", "container-label"):
        return sorted(value.partition("=")[0] for value in values)
    if flag in ("args", "entrypoint"):
        return [str(len(shlex.split(value))) for value in values]
    if flag == "health-cmd":
        return [str(len(value.split())) for value in values]
    if flag == "image":
        return [value.partition("@")[0] for value in values]
    if flag == "mount":
        mounts = (
            split_options(value, known_keys=["type", "source", "target", "readonly"]).known_options for value in values
        )
        return sorted(json.dumps(mount, sort_keys=True) for mount in mounts)
    return sorted(values)


def service_has_settings(desired: ServiceSpec, before: ServiceSpec | None = None) -> Postcondition:
    """Expect the service to exist with the settings in which `desired` differs from `before` or from Docker's
    defaults.
    """
    before = before or ServiceSpec()
    changed = [flag for flag in FORM_FLAGS if flag != "option" and before[flag] != desired[flag]]
    settings = json.dumps({flag: comparable_values(desired, flag) for flag in changed})
    description = _("Service {name} has the requested settings").format(name=desired.name)
    return _swarm_condition(description, "service_settings", service=desired.name, settings=settings)


def _tasks_description(spec: ServiceSpec) -> str:
    if spec.is_job:
        return _("This run of job {name} has completed").format(name=spec.name)
    return _("The requested tasks of {name} are running").format(name=spec.name)


def tasks_converged(spec: ServiceSpec) -> Postcondition:
    """Expect the tasks to be running, for a step that monitors the service until it converges."""
    return verified_by_task_waiter(_tasks_description(spec))


def tasks_running(spec: ServiceSpec) -> Postcondition:
    """Expect the tasks to be running, for an undo step, which is not monitored."""
    return Postcondition(_tasks_description(spec), "service_tasks", {"service": spec.name}, timeout=TASKS_TIMEOUT)


def tasks_replaced(service: SwarmService) -> Postcondition:
    """Expect every running task to come from a forced update that is newer than the given state of the service."""
    description = _("All tasks of {name} have been replaced").format(name=service.name)
    args = {"service": service.name, "force_update": str(service.force_update_count)}
    return Postcondition(description, "tasks_replaced", args, timeout=TASKS_TIMEOUT)


def tasks_balanced(name: str) -> Postcondition:
    description = _("The tasks of {name} are spread evenly").format(name=name)
    return Postcondition(description, "tasks_balanced", {"service": name})


def tasks_run_pulled_image(spec: ServiceSpec, node: str) -> Postcondition:
    """Expect the service and its tasks to use the digest that the image's tag has on the given node."""
    description = _("{name} runs the registry's current version of {image}").format(name=spec.name, image=spec.image)
    return _swarm_condition(description, "image_current", service=spec.name, node=node)


def service_removed(name: str) -> Postcondition:
    return _swarm_condition(_("Service {name} no longer exists").format(name=name), "service_removed", service=name)


# ---- Containers, networks, secrets, configs and volumes


def container_started(node: str, name: str) -> Postcondition:
    description = _("Container {name} keeps running or exits successfully").format(name=name)
    return Postcondition(description, "container_started", {"node": node, "name": name}, timeout=CONTAINER_TIMEOUT)


def container_stopped(node: str, name: str) -> Postcondition:
    description = _("Container {name} is stopped").format(name=name)
    return Postcondition(description, "container_stopped", {"node": node, "name": name})


def container_removed(node: str, name: str) -> Postcondition:
    description = _("Container {name} no longer exists").format(name=name)
    return Postcondition(description, "container_removed", {"node": node, "name": name})


def container_has_restart_policy(node: str, name: str, policy: str) -> Postcondition:
    description = _("Container {name} has the restart policy “{policy}”").format(name=name, policy=policy)
    return Postcondition(description, "container_restart_policy", {"node": node, "name": name, "policy": policy})


def resource_exists(kind: str, name: str) -> Postcondition:
    """Expect a swarm network, secret or config to exist."""
    return _swarm_condition(_("“{name}” exists").format(name=name), "resource_exists", kind=kind, name=name, node="")


def resource_removed(kind: str, name: str, node: str = "") -> Postcondition:
    """Expect an object to be gone. `node` is given for a volume."""
    description = _("“{name}” no longer exists").format(name=name)
    return _swarm_condition(description, "resource_removed", kind=kind, name=name, node=node)


# ---- The swarm


def member_has_availability(member: SwarmNode, availability: str) -> Postcondition:
    description = _("The availability of {node} is “{availability}”")
    description = description.format(node=member.name, availability=availability)
    return _swarm_condition(description, "member_availability", member=member.id, availability=availability)


def role_description(node: str, role: str) -> str:
    text = _("{node} is a Swarm manager") if role == "manager" else _("{node} is a Swarm worker")
    return text.format(node=node)


def member_has_role(member: SwarmNode, role: str) -> Postcondition:
    return _swarm_condition(role_description(member.name, role), "member_role", member=member.id, role=role)


def member_has_labels(member: SwarmNode, present: Mapping[str, str], absent: Iterable[str]) -> Postcondition:
    description = _("{node} has the requested labels").format(node=member.name)
    labels = json.dumps({**dict.fromkeys(absent), **present}, sort_keys=True)
    return _swarm_condition(description, "member_labels", member=member.id, labels=labels)


def members_removed(members: Collection[SwarmNode]) -> Postcondition:
    description = _("The swarm no longer lists {nodes}").format(nodes=", ".join(member.name for member in members))
    return _swarm_condition(description, "members_removed", members=" ".join(member.id for member in members))


def left_swarm(node: str) -> Postcondition:
    return _swarm_condition(_("{node} is not in a swarm").format(node=node), "left_swarm", node=node)


def join_token_rotated(role: str) -> Postcondition:
    """Expect a new token. The step needs the precondition "note_join_token", which records the old one."""
    text = _("The manager join token has changed") if role == "manager" else _("The worker join token has changed")
    return _swarm_condition(text, "join_token_rotated", role=role)


def manager_unlocked(node: str) -> Postcondition:
    return _swarm_condition(_("{node} is unlocked").format(node=node), "manager_unlocked", node=node)


def autolock_disabled() -> Postcondition:
    return _swarm_condition(_("Autolock is disabled on all responding managers"), "autolock_disabled")
