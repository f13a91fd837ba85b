"""Commands to run on a node and their results, as plain data."""

import shlex
from collections.abc import Callable
from dataclasses import dataclass, field, replace

from nasclustergui.core.errors import CommandFailed
from nasclustergui.core.masking import mask_arguments
from nasclustergui.core.secret import Secret, hide_secrets, secrets_held
from nasclustergui.core.stored import stored_as

__all__ = ["DEFAULT_TIMEOUT", "Command", "Query", "Result", "Secret", "check_result", "hide_secrets", "secrets_held"]


DEFAULT_TIMEOUT = 30.0


@dataclass(frozen=True)
class LocalFile:
    """A file on this workstation, or one that it fetches from `node`, and the SHA-256 checksum that it must have."""

    path: str
    sha256: str
    node: str = ""

    @property
    def location(self) -> str:
        return f"{self.node}:{self.path}" if self.node else self.path


@stored_as(lock_name="lock", needs_root="root")
@dataclass(frozen=True)
class Command:
    """A command as a list of arguments, so that nothing needs to be quoted by hand.

    Attributes:
        argv: The arguments. `str(command)` quotes them for the shell and for display.
        timeout: Seconds until `CommandTimeout`. None waits until the job is cancelled.
        needs_root: Whether it needs root privileges. sudo is used if the login user is not root.
        lock_name: The cluster-wide lock that it takes, such as "gluster", or "" for none.
        stdin: Its standard input.
        stdin_secret: An extra input line after `stdin` that is never shown. It keeps secrets out of `argv`.
        include_in_recording: False for logs, which are large and stay on the nodes.
        read_only: Whether it changes nothing and leaves no process running, so that it can share an SSH session.
        stdin_file: A file that the driver "nodes" sends as its standard input. See `machines.upload`.
        finishes_before_undo: Whether cancelling its step waits for it, because the undo relies on its having run.
        identifying_words: If set, playback finds its result by only this many leading words of `argv`, since the rest
            and the input differ between releases.
    """

    argv: tuple[str, ...]
    timeout: float | None = DEFAULT_TIMEOUT
    needs_root: bool = True
    lock_name: str = ""
    stdin: bytes = field(default=b"", repr=False)
    stdin_secret: Secret | None = field(default=None, repr=False)
    include_in_recording: bool = True
    read_only: bool = field(default=False, compare=False)
    stdin_file: LocalFile | None = None
    finishes_before_undo: bool = field(default=False, compare=False)
    identifying_words: int = field(default=0, compare=False)

    @property
    def has_secret(self) -> bool:
        """Whether the command contains a secret, either declared or detected by pattern."""
        return self.has_declared_secret or self.masked_argv != self.argv

    @property
    def has_declared_secret(self) -> bool:
        return self.stdin_secret is not None or any(isinstance(argument, Secret) for argument in self.argv)

    @property
    def masked_argv(self) -> tuple[str, ...]:
        """The arguments with every secret replaced by ***, safe to show and store."""
        return mask_arguments(self.argv)

    def __str__(self) -> str:
        return shlex.join(self.masked_argv)

    def as_side_effect_free(self) -> Command:
        """Return a copy with `read_only` set, which may share an SSH session."""
        return replace(self, read_only=True)

    def unmasked_command_line(self) -> str:
        """Return the command line to execute. Unlike `str()`, it contains secrets in plain text."""
        return shlex.join(argument.reveal() if isinstance(argument, Secret) else argument for argument in self.argv)

    def stdin_with_secret(self) -> bytes:
        return self.stdin + (
            self.stdin_secret.reveal().encode("utf-8", "surrogateescape") + b"\n" if self.stdin_secret else b""
        )


@dataclass(frozen=True)
class Result:
    """The result of a command. Output is decoded with `surrogateescape`, since file names need not be UTF-8.

    `at` is the Unix time of the result if it comes from a recording.
    """

    status: int
    stdout: str
    stderr: str = ""
    at: float | None = field(default=None, compare=False)


@dataclass(frozen=True)
class Query[T]:
    """A read-only command together with the parser for its output.

    The parser receives the whole Result, because many tools report failure with exit status 0.
    """

    command: Command
    parse: Callable[[Result], T]


def check_result(node: str, command: Command, result: Result) -> Result:
    """Return the result, or raise CommandFailed if its exit status is not 0."""
    if result.status:
        raise CommandFailed(node, str(command), result.status, result.stderr, stdout=result.stdout)
    return result
