"""Data types for a terminal: its connection status, the processes that run in it, and their working directories."""

import shlex
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.errors import NasError
from nasclustergui.core.text import printable
from nasclustergui.subsystem import NodeComponent

UNKNOWN_PROGRAM = "?"


class TerminalPhase(StrEnum):
    """The connection status of a terminal's shell."""

    CONNECTING = "connecting"
    OPEN = "open"
    UNRESPONSIVE = "silent"  # the node is not responding; the shell may still exist
    LOST = "lost"  # the connection was lost, and the shell with it
    ENDED = "ended"  # the shell exited
    FAILED = "failed"  # no shell could be opened; see the error
    CLOSED = "closed"


@dataclass(frozen=True)
class TerminalProgram:
    """A program that replaces the login shell, such as a shell in a container. `title` is the name of its tab."""

    title: str
    argv: tuple[str, ...]

    def command_line(self) -> bytes:
        """Return the line to send to the login shell.

        It uses `exec`, so the user never drops to the node's shell unnoticed.
        """
        return f" exec {shlex.join(map(printable, self.argv))}\n".encode()


@dataclass(frozen=True)
class ShellProcesses:
    """The processes in a terminal, as last reported by the node.

    Attributes:
        foreground: The name of the foreground process, "" if that is the shell itself, or `UNKNOWN_PROGRAM`.
        background: The names of the background processes.
        directories: The working directories of the shell and its processes, where readable.
        read_at: The monotonic time of the reading.
    """

    foreground: str = ""
    background: tuple[str, ...] = ()
    directories: tuple[str, ...] = ()
    read_at: float = field(default_factory=time.monotonic)

    @property
    def program_names(self) -> tuple[str, ...]:
        """The names of all processes that closing the terminal would end."""
        return ((self.foreground,) if self.foreground else ()) + self.background


@dataclass(frozen=True)
class TerminalStatus:
    """The status of a terminal session.

    Attributes:
        since: Unix time of the last change of `phase`.
        exit_status: The exit status of a shell that has exited, None if unknown.
        error: Why there is no shell.
        shell_count: The number of shells opened so far, including the current one.
        opened_at: Unix time at which the current shell was opened.
    """

    phase: TerminalPhase = TerminalPhase.CONNECTING
    since: float = 0.0
    exit_status: int | None = None
    error: NasError | None = None
    shell_count: int = 0
    opened_at: float = 0.0


def parse_shell_processes(text: str) -> ShellProcesses | None:
    """Parse one report of the watch loop in `remote.ssh.login_shell`. Return None if the node could not provide one.

    The lines are "s GROUP FOREGROUND" for the shell's process groups, "p GROUP NAME" for each descendant, and "d
    DIRECTORY".
    """
    groups: list[str] | None = None
    running: list[tuple[str, str]] = []
    directories: list[str] = []
    for line in text.splitlines():
        kind, _blank, rest = line.partition(" ")
        if kind == "s" and len(rest.split()) == 2:
            groups = rest.split()
        elif kind == "p":
            group, _blank, name = rest.partition(" ")
            running.append((group, name))
        elif kind == "d" and rest.startswith("/"):
            directories.append(rest)
    if groups is None:
        return None
    shell_group, foreground_group = groups
    foreground = ""
    if foreground_group != shell_group:
        foreground = next((name for group, name in running if group == foreground_group), "") or UNKNOWN_PROGRAM
    background = [name for group, name in running if name and group not in (shell_group, foreground_group)]
    return ShellProcesses(foreground, tuple(dict.fromkeys(background)), tuple(dict.fromkeys(directories)))


def find_protected_directory(
    directories: Iterable[str], protected: Sequence[NodeComponent]
) -> tuple[str, NodeComponent] | None:
    """Return the first directory that is inside a protected path, together with the component that owns that path."""
    for directory in directories:
        clean = directory.removesuffix(" (deleted)").rstrip("/") or "/"
        for component in protected:
            path = component.path.rstrip("/")
            if path and (clean == path or clean.startswith(path + "/")):
                return clean, component
    return None
