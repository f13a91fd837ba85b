"""Maintains the SSH connection to each node: connects in the background, detects failures and retries with backoff."""

import random
import socket
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING

from nasclustergui.core.bugs import log_bug
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, LoginRefused, NodeError, Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.core.threads import DaemonPool, Deadline, WakeupEvent

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.transport import SshTransport

KEEPALIVE_INTERVAL = 4.0  # Seconds without a packet before a keepalive is sent.
KEEPALIVE_TIMEOUT = 9.0  # Seconds to wait for the keepalive's reply.
MAX_RETRY_DELAY = 30.0
STABLE_SECONDS = 10.0  # A connection that lasted this long does not count as a failed attempt.
REFUSED_RETRY_DELAY = 300.0  # After rejected keys; long enough not to trigger fail2ban.
HOST_KEY_RETRY_DELAY = 60.0
TICK_INTERVAL = 1.0
SUSPEND_THRESHOLD = 5.0  # A clock jump or a tick this late means that the workstation was suspended.
RESUME_TIMEOUT = 3.0  # Seconds for a connection to respond after a resume.


class LinkState(StrEnum):
    """The state of the connection to a node."""

    ONLINE = "online"
    CONNECTING = "connecting"  # Never connected in this session.
    LOST = "lost"  # Was online before.
    LOGIN_REFUSED = "refused"  # Reachable, but the login or the host key check fails.


@dataclass(frozen=True)
class LinkInfo:
    """A snapshot of a connection's state.

    Attributes:
        error: Why there is no connection. None while connected and during the first attempt.
        since: The Unix time when `state` last changed.
        retry_at: The Unix time of the next attempt, or None if only `retry_now` starts one.
    """

    state: LinkState
    error: NodeError | None = None
    since: float = 0.0
    retry_at: float | None = None


LinkListener = Callable[[str, LinkInfo], None]


