"""Long-lived shells that sudo has started, in which a user other than root polls a node.

sudo and PAM log three lines for every call, however short, so a call per query would fill the node's journal.
"""

import shlex
import time
from typing import TYPE_CHECKING

from nasclustergui.core.command import Result
from nasclustergui.core.threads import Deadline
from nasclustergui.remote.ssh.channel import as_text, wrap_command
from nasclustergui.remote.ssh.persistent_shell import PersistentShell
from nasclustergui.remote.ssh.script_loader import escape_for_printf
from nasclustergui.remote.ssh.sudo import ROOT_SHELL_LIFETIME, StderrPrompt

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.transport import SshChannel

# The output passes through two `cat`s, so that a command ends as it does in a session of its own: when all its
# processes have closed their output. Nothing that it leaves behind can then write into the output of the next one.
# Descriptor 3 carries its output past the first `cat`, 4 its exit status, and 5 is the shell's own output.
ROOT_COMMAND_TEMPLATE = (
    "{{ status=$({{ {{ {{ printf %b {stdin} 2>/dev/null | (exec {line}) 2>&1 >&3 3>&- 4>&- 5>&-; echo $? >&4; }}"
    " | cat >&2; }} 3>&1 | cat >&5; }} 4>&1); }} 5>&1; echo {mark}${{status:-255}}; echo {mark} >&2\n"
)


class RootShell(PersistentShell):
    """A persistent shell that runs as root. `sudo_line` is the command line that starts it."""

    def __init__(self, channel: SshChannel, sudo_line: str, prompt: StderrPrompt | None) -> None:
        super().__init__(channel, prompt)
        self.sudo_line = sudo_line
        self._started_at = time.monotonic()

    @property
    def has_expired(self) -> bool:
        return time.monotonic() - self._started_at >= ROOT_SHELL_LIFETIME

    def start_through_sudo(self, deadline: Deadline) -> Result:
        """Start the shell. The status is 0 if it is ready. Raises the same errors as `ChannelCommand.run`."""
        self.channel.request("exec", want_reply=True, text=wrap_command(self.sudo_line))
        deadline.wait_until(lambda: self._pump() or not self._prompts)
        if self.channel.ended():
            return Result(self._exit_status() or 1, as_text(self._out), as_text(self._err))
        return Result(0, stdout="")

    def run_with_input(self, line: str, stdin: bytes, deadline: Deadline) -> Result:
        """Run a command line. Raises SSHException, Cancelled or DeadlineExceeded."""
        escaped = shlex.quote(escape_for_printf(stdin))
        return self._run_script(ROOT_COMMAND_TEMPLATE.format(line=line, stdin=escaped, mark=self._mark), deadline)
