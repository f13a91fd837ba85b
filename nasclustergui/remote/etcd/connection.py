"""An authenticated gRPC connection to one etcd member."""

import threading
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from typing import Any

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import Cancelled
from nasclustergui.core.job import Job
from nasclustergui.core.threads import wake_on_cancel
from nasclustergui.remote.etcd.endpoint import Endpoint
from nasclustergui.remote.etcd.errors import RetryAction, RpcFailed
from nasclustergui.remote.etcd.rpc import create_unary_stub, etcd_protos, extra_unary_methods, grpc_module
from nasclustergui.remote.etcd.tls import TlsFiles

_MESSAGE_LIMIT = 64 << 20  # In bytes. gRPC's default of 4 MiB is too small for a page of large values.
_CHANNEL_OPTIONS = (
    # An unplugged or frozen member does not answer pings, so an open watch fails within 9 s. etcd rejects pings more
    # frequent than every 5 s, and any ping while no call is open (GOAWAY too_many_pings).
    ("grpc.keepalive_time_ms", 6000),
    ("grpc.keepalive_timeout_ms", 2000),  # Sets TCP_USER_TIMEOUT, which detects an unplugged member.
    ("grpc.http2.ping_timeout_ms", 3000),  # Detects a frozen member, whose kernel still sends ACKs.
    ("grpc.keepalive_permit_without_calls", 0),
    ("grpc.http2.max_pings_without_data", 0),
    ("grpc.initial_reconnect_backoff_ms", 300),
    ("grpc.min_reconnect_backoff_ms", 2000),  # Also the timeout of one connection attempt.
    ("grpc.max_reconnect_backoff_ms", 3000),
    ("grpc.max_receive_message_length", _MESSAGE_LIMIT),
    ("grpc.max_send_message_length", _MESSAGE_LIMIT),
    ("grpc.enable_retries", 0),  # Failover is handled here, not in gRPC.
    ("grpc.enable_http_proxy", 0),  # The workstation's web proxy cannot reach the cluster.
)
LOGIN_TIMEOUT = 3.0  # The server's password hashing is deliberately slow.
# Makes a member without a leader fail immediately and close its watches, instead of waiting.
_NEEDS_LEADER = (("hasleader", "true"),)


