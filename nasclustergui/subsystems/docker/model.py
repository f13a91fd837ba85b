"""Frozen data types that describe the Docker engine of each node and the swarm at one point in time."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cached_property
from typing import Any, NamedTuple

from nasclustergui.core.stored import stored_as
from nasclustergui.core.units import parse_size
from nasclustergui.subsystems.docker.flags import (
    DEFAULT_VALUES,
    NO_HEALTHCHECK,
    SERVICE_FLAGS,
    PublishedPort,
    ServiceFlag,
    parse_ports,
    split_options,
)

STACK_LABEL = "com.docker.stack.namespace"  # the label on everything that `docker stack deploy` creates
Pairs = tuple[tuple[str, str], ...]  # sorted by name


def api_field(path: str, default: Any = "") -> Any:
    """Declare a field that is copied from this path in Docker's API; see `parse.from_api`."""
    return field(default=default, metadata={"api": path})


class Availability(StrEnum):
    """Whether a swarm node gets tasks. States hold the plain value, as Docker reports it."""

    ACTIVE = "active"
    PAUSE = "pause"  # keeps its tasks, gets no new ones
    DRAIN = "drain"  # runs no tasks


class TaskResources(NamedTuple):
    """The CPUs and bytes of memory per task; 0 if not set."""

    cpus: float
    memory: int


@dataclass(frozen=True)
class ServiceSpec:
    """The settings of a service, whether it is running, entered in a form or read from a Compose file.

    `spec["env"]` returns all values of one setting.

    Attributes:
        flags: Options of `docker service create` in `SERVICE_FLAGS` order, omitting defaults. "image" and "args"
            stand for the positional arguments.
        values: The value of the flag at the same index. The two are not stored as pairs, because a session
            recording would then mask the pair ("secret", NAME) as if NAME were a password.
        digest: The image digest ("sha256:…"); "" if unknown. Ignored in comparisons.
    """

    flags: tuple[str, ...] = ()
    values: tuple[str, ...] = ()
    digest: str = field(default="", compare=False)

    @classmethod
    def from_settings(cls, settings: Mapping[str, Sequence[str]], digest: str = "") -> ServiceSpec:
        """Build a spec from flag → values, dropping defaults and settings that others make irrelevant."""
        irrelevant = ["replicas"] if "global" in "".join(settings.get("mode", ())) else []
        if NO_HEALTHCHECK in settings.get("health-cmd", ()):
            irrelevant += [flag for flag in settings if flag.startswith("health-") and flag != "health-cmd"]
        pairs: list[tuple[str, str]] = []
        for flag in dict.fromkeys(("image", *SERVICE_FLAGS, *settings)):
            if flag not in settings or flag in irrelevant:
                continue
            definition = SERVICE_FLAGS.get(flag, ServiceFlag())
            values = settings[flag]
            if definition.is_repeatable and definition.kind != "spread":  # the order of preferences matters
                values = sorted(set(values))
            pairs += [(flag, value) for value in values if value != definition.default]
        return cls(tuple(flag for flag, _value in pairs), tuple(value for _flag, value in pairs), digest)

    def with_setting(self, flag: str, *values: str) -> ServiceSpec:
        """Return a copy with these values for the flag."""
        return self.from_settings(self.by_flag | {flag: values}, self.digest)

    def without_settings(self, *flags: str) -> ServiceSpec:
        """Return a copy in which these flags are unset, so that Docker's defaults apply."""
        return self.from_settings(self.by_flag | dict.fromkeys(flags, ()), self.digest)

    @property
    def settings(self) -> Pairs:
        return tuple(zip(self.flags, self.values, strict=True))

    @cached_property
    def by_flag(self) -> dict[str, tuple[str, ...]]:
        grouped: dict[str, list[str]] = {}
        for flag, value in self.settings:
            grouped.setdefault(flag, []).append(value)
        return {flag: tuple(values) for flag, values in grouped.items()}

    def __getitem__(self, flag: str) -> tuple[str, ...]:
        return self.by_flag.get(flag) or DEFAULT_VALUES.get(flag, ())

    def value(self, flag: str) -> str:
        """Return the value of a single-valued setting, or ""."""
        return next(iter(self[flag]), "")

    @cached_property
    def host_ports(self) -> tuple[tuple[int, str], ...]:
        """The number and protocol of each port that its tasks publish in host mode."""
        return tuple((port.published, port.protocol) for port in self.ports if port.mode == "host" and port.published)

    @cached_property
    def competes_for_capacity(self) -> bool:
        """Whether other tasks on a node can prevent it from being placed there."""
        return any((*self.reserved_resources, *self.host_ports, int(self.value("replicas-max-per-node"))))

    @cached_property
    def name(self) -> str:
        return self.value("name")

    @cached_property
    def image(self) -> str:
        return self.value("image")

    @cached_property
    def mode(self) -> str:
        """One of "replicated", "global", "replicated-job" and "global-job"."""
        return self.value("mode")

    @property
    def is_global(self) -> bool:
        """Whether it runs one task on every eligible node."""
        return self.mode.startswith("global")

    @property
    def is_job(self) -> bool:
        return self.mode.endswith("-job")

    @property
    def pinned_image(self) -> str:
        """The image with its digest, if that is known."""
        return f"{self.image}@{self.digest}" if self.digest and "@" not in self.image else self.image

    @property
    def replicas(self) -> int:
        return int(self.value("replicas"))

    @cached_property
    def stack(self) -> str:
        """The stack that it belongs to, or ""."""
        return next((label.partition("=")[2] for label in self["label"] if label.startswith(f"{STACK_LABEL}=")), "")

    @cached_property
    def ports(self) -> tuple[PublishedPort, ...]:
        return tuple(sorted(port for text in self["publish"] for port in parse_ports(text)))

    @cached_property
    def used_objects(self) -> tuple[tuple[str, str], ...]:
        """The kind and name of its networks, secrets, configs and mounts ("volume", "bind").

        An anonymous mount is named by its target.
        """
        keys = {"network": "name", "secret": "source", "config": "source"}
        named = [
            (kind, split_options(text, known_keys=[key], default_key=key).known_options[key])
            for kind, key in keys.items()
            for text in self[kind]
        ]
        mounts = (split_options(text, known_keys=["type", "source", "target"]).known_options for text in self["mount"])
        return (*named, *((mount["type"], mount.get("source", mount["target"])) for mount in mounts))

    @cached_property
    def reserved_resources(self) -> TaskResources:
        return TaskResources(float(self.value("reserve-cpu")), parse_size(self.value("reserve-memory")))


