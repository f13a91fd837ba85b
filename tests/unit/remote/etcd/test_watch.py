"""Tests of watches over failing streams, and of the lease keeper, without a server."""

import queue
import threading
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from nasclustergui.core import bugs
from nasclustergui.core.errors import Cancelled, StoreError
from nasclustergui.remote.etcd.errors import RpcFailed
from nasclustergui.remote.etcd.leases import LeaseKeeper
from nasclustergui.remote.etcd.rpc import etcd_protos
from nasclustergui.remote.etcd.session import Failover
from nasclustergui.remote.etcd.watch import KeyWatch
from nasclustergui.remote.keyvalue.types import EventKind, WatchEvent, WatchState, WatchStateKind

TIMEOUT = 10.0


class FakeRpcError(Exception):
    """Replaces gRPC's error type."""


def created() -> Any:
    return etcd_protos().WatchResponse(created=True)


def changed(*revisions: int) -> Any:
    """Return a reply with one event per revision."""
    reply = etcd_protos().WatchResponse()
    for revision in revisions:
        event = reply.events.add()
        event.kv.key = b"/w/%d" % revision
        event.kv.mod_revision = revision
    return reply


class FakeStream:
    """A watch stream that yields its replies and then fails or, if `stays`, waits until it is cancelled."""

    def __init__(self, replies: list[Any], stays: bool) -> None:
        self._replies = replies
        self._stays = stays
        self._cancelled = threading.Event()

    def __iter__(self) -> Iterator[Any]:
        yield from self._replies
        if self._stays:
            self._cancelled.wait(TIMEOUT)
        raise FakeRpcError

    def cancel(self) -> None:
        self._cancelled.set()


class FakeLink:
    """A link that serves prepared streams and records the start revision of each."""

    def __init__(self, url: str, *streams: FakeStream) -> None:
        self.url = url
        self._streams = list(streams)
        self.asked = []
        self.logins = 0

    def stream(self, _method: str, requests: Iterator[Any], _seconds: float | None) -> FakeStream:
        self.asked.append(next(requests).create_request.start_revision)
        if not self._streams:
            raise RpcFailed(self.url, "UNAVAILABLE", "failed to connect: Connection refused")
        return self._streams.pop(0)

    def translate_error(self, error: Exception) -> RpcFailed:
        assert isinstance(error, FakeRpcError)
        return RpcFailed(self.url, "UNAVAILABLE", "Socket closed")

    def forget_token(self) -> None:
        self.logins += 1


class WatchRecorder:
    """Records the events and states of a watch."""

    def __init__(self) -> None:
        self.events: queue.Queue[WatchEvent] = queue.Queue()
        self.states: queue.Queue[WatchState] = queue.Queue()

    def on_events(self, events: tuple[WatchEvent, ...]) -> None:
        for event in events:
            self.events.put(event)

    def revisions(self, count: int) -> list[int]:
        return [self.events.get(timeout=TIMEOUT).kv.mod_revision for _each in range(count)]

    def until(self, kind: WatchStateKind) -> WatchState:
        while (state := self.states.get(timeout=TIMEOUT)).kind is not kind:
            pass
        return state


@pytest.fixture
def watch() -> Iterator[Callable[..., tuple[KeyWatch, WatchRecorder]]]:
    running: list[KeyWatch] = []

    def make(
        *links: FakeLink, start: int | None = 5, now: Callable[[], int] = lambda: 100
    ) -> tuple[KeyWatch, WatchRecorder]:
        recorder = WatchRecorder()
        failover: Any = Failover(links)
        running.append(
            KeyWatch(
                failover=failover,
                span=(b"/w/", b"/w0"),
                current_revision=now,
                on_events=recorder.on_events,
                on_state=recorder.states.put,
                start_revision=start,
            )
        )
        return running[-1], recorder

    yield make
    for each in running:
        each.stop()
        each._thread.join(TIMEOUT)
        assert not each._thread.is_alive()


def test_broken_stream_resumes_on_another_member_after_the_last_event(watch: Any) -> None:
    first = FakeLink("a", FakeStream([created(), changed(5, 6, 6)], stays=False))
    second = FakeLink("b", FakeStream([created(), changed(7)], stays=True))
    _watch, recorder = watch(first, second)
    assert recorder.revisions(4) == [5, 6, 6, 7]
    assert (first.asked[0], second.asked) == (5, [7])
    assert [recorder.states.get(timeout=TIMEOUT).kind for _each in range(3)] == ["connected", "lost", "connected"]


def test_events_are_not_delivered_twice(watch: Any) -> None:
    link = FakeLink("a", FakeStream([created(), changed(5, 6)], False), FakeStream([created(), changed(6, 7)], True))
    _watch, recorder = watch(link)
    assert recorder.revisions(3) == [5, 6, 7]