class MemberConnection:
    """A lazily opened channel to `endpoint`. Thread-safe."""

    def __init__(self, endpoint: Endpoint, tls: TlsFiles, user: str, password: Secret | None) -> None:
        self.endpoint = endpoint
        self.tls = tls
        self._user = user
        self._password = password
        self._lock = threading.Lock()
        self._login_lock = threading.Lock()
        self._channel: Any = None
        self._replaced_channels: list[Any] = []
        self._stubs: dict[str, Any] = {}
        self._token: str | None = None
        self._closed = False

    @property
    def url(self) -> str:
        return self.endpoint.url

    def unary(
        self,
        method: str,
        request: Any,
        timeout_seconds: float,
        *,
        require_leader: bool = True,
        login: bool = True,
        job: Job | None = None,
    ) -> Any:
        """Call a method such as "KV.Range" and wait for the reply. Raises RpcFailed or Cancelled."""
        token = self._metadata(timeout_seconds, job) if login else ()
        return self.wait_for_reply(
            self.start_call(method, request, timeout_seconds, token + (_NEEDS_LEADER if require_leader else ())), job
        )

    @property
    def token(self) -> tuple[tuple[str, str], ...]:
        """The current auth token as gRPC metadata; empty before the first login."""
        token = self._token
        return (("token", token),) if token else ()

    @property
    def can_log_in(self) -> bool:
        """Whether a user and password are set. A client certificate needs no login."""
        return bool(self._user) and self._password is not None

    def start_call(
        self, method: str, request: Any, timeout_seconds: float, metadata: tuple[tuple[str, str], ...] = ()
    ) -> Any:
        """Start a call and return a future for `wait_for_reply`, so that several members can be queried in parallel."""
        return _start_call(self._method(method).future, request, timeout=timeout_seconds, metadata=metadata)

    def wait_for_reply(self, call: Any, job: Job | None = None) -> Any:
        """Wait for a call's reply. Cancelling the job cancels the call."""
        with managed_grpc_call(self, call, job):
            return call.result()

    def stream(self, method: str, requests: Iterable[Any], timeout_seconds: float | None = None) -> Any:
        """Open an authenticated bidirectional stream. Iterate over the returned call, or `cancel()` it."""
        metadata = self._metadata(LOGIN_TIMEOUT, job=None) + _NEEDS_LEADER
        return _start_call(self._method(method), iter(requests), timeout=timeout_seconds, metadata=metadata)

    def unary_stream(self, method: str, request: Any) -> Any:
        """Send one authenticated request with a streaming reply. Iterate over the returned call, or `cancel()` it."""
        return _start_call(self._method(method), request, metadata=self._metadata(LOGIN_TIMEOUT, job=None))

    def first_reply(self, method: str, request: Any, timeout_seconds: float, job: Job | None = None) -> Any:
        """Send one request on a stream and return the first reply. Raises RpcFailed or Cancelled."""
        call = self.stream(method, (request,), timeout_seconds)
        with managed_grpc_call(self, call, job):
            for reply in call:
                return reply
            raise RpcFailed(self.url, "UNAVAILABLE", "the member ended the stream")

    def translate_error(self, error: Exception) -> RpcFailed:
        """Convert a gRPC exception into RpcFailed. Other exceptions are re-raised."""
        if not isinstance(error, grpc_module().RpcError | grpc_module().FutureCancelledError):
            raise error
        if self._closed:
            raise Cancelled from error
        if isinstance(error, grpc_module().FutureCancelledError):
            return RpcFailed(self.url, "CANCELLED", text="")
        rpc_error: Any = error
        return RpcFailed(self.url, str(rpc_error.code().name), str(rpc_error.details() or ""))

    def use_password(self, password: Secret) -> None:
        self._password = password
        self._token = None

    def use_tls(self, tls: TlsFiles) -> None:
        """Use other certificates for future calls. Running calls and watches keep their channel."""
        with self._lock:
            self.tls = tls
            self._replaced_channels.append(self._channel)
            self._channel = None
            self._stubs.clear()

    def forget_token(self) -> None:
        self._token = None

    def close(self) -> None:
        with self._lock:
            self._closed = True
            channels = (*self._replaced_channels, self._channel)
            self._replaced_channels.clear()
            self._channel = None
            self._stubs.clear()
        for channel in filter(None, channels):
            channel.close()

    def _method(self, method: str) -> Any:
        service, _dot, name = method.partition(".")
        with self._lock:
            if self._closed:
                raise Cancelled
            if self._channel is None:
                self._channel = self._open()
            if method in extra_unary_methods():
                return create_unary_stub(self._channel, method)
            if service not in self._stubs:
                self._stubs[service] = getattr(etcd_protos(), f"{service}Stub")(self._channel)
            return getattr(self._stubs[service], name)

    def _open(self) -> Any:
        if not self.endpoint.tls:
            return grpc_module().insecure_channel(self.endpoint.host_port, _CHANNEL_OPTIONS)
        credentials = grpc_module().ssl_channel_credentials(self.tls.grpc_roots(), self.tls.key, self.tls.cert)
        return grpc_module().secure_channel(self.endpoint.host_port, credentials, _CHANNEL_OPTIONS)

    def _metadata(self, timeout_seconds: float, job: Job | None) -> tuple[tuple[str, str], ...]:
        """Return the auth token, logging in if needed. Each member issues and expires its own tokens."""
        if not self._user or self._password is None:
            return ()
        with self._login_lock:
            if self._token is None:
                self._token = self._login(self._password, timeout_seconds, job)
            return self.token

    def _login(self, password: Secret, timeout_seconds: float, job: Job | None) -> str:
        request = etcd_protos().AuthenticateRequest(name=self._user, password=password.reveal())
        try:
            return str(
                self.wait_for_reply(
                    self.start_call("Auth.Authenticate", request, timeout_seconds, _NEEDS_LEADER), job
                ).token
            )
        except RpcFailed as failure:
            if "authentication is not enabled" in failure.text:
                return ""  # Log in again if the server rejects a later call.
            raise


