"""Finds followers that cannot reach each other. etcd works without those connections until the leader fails."""

import time
from collections.abc import Sequence
from functools import partial
from itertools import combinations

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.remote.etcd.metrics import active_peers
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.peer_streams import ActivePeers, with_streaming_peers

CHECK_INTERVAL = 60.0
RECHECK_INTERVAL = 5.0  # While a connection is missing.
CONNECT_SECONDS = 2.0  # For a member that has just started.

MemberPairs = tuple[tuple[str, str], ...]


class PeerLinkCheck:
    """Reads the followers' metrics now and then."""

    def __init__(self) -> None:
        self._disconnected: MemberPairs = ()
        self._next_check = 0.0

    def find_disconnected(self, state: EtcdState, profile: EtcdProfile, nodes: Nodes, job: Job) -> MemberPairs:
        """Return the labels of each pair of online followers without a connection."""
        followers = [item for item in state.members if item.healthy and not (item.is_leader or item.is_learner)]
        if not state.has_leader or len(followers) < 2:
            return ()
        if time.monotonic() >= self._next_check:
            found = _disconnected_pairs(followers, profile, nodes, job)
            if found and not self._disconnected:
                job.sleep(CONNECT_SECONDS)
                found = _disconnected_pairs(followers, profile, nodes, job)
            self._disconnected = found
            self._next_check = time.monotonic() + (RECHECK_INTERVAL if found else CHECK_INTERVAL)
        labels = {member.label for member in followers}
        return tuple(pair for pair in self._disconnected if labels.issuperset(pair))


def read_active_peers(members: Sequence[Member], profile: EtcdProfile, nodes: Nodes, job: Job) -> ActivePeers:
    """Return the IDs of the peers to which each member is connected, or why they are unknown, by its ID."""

    def read(member: Member, _job: Job) -> frozenset[int]:
        return active_peers(profile, member.endpoint)

    answers = gather_outcomes({str(member.id): partial(read, member) for member in members}, job)
    reported = {int(member_id): answer for member_id, answer in answers.items()}
    return with_streaming_peers(nodes, members, reported, job)


def _disconnected_pairs(followers: Sequence[Member], profile: EtcdProfile, nodes: Nodes, job: Job) -> MemberPairs:
    answers = read_active_peers(followers, profile, nodes, job)
    peers = {member_id: answer for member_id, answer in answers.items() if not isinstance(answer, NasError)}
    return tuple(
        (first.label, second.label)
        for first, second in combinations((member for member in followers if member.id in peers), 2)
        if second.id not in peers[first.id] or first.id not in peers[second.id]
    )
