"""Verify the postconditions of Docker plans, and check a step's assumptions right before it runs.

A verifier returns "" if its condition holds, and otherwise describes what it observed.
"""

from __future__ import annotations

import hashlib
import json
from typing import TYPE_CHECKING

from nasclustergui.core.errors import NotFound, PlanOutdated, ServiceDown
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.units import DASH
from nasclustergui.subsystems.docker.error_messages import explain_error
from nasclustergui.subsystems.docker.flags import SERVICE_FLAGS, get_by_dotted_path
from nasclustergui.subsystems.docker.health import task_failure_reason
from nasclustergui.subsystems.docker.model import DockerEngine, DockerState
from nasclustergui.subsystems.docker.plans.services import is_unbalanced
from nasclustergui.subsystems.docker.plans.swarm import autolock_error
from nasclustergui.subsystems.docker.postconditions import comparable_values

if TYPE_CHECKING:
    from nasclustergui.subsystems.docker.manager import DockerManager

WATCH_SECONDS = 2.0  # how long a started container is watched


def _read_swarm(manager: DockerManager, job: Job) -> DockerState:
    state = manager.read(job)
    if not state.queried_manager or not state.has_quorum:
        raise ServiceDown(_("No Swarm manager is responding."))
    return state


def _usable_engine(state: DockerState, node: str) -> DockerEngine:
    engine = state.engine(node)
    if engine is None or not engine.is_usable:
        raise ServiceDown(
            engine.error if engine and engine.error else _("Docker is not installed on {node}.").format(node=node)
        )
    return engine


def _missing_service_message(condition: Postcondition) -> str:
    return _("There is no service “{name}”.").format(name=condition.args["service"])


# ---- Services


