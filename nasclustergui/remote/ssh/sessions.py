"""Sessions of one node's connection: a few at a time, ended there when nobody waits any more."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import TYPE_CHECKING

from nasclustergui.core.command import Result
from nasclustergui.core.errors import NodeError, Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.remote.sudo import Prompt
from nasclustergui.remote.waiting import Slots, TimeUp, Watch

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.channel import Conversation
    from nasclustergui.remote.ssh.standing import StandingShell
    from nasclustergui.remote.ssh.transport import SshChannel, SshTransport

    Make = Callable[[SshChannel, bytes, Prompt | None], Conversation]

MAX_SESSIONS = 7  # sshd's MaxSessions is 10: the others are for the standing shell, the sampler, and to end a command
PAUSES = (0.02, 0.1, 0.3, 0.6)  # seconds: sshd counts a session until it has dealt with our close of it

# (the command line, its process number there)
Ending = Callable[[str, "SshChannel", int | None], None]


class Sessions:
    """Runs command lines. Thread-safe. `end` is called, by the thread that leaves it, for one that may still run."""

    def __init__(self, node: str, end: Ending, limit: int = MAX_SESSIONS) -> None:
        self._node, self._end = node, end
        self._slots = Slots(limit)
        self._shell: StandingShell | None = None
        self._shell_turn = Slots(1)
        self._no_shell_on: SshTransport | None = None  # its server has no session to spare, or runs no such shell

    def run(
        self,
        transport: SshTransport,
        line: str,
        stdin: bytes,
        prompt: Prompt | None,
        watch: Watch,
        make: Make | None = None,
    ) -> Result:
        """`make`: the conversation, if not the usual one. Raises Unreachable, Cancelled, TimeUp, AskedTwice."""
        from nasclustergui.remote.ssh.channel import Conversation

        talk: Conversation | None = None
        with self._told(transport, lambda: talk is not None and talk.started):
            channel = self._open(transport, watch)
            try:
                talk = (make or Conversation)(channel, stdin, prompt)
                return talk.run(line, watch)
            finally:
                self._slots.release()
                if not channel.ended():
                    self._end(line, channel, None if talk is None else talk.pid)

    def read(self, transport: SshTransport, line: str, watch: Watch) -> Result:
        """As `run`, for a command that only reads: in the standing shell, unless that is busy."""
        if transport is not self._no_shell_on and self._shell_turn.take():
            try:
                if (shell := self._standing(transport, watch)) is not None:
                    with self._told(transport, lambda: shell.started), self._given_up(shell, line):
                        return shell.run(line, watch)
            finally:
                self._shell_turn.release()
        return self.run(transport, line, b"", None, watch)

    def beside(self, transport: SshTransport, watch: Watch) -> SshChannel:
        """A session that takes no slot. Where the server has none to spare, it waits as a command does."""
        from nasclustergui.remote.ssh.channel import ChannelRefused, open_channel

        with self._told(transport, bool):
            with suppress(ChannelRefused):
                return open_channel(transport, "session", (), watch)
            channel = self._open(transport, watch)
            self._slots.release()
            return channel

    def _standing(self, transport: SshTransport, watch: Watch) -> StandingShell | None:
        """The shell of that connection, started if need be; None where there can be none."""
        from nasclustergui.remote.ssh.channel import ChannelRefused, open_channel
        from nasclustergui.remote.ssh.standing import StandingShell

        shell = self._shell
        if shell is not None and shell.channel.transport is transport and not shell.channel.ended():
            return shell
        with self._told(transport, bool), suppress(ChannelRefused):
            self._shell = shell = StandingShell(open_channel(transport, "session", (), watch))
            with self._given_up(shell, ""):
                if shell.begin(watch):
                    return shell
        self._shell, self._no_shell_on = None, transport
        return None

    @contextmanager
    def _given_up(self, shell: StandingShell, line: str) -> Iterator[None]:
        """The shell ends with a command that nobody waits for: they are one process group."""
        try:
            yield
        except BaseException:
            self._shell = None
            if not shell.channel.ended():
                self._end(line, shell.channel, shell.pid)
            raise

    @contextmanager
    def _told(self, transport: SshTransport, sent: Callable[[], bool]) -> Iterator[None]:
        """What goes wrong in here says whether the command was sent."""
        import paramiko  # loaded by now

        try:
            yield
        except TimeUp as late:
            late.sent = sent()
            raise
        except (paramiko.SSHException, EOFError, OSError) as error:
            raise broken(self._node, transport, error, started=sent()) from error

    def _open(self, transport: SshTransport, watch: Watch) -> SshChannel:
        """A session and a slot for it. If the server allows fewer than we thought, wait for one of ours to end."""
        from nasclustergui.remote.ssh.channel import ChannelRefused

        pauses = iter(PAUSES)
        while True:
            self._slots.acquire(watch)
            try:
                return self._session(transport, watch)
            except ChannelRefused as error:
                others = self._slots.shrink()
                self._slots.release()
                if others:
                    continue
                if (pause := next(pauses, None)) is None:
                    said = _("the SSH server opens no session")
                    hint = _("Earlier commands may still run there, or its MaxSessions is too low (10 is usual).")
                    raise Unreachable(self._node, said, hint=hint, details=str(error)) from error
                (watch.job or time).sleep(pause)
            except BaseException:
                self._slots.release()
                raise

    def _session(self, transport: SshTransport, watch: Watch) -> SshChannel:
        """Where the server refuses one, the standing shell gives up its own for good. Raises as `open_channel`."""
        from nasclustergui.remote.ssh.channel import ChannelRefused, open_channel

        with suppress(ChannelRefused):
            return open_channel(transport, "session", (), watch)
        self._no_shell_on = transport
        self._shell_turn.acquire(watch)
        try:
            shell, self._shell = self._shell, None
            if shell is not None:
                shell.leave(watch)
        finally:
            self._shell_turn.release()
        return open_channel(transport, "session", (), watch)


def open_session(node: str, transport: SshTransport, watch: Watch, window: int = 0) -> SshChannel:
    """A session on a connection without commands, a terminal's; `window`: see `SshTransport.begin_channel`.

    Raises NodeError, Cancelled, TimeUp.
    """
    import paramiko

    from nasclustergui.remote.ssh.channel import ChannelRefused, open_channel

    try:
        return open_channel(transport, "session", (), watch, window)
    except ChannelRefused as error:
        raise NodeError(node, _("the SSH server opens no session"), details=str(error)) from error
    except (paramiko.SSHException, EOFError, OSError) as error:
        raise broken(node, transport, error, started=False) from error


def broken(node: str, transport: SshTransport, error: Exception, started: bool) -> Unreachable:
    """The error for a connection that ended; `started`: a command had been sent."""
    reason = transport.ended_because or transport.goodbye
    if started:
        hint = _("The command may still run there. Look at the state before trying again.")
        return Unreachable(node, _("the connection broke while a command ran"), hint=hint, details=reason or str(error))
    never_left = Unreachable(node, reason or _("the connection broke"), details=str(error))
    never_left.sent = False
    return never_left