# ---- The swarm


@stored_as(
    force_update_count="force_update",
    container_id="container",
    state_changed_at="since",
    node_id="member",
    desired_state="wanted",
    spec_hash="made",
)
@dataclass(frozen=True)
class SwarmTask:
    """A task: one container of a service, or an attempt to start one.

    Attributes:
        slot: Its number in a replicated service; 0 in a global one.
        node_id: The ID of its node; "" until it is assigned.
        desired_state, state: The desired and the current state in Docker's terms ("running", "preparing", "rejected",
            "shutdown" …).
        state_changed_at: When it entered the current state.
        error: Why it failed or cannot be scheduled.
        container_id: The ID of its container on that node.
        spec_hash: A hash of its settings; equal to that of the service if they are the same.
        digest: The digest of its image; "" if the service has none.
        job_iteration, force_update_count: The values of its service when the task was created.
    """

    id: str
    slot: int = api_field("Slot", 0)
    node_id: str = api_field("NodeID")
    desired_state: str = api_field("DesiredState")
    state: str = api_field("Status.State", "new")
    state_changed_at: float = 0.0
    error: str = api_field("Status.Err")
    container_id: str = api_field("Status.ContainerStatus.ContainerID")
    image: str = ""
    spec_hash: int = 0
    digest: str = ""
    job_iteration: int = api_field("JobIteration.Index", 0)
    force_update_count: int = api_field("Spec.ForceUpdate", 0)

    @property
    def is_running(self) -> bool:
        return self.state == "running" and self.desired_state == "running"


@stored_as(message="said")
@dataclass(frozen=True)
class UpdateStatus:
    """The status of a service's last update.

    `state` is "updating", "paused", "completed", "rollback_started" …, or "" if there was none.
    """

    state: str = api_field("State")
    message: str = api_field("Message")


