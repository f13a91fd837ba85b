"""An interactive login shell on a node, with a pseudo-terminal and its own connection.

The node's shared connection is dropped after a few seconds of silence to keep the cluster's state fresh, which would
kill every program in a terminal. This connection is only given up when TCP gives up, or when it stays silent long after
the shared connection has recovered. A terminal also holds its session for hours, and sshd allows only ten per
connection.
"""

import shlex
import time
from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING

from nasclustergui.core.errors import NasError, Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.core.threads import Deadline, DeadlineExceeded, WakeupEvent
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.remote.ssh.login_output import ECHO_BEGIN_MARKER, LoginOutputFilter
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.sessions import open_session

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.transport import SshChannel, SshTransport

TERM = "xterm-256color"
# The receive window. It limits both our buffering and the output that still arrives after Ctrl-C.
WINDOW = 1 << 17
CHUNK_BYTES = 1 << 15
OPEN_TIMEOUT = 20.0
MAX_REPLY_BYTES = 1 << 16


class LoginShell:
    """One login shell. Use it from a single thread; calls may block while the network is stalled.

    `wakeup` is set whenever something happens, and may be set from any thread to wake the waiting one.
    """

    def __init__(self, node: str, transport: SshTransport, channel: SshChannel, wakeup: WakeupEvent) -> None:
        self.node = node
        self._transport = transport
        self._channel = channel
        self.wakeup = wakeup
        self.user = transport.user
        channel.settimeout(0.0)
        channel.set_wakeup_event(wakeup)

    def start(self, columns: int, lines: int) -> None:
        """Request the pseudo-terminal and the shell. A refusal closes the channel."""
        self._channel.request_shell(TERM, columns, lines, {"LC_CTYPE": "C.UTF-8", "COLORTERM": "truecolor"})

    def read(self) -> bytes:
        """Return up to `CHUNK_BYTES` bytes of available output, without blocking."""
        if not self._channel.recv_ready():
            return b""
        return self._channel.recv(CHUNK_BYTES)

    def write(self, data: bytes) -> int:
        """Send as much as the peer accepts now, and return the number of bytes sent."""
        if not data or not self._channel.send_ready():
            return 0
        with suppress(OSError):
            return self._channel.send(data[:CHUNK_BYTES])
        return 0

    def resize(self, columns: int, lines: int) -> None:
        import paramiko

        with suppress(paramiko.SSHException, OSError, EOFError):
            self._channel.resize_pty(columns, lines)

    def ping(self) -> None:
        self._transport.ping()

    @property
    def last_received_at(self) -> float:
        """The monotonic time of the last received packet."""
        return self._transport.last_received_at

    @property
    def is_finished(self) -> bool:
        """Whether the shell has exited or the connection was lost, and all output has been read."""
        return self._channel.ended() and not self._channel.recv_ready()

    @property
    def exit_status(self) -> int | None:
        """The shell's exit status, or None if it reported none."""
        status = self._channel.exit_status
        return status if status >= 0 else None

    @property
    def connection_lost(self) -> bool:
        """Whether the connection was lost, as opposed to the shell exiting."""
        return self._channel.disconnected and self._channel.exit_status < 0

    def connection_error(self) -> Unreachable:
        reason = self._transport.drop_reason or self._transport.disconnect_message
        return Unreachable(self.node, reason or _("the connection was lost"))

    def process_probe(self) -> ProcessProbe:
        return ProcessProbe(self._transport, self.wakeup)

    def drop_connection(self) -> None:
        self._transport.drop(_("the node is not responding"))

    def close(self) -> None:
        """Close the shell and its connection. Its programs receive SIGHUP."""
        if self._transport.is_active() and time.monotonic() - self._transport.last_received_at < 1.0:
            self._channel.close()  # This could block on a stalled network.
        self._transport.drop()


# A POSIX shell loop that reports which programs run in a terminal and in which directories, one reply per request line.
#
# It runs on the terminal's connection, whose sshd process is the parent of both the loop and the terminal's shell, so
# it finds the shell without interacting with it. It needs Linux's /proc; elsewhere the replies are empty. Only root can
# see the directories of other users' processes, such as those started with sudo.
REQUEST = b"?\n"
END = b"\n@end\n"

