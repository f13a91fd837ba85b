"""Limits the concurrent sessions on a node's connection, and kills commands that were abandoned."""

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import TYPE_CHECKING

from nasclustergui.core.command import Result
from nasclustergui.core.errors import NodeError, Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.core.threads import AdaptiveSemaphore, Deadline, DeadlineExceeded
from nasclustergui.remote.ssh.idle_shells import IdleRootShells
from nasclustergui.remote.ssh.sudo import StderrPrompt

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.channel import ChannelCommand
    from nasclustergui.remote.ssh.persistent_shell import PersistentShell
    from nasclustergui.remote.ssh.root_shell import RootShell
    from nasclustergui.remote.ssh.transport import SshChannel, SshTransport

    CommandFactory = Callable[[SshChannel, bytes, StderrPrompt | None], ChannelCommand]

MAX_SESSIONS = 7  # sshd's MaxSessions is 10; the rest are for the persistent shell, the sampler and `kill`.
SHELL_WAIT = 0.2  # Seconds. A new session costs the node more than most polled commands do.
RETRY_DELAYS = (0.02, 0.1, 0.3, 0.6)  # Seconds. sshd counts a session until it has processed our close.

# Receives the command line, its channel and its PID.
AbandonHandler = Callable[[str, "SshChannel", int | None], None]


