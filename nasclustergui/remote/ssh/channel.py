"""Opens SSH channels and runs commands in them."""

import re
import shlex
import time
from collections.abc import Callable
from typing import Protocol

import paramiko

from nasclustergui.core.command import Result
from nasclustergui.core.errors import Cancelled
from nasclustergui.core.threads import Deadline, DeadlineExceeded, WakeupEvent
from nasclustergui.remote.ssh.login_output import ECHO_BEGIN_MARKER, LoginOutputFilter
from nasclustergui.remote.ssh.sudo import PromptRepeated, StderrPrompt
from nasclustergui.remote.ssh.transport import SshChannel, SshTransport

CHUNK_BYTES = 1 << 16
STDERR_KEPT = 1 << 16  # Bytes kept for a long-running command.
PID_TIMEOUT = 0.3  # Seconds to wait for the PID of a command that is being aborted.
# Runs "$@" with the C locale and with the sbin directories, which many login PATHs lack. It first prints its PID, which
# `exec` preserves, so that a cancelled command can be killed. It contains no single quote, backslash or newline, so any
# login shell passes it on unchanged.
_WRAPPER = ECHO_BEGIN_MARKER + (
    "PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin LC_ALL=C; export PATH LC_ALL; "
    'echo "@nasclustergui-pid $$" >&2; exec "$@"'
)
_PID = re.compile(rb"@nasclustergui-pid (\d+)\r?\n")


class ChannelRefused(Exception):
    """The server refused to open a channel. `forbidden` means that it allows no channels of that type."""

    def __init__(self, message: str, forbidden: bool = False) -> None:
        super().__init__(message)
        self.forbidden = forbidden


def open_channel(
    transport: SshTransport, kind: str, details: tuple[str | int, ...], deadline: Deadline, window: int = 0
) -> SshChannel:
    """Open a channel. Raises ChannelRefused, SSHException, Cancelled or DeadlineExceeded.

    `window` is the receive window in bytes, or 0 for the connection's default.
    """
    channel = transport.begin_channel(kind, details, deadline.wakeup, window)
    try:
        deadline.wait_until(lambda: channel.open_request_finished)
    except BaseException:
        channel.terminate_and_close()
        raise
    if channel.refusal_reason is not None:
        raise ChannelRefused(channel.refusal_reason, channel.forbidden)
    if not channel.is_open():
        raise paramiko.SSHException("the connection ended")
    return channel


def wrap_command(line: str, has_input: bool = True) -> bytes:
    """Wrap a command line for sending. Without `has_input`, its standard input is /dev/null."""
    wrapper = _WRAPPER if has_input else f"{_WRAPPER} </dev/null"
    return f"exec sh -c {shlex.quote(wrapper)} sh {line}".encode("utf-8", "surrogateescape")


