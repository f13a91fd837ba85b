"""The swarm as a row of the Overview page's topology diagram, optionally with simulated node failures."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.topology import Layer, TopologyMember, TopologyRow, online_count_text
from nasclustergui.subsystems.docker.health import is_reachable, manager_failure_tolerance
from nasclustergui.subsystems.docker.impact import impact
from nasclustergui.subsystems.docker.model import DockerState, SwarmNode


def topology_rows(state: DockerState, scenario: FailureScenario) -> Iterator[TopologyRow]:
    """Yield the row of the swarm's nodes, if there is a swarm."""
    if not state.swarm_id and not state.members:
        return
    row_state, status_text = _swarm_status(state, scenario)
    count = len(state.services)
    row = TopologyRow(
        key="docker/swarm",
        object_path="docker",
        layer=Layer.CONTAINERS,
        name="Swarm",
        members=tuple(map(_member, state.members)),
        type_label=ngettext("{n} service", "{n} services", count).format(n=count) if state.members else "",
        icon="container",
        state=row_state,
        status_text=status_text,
        open_action_id="docker.open-nodes",
    )
    # Without quorum, a manager answers with old data.
    yield row if state.queried_manager and state.has_quorum else row.as_stale()


def _swarm_status(state: DockerState, scenario: FailureScenario) -> tuple[str, str]:
    if state.is_leaderless:
        return "critical", _("No leader")
    if not state.members:
        return "unknown", _("Members unknown")
    reachable = [member for member in state.members if is_reachable(member)]
    lost = [member for member in reachable if member.profile_node in scenario.offline_nodes]
    lost_managers = sum(member.is_manager for member in lost)
    if not state.has_quorum or (lost_managers and manager_failure_tolerance(state, lost_managers) < 0):
        return "critical", _("No quorum")
    if lost and any(effect.harm >= Harm.OUTAGE for effect in impact(state, scenario)):
        return "critical", _("Service outage")
    online = len(reachable) - len(lost)
    return ("warn", online_count_text(online, len(state.members))) if online < len(state.members) else ("ok", "")


def _member(member: SwarmNode) -> TopologyMember:
    node = member.profile_node or member.name or member.id
    role = {"leader": _("leader"), "manager": _("manager"), "worker": _("worker")}[member.role]
    if not is_reachable(member):
        return TopologyMember(node, "critical", _("unreachable"), detail=role)
    if member.status == "unknown":
        return TopologyMember(node, "unknown", _("unknown"), detail=role)
    if member.availability != "active":
        return TopologyMember(node, "drain", _("drained") if member.availability == "drain" else _("paused"), role)
    return TopologyMember(node, label=role, icon="crown" if member.is_leader else "")
