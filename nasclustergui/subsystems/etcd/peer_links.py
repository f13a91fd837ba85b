"""Finds followers that cannot reach each other. etcd works without those connections until the leader fails."""

from __future__ import annotations

import time
from collections.abc import Sequence
from functools import partial
from itertools import combinations

from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.remote.etcd.metrics import active_peers
from nasclustergui.subsystems.etcd.model import EtcdState, Member

CHECK_INTERVAL = 60.0
RECHECK_INTERVAL = 5.0  # While a connection is missing.
CONNECT_SECONDS = 2.0  # For a member that has just started.

MemberPairs = tuple[tuple[str, str], ...]


class PeerLinkCheck:
    """Reads the followers' metrics now and then."""

    def __init__(self) -> None:
        self._disconnected: MemberPairs = ()
        self._next_check = 0.0

    def find_disconnected(self, state: EtcdState, profile: EtcdProfile, job: Job) -> MemberPairs:
        """Return the labels of each pair of online followers without a connection."""
        followers = [item for item in state.members if item.healthy and not (item.is_leader or item.is_learner)]
        if not state.has_leader or len(followers) < 2:
            return ()
        if time.monotonic() >= self._next_check:
            found = _disconnected_pairs(followers, profile, job)
            if found and not self._disconnected:
                job.sleep(CONNECT_SECONDS)
                found = _disconnected_pairs(followers, profile, job)
            self._disconnected = found
            self._next_check = time.monotonic() + (RECHECK_INTERVAL if found else CHECK_INTERVAL)
        labels = {member.label for member in followers}
        return tuple(pair for pair in self._disconnected if labels.issuperset(pair))


def read_active_peers(profile: EtcdProfile, member: Member, _job: Job) -> frozenset[int]:
    return active_peers(profile, member.endpoint)


def _disconnected_pairs(followers: Sequence[Member], profile: EtcdProfile, job: Job) -> MemberPairs:
    answers = gather_outcomes({member.label: partial(read_active_peers, profile, member) for member in followers}, job)
    peers = {label: answer for label, answer in answers.items() if isinstance(answer, frozenset)}
    return tuple(
        (first.label, second.label)
        for first, second in combinations((member for member in followers if member.label in peers), 2)
        if second.id not in peers[first.label] or first.id not in peers[second.label]
    )