def _service_settings(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    service = _read_swarm(manager, job).services_by_name.get(condition.args["service"])
    if service is None:
        return _missing_service_message(condition)
    desired = json.loads(condition.args["settings"])
    different = [flag for flag, values in desired.items() if comparable_values(service.spec, flag) != values]
    titles = dict.fromkeys(_(SERVICE_FLAGS[flag].title) for flag in different)
    return _("These settings differ: {settings}.").format(settings=", ".join(titles)) if titles else ""


def _service_tasks(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    service = _read_swarm(manager, job).services_by_name.get(condition.args["service"])
    if service is None:
        return _missing_service_message(condition)
    if service.update_status.state in ("updating", "rollback_started"):
        return _("The update is still in progress.")
    if service.spec.is_job:
        tasks = service.completed_tasks
    else:
        image = service.spec.image.partition("@")[0]
        tasks = tuple(task for task in service.running_tasks if task.image == image or ":" not in task.image)
    if len(tasks) >= service.desired_task_count:
        return ""
    progress = _("{running} of {desired} tasks running").format(running=len(tasks), desired=service.desired_task_count)
    return join_sentences(progress, explain_error(task_failure_reason(service)).text)


def _tasks_replaced(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    service = _read_swarm(manager, job).services_by_name.get(condition.args["service"])
    if service is None:
        return _missing_service_message(condition)
    before = int(condition.args["force_update"])
    old_tasks = [task for task in service.running_tasks if task.force_update_count <= before]
    if old_tasks or service.force_update_count <= before:
        return _("Old tasks still running: {n}.").format(n=len(old_tasks))
    return ""


def _tasks_balanced(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    state = _read_swarm(manager, job)
    service = state.services_by_name.get(condition.args["service"])
    if service is None:
        return _missing_service_message(condition)
    return _("Docker distributed the new tasks unevenly again.") if is_unbalanced(state, service) else ""


def _image_current(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    service = _read_swarm(manager, job).services_by_name.get(condition.args["service"])
    if service is None:
        return _missing_service_message(condition)
    image = manager.inspect(condition.args["node"], "images", service.spec.image, job) or {}
    pulled = {name.partition("@")[2] for name in image.get("RepoDigests") or ()}
    for digest in (service.spec.digest, *(task.digest for task in service.running_tasks)):
        if digest not in pulled:
            return _("The service uses digest {digest}.").format(digest=digest or DASH)
    return ""


def _service_removed(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    return (
        _("The Docker object still exists.")
        if condition.args["service"] in _read_swarm(manager, job).services_by_name
        else ""
    )


# ---- Containers, networks, secrets, configs and volumes


def _missing_container_message(condition: Postcondition) -> str:
    return _("There is no container “{name}” on {node}.").format(**condition.args)


def _container_started(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    node = condition.args["node"]
    name = condition.args["name"]
    first = manager.inspect(node, "containers", name, job)
    job.sleep(WATCH_SECONDS)
    second = manager.inspect(node, "containers", name, job)
    if first is None or second is None:
        return _missing_container_message(condition)
    state = second["State"]
    if state["Status"] == "restarting" or state["StartedAt"] != first["State"]["StartedAt"]:
        return _("The container keeps restarting.")
    if state["Status"] == "running" or (state["Status"], state["ExitCode"]) == ("exited", 0):
        return ""
    return _("The container's state is “{state}”, with exit code {status}.").format(
        state=state["Status"], status=state["ExitCode"]
    )


def _container_stopped(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    container = manager.inspect(condition.args["node"], "containers", condition.args["name"], job)
    if container is None:
        return _missing_container_message(condition)
    return _("The container is still running.") if container["State"]["Running"] else ""


def _container_removed(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    container = manager.inspect(condition.args["node"], "containers", condition.args["name"], job)
    return "" if container is None else _("The Docker object still exists.")


def _container_restart_policy(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    container = manager.inspect(condition.args["node"], "containers", condition.args["name"], job)
    if container is None:
        return _missing_container_message(condition)
    policy = get_by_dotted_path(container, "HostConfig.RestartPolicy.Name") or "no"
    return "" if policy == condition.args["policy"] else _("Docker reports “{value}”.").format(value=policy)


def _has_resource(manager: DockerManager, condition: Postcondition, job: Job) -> bool:
    kind, name, node = (condition.args[key] for key in ("kind", "name", "node"))
    if node:
        state = manager.read(job)
        _usable_engine(state, node)
    else:
        state = _read_swarm(manager, job)
    return any(
        (docker_object.kind, docker_object.name, docker_object.node) == (kind, name, node)
        for docker_object in state.objects
    )


def _resource_exists(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    if _has_resource(manager, condition, job):
        return ""
    return _("“{name}” does not exist.").format(name=condition.args["name"])


def _resource_removed(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    return _("The Docker object still exists.") if _has_resource(manager, condition, job) else ""


# ---- The swarm


def _missing_member_message(condition: Postcondition) -> str:
    return _("{node} is not in the swarm.").format(node=condition.args["member"])


def _member_availability(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    member = _read_swarm(manager, job).members_by_id.get(condition.args["member"])
    if member is None:
        return _missing_member_message(condition)
    if member.availability == condition.args["availability"]:
        return ""
    return _("Docker reports “{value}”.").format(value=member.availability)


def _member_role(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    member = _read_swarm(manager, job).members_by_id.get(condition.args["member"])
    if member is None:
        return _missing_member_message(condition)
    role = "manager" if member.is_manager else "worker"
    return "" if role == condition.args["role"] else _("Docker reports “{value}”.").format(value=role)


def _member_labels(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    member = _read_swarm(manager, job).members_by_id.get(condition.args["member"])
    if member is None:
        return _missing_member_message(condition)
    labels = dict(member.labels)
    different = [name for name, value in json.loads(condition.args["labels"]).items() if labels.get(name) != value]
    return _("These labels differ: {labels}.").format(labels=", ".join(different)) if different else ""


def _members_removed(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    members = _read_swarm(manager, job).members_by_id
    listed = [members[member].name for member in condition.args["members"].split() if member in members]
    return _("The swarm still lists {nodes}.").format(nodes=", ".join(listed)) if listed else ""


def _left_swarm(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    engine = _usable_engine(manager.read(job), condition.args["node"])
    if engine.local_node_state == "inactive":
        return ""
    return _("Docker reports “{value}”.").format(value=engine.local_node_state)


def _join_token_digest(manager: DockerManager, role: str, job: Job) -> str:
    return hashlib.sha256(manager.read_join_token(role, job).encode()).hexdigest()


def _join_token_rotated(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    role = condition.args["role"]
    unchanged = _join_token_digest(manager, role, job) == manager.old_token_digests[role]
    return _("The old token is still valid.") if unchanged else ""


def _manager_unlocked(manager: DockerManager, condition: Postcondition, job: Job) -> str:
    """Verify the unlock. A manager stays "pending" until enough managers for quorum are unlocked."""
    engine = _usable_engine(manager.read(job), condition.args["node"])
    if engine.local_node_state in ("active", "pending"):
        return ""
    return _("Docker reports “{value}”.").format(value=engine.local_node_state)


def _autolock_disabled(manager: DockerManager, _condition: Postcondition, job: Job) -> str:
    managers = [engine for engine in _read_swarm(manager, job).engines if engine.is_usable and engine.is_manager]
    still_encrypted = [engine.node for engine in managers if engine.autolock or manager.key_is_encrypted(engine, job)]
    return (
        _("The manager's key is still encrypted by autolock on {nodes}.").format(nodes=", ".join(still_encrypted))
        if still_encrypted
        else ""
    )


# ---- Checks before a step


def _check_container_is_kept(manager: DockerManager, step: Step, job: Job) -> None:
    """Require that Docker does not delete the container when it stops, as the plan assumes."""
    name = step.driver_args["container"]
    container = manager.inspect(step.node, "containers", name, job)
    if container is None:
        raise NotFound(_("There is no container “{name}” on {node}.").format(name=name, node=step.node))
    if get_by_dotted_path(container, "HostConfig.AutoRemove"):
        text = _("{name} was started with --rm: Docker deletes it when it stops.").format(name=name)
        raise PlanOutdated(text, hint=_("Create the plan again."))


def _check_no_autolock(manager: DockerManager, step: Step, job: Job) -> None:
    if manager.key_is_encrypted(_usable_engine(manager.read(job), step.node), job):
        raise autolock_error(step.node)


def _note_join_token(manager: DockerManager, step: Step, job: Job) -> None:
    """Remember a digest of the current token, so that the rotation can be verified. This tests nothing itself."""
    role = step.driver_args["role"]
    manager.old_token_digests[role] = _join_token_digest(manager, role, job)


# The preconditions that are checked just before a step runs, selected by `Step.precondition`.
PRECONDITIONS = {
    "container_is_kept": _check_container_is_kept,
    "no_autolock": _check_no_autolock,
    "note_join_token": _note_join_token,
}
# The functions that read back a step's effect, selected by `Postcondition.verifier`.
VERIFIERS = {
    "service_settings": _service_settings,
    "service_tasks": _service_tasks,
    "tasks_replaced": _tasks_replaced,
    "tasks_balanced": _tasks_balanced,
    "image_current": _image_current,
    "service_removed": _service_removed,
    "container_started": _container_started,
    "container_stopped": _container_stopped,
    "container_removed": _container_removed,
    "container_restart_policy": _container_restart_policy,
    "resource_exists": _resource_exists,
    "resource_removed": _resource_removed,
    "member_availability": _member_availability,
    "member_role": _member_role,
    "member_labels": _member_labels,
    "members_removed": _members_removed,
    "left_swarm": _left_swarm,
    "join_token_rotated": _join_token_rotated,
    "manager_unlocked": _manager_unlocked,
    "autolock_disabled": _autolock_disabled,
}
