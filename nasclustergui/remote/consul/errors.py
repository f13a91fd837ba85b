"""The errors of Consul's HTTP API."""

from http import HTTPStatus

from nasclustergui.core.errors import ConsulError as ConsulError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.secret import hide_secrets

MAX_MESSAGE_LENGTH = 500
_FORWARDING_PREFIX = "rpc error making call: "
_DATACENTER_FAILURES = ("No path to datacenter", "Remote DC has no server")
_LEADER_FAILURES = ("No cluster leader", "No known Consul servers", "node is not the leader")
_BLOCKED = "Endpoint is blocked"  # By http_config.block_endpoints, with the status 403.
_DIAL_FAILURE = "rpc error getting client"
_INTERRUPTIONS = ("EOF", "leadership lost", "timeout", "deadline", "shutdown", "closed", "reset by peer", "broken pipe")


class AgentUnavailable(ConsulError):
    """The agent cannot be reached, or did not complete its response."""


class NoLeader(ConsulError):
    """The agent responds, but cannot reach a leader."""


class DatacenterUnavailable(ConsulError):
    """A request could not be forwarded to another datacenter."""


def token_hint() -> str:
    return _("Enter a token on the Consul page, or with “nasclustergui consul login”.")


def unknown_outcome_text() -> str:
    return _("The change may or may not have been made.")


def is_missing_endpoint(error: ConsulError) -> bool:
    return error.status in (HTTPStatus.NOT_FOUND, HTTPStatus.METHOD_NOT_ALLOWED) or _BLOCKED in error.reason


def response_error(status: int, body: bytes, *, request_line: str, is_write: bool, datacenter: str) -> ConsulError:
    """Translate an error response. The wording differs between releases, so only fragments are matched."""
    text = hide_secrets(body.decode("utf-8", "replace")).strip()[:MAX_MESSAGE_LENGTH]
    reason = text.replace(_FORWARDING_PREFIX, "") or f"HTTP {status}"
    error = _access_error(status, reason)
    if error is None and status >= HTTPStatus.INTERNAL_SERVER_ERROR:
        error = _availability_error(reason, is_write=is_write, datacenter=datacenter)
    if error is None:
        error = ConsulError(_("Consul rejected the request: {reason}").format(reason=reason), request_rejected=True)
        if status == HTTPStatus.BAD_REQUEST and "HTTPS" in reason:
            error.hint = _("Turn on TLS for Consul in the cluster settings.")
    error.status = status
    error.reason = reason
    error.details = f"{request_line}\nHTTP {status}: {text}"
    return error


def _access_error(status: int, reason: str) -> ConsulError | None:
    if "ACL not found" in reason:
        message = _("Consul does not know the ACL token.")
        return ConsulError(message, hint=token_hint(), login_failed=True, request_rejected=True)
    if (status == HTTPStatus.FORBIDDEN and _BLOCKED not in reason) or reason.startswith("Permission denied"):
        message = _("Consul denied the request: the ACL token is missing or lacks the permission.")
        return ConsulError(message, hint=token_hint(), permission_denied=True, request_rejected=True)
    return None


def _availability_error(reason: str, *, is_write: bool, datacenter: str) -> ConsulError | None:
    not_delivered = any(part in reason for part in (*_DATACENTER_FAILURES, *_LEADER_FAILURES, _DIAL_FAILURE))
    is_interrupted = any(part in reason for part in _INTERRUPTIONS) and "snapshot file" not in reason
    if not (not_delivered or is_interrupted):
        return None
    hint = _("Check that a majority of the Consul servers is running and connected.")
    if is_write and not not_delivered:
        message = join_sentences(_("Consul lost its leader during the request."), unknown_outcome_text())
        return NoLeader(message, hint=hint, outcome_unknown=True)
    if datacenter:
        message = _("The datacenter {name} is unreachable or has no leader.").format(name=datacenter)
        return DatacenterUnavailable(message, hint=hint)
    return NoLeader(_("Consul has no leader."), hint=hint)
