"""What a subsystem contributes when a node joins, is drained, reboots, fails or leaves."""

from collections.abc import Collection, Iterable, Mapping
from enum import StrEnum
from functools import cached_property
from typing import TYPE_CHECKING, Any, NamedTuple

from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.events import Problem
from nasclustergui.core.impact import FailureEffect, FailureScenario
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.ports import ListeningService
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem.binding import overrides
from nasclustergui.subsystem.manager import Cluster, Manager

if TYPE_CHECKING:
    from nasclustergui.machines.service_catalog import ServiceNodes


class LifecycleEvent(StrEnum):
    """A change to a node's part in the cluster."""

    JOIN = "join"
    DRAIN = "drain"
    UNDRAIN = "undrain"
    LEAVE = "leave"


class LifecycleSteps(NamedTuple):
    """A subsystem's contribution to the plan for a lifecycle event. Any blocker prevents the whole plan.

    A joining node must be able to connect to each (address, TCP port) of `required_ports`, or the join is refused.
    The join first opens the ports of `joined_services` in the firewalls of their nodes.

    A removal runs the `data_steps` of all subsystems first, while the node still has its roles, and the `final_steps`
    once it has left everything else. It opens the ports of `listening_services`, which take over from the node.
    `unread_reasons` say why the steps on the node itself are missing, which is acceptable only if it is dead.

    `settings_set_before_drain` names what a drain would set but finds already set. The drain's record keeps these
    names, and the undrain omits each step whose `driver_args["clears"]` is one of them.
    """

    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()
    blockers: tuple[Problem, ...] = ()
    required_ports: tuple[tuple[str, int], ...] = ()
    settings_set_before_drain: tuple[str, ...] = ()
    joined_services: tuple[ServiceNodes, ...] = ()
    data_steps: tuple[Step, ...] = ()
    final_steps: tuple[Step, ...] = ()
    listening_services: tuple[ListeningService, ...] = ()
    unread_reasons: tuple[str, ...] = ()

    def steps_preserving(self, settings: Collection[str]) -> tuple[Step, ...]:
        return tuple(step for step in self.steps if step.driver_args.get("clears") not in settings)

    @property
    def cleared_settings(self) -> tuple[str, ...]:
        return tuple(step.driver_args["clears"] for step in self.steps if "clears" in step.driver_args)


def concatenate_steps(parts: list[LifecycleSteps]) -> LifecycleSteps:
    return LifecycleSteps(
        steps=tuple(step for part in parts for step in part.steps),
        consequences=tuple(line for part in parts for line in part.consequences),
        blockers=tuple(problem for part in parts for problem in part.blockers),
        required_ports=tuple(pair for part in parts for pair in part.required_ports),
        settings_set_before_drain=tuple(setting for part in parts for setting in part.settings_set_before_drain),
        joined_services=tuple(service for part in parts for service in part.joined_services),
        data_steps=tuple(step for part in parts for step in part.data_steps),
        final_steps=tuple(step for part in parts for step in part.final_steps),
        listening_services=tuple(service for part in parts for service in part.listening_services),
        unread_reasons=tuple(reason for part in parts for reason in part.unread_reasons),
    )


class LifecycleHooks[S]:
    """Hooks for adding, draining and removing nodes."""

    @cached_property
    def has_lifecycle_steps(self) -> bool:
        """Whether the subsystem must be read to plan a lifecycle event."""
        return overrides(self, LifecycleHooks, "lifecycle_steps")

    @cached_property
    def has_drains(self) -> bool:
        """Whether the subsystem stores which nodes are drained."""
        return overrides(self, LifecycleHooks, "drained_nodes")

    def lifecycle_steps(self, state: S, node: str, event: LifecycleEvent) -> LifecycleSteps:
        """Return the steps that the subsystem needs for a lifecycle event of the node."""
        return LifecycleSteps()

    def drain_steps(self, state: S, node: str, drained_nodes: Collection[str]) -> LifecycleSteps:
        """Like `lifecycle_steps` for a drain, for a subsystem that must not move anything to the `drained_nodes`."""
        return self.lifecycle_steps(state, node, LifecycleEvent.DRAIN)

    def drain_renewal_steps(self, state: S, node: str) -> LifecycleSteps:
        """Return the steps that repeat what the service has forgotten of the node's drain, such as in a restart."""
        return LifecycleSteps()

    def read_lifecycle_steps(self, cluster: Cluster, node: str, event: LifecycleEvent, job: Job) -> LifecycleSteps:
        """Like `lifecycle_steps`, for what is not part of a state and must be read first. Raises NasError."""
        return LifecycleSteps()

    def drained_nodes(self, state: S) -> Mapping[str, str]:
        """Return the drained nodes, each with a sentence on who drained it, when and why."""
        return {}

    def incomplete_nodes(self, state: S, profile: Profile) -> Mapping[str, str]:
        """Return what each node lacks to be part of the service, such as "not in the pool"."""
        return {}