# - `look` reads a process's name and groups, `kids` lists its children, and `below` prints all its descendants.
# - `read` gets a process's children without starting a process, so each reply starts only one readlink.
# - At most 40 processes are inspected, which includes the top of even a large build.
# - It is one line without single quotes, exclamation marks or double backslashes, so that any login shell passes it on
#   unchanged.
_SCRIPT = ECHO_BEGIN_MARKER + (
    "PATH=$PATH:/usr/bin:/bin; LC_ALL=C; export PATH LC_ALL; "
    # The PID, then the fields after the name: state, parent, group, session, terminal, foreground group.
    "look() { read -r stat 2>/dev/null </proc/$1/stat || return 1; name=${stat#*(}; name=${name%)*}; "
    'set -- "$1" ${stat##*) }; group=$4; front=$7; }; '
    "below() { kids $1; for kid in $k; do [ $n -lt 40 ] || return; n=$((n + 1)); "
    'look $kid && printf "p %s %s\\n" "$group" "$name" && all="$all /proc/$kid/cwd"; below $kid; done; }; '
    "kids() { k=; read -r k 2>/dev/null </proc/$1/task/$1/children; }; "
    "while read -r q; do kids $PPID; for shell in $k; do [ $shell = $$ ] && continue; n=0; all=/proc/$shell/cwd; "
    'look $shell || continue; printf "s %s %s\\n" "$group" "$front"; below $shell; '
    'readlink $all 2>/dev/null | while read -r d; do printf "d %s\\n" "$d"; done; break; done; '
    'printf "\\n@end\\n"; done'
)

COMMAND = f"exec sh -c {shlex.quote(_SCRIPT)}"


class ProcessProbe:
    """Runs the process-reporting loop in a second session on a shell's connection.

    Never blocks, and reports nothing if the server refuses the session.
    """

    def __init__(self, transport: SshTransport, wakeup: WakeupEvent) -> None:
        self._channel = transport.begin_channel("session", (), wakeup)
        self._started = False
        self.reply_pending = False  # Whether a reply is outstanding.
        self._data = bytearray()
        self._login_output = LoginOutputFilter()

    def send_request(self) -> None:
        """Send a request, unless a reply is outstanding."""
        if self._channel.refusal_reason is not None or self._channel.closed or self.reply_pending:
            return
        if not self._started:
            if not self._channel.is_open():
                return
            self._channel.settimeout(0.0)
            self._channel.request("exec", want_reply=True, text=COMMAND)
            self._started = True
        self.reply_pending = self._channel.try_send(REQUEST)

    def poll_reply(self) -> str | None:
        """Return the reply once it is complete, otherwise None."""
        while self._started and self._channel.recv_ready():
            self._data += self._login_output.strip(self._channel.recv(CHUNK_BYTES))
        if not self._data.endswith(END):
            if len(self._data) > MAX_REPLY_BYTES:
                self._channel.close()
                self._data.clear()
            return None
        text = self._data[: -len(END)].decode("utf-8", "surrogateescape")
        self._data.clear()
        self.reply_pending = False
        return text


class ShellOpener:
    """Opens login shells on the nodes of a cluster. Thread-safe."""

    def __init__(self, nodes: SshNodes) -> None:
        self._nodes = nodes

    def open(self, node: str, columns: int, lines: int, wakeup: WakeupEvent) -> LoginShell:
        """Connect and start a shell. Blocks, and may prompt for a password. Raises NodeError."""
        transport = self._nodes.connect_separately(node)
        try:
            with Deadline(OPEN_TIMEOUT) as deadline:
                shell = LoginShell(node, transport, open_session(node, transport, deadline, WINDOW), wakeup)
            shell.start(columns, lines)
        except DeadlineExceeded as exceeded:
            transport.drop()
            raise Unreachable(node, _("the SSH server refused to open a session")) from exceeded
        except BaseException:
            transport.drop()
            raise
        return shell

    def is_online(self, node: str) -> bool:
        return self._nodes.link_info(node).state is LinkState.ONLINE

    def add_connection_listener(self, node: str, changed: Callable[[], None]) -> Callable[[], None]:
        """Call `changed` from any thread when the node's connection state changes.

        Return a function that unsubscribes it.
        """
        return self._nodes.add_connection_listener(lambda name, _info: changed() if name == node else None)


def as_shell_error(node: str, error: Exception) -> NasError:
    if isinstance(error, NasError):
        return error
    return Unreachable(node, _("the connection was lost"), details=repr(error))
