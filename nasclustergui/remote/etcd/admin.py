"""Membership and maintenance operations of etcd.

With authentication enabled, all of them require etcd's root user. A membership change that may have been applied is
never retried; it raises StoreError with `outcome_unknown` set. Maintenance calls address one member, since each has its
own database, and block until they are done, which may take minutes.
"""

from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

from nasclustergui.core.errors import StoreError
from nasclustergui.core.job import Job
from nasclustergui.local.new_files import check_new_path
from nasclustergui.remote.etcd import messages as wire
from nasclustergui.remote.etcd.connection import MemberConnection, Watchdog, managed_grpc_call, with_login_retry
from nasclustergui.remote.etcd.endpoint import parse_endpoint
from nasclustergui.remote.etcd.errors import CallContext, RpcFailed, to_store_error
from nasclustergui.remote.etcd.rpc import etcd_protos, with_unknown_bool_field
from nasclustergui.remote.etcd.session import DEFAULT_TIMEOUT, CallKind, EtcdSession, diagnose_tls
from nasclustergui.remote.etcd.snapshot import ProgressCallback, SnapshotInfo, write_snapshot
from nasclustergui.remote.etcd.types import Alarm, MemberInfo

_DEFRAGMENT_TIMEOUT = 600.0  # Seconds that defragmenting a large database may take.
_SNAPSHOT_IDLE_TIMEOUT = 30.0  # Seconds without data before a snapshot download fails.
_ADD_LEARNER = 2  # The field number of MemberAddRequest.isLearner in rpc.proto.


class EtcdAdmin(EtcdSession):
    """The part of the client for membership and maintenance."""

    def member_add(
        self, peer_urls: Sequence[str], *, learner: bool = False, job: Job | None = None
    ) -> tuple[MemberInfo, tuple[MemberInfo, ...]]:
        """Add a member with these peer URLs. Return it and the new member list.

        The member has no name until it starts. Without `learner`, it counts towards the quorum immediately, even before
        it starts. etcd before 3.4 ignores `learner` and adds a voting member, so check the result.
        """
        request = etcd_protos().MemberAddRequest(peerURLs=peer_urls)
        request = with_unknown_bool_field(request, _ADD_LEARNER) if learner else request
        reply = self._call("Cluster.MemberAdd", request, CallKind.WRITE_NO_RETRY, job=job)
        return wire.parse_member(reply.member), wire.parse_members(reply)

    def member_remove(self, member_id: int, *, job: Job | None = None) -> None:
        """Remove a member. It shuts down when it learns of that, and its data becomes useless."""
        self._call(
            "Cluster.MemberRemove", etcd_protos().MemberRemoveRequest(ID=member_id), CallKind.WRITE_NO_RETRY, job=job
        )

    def member_promote(self, endpoint: str, member_id: int, *, job: Job | None = None) -> None:
        """Promote a learner. etcd refuses until the learner has nearly caught up with the leader.

        `endpoint` must be the leader's. Other members forward the request without the login, which fails without any
        response if authentication is enabled (seen with 3.4.23, where the leader logs "auth: user name is empty").
        """
        # The stubs lack MemberPromoteRequest, which has the same wire format as MemberRemoveRequest.
        self._call_member(
            endpoint, _unary_call("Cluster.MemberPromote", etcd_protos().MemberRemoveRequest(ID=member_id), job)
        )

    def move_leader(self, endpoint: str, member_id: int, *, job: Job | None = None) -> None:
        """Transfer leadership. `endpoint` must be the leader's; other members refuse with "not leader"."""
        self._call_member(
            endpoint, _unary_call("Maintenance.MoveLeader", etcd_protos().MoveLeaderRequest(targetID=member_id), job)
        )

    def compact(self, revision: int, *, job: Job | None = None) -> None:
        """Discard the history before `revision` on all members, and wait until it is removed from the database."""
        request = etcd_protos().CompactionRequest(revision=revision, physical=True)
        self._call("KV.Compact", request, CallKind.WRITE, timeout_seconds=60.0, job=job)

    def defragment(self, endpoint: str, *, job: Job | None = None) -> None:
        """Defragment a member's database. The member does not respond in the meantime."""
        self._call_member(
            endpoint, _unary_call("Maintenance.Defragment", etcd_protos().DefragmentRequest(), job, _DEFRAGMENT_TIMEOUT)
        )

    def disarm(self, alarm: Alarm, *, job: Job | None = None) -> tuple[Alarm, ...]:
        """Disarm an alarm and return the alarms that were cleared. It is raised again if its cause persists."""
        return wire.parse_alarms(self._call("Maintenance.Alarm", wire.disarm_request(alarm), CallKind.WRITE, job=job))

    def snapshot(
        self,
        endpoint: str,
        path: Path,
        on_progress: ProgressCallback = lambda _written, _remaining: None,
        *,
        job: Job | None = None,
    ) -> SnapshotInfo:
        """Download a member's database to a new file, which appears only when it is complete and verified.

        Fails if no data arrives for 30 s. Raises StoreError, InvalidInput (the file exists), NasError or Cancelled.
        """
        check_new_path(path)
        return self._call_member(
            endpoint, lambda link: write_snapshot(path, _snapshot_chunks(link, job), on_progress), write=False
        )

    def _call_member[T](self, endpoint: str, attempt: Callable[[MemberConnection], T], *, write: bool = True) -> T:
        """Run `attempt` against one specific member. Raises StoreError or Cancelled."""
        link = self._connection_to(parse_endpoint(endpoint, self._tls_by_default))
        try:
            return with_login_retry(link, lambda: attempt(link))
        except RpcFailed as failure:
            if fault := diagnose_tls(link) if failure.may_be_tls_error else "":
                raise StoreError(fault, details=str(failure)) from failure
            context = CallContext(self.profile.user, key_for_errors="", is_write=write)
            raise to_store_error([failure], context, maybe_applied=write and failure.maybe_applied) from failure


def _unary_call(
    method: str, request: Any, job: Job | None, timeout_seconds: float = DEFAULT_TIMEOUT
) -> Callable[[MemberConnection], Any]:
    return lambda link: link.unary(method, request, timeout_seconds, require_leader=False, job=job)


def _snapshot_chunks(link: MemberConnection, job: Job | None) -> Iterator[tuple[bytes, int]]:
    """Yield the chunks of a member's database, each with the number of remaining bytes.

    Cancelling the job ends the stream.
    """
    call = link.unary_stream("Maintenance.Snapshot", etcd_protos().SnapshotRequest())
    watchdog = Watchdog(call.cancel, _SNAPSHOT_IDLE_TIMEOUT)
    try:
        with managed_grpc_call(link, call, job):
            for reply in call:
                watchdog.feed()
                yield bytes(reply.blob), int(reply.remaining_bytes)
    except RpcFailed as error:
        if watchdog.timed_out:
            raise RpcFailed(link.url, "DEADLINE_EXCEEDED", "timed out waiting for data") from error
        raise
    finally:
        watchdog.stop()
