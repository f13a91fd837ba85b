"""The preconditions and postconditions of Docker plans."""

import hashlib
import json
import shlex
from abc import abstractmethod
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Annotated

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import JSON
from nasclustergui.core.errors import NotFound, PlanOutdated, ServiceDown
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.core.units import DASH
from nasclustergui.subsystems.docker.error_messages import autolock_error, explain_error
from nasclustergui.subsystems.docker.flags import SERVICE_FLAGS, get_by_dotted_path, split_options
from nasclustergui.subsystems.docker.health import task_failure_reason
from nasclustergui.subsystems.docker.manager import DockerManager
from nasclustergui.subsystems.docker.model import DockerEngine, DockerState, ServiceSpec, SwarmNode, SwarmService
from nasclustergui.subsystems.docker.parse import ApiObject
from nasclustergui.subsystems.docker.placement import is_unbalanced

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


def _unexpected_value(observed: str, *expected: str) -> str:
    return "" if observed in expected else _("Docker reports “{value}”.").format(value=observed)


# ---- Services


@dataclass(frozen=True)
class ServiceCheck(Check[DockerManager]):
    """A statement about a service, which must exist."""

    service: str

    @abstractmethod
    def compare(self, service: SwarmService, state: DockerState) -> str: ...

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        state = _read_swarm(manager, job)
        service = state.services_by_name.get(self.service)
        return self.compare(service, state) if service else missing_service_text(self.service)


def missing_service_text(name: str) -> str:
    return _("There is no service “{name}”.").format(name=name)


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


@dataclass(frozen=True)
class ServiceHasSettings(ServiceCheck, postcondition="service_settings"):
    settings: Annotated[Mapping[str, list[str]], JSON]  # The `comparable_values` by flag

    def compare(self, service: SwarmService, state: DockerState) -> str:
        different = [flag for flag, values in self.settings.items() if comparable_values(service.spec, flag) != values]
        titles = dict.fromkeys(_(SERVICE_FLAGS[flag].title) for flag in different)
        return _("These settings differ: {settings}.").format(settings=", ".join(titles)) if titles else ""


class TasksRunning(ServiceCheck, postcondition="service_tasks"):
    def compare(self, service: SwarmService, state: DockerState) -> str:
        if service.update_status.state in ("updating", "rollback_started"):
            return _("The update is still in progress.")
        if service.spec.is_job:
            tasks = service.completed_tasks
        else:
            image = service.spec.image.partition("@")[0]
            tasks = tuple(task for task in service.running_tasks if task.image == image or ":" not in task.image)
        if len(tasks) >= service.desired_task_count:
            return ""
        progress = _("{running} of {desired} tasks running").format(
            running=len(tasks), desired=service.desired_task_count
        )
        return join_sentences(progress, explain_error(task_failure_reason(service)).text)


@stored_as(old_update_count="force_update")
@dataclass(frozen=True)
class TasksReplaced(ServiceCheck, postcondition="tasks_replaced"):
    old_update_count: int

    def compare(self, service: SwarmService, state: DockerState) -> str:
        old_tasks = [task for task in service.running_tasks if task.force_update_count <= self.old_update_count]
        if old_tasks or service.force_update_count <= self.old_update_count:
            return _("Old tasks still running: {n}.").format(n=len(old_tasks))
        return ""


class TasksBalanced(ServiceCheck, postcondition="tasks_balanced"):
    def compare(self, service: SwarmService, state: DockerState) -> str:
        return _("Docker distributed the new tasks unevenly again.") if is_unbalanced(state, service) else ""


@dataclass(frozen=True)
class RunsPulledImage(Check[DockerManager], postcondition="image_current"):
    service: str
    node: str

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        service = _read_swarm(manager, job).services_by_name.get(self.service)
        if service is None:
            return missing_service_text(self.service)
        image = manager.inspect(self.node, "images", service.spec.image, job) or {}
        pulled = {name.partition("@")[2] for name in image.get("RepoDigests") or ()}
        for digest in (service.spec.digest, *(task.digest for task in service.running_tasks)):
            if digest not in pulled:
                return _("The service uses digest {digest}.").format(digest=digest or DASH)
        return ""


@dataclass(frozen=True)
class ServiceRemoved(Check[DockerManager], postcondition="service_removed"):
    service: str

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        return (
            _("The Docker object still exists.") if self.service in _read_swarm(manager, job).services_by_name else ""
        )


# ---- Containers, networks, secrets, configs and volumes


@dataclass(frozen=True)
class ContainerCheck(Check[DockerManager]):
    node: str
    name: str

    def inspect(self, manager: DockerManager, job: Job) -> ApiObject | None:
        return manager.inspect(self.node, "containers", self.name, job)

    def missing_text(self) -> str:
        return _("There is no container “{name}” on {node}.").format(name=self.name, node=self.node)


class ContainerStarted(ContainerCheck, postcondition="container_started"):
    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        first = self.inspect(manager, job)
        job.sleep(WATCH_SECONDS)
        second = self.inspect(manager, job)
        if first is None or second is None:
            return self.missing_text()
        state = second["State"]
        if state["Status"] == "restarting" or state["StartedAt"] != first["State"]["StartedAt"]:
            return _("The container keeps restarting.")
        if state["Status"] == "running" or (state["Status"], state["ExitCode"]) == ("exited", 0):
            return ""
        return _("The container's state is “{state}”, with exit code {status}.").format(
            state=state["Status"], status=state["ExitCode"]
        )


class ContainerStopped(ContainerCheck, postcondition="container_stopped"):
    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        container = self.inspect(manager, job)
        if container is None:
            return self.missing_text()
        return _("The container is still running.") if container["State"]["Running"] else ""


