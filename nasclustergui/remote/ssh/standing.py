"""A shell that stays on a node and runs one reading after the other.

A session for each costs the node sshd's fork and two shells, its login files included, and us a round trip more.
"""

from __future__ import annotations

import re
import secrets

from nasclustergui.core.command import Result
from nasclustergui.remote.ssh.channel import Conversation, as_text, wrapped
from nasclustergui.remote.ssh.transport import SshChannel
from nasclustergui.remote.waiting import Watch

SHELL = "sh -s"
# In brackets: `exec` takes no word for one of the shell's own, and a line that the network cut short runs nothing.
TURN = "(exec {line}) </dev/null; echo {mark}$?; echo {mark} >&2\n"
# The shell counts the lines it was given: the same fault shall read the same each time.
_LINE_NUMBER = re.compile(rb"^(sh: (?:exec: )?(?:line )?)\d+: ", re.MULTILINE)


class StandingShell(Conversation):
    """Used by one thread at a time. After an exception, or once it has `ended`, it is of no more use."""

    def __init__(self, channel: SshChannel) -> None:
        super().__init__(channel)
        self.channel = channel
        self._mark = f"@nasclustergui-{secrets.token_hex(8)}:"
        self._end = re.compile(self._mark.encode() + rb"(\d+)\n\Z")

    def begin(self, watch: Watch) -> bool:
        """Start it; False where the server runs something else in its place."""
        self.channel.request("exec", want_reply=True, text=wrapped(SHELL))
        watch.until(self._has_begun)
        return not self.channel.ended()

    def _has_begun(self) -> bool:
        self._drain()
        return self.pid is not None or self.channel.ended()

    def run(self, line: str, watch: Watch) -> Result:
        """Run a command line. Raises SSHException, Cancelled or TimeUp."""
        self.started = False
        self.channel.listen(watch.bell)
        self._drain()
        del self._out[:], self._err[:]
        watch.check()
        self._stdin = memoryview(TURN.format(line=line, mark=self._mark).encode("utf-8", "surrogateescape"))
        self.started = True
        watch.until(self._step)
        end = self._ended_with()
        if end is None:  # the shell went with the command
            return Result(self._status(), as_text(self._out), as_text(self._err))
        said = _LINE_NUMBER.sub(rb"\g<1>1: ", self._err[: -len(self._mark) - 1])
        return Result(int(end[1]), as_text(self._out[: end.start()]), as_text(said))

    def _step(self) -> bool:
        return super()._step() or self._ended_with() is not None

    def _feed(self) -> None:
        self._send()

    def _ended_with(self) -> re.Match[bytes] | None:
        if not self._err.endswith(f"{self._mark}\n".encode()):
            return None
        return self._end.search(self._out, max(0, len(self._out) - len(self._mark) - len("255\n")))

    def leave(self, watch: Watch) -> None:
        """End it and wait until the server has closed its session. Raises as `run`."""
        self.channel.listen(watch.bell)
        self.channel.shutdown_write()
        watch.until(lambda: self.channel.closed)
