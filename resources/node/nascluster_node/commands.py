"""Run a command to its end. It never inherits standard input, and its output is captured."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Mapping
from typing import NamedTuple

SEARCH_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


class CommandResult(NamedTuple):
    status: int
    stdout: bytes
    stderr: bytes

    @property
    def text(self) -> str:
        """The standard output, with replacements for what is not UTF-8. Use `stdout` for file names."""
        return self.stdout.decode("utf-8", "replace")

    @property
    def error_text(self) -> str:
        return self.stderr.decode("utf-8", "replace")


class CommandError(OSError):
    """A command gave no usable result. The message names the program, but not its arguments, which may be secret."""


class CommandTimeout(CommandError):
    """A command was killed at its time limit."""


class CommandFailed(CommandError):
    """A command ended with an exit status other than 0."""

    def __init__(self, program: str, result: CommandResult) -> None:
        message = (result.error_text or result.text).strip()
        super().__init__(f"{program} ended with exit status {result.status}: {message}")
        self.result = result


def run_command(
    *argv: str | os.PathLike[str],
    check: bool = True,
    stdin: bytes = b"",
    timeout: float | None = None,
    environment: Mapping[str, str] | None = None,
    directory: str | None = None,
) -> CommandResult:
    """Run a command, by default with this process's environment and working directory.

    Raises CommandError if it cannot start, CommandTimeout, and with `check` also CommandFailed.
    """
    program = os.fspath(argv[0])
    try:
        process = subprocess.run(
            argv, input=stdin, capture_output=True, timeout=timeout, env=environment, cwd=directory, check=False
        )
    except subprocess.TimeoutExpired as error:
        raise CommandTimeout(f"{program} timed out after {error.timeout:.0f} seconds") from None
    except OSError as error:
        raise CommandError(f"{program} cannot be started: {error.strerror}") from error
    result = CommandResult(process.returncode, process.stdout, process.stderr)
    if check and result.status:
        raise CommandFailed(program, result)
    return result
