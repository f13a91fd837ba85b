"""A node reached over SSH, with one connection that all threads share and a few sessions for commands."""

import threading
from contextlib import suppress
from typing import TYPE_CHECKING

from nasclustergui.core.command import DEFAULT_TIMEOUT, Command, Result
from nasclustergui.core.errors import CommandTimeout, InvalidInput, NasError, NodeError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile
from nasclustergui.core.threads import DaemonPool, Deadline, DeadlineExceeded, WakeupEvent
from nasclustergui.core.units import format_duration
from nasclustergui.local.credentials import CredentialCache
from nasclustergui.remote.python_version import check_version, required_python, version_command
from nasclustergui.remote.ssh.link import NodeLink
from nasclustergui.remote.ssh.sessions import SessionPool
from nasclustergui.remote.ssh.sudo import StderrPrompt, Sudo
from nasclustergui.remote.ssh.sudo_refusals import SudoRefusals

if TYPE_CHECKING:
    from nasclustergui.remote.recorders import NodeRecorder
    from nasclustergui.remote.ssh.channel import StreamHandler
    from nasclustergui.remote.ssh.sessions import CommandFactory
    from nasclustergui.remote.ssh.transport import SshChannel, SshTransport

KILL_TIMEOUT = 10.0
MAX_ROOT_SHELL_INPUT = 1 << 20  # Bytes. The shell holds a command's input in memory.
ROOT_SHELL_ATTEMPTS = 3  # Another thread may take the shell that this one has started.


