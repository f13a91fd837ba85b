"""The reboot check for etcd: whether the other members can reach each other, and whether the member will rejoin."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.remote.etcd.metrics import active_peers
from nasclustergui.subsystems.etcd.boot_readiness import check_next_start, check_peer_certificate
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.store import EtcdHandle


def check_reboot(store: EtcdHandle, state: EtcdState, nodes: frozenset[str], job: Job) -> Iterator[FailureEffect]:
    """Yield the reasons why rebooting the nodes would endanger etcd."""
    voters = [member for member in state.members if member.healthy and not member.is_learner]
    leaving = [member for member in voters if member.node in nodes]
    remaining_voters = [member for member in voters if member.node not in nodes]
    versions = [member.version for member in state.members]
    restarting_members = [member for member in state.members if member.healthy and member.node in nodes]
    for member in restarting_members:
        yield from check_next_start(store.nodes[member.node], member, versions, job)
    if restarting_members:
        yield from _check_remaining_voter_certificates(store, remaining_voters, job)
    majority = state.quorum.majority
    if leaving and 1 < majority <= len(remaining_voters):  # `impact.py` reports too few remaining voters
        tasks = {str(member.id): partial(_read_peers, store, member) for member in remaining_voters}
        answers = {int(member_id): answer for member_id, answer in gather_outcomes(tasks, job).items()}
        yield from check_connections(remaining_voters, answers, majority)


def _check_remaining_voter_certificates(
    store: EtcdHandle, remaining_voters: Sequence[Member], job: Job
) -> Iterator[FailureEffect]:
    def check(member: Member, job: Job) -> list[FailureEffect]:
        return list(check_peer_certificate(store.nodes[member.node], member, job))

    with_tls = [member for member in remaining_voters if any(url.startswith("https:") for url in member.peer_urls)]
    tasks = {str(member.id): partial(check, member) for member in with_tls if member.node}
    for answer in gather_outcomes(tasks, job).values():
        if not isinstance(answer, NasError):  # an unreachable node is reported separately
            yield from answer


def _read_peers(store: EtcdHandle, member: Member, _job: Job) -> frozenset[int]:
    return active_peers(store.client.profile, member.endpoint)


def check_connections(
    remaining_voters: Sequence[Member], peers: Mapping[int, Collection[int] | NasError], majority: int
) -> Iterator[FailureEffect]:
    """Check that a leader can be elected: one member must be connected to enough others, in both directions."""
    known = {member_id: answer for member_id, answer in peers.items() if not isinstance(answer, NasError)}
    for member_id, reached in known.items():
        mutual = [other for other in reached if member_id in known.get(other, ())]
        if 1 + len(mutual) >= majority:
            return
    errors = [str(answer) for answer in peers.values() if isinstance(answer, NasError)]
    if errors:
        title = _("It is unknown whether the other etcd members can reach each other")
        yield FailureEffect(
            Harm.UNKNOWN, title, join_sentences(*errors), _("Each member reports its peers at /metrics.")
        )
        return
    text = _("Too few of these members are connected to each other to elect a leader: {members}.")
    yield FailureEffect(
        Harm.OUTAGE,
        _("etcd would lose quorum"),
        text.format(members=summarize_names(member.label for member in remaining_voters)),
        _("Check the network and the firewall between their peer ports (usually 2380)."),
    )
