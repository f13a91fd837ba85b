"""Keeps a node's root shells between two commands."""

import threading
from typing import TYPE_CHECKING

from nasclustergui.core.threads import Deadline

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.root_shell import RootShell
    from nasclustergui.remote.ssh.transport import SshTransport


class IdleRootShells:
    """The root shells of one node that are waiting for a command. Thread-safe.

    Closing a shell waits until the server has freed its session, and raises the same errors as running a command.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._shells: list[RootShell] = []

    def add(self, shell: RootShell) -> None:
        with self._lock:
            self._shells.append(shell)

    def take(self, transport: SshTransport, deadline: Deadline) -> RootShell | None:
        """Remove and return the shell that was used last, if there is one. Expired shells are closed."""
        while True:
            with self._lock:
                self._forget_ended(transport)
                if not self._shells:
                    return None
                shell = next((shell for shell in self._shells if shell.has_expired), self._shells[-1])
                self._shells.remove(shell)
            if not shell.has_expired:
                return shell
            shell.close(deadline)

    def close_all_but(self, count: int, transport: SshTransport, deadline: Deadline) -> None:
        """Close the shells that have been idle for longest, until `count` are left."""
        while True:
            with self._lock:
                self._forget_ended(transport)
                if len(self._shells) <= count:
                    return
                shell = self._shells.pop(0)
            shell.close(deadline)

    def _forget_ended(self, transport: SshTransport) -> None:
        self._shells = [
            shell for shell in self._shells if shell.channel.transport is transport and not shell.channel.ended()
        ]
