"""The base of the etcd client: lazy connections, failover between members, and shutdown."""

import random
import threading
import time
import weakref
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from enum import Enum
from typing import TYPE_CHECKING, Any, Protocol

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import Cancelled, InvalidInput, StoreError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.remote.etcd.connection import MemberConnection, with_login_retry
from nasclustergui.remote.etcd.endpoint import Endpoint, parse_endpoint
from nasclustergui.remote.etcd.errors import CallContext, RetryAction, RpcFailed, is_specific_to_request, to_store_error
from nasclustergui.remote.etcd.tls import TlsFiles, load_tls, probe_tls_error

if TYPE_CHECKING:
    from nasclustergui.remote.recorders import EtcdCallRecorder

DEFAULT_TIMEOUT = 8.0  # An election takes up to 2 s, so this allows two rounds of attempts.
_PENALTY_SECONDS = 5.0  # Seconds for which a failed member is tried last.
# Seconds between rounds, with exponential backoff and jitter.
_MIN_BACKOFF = 0.05
_MAX_BACKOFF = 1.0
_MAX_ATTEMPT_TIMEOUT = 5.0  # In seconds.


class CallKind(Enum):
    """The kind of call, which decides whether it is retried when its outcome is unknown."""

    READ = "read"  # Retried.
    WRITE = "write"  # Retried, since writing the same value twice is harmless.
    WRITE_NO_RETRY = "once"  # A transaction that succeeded would fail the second time.