@stored_as(
    updated_at="updated",
    desired_task_count="wanted",
    force_update_count="force_update",
    previous_spec="previous",
    update_status="update",
    spec_hash="made",
)
@dataclass(frozen=True)
class SwarmService:
    """A swarm service.

    Attributes:
        version: Increases with every change.
        previous_spec: The spec before the last change, which `docker service rollback` restores.
        desired_task_count: The desired number of tasks; for a global service, the number of eligible nodes.
        tasks: Ordered by slot, newest first within a slot, including earlier failed ones.
        ports: The published ports, including those that Docker assigned.
        spec_hash: A hash of the task settings; see `SwarmTask`.
        job_iteration: Identifies the current run of a job.
        force_update_count: Counts `docker service update --force`.
        platforms: The platforms of its image, such as "linux/amd64"; empty if Docker does not know them.
    """

    id: str
    version: int
    spec: ServiceSpec
    previous_spec: ServiceSpec | None = None
    update_status: UpdateStatus = UpdateStatus()
    desired_task_count: int = 0
    tasks: tuple[SwarmTask, ...] = ()
    updated_at: float = 0.0  # Unix time of the last change.
    ports: tuple[str, ...] = ()
    spec_hash: int = 0
    job_iteration: int = 0
    force_update_count: int = 0
    platforms: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        return self.spec.name

    @property
    def published_ports(self) -> tuple[PublishedPort, ...]:
        return tuple(sorted(port for text in self.ports or self.spec["publish"] for port in parse_ports(text)))

    @cached_property
    def running_tasks(self) -> tuple[SwarmTask, ...]:
        """The running tasks. The desired state of a job's tasks is "complete" even while they run."""
        if self.spec.is_job:
            return tuple(
                task for task in self.current_tasks if task.state == "running" and task.desired_state != "shutdown"
            )
        return tuple(task for task in self.tasks if task.is_running)

    @property
    def current_tasks(self) -> tuple[SwarmTask, ...]:
        """The tasks, except those of a job's earlier runs."""
        if not self.spec.is_job:
            return self.tasks
        return tuple(task for task in self.tasks if task.job_iteration == self.job_iteration)

    @property
    def completed_tasks(self) -> tuple[SwarmTask, ...]:
        """The tasks of a job's current run that ended successfully."""
        return tuple(task for task in self.current_tasks if task.state == "complete")


@stored_as(is_leader="leader", is_manager="manager", profile_node="node", status_message="said")
@dataclass(frozen=True)
class SwarmNode:
    """A swarm node.

    Attributes:
        id: Docker's node ID.
        name: Its name in the profile, or else its host name.
        profile_node: Its name in the profile; "" if it is not in the profile.
        reachable: For a manager, whether the other managers can reach it.
        status: "ready", "down", "disconnected" or "unknown".
        status_message: Docker's status message, if any.
        availability: "active", "pause" or "drain".
        labels, engine_labels: The node labels, and those of its daemon.
        cpus, memory: Its capacity.
        generic_resources: The kinds that it advertises, such as "gpu".
        manager_address: For a manager, the address and port at which the others reach it.
    """

    id: str
    name: str = ""
    profile_node: str = ""
    hostname: str = api_field("Description.Hostname")
    address: str = ""
    is_manager: bool = False
    is_leader: bool = api_field("ManagerStatus.Leader", default=False)
    reachable: bool = True
    status: str = api_field("Status.State", "ready")
    status_message: str = api_field("Status.Message")
    availability: str = api_field("Spec.Availability", "active")
    labels: Pairs = ()
    engine_labels: Pairs = ()
    platform: str = "linux/x86_64"
    cpus: float = 0.0
    memory: int = api_field("Description.Resources.MemoryBytes", 0)
    version: str = api_field("Description.Engine.EngineVersion")
    generic_resources: tuple[str, ...] = ()
    manager_address: str = ""

    @property
    def role(self) -> str:
        """One of "leader", "manager" and "worker"."""
        if self.is_leader:
            return "leader"
        return "manager" if self.is_manager else "worker"

    @property
    def ready(self) -> bool:
        return self.status == "ready"


