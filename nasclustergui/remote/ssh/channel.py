"""Channels of a connection: opening one, and running a command in one."""

from __future__ import annotations

import re
import shlex
import time
from collections.abc import Callable
from typing import Protocol

import paramiko

from nasclustergui.core.command import Result
from nasclustergui.core.errors import Cancelled
from nasclustergui.remote.ssh.greeting import END_IT, Greeting
from nasclustergui.remote.ssh.transport import SshChannel, SshTransport
from nasclustergui.remote.sudo import AskedTwice, Prompt
from nasclustergui.remote.waiting import Bell, TimeUp, Watch

CHUNK = 1 << 16
STDERR_KEPT = 1 << 16  # of a command that runs for long
LATE = 0.3  # seconds for the process number of a command that is given up
# Runs "$@" with the same messages everywhere, and with the directories of system commands, which the
# PATH of many a login lacks. Says its process number first, which `exec` keeps: that is how a cancelled
# command is ended. No quote, backslash or newline in it, so any login shell passes it on as it is.
_WRAPPER = END_IT + (
    "PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin LC_ALL=C; export PATH LC_ALL; "
    'echo "@nasclustergui-pid $$" >&2; exec "$@"'
)
_PID = re.compile(rb"@nasclustergui-pid (\d+)\r?\n")


class ChannelRefused(Exception):
    """The server didn't open a channel; its own words. `forbidden`: it opens none of that kind."""

    def __init__(self, said: str, forbidden: bool = False) -> None:
        super().__init__(said)
        self.forbidden = forbidden


def open_channel(
    transport: SshTransport, kind: str, details: tuple[str | int, ...], watch: Watch, window: int = 0
) -> SshChannel:
    """A channel that the server opened. Raises ChannelRefused, SSHException, Cancelled or TimeUp.

    `window`: bytes that may come before they are read; 0 takes the connection's usual.
    """
    channel = transport.begin_channel(kind, details, watch.bell, window)
    try:
        watch.until(lambda: channel.answered)
    except BaseException:
        channel.abandon()
        raise
    if channel.refusal is not None:
        raise ChannelRefused(channel.refusal, channel.forbidden)
    if not channel.ready():
        raise paramiko.SSHException("the connection ended")
    return channel


def wrapped(line: str, reads: bool = True) -> bytes:
    """The command line to send for a command line to run. `reads`: it gets input, else it finds none at once."""
    wrapper = _WRAPPER if reads else f"{_WRAPPER} </dev/null"
    return f"exec sh -c {shlex.quote(wrapper)} sh {line}".encode("utf-8", "surrogateescape")


