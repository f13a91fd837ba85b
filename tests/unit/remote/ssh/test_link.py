"""The life cycle of an SSH link: connecting, connection loss, retries and refusals.

Uses stub transports and explicit times.
"""

import threading
import time
from collections.abc import Callable

import pytest

from nasclustergui.core.errors import HostKeyUnknown, LoginRefused, NodeError, Unreachable
from nasclustergui.core.threads import DaemonPool, Deadline
from nasclustergui.remote.ssh.auth import SecretRefused
from nasclustergui.remote.ssh.link import LinkInfo, LinkMonitor, LinkState, NodeLink, local_address_for


class StubTransport:
    """A transport that the test controls."""

    def __init__(self) -> None:
        self.last_received_at = time.monotonic()
        self.drop_reason = self.disconnect_message = ""
        self.pings = 0
        self.active = True
        self.on_end: Callable[[StubTransport], None] | None = None

    def is_active(self) -> bool:
        return self.active

    def ping(self) -> None:
        self.pings += 1

    def drop(self, because: str = "") -> None:
        self.drop_reason = because
        self.active = False
        if self.on_end:
            self.on_end(self)


class ManualPool(DaemonPool):
    """A pool that queues work until the test calls `run`."""

    def __init__(self) -> None:
        super().__init__("test", 0)
        self.work: list[Callable[[], None]] = []

    def submit(self, work: Callable[[], None]) -> None:
        self.work.append(work)

    def run(self) -> None:
        while self.work:
            self.work.pop(0)()


class LinkHarness:
    """A link whose connection attempts have the given outcomes."""

    def __init__(self, *outcomes: StubTransport | NodeError | Exception) -> None:
        self.outcomes = list(outcomes)
        self.connect_pool = ManualPool()
        self.ping_pool = ManualPool()
        self.changes: list[LinkInfo] = []
        self.link = NodeLink(
            "nas-1",
            self.connect,
            self.connect_pool,
            self.ping_pool,
            lambda _n, info: self.changes.append(info),
        )  # type: ignore[arg-type, return-value]

    def connect(self) -> StubTransport:
        outcome = self.outcomes.pop(0)
        if isinstance(outcome, Exception):
            raise outcome
        return outcome

    def step(self) -> LinkInfo:
        self.connect_pool.run()
        return self.link.info


DOWN = Unreachable("nas-1", "nothing listens")


def test_concurrent_requests_connect_once() -> None:
    harness = LinkHarness(StubTransport())
    harness.link.start()
    harness.link.start()
    harness.link.retry_now()
    assert len(harness.connect_pool.work) == 1
    assert harness.step().state is LinkState.ONLINE
    assert [info.state for info in harness.changes] == [LinkState.ONLINE]


def test_unreachable_node_is_retried_with_backoff() -> None:
    harness = LinkHarness(*[Unreachable("nas-1", str(i)) for i in range(9)])
    harness.link.start()
    delays = []
    for _number in range(8):
        info = harness.step()
        assert info.state is LinkState.CONNECTING
        assert info.retry_at is not None
        delays.append(info.retry_at - time.time())
        harness.link.tick(time.monotonic() + delays[-1] - 0.1)
        assert not harness.connect_pool.work
        harness.link.tick(time.monotonic() + delays[-1] + 0.1)
        assert len(harness.connect_pool.work) == 1
    assert delays == sorted(delays[:5]) + delays[5:]
    assert 0.7 < delays[0] < 1.3
    assert all(24 < delay < 37 for delay in delays[5:])


def test_callers_fail_immediately_during_backoff() -> None:
    harness = LinkHarness(DOWN, StubTransport())
    harness.link.start()
    harness.step()
    with Deadline(None) as watch, pytest.raises(Unreachable, match="nothing listens"):
        harness.link.wait_for_transport(watch)
    harness.link.tick(time.monotonic() + 60)  # callers don't wait for a background retry either
    with Deadline(None) as watch, pytest.raises(Unreachable):
        harness.link.wait_for_transport(watch)
    harness.step()
    with Deadline(None) as watch:
        assert harness.link.wait_for_transport(watch) is not None


def test_retry_now_makes_callers_wait_for_new_attempt() -> None:
    harness = LinkHarness(DOWN, StubTransport())
    harness.link.start()
    harness.step()
    harness.link.retry_now()
    threading.Timer(0.05, harness.connect_pool.run).start()
    with Deadline(10) as watch:
        assert harness.link.wait_for_transport(watch) is not None


def test_stable_connection_reconnects_immediately() -> None:
    first = StubTransport()
    harness = LinkHarness(first, StubTransport())
    harness.link.start()
    harness.step()
    harness.link._online_at -= 60
    first.drop("no sign of life")
    assert harness.link.info.state is LinkState.LOST
    assert str(harness.link.info.error) == "nas-1: no sign of life"
    assert harness.step().state is LinkState.ONLINE
    assert [info.state for info in harness.changes] == [LinkState.ONLINE, LinkState.LOST, LinkState.ONLINE]


def test_immediate_disconnect_is_retried_with_delay() -> None:
    first = StubTransport()
    harness = LinkHarness(first)
    harness.link.start()
    harness.step()
    first.drop()
    assert not harness.connect_pool.work
    assert harness.link.info.retry_at is not None


