"""Tests of replaying a key's history from a watch, and of watches with previous values, without a server."""

import threading
from collections.abc import Iterator
from typing import Any

import pytest

from nasclustergui.core.errors import Cancelled
from nasclustergui.core.job import Job
from nasclustergui.remote.etcd import messages as etcd_messages
from nasclustergui.remote.etcd import watch as etcd_watch
from nasclustergui.remote.etcd.errors import RpcFailed
from nasclustergui.remote.etcd.rpc import etcd_protos
from nasclustergui.remote.etcd.watch import KeyHistory, read_key_history

SPAN = (b"/k", b"")


class FakeRpcError(Exception):
    """Replaces gRPC's error type."""


class FakeStream:
    """Yields its replies, then stays open until it is cancelled."""

    def __init__(self, *replies: Any, ends: bool = False) -> None:
        self._replies = replies
        self._ends = ends
        self.cancelled = threading.Event()

    def __iter__(self) -> Iterator[Any]:
        yield from self._replies
        if not self._ends:
            self.cancelled.wait(10)
        raise FakeRpcError

    def cancel(self) -> None:
        self.cancelled.set()


class FakeLink:
    """A link to a member that serves prepared streams."""

    url = "https://10.0.0.1:2379"

    def __init__(self, *streams: FakeStream) -> None:
        self._streams, self.asked, self.logins = list(streams), [], 0  # type: ignore[var-annotated]

    def stream(self, _method: str, requests: Iterator[Any], _seconds: float) -> FakeStream:
        self.asked.append(next(requests).create_request.start_revision)
        return self._streams.pop(0)

    def translate_error(self, error: Exception) -> RpcFailed:
        assert isinstance(error, FakeRpcError)
        return RpcFailed(self.url, "UNAVAILABLE", "Socket closed")

    def forget_token(self) -> None:
        self.logins += 1


def created() -> Any:
    return etcd_protos().WatchResponse(created=True)


def changed(*revisions: int) -> Any:
    reply = etcd_protos().WatchResponse()
    for revision in revisions:
        event = reply.events.add()
        event.kv.key = b"/k"
        event.kv.mod_revision = revision
    return reply


def read(link: Any, until: int = 0, newest: int = 100, job: Job | None = None) -> KeyHistory:
    return read_key_history(link, SPAN, start=1, until_revision=until, max_events=newest, timeout_seconds=5.0, job=job)


def revisions(found: KeyHistory) -> list[int]:
    return [event.kv.mod_revision for event in found.events]


def test_replay_stops_at_the_given_revision() -> None:
    found = read(FakeLink(FakeStream(created(), changed(3, 5), changed(8, 9))), until=8)
    assert (revisions(found), found.since_revision, found.omitted_count) == ([3, 5, 8], 1, 0)


def test_replay_without_an_end_revision_stops_when_idle(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(etcd_watch, "IDLE_TIMEOUT", 0.05)
    assert revisions(read(FakeLink(FakeStream(created(), changed(3, 5))))) == [3, 5]
    assert revisions(read(FakeLink(FakeStream(created())))) == []


def test_only_the_newest_events_are_kept() -> None:
    found = read(FakeLink(FakeStream(created(), changed(*range(1, 51)))), until=50, newest=10)
    assert (revisions(found), found.omitted_count) == (list(range(41, 51)), 40)


def test_replay_restarts_at_the_compaction_revision() -> None:
    link = FakeLink(FakeStream(etcd_protos().WatchResponse(compact_revision=7)), FakeStream(created(), changed(8)))
    found = read(link, until=8)
    assert (revisions(found), found.since_revision, link.asked) == ([8], 7, [1, 7])
    beyond = read(FakeLink(FakeStream(etcd_protos().WatchResponse(compact_revision=7))), until=5)
    assert (beyond.events, beyond.since_revision) == ((), 7)


def test_expired_token_is_renewed_once() -> None:
    def refused() -> FakeStream:
        return FakeStream(etcd_protos().WatchResponse(created=True, canceled=True, cancel_reason="permission denied"))

    link = FakeLink(refused(), FakeStream(created(), changed(3)))
    assert revisions(read(link, until=3)) == [3]
    assert link.logins == 1
    with pytest.raises(RpcFailed):
        read(FakeLink(refused(), refused()), until=3)


def test_broken_stream_and_cancel_raise() -> None:
    with pytest.raises(RpcFailed):
        read(FakeLink(FakeStream(created(), ends=True)), until=3)
    job = Job("t")
    threading.Timer(0.05, job.cancel).start()
    with pytest.raises(Cancelled):
        read(FakeLink(FakeStream(created())), until=3, job=job)


def test_watch_requests_and_delivers_previous_values() -> None:
    assert etcd_messages.watch_request(b"/k", b"", 5, True).create_request.prev_kv
    assert not etcd_messages.watch_request(b"/k", b"", 5).create_request.prev_kv
    reply = changed(5, 6)
    reply.events[0].prev_kv.key = b"/k"
    reply.events[0].prev_kv.value = b"old"
    first, second = etcd_messages.parse_watch_events(reply)
    assert first.prev is not None
    assert (first.prev.value, second.prev) == (b"old", None)
