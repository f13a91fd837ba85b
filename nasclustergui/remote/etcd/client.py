"""The etcd client: gRPC with failover between the members.

Every call blocks for up to `timeout_seconds` (8 by default), so never make one on the GUI thread. Calls raise
StoreError (with `outcome_unknown` set if a write may or may not have happened), InvalidInput for an invalid key or an
unusable file in the profile, and Cancelled as soon as the job is cancelled or the client closed. Keys and values are
bytes; strings are encoded as UTF-8. gRPC and the messages from `etcd3` are imported on the first call.

The results of methods marked `@record_and_replay` are stored in recordings and replayed from them.
"""

from collections.abc import Sequence

from nasclustergui.core.errors import StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.etcd import messages as wire
from nasclustergui.remote.etcd.admin import EtcdAdmin
from nasclustergui.remote.etcd.connection import MemberConnection, PendingQuery
from nasclustergui.remote.etcd.endpoint import parse_endpoint
from nasclustergui.remote.etcd.errors import RpcFailed, short_reason
from nasclustergui.remote.etcd.leases import EtcdLeases
from nasclustergui.remote.etcd.probes import EtcdProbes
from nasclustergui.remote.etcd.recorded import record_and_replay
from nasclustergui.remote.etcd.rpc import etcd_protos
from nasclustergui.remote.etcd.session import DEFAULT_TIMEOUT, CallKind, EtcdSession, diagnose_tls
from nasclustergui.remote.etcd.types import Alarm, MemberInfo, MemberStatus
from nasclustergui.remote.etcd.watch import KeyHistory, KeyWatch, read_key_history
from nasclustergui.remote.keyvalue.types import (
    Compare,
    KeyValue,
    Listing,
    OnEvents,
    OnState,
    Operation,
    Put,
    TxnResult,
    printable,
)

_PAGE_SIZE = 1000  # Keys per page.
_REPLAY_SECONDS = 30.0
_MAX_RESTARTS = 3  # How often a listing restarts if its revision is compacted while it is being read.


