"""Data types for scaling policies and their results, as stored in etcd or Consul under `KEY_PREFIX`.

The engine is the autoscaler for Swarm services, a systemd service on the nodes. `@stored_as(field="name")` gives the
name under which a field is serialized.
"""

from dataclasses import dataclass, field
from typing import NamedTuple

from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.stored import stored_as
from nasclustergui.machines.programs.catalog import SCALING_ENGINE

KEY_PREFIX = "/cluster/scaling/"  # The keys are documented in resources/scaling/engine.py


@stored_as(start_minute="begins", end_minute="ends")
class ScheduledLimits(NamedTuple):
    """Replica limits that apply at certain times.

    In `days`, 0 is Monday. `start_minute` and `end_minute` are minutes since midnight on the engine's clock; a period
    that ends before it begins runs into the next day.
    """

    days: tuple[int, ...]
    start_minute: int
    end_minute: int
    minimum: int
    maximum: int


@stored_as(observe_only="observe")
@dataclass(frozen=True)
class ScalingPolicy:
    """The scaling policy of a service. A service with zero replicas was stopped on purpose and is left alone.

    Attributes:
        metric: "cpu" or "memory" (mean percentage of the tasks' limit), or "query" for a PromQL query.
        high: Scale up above this value.
        low: Scale down below this value.
        seconds: How long the value must stay beyond a threshold.
        step: Replicas added or removed at a time.
        cooldown: Minimum seconds between two changes.
        hours: Other replica limits for certain days and times of day.
        observe_only: Record decisions without applying them.
    """

    service: str
    metric: str = "cpu"
    query: str = ""
    high: float = 70.0
    low: float = 25.0
    seconds: float = 60.0
    minimum: int = 1
    maximum: int = 5
    step: int = 1
    cooldown: float = 120.0
    hours: tuple[ScheduledLimits, ...] = ()
    observe_only: bool = True
    enabled: bool = True


@stored_as(replicas_after="after", replicas_before="before")
class ScalingDecision(NamedTuple):
    """A scaling change that was made, or in observe mode would have been made.

    Attributes:
        number: Sequence number, starting at 1.
        state: "observed"; or "wanted" until Docker has responded, then "done" or "failed".
        value: The value of the policy's metric.
        reason: A sentence that includes the measured values.
        by: The node whose engine decided.
    """

    number: int
    at: float
    service: str
    replicas_before: int  # The number of replicas before the change.
    replicas_after: int  # The number of replicas after it.
    value: float
    state: str
    reason: str = ""
    by: str = ""
    error: str = ""


@stored_as(history_hours="hours", cores_used="busy", memory_used="used")
class PeakUsage(NamedTuple):
    """A node's CPU cores and bytes of memory, and their usage in the busiest of the last `history_hours`."""

    history_hours: int = 0
    cores: float = 0.0
    cores_used: float = 0.0
    memory: int = 0
    memory_used: int = 0


@stored_as(
    installed_version="version",
    has_docker_without_swarm="outside",
    is_swarm_manager="manages",
    up_to_date="current",
    uses_heartbeat_user="own_user",
    is_leader="leads",
    reported_at="seen",
    in_swarm="swarm",
    missing_prerequisites="lacks",
    peak_usage="week",
)
class ScalingEngineStatus(NamedTuple):
    """The status of the scaling engine on a node.

    Attributes:
        installed_version: Version of its script; 0 if it is not installed.
        up_to_date: Whether the script is the one shipped with the application.
        running: Whether its systemd unit is active.
        is_leader: Whether it is the leader, which makes the decisions.
        reported_at: Unix time of its last report; 0 for none.
        is_swarm_manager: Whether the node is a Swarm manager. Only those can lead.
        in_swarm: Whether the node is in a swarm.
        has_docker_without_swarm: Whether the node has Docker but is not in a swarm.
        missing_prerequisites: Missing prerequisites: "python3", "etcdctl" or "login".
        uses_heartbeat_user: Whether it logs in to etcd as the restricted user of the node's heartbeat service, whose
            role must be granted access to the engine's keys.
        error: Why the engine is not running or not working, or why the node is unreachable.
        store: The store that it was installed for.
    """

    node: str
    installed_version: int = 0
    up_to_date: bool = False
    running: bool = False
    is_leader: bool = False
    reported_at: float = 0.0
    is_swarm_manager: bool = False
    in_swarm: bool = False
    has_docker_without_swarm: bool = False
    missing_prerequisites: tuple[str, ...] = ()
    uses_heartbeat_user: bool = False
    peak_usage: PeakUsage = PeakUsage()
    error: str = ""
    store: StoreKind = StoreKind.ETCD

    @property
    def is_newer_than_bundled(self) -> bool:
        return self.installed_version > SCALING_ENGINE.version

    @property
    def needs_update(self) -> bool:
        return not (self.up_to_date or self.is_newer_than_bundled)

    @property
    def is_unknown(self) -> bool:
        """Whether its node could not be read, so that it may or may not be installed."""
        return bool(self.error) and not self.installed_version

    @property
    def is_failing(self) -> bool:
        """Whether its unit is active but fails before it can report."""
        return self.running and not self.reported_at and bool(self.error)


