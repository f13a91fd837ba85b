"""Watches that survive member failures without losing or repeating events, and the history of a single key."""

import logging
import queue
import threading
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from nasclustergui.core.bugs import log_bug
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.job import Job
from nasclustergui.remote.etcd import messages as wire
from nasclustergui.remote.etcd.connection import MemberConnection, Watchdog, managed_grpc_call
from nasclustergui.remote.etcd.errors import RetryAction, RpcFailed, short_reason
from nasclustergui.remote.etcd.session import Failover
from nasclustergui.remote.keyvalue.types import OnEvents, OnState, WatchEvent, WatchState, WatchStateKind

_log = logging.getLogger(__name__)
# Seconds between rounds over all members.
_MIN_BACKOFF = 0.1
_MAX_BACKOFF = 2.0
# Seconds between rounds while all members refuse, since logins are expensive for the server.
_MAX_BACKOFF_WHEN_REFUSED = 30.0


@contextmanager
def watch_stream(
    link: MemberConnection, request: Any, timeout_seconds: float | None = None, job: Job | None = None
) -> Iterator[Any]:
    """Open a watch stream.

    Iterate over `replies(link, call)`, or `cancel()` the call. Raises RpcFailed or Cancelled.
    """
    requests: queue.SimpleQueue[Any] = queue.SimpleQueue()  # Keeps the request stream open.
    requests.put(request)
    call = link.stream("Watch.Watch", iter(requests.get, None), timeout_seconds)
    try:
        with managed_grpc_call(link, call, job):
            yield call
    finally:
        requests.put(None)


def replies(link: MemberConnection, call: Any) -> Iterator[Any]:
    """Yield the replies. Raises RpcFailed when the member ends or refuses the watch."""
    for reply in call:
        if reply.canceled and not reply.compact_revision:
            reason = str(reply.cancel_reason).rpartition("desc = ")[2]  # "rpc error: code = PermissionDenied desc = …"
            raise RpcFailed(link.url, "PERMISSION_DENIED", reason)
        yield reply
    raise RpcFailed(link.url, "UNAVAILABLE", "the member ended the watch")


class KeyWatch:
    """Delivers the changes of a key range in order and exactly once.

    It has its own stream and thread. Only complete revisions are delivered, so after a failure a new stream on any
    member resumes at the next revision. `on_events` and `on_state` run in the watch's thread and must not block for
    long; their exceptions are logged and otherwise ignored.
    """

    def __init__(
        self,
        failover: Failover,
        span: tuple[bytes, bytes],
        current_revision: Callable[[], int],
        on_events: OnEvents,
        on_state: OnState,
        start_revision: int | None,
        with_previous: bool = False,
    ) -> None:
        """With `with_previous`, events include the previous value."""
        self._failover = failover
        self._span = span
        self._current_revision = current_revision
        self._on_events = on_events
        self._on_state = on_state
        self._next_revision = start_revision
        self._prev = with_previous
        self._highest_revision = 0  # The highest revision that any member has reported.
        self._stop = threading.Event()
        self._call: Any = None
        self._was_connected = False
        self._partial_events: tuple[WatchEvent, ...] = ()  # Events of a revision that continues in the next reply.
        self._thread = threading.Thread(target=self._run, name="etcd-watch", daemon=True)
        self._thread.start()

    @property
    def ended(self) -> bool:
        """Whether delivery has ended because the watch was stopped or its client closed."""
        return self._stop.is_set() or not self._thread.is_alive()

    def stop(self) -> None:
        """Request a stop, without waiting."""
        self._stop.set()
        if self._call is not None:
            self._call.cancel()

    def _run(self) -> None:
        pause = _MIN_BACKOFF
        try:
            while not self._stop.is_set():
                refused = self._try_all_members()
                longest = _MAX_BACKOFF_WHEN_REFUSED if refused else _MAX_BACKOFF
                pause = _MIN_BACKOFF if self._was_connected else min(longest, pause * 2)
                self._stop.wait(pause)
        except Cancelled:
            return

    def _try_all_members(self) -> bool:
        """Try each member in turn. Return True if all of them refused definitively."""
        self._was_connected = False
        refusals = 0
        order = self._failover.order()
        for index in order:
            if self._stop.is_set():
                return False
            link = self._failover.members[index]
            try:
                self._listen(index, link)
            except RpcFailed as failure:
                if self._stop.is_set():
                    return False
                self._on_stream_failed(index, link, failure)
                if failure.retry_action is not RetryAction.NEXT_MEMBER:
                    refusals += 1
                    link.forget_token()  # An expired token is reported as "permission denied".
                if self._was_connected:  # It worked for a while, so start again with the preferred member.
                    return False
        return refusals == len(order)

    def _on_stream_failed(self, index: int, link: MemberConnection, failure: RpcFailed) -> None:
        _log.info("watch at %s ended: %s %s", link.url, failure.code, failure.text)
        self._failover.mark_failed(index)
        self._notify(WatchState(WatchStateKind.LOST, link.url, self._next_revision or 0, short_reason(failure)))

    def _listen(self, index: int, link: MemberConnection) -> None:
        """Deliver events until the stream fails with RpcFailed."""
        revision = self._start_revision()
        self._partial_events = ()
        with watch_stream(link, wire.watch_request(*self._span, revision, self._prev)) as self._call:
            if self._stop.is_set():
                self._call.cancel()
            for reply in replies(link, self._call):
                self._handle_reply(index, link, reply)

    def _start_revision(self) -> int:
        """Return the revision to start from, which is the next one unless another was requested or delivered."""
        while self._next_revision is None:
            try:
                self._next_revision = self._current_revision() + 1
            except NasError as error:
                self._notify(WatchState(WatchStateKind.LOST, endpoint="", revision=0, error=str(error)))
                if self._stop.wait(_MAX_BACKOFF):
                    raise Cancelled from error
        return self._next_revision

    def _handle_reply(self, index: int, link: MemberConnection, reply: Any) -> None:
        if reply.compact_revision or (reply.created and self._was_restored(link, reply.header.revision)):
            self._on_compacted(link)
            raise RpcFailed(link.url, "ABORTED", "compacted")
        self._highest_revision = max(self._highest_revision, reply.header.revision)
        if reply.created:
            self._was_connected = True
            self._failover.mark_working(index)
            self._notify(WatchState(WatchStateKind.CONNECTED, link.url, self._next_revision or 0))
        new = tuple(
            event for event in wire.parse_watch_events(reply) if event.kv.mod_revision >= (self._next_revision or 0)
        )
        events = (*self._partial_events, *new)
        self._partial_events = ()
        if events and wire.is_fragment(reply):
            newest = events[-1].kv.mod_revision
            self._partial_events = tuple(event for event in events if event.kv.mod_revision == newest)
            events = events[: -len(self._partial_events)]
        if events:
            self._next_revision = events[-1].kv.mod_revision + 1
            self._call_safely(self._on_events, events)

    def _was_restored(self, link: MemberConnection, member_revision: int) -> bool:
        """Return whether the store's revision has gone back. etcd would silently wait for the old one to recur."""
        if member_revision >= self._highest_revision:
            return False
        try:
            return self._current_revision() < self._highest_revision  # The member may only be lagging.
        except NasError as error:
            raise RpcFailed(link.url, "UNAVAILABLE", str(error)) from error

    def _on_compacted(self, link: MemberConnection) -> None:
        """Continue at the current revision. The caller lists the keys after the notification, so nothing is missed."""
        self._next_revision = None
        self._highest_revision = 0
        revision = self._start_revision()
        self._notify(WatchState(WatchStateKind.COMPACTED, link.url, revision - 1))

    def _notify(self, state: WatchState) -> None:
        if not self._stop.is_set():
            self._call_safely(self._on_state, state)

    def _call_safely(self, callback: Callable[[Any], None], argument: object) -> None:
        try:
            callback(argument)
        except Exception as error:  # Keep the watch running.
            log_bug(error)