def test_watch_starts_at_the_current_revision_by_default(watch: Any) -> None:
    link = FakeLink("a", FakeStream([created()], True))
    _watch, recorder = watch(link, start=None)
    assert recorder.until(WatchStateKind.CONNECTED).revision == 101
    assert link.asked == [101]


def test_compaction_is_reported_and_watch_resumes_at_current_revision(watch: Any) -> None:
    link = FakeLink(
        "a",
        FakeStream([etcd_protos().WatchResponse(compact_revision=50)], False),
        FakeStream([created(), changed(101)], True),
    )
    _watch, recorder = watch(link)
    assert recorder.until(WatchStateKind.COMPACTED).revision == 100
    assert recorder.revisions(1) == [101]
    assert link.asked == [5, 101]


def test_denied_watch_logs_in_again(watch: Any) -> None:
    refused = etcd_protos().WatchResponse(created=True, canceled=True, cancel_reason="etcdserver: permission denied")
    link = FakeLink("a", FakeStream([refused], False), FakeStream([created(), changed(5)], True))
    _watch, recorder = watch(link)
    assert recorder.revisions(1) == [5]
    assert link.logins == 1


def test_watch_retries_until_the_current_revision_is_known(watch: Any) -> None:
    answers: list[Any] = [StoreError("no leader"), 100]

    def now() -> int:
        answer = answers.pop(0)
        if isinstance(answer, StoreError):
            raise answer
        return int(answer)

    _watch, recorder = watch(FakeLink("a", FakeStream([created()], True)), start=None, now=now)
    assert recorder.until(WatchStateKind.LOST).error == "no leader"
    assert recorder.until(WatchStateKind.CONNECTED).revision == 101


def test_a_failing_callback_does_not_end_the_watch(watch: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    got: queue.Queue[int] = queue.Queue()
    kept: list[BaseException] = []
    monkeypatch.setattr(bugs, "_loggers", [kept.append])

    def on_events(events: tuple[WatchEvent, ...]) -> None:
        got.put(events[0].kv.mod_revision)
        if len(events) == 1 and events[0].kv.mod_revision == 5:
            raise ValueError("a bug")

    link: Any = FakeLink("a", FakeStream([created(), changed(5), changed(6)], True))
    running = KeyWatch(
        failover=Failover([link]),
        span=(b"/w/", b"/w0"),
        current_revision=lambda: 1,
        on_events=on_events,
        on_state=lambda _state: None,
        start_revision=5,
    )
    assert [got.get(timeout=TIMEOUT), got.get(timeout=TIMEOUT)] == [5, 6]
    running.stop()
    running._thread.join(TIMEOUT)
    assert not running._thread.is_alive()
    assert [str(error) for error in kept] == ["a bug"]


def test_deletions_are_delivered(watch: Any) -> None:
    reply = changed(5)
    reply.events[0].type = 1
    _watch, recorder = watch(FakeLink("a", FakeStream([created(), reply], True)))
    assert recorder.events.get(timeout=TIMEOUT).kind is EventKind.DELETE


class FakeLeases:
    """Replies to renewals from a list."""

    def __init__(self, *answers: int | Exception) -> None:
        self._answers = list(answers)
        self.renewed = threading.Event()
        self.revoked = threading.Event()

    def keep_alive(self, lease: int, *, timeout_seconds: float) -> int:
        answer = self._answers.pop(0) if len(self._answers) > 1 else self._answers[0]
        if isinstance(answer, Exception):
            raise answer
        self.renewed.set()
        return answer

    def revoke(self, lease: int, *, timeout_seconds: float) -> None:
        self.revoked.set()
        raise StoreError("too late")


def test_a_lease_is_renewed_and_revoked_at_the_end() -> None:
    leases = FakeLeases(1)
    keeper = LeaseKeeper(leases, 7, ttl=0.03)  # type: ignore[arg-type]
    assert leases.renewed.wait(TIMEOUT)
    keeper.close()
    assert leases.revoked.is_set()
    assert not keeper.lost


@pytest.mark.parametrize("answers", [(1, 0), (StoreError("no leader"),)])
def test_lost_lease_is_detected(answers: tuple[Any, ...]) -> None:
    keeper = LeaseKeeper(FakeLeases(*answers), 7, ttl=0.03)  # type: ignore[arg-type]
    keeper._thread.join(TIMEOUT)
    assert keeper.lost


def test_closed_client_does_not_mark_the_lease_as_lost() -> None:
    keeper = LeaseKeeper(FakeLeases(Cancelled()), 7, ttl=0.03)  # type: ignore[arg-type]
    keeper._thread.join(TIMEOUT)
    assert not keeper.lost
