"""The application's error classes.

`str(error)` is a sentence for the user, `error.hint` says what to do, and `error.details` holds the evidence (command,
exit status, stderr). Exceptions from libraries are translated once, in the I/O layer, with `raise … from`.
"""

from collections.abc import Iterable, Mapping
from typing import Self

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.missing_packages import MissingPackages
from nasclustergui.core.text import elide_scripts


class NasError(Exception):
    """The base class of expected errors, with a message, a `hint` on what to do and technical `details`.

    If it has `missing_packages`, the window and the command line offer to install them. If it has a
    `settings_section`, its alert offers to open that section of the cluster settings.
    """

    missing_packages: MissingPackages | None = None
    settings_section = ""

    def __init__(self, message: str, *, hint: str = "", details: str = "") -> None:
        super().__init__(message)
        self.hint = hint
        self.details = details

    def with_missing_packages(self, *packages: str, nodes: Iterable[str] = ()) -> Self:
        self.missing_packages = MissingPackages.named(*packages, nodes=nodes)
        return self

    def with_settings_section(self, section: str) -> Self:
        self.settings_section = section
        return self

    @property
    def message_with_hint(self) -> str:
        """The message followed by the hint, if there is one, with a full stop between them."""
        return join_sentences(str(self), self.hint) if self.hint else str(self)


class NodeError(NasError):
    """An error on one node.

    Attributes:
        node: The node's name in the profile.
        may_have_been_sent: False if the command certainly never reached the node. If the connection was lost after a
            change was sent, the change may or may not have been made.
        jump_host: The jump host on which the error occurred, or "" if it occurred on the node itself.
    """

    may_have_been_sent = True
    jump_host = ""

    def __init__(self, node: str, message: str, *, hint: str = "", details: str = "") -> None:
        super().__init__(f"{node}: {message}", hint=hint, details=details)
        self.node = node

    @property
    def machine_label(self) -> str:
        """The machine on which the error occurred: the node or one of its jump hosts."""
        return _("jump host {host}").format(host=self.jump_host) if self.jump_host else self.node

    def via_jump_host(self, node: str, jump: str) -> Self:
        """Convert an error on a jump host into an error of the node that is reached through it."""
        text = str(self).removeprefix(f"{self.node}: ")
        error = type(self).__new__(type(self))  # copy() would call __init__ with the wrong arguments.
        error.__dict__ |= self.__dict__ | {"node": node, "jump_host": self.jump_host or jump}
        if not self.jump_host:
            text = f"{error.machine_label}: {text}"
        error.args = (f"{node}: {text}",)
        return error


class NotRecorded(NodeError):
    """The recording has no result for this command up to the current playback position."""

    may_have_been_sent = False

    def __init__(self, node: str) -> None:
        super().__init__(node, _("this data is not in the recording"))


class Unreachable(NodeError):
    def __init__(self, node: str, message: str = "", *, hint: str = "", details: str = "") -> None:
        hint = hint or _("Check the node's power and network connection, then its SSH server.")
        super().__init__(node, message or _("unreachable"), hint=hint, details=details)


class Unresponsive(Unreachable):
    """The node accepts TCP connections but sends nothing. `address` names the host in the message."""

    def __init__(self, node: str, address: str) -> None:
        hint = _("Check the node's console. If that is frozen too, reset the machine.")
        super().__init__(
            node, _("{address} accepts the connection but does not respond").format(address=address), hint=hint
        )


class CommandTimeout(NodeError):
    """The node is connected, but a command did not finish in time."""


class LoginRefused(NodeError):
    may_have_been_sent = False


class HostKeyUnknown(NodeError):
    """The host key has not been seen before. The user must compare the fingerprint and decide.

    Attributes:
        host: The name in known_hosts, such as "10.0.0.1" or "[10.0.0.1]:2222".
        key_type: For example "ssh-ed25519".
        fingerprint: "SHA256:…", as printed by `ssh-keygen -lf`.
        key_base64: The public key, to be stored once it is accepted.
    """

    may_have_been_sent = False

    def __init__(self, node: str, host: str, key_type: str, fingerprint: str, key_base64: str) -> None:
        text = _("the host key of {host} is unknown").format(host=host)
        hint = _(
            "Compare {fingerprint} with the fingerprint shown on the machine itself, then accept it "
            "(“nasclustergui profile trust”)."
        )
        super().__init__(node, text, hint=hint.format(fingerprint=fingerprint), details=f"{key_type} {fingerprint}")
        self.host = host
        self.key_type = key_type
        self.fingerprint = fingerprint
        self.key_base64 = key_base64


