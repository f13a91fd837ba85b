"""Ask the agents themselves before and after a reboot: the gossip pool and the catalog lag behind by seconds."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise, gather_outcomes
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.consul.boot_readiness import check_next_start
from nasclustergui.subsystems.consul.commands import DRIVER, LIST_FAILING_CHECKS_ARGV
from nasclustergui.subsystems.consul.impact import takes_voter_offline
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.model import CheckStatus, ConsulServer, ConsulState
from nasclustergui.subsystems.consul.parse import host_of

_CONNECT = 'exec 3<>"/dev/tcp/$0/$1"'
_NOT_CONNECTED = (1, 124)  # The exit statuses for an error and for a timeout.
RECOVERY_TIMEOUT = 600.0


def check_reboot(
    state: ConsulState, manager: ConsulManager, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    yield from _check_remaining_voters(state, manager, cluster, nodes, job)
    for member in state.nodes:
        if member.is_alive and member.profile_node in nodes:
            must_join = any(server.name != member.name for server in state.servers)
            yield from check_next_start(cluster.nodes[member.profile_node], job, must_join=must_join)


def _check_remaining_voters(
    state: ConsulState, manager: ConsulManager, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Check that enough of them respond and reach each other. `impact` reports if there are too few."""
    remaining = state.healthy_voters(nodes)
    if not takes_voter_offline(state, nodes) or len(remaining) < state.quorum_size:
        return
    names = [voter.profile_node for voter in remaining if voter.profile_node]
    leaders = gather_outcomes({name: manager.client.for_node(name).read_leader_address for name in names}, job)
    silent = [name for name in names if not leaders.get(name) or isinstance(leaders[name], NasError)]
    if len(remaining) - len(silent) < state.quorum_size:
        text = _("These servers are not responding or report no leader: {nodes}.").format(nodes=summarize_names(silent))
        advice = _("Bring {nodes} back online first.").format(nodes=summarize_names(silent))
        yield FailureEffect(Harm.OUTAGE, _("Consul would lose quorum"), text, advice)
        return
    responding = [voter for voter in remaining if voter.profile_node not in silent]
    if not any(_can_be_elected(voter, responding, state.quorum_size, cluster, job) for voter in responding):
        text = _("Too few of these members are connected to each other to elect a leader: {members}.")
        text = text.format(members=summarize_names(voter.display_name for voter in responding))
        advice = _("Check the network and the firewall between their server ports (usually 8300).")
        yield FailureEffect(Harm.OUTAGE, _("The remaining Consul servers cannot reach each other"), text, advice)


def _can_be_elected(
    candidate: ConsulServer, voters: Sequence[ConsulServer], majority: int, cluster: Cluster, job: Job
) -> bool:
    """Consul looks healthy as long as the leader reaches each follower, even if those cannot reach each other."""

    def is_connected(voter: ConsulServer, job: Job) -> bool:
        return _reaches(candidate, voter, cluster, job) and _reaches(voter, candidate, cluster, job)

    tasks = {voter.address: partial(is_connected, voter) for voter in voters if voter != candidate}
    return 1 + sum(gather_or_raise(tasks, job).values()) >= majority


def _reaches(source: ConsulServer, target: ConsulServer, cluster: Cluster, job: Job) -> bool:
    """A server outside the profile cannot be tested, and is assumed to."""
    if not source.profile_node:
        return True
    argv = ("timeout", "4", "bash", "-c", _CONNECT, host_of(target.address), target.address.rpartition(":")[2])
    command = Command(argv, needs_root=False, include_in_recording=False, read_only=True)
    return cluster.nodes[source.profile_node].run(command, job).status not in _NOT_CONNECTED


def pending_recovery(
    before: ConsulState | None, state: ConsulState, manager: ConsulManager, _cluster: Cluster, node: str, job: Job
) -> Iterator[str]:
    """Name what is not back yet. The node is still drained, so its checks are left to `steps_after_maintenance`."""
    earlier = (before or state).node_by_profile_name(node)
    if earlier is None and node not in state.absent_agents:
        return
    if before is not None and (earlier is None or not earlier.is_alive):
        return
    member = state.node_by_profile_name(node)
    if member is None or not member.is_alive or not manager.client.for_node(node).read_leader_address(job):
        yield _("the Consul agent")
        return
    if member.is_server:
        healthy = [voter.name for voter in state.healthy_voters()]
        expected = len(before.healthy_voters()) if before is not None else len({*healthy, member.name})
        if member.name not in healthy or len(healthy) < expected:
            yield _("healthy Consul voters ({healthy} of {expected})").format(healthy=len(healthy), expected=expected)


def steps_after_maintenance(state: ConsulState, node: str) -> Iterator[Step]:
    """Wait for the checks that pass now. A drain can make them fail, such as by stopping a container."""
    member = state.node_by_profile_name(node)
    if member is None or not member.is_alive:
        return
    own_checks = (check for check in state.checks if check.node == member.name and check.is_run_by_agent)
    if passing := sorted(check.id for check in own_checks if check.status is CheckStatus.PASSING):
        recovered = Postcondition(
            _("The Consul checks of {node} have recovered").format(node=node),
            "maintenance.checks",
            {"node": node, "checks": json.dumps(passing)},
            timeout=RECOVERY_TIMEOUT,
        )
        title = _("Wait for the Consul checks of {node}").format(node=node)
        command = Command(LIST_FAILING_CHECKS_ARGV, needs_root=False, read_only=True)
        yield Step(title, node="", command=command, driver=DRIVER, undo_text=_("Nothing to undo")).with_postconditions(
            recovered
        )