class Failover:
    """Tries the members in order of preference, starting with the one that responded last. Thread-safe."""

    def __init__(
        self,
        members: Sequence[MemberConnection],
        try_seconds: float = 2.0,
        diagnose: Callable[[MemberConnection], str] = lambda _member: "",
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        """`diagnose` returns a sentence on a member's TLS problem, or ""."""
        self.members = tuple(members)
        self._attempt_timeout = try_seconds
        self._diagnose = diagnose
        self._clock = clock
        self._preferred = 0
        self._penalty_until: dict[int, float] = {}
        self._closed = threading.Event()

    def close(self) -> None:
        """Abort calls that are waiting between attempts."""
        self._closed.set()

    def order(self) -> list[int]:
        """Return the members' indexes, best first. Members that failed recently come last, but are never omitted."""
        now = self._clock()
        count = len(self.members)
        rotation = [(self._preferred + n) % count for n in range(count)]
        return sorted(rotation, key=lambda index: self._penalty_until.get(index, 0.0) > now)

    def mark_working(self, index: int) -> None:
        self._preferred = index
        self._penalty_until.pop(index, None)

    def mark_failed(self, index: int) -> None:
        """Try other members first for a few seconds."""
        self._penalty_until[index] = self._clock() + _PENALTY_SECONDS

    def call[T](
        self,
        attempt: Callable[[MemberConnection, float], T],
        *,
        access: CallKind = CallKind.READ,
        timeout_seconds: float = 8.0,
        context: CallContext | None = None,
        job: Job | None = None,
    ) -> T:
        """Call `attempt(member, seconds)` with each member in turn until it succeeds.

        Raises StoreError if a member refuses definitively or the time is up, and Cancelled if the job is cancelled or
        the client closed.
        """
        task = _FailoverCall(self, attempt, access, context or CallContext())
        end = self._clock() + timeout_seconds
        pause = _MIN_BACKOFF
        attempt_timeout = _MAX_ATTEMPT_TIMEOUT if access is CallKind.WRITE_NO_RETRY else self._attempt_timeout
        while True:
            for index in self.order():
                self._check(job)
                remaining = end - self._clock()
                if remaining > 0 and task.try_member(index, min(attempt_timeout, remaining)):
                    return task.result[0]
            self._check(job)
            self._give_up_on_tls(task.failures)
            if self._clock() + pause >= end:
                raise task.error()
            self._wait(pause * random.random(), job)
            pause = min(_MAX_BACKOFF, pause * 2)
            attempt_timeout = min(_MAX_ATTEMPT_TIMEOUT, attempt_timeout * 2)

    def _check(self, job: Job | None) -> None:
        if job:
            job.raise_if_cancelled()
        if self._closed.is_set():
            raise Cancelled

    def _wait(self, seconds: float, job: Job | None) -> None:
        if job:
            job.sleep(seconds)
        else:
            self._closed.wait(seconds)
        self._check(job)

    def _give_up_on_tls(self, failures: dict[int, RpcFailed]) -> None:
        """Fail immediately if TLS fails with every member, since retrying cannot help."""
        if len(failures) < len(self.members) or not all(failure.may_be_tls_error for failure in failures.values()):
            return
        with ThreadPoolExecutor(len(self.members), "etcd-tls") as pool:
            faults = list(pool.map(self._diagnose, self.members))
        if all(faults):
            hint = join_sentences(
                _("Correct the certificates or the endpoints in the cluster's profile."),
                _("If the members' CA file was replaced, restart them: until then they trust the old CA."),
            )
            details = "\n".join([*faults, *map(str, failures.values())])
            raise StoreError(faults[0], hint=hint, details=details).with_settings_section("etcd")


class _FailoverCall[T]:
    """The state of one call across its attempts: the result, or each member's failure."""

    def __init__(
        self,
        failover: Failover,
        attempt: Callable[[MemberConnection, float], T],
        access: CallKind,
        context: CallContext,
    ) -> None:
        self._failover = failover
        self._attempt = attempt
        self._access = access
        self._context = context
        self.result: list[T] = []  # Empty until an attempt succeeds; then its only item is the result.
        self.failures: dict[int, RpcFailed] = {}
        self._maybe_applied = False

    def try_member(self, index: int, timeout_seconds: float) -> bool:
        """Try one member and return whether it succeeded. Raises StoreError if further attempts are pointless."""
        member = self._failover.members[index]
        try:
            self.result = [with_login_retry(member, lambda: self._attempt(member, timeout_seconds))]
        except RpcFailed as failure:
            self._record_failure(index, failure)
            return False
        self._failover.mark_working(index)
        return True

    def _record_failure(self, index: int, failure: RpcFailed) -> None:
        self.failures[index] = failure
        if failure.retry_action is not RetryAction.NEXT_MEMBER:
            raise self.error() from failure
        self._failover.mark_failed(index)
        self._maybe_applied = self._maybe_applied or failure.maybe_applied
        if self._access is CallKind.WRITE_NO_RETRY and self._maybe_applied:
            raise self.error() from failure

    def error(self) -> StoreError:
        maybe_applied = self._maybe_applied and self._access is not CallKind.READ
        return to_store_error(list(self.failures.values()), self._context, maybe_applied=maybe_applied)


def diagnose_tls(link: MemberConnection) -> str:
    """Return a sentence on the endpoint's TLS problem, or "". Connects, and may block for up to 3 s."""
    return probe_tls_error(link.endpoint, link.tls)


class BackgroundTask(Protocol):
    """A background thread that must stop when the client is closed."""

    def stop(self) -> None:
        """Request a stop, without waiting."""


class EtcdSession:
    """The connections to one etcd cluster, which are opened on first use. Thread-safe."""

    def __init__(self, profile: EtcdProfile, password: Secret | None = None, *, try_seconds: float = 2.0) -> None:
        """`password` is that of `profile.user`.

        `try_seconds` is how long to wait for one member before trying the next.
        """
        if not profile.endpoints:
            raise InvalidInput(_("The cluster's profile has no etcd endpoint."), field="endpoints")
        self._tls_by_default = bool(profile.ca or profile.cert)
        self.endpoints: tuple[Endpoint, ...] = self._parse_endpoints(profile.endpoints)
        self.profile = profile
        self._password = password
        self._attempt_timeout = try_seconds
        self._lock = threading.Lock()
        self._tls: TlsFiles | None = None
        self._links: dict[Endpoint, MemberConnection] = {}
        self._current_failover: Failover | None = None
        self._old_failovers: list[Failover] = []
        self._background: weakref.WeakSet[BackgroundTask] = weakref.WeakSet()
        self._closed = False
        self.recorder: EtcdCallRecorder | None = None

    def _parse_endpoints(self, texts: Sequence[str]) -> tuple[Endpoint, ...]:
        return tuple(dict.fromkeys(parse_endpoint(text, self._tls_by_default) for text in texts))

    def use_endpoints(self, texts: Sequence[str]) -> None:
        """Switch to these endpoints. Running calls and watches keep their old ones. Raises InvalidInput."""
        endpoints = self._parse_endpoints(texts)
        with self._lock:
            self.endpoints = endpoints
            self.profile = replace(self.profile, endpoints=tuple(texts))
            if self._current_failover is not None:
                self._old_failovers.append(self._current_failover)
            self._current_failover = None

    def use_certificates_of(self, profile: EtcdProfile) -> None:
        """Switch to the profile's files if they are others, keeping leases and watches. Raises InvalidInput."""
        with self._lock:
            changed = replace(self.profile, ca=profile.ca, cert=profile.cert, key=profile.key)
            if changed != self.profile and self._tls is not None:
                self._tls = load_tls(changed)
                for link in self._links.values():
                    link.use_tls(self._tls)
            self.profile = changed

    def use_password(self, password: Secret) -> None:
        """Use a changed password for future logins."""
        with self._lock:
            self._password = password
            for link in self._links.values():
                link.use_password(password)

    def discard_auth_tokens(self) -> None:
        """Discard all auth tokens, because authentication was enabled or disabled."""
        with self._lock:
            for link in self._links.values():
                link.forget_token()

    def close(self) -> None:
        """Stop all calls, streams and threads. Does not wait; they end within 1 s."""
        with self._lock:
            self._closed = True
            failovers = [*self._old_failovers, *([self._current_failover] if self._current_failover else [])]
            links = list(self._links.values())
            background = list(self._background)
        for task in background:
            task.stop()
        for failover in failovers:
            failover.close()
        for link in links:
            link.close()

    def _failover(self) -> Failover:
        links = [self._connection_to(endpoint) for endpoint in self.endpoints]
        with self._lock:
            if self._current_failover is None:
                self._current_failover = Failover(links, self._attempt_timeout, diagnose_tls)
            return self._current_failover

    def _connection_to(self, endpoint: Endpoint) -> MemberConnection:
        """Return the connection to an endpoint, which need not be in the profile."""
        with self._lock:
            if self._closed:
                raise Cancelled
            if self._tls is None:
                self._tls = load_tls(self.profile)
            if endpoint not in self._links:
                self._links[endpoint] = MemberConnection(endpoint, self._tls, self.profile.user, self._password)
            return self._links[endpoint]

    def _call(
        self,
        method: str,
        request: Any,
        call_kind: CallKind = CallKind.READ,
        *,
        key_for_errors: str = "",
        timeout_seconds: float = DEFAULT_TIMEOUT,
        job: Job | None = None,
    ) -> Any:
        """Call a method such as "KV.Range" on any available member."""
        return self._call_with_failover(
            attempt=lambda link, remaining: link.unary(method, request, remaining, job=job),
            call_kind=call_kind,
            key_for_errors=key_for_errors,
            timeout_seconds=timeout_seconds,
            job=job,
        )

    def _range(
        self, request: Any, *, key_for_errors: str, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None
    ) -> Any:
        """Read a key range.

        The recorder only learns whether the read succeeded, since keys are recorded separately.
        """
        try:
            reply = self._call(
                "KV.Range", request, key_for_errors=key_for_errors, timeout_seconds=timeout_seconds, job=job
            )
        except StoreError as error:
            if self.recorder is not None and not is_specific_to_request(error):
                self.recorder.record_key_read_outcome(error)
            raise
        if self.recorder is not None:
            self.recorder.record_key_read_outcome(None)
        return reply

    def recorded_call[T](self, request: Callable[[], str], _kind: Callable[[], Any], call: Callable[[], T]) -> T:
        """Run `call` and record its result under the key `request()`.

        Playback overrides this, and decodes the recorded result as the type `_kind()`. See `record_and_replay`.
        """
        return call() if self.recorder is None else self.recorder.record_call(request(), call)

    def _call_with_failover[T](
        self,
        attempt: Callable[[MemberConnection, float], T],
        call_kind: CallKind,
        key_for_errors: str,
        timeout_seconds: float,
        job: Job | None,
    ) -> T:
        context = CallContext(self.profile.user, key_for_errors, call_kind is not CallKind.READ)
        return self._failover().call(
            attempt, access=call_kind, timeout_seconds=timeout_seconds, context=context, job=job
        )

    def stop_on_close(self, background: BackgroundTask) -> None:
        """Stop `background` when the client is closed."""
        with self._lock:
            self._background.add(background)
            closed = self._closed
        if closed:
            background.stop()
