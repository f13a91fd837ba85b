"""A long-lived shell on a node that runs read-only commands one after another.

A session per command would cost the node an sshd fork and two shells with their login scripts, and us an extra round
trip.
"""

import re
import secrets

from nasclustergui.core.command import Result
from nasclustergui.core.threads import Deadline
from nasclustergui.remote.ssh.channel import ChannelCommand, as_text, wrap_command
from nasclustergui.remote.ssh.sudo import StderrPrompt
from nasclustergui.remote.ssh.transport import SshChannel

SHELL = "sh -s"
# The subshell keeps `exec` from running a builtin, and keeps a truncated line from running at all.
COMMAND_TEMPLATE = "(exec {line}) </dev/null; echo {mark}$?; echo {mark} >&2\n"
# Normalizes the shell's line counter, so that the same error always has the same text.
_LINE_NUMBER = re.compile(rb"^(sh: (?:exec: )?(?:line )?)\d+: ", re.MULTILINE)


class PersistentShell(ChannelCommand):
    """A persistent shell, for one thread at a time.

    It is unusable after an exception or once its channel has ended.
    """

    def __init__(self, channel: SshChannel, prompt: StderrPrompt | None = None) -> None:
        super().__init__(channel, prompt=prompt)
        self.channel = channel
        self._mark = f"@nasclustergui-{secrets.token_hex(8)}:"
        self._end = re.compile(self._mark.encode() + rb"(\d+)\n\Z")

    def start(self, deadline: Deadline) -> bool:
        """Start the shell. Return False if the server runs a forced command instead."""
        self.channel.request("exec", want_reply=True, text=wrap_command(SHELL))
        deadline.wait_until(self._has_started)
        return not self.channel.ended()

    def _has_started(self) -> bool:
        self._drain_output()
        return self.pid is not None or self.channel.ended()

    def run(self, line: str, deadline: Deadline) -> Result:
        """Run a command line. Raises SSHException, Cancelled or DeadlineExceeded."""
        return self._run_script(COMMAND_TEMPLATE.format(line=line, mark=self._mark), deadline)

    def _run_script(self, script: str, deadline: Deadline) -> Result:
        self.started = False
        self.channel.set_wakeup_event(deadline.wakeup)
        self._drain_output()
        del self._out[:], self._err[:]
        deadline.raise_if_expired_or_cancelled()
        self._stdin = memoryview(script.encode("utf-8", "surrogateescape"))
        self.started = True
        deadline.wait_until(self._pump)
        end = self._end_marker()
        if end is None:  # The shell exited along with the command.
            return Result(self._exit_status(), as_text(self._out), as_text(self._err))
        stderr = _LINE_NUMBER.sub(rb"\g<1>1: ", self._err[: -len(self._mark) - 1])
        return Result(int(end[1]), as_text(self._out[: end.start()]), as_text(stderr))

    def _pump(self) -> bool:
        return super()._pump() or self._end_marker() is not None

    def _feed_stdin(self) -> None:
        self._send()

    def _end_marker(self) -> re.Match[bytes] | None:
        if not self._err.endswith(f"{self._mark}\n".encode()):
            return None
        return self._end.search(self._out, max(0, len(self._out) - len(self._mark) - len("255\n")))

    def close(self, deadline: Deadline) -> None:
        """End the shell and wait until the server has closed its session. Raises the same errors as `run`."""
        self.channel.set_wakeup_event(deadline.wakeup)
        self.channel.shutdown_write()
        deadline.wait_until(lambda: self.channel.closed)