@contextmanager
def managed_grpc_call(link: MemberConnection, call: Any, job: Job | None = None) -> Iterator[None]:
    """Translate gRPC errors in the block, and cancel `call` when the block ends or the job is cancelled.

    Raises RpcFailed or Cancelled.
    """
    try:
        with wake_on_cancel(job, call.cancel):
            yield
    except Exception as error:
        if job:
            job.raise_if_cancelled()
        if isinstance(error, RpcFailed | Cancelled):
            raise
        raise link.translate_error(error) from error
    finally:
        call.cancel()


class Watchdog(threading.Thread):
    """Calls `on_timeout` if it has not been fed for `timeout_seconds`."""

    def __init__(self, on_timeout: Callable[[], object], timeout_seconds: float) -> None:
        super().__init__(name="etcd-watchdog", daemon=True)
        self._on_timeout = on_timeout
        self._seconds = timeout_seconds
        self._ended = threading.Event()
        self._last_fed_at = time.monotonic()
        self.timed_out = False
        self.start()

    def feed(self) -> None:
        self._last_fed_at = time.monotonic()

    def stop(self) -> None:
        self._ended.set()

    def run(self) -> None:
        while not self._ended.wait(min(1.0, self._seconds / 4)):
            if time.monotonic() - self._last_fed_at > self._seconds:
                self.timed_out = True
                self._on_timeout()
                return


def with_login_retry[T](link: MemberConnection, call: Callable[[], T]) -> T:
    """Run `call`, and retry it once with a new login if the token has expired. Raises RpcFailed or Cancelled."""
    try:
        return call()
    except RpcFailed as failure:
        if failure.retry_action is not RetryAction.LOGIN:
            raise
    link.forget_token()
    return call()


def _start_call(method: Callable[..., Any], request: Any, **options: Any) -> Any:
    try:
        return method(request, **options)
    except ValueError as error:  # Another thread has closed the channel.
        raise Cancelled from error


class PendingQuery:
    """A query that is sent at once, without logging in first, and whose reply is collected later.

    Older etcd versions answer it without a login or a leader. Newer versions (3.4.42, 3.5.28, 3.6.9) require a login.

    Logging in needs a leader, but an existing token does not, so this logs in only if the member refuses. To query
    several members in parallel, create all queries first and then collect the results.
    """

    def __init__(self, link: MemberConnection, method: str, request: Any, timeout_seconds: float) -> None:
        self._link = link
        self._method = method
        self._request = request
        self._seconds = timeout_seconds
        self._token = link.token
        self._started_at = time.monotonic()
        self._ended_at = 0.0
        self._call = link.start_call(method, request, timeout_seconds, self._token)
        self._call.add_done_callback(self._done)

    def _done(self, _call: object) -> None:
        self._ended_at = time.monotonic()

    def result(self, job: Job | None = None) -> Any:
        """Wait for the reply. Raises RpcFailed or Cancelled."""
        try:
            return self._link.wait_for_reply(self._call, job)
        except RpcFailed as failure:
            stale = failure.retry_action is RetryAction.LOGIN
            # Without a token, etcd uses the certificate's name, which may have fewer permissions than the user.
            if not self._link.can_log_in or not (
                stale or (failure.retry_action is RetryAction.GIVE_UP and not self._token)
            ):
                raise
        if stale:
            self._link.forget_token()
        return self._link.unary(self._method, self._request, self._seconds, require_leader=False, job=job)

    def elapsed(self) -> float:
        """Return the seconds until the member's first response. Call it after `result`."""
        return (self._ended_at or time.monotonic()) - self._started_at