class ImpactHooks[S, M: Manager[Any]]:
    """Hooks for failure simulation, the reboot check and rolling maintenance."""

    @cached_property
    def has_impact(self) -> bool:
        """Whether the subsystem takes part in failure simulation."""
        return overrides(self, ImpactHooks, "impact")

    def impact(self, state: S, scenario: FailureScenario) -> Iterable[FailureEffect]:
        """Return the effects of losing these nodes and disks. There are none if the service does not use them.

        Losing more must never give a milder result. Anything unknown is reported as an effect of its own, even if it
        concerns the lost nodes themselves.
        """
        return ()

    def critical_node_sets(self, state: S, losses: int) -> Iterable[frozenset[str]]:
        """Return the sets of at most `losses` nodes whose failure is known to cause an outage according to `impact`.

        Do not enumerate all sets: a cluster may have 200 nodes. Supersets of a returned set may be omitted.
        """
        return ()

    def check_reboot(
        self, state: S, manager: M, cluster: Cluster, nodes: frozenset[str], job: Job
    ) -> Iterable[FailureEffect]:
        """Query the cluster before a reboot of these nodes, for what `impact` cannot tell from the state.

        That is liveness (whatever has to take over responds) and boot readiness (everything on the nodes will start
        again). Runs in a worker thread, only on request and never on a recording. A NasError counts as unknown.
        """
        return ()

    @cached_property
    def checks_daemon_stops(self) -> bool:
        return overrides(self, ImpactHooks, "check_daemon_stop")

    def check_daemon_stop(
        self, manager: M, cluster: Cluster, node: str, stop: DaemonStop, job: Job
    ) -> Iterable[FailureEffect]:
        """Make those tests of `check_reboot` that concern one daemon, which may be another subsystem's.

        Runs in a worker thread just before the step, so it sees the settings that earlier steps have written.
        """
        return ()

    def switchover_steps(self, state: S, node: str) -> LifecycleSteps:
        """Return the steps with which a rolling maintenance moves the node's active roles to other nodes.

        Unlike a drain, they are not reverted afterwards. See `FailureEffect.avoided_by_switchover`.
        """
        return LifecycleSteps()

    def steps_before_maintenance(self, state: S, node: str) -> Iterable[Step]:
        """Return steps that save what a restart would lose. They follow the drain, and are undone before it ends."""
        return ()

    def state_after_restoration(self, state: S, steps: Iterable[Step]) -> S:
        """Return the state from which to plan what follows the steps of `read_steps_after_interruption`."""
        return state

    def read_steps_after_interruption(
        self, state: S, cluster: Cluster, node: str, stays_drained: bool, job: Job
    ) -> LifecycleSteps:
        """Return the steps that restore what `steps_before_maintenance` saved, if their undo never ran.

        With `stays_drained`, the node has a drain that does not end with the maintenance. Raises NasError.
        """
        return LifecycleSteps()

    def pending_recovery(
        self, before: S | None, state: S, manager: M, cluster: Cluster, node: str, job: Job
    ) -> Iterable[str]:
        """List what a rolling maintenance must still wait for, such as "service web (0 of 1)".

        `before` is the state before the node's maintenance, or None after an interruption. Runs in a worker thread and
        may query the cluster. A NasError is retried. Raise PlanOutdated for something that will not recover by itself:
        it ends the maintenance at once.
        """
        return ()

    def steps_after_maintenance(self, state: S, node: str) -> Iterable[Step]:
        """Return steps that verify what can recover only after the undrain. `state` is from before the drain."""
        return ()
