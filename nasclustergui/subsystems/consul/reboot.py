"""Ask the agents themselves before and after a reboot: the gossip pool and the catalog lag behind by seconds."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import Effect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.consul.impact import takes_voter_offline
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.model import CheckStatus, ConsulNode, ConsulState
from nasclustergui.subsystems.consul.read import read_agent_checks


def check_reboot(
    state: ConsulState, manager: ConsulManager, _cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[Effect]:
    """Check that enough of the remaining voters respond and know the leader. `impact` reports if there are too few."""
    remaining = state.healthy_voters(nodes)
    if not takes_voter_offline(state, nodes) or len(remaining) < state.majority:
        return
    names = [voter.profile_node for voter in remaining if voter.profile_node]
    leaders = gather({name: manager.client.on(name).leader for name in names}, job)
    silent = [name for name in names if not leaders.get(name) or isinstance(leaders[name], NasError)]
    if len(remaining) - len(silent) < state.majority:
        text = _("These servers do not respond or know no leader: {nodes}.").format(nodes=summarize_names(silent))
        todo = _("Bring {nodes} back online first.").format(nodes=summarize_names(silent))
        yield Effect(Harm.OUTAGE, _("Consul would lose quorum"), text, todo)


def pending_recovery(
    before: ConsulState | None, state: ConsulState, manager: ConsulManager, _cluster: Cluster, node: str, job: Job
) -> Iterator[str]:
    """Name what is not back yet. The node's maintenance mode is still on, and is not waited for."""
    earlier = (before or state).node_on(node)
    if earlier is None and node not in state.absent_agents:
        return
    if before is not None and (earlier is None or not earlier.is_alive):
        return
    member = state.node_on(node)
    if member is None or not member.is_alive or not manager.client.on(node).leader(job):
        yield _("the Consul agent")
        return
    if member.is_server:
        healthy = [voter.name for voter in state.healthy_voters()]
        expected = len(before.healthy_voters()) if before is not None else len({*healthy, member.name})
        if member.name not in healthy or len(healthy) < expected:
            yield _("healthy Consul voters ({healthy} of {expected})").format(healthy=len(healthy), expected=expected)
    if before is not None:
        yield from _pending_checks(before, member, manager, job)


def _pending_checks(before: ConsulState, member: ConsulNode, manager: ConsulManager, job: Job) -> Iterator[str]:
    passed = {check.id for check in before.checks if check.node == member.name and check.status is CheckStatus.PASSING}
    for check in read_agent_checks(manager.client.on(member.profile_node), job):
        if check.id in passed and check.status is CheckStatus.CRITICAL:
            yield _("the Consul check “{name}”").format(name=check.name)
