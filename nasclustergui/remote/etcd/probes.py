"""The client's calls for probes. They never fail over and are not recorded."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.probes import FailureKind, ProbeFailed
from nasclustergui.core.store_probes import PROBE_KEY, PROBE_VALUE
from nasclustergui.remote.etcd import messages as wire
from nasclustergui.remote.etcd.connection import PendingQuery, with_login_retry
from nasclustergui.remote.etcd.endpoint import parse_endpoint
from nasclustergui.remote.etcd.errors import RetryAction, RpcFailed, short_reason
from nasclustergui.remote.etcd.rpc import etcd_protos
from nasclustergui.remote.etcd.session import EtcdSession
from nasclustergui.remote.keyvalue.types import Compare, CompareTarget, Put

_PERMISSION_DENIED = ("permission denied",)
_NO_SPACE = ("database space exceeded",)
_INCONCLUSIVE_TEXTS = (*_PERMISSION_DENIED, "invalid user id or password", "not supported for learner")


class EtcdProbes(EtcdSession):
    """Every method asks the member at the client URL `url`, and raises ProbeFailed or Cancelled."""

    def probe_read(self, url: str, timeout: float, job: Job) -> None:
        """Read linearizably. etcd checks the permission only after the member has caught up, so a refusal passes."""
        request = wire.range_request(*wire.key_range(PROBE_KEY, prefix=False), count_only=True)
        with _as_probe_failure():
            try:
                self._call_logged_in(url, "KV.Range", request, timeout, job)
            except RpcFailed as failure:
                if not failure.mentions(_PERMISSION_DENIED):
                    raise

    def probe_write(self, url: str, timeout: float, job: Job) -> None:
        """Commit a write that stores nothing, and wait until the member has applied it."""
        never = Compare(PROBE_KEY, CompareTarget.CREATE_REVISION, -1)
        request = wire.txn_request((never,), success=(Put(PROBE_KEY, PROBE_VALUE),), failure=())
        with _as_probe_failure():
            self._call_logged_in(url, "KV.Txn", request, timeout, job)

    def probe_alarms(self, url: str, timeout: float, job: Job) -> None:
        """Fail if there is an alarm, since etcd then refuses writes. Each member reports those of all members."""
        link = self._connection_to(parse_endpoint(url, self._tls_by_default))
        try:
            reply = PendingQuery(link, "Maintenance.Status", etcd_protos().StatusRequest(), timeout).result(job)
        except RpcFailed as failure:
            reason = _("The alarms cannot be read: {reason}.").format(reason=short_reason(failure))
            raise ProbeFailed(FailureKind.CANNOT_RUN, reason) from failure
        for error in wire.parse_member_status(url, reply).errors:
            if "alarm:" in error:
                raise ProbeFailed(FailureKind.NO_SPACE if "NOSPACE" in error else FailureKind.READ_ONLY, error)

    def _call_logged_in(self, url: str, method: str, request: Any, timeout: float, job: Job) -> None:
        link = self._connection_to(parse_endpoint(url, self._tls_by_default))
        with_login_retry(link, lambda: link.unary(method, request, timeout, job=job))


@contextmanager
def _as_probe_failure() -> Iterator[None]:
    try:
        yield
    except RpcFailed as failure:
        kind = _failure_kind(failure)
        reason = short_reason(failure)
        if kind is FailureKind.CANNOT_RUN:
            reason = _("etcd rejected the request: {text}.").format(text=reason)
        raise ProbeFailed(kind, reason) from failure


def _failure_kind(failure: RpcFailed) -> FailureKind:
    if failure.retry_action is RetryAction.LOGIN or failure.mentions(_INCONCLUSIVE_TEXTS):
        return FailureKind.CANNOT_RUN
    if failure.mentions(_NO_SPACE):
        return FailureKind.NO_SPACE
    if failure.code == "DEADLINE_EXCEEDED" or failure.mentions(("timed out", "deadline exceeded")):
        return FailureKind.NO_RESPONSE
    return FailureKind.UNREACHABLE if failure.is_connection_failure else FailureKind.BAD_RESPONSE
