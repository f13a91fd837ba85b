"""Maps errors to the codes and exit statuses that scripts see. The manual's command-line reference lists them."""

from enum import IntEnum

from nasclustergui.core import errors
from nasclustergui.core.bugs import Bug
from nasclustergui.core.postcondition import PostconditionFailed

INVALID_ERROR_CODE = "invalid"


class Exit(IntEnum):
    """Exit statuses. 130 and 143 follow the shell's convention for SIGINT and SIGTERM."""

    OK = 0
    FAILED = 1  # The cluster rejected the request, or the plan is outdated.
    INVALID = 2  # Invalid argument, profile or name.
    UNREACHABLE = 3  # The connection or login failed, or the service is not responding.
    REFUSED = 4  # Read-only, not confirmed, or the audit log is not writable.
    CANCELLED = 5  # Cancelled from outside this process.
    UNKNOWN = 6  # The connection was lost during a change.
    LOCKED = 7  # Another administrator holds the cluster lock.
    TAKEN = 8  # With --ensure: the name belongs to something else.
    NOT_IN_EFFECT = 9  # The commands succeeded, but their effect was not observed.
    NEW_OUTAGE = 10  # All steps are done, but something that served clients before no longer does.
    BUG = 70  # A bug in the application.
    WAIT = 75  # Temporary condition: try again later.
    INTERRUPTED = 130
    TERMINATED = 143

    @property
    def is_applied(self) -> bool:
        """Whether a plan that ended with this status has done all of its steps."""
        return self in (Exit.OK, Exit.NEW_OUTAGE)


# The error code for scripts (stable across languages and releases) and the exit status. A subclass that is not listed
# uses the entry of its nearest base class.
_ERROR_CODES: dict[type[BaseException], tuple[str, Exit]] = {
    errors.Cancelled: ("cancelled", Exit.CANCELLED),
    errors.NasError: ("failed", Exit.FAILED),
    errors.NodeError: ("unreachable", Exit.UNREACHABLE),
    errors.CommandTimeout: ("no-answer", Exit.UNREACHABLE),
    errors.LoginRefused: ("login-refused", Exit.UNREACHABLE),
    errors.HostKeyUnknown: ("host-key-unknown", Exit.UNREACHABLE),
    errors.HostKeyChanged: ("host-key-changed", Exit.UNREACHABLE),
    errors.SudoRefused: ("sudo-refused", Exit.UNREACHABLE),
    errors.CommandFailed: ("command-failed", Exit.FAILED),
    errors.LockBusy: ("busy", Exit.FAILED),
    errors.UnexpectedOutput: ("unexpected-output", Exit.FAILED),
    errors.ServiceDown: ("service-down", Exit.UNREACHABLE),
    errors.StoreError: ("etcd-failed", Exit.UNREACHABLE),
    errors.ConsulError: ("consul-failed", Exit.UNREACHABLE),
    errors.InvalidInput: (INVALID_ERROR_CODE, Exit.INVALID),
    errors.AlreadyInEffect: ("already-so", Exit.INVALID),
    errors.NameTaken: ("name-taken", Exit.INVALID),
    errors.PartiallyCreated: ("unfinished", Exit.INVALID),
    errors.NotFound: ("not-there", Exit.INVALID),
    errors.PlanOutdated: ("outdated", Exit.FAILED),
    errors.ReadOnly: ("read-only", Exit.REFUSED),
    errors.NotConfirmed: ("not-confirmed", Exit.REFUSED),
    errors.OutcomeUnknown: ("outcome-unknown", Exit.UNKNOWN),
    errors.AuditFailed: ("audit-failed", Exit.REFUSED),
    errors.LockHeld: ("lock-held", Exit.LOCKED),
    errors.LockLost: ("lock-lost", Exit.LOCKED),
    PostconditionFailed: ("not-in-effect", Exit.NOT_IN_EFFECT),
    Bug: ("bug", Exit.FAILED),
}


def _code_and_status(error: BaseException) -> tuple[str, Exit]:
    return next(
        (_ERROR_CODES[error_type] for error_type in type(error).__mro__ if error_type in _ERROR_CODES),
        ("failed", Exit.FAILED),
    )


def error_code(error: errors.NasError) -> str:
    if isinstance(error, errors.StoreError) and error.login_failed:
        return "login-refused"
    return _code_and_status(error)[0]


def exit_code(error: BaseException) -> Exit:
    if isinstance(error, errors.StoreError) and error.request_rejected:
        return Exit.FAILED
    return _code_and_status(error)[1]
