"""Classifies etcd's errors: try the next member, log in again, or report to the user."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from enum import Enum

from nasclustergui.core.errors import StoreError
from nasclustergui.core.i18n import _

_RETRYABLE_CODES = frozenset({"UNAVAILABLE", "DEADLINE_EXCEEDED", "INTERNAL", "CANCELLED", "ABORTED"})
_ENDED_TEXTS = ("no status received", "stream removed")  # gRPC's messages when a member exits during a call.
_RETRYABLE_TEXTS = (
    *("context deadline exceeded", "context canceled", "too many requests", "no leader", "not capable"),
    *_ENDED_TEXTS,
)
# The user name is empty if a call has no token, for example when authentication was enabled after the last login.
_LOGIN_TEXTS = ("invalid auth token", "revision of auth store is old", "user name is empty")
_WRONG_PASSWORD = ("invalid user id or password",)
_REFUSED_TEXTS = ("unhealthy cluster",)  # A definite refusal, although its status is UNAVAILABLE.
# After one of these errors, a write was certainly not applied.
_NEVER_SENT = (
    "failed to connect",
    "errors resolving",
    "no leader",
    "too many requests",
    "not supported for learner",
    *_LOGIN_TEXTS,
)
_NO_LEADER_MESSAGES = ("no leader", "leader changed", "request timed out", "context deadline exceeded")
_TLS_TEXTS = ("handshake failed", "unwrap failed", "verification", "ssl")
_BROKEN_TEXTS = ("socket closed", "connection reset", "goaway", "broken pipe")


class RetryAction(Enum):
    """How to react to a failed call."""

    NEXT_MEMBER = "next"  # Another member may succeed.
    LOGIN = "login"  # The token is not valid on this member.
    GIVE_UP = "final"  # Every member would respond the same way.


class RpcFailed(Exception):
    """A call to one endpoint failed. Internal to `remote/`. `code` is the gRPC status name, such as "UNAVAILABLE"."""

    def __init__(self, endpoint: str, code: str, text: str) -> None:
        super().__init__(f"{endpoint}: {code}: {text}")
        self.endpoint = endpoint
        self.code = code
        self.text = text

    @property
    def retry_action(self) -> RetryAction:
        if self.code == "UNAUTHENTICATED" or self.mentions(_LOGIN_TEXTS):
            return RetryAction.LOGIN
        if self.mentions(_REFUSED_TEXTS):
            return RetryAction.GIVE_UP
        if self.code in _RETRYABLE_CODES or self.mentions(_RETRYABLE_TEXTS):
            return RetryAction.NEXT_MEMBER
        return RetryAction.GIVE_UP

    @property
    def maybe_applied(self) -> bool:
        """Whether a write may have been applied: it was sent, and no refusal came back."""
        return self.retry_action is RetryAction.NEXT_MEMBER and not self.mentions(_NEVER_SENT)

    @property
    def member_responded(self) -> bool:
        """Whether the error came from the member itself, which is therefore running."""
        return self.retry_action is not RetryAction.NEXT_MEMBER or self.mentions(("no leader",))

    @property
    def is_connection_failure(self) -> bool:
        return (self.code == "UNAVAILABLE" and "etcdserver" not in self.text) or self.mentions(_ENDED_TEXTS)

    @property
    def may_be_tls_error(self) -> bool:
        """Whether the error may be caused by TLS, so that a diagnosis with OpenSSL is worthwhile."""
        return self.code == "UNAVAILABLE" and self.mentions(_TLS_TEXTS + _BROKEN_TEXTS)

    def mentions(self, texts: Sequence[str]) -> bool:
        """Return whether the error message contains one of the lower-case texts."""
        lowered = self.text.lower()
        return any(text in lowered for text in texts)


@dataclass(frozen=True)
class CallContext:
    """The details of a call that an error message needs: the user, the key, and whether it writes."""

    user: str = ""
    key_for_errors: str = ""
    is_write: bool = False


def short_reason(failure: RpcFailed) -> str:
    """Describe a failure in a few words, for a member list."""
    if failure.mentions(("refused",)):
        return _("connection refused: etcd is not running")
    if failure.mentions(("errors resolving", "name not found")):
        return _("host name not found")
    if failure.code == "DEADLINE_EXCEEDED" or failure.mentions(("timed out", "timeout", "ping")):
        return _("timed out")
    if failure.mentions(("unreachable", "no route")):
        return _("host unreachable")
    if failure.mentions(_TLS_TEXTS):
        return _("TLS connection refused")
    if failure.mentions(_BROKEN_TEXTS):
        return _("the connection was lost")
    if failure.mentions(("no leader",)):
        return _("no leader")
    if failure.is_connection_failure:
        return _("unreachable")
    return failure.text.removeprefix("etcdserver: ") or failure.code


def to_store_error(failures: Sequence[RpcFailed], context: CallContext, *, maybe_applied: bool = False) -> StoreError:
    """Build the error for a call that failed on all endpoints.

    `failures` holds the last failure of each and is not empty.
    """
    details = "\n".join(str(failure) for failure in failures)
    final = next((failure for failure in failures if failure.retry_action is not RetryAction.NEXT_MEMBER), None)
    if final:
        message, hint = _refusal_texts(final, context)
    elif all(failure.is_connection_failure for failure in failures):
        message = _("No etcd endpoint is reachable.")
        hint = _("Check that the etcd members are running and that this workstation can reach their client port.")
    elif any(failure.mentions(_NO_LEADER_MESSAGES) for failure in failures):  # The members responded.
        message = _("etcd has no leader. Consistent reads and changes are not possible.")
        hint = _(
            "A quorum needs more than half of the members to be running and connected to each other. "
            "Start the members that are offline."
        )
    else:
        message = _("etcd did not respond in time.")
        hint = _("Check the disk load on the etcd members and the network between them and this workstation.")
    if maybe_applied and context.is_write:
        message += " " + _("The change may or may not have been written.")
        hint = _("Check the key's current value before you repeat the change.") + " " + hint
    login = final is not None and (final.retry_action is RetryAction.LOGIN or final.mentions(_WRONG_PASSWORD))
    denied = final is not None and not context.key_for_errors and "permission denied" in final.text
    flags = {"login_failed": login, "permission_denied": denied, "request_rejected": final is not None and not login}
    return StoreError(message, hint=hint, details=details, outcome_unknown=maybe_applied and context.is_write, **flags)


def is_specific_to_request(error: StoreError) -> bool:
    """Return whether a read failed because of the key or revision that it asked for, so that others may succeed."""
    return "permission denied" in error.details or "required revision" in error.details


def _refusal_texts(failure: RpcFailed, context: CallContext) -> tuple[str, str]:
    for text, build_texts in _REFUSALS.items():
        if text in failure.text:
            return build_texts(context)
    if failure.retry_action is RetryAction.LOGIN:
        return _("etcd rejected the login."), _password_prompt_hint()
    return _("etcd rejected the request: {text}.").format(
        text=failure.text.removeprefix("etcdserver: ").rstrip(".")
    ), ""


def _login_required_texts(context: CallContext) -> tuple[str, str]:
    if context.user:
        return (
            _("etcd requires the password for user {user}.").format(user=context.user),
            _("You will be prompted for it at the next refresh."),
        )
    return (
        _("etcd requires a login, but the profile has no etcd user."),
        _("Set the etcd user in the cluster's profile, or a client certificate issued for that user."),
    )


def _password_prompt_hint() -> str:
    return _(
        "You will be prompted for the password again at the next refresh. "
        "The user name is set in the cluster's profile."
    )


def _permission_denied_texts(context: CallContext) -> tuple[str, str]:
    hint = _("Ask the etcd administrator to grant the user's role permission for this key.")
    if context.key_for_errors and context.is_write:
        return _("This etcd user does not have permission to change {key}.").format(key=context.key_for_errors), hint
    if context.key_for_errors:
        return _("This etcd user does not have permission to read {key}.").format(key=context.key_for_errors), hint
    hint = _(
        "This requires the etcd user root. Log in as root under etcd, Access, or use --as root on the command line."
    )
    if context.user:
        return _("The etcd user {user} does not have permission for this operation.").format(user=context.user), hint
    return _("This etcd user does not have permission for this operation."), hint


_REFUSALS: dict[str, Callable[[CallContext], tuple[str, str]]] = {
    "user name is empty": _login_required_texts,
    "invalid user ID or password": lambda context: (
        _("etcd rejected the user {user} with this password.").format(user=context.user),
        _password_prompt_hint(),
    ),
    "permission denied": _permission_denied_texts,
    "database space exceeded": lambda _context: (
        _("The etcd database is full. It accepts no changes until space is freed."),
        _(
            "Compact the history, defragment each member and disarm the alarm. "
            "If it is still full, delete keys or raise the quota."
        ),
    ),
    "corrupt": lambda _context: (
        _("etcd has detected inconsistent data between its members and accepts no changes."),
        _("Find the member with the corrupt data, remove it, and add it again with an empty database."),
    ),
    "request is too large": lambda _context: (
        _("The value exceeds etcd's size limit."),
        _("A request can be up to 1.5 MiB unless etcd was started with a different limit."),
    ),
    "requested lease not found": lambda _context: (
        _("The lease has expired or was revoked."),
        _("Request a new lease."),
    ),
    "unhealthy cluster": lambda _context: (
        _("etcd refuses membership changes because too few members are connected."),
        _("Wait until all members have been connected for 5 s, or bring the offline members back online."),
    ),
    "not enough started members": lambda _context: (
        _("etcd refused the change: too many voting members have never been started."),
        _("Start the member that was added last, or remove it."),
    ),
    "in sync with leader": lambda _context: (
        _("The learner cannot be promoted because it has not caught up with the leader yet."),
        _("Wait until it has caught up. If it does not, check its log."),
    ),
    "too many learner": lambda _context: (
        _("etcd allows only one learner at a time, and there already is one."),
        _("Promote or remove the existing learner first."),
    ),
    "can only promote a learner": lambda _context: (_("This member is already a voting member."), ""),
    "member not found": lambda _context: (
        _("This member is not in etcd's member list."),
        _("Refresh the member list."),
    ),
    "Peer URLs already exists": lambda _context: (
        _("An etcd member with this peer URL already exists."),
        _("Remove that member first, or use a different address for the new one."),
    ),
    "user name already exists": lambda _context: (
        _("An etcd user with this name already exists."),
        _("Refresh the user list."),
    ),
    "user name not found": lambda _context: (_("This etcd user no longer exists."), _("Refresh the user list.")),
    "role name already exists": lambda _context: (
        _("An etcd role with this name already exists."),
        _("Refresh the role list."),
    ),
    "role name not found": lambda _context: (_("This etcd role no longer exists."), _("Refresh the role list.")),
    "role is not granted to the user": lambda _context: (_("The user does not have this role."), ""),
    "permission is not granted to the role": lambda _context: (_("The role has no permission for these keys."), ""),
    "invalid auth management": lambda _context: (
        _("The user root and its role cannot be removed while authentication is enabled."),
        _("Disable authentication first."),
    ),
    "not leader": lambda _context: (_("This member is no longer the leader."), _("Refresh the member list.")),
    "bad leader transferee": lambda _context: (
        _("This member cannot become the leader: it is a learner or is not connected."),
        _("Select a voting member that is online."),
    ),
    "is a future revision": lambda _context: (_("This revision does not exist yet."), _("Select an older revision.")),
    "has been compacted": lambda _context: (
        _("This revision is no longer available because the history was compacted."),
        _("Use the current revision."),
    ),
}