class ChannelCommand:
    """Runs one command in one channel: sends its input, collects all of its output and waits for it to exit.

    Attributes:
        started: Whether the command line was sent, so that the command may have run.
        pid: Its process and process group ID on the node, or None until it is known.
    """

    def __init__(self, channel: SshChannel, stdin: bytes = b"", prompt: StderrPrompt | None = None) -> None:
        self._channel = channel
        self._prompts = [] if prompt is None else prompt.with_following()  # Those that are still expected.
        self._password_prompt = b""  # Set once a password has been sent.
        self._prompt_ending = b""
        self._input_after_prompts = stdin
        self._stdin = memoryview(b"" if self._prompts else stdin)
        self._out = bytearray()
        self._err = bytearray()
        self._login_filter = LoginOutputFilter()
        self._has_input = bool(stdin) or prompt is not None  # Otherwise nothing is sent after the command line.
        self._eof_sent = not self._has_input
        self.started = False
        self.pid: int | None = None
        channel.settimeout(0.0)

    def run(self, line: str, deadline: Deadline) -> Result:
        """Run a command line. Raises SSHException, Cancelled, DeadlineExceeded or PromptRepeated."""
        deadline.raise_if_expired_or_cancelled()
        self._channel.request("exec", want_reply=True, text=wrap_command(line, self._has_input))
        self.started = True
        try:
            deadline.wait_until(self._pump)
        except Cancelled, DeadlineExceeded:
            self._wait_for_pid(deadline.wakeup)
            raise
        self._err = self._err.removeprefix(self._prompt_ending)
        return Result(self._exit_status(), as_text(self._login_filter.preamble + self._out), as_text(self._err))

    def _wait_for_pid(self, wakeup: WakeupEvent) -> None:
        """Wait briefly for the PID of a command that was aborted right after its start, or it could not be killed."""
        end = time.monotonic() + (0.0 if self._channel.exits_on_close else PID_TIMEOUT)
        while self.pid is None and not self._channel.ended() and (remaining := end - time.monotonic()) > 0:
            wakeup.wait(remaining)
            self._drain_output()

    def _pump(self) -> bool:
        """Transfer all available data. Return True once the command has ended."""
        ended = self._channel.ended()  # Check first: data that arrives later is read below or on the next call.
        self._drain_output()
        self._answer_prompt()  # The repeated prompt after a wrong password may arrive with the exit.
        if not ended:
            self._feed_stdin()
        return ended

    def _drain_output(self) -> None:
        while self._channel.recv_ready():
            if data := self._login_filter.strip(self._channel.recv(CHUNK_BYTES)):
                self._received(data)
        while self._channel.recv_stderr_ready():
            self._err += self._channel.recv_stderr(CHUNK_BYTES)
        if self.pid is None and (match := _PID.search(self._err)):
            self.pid = int(match[1])
            del self._err[: match.end()]  # Also drops the output of login scripts.

    def _received(self, data: bytes) -> None:
        self._out += data

    def _answer_prompt(self) -> None:
        """Answer the first expected prompt that has appeared. Those before it will not come any more."""
        if self._password_prompt and self._password_prompt in self._err:
            self.pid = None  # No command was started; EOF ends sudo.
            raise PromptRepeated
        prompt = next((prompt for prompt in self._prompts if prompt.prompt_text in self._err), None)
        if prompt is None:
            return
        del self._err[: self._err.index(prompt.prompt_text) + len(prompt.prompt_text)]
        self._prompts = prompt.with_following()[1:]
        # sudo-rs continues with "] Password: ", and ends that line once it has the answer.
        self._prompt_ending = b"\n" if prompt.is_for_password and self._err.startswith(b"]") else b""
        if prompt.is_for_password:
            self._password_prompt = prompt.prompt_text
            self._err.clear()  # The command has not started yet.
        following_input = b"" if self._prompts else self._input_after_prompts
        self._stdin = memoryview(bytes(self._stdin) + prompt.get_answer() + following_input)
        self._answer_prompt()

    def _feed_stdin(self) -> None:
        if not self._eof_sent and self._send() and not self._prompts:
            self._eof_sent = True
            self._channel.shutdown_write()

    def _send(self) -> bool:
        """Send as much input as the peer's window allows. Return True if all of it was sent."""
        while self._stdin:
            if not self._channel.send_ready():
                return False
            sent = self._send_chunk()
            if sent == 0:  # The command has closed its input, or has exited.
                break
            self._stdin = self._stdin[sent:]
        return True

    def _send_chunk(self) -> int:
        """Send the next piece of input and return its length, or 0 if the channel has closed meanwhile.

        The exit status then shows whether the command has ended or the connection was lost.
        """
        try:
            return self._channel.send(bytes(self._stdin[:CHUNK_BYTES]))
        except OSError:
            if not self._channel.closed:
                raise
            return 0

    def _exit_status(self) -> int:
        """Return the exit status: 128 + N after signal N, as in a shell, or 255 if the server sent none."""
        if self._channel.exit_signal:
            self._err += f"\nkilled by signal {self._channel.exit_signal}\n".encode()
        elif self._channel.exit_status < 0:
            if self._channel.disconnected:
                raise paramiko.SSHException("the connection ended")
            self._err += b"\nended without an exit status\n"
            return 255
        return self._channel.exit_status


class StreamHandler(Protocol):
    """The consumer of a streaming command. Its methods are called in the thread that runs the command."""

    def received(self, data: bytes) -> None:
        """Handle output. While this blocks, the node can send no more than the SSH window."""

    def to_send(self) -> bytes:
        """Return new input for the command. Called after each batch of output."""


class StreamingCommand(ChannelCommand):
    """A streaming command. Its input stays open until the channel closes, which tells the command to exit."""

    def __init__(self, channel: SshChannel, prompt: StderrPrompt | None, handler: StreamHandler) -> None:
        super().__init__(channel, b"", prompt)
        self._handler = handler
        self._has_input = True
        self._eof_sent = False
        channel.exits_on_close = True

    def _received(self, data: bytes) -> None:
        self._handler.received(data)

    def _drain_output(self) -> None:
        super()._drain_output()
        self.pid = None  # It exits on EOF, so it need not be killed.
        del self._err[:-STDERR_KEPT]

    def _feed_stdin(self) -> None:
        if not self._prompts:
            self._stdin = memoryview(bytes(self._stdin) + self._handler.to_send())
        self._send()


def streaming_factory(handler: StreamHandler) -> Callable[[SshChannel, bytes, StderrPrompt | None], ChannelCommand]:
    """Return a factory for streaming commands; see `SessionPool.run`."""
    return lambda channel, _stdin, prompt: StreamingCommand(channel, prompt, handler)


def as_text(data: bytes | bytearray) -> str:
    return data.decode("utf-8", "surrogateescape")