class SessionPool:
    """Runs command lines on one node. Thread-safe.

    `on_abandoned` is called, in the caller's thread, for an abandoned command that may still be running.
    Idle root shells count towards the limit, and are closed when their sessions are needed. Those of `other_pool` are
    closed too if the server refuses a session.
    """

    def __init__(
        self, node: str, on_abandoned: AbandonHandler, limit: int = MAX_SESSIONS, other_pool: SessionPool | None = None
    ) -> None:
        self._node = node
        self._on_abandoned = on_abandoned
        self._slots = AdaptiveSemaphore(limit)
        self._root_shells = IdleRootShells()
        self._other_pool = other_pool
        self._shell: PersistentShell | None = None
        self._shell_slot = AdaptiveSemaphore(1)
        self.waits_for_shell = False  # Whether a command waits briefly if the shell is busy.
        # A connection whose server has no spare session or cannot run the shell.
        self._no_shell_on: SshTransport | None = None

    def run(
        self,
        transport: SshTransport,
        line: str,
        stdin: bytes,
        prompt: StderrPrompt | None,
        deadline: Deadline,
        factory: CommandFactory | None = None,
    ) -> Result:
        """Run a command line in a new session. `factory` replaces the default ChannelCommand.

        Raises Unreachable, Cancelled, DeadlineExceeded or PromptRepeated.
        """
        from nasclustergui.remote.ssh.channel import ChannelCommand

        command: ChannelCommand | None = None
        with self._translate_errors(transport, lambda: command is not None and command.started):
            channel = self._open(transport, deadline)
            try:
                command = (factory or ChannelCommand)(channel, stdin, prompt)
                return command.run(line, deadline)
            finally:
                self._slots.release()
                if not channel.ended():
                    self._on_abandoned(line, channel, None if command is None else command.pid)

    def run_read_only(self, transport: SshTransport, line: str, deadline: Deadline) -> Result:
        """Run a read-only command in the persistent shell or, if that is busy, in a new session."""
        if transport is not self._no_shell_on and self._acquire_shell(deadline):
            try:
                if (shell := self._persistent_shell(transport, deadline)) is not None:
                    with (
                        self._translate_errors(transport, lambda: shell.started),
                        self._kill_shell_on_error(shell, line),
                    ):
                        return shell.run(line, deadline)
            finally:
                self._shell_slot.release()
        return self.run(transport, line, stdin=b"", prompt=None, deadline=deadline)

    def start_root_shell(
        self, transport: SshTransport, line: str, prompt: StderrPrompt | None, deadline: Deadline
    ) -> Result:
        """Start a root shell with this sudo command line, and keep it if the status is 0. Raises as `run`."""
        from nasclustergui.remote.ssh.root_shell import RootShell

        with self._translate_errors(transport):
            channel = self._open(transport, deadline)
            try:
                shell = RootShell(channel, line, prompt)
                with self._keep_root_shell(shell):
                    return shell.start_through_sudo(deadline)
            finally:
                self._slots.release()

    def run_in_root_shell(self, transport: SshTransport, line: str, stdin: bytes, deadline: Deadline) -> Result | None:
        """Run a command line in an idle root shell, or return None if there is none. Raises as `run`."""
        with self._translate_errors(transport):
            self._slots.acquire(deadline)
        try:
            with self._translate_errors(transport):
                shell = self._root_shells.take(transport, deadline)
            if shell is None:
                return None
            with self._translate_errors(transport, lambda: shell.started), self._keep_root_shell(shell):
                return shell.run_with_input(line, stdin, deadline)
        finally:
            self._slots.release()

    @contextmanager
    def _keep_root_shell(self, shell: RootShell) -> Iterator[None]:
        """Keep the shell for the next command, or kill it along with an abandoned one."""
        try:
            yield
        except BaseException:
            if not shell.channel.ended():
                self._on_abandoned(shell.sudo_line, shell.channel, shell.pid)
            raise
        self._root_shells.add(shell)

    def open_unpooled_session(self, transport: SshTransport, deadline: Deadline) -> SshChannel:
        """Open a session outside the pool's limit. If the server has none to spare, wait as a command would."""
        from nasclustergui.remote.ssh.channel import ChannelRefused, open_channel

        with self._translate_errors(transport):
            with suppress(ChannelRefused):
                return open_channel(transport, "session", (), deadline)
            channel = self._open(transport, deadline)
            self._slots.release()
            return channel

    def _acquire_shell(self, deadline: Deadline) -> bool:
        """Reserve the persistent shell, or return False if it stays busy. Raises Cancelled."""
        if self._shell_slot.try_acquire():
            return True
        if self.waits_for_shell:
            with suppress(DeadlineExceeded), Deadline(SHELL_WAIT, deadline.job) as brief:
                self._shell_slot.acquire(brief)
                return True
        return False

    def _persistent_shell(self, transport: SshTransport, deadline: Deadline) -> PersistentShell | None:
        """Return the connection's persistent shell, starting it if needed, or None if that is not possible."""
        from nasclustergui.remote.ssh.channel import ChannelRefused, open_channel
        from nasclustergui.remote.ssh.persistent_shell import PersistentShell

        shell = self._shell
        if shell is not None and shell.channel.transport is transport and not shell.channel.ended():
            return shell
        with self._translate_errors(transport), suppress(ChannelRefused):
            self._shell = shell = PersistentShell(open_channel(transport, "session", (), deadline))
            with self._kill_shell_on_error(shell, line=""):
                if shell.start(deadline):
                    return shell
        self._shell = None
        self._no_shell_on = transport
        return None

    @contextmanager
    def _kill_shell_on_error(self, shell: PersistentShell, line: str) -> Iterator[None]:
        """Kill the shell along with an abandoned command, since they are in the same process group."""
        try:
            yield
        except BaseException:
            self._shell = None
            if not shell.channel.ended():
                self._on_abandoned(line, shell.channel, shell.pid)
            raise

    @contextmanager
    def _translate_errors(
        self, transport: SshTransport, was_sent: Callable[[], bool] = lambda: False
    ) -> Iterator[None]:
        """Translate errors in the block, and mark whether the command had been sent."""
        import paramiko  # Already imported at this point.

        try:
            yield
        except DeadlineExceeded as exceeded:
            exceeded.command_was_sent = was_sent()
            raise
        except (paramiko.SSHException, EOFError, OSError) as error:
            raise connection_lost_error(self._node, transport, error, command_sent=was_sent()) from error

    def _open(self, transport: SshTransport, deadline: Deadline) -> SshChannel:
        """Take a slot and open a session.

        If the server allows fewer sessions than expected, wait for one of ours to end.
        """
        from nasclustergui.remote.ssh.channel import ChannelRefused

        pauses = iter(RETRY_DELAYS)
        while True:
            self._slots.acquire(deadline)
            try:
                self._root_shells.close_all_but(self._slots.free_count, transport, deadline)
                return self._open_channel(transport, deadline)
            except ChannelRefused as error:
                others_open = self._slots.try_lower_limit()
                self._slots.release()
                if others_open:
                    continue
                if (pause := next(pauses, None)) is None:
                    message = _("the SSH server refused to open a session")
                    hint = _("Earlier commands may still be running, or MaxSessions is too low (the default is 10).")
                    refusal = Unreachable(self._node, message, hint=hint, details=str(error))
                    refusal.may_have_been_sent = False
                    raise refusal from error
                sleep = time.sleep if deadline.job is None else deadline.job.sleep
                sleep(pause)
            except BaseException:
                self._slots.release()
                raise

    def _open_channel(self, transport: SshTransport, deadline: Deadline) -> SshChannel:
        """Open a session.

        If the server refuses, close the idle root shells and give up the persistent shell for good to free one. Raises
        as `open_channel`.
        """
        from nasclustergui.remote.ssh.channel import ChannelRefused, open_channel

        with suppress(ChannelRefused):
            return open_channel(transport, "session", (), deadline)
        (self._other_pool or self)._root_shells.close_all_but(0, transport, deadline)
        self._no_shell_on = transport
        self._shell_slot.acquire(deadline)
        try:
            shell = self._shell
            self._shell = None
            if shell is not None:
                shell.close(deadline)
        finally:
            self._shell_slot.release()
        return open_channel(transport, "session", (), deadline)


def open_session(node: str, transport: SshTransport, deadline: Deadline, window: int = 0) -> SshChannel:
    """Open a session on a dedicated connection, such as a terminal's. For `window`, see `SshTransport.begin_channel`.

    Raises NodeError, Cancelled or DeadlineExceeded.
    """
    import paramiko

    from nasclustergui.remote.ssh.channel import ChannelRefused, open_channel

    try:
        return open_channel(transport, kind="session", details=(), deadline=deadline, window=window)
    except ChannelRefused as error:
        raise NodeError(node, _("the SSH server refused to open a session"), details=str(error)) from error
    except (paramiko.SSHException, EOFError, OSError) as error:
        raise connection_lost_error(node, transport, error, command_sent=False) from error


def connection_lost_error(node: str, transport: SshTransport, error: Exception, command_sent: bool) -> Unreachable:
    """Build the error for a lost connection."""
    reason = transport.drop_reason or transport.disconnect_message
    if command_sent:
        hint = _("The command may still be running on the node. Check its state before you try again.")
        return Unreachable(
            node, _("the connection was lost while a command was running"), hint=hint, details=reason or str(error)
        )
    unsent = Unreachable(node, reason or _("the connection was lost"), details=str(error))
    unsent.may_have_been_sent = False
    return unsent