class ContainerRemoved(ContainerCheck, postcondition="container_removed"):
    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        return "" if self.inspect(manager, job) is None else _("The Docker object still exists.")


@dataclass(frozen=True)
class HasRestartPolicy(ContainerCheck, postcondition="container_restart_policy"):
    policy: str

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        container = self.inspect(manager, job)
        if container is None:
            return self.missing_text()
        policy = get_by_dotted_path(container, "HostConfig.RestartPolicy.Name") or "no"
        return _unexpected_value(policy, self.policy)


@dataclass(frozen=True)
class ContainerIsKept(Check[DockerManager], precondition="container_is_kept"):
    """Docker does not delete the container when it stops."""

    container: str

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        container = manager.inspect(step.node, "containers", self.container, job)
        if container is None:
            raise NotFound(_("There is no container “{name}” on {node}.").format(name=self.container, node=step.node))
        if get_by_dotted_path(container, "HostConfig.AutoRemove"):
            text = _("{name} was started with --rm: Docker deletes it when it stops.").format(name=self.container)
            raise PlanOutdated(text, hint=_("Create the plan again."))
        return ""


@dataclass(frozen=True)
class ObjectCheck(Check[DockerManager]):
    """A statement about a network, secret or config of the swarm or, if `node` is set, about a volume."""

    kind: str
    name: str
    node: str

    def exists(self, manager: DockerManager, job: Job) -> bool:
        if self.node:
            state = manager.read(job)
            _usable_engine(state, self.node)
        else:
            state = _read_swarm(manager, job)
        return any((item.kind, item.name, item.node) == (self.kind, self.name, self.node) for item in state.objects)


class ObjectExists(ObjectCheck, postcondition="resource_exists"):
    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        return "" if self.exists(manager, job) else _("“{name}” does not exist.").format(name=self.name)


class ObjectRemoved(ObjectCheck, postcondition="resource_removed"):
    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        return _("The Docker object still exists.") if self.exists(manager, job) else ""


# ---- The swarm


@stored_as(member_id="member")
@dataclass(frozen=True)
class MemberCheck(Check[DockerManager]):
    """A statement about a node, which must be in the swarm."""

    member_id: str

    @abstractmethod
    def compare(self, member: SwarmNode) -> str: ...

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        member = _read_swarm(manager, job).members_by_id.get(self.member_id)
        return self.compare(member) if member else _("{node} is not in the swarm.").format(node=self.member_id)


@dataclass(frozen=True)
class MemberHasAvailability(MemberCheck, postcondition="member_availability"):
    availability: str

    def compare(self, member: SwarmNode) -> str:
        return _unexpected_value(member.availability, self.availability)


@dataclass(frozen=True)
class MemberHasRole(MemberCheck, postcondition="member_role"):
    role: str

    def compare(self, member: SwarmNode) -> str:
        return _unexpected_value("manager" if member.is_manager else "worker", self.role)


@dataclass(frozen=True)
class MemberHasLabels(MemberCheck, postcondition="member_labels"):
    labels: Annotated[Mapping[str, str | None], JSON]  # None for a label that must be absent

    def compare(self, member: SwarmNode) -> str:
        labels = dict(member.labels)
        different = [name for name, value in self.labels.items() if labels.get(name) != value]
        return _("These labels differ: {labels}.").format(labels=", ".join(different)) if different else ""


@dataclass(frozen=True)
class MembersRemoved(Check[DockerManager], postcondition="members_removed"):
    members: tuple[str, ...]

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        members = _read_swarm(manager, job).members_by_id
        listed = [members[member].name for member in self.members if member in members]
        return _("The swarm still lists {nodes}.").format(nodes=", ".join(listed)) if listed else ""


@dataclass(frozen=True)
class LeftSwarm(Check[DockerManager], postcondition="left_swarm"):
    node: str

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        engine = _usable_engine(manager.read(job), self.node)
        return _unexpected_value(engine.local_node_state, "inactive")


@dataclass(frozen=True)
class JoinTokenCheck(Check[DockerManager]):
    role: str

    def read_digest(self, manager: DockerManager, job: Job) -> str:
        return hashlib.sha256(manager.read_join_token(self.role, job).encode()).hexdigest()


class JoinTokenNoted(JoinTokenCheck, precondition="note_join_token"):
    """Remembers a digest of the current token, so that the rotation can be verified. It always holds."""

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        manager.old_token_digests[self.role] = self.read_digest(manager, job)
        return ""


class JoinTokenRotated(JoinTokenCheck, postcondition="join_token_rotated"):
    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        unchanged = self.read_digest(manager, job) == manager.old_token_digests[self.role]
        return _("The old token is still valid.") if unchanged else ""


@dataclass(frozen=True)
class ManagerUnlocked(Check[DockerManager], postcondition="manager_unlocked"):
    """A manager stays "pending" until enough managers for quorum are unlocked."""

    node: str

    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        engine = _usable_engine(manager.read(job), self.node)
        return _unexpected_value(engine.local_node_state, "active", "pending")


@dataclass(frozen=True)
class AutolockDisabled(Check[DockerManager], postcondition="autolock_disabled"):
    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        managers = [engine for engine in _read_swarm(manager, job).engines if engine.is_usable and engine.is_manager]
        encrypted = [engine.node for engine in managers if engine.autolock or manager.key_is_encrypted(engine, job)]
        text = _("The manager's key is still encrypted by autolock on {nodes}.")
        return text.format(nodes=", ".join(encrypted)) if encrypted else ""


@dataclass(frozen=True)
class NoAutolock(Check[DockerManager], precondition="no_autolock"):
    def find_difference(self, manager: DockerManager, step: Step, job: Job) -> str:
        if manager.key_is_encrypted(_usable_engine(manager.read(job), step.node), job):
            raise autolock_error(step.node)
        return ""
