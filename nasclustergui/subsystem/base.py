"""The base class of all subsystems, with the hooks for plans and the search."""

from collections.abc import Iterable
from functools import cached_property
from importlib import import_module
from importlib.util import find_spec
from types import ModuleType
from typing import TYPE_CHECKING, Any

from nasclustergui.core.drift import Drift
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Action
from nasclustergui.core.job import Job
from nasclustergui.core.objects import ClusterObject
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.profile import Profile, ServerKind
from nasclustergui.core.search import SearchItem, SearchSource
from nasclustergui.subsystem.addresses import AddressHooks
from nasclustergui.subsystem.backup import BackupHooks
from nasclustergui.subsystem.binding import overrides
from nasclustergui.subsystem.desired import DesiredStateHooks
from nasclustergui.subsystem.health import HealthHooks, ProbeHooks
from nasclustergui.subsystem.lifecycle import ImpactHooks, LifecycleHooks
from nasclustergui.subsystem.manager import Cluster, Manager
from nasclustergui.subsystem.nodes import NodeHooks
from nasclustergui.subsystem.overview import (
    MetricsHooks,
    OverviewHooks,
    StatusOutputHooks,
)
from nasclustergui.subsystem.power import PowerHooks
from nasclustergui.subsystem.rebuild import RebuildHooks

if TYPE_CHECKING:
    from nasclustergui.execution.guard import ClusterLockGuard
    from nasclustergui.remote.ssh.nodes import SshNodes


class PlanHooks[S]:
    """Hooks that add warnings and suggestions to any plan, including those of other subsystems."""

    def plan_consequence(self, state: S, plan: Plan) -> Consequence | None:
        """Describe how this subsystem will react to another subsystem's plan."""
        return None

    def next_action(self, plan: Plan) -> tuple[str, Action] | None:
        """Suggest what to do after the plan has succeeded, as a sentence and a button."""
        return None

    def error_action(self, error: Exception) -> Action | None:
        """Return an action that resolves an error raised by a plan."""
        return None


class SearchHooks[S, M: Manager[Any]]:
    """Hooks for the search (Ctrl+K) and for the links between detail pages. They are called in a worker thread."""

    def cluster_objects(self, state: S) -> Iterable[ClusterObject]:
        """Return the objects that depend on others, or that others depend on."""
        return ()

    def search_items(self, state: S) -> Iterable[SearchItem]:
        """Return the objects in the state, the actions on them, and the tabs of the subsystem's page."""
        return ()

    def stateless_search_items(self) -> Iterable[SearchItem]:
        """Return the items that need no state, such as the actions of a subsystem that is not polled."""
        return ()

    def search_sources(self, state: S, manager: M) -> Iterable[SearchSource]:
        """Return the queries for items that are not in the state. Does no I/O itself."""
        return ()


class Subsystem[S, M: Manager[Any]](
    HealthHooks[S],
    ProbeHooks[S, M],
    ImpactHooks[S, M],
    NodeHooks[S],
    LifecycleHooks[S],
    RebuildHooks,
    DesiredStateHooks[S, M],
    PlanHooks[S],
    PowerHooks[S],
    BackupHooks[S],
    AddressHooks,
    OverviewHooks[S],
    SearchHooks[S, M],
    MetricsHooks,
    StatusOutputHooks[S],
):
    """A kind of service that the application manages.

    The base classes group the optional hooks by purpose. The `has_…` flags follow from the hooks that are overridden.

    Attributes:
        id: The ID in `registry.py`. It also identifies the subsystem's state, driver and errors.
        name: The service's name, spelled as its vendor does.
        state_module: The module of its package that defines its state.
    """

    id: str
    name: str
    state_module = "model"

    @cached_property
    def has_state(self) -> bool:
        """Whether the subsystem has a manager and is polled. If not, it only has a page."""
        return overrides(self, Subsystem, "create_manager")

    @cached_property
    def has_cluster_lock(self) -> bool:
        """Whether the subsystem provides the cluster lock."""
        return overrides(self, Subsystem, "create_cluster_lock")

    @cached_property
    def has_connection_test(self) -> bool:
        """Whether the connection test of a profile includes the service."""
        return overrides(self, Subsystem, "connection_test_result")

    def create_manager(self, cluster: Cluster) -> M | None:
        """Create the manager, without I/O or slow imports. Return None if the subsystem has no state."""
        return None

    def not_configured_error(self, profile: Profile) -> InvalidInput | None:
        """Return an error that explains why a cluster with this profile lacks the service, or None if it has it."""
        return None

    def create_cluster_lock(self, cluster: Cluster, manager: M | None) -> ClusterLockGuard:
        """Return the cluster lock, if this subsystem provides it.

        `manager` is None if the cluster lacks the service.
        """
        raise NotImplementedError

    def discovery_module(self) -> ModuleType | None:
        """Import the subsystem's `discovery` module, which detects the service on a node."""
        package = type(self).__module__.rpartition(".")[0]
        name = f"{package}.discovery"
        return import_module(name) if package and find_spec(name) else None

    def drifts(self, state: S | None, manager: M | None, cluster: Cluster, job: Job) -> Iterable[Drift]:
        """Return the settings on the nodes that differ from the desired state.

        Runs in a worker thread, only on request, and may query the cluster. The state and the manager are None if the
        subsystem has no state.
        """
        return ()

    server_kind: ServerKind | None = None  # The existing server that a profile can name for this subsystem

    def check_server(self, profile: Profile, nodes: SshNodes, job: Job) -> tuple[bool, str]:
        """Test the profile's server of `server_kind`. Return whether it has data of all nodes, and what was found.

        Raises NasError with the cause if it cannot be queried.
        """
        return True, ""

    def connection_test_result(self, state: S) -> tuple[bool, str]:
        """Return the result of a profile's connection test: whether everything is online, and what responded.

        Override this for a service that the workstation connects to without SSH.
        """
        return True, ""