class Conversation:
    """One command in one channel: sends its input, collects both streams in full, waits for its end.

    Attributes:
        started: the command line was sent, so the command may have run.
        pid: number of its process there, and of its process group; None before it said so.
    """

    def __init__(self, channel: SshChannel, stdin: bytes = b"", prompt: Prompt | None = None) -> None:
        self._channel, self._prompt = channel, prompt
        self._stdin = memoryview(stdin)
        self._out, self._err = bytearray(), bytearray()
        self._greeting = Greeting()
        self._reads = bool(stdin) or prompt is not None  # else nothing is sent after the command line
        self._eof_sent = not self._reads
        self._answered = prompt is None
        self.started = False
        self.pid: int | None = None
        channel.settimeout(0.0)

    def run(self, line: str, watch: Watch) -> Result:
        """Run a command line. Raises SSHException, Cancelled, TimeUp or AskedTwice."""
        watch.check()
        self._channel.request("exec", want_reply=True, text=wrapped(line, self._reads))
        self.started = True
        try:
            watch.until(self._step)
        except (Cancelled, TimeUp):
            self._wait_for_pid(watch.bell)
            raise
        return Result(self._status(), as_text(self._greeting.said + self._out), as_text(self._err))

    def _wait_for_pid(self, bell: Bell) -> None:
        """A command that is given up as soon as it began has yet to say its number; without it, it would go on."""
        end = time.monotonic() + (0.0 if self._channel.ends_with_input else LATE)
        while self.pid is None and not self._channel.ended() and (left := end - time.monotonic()) > 0:
            bell.wait(left)
            self._drain()

    def _step(self) -> bool:
        """Move all data that can be moved now; True when the command is over."""
        ended = self._channel.ended()  # first: what arrives after the look is read below, or next time
        self._drain()
        self._look_for_prompt()  # a wrong answer's second question may come together with the end
        if not ended:
            self._feed()
        return ended

    def _drain(self) -> None:
        while self._channel.recv_ready():
            if data := self._greeting.cut(self._channel.recv(CHUNK)):
                self._received(data)
        while self._channel.recv_stderr_ready():
            self._err += self._channel.recv_stderr(CHUNK)
        if self.pid is None and (said := _PID.search(self._err)):
            self.pid = int(said[1])
            del self._err[: said.end()]  # with what login files said

    def _received(self, data: bytes) -> None:
        self._out += data

    def _look_for_prompt(self) -> None:
        if self._prompt is None or (at := self._err.find(self._prompt.mark)) < 0:
            return
        if self._answered:
            self.pid = None  # no command was started, the end of its input ends sudo
            raise AskedTwice
        del self._err[: at + len(self._prompt.mark)]
        self._answered = True
        self._stdin = memoryview(self._prompt.answer() + bytes(self._stdin))

    def _feed(self) -> None:
        if self._answered and not self._eof_sent and self._send():
            self._eof_sent = True
            self._channel.shutdown_write()

    def _send(self) -> bool:
        """Send as much input as the other side takes now; its window's opening rings the bell. True: that was all."""
        while self._stdin:
            if not self._channel.send_ready():
                return False
            sent = self._channel.send(bytes(self._stdin[:CHUNK]))
            if sent == 0:  # the command doesn't read any more
                break
            self._stdin = self._stdin[sent:]
        return True

    def _status(self) -> int:
        """The exit status, 128 + N after signal N as in a shell, 255 if the server told none."""
        if self._channel.signal:
            self._err += f"\nkilled by signal {self._channel.signal}\n".encode()
        elif self._channel.exit_status < 0:
            if self._channel.cut:
                raise paramiko.SSHException("the connection ended")
            self._err += b"\nended without an exit status\n"
            return 255
        return self._channel.exit_status


class Talk(Protocol):
    """The one who listens. Both are called in the thread that runs the command."""

    def received(self, data: bytes) -> None:
        """It wrote that to its output. While this takes its time, the node can send no more than SSH's window."""

    def to_send(self) -> bytes:
        """What it shall be told now, once; asked after everything that came."""


class Stream(Conversation):
    """Its input stays open until the channel is closed, which is how the command knows that nobody listens."""

    def __init__(self, channel: SshChannel, prompt: Prompt | None, talk: Talk) -> None:
        super().__init__(channel, b"", prompt)
        self._talk = talk
        self._reads, self._eof_sent = True, False
        channel.ends_with_input = True

    def _received(self, data: bytes) -> None:
        self._talk.received(data)

    def _drain(self) -> None:
        super()._drain()
        self.pid = None  # nobody needs to kill it
        del self._err[:-STDERR_KEPT]

    def _feed(self) -> None:
        if not self._answered:
            return
        waiting = bytes(self._stdin) + self._talk.to_send()
        sent = self._channel.send(waiting[:CHUNK]) if waiting and self._channel.send_ready() else 0
        self._stdin = memoryview(waiting[sent:])


def maker(talk: Talk) -> Callable[[SshChannel, bytes, Prompt | None], Conversation]:
    """Makes the conversation of a channel; see `Sessions.run`."""
    return lambda channel, _stdin, prompt: Stream(channel, prompt, talk)


def as_text(data: bytes | bytearray) -> str:
    return data.decode("utf-8", "surrogateescape")