@stored_as(created_at="created", is_builtin="internal", mount_type="mounts")
@dataclass(frozen=True)
class DockerObject:
    """A network, secret, config or volume.

    Attributes:
        kind: "network", "secret", "config" or "volume".
        node: The node of a node-local object; "" for a swarm-scoped one.
        driver, scope: For a network or volume.
        is_builtin: Whether Docker created it for its own use.
        mount_type: The file system type, such as "nfs", that a volume with the "local" driver mounts.
        settings: The immutable settings (see `object_settings`); empty if unknown.
    """

    kind: str
    id: str
    name: str
    node: str = ""
    driver: str = api_field("Driver")
    scope: str = api_field("Scope", "swarm")
    labels: Pairs = ()
    created_at: float = 0.0
    is_builtin: bool = api_field("Ingress", default=False)
    mount_type: str = api_field("Options.type")
    settings: Pairs = ()

    @property
    def stack(self) -> str:
        return dict(self.labels).get(STACK_LABEL, "")


# ---- The engine of each node


@dataclass(frozen=True, order=True)
class PortBinding:
    """A port of a node that leads to the port `target` of a container. `address` is "" for all addresses."""

    address: str
    published: int
    target: int


@stored_as(status_text="said")
@dataclass(frozen=True)
class Container:
    """A container on a node.

    Attributes:
        state: "running", "exited", "paused", "restarting", "created" or "dead".
        status_text: Docker's status text, such as "Up 3 hours (healthy)".
        ports: Formatted for display, such as "8080→80/tcp".
        service: The service that it is a task of; "" for a standalone container.
        cpu, memory: Usage in percent of one CPU, and in bytes; None if unknown.
        auto_remove: Whether it was started with --rm, so that Docker deletes it and its anonymous volumes when it
            stops.
        anonymous_volumes: Their mount points in the container.
        binds: The source and destination of its bind mounts.
        allows_probes: False if a label turns the probes of its ports off.
    """

    id: str
    name: str
    image: str
    state: str = api_field("State")
    status_text: str = api_field("Status")
    ports: tuple[str, ...] = ()
    service: str = ""
    cpu: int | None = None
    memory: int | None = None
    auto_remove: bool = False
    anonymous_volumes: tuple[str, ...] = ()
    binds: Pairs = ()
    tcp_bindings: tuple[PortBinding, ...] = ()
    allows_probes: bool = True

    @property
    def is_active(self) -> bool:
        """Whether `docker stop` would have any effect."""
        return self.state in ("running", "paused", "restarting")

    @property
    def fails_health_check(self) -> bool:
        return "(unhealthy)" in self.status_text

    @property
    def is_starting(self) -> bool:
        """Whether it has yet to pass its first health check."""
        return "(health: starting)" in self.status_text


@stored_as(sees_directory_under_mount="covered")
@dataclass(frozen=True)
class BindMount:
    """A bind mount of a running container.

    Attributes:
        mount_point, filesystem, device: Describe the mount on the node that contains `source`.
        sees_directory_under_mount: Whether the container sees the directory hidden beneath that mount instead.
    """

    container: str
    service: str
    source: str
    mount_point: str
    filesystem: str
    device: str
    sees_directory_under_mount: bool = False


@stored_as(
    is_manager="manager", swarm_node_id="id", local_node_state="swarm", docker_missing="missing", swarm_error="said"
)
@dataclass(frozen=True)
class DockerEngine:
    """The Docker engine on one node of the profile.

    Attributes:
        error: A sentence that says why it cannot be queried. The other fields then hold the last known values.
        docker_missing: Whether the node has no Docker, or is unreachable and has never been seen with it.
        local_node_state: "inactive", "pending", "active", "locked" or "error".
        swarm_error: Docker's error message about the swarm state.
        swarm_node_id: Its node ID in the swarm.
        is_manager: Whether it can answer queries about the swarm.
        autolock: Whether it is a manager that needs the unlock key after each restart.
        data_root: Docker's data directory.
    """

    node: str
    error: str = ""
    docker_missing: bool = False
    version: str = api_field("ServerVersion")
    local_node_state: str = api_field("Swarm.LocalNodeState", "inactive")
    swarm_error: str = api_field("Swarm.Error")
    swarm_node_id: str = api_field("Swarm.NodeID")
    address: str = api_field("Swarm.NodeAddr")
    is_manager: bool = api_field("Swarm.ControlAvailable", default=False)
    containers: tuple[Container, ...] = ()
    autolock: bool = api_field("Swarm.Cluster.Spec.EncryptionConfig.AutoLockManagers", default=False)
    data_root: str = api_field("DockerRootDir", "/var/lib/docker")
    bind_mounts: tuple[BindMount, ...] = ()

    @property
    def is_usable(self) -> bool:
        return not self.error and not self.docker_missing

    @cached_property
    def standalone_containers(self) -> tuple[Container, ...]:
        return tuple(container for container in self.containers if not container.service)