class SshNode:
    def __init__(
        self, profile: NodeProfile, link: NodeLink, credentials: CredentialCache, keepalive_pool: DaemonPool
    ) -> None:
        self.profile = profile
        self.link = link
        self.name = profile.name
        self.host = profile.host
        self._sudo = Sudo(profile.name, credentials)
        self.sudo_refusals = SudoRefusals()
        self._keepalive_pool = keepalive_pool
        self._sessions = SessionPool(profile.name, self._on_abandoned)
        self._kill_sessions = SessionPool(
            profile.name, lambda _line, channel, _pid: channel.terminate_and_close(), limit=1, other_pool=self._sessions
        )
        self._kill_lock = threading.Lock()
        self._checked_pythons: dict[str, SshTransport] = {}  # The connection on which each was recent enough.
        self.recorder: NodeRecorder | None = None

    @property
    def uses_sudo(self) -> bool:
        """Whether the node is connected, as a user other than root."""
        transport = self.link.current_transport()
        return transport is not None and transport.user != "root"

    def retry_now(self) -> None:
        """Reconnect at the user's request, forgetting earlier refusals."""
        self._sudo.forget_refusal()
        self.sudo_refusals.forget()
        self.link.retry_now()

    def prepare_for_polling(self) -> None:
        """Let read-only commands wait briefly for the persistent shell, since polls often start at the same time."""
        self._sessions.waits_for_shell = True

    def run(self, command: Command, job: Job | None = None) -> Result:
        """Run a command and return its result, whatever the exit status.

        After a cancellation or timeout, the command is also killed on the node (see docs/design/ssh.md). Raises
        NodeError or Cancelled.
        """
        if any("\0" in argument for argument in command.argv):
            raise InvalidInput(_("a command cannot contain a null byte"))
        try:
            with self.sudo_refusals.watch(command):
                result = self._run_with_timeout(command, job)
        except NodeError as error:
            # A lost connection is recorded by the link.
            if self.recorder is not None and self.link.current_transport() is not None:
                self.recorder.record_result(self.name, command, error)
            raise
        if self.recorder is not None:
            self.recorder.record_result(self.name, command, result)
        return result

    def require_python(self, command: Command, job: Job | None = None) -> None:
        """Raise PythonTooOld if `run` would refuse the command for that reason. Raises the same errors as `run`."""
        with Deadline(DEFAULT_TIMEOUT, job) as deadline:
            try:
                self._require_python(command, deadline)
            except DeadlineExceeded:
                raise self.timeout_error(DEFAULT_TIMEOUT) from None

    def _require_python(self, command: Command, deadline: Deadline) -> None:
        """Check the version once per connection. Without Python, the command is left to fail or to install it."""
        python = required_python(command)
        if python is None or self._checked_pythons.get(python) is (transport := self._transport(deadline)):
            return
        try:
            result = self._run(version_command(python, as_root=command.needs_root), deadline, self._sessions)
        except DeadlineExceeded as exceeded:
            exceeded.command_was_sent = False
            raise
        except NodeError as error:
            error.may_have_been_sent = False
            raise
        if check_version(self.name, result):
            self._checked_pythons[python] = transport

    def _run_with_timeout(self, command: Command, job: Job | None) -> Result:
        with Deadline(command.timeout, job) as deadline:
            try:
                self._require_python(command, deadline)
                return self._run(command, deadline, self._sessions)
            except DeadlineExceeded as exceeded:
                error = self.timeout_error(command.timeout or 0.0, str(command))
                error.may_have_been_sent = exceeded.command_was_sent
                raise error from None

    def stream(
        self, command: Command, handler: StreamHandler, job: Job, input_ready: WakeupEvent | None = None
    ) -> Result:
        """Stream a command's output to `handler` until it exits. Cancelling the job ends the command.

        The result has no output. This occupies one of the shared sessions, and raises the same errors as `run`.
        Set `input_ready` when the handler has input that is not a reaction to output.
        """
        from nasclustergui.remote.ssh.channel import streaming_factory

        with Deadline(job=job, wakeup=input_ready) as deadline:
            self._require_python(command, deadline)
            return self._run(command, deadline, self._sessions, factory=streaming_factory(handler))

    def open_session(self, deadline: Deadline) -> SshChannel:
        """Open a session outside the pool for commands. Raises NodeError, Cancelled or DeadlineExceeded."""
        return self._sessions.open_unpooled_session(self.link.wait_for_transport(deadline), deadline)

    def timeout_error(self, seconds: float, details: str = "") -> CommandTimeout:
        message = _("no response within {time}").format(time=format_duration(seconds))
        hint = _("The node may be overloaded, or one of its services may be hanging.")
        return CommandTimeout(self.name, message, hint=hint, details=details)

    def _run(
        self,
        command: Command,
        deadline: Deadline,
        sessions: SessionPool,
        *,
        never_prompt: bool = False,
        factory: CommandFactory | None = None,
    ) -> Result:
        """Run the command, with sudo if needed. With `never_prompt`, the sudo password is not asked for."""
        transport = self._transport(deadline)

        def execute(line: str, stdin: bytes, prompt: StderrPrompt | None) -> Result:
            if command.read_only and not (stdin or prompt or factory):
                return sessions.run_read_only(transport, line, deadline)
            return sessions.run(transport, line, stdin, prompt, deadline=deadline, factory=factory)

        if command.needs_root and transport.user != "root":
            is_query = command.read_only or (deadline.job is not None and deadline.job.is_poll)
            if is_query and factory is None and (result := self._run_in_root_shell(command, transport, deadline)):
                return result
            return self._sudo.run(
                command, transport.user, self.host, execute, deadline=deadline, never_prompt=never_prompt
            )
        return execute(command.unmasked_command_line(), command.stdin_with_secret(), prompt=None)

    def _run_in_root_shell(self, command: Command, transport: SshTransport, deadline: Deadline) -> Result | None:
        """Run a query without a sudo call of its own. Return None if it needs one, in which case it has not run."""
        stdin = command.stdin_with_secret()
        if len(stdin) > MAX_ROOT_SHELL_INPUT:
            return None

        def start(line: str, _stdin: bytes, prompt: StderrPrompt | None) -> Result:
            return self._sessions.start_root_shell(transport, line, prompt, deadline)

        line = command.unmasked_command_line()
        for _attempt in range(ROOT_SHELL_ATTEMPTS):
            if result := self._sessions.run_in_root_shell(transport, line, stdin, deadline):
                return result
            if not self._sudo.start_root_shell(transport.user, self.host, start, deadline):
                break
        return None

    def _transport(self, deadline: Deadline) -> SshTransport:
        """Return the connection. An error gets `sent = False`, since the command cannot have reached the node."""
        try:
            return self.link.wait_for_transport(deadline)
        except NodeError as error:
            error.may_have_been_sent = False
            raise

    def _on_abandoned(self, line: str, channel: SshChannel, pid: int | None) -> None:
        self._keepalive_pool.submit(lambda: self._kill(channel, pid, root=line.startswith("sudo ")))

    def _kill(self, channel: SshChannel, pid: int | None, root: bool) -> None:
        """Kill an abandoned command, which would otherwise occupy one of the server's few sessions.

        Closing the channel only ends a command that writes, and SSH signals do not reach root's processes (sshd's
        session_signal_req), so its process group is killed by ID.
        """
        with self._kill_lock:
            channel.terminate_and_close()
            if pid is None or self.link.current_transport() is None:
                return
            kill = Command(("kill", "-TERM", "--", f"-{pid}"), timeout=KILL_TIMEOUT, needs_root=root)
            with Deadline(KILL_TIMEOUT) as deadline, suppress(NasError, DeadlineExceeded):
                self._run(kill, deadline, self._kill_sessions, never_prompt=True)
