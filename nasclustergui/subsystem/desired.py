"""What a subsystem says about the desired state of the nodes. See docs/design/desired-state.md."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from enum import Enum, auto
from functools import cached_property
from typing import Any

from nasclustergui.core.drift import DriftPlanner
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.resource_paths import resources_overlap
from nasclustergui.subsystem.binding import overrides
from nasclustergui.subsystem.manager import Cluster, Manager

# Takes the cluster's name. Raises AlreadyInEffect if there is nothing to do, and InvalidInput for an obstacle.
CorrectionPlanner = Callable[[str], Plan]


class NeedCause(Enum):
    """The kind of change that gives rise to a need. Only a plan that makes such a change ends by meeting it."""

    ENDPOINTS = auto()  # What clients use has changed.
    RECEIVERS = auto()  # The alert receivers have changed, or the node that notifies them.
    MEMBERS = auto()  # A node has come or gone, or has another name or address.
    IDENTITY = auto()  # A node has another name or address.
    NEW_NODE = auto()  # The need's own node is new. On any other, it may be an administrator's choice.


@dataclass(frozen=True)
class NodeNeed:
    """Something that a node lacks, judged by the other nodes and the store.

    Attributes:
        key: The ID of its drift, which starts with the subsystem's ID. Several needs may share one.
        title: The feature, such as "Log collection".
        steps: Each can be repeated, and none is destructive.
        reveals_more: Whether further needs may show once it is met.
        is_routine: Whether it only renews data that follows from the cluster's state, so that nobody has to be asked.
        setup_planner: The feature's own setup, if Drift is to offer that because it also adjusts the other nodes.
    """

    key: str
    title: str
    node: str
    cause: NeedCause
    steps: tuple[Step, ...]
    consequences: tuple[Consequence, ...] = ()
    reveals_more: bool = False
    is_routine: bool = False
    setup_planner: DriftPlanner | None = field(default=None, compare=False)


class DesiredStateHooks[S, M: Manager[Any]]:
    """The hooks behind Drift, `cluster upgrade` and the closing steps of plans.

    Attributes:
        endpoint_resources: The resource paths that a plan locks if it may change the subsystem's lasting probes.
    """

    endpoint_resources: tuple[str, ...] = ()

    @cached_property
    def has_node_needs(self) -> bool:
        return overrides(self, DesiredStateHooks, "read_node_needs")

    def read_node_needs(self, state: S, manager: M, cluster: Cluster, job: Job) -> Iterable[NodeNeed]:
        """Yield what the responding nodes lack, in the order in which to add it. Changes nothing.

        Runs in a worker thread, and never on a recording. Raise NasError at the end if something was not compared.
        """
        return ()

    def need_causes(self, plan: Plan) -> Iterable[NeedCause]:
        """Return the kinds of change that any plan may make to this subsystem. Does no I/O."""
        return [NeedCause.ENDPOINTS] if resources_overlap(plan.locked_resources, self.endpoint_resources) else []

    @cached_property
    def can_watch_endpoints(self) -> bool:
        return overrides(self, DesiredStateHooks, "watches_endpoints")

    def watches_endpoints(self, state: S) -> bool:
        """Return whether the subsystem has the nodes run the lasting probes."""
        return False

    def read_corrections(
        self, state: S, manager: M, cluster: Cluster, job: Job
    ) -> Iterable[CorrectionPlanner | Consequence]:
        """Yield what `cluster upgrade` does about the defaults of earlier releases. Runs in a worker thread.

        A consequence names something that only the administrator can do. With a warning, the cluster is not up to date.
        """
        return ()