@stored_as(
    reachable_manager_count="heard",
    has_quorum="quorum",
    swarm_id="swarm",
    manager_count="managers",
    queried_manager="asked",
    objects="things",
)
@dataclass(frozen=True)
class DockerState:
    """The state of Docker on all nodes at one point in time.

    Attributes:
        swarm_id: The swarm's ID; "" if no node is in a swarm.
        has_quorum: Whether the managers have quorum, so that changes are possible. Reading works without
            it, but returns
            old data.
        manager_count, reachable_manager_count: The total number of managers, and the number of reachable ones.
        members: The swarm's nodes. "Node" alone means a machine of the profile, which may or may not be one of them.
        queried_manager: The manager node that reported the swarm's state; "" if none could, in which case `members` and
            the other swarm data are the last known values.
        swarm_read_at: The Unix time of the swarm data.
    """

    engines: tuple[DockerEngine, ...] = ()
    swarm_id: str = ""
    has_quorum: bool = False
    manager_count: int = 0
    reachable_manager_count: int = 0
    queried_manager: str = ""
    members: tuple[SwarmNode, ...] = ()
    services: tuple[SwarmService, ...] = ()
    objects: tuple[DockerObject, ...] = ()
    read_at: float = 0.0
    swarm_read_at: float = 0.0

    @cached_property
    def members_by_id(self) -> dict[str, SwarmNode]:
        return {member.id: member for member in self.members}

    @cached_property
    def services_by_name(self) -> dict[str, SwarmService]:
        return {service.name: service for service in self.services}

    @cached_property
    def leader(self) -> SwarmNode | None:
        return next((member for member in self.members if member.is_leader), None)

    @cached_property
    def stacks(self) -> dict[str, tuple[SwarmService, ...]]:
        """The services of each stack, by stack name."""
        by_stack: dict[str, list[SwarmService]] = {}
        for service in self.services:
            if service.spec.stack:
                by_stack.setdefault(service.spec.stack, []).append(service)
        return {name: tuple(services) for name, services in sorted(by_stack.items())}

    @property
    def locked_nodes(self) -> tuple[str, ...]:
        """The managers that are waiting for the unlock key."""
        return tuple(engine.node for engine in self.engines if engine.is_usable and engine.local_node_state == "locked")

    @property
    def is_leaderless(self) -> bool:
        """Whether the swarm has no leader although most of its managers are running."""
        has_online_manager = any(engine.is_usable and engine.is_manager for engine in self.engines)
        return has_online_manager and not self.has_quorum and 2 * self.reachable_manager_count > self.manager_count

    def anonymous_volumes(self, service: SwarmService) -> list[str]:
        """Return the mount points of the volumes that Docker deletes with each task, including those declared by the
        image.
        """
        mounts = [
            split_options(text, known_keys=["type", "source", "target"]).known_options for text in service.spec["mount"]
        ]
        named = {mount["target"] for mount in mounts if "source" in mount}
        targets = {mount["target"] for mount in mounts if mount["type"] == "volume"}
        return sorted((targets | self._task_volumes.get(service.name, set())) - named)

    @cached_property
    def _task_volumes(self) -> dict[str, set[str]]:
        by_service: dict[str, set[str]] = {}
        for engine in self.engines:
            for container in engine.containers:
                if container.service and container.is_active:
                    by_service.setdefault(container.service, set()).update(container.anonymous_volumes)
        return by_service

    def engine(self, node: str) -> DockerEngine | None:
        return next((engine for engine in self.engines if engine.node == node), None)

    def member_on(self, node: str) -> SwarmNode | None:
        return next((member for member in self.members if member.profile_node == node), None)

    def tasks_on(self, node_id: str) -> Iterator[tuple[SwarmService, SwarmTask]]:
        """Yield the tasks that should be running on the swarm node with this ID."""
        for service in self.services:
            yield from (
                (service, task) for task in service.tasks if task.node_id == node_id and task.desired_state == "running"
            )