@stored_as(has_error="fault")
class PolicyStatus(NamedTuple):
    """The leader's current assessment of a policy. With `has_error`, it cannot be applied and `text` says why."""

    service: str
    tasks: int = 0
    text: str = ""
    has_error: bool = False


class ServiceUsage(NamedTuple):
    """The mean CPU and memory usage of a service's tasks, in percent of their limits."""

    service: str
    tasks: int
    cpu: float
    memory: float


@stored_as(paused_by="by", paused_at="at")
class ScalingPause(NamedTuple):
    """Records who paused all scaling, and when."""

    paused_by: str
    paused_at: float


@stored_as(
    at_capacity_since="full_since",
    statuses="standings",
    usage="uses",
    pause="stopped",
    invalid_keys="wrong",
    store_error="doubt",
)
@dataclass(frozen=True)
class ScalingState:
    """The latest reading of the scaling subsystem.

    Attributes:
        engines: One entry per node.
        decisions: Newest first.
        statuses: The status of each policy.
        usage: The resource usage of all services, sorted by name.
        at_capacity_since: Unix time since which all nodes have been at capacity; 0 if they are not.
        invalid_keys: Keys whose values cannot be parsed.
        store_error: Why the store could not be read.
        store: The store that holds the cluster's keys.
    """

    engines: tuple[ScalingEngineStatus, ...] = ()
    policies: tuple[ScalingPolicy, ...] = ()
    decisions: tuple[ScalingDecision, ...] = ()
    statuses: tuple[PolicyStatus, ...] = ()
    usage: tuple[ServiceUsage, ...] = ()
    at_capacity_since: float = 0.0
    pause: ScalingPause | None = None
    invalid_keys: tuple[str, ...] = ()
    store_error: str = ""
    read_at: float = field(default=0.0, compare=False)
    store: StoreKind = StoreKind.ETCD

    @property
    def services_with_invalid_policy(self) -> list[str]:
        return [key.removeprefix("policies/") for key in self.invalid_keys if key.startswith("policies/")]

    @property
    def engines_on_old_store(self) -> list[ScalingEngineStatus]:
        """The engines that still use the store from which the cluster has switched."""
        return [engine for engine in self.engines if engine.installed_version and engine.store is not self.store]

    @property
    def enabled_policies(self) -> list[ScalingPolicy]:
        return [policy for policy in self.policies if policy.enabled]

    @property
    def leader(self) -> str:
        """The node whose engine makes the decisions, or "" if there is none."""
        return next((engine.node for engine in self.engines if engine.is_leader), "")

    def task_count(self, service: str) -> int:
        """Return the service's number of tasks, or 0 if it is unknown."""
        measured = {item.service: item.tasks for item in self.usage}
        return (measured | {item.service: item.tasks for item in self.statuses if item.tasks}).get(service, 0)

    def policy(self, service: str) -> ScalingPolicy | None:
        return next((policy for policy in self.policies if policy.service == service), None)