def test_wrong_password_is_not_retried_automatically() -> None:
    harness = LinkHarness(SecretRefused("nas-1", "wrong password"), StubTransport())
    harness.link.start()
    info = harness.step()
    assert (info.state, info.retry_at) == (LinkState.LOGIN_REFUSED, None)
    harness.link.tick(time.monotonic() + 86400)
    harness.link.retry_unless_refused()
    assert not harness.connect_pool.work
    harness.link.retry_now()
    assert harness.step().state is LinkState.ONLINE


@pytest.mark.parametrize(
    ("error", "low", "high"),
    [
        (LoginRefused("nas-1", "no key"), 200, 400),
        (HostKeyUnknown("nas-1", "h", "t", "f", "k"), 30, 90),
    ],
)
def test_other_refusals_are_retried_rarely(error: NodeError, low: float, high: float) -> None:
    harness = LinkHarness(error)
    harness.link.start()
    info = harness.step()
    assert info.state is LinkState.LOGIN_REFUSED
    assert info.retry_at is not None
    assert low < info.retry_at - time.time() < high


def test_bug_while_connecting_leaves_link_usable() -> None:
    harness = LinkHarness(RuntimeError("oops"), StubTransport())
    harness.link.start()
    assert "oops" in str(harness.step().error)
    harness.link.retry_now()
    assert harness.step().state is LinkState.ONLINE


def test_idle_peer_is_pinged_then_dropped() -> None:
    transport = StubTransport()
    harness = LinkHarness(transport, StubTransport())
    harness.link.start()
    harness.step()
    harness.link.tick(transport.last_received_at + 2)
    assert not harness.ping_pool.work
    harness.link.tick(transport.last_received_at + 5)
    harness.ping_pool.run()
    assert transport.pings == 1
    assert harness.link.keepalive_pending
    harness.link.tick(time.monotonic() + 8)
    assert transport.active
    harness.link.tick(time.monotonic() + 10)
    assert not transport.active
    assert harness.link.info.state is LinkState.LOST


def test_peer_that_answers_ping_is_kept() -> None:
    transport = StubTransport()
    harness = LinkHarness(transport)
    harness.link.start()
    harness.step()
    harness.link.tick(transport.last_received_at + 5)
    harness.ping_pool.run()
    transport.last_received_at = time.monotonic()
    harness.link.tick(transport.last_received_at + 3)
    assert transport.active
    assert not harness.link.keepalive_pending


def test_probe_uses_short_timeout() -> None:
    transport = StubTransport()
    harness = LinkHarness(transport, StubTransport())
    harness.link.start()
    harness.step()
    harness.link.probe(3)
    harness.link.tick(time.monotonic() + 3.5)
    assert not transport.active


def test_reconnects_immediately_when_network_returns() -> None:
    harness = LinkHarness(DOWN, StubTransport())
    harness.link.start()
    harness.step()
    harness.link.retry_unless_refused()
    assert harness.step().state is LinkState.ONLINE


def test_closed_link_never_reconnects() -> None:
    transport = StubTransport()
    harness = LinkHarness(transport)
    harness.link.start()
    harness.step()
    harness.link.close()
    assert not transport.active
    harness.link.retry_now()
    harness.link.tick(time.monotonic() + 1000)
    assert not harness.connect_pool.work


def test_closed_while_connecting() -> None:
    transport = StubTransport()
    harness = LinkHarness(transport)
    harness.link.start()
    harness.link.close()
    harness.step()
    assert not transport.active
    assert harness.changes == []


class TestKeepAlive:
    """The keep-alive loop, driven with explicit times."""

    def online(self) -> tuple[LinkHarness, StubTransport, LinkMonitor, float, float]:
        transport = StubTransport()
        harness = LinkHarness(transport, StubTransport())
        harness.link.start()
        harness.step()
        keeper = LinkMonitor([harness.link])
        mono = time.monotonic()
        wall = time.time()
        keeper.tick(mono, wall, "10.0.0.5")
        return harness, transport, keeper, mono, wall

    def test_normal_tick_does_nothing(self) -> None:
        harness, _transport, keeper, mono, wall = self.online()
        keeper.tick(mono + 1, wall + 1, "10.0.0.5")
        assert not harness.ping_pool.work

    @pytest.mark.parametrize(
        ("mono_gone", "wall_gone", "here"),
        [(1, 3600, "10.0.0.5"), (3600, 3600, "10.0.0.5"), (1, 1, "192.168.1.7")],
        ids=["slept, clock stood still", "slept, clock went on", "another network"],
    )
    def test_connections_are_probed_after_suspend_or_network_change(
        self, mono_gone: float, wall_gone: float, here: str
    ) -> None:
        harness, transport, keeper, mono, wall = self.online()
        keeper.tick(mono + mono_gone, wall + wall_gone, here)
        harness.ping_pool.run()
        assert transport.pings == 1
        assert transport.active

    def test_network_return_skips_backoff(self) -> None:
        harness = LinkHarness(DOWN, StubTransport())
        harness.link.start()
        harness.step()
        keeper = LinkMonitor([harness.link])
        mono = time.monotonic()
        wall = time.time()
        keeper.tick(mono, wall, "")
        assert not harness.connect_pool.work
        keeper.tick(mono + 0.1, wall + 0.1, "10.0.0.5")
        assert harness.step().state is LinkState.ONLINE

    def test_own_address(self) -> None:
        assert local_address_for(None) is None
        assert local_address_for(("127.0.0.1", 22)) == "127.0.0.1"
