"""The reboot check for etcd: whether the other members commit and reach each other, and the member will rejoin."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.probes import FailureKind, ProbeFailed
from nasclustergui.machines.connections import disconnected_voters_effect
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.subsystems.etcd.boot_readiness import check_next_start, check_peer_certificate
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.peer_links import read_active_peers
from nasclustergui.subsystems.etcd.peer_streams import ActivePeers
from nasclustergui.subsystems.etcd.store import EtcdHandle

COMMIT_TIMEOUT = 8.0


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
        peers = read_active_peers(remaining_voters, store.client.profile, store.nodes, job)
        yield from check_connections(remaining_voters, peers, majority)
        yield from check_commits(store.client, remaining_voters, majority, job)


def check_commits(
    client: EtcdClient, remaining_voters: Sequence[Member], majority: int, job: Job
) -> Iterator[FailureEffect]:
    """Check that enough of them apply a new Raft entry. One with a stalled disk still reports its status."""

    def commit(member: Member, job: Job) -> None:
        with suppress(ProbeFailed):  # A refused write is a Raft entry too, and the read shows whether it was applied.
            client.probe_write(member.endpoint, COMMIT_TIMEOUT / 2, job)
        client.probe_read(member.endpoint, COMMIT_TIMEOUT, job)

    outcomes = gather_outcomes({member.label: partial(commit, member) for member in remaining_voters}, job)
    errors = {name: outcome for name, outcome in outcomes.items() if isinstance(outcome, NasError)}
    if len(remaining_voters) - len(errors) >= majority:
        return
    stalled = [
        name
        for name, error in errors.items()
        if isinstance(error, ProbeFailed) and error.kind is not FailureKind.CANNOT_RUN
    ]
    if not stalled:
        raise next(iter(errors.values()))
    yield FailureEffect(
        Harm.OUTAGE,
        _("etcd would lose quorum"),
        _("These members do not commit new writes: {nodes}.").format(nodes=summarize_names(stalled)),
        _("Check the disk and the log of {nodes} first.").format(nodes=summarize_names(stalled)),
    )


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


def check_connections(remaining_voters: Sequence[Member], peers: ActivePeers, majority: int) -> Iterator[FailureEffect]:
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
    yield disconnected_voters_effect(
        _("etcd would lose quorum"),
        [member.label for member in remaining_voters],
        _("Check the network and the firewall between their peer ports (usually 2380)."),
    )