class NodeLink:
    """Maintains one connection to one node. Thread-safe.

    Args:
        connect: Opens a connection and may block. Raises NodeError.
        connect_pool: The threads that run `connect`.
        keepalive_pool: The threads that send keepalives, which may block on a stalled connection.
        on_change: Called from any thread, without a lock held, when `info` changes.
    """

    def __init__(
        self,
        node: str,
        connect: Callable[[], SshTransport],
        connect_pool: DaemonPool,
        keepalive_pool: DaemonPool,
        on_change: LinkListener,
    ) -> None:
        self._node = node
        self._connect = connect
        self._connect_pool = connect_pool
        self._keepalive_pool = keepalive_pool
        self._on_change = on_change
        self._lock = threading.Lock()
        self._waiters: set[WakeupEvent] = set()
        self._transport: SshTransport | None = None
        self.info = LinkInfo(LinkState.CONNECTING, since=time.time())
        self._connecting = self._callers_wait = self._closed = self._was_online = False
        self._failures = 0
        self._online_at = self._retry_at = self._pinged_at = self._reply_deadline = 0.0

    @property
    def keepalive_pending(self) -> bool:
        """Whether a keepalive is still unanswered."""
        transport = self._transport
        return transport is not None and self._pinged_at > transport.last_received_at

    def current_transport(self) -> SshTransport | None:
        transport = self._transport
        return transport if transport is not None and transport.is_active() else None

    def start(self) -> None:
        """Start connecting, unless there is a connection, a running attempt or an earlier failure."""
        with self._lock:
            if self._transport is None and self.info.error is None:
                self._start_attempt(callers_wait=True)

    def retry_now(self) -> None:
        """Connect immediately, regardless of earlier failures. `wait_for_transport` waits for the outcome."""
        with self._lock:
            self._failures = 0
            if self._transport is None:
                self._start_attempt(callers_wait=True)

    def stop_waiting(self, error: NodeError) -> None:
        """Stop waiting for the first connection and report `error`. A connection that succeeds later is still used."""
        with self._lock:
            if self._closed or self._transport is not None or self.info.error is not None:
                return
            self._callers_wait = False
            self.info = LinkInfo(LinkState.CONNECTING, error, self.info.since)
        self._notify()

    def retry_unless_refused(self) -> None:
        """Retry ahead of schedule because the network may be back. Refused logins are not retried."""
        with self._lock:
            if self._transport is None and self._retry_at and self.info.state is not LinkState.LOGIN_REFUSED:
                self._failures = 0
                self._start_attempt(callers_wait=False)

    def wait_for_transport(self, deadline: Deadline) -> SshTransport:
        """Return the connection, waiting for a first or explicitly requested attempt.

        Raises the last connection error, Cancelled or DeadlineExceeded.
        """
        self.start()
        with self._lock:
            self._waiters.add(deadline.wakeup)
        try:
            deadline.wait_until(
                lambda: (
                    self._closed
                    or self.current_transport() is not None
                    or not (self._connecting and self._callers_wait)
                )
            )
        finally:
            with self._lock:
                self._waiters.discard(deadline.wakeup)
        transport = self.current_transport()
        error = self.info.error
        if transport is not None:
            return transport
        if error is not None:
            raise error.with_traceback(None)
        raise Unreachable(self._node, _("the connection was lost"))

    def tick(self, now: float) -> None:
        """Retry when it is due and detect an unresponsive peer. Called once a second with the monotonic time."""
        transport = self._transport
        if transport is None:
            with self._lock:
                if self._retry_at and now >= self._retry_at:
                    self._start_attempt(callers_wait=False)
        elif self._pinged_at > transport.last_received_at:
            if now >= self._reply_deadline:
                transport.drop(_("the node is not responding"))
        elif now - transport.last_received_at >= KEEPALIVE_INTERVAL:
            self.probe(KEEPALIVE_TIMEOUT)

    def probe(self, timeout: float) -> None:
        """Send a keepalive now. The connection counts as lost without a reply within `timeout` seconds."""
        transport = self._transport
        now = time.monotonic()
        if transport is None:
            return
        waiting = self._pinged_at > transport.last_received_at
        self._reply_deadline = min(self._reply_deadline, now + timeout) if waiting else now + timeout
        if not waiting:
            self._pinged_at = now
            self._keepalive_pool.submit(transport.ping)

    def close(self) -> None:
        with self._lock:
            self._closed = True
            self._retry_at = 0.0
            transport = self._transport
        if transport is not None:
            transport.drop()
        self._wake_waiters()

    def _start_attempt(self, callers_wait: bool) -> None:
        """Start a connection attempt unless one is running. The lock must be held.

        With `callers_wait`, `wait_for_transport` waits for its outcome instead of raising the previous error at once.
        """
        self._retry_at = 0.0
        self._callers_wait = self._callers_wait or callers_wait
        if not self._connecting and not self._closed:
            self._connecting = True
            self._connect_pool.submit(self._attempt)

    def _attempt(self) -> None:
        try:
            transport = self._connect()
        except NodeError as error:
            self._on_failed(error)
        except Exception as error:  # A bug or a bad file must not disable the link.
            log_bug(error)
            message = _("the connection failed ({reason})").format(reason=error)
            self._on_failed(Unreachable(self._node, message, hint=_("This is a bug."), details=repr(error)))
        else:
            self._on_connected(transport)

    def _on_connected(self, transport: SshTransport) -> None:
        with self._lock:
            self._connecting = self._callers_wait = False
            self._pinged_at = 0.0
            if self._closed:
                transport.drop()
                return
            self._transport = transport
            self._was_online = True
            self._online_at = time.monotonic()
            self.info = LinkInfo(LinkState.ONLINE, since=time.time())
        transport.on_end = self._on_closed
        if not transport.is_active():  # It closed before the callback was set.
            self._on_closed(transport)
        self._notify()

    def _on_failed(self, error: NodeError) -> None:
        with self._lock:
            self._connecting = self._callers_wait = False
            self._failures += 1
            delay = self._retry_delay(error)
            self._schedule(error, delay)
        self._notify()

    def _on_closed(self, transport: SshTransport) -> None:
        """Handle the end of a connection. Called from its thread."""
        error = Unreachable(
            self._node, transport.drop_reason or transport.disconnect_message or _("the connection was lost")
        )
        with self._lock:
            if self._transport is not transport:
                return
            self._transport = None
            stable = time.monotonic() - self._online_at >= STABLE_SECONDS
            self._failures = 0 if stable else self._failures + 1
            if stable:
                self._schedule(error, delay=None)
                self._start_attempt(callers_wait=True)
            else:
                self._schedule(error, self._retry_delay(error))
        self._notify()

    def _schedule(self, error: NodeError, delay: float | None) -> None:
        """Record the error and schedule the next attempt. The lock must be held."""
        refused = isinstance(error, LoginRefused | HostKeyUnknown | HostKeyChanged)
        state = LinkState.LOST if self._was_online else LinkState.CONNECTING
        state = LinkState.LOGIN_REFUSED if refused else state
        since = self.info.since if self.info.state is state else time.time()
        self._retry_at = 0.0 if delay is None else time.monotonic() + delay
        self.info = LinkInfo(state, error, since, None if delay is None else time.time() + delay)

    def _retry_delay(self, error: NodeError) -> float | None:
        """Return the seconds until the next attempt, or None if the user has to intervene."""
        if isinstance(error, LoginRefused):
            from nasclustergui.remote.ssh.auth import SecretRefused

            if isinstance(error, SecretRefused):
                return None
            return MAX_RETRY_DELAY if self._was_online else REFUSED_RETRY_DELAY
        if isinstance(error, HostKeyUnknown | HostKeyChanged):
            return HOST_KEY_RETRY_DELAY
        return min(MAX_RETRY_DELAY, 2.0 ** min(self._failures - 1, 5)) * random.uniform(0.8, 1.2)

    def _notify(self) -> None:
        self._wake_waiters()
        if not self._closed:
            self._on_change(self._node, self.info)

    def _wake_waiters(self) -> None:
        with self._lock:
            waiters = tuple(self._waiters)
        for waiter in waiters:
            waiter.set()


