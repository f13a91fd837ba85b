"""Failure simulation: the impact of losing given nodes and disks, and which losses the cluster tolerates. No I/O."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from typing import Any

from nasclustergui.cluster.impact import engine
from nasclustergui.cluster.impact.engine import SubsystemEffect, critical_node_sets, failure_effects, oldest_read_time
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm, tolerated_failures_text
from nasclustergui.session.state import ClusterState

Disks = Collection[tuple[str, str]]
# The display state, which selects icon and colour, of each level of harm. All other levels are "critical".
HARM_DISPLAY_STATES = {Harm.NONE: "ok", Harm.REDUCED_REDUNDANCY: "warn", Harm.DEGRADED: "warn", Harm.UNKNOWN: "unknown"}


@dataclass(frozen=True)
class FailureSimulation:
    """The result of simulating the loss of nodes and disks.

    Attributes:
        failed_disks: The lost disks as (node, device) pairs.
        effects: The effects, most severe first. Never empty.
        harm_by_node: For each other affected node, the worst harm to something that it hosts.
        read_at: Unix time of the oldest underlying reading, or None if nothing has been read.
    """

    failed_nodes: frozenset[str] = frozenset()
    failed_disks: frozenset[tuple[str, str]] = frozenset()
    effects: tuple[SubsystemEffect, ...] = ()
    harm_by_node: Mapping[str, Harm] = field(default_factory=dict)
    read_at: float | None = None

    @property
    def title(self) -> str:
        """A heading that names the failed nodes and disks."""
        return _("Without {names}").format(
            names=summarize_names(
                (*sorted(self.failed_nodes), *(f"{node}:{disk}" for node, disk in sorted(self.failed_disks)))
            )
        )


@dataclass(frozen=True)
class FaultTolerance:
    """Which node failures the cluster currently tolerates.

    Attributes:
        display_state: The display state: "ok", "warn" if there is a single point of failure, or "unknown".
        text: A sentence without a full stop, or "" if nothing is known.
        undetermined_text: A text that lists what could not be determined, or "".
        critical_node_sets: The smallest sets of one or two nodes whose loss causes an outage.
    """

    display_state: str = "unknown"
    text: str = ""
    undetermined_text: str = ""
    critical_node_sets: tuple[frozenset[str], ...] = ()
    read_at: float | None = None


def simulate_failure(state: ClusterState, nodes: Collection[str], disks: Disks = ()) -> FailureSimulation:
    effects = failure_effects(state, nodes, disks)
    harm_by_node: dict[str, Harm] = {}
    for _subsystem_id, effect in effects:
        harm_by_node |= {node: max(effect.harm, harm_by_node.get(node, Harm.NONE)) for node in effect.surviving_nodes}
    effects = effects or (SubsystemEffect("nodes", FailureEffect(Harm.NONE, _("Nothing else is affected"))),)
    return FailureSimulation(
        failed_nodes=frozenset(nodes),
        failed_disks=frozenset(disks),
        effects=effects,
        harm_by_node=harm_by_node,
        read_at=oldest_read_time(state),
    )


def disk_contents(state: ClusterState, node: str) -> dict[str, tuple[str, ...]]:
    """Return, for each device of the node, what stores data on it."""
    contents: dict[str, dict[str, None]] = {}
    for component in state.components_on(node):
        if component.device:
            contents.setdefault(component.device, {})[component.belongs_to] = None
    return {device: tuple(contents[device]) for device in sorted(contents)}


def fault_tolerance(state: ClusterState) -> FaultTolerance:
    """Evaluate all pairs of nodes. Takes up to a second in a large cluster."""
    if not any(subsystem.has_impact for subsystem, _subsystem_state in state.subsystem_states):
        return FaultTolerance()
    online = [node.name for node in state.nodes.nodes if node.online]
    unknown = [item.effect.title for item in failure_effects(state, online) if item.effect.harm is Harm.UNKNOWN]
    if not online:
        return FaultTolerance("unknown", _("Fault tolerance is unknown"), _("No node is responding."))
    critical_sets = critical_node_sets(state, 2)
    working_node_count = len(state.nodes.nodes) - len(state.offline_nodes)
    text = tolerated_failures_text(critical_sets, working_node_count)
    if unknown:
        return FaultTolerance(
            "unknown",
            _("{tolerance}, as far as is known").format(tolerance=text),
            summarize_names(unknown),
            critical_sets,
        )
    has_single_point_of_failure = working_node_count < 2 or any(len(nodes) == 1 for nodes in critical_sets)
    return FaultTolerance(
        display_state="warn" if has_single_point_of_failure else "ok",
        text=text,
        critical_node_sets=critical_sets,
        read_at=oldest_read_time(state),
    )


def simulation_data(simulation: FailureSimulation) -> dict[str, Any]:
    """Return the simulation as JSON data. The field names are stable."""
    return {
        "nodes": sorted(simulation.failed_nodes),
        "disks": [{"node": node, "device": device} for node, device in sorted(simulation.failed_disks)],
        "harm": simulation.effects[0].effect.harm.json_name,
        "effects": [engine.effect_data(item) for item in simulation.effects],
        "hits": [{"node": node, "harm": harm.json_name} for node, harm in sorted(simulation.harm_by_node.items())],
        "read_at": simulation.read_at,
    }


def fault_tolerance_data(tolerance: FaultTolerance) -> dict[str, Any]:
    """Return the fault tolerance as JSON data. The field names are stable."""
    return {
        "survives": tolerance.text,
        "not_known": tolerance.undetermined_text,
        "breaking": [sorted(nodes) for nodes in tolerance.critical_node_sets],
        "read_at": tolerance.read_at,
    }
