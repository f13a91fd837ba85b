"""Everything that is known about the cluster at one time: the nodes and the state of each subsystem.

A reading is one attempt to read a subsystem's state.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import TYPE_CHECKING, Any

from nasclustergui.core.disks import Disk, find_mount_point
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.probes import PROBES_UNAVAILABLE, ProbesState
from nasclustergui.core.profile import Profile
from nasclustergui.machines.daemons.coverage import CoverageGap
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.registry import configured_subsystems, subsystems
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.discovery import DISCOVERY_UNAVAILABLE, DiscoveryState
from nasclustergui.session.gaps import find_coverage_gaps
from nasclustergui.subsystem import NodeComponent, Role, Subsystem

if TYPE_CHECKING:
    from nasclustergui.machines.details.model import MachineDetails

# A reading shows that an unreachable node still responds only if it ended this many seconds after the node's last
# metrics sample. One that ended earlier may have started before the node became unreachable.
READING_MARGIN = 12.0


@dataclass(frozen=True)
class ClusterState:
    """The latest reading of the whole cluster.

    Attributes:
        states_by_subsystem: The last good state by subsystem ID. Subsystems that were never read are missing.
        read_errors: Why the latest reading failed, by subsystem ID. The older state is kept.
        read_at: The Unix time of the last good reading, by subsystem ID.
        nodes_with_leftovers: By subsystem ID, the nodes that still hold its data although they are no longer members.
        machine_details: Inspection results by node. They are read rarely, and each part has its own time.
        discovery: The cluster daemons on the nodes, and their listening ports.
        probes: What clients experience at each endpoint.
    """

    profile: Profile
    nodes: NodesState = field(default_factory=NodesState)
    states_by_subsystem: Mapping[str, Any] = field(default_factory=dict)
    read_errors: Mapping[str, NasError] = field(default_factory=dict)
    read_at: Mapping[str, float] = field(default_factory=dict)
    nodes_with_leftovers: Mapping[str, frozenset[str]] = field(default_factory=dict)
    machine_details: Mapping[str, MachineDetails] = field(default_factory=dict)
    discovery: DiscoveryState = DISCOVERY_UNAVAILABLE
    probes: ProbesState = PROBES_UNAVAILABLE

    @cached_property
    def coverage_gaps(self) -> tuple[CoverageGap, ...]:
        """Everything that exists in the cluster but is not checked, including what users have dismissed."""
        return find_coverage_gaps(self)

    def state_of[S](self, subsystem: Subsystem[S, Any]) -> S | None:
        """Return the subsystem's last good state."""
        return self.states_by_subsystem.get(subsystem.id)

    def fresh_state_of[S](self, subsystem: Subsystem[S, Any]) -> S | None:
        """Return the subsystem's state, or None if its latest reading failed."""
        return None if subsystem.id in self.read_errors else self.state_of(subsystem)

    @cached_property
    def subsystem_states(self) -> tuple[tuple[Subsystem[Any, Any], Any], ...]:
        """The subsystems that have been read, each with its last good state."""
        candidates = ((subsystem, self.states_by_subsystem.get(subsystem.id)) for subsystem in subsystems())
        return tuple((subsystem, state) for subsystem, state in candidates if state is not None)

    @cached_property
    def fresh_subsystem_states(self) -> tuple[tuple[Subsystem[Any, Any], Any], ...]:
        """The subsystems whose latest reading succeeded, each with its state."""
        return tuple(
            (subsystem, state) for subsystem, state in self.subsystem_states if subsystem.id not in self.read_errors
        )

    @cached_property
    def never_read_subsystems(self) -> tuple[Subsystem[Any, Any], ...]:
        """The configured subsystems that have never been read successfully."""
        return tuple(
            subsystem
            for subsystem in configured_subsystems(self.profile)
            if subsystem.has_state and subsystem.id not in self.states_by_subsystem
        )

    @cached_property
    def offline_nodes(self) -> frozenset[str]:
        """The unreachable nodes, except those whose services are reported as working by their peers."""
        unreachable = (node for node in self.nodes.nodes if node.connection_state is LinkState.LOST)
        return frozenset(
            node.name
            for node in unreachable
            if not any(subsystem.is_serving(state, node) for subsystem, state in self.fresh_subsystem_states)
        )

    @cached_property
    def unreachable_but_serving_nodes(self) -> frozenset[str]:
        """The unreachable nodes on which a service has responded since, so they are neither off nor frozen."""
        return frozenset(
            node.name
            for node in self.nodes.nodes
            if node.connection_state is LinkState.LOST and self._service_responded(node)
        )

    def _service_responded(self, node: NodeState) -> bool:
        since = (node.last_seen_at or 0.0) + READING_MARGIN
        newer = (
            (subsystem, state)
            for subsystem, state in self.fresh_subsystem_states
            if self.read_at.get(subsystem.id, 0.0) > since
        )
        return any(node.name in subsystem.responding_nodes(state) for subsystem, state in newer)

    def outage_description(self, node: NodeState) -> str:
        """Describe in full sentences how an unreachable node affects users, or return "" if nothing has been read yet.

        If a subsystem's latest reading failed, its older state is used, unless the node is known to be running.
        """
        candidates = (
            subsystem
            for subsystem in configured_subsystems(self.profile)
            if subsystem.id in self.states_by_subsystem or subsystem.id in self.read_errors
        )
        state_of = self.fresh_state_of if node.name in self.unreachable_but_serving_nodes else self.state_of
        return join_sentences(
            *(subsystem.outage_text(state_of(subsystem), node, self.offline_nodes) for subsystem in candidates)
        )

    @cached_property
    def _components(self) -> Mapping[str, tuple[NodeComponent, ...]]:
        by_node: dict[str, list[NodeComponent]] = {}
        for subsystem, state in self.subsystem_states:
            stale = subsystem.id in self.read_errors
            for component in subsystem.node_components(state, self.profile):
                by_node.setdefault(component.node, []).append(component._replace(stale=stale) if stale else component)
        return {node: tuple(components) for node, components in by_node.items()}

    def components_on(self, node: str) -> tuple[NodeComponent, ...]:
        return self._components.get(node, ())

    def has_no_workload(self, node: str) -> bool:
        """Return whether users would lose nothing without the node. False unless every subsystem has been read."""
        return not self.never_read_subsystems and not any(
            component.outage_affects_users for component in self.components_on(node)
        )

    @cached_property
    def _roles(self) -> Mapping[str, Role]:
        by_node: dict[str, Role] = {}
        for subsystem, state in self.subsystem_states:
            stale = subsystem.id in self.read_errors
            for node, role in subsystem.roles(state).items():
                by_node.setdefault(node, role._replace(stale=True, is_leader=False) if stale else role)
        return by_node

    @property
    def leader(self) -> str:
        """The name of the etcd or Consul leader, or "" if there is none or it is unknown."""
        return next((node for node, role in self._roles.items() if role.is_leader), "")

    def role(self, node: str) -> str:
        """Return the node's role from the profile, or else from the subsystems."""
        profile = self.profile.node(node)
        return (profile and profile.role) or self._roles.get(node, Role()).name

    def is_role_stale(self, node: str) -> bool:
        """Return whether the node's role comes from an earlier reading."""
        profile = self.profile.node(node)
        return not (profile and profile.role) and self._roles.get(node, Role()).stale

    def annotate_disks_with_volumes(self, disks: tuple[Disk, ...]) -> tuple[Disk, ...]:
        """Return the disks with the volumes that use them. Disks on drained nodes are marked as unusable."""
        mounts: dict[str, list[str]] = {}
        for disk in disks:
            mounts.setdefault(disk.node, []).append(disk.mount)
        users: dict[tuple[str, str], dict[str, None]] = {}
        for node, on_node in mounts.items():
            for component in self.components_on(node):
                if component.path and (mount := find_mount_point(component.path, on_node)) is not None:
                    users.setdefault((node, mount), {})[component.belongs_to] = None
        drained = {
            node for node in mounts if any(component.node_severity == "drain" for component in self.components_on(node))
        }
        reason = _("its node is drained")
        used = (replace(disk, used_by_volumes=tuple(users.get((disk.node, disk.mount), ()))) for disk in disks)
        return tuple(
            replace(disk, unusable_reason=reason) if disk.node in drained and not disk.unusable_reason else disk
            for disk in used
        )


@dataclass(frozen=True)
class ReadingAfterPlan:
    """What the check for new outages leaves for the closing steps.

    Attributes:
        states: The current states, by their subsystem's ID.
        has_same_probes: Whether the plan is known to have left the lasting probes as they were.
    """

    states: Mapping[str, Any] = field(default_factory=dict)
    has_same_probes: bool = False