class LinkMonitor:
    """Drives retries and keepalives for all links, and detects resumes and network changes.

    Starts with the first connection.
    """

    def __init__(self, links: Sequence[NodeLink]) -> None:
        self._links = links
        self._stop = threading.Event()
        self._lock = threading.Lock()
        self._thread: threading.Thread | None = None
        self._peer: tuple[str, int] | None = None
        self._last_monotonic = time.monotonic()
        self._last_wall = time.time()
        self._local_address: str | None = None

    def start(self) -> None:
        with self._lock:
            if self._thread is None and not self._stop.is_set():
                self._thread = threading.Thread(target=self._run, name="ssh-monitor", daemon=True)
                self._thread.start()

    def stop(self) -> None:
        self._stop.set()

    def watch_route_to(self, address: tuple[str, int]) -> None:
        """Remember a peer address. A change in the route to it indicates a network change."""
        if self._peer is None and address[1]:
            self._peer = address

    def _run(self) -> None:
        self._last_monotonic = time.monotonic()
        self._last_wall = time.time()
        while not self._stop.wait(TICK_INTERVAL):
            self.tick(time.monotonic(), time.time(), local_address_for(self._peer))

    def tick(self, mono: float, wall: float, local_address: str | None) -> None:
        """Run one tick at the given clock times. `local_address` is "" when offline and None while unknown."""
        elapsed_monotonic = mono - self._last_monotonic
        elapsed_wall = wall - self._last_wall
        # The monotonic clock stops during suspend on Linux, but not on other systems.
        resumed = elapsed_monotonic > SUSPEND_THRESHOLD or elapsed_wall - elapsed_monotonic > SUSPEND_THRESHOLD
        network_changed = (
            bool(local_address) and self._local_address is not None and local_address != self._local_address
        )
        self._last_monotonic = mono
        self._last_wall = wall
        self._local_address = local_address
        for link in self._links:
            if not (resumed or network_changed):
                link.tick(mono)
            elif link.current_transport() is not None:
                link.probe(RESUME_TIMEOUT)
            else:
                link.retry_unless_refused()


def local_address_for(peer: tuple[str, int] | None) -> str | None:
    """Return the local address used to reach the peer, "" if there is no route, or None without a peer.

    Sends nothing.
    """
    if peer is None:
        return None
    family = socket.AF_INET6 if ":" in peer[0] else socket.AF_INET
    with socket.socket(family, socket.SOCK_DGRAM) as probe:
        try:
            probe.connect(peer[:2])
            return str(probe.getsockname()[0])
        except OSError:
            return ""