class EtcdClient(EtcdAdmin, EtcdLeases, EtcdProbes):
    """A client for one etcd cluster. Thread-safe."""

    kind = StoreKind.ETCD

    def get(
        self, key: str | bytes, *, revision: int = 0, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None
    ) -> KeyValue | None:
        """Read a key linearizably, or return None if it does not exist. `revision` 0 means the current one."""
        request = wire.range_request(*wire.key_range(key, prefix=False), revision=revision)
        reply = self._range(request, key_for_errors=printable(key), timeout_seconds=timeout_seconds, job=job)
        return wire.parse_key_value(reply.kvs[0]) if reply.kvs else None

    def get_prefix(
        self,
        prefix: str | bytes,
        *,
        limit: int = 0,
        revision: int = 0,
        timeout_seconds: float = DEFAULT_TIMEOUT,
        job: Job | None = None,
    ) -> Listing:
        """Read the keys with a prefix, in pages from a single revision.

        `limit` 0 means all keys, and `revision` 0 the current one. `timeout_seconds` applies to each page.
        """
        for _restart in range(_MAX_RESTARTS):
            try:
                return self._read_pages(prefix, limit, revision, timeout_seconds, job=job)
            except StoreError as error:
                if revision or "compacted" not in error.details:
                    raise
        return self._read_pages(prefix, limit, revision, timeout_seconds, job=job)

    def _read_pages(
        self, prefix: str | bytes, limit: int, revision: int, timeout_seconds: float, job: Job | None
    ) -> Listing:
        start, end = wire.key_range(prefix, prefix=True)
        items: list[KeyValue] = []
        page = _PAGE_SIZE
        while True:
            size = min(page, limit - len(items)) if limit else page
            request = wire.range_request(start, end, limit=size, revision=revision)
            try:
                reply = self._range(request, key_for_errors=printable(prefix), timeout_seconds=timeout_seconds, job=job)
            except StoreError as error:
                if page == 1 or "larger than max" not in error.details:
                    raise
                page = max(1, page // 4)  # Large values made the reply exceed gRPC's size limit.
                continue
            items += [wire.parse_key_value(kv) for kv in reply.kvs]
            revision = revision or int(reply.header.revision)
            if not reply.more or (limit and len(items) >= limit):
                return Listing(tuple(items), revision, more=bool(reply.more))
            start = items[-1].key + b"\0"

    def count_and_revision(
        self, prefix: str | bytes, *, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None
    ) -> tuple[int, int]:
        """Return the number of keys with the prefix, and the store's revision."""
        request = wire.range_request(*wire.key_range(prefix, prefix=True), count_only=True)
        reply = self._range(request, key_for_errors=printable(prefix), timeout_seconds=timeout_seconds, job=job)
        return int(reply.count), int(reply.header.revision)

    def key_history(
        self,
        key: str | bytes,
        start_revision: int = 1,
        until_revision: int = 0,
        *,
        max_events: int = 1000,
        job: Job | None = None,
    ) -> KeyHistory:
        """Return the history of one key from `start_revision` on, limited to the newest `max_events`.

        `until_revision` is the revision of its last change, or 0 if that is unknown. See `watch.read_key_history`.
        """
        span = wire.key_range(key, prefix=False)

        def attempt(link: MemberConnection, _seconds_left: float) -> KeyHistory:
            return read_key_history(
                link,
                span,
                start_revision,
                until_revision,
                max_events=max_events,
                timeout_seconds=_REPLAY_SECONDS,
                job=job,
            )

        return self._call_with_failover(
            attempt,
            call_kind=CallKind.READ,
            key_for_errors=printable(key),
            timeout_seconds=_REPLAY_SECONDS + DEFAULT_TIMEOUT,
            job=job,
        )

    def put(
        self,
        key: str | bytes,
        value: str | bytes,
        *,
        lease: int = 0,
        timeout_seconds: float = DEFAULT_TIMEOUT,
        job: Job | None = None,
    ) -> int:
        """Write a key unconditionally and return the store's revision.

        An unanswered attempt is retried on another member, so the value may be written twice.
        """
        request = wire.put_request(Put(key, value, lease))
        reply = self._call(
            "KV.Put", request, CallKind.WRITE, key_for_errors=printable(key), timeout_seconds=timeout_seconds, job=job
        )
        return int(reply.header.revision)

    def txn(
        self,
        compare: Sequence[Compare],
        success: Sequence[Operation],
        failure: Sequence[Operation] = (),
        *,
        timeout_seconds: float = DEFAULT_TIMEOUT,
        job: Job | None = None,
    ) -> TxnResult:
        """Atomically run `success` if all comparisons hold, otherwise `failure`.

        A transaction that may have been applied is never retried; it raises StoreError with `outcome_unknown` set.
        """
        request = wire.txn_request(tuple(compare), tuple(success), tuple(failure))
        first_key = next((printable(operation.key) for operation in (*success, *failure)), "")
        reply = self._call(
            "KV.Txn",
            request,
            CallKind.WRITE_NO_RETRY,
            key_for_errors=first_key,
            timeout_seconds=timeout_seconds,
            job=job,
        )
        return wire.parse_txn_result(reply)

    def watch_prefix(
        self,
        prefix: str | bytes,
        on_events: OnEvents,
        on_state: OnState = lambda _state: None,
        start_revision: int | None = None,
        *,
        with_previous: bool = False,
    ) -> KeyWatch:
        """Watch the keys with a prefix, from `start_revision` or from now on. Does not block.

        With `with_previous`, events include the previous value. To miss nothing, list the keys first and watch from
        `listing.revision + 1`; list them again on a COMPACTED state.
        """
        return self.watch(wire.key_range(prefix, prefix=True), on_events, on_state, start_revision, with_previous)

    def watch(
        self,
        span: tuple[bytes, bytes],
        on_events: OnEvents,
        on_state: OnState,
        start: int | None,
        with_previous: bool = False,
    ) -> KeyWatch:
        """Watch a key range as returned by `messages.key_range`."""

        def revision() -> int:
            return int(self._range(wire.range_request(*span, count_only=True), key_for_errors="").header.revision)

        watch = KeyWatch(
            failover=self._failover(),
            span=span,
            current_revision=revision,
            on_events=on_events,
            on_state=on_state,
            start_revision=start,
            with_previous=with_previous,
        )
        self.stop_on_close(watch)
        return watch

    @record_and_replay
    def members(self, *, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None) -> tuple[MemberInfo, ...]:
        """Return the member list from any member. Works without a leader."""

        def attempt(link: MemberConnection, timeout: float) -> tuple[MemberInfo, ...]:
            return wire.parse_members(
                PendingQuery(link, "Cluster.MemberList", etcd_protos().MemberListRequest(), timeout).result(job)
            )

        return self._call_with_failover(
            attempt, call_kind=CallKind.READ, key_for_errors="", timeout_seconds=timeout_seconds, job=job
        )

    def status(self, endpoint: str, *, timeout_seconds: float = 2.0, job: Job | None = None) -> MemberStatus:
        """Return the status of the member at an endpoint. If it does not respond, `error` says why."""
        return self.statuses((endpoint,), timeout_seconds=timeout_seconds, job=job)[0]

    @record_and_replay
    def statuses(
        self, endpoints: Sequence[str] = (), *, timeout_seconds: float = 2.0, job: Job | None = None
    ) -> tuple[MemberStatus, ...]:
        """Return the status of several members, by default the profile's. Works without a leader.

        The members are queried in parallel within `timeout_seconds`, plus the time for a login if one is required.
        """
        targets = [parse_endpoint(text, self._tls_by_default) for text in endpoints] or list(self.endpoints)
        links = [self._connection_to(endpoint) for endpoint in targets]
        request = etcd_protos().StatusRequest()
        queries = [(link, PendingQuery(link, "Maintenance.Status", request, timeout_seconds)) for link in links]
        return tuple(self._status(link, query, job) for link, query in queries)

    def _status(self, link: MemberConnection, query: PendingQuery, job: Job | None) -> MemberStatus:
        endpoint = link.endpoint
        try:
            return wire.parse_member_status(endpoint.url, query.result(job), query.elapsed())
        except RpcFailed as failure:
            if failure.member_responded:
                return MemberStatus(endpoint.url, denied_reason=short_reason(failure), response_seconds=query.elapsed())
            if endpoint in self.endpoints:
                self._failover().mark_failed(self.endpoints.index(endpoint))  # Try other members first next time.
            fault = diagnose_tls(link) if failure.may_be_tls_error else ""
            return MemberStatus(endpoint.url, error=fault or short_reason(failure))

    @record_and_replay
    def alarms(self, *, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None) -> tuple[Alarm, ...]:
        """Return the alarms of all members.

        This needs a leader and a Raft write, so poll `MemberStatus.errors` instead.
        """
        return wire.parse_alarms(
            self._call("Maintenance.Alarm", etcd_protos().AlarmRequest(), timeout_seconds=timeout_seconds, job=job)
        )


_OPEN_END = b"\0"  # As range_end, means all keys from the start on (rpc.proto, RangeRequest).


def read_page(
    client: EtcdSession, start: bytes, end: bytes | None, *, job: Job | None = None, **options: int
) -> Listing:
    """Read the keys in [start, end), where an `end` of None means no upper bound. Raises StoreError or Cancelled.

    The options are `limit`, `keys_only` and `count_only`. The server scans the whole range to compute `total`, whatever
    the limit, so reading a large range in small pages is slow.
    """
    request = wire.range_request(start or _OPEN_END, _OPEN_END if end is None else end, **options)
    reply = client._range(request, key_for_errors=printable(start), job=job)
    items = tuple(wire.parse_key_value(kv) for kv in reply.kvs)
    return Listing(items, int(reply.header.revision), more=bool(reply.more), total=int(reply.count))


def watch_range(
    client: EtcdClient, start: bytes, end: bytes | None, on_events: OnEvents, on_state: OnState, start_revision: int
) -> KeyWatch:
    """Watch the keys in [start, end), like `EtcdClient.watch_prefix`. Does not block."""
    return client.watch((start or _OPEN_END, _OPEN_END if end is None else end), on_events, on_state, start_revision)