IDLE_TIMEOUT = 1.0  # Seconds without an event after which a history of unknown length counts as complete.


@dataclass(frozen=True)
class KeyHistory:
    """The history of a key."""

    events: tuple[WatchEvent, ...]  # Oldest first; only the newest if there were too many.
    since_revision: int  # The history is complete from this revision: the requested one, or the first after compaction.
    omitted_count: int = 0  # The number of older events that were omitted.


def read_key_history(
    link: MemberConnection,
    span: tuple[bytes, bytes],
    start: int,
    until_revision: int,
    max_events: int,
    timeout_seconds: float,
    job: Job | None = None,
) -> KeyHistory:
    """Read all events since revision `start`, or since a later compaction, and keep the newest `max_events`.

    `until_revision` names an event known to exist, which ends the reading. With 0, as for a deleted key, reading
    ends after `IDLE_TIMEOUT` seconds without events; etcd sends the history within about 0.1 s. Raises RpcFailed, also
    on timeout, or Cancelled.
    """
    may_retry = True
    while not until_revision or start <= until_revision:
        reader = _HistoryReader(until_revision, max_events)
        try:
            reader.run(link, wire.watch_request(*span, start), timeout_seconds, job)
        except RpcFailed as failure:
            if failure.retry_action is RetryAction.NEXT_MEMBER or not may_retry:
                raise
            may_retry = False  # An expired token is reported as "permission denied".
            link.forget_token()
            continue
        if not reader.compact_revision:
            return KeyHistory(tuple(reader.events), start, reader.count - len(reader.events))
        start = reader.compact_revision
    return KeyHistory((), start)


class _HistoryReader:
    """Reads one history stream.

    `compact_revision` is the oldest available revision if the requested one is gone, otherwise 0.
    """

    def __init__(self, until: int, newest: int) -> None:
        self._until = until
        self.events: deque[WatchEvent] = deque(maxlen=newest)
        self.count = self.compact_revision = 0

    def run(self, link: MemberConnection, request: Any, timeout_seconds: float, job: Job | None) -> None:
        watchdog: Watchdog | None = None
        try:
            with watch_stream(link, request, timeout_seconds, job) as call:
                for reply in replies(link, call):
                    if watchdog is not None:
                        watchdog.feed()
                    elif not self._until:
                        watchdog = Watchdog(call.cancel, IDLE_TIMEOUT)
                    self.compact_revision = int(reply.compact_revision)
                    if self.compact_revision or self._collect(wire.parse_watch_events(reply)):
                        return
        except RpcFailed:
            if watchdog is None or not watchdog.timed_out:
                raise
        finally:
            if watchdog is not None:
                watchdog.stop()

    def _collect(self, events: tuple[WatchEvent, ...]) -> bool:
        """Collect events. Return True once the last expected one has arrived."""
        for event in events:
            self.count += 1
            self.events.append(event)
            if self._until and event.kv.mod_revision >= self._until:
                return True
        return False
