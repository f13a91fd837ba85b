"""Check that the voters that remain during a reboot could keep the quorum. `impact` reports if there are too few."""

import time
from collections.abc import Iterator, Sequence
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.ip_addresses import host_of
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise, gather_outcomes
from nasclustergui.core.probes import ProbeFailed
from nasclustergui.machines.connections import can_elect_leader, disconnected_voters_effect
from nasclustergui.remote.consul.client import PROBE_TIMEOUT, ConsulClient
from nasclustergui.remote.consul.probes import probe_write
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.consul.impact import takes_voter_offline
from nasclustergui.subsystems.consul.model import AclResource, ConsulServer, ConsulState
from nasclustergui.subsystems.consul.read import read_raft_indexes
from nasclustergui.subsystems.consul.recovery.read import read_free_raft_bytes

MAX_INDEX_AGE = 3.0  # Autopilot asks the servers for their index every 2 s, and waits up to 1 s for them.
CATCH_UP_SECONDS = 10.0
CATCH_UP_PAUSE = 0.3
MIN_FREE_BYTES = 8 << 20


def check_remaining_voters(
    state: ConsulState, client: ConsulClient, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Drop the voters that fail each check in turn, and report the faults if too few are left."""
    voters = state.healthy_voters(nodes)
    if not takes_voter_offline(state, nodes) or len(voters) < state.quorum_size:
        return
    checks = (
        (
            partial(_silent_voters, client),
            _("These servers are not responding or report no leader: {nodes}."),
            _("Bring {nodes} back online first."),
        ),
        (
            partial(_voters_with_full_disk, cluster),
            _("The disk of Consul's data directory is full on {nodes}."),
            _("Free up space on {nodes} first."),
        ),
        (
            partial(_stalled_voters, state, client),
            _("These members do not commit new writes: {nodes}."),
            _("Check the disk and the log of {nodes} first."),
        ),
    )
    faults = []
    for find_failing, text, advice in checks:
        if failing := find_failing(voters, job):
            names = summarize_names(voter.display_name for voter in failing)
            faults.append((text.format(nodes=names), advice.format(nodes=names)))
            voters = [voter for voter in voters if voter not in failing]
        if len(voters) < state.quorum_size:
            yield from (FailureEffect(Harm.OUTAGE, _("Consul would lose quorum"), *fault) for fault in faults)
            return
    sockets = {
        (host_of(voter.address), voter.port): cluster.nodes[voter.profile_node] if voter.profile_node else None
        for voter in voters
    }
    if not can_elect_leader(sockets, state.quorum_size, job):
        yield disconnected_voters_effect(
            _("The remaining Consul servers cannot reach each other"),
            [voter.display_name for voter in voters],
            _("Check the network and the firewall between their server ports (usually 8300)."),
        )


def _silent_voters(client: ConsulClient, voters: Sequence[ConsulServer], job: Job) -> list[ConsulServer]:
    names = [voter.profile_node for voter in voters if voter.profile_node]
    leaders = gather_outcomes({name: client.for_node(name).read_leader_address for name in names}, job)
    silent = [name for name in names if not leaders.get(name) or isinstance(leaders[name], NasError)]
    return [voter for voter in voters if voter.profile_node in silent]


def _voters_with_full_disk(cluster: Cluster, voters: Sequence[ConsulServer], job: Job) -> list[ConsulServer]:
    """Such a server commits until its Raft log has to grow."""
    names = [voter.profile_node for voter in voters if voter.profile_node]
    free_bytes = gather_or_raise({name: partial(read_free_raft_bytes, cluster.nodes[name]) for name in names}, job)
    full = [name for name, free in free_bytes.items() if free is not None and free < MIN_FREE_BYTES]
    return [voter for voter in voters if voter.profile_node in full]


def _stalled_voters(
    state: ConsulState, client: ConsulClient, voters: Sequence[ConsulServer], job: Job
) -> list[ConsulServer]:
    """Return those that do not reach the leader's index. Autopilot tolerates a lag of 250 entries by default."""
    if state.leader is None or not state.token_access.can_read_all(AclResource.OPERATOR):
        return []  # `impact` reports that the effect is unknown.
    # An index from before this check could make an earlier write pass for ours.
    job.sleep(MAX_INDEX_AGE)
    indexes = read_raft_indexes(client, job)
    wanted = indexes.get(state.leader.address, 0) + _append_entry(client, job)
    ends_at = time.monotonic() + CATCH_UP_SECONDS
    while True:
        stalled = [voter for voter in voters if indexes.get(voter.address, 0) < wanted]
        if len(voters) - len(stalled) >= state.quorum_size or time.monotonic() > ends_at:
            return stalled
        job.sleep(CATCH_UP_PAUSE)
        indexes = read_raft_indexes(client, job)


def _append_entry(client: ConsulClient, job: Job) -> bool:
    """Give the followers of an idle cluster something to store. Return False if the token may not write."""
    try:
        probe_write(client, client.agent_names()[0], PROBE_TIMEOUT, job)
    except ProbeFailed as failure:
        return not failure.kind.is_inconclusive
    return True
