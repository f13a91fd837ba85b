"""A conservative suggestion that the cluster could do without one of its nodes. No I/O."""

from collections.abc import Iterator, Mapping

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.docker.model import DockerState, SwarmService
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.subsystems.scaling.model import PeakUsage
from nasclustergui.subsystems.scaling.subsystem import SCALING

MIN_HISTORY_HOURS = 7 * 24  # history required for each node; a quiet weekend is not representative
MAX_UTILIZATION = 0.8  # share of CPU and memory that may be used; the rest is headroom


def spare_node_suggestion(state: ClusterState) -> Iterator[Problem]:
    """Suggest one node for removal if the others could have handled last week's load, even with one more node down."""
    scaling = state.fresh_state_of(SCALING)
    swarm = state.fresh_state_of(DOCKER)
    if scaling is None or swarm is None or not swarm.has_quorum or state.never_read_subsystems or state.read_errors:
        return
    peak_usage_by_node = {
        item.node: item.peak_usage
        for item in scaling.engines
        if item.in_swarm and item.peak_usage.history_hours >= MIN_HISTORY_HOURS
    }
    members = {item.profile_node: item for item in swarm.members}
    if peak_usage_by_node.keys() != members.keys() or any(
        not member.ready or member.availability != "active" for member in members.values()
    ):
        return
    smallest_first = sorted(
        peak_usage_by_node, key=lambda name: (peak_usage_by_node[name].cores, peak_usage_by_node[name].memory)
    )
    nodes_with_data = {task.node_id for item in swarm.services if _keeps_data(item) for task in item.running_tasks}
    candidates = (
        n
        for n in smallest_first
        if not members[n].is_manager and members[n].id not in nodes_with_data and not _has_local_duties(state, swarm, n)
    )
    node = next(candidates, "")  # evaluate only one candidate, because that is slow in a large swarm
    if node and _others_can_carry_load(peak_usage_by_node, swarm, node) and _can_leave(state, node):
        title = _("{node} could be removed: the other nodes can handle its load").format(node=node)
        text = _(
            "Over the last week, the other nodes had enough capacity for the whole load, even if one of them had "
            "failed."
        )
        action = Action("node.remove", node, _("Remove from cluster…"))
        yield Problem("scaling/spare", Severity.INFO, title, text, action=action, subject=node)


def _others_can_carry_load(peak_usage_by_node: Mapping[str, PeakUsage], swarm: DockerState, node: str) -> bool:
    """Return whether the other nodes, without the largest, can handle the peak usage and the reservations.

    The busiest hours of all nodes are treated as if they coincided.
    """
    others = [usage for name, usage in peak_usage_by_node.items() if name != node]
    cores, memory = (
        sum(item) - max(item, default=0)
        for item in ([usage.cores for usage in others], [usage.memory for usage in others])
    )
    reserved = [service.spec.reserved_resources for service in swarm.services for _task in service.running_tasks]
    cpus = max(sum(usage.cores_used for usage in peak_usage_by_node.values()), sum(item.cpus for item in reserved))
    used = max(sum(usage.memory_used for usage in peak_usage_by_node.values()), sum(item.memory for item in reserved))
    return cpus <= MAX_UTILIZATION * cores and used <= MAX_UTILIZATION * memory


def _keeps_data(service: SwarmService) -> bool:
    """Return whether the service stores data on the node where its task runs."""
    return any(kind == "volume" for kind, _name in service.spec.used_objects)


def _has_local_duties(state: ClusterState, swarm: DockerState, node: str) -> bool:
    """Return whether the node holds data, is a voting member, serves clients or runs standalone containers.

    Swarm tasks do not count, because they are rescheduled automatically.
    """
    engine = swarm.engine(node)
    if engine is None or not engine.is_usable or any(item.state == "running" for item in engine.standalone_containers):
        return True
    parts = (part for part in state.components_on(node) if part.key != "docker")
    return any(part.outage_affects_users or part.removal_blocker or part.is_virtual_ip for part in parts)


def _can_leave(state: ClusterState, node: str) -> bool:
    """Return whether no subsystem would block the node's removal or warn about it."""
    lifecycles = [
        item.lifecycle_steps(subsystem_state, node, LifecycleEvent.LEAVE)
        for item, subsystem_state in state.subsystem_states
    ]
    return not any(
        lifecycle.blockers or any(line.severity >= Severity.WARN for line in lifecycle.consequences)
        for lifecycle in lifecycles
    )
