"""Hooks for problems, events and probes."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import cached_property
from typing import TYPE_CHECKING, Any

from nasclustergui.core.events import Event, Problem
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.machines.model import NodeState
from nasclustergui.subsystem.binding import overrides
from nasclustergui.subsystem.lifecycle import LifecycleSteps
from nasclustergui.subsystem.manager import Cluster, Manager

if TYPE_CHECKING:
    from nasclustergui.core.impact import DataCopies
    from nasclustergui.core.probes import Endpoint, EndpointStatus


class HealthHooks[S]:
    """Hooks that report problems, events and the availability of nodes."""

    def problems(self, state: S, unreachable: Collection[str]) -> tuple[Problem, ...]:
        """Return everything that needs attention. `unreachable` lists the unreachable nodes."""
        return ()

    def problem_objects(self, state: S, problem: Problem) -> Iterable[str]:
        """Return the paths of the objects that one of the subsystem's problems affects. Their status follows it."""
        return ()

    def silence_reason(self, state: S, problem: Problem) -> str:
        """Return a sentence on why a problem, from any subsystem, is silenced, or "" if it is not."""
        return ""

    def events(self, before: S, state: S) -> tuple[Event, ...]:
        """Return the events that occurred between two readings."""
        return ()

    def settings(self, state: S) -> Mapping[str, str]:
        """Return the configured values by display name, for comparing two points in time."""
        return {}

    def outage_text(self, state: S | None, node: NodeState, unreachable: Collection[str]) -> str:
        """Describe in full sentences how an unreachable node affects users, or return "".

        `unreachable` lists all unreachable nodes. The state is None if the subsystem has never been read.
        """
        return ""

    def data_copies(self, state: S, unreachable: Collection[str]) -> Iterable[DataCopies]:
        """Return how many copies the stored data has now. Those on the `unreachable` nodes do not count."""
        return ()

    def is_serving(self, state: S, node: NodeState) -> bool:
        """Return whether the other nodes report that the service is fully working on a node that we cannot reach."""
        return False

    def responding_nodes(self, state: S) -> frozenset[str]:
        """Return the nodes on which the service responded directly, without SSH, in this reading."""
        return frozenset()

    def online_nodes(self, state: S) -> frozenset[str]:
        """Return the nodes that the service reports as online, even if we cannot log in to them."""
        return frozenset()


class ProbeHooks[S, M: Manager[Any]]:
    """Hooks for the probes, which do what clients do. They run in worker threads. See docs/design/probes.md."""

    @cached_property
    def has_endpoints(self) -> bool:
        """Whether the subsystem serves clients."""
        return overrides(self, ProbeHooks, "endpoints")

    @cached_property
    def has_round_trips(self) -> bool:
        """Whether the subsystem must be read to set up or remove round trips."""
        return overrides(self, ProbeHooks, "probe_setup_steps")

    def endpoints(self, state: S, profile: Profile) -> Iterable[Endpoint]:
        """Return what clients use, each with its probes of all levels. Does no I/O."""
        return ()

    def lasting_endpoints(self, state: S, profile: Profile) -> Iterable[Endpoint] | None:
        """Return the endpoints whose lasting probes the nodes run, or None while a fault hides some of them."""
        return self.endpoints(state, profile)

    def endpoint_objects(self, state: S, endpoint: Endpoint, failed_nodes: Sequence[str]) -> Iterable[str]:
        """Return the paths of the objects that an endpoint stands for, and of their parts on the `failed_nodes`.

        It is called on the GUI thread, and only while the cluster has problems.
        """
        return (endpoint.key,)

    def diagnose(
        self, state: S, manager: M, cluster: Cluster, endpoints: Sequence[EndpointStatus], job: Job
    ) -> Iterable[Problem]:
        """Look for the cause of a failure, with the readings that are too expensive for polling.

        `endpoints` are those of the subsystem that fail, or on which a failing endpoint depends. Yield each cause as
        soon as it is found, since the job is cancelled after a few seconds. A NasError ends the search.
        """
        return ()

    def probe_setup_steps(self, state: S, manager: M, cluster: Cluster, job: Job, *, enable: bool) -> LifecycleSteps:
        """Return the steps that create what the round trips still lack, or that remove it. May query the cluster."""
        return LifecycleSteps()