class HostKeyChanged(NodeError):
    """The host key differs from the stored one, so the connection is refused.

    The attributes are set by the code that raises the error. They are empty if there is no entry to remove, as with a
    revoked key.

    Attributes:
        host: The name in known_hosts.
        file: The file that contains the stored key.
        line: The line number of the stored key.
        key_type: The type of the key that the host presents now.
        stored_fingerprint: The fingerprint of the stored key.
        presented_fingerprint: The fingerprint of the presented key.
        key_base64: The presented key.
        key_owner: The other node of the cluster whose key was presented, if any.
    """

    may_have_been_sent = False
    host = file = key_type = stored_fingerprint = presented_fingerprint = key_base64 = key_owner = ""
    line = 0


class SudoRefused(NodeError):
    may_have_been_sent = False


class CommandFailed(NasError):
    """A command failed on a node. Secrets appear as ***."""

    def __init__(
        self,
        node: str,
        command: str,
        status: int,
        stderr: str,
        *,
        message: str = "",
        hint: str = "",
        stdout: str = "",
        affected_node: str = "",
    ) -> None:
        """`affected_node` is the node that `message` refers to, if the command ran on a different one."""
        last_line = next((line.strip() for line in reversed(stderr.splitlines()) if line.strip()), "")
        text = message or last_line or _("the command exited with status {status}").format(status=status)
        super().__init__(f"{affected_node or node}: {text}", hint=hint)
        self.node = node
        self.command = command
        self.status = status
        self.stderr = stderr
        tail = "\n".join(part.rstrip() for part in (stdout, stderr) if part.strip())
        self.output = tail
        self.details = f"{node}$ {elide_scripts(command)}\n{tail}\n" + _("exit status {status}").format(status=status)


class LockBusy(CommandFailed):
    """Another operation holds the service's cluster-wide lock."""


class UnexpectedOutput(NasError):
    """The output of a command or an API could not be parsed."""


class ServiceDown(NasError):
    """A daemon is not running or not responding."""


class StoreError(NasError):
    """etcd or Consul rejected a request, has no quorum, or is unreachable.

    Attributes:
        outcome_unknown: The change may or may not have been written. The message says so too.
        login_failed: The user name or password is missing or was rejected.
        permission_denied: The user is authenticated but lacks the permission.
        request_rejected: The store responded and rejected the request.
    """

    def __init__(
        self,
        message: str,
        *,
        hint: str = "",
        details: str = "",
        outcome_unknown: bool = False,
        login_failed: bool = False,
        permission_denied: bool = False,
        request_rejected: bool = False,
    ) -> None:
        super().__init__(message, hint=hint, details=details)
        self.outcome_unknown = outcome_unknown
        self.login_failed = login_failed
        self.permission_denied = permission_denied
        self.request_rejected = request_rejected

    @property
    def is_outage(self) -> bool:
        """Whether the store failed to respond, rather than refusing the login or the request."""
        return not (self.login_failed or self.permission_denied or self.request_rejected)


class ConsulError(StoreError):
    """A request to Consul failed. `status` is the HTTP status or 0, and `reason` is Consul's own text."""

    status = 0
    reason = ""


class InvalidInput(NasError):
    """A form, profile or argument contains an invalid value. `field` identifies it."""

    def __init__(self, message: str, *, field: str = "", hint: str = "", details: str = "") -> None:
        super().__init__(message, hint=hint, details=details)
        self.field = field


def raise_first_invalid(checks: Mapping[str, tuple[bool, str]]) -> None:
    """Raise InvalidInput for the first invalid field. `checks` maps each field to (is invalid, message)."""
    for field, (is_invalid, message) in checks.items():
        if is_invalid:
            raise InvalidInput(message, field=field)


class AlreadyInEffect(InvalidInput):
    """The requested state is already in effect, so there is nothing to do."""


class NameTaken(InvalidInput):
    """The name belongs to an object that differs from the requested one."""


class PartiallyCreated(NameTaken):
    """The object exists as requested, but its creation did not finish. The hint names the remaining steps."""


class NotFound(InvalidInput):
    """No object has that name."""


class PlanOutdated(NasError):
    """The cluster has changed since the plan was built. The step did not run."""


class ReadOnly(NasError):
    """The profile does not allow changes."""


class NotConfirmed(NasError):
    """The plan requires a typed confirmation. Nothing has run."""

    def __init__(self, expected: str) -> None:
        hint = _("Type “{name}” to confirm it.").format(name=expected)
        super().__init__(_("The change was not confirmed. Nothing was done."), hint=hint)


class OutcomeUnknown(NasError):
    """The connection was lost during a change, so it may or may not have been made."""


class AuditFailed(NasError):
    """The audit log cannot be written or read."""


class LockHeld(NasError):
    """Another administrator holds the cluster lock. Nothing has run."""


class LockLost(NasError):
    """The plan stopped between two steps because it lost the cluster lock."""


class Cancelled(Exception):
    """Unwinds an operation that the user cancelled. It is never shown."""
