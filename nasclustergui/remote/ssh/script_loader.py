"""Passes a script to sudo on standard input, because sudo writes all its arguments to the node's log.

sudo runs a small loader, which reads the command line and replaces itself with that command. The loader's own arguments
are only for the log: they repeat the command with a digest in place of each long argument.
"""

import hashlib
import re
from dataclasses import replace

from nasclustergui.core.command import Command

MAX_LOGGED_ARGUMENT = 256  # characters
READY_MARKER = "@nasclustergui-ready"
_INTERPRETERS = frozenset({"sh", "bash", "python3", "perl", "awk"})
# `read` consumes nothing after the line, and fails if the line is incomplete.
LOADER = f'echo {READY_MARKER} >&2; IFS= read -r line && line=$(printf %b "$line") && eval "exec $line"'
_NEEDS_ESCAPE = re.compile(rb"[^ -\[\]-~]")  # All but printable ASCII, and the backslash.


def loader_for(command: Command) -> Command | None:
    """Return the loader that stands for the command in sudo's log, or None if the command has no long script."""
    has_interpreter = False
    for argument in map(str, command.argv):
        if has_interpreter and len(argument) > MAX_LOGGED_ARGUMENT:
            return replace(command, argv=("sh", "-c", LOADER, "sh", *map(_abbreviate, command.masked_argv)))
        has_interpreter = has_interpreter or argument.rpartition("/")[2] in _INTERPRETERS
    return None


def loader_input(command: Command) -> bytes:
    """Return the line that makes the loader run the command. It contains the command's secrets."""
    return escape_for_printf(command.unmasked_command_line().encode("utf-8", "surrogateescape")).encode() + b"\n"


def escape_for_printf(data: bytes) -> str:
    """Return one line of ASCII from which `printf %b` restores the data."""
    return _NEEDS_ESCAPE.sub(lambda match: b"\\0%03o" % match[0][0], data).decode("ascii")


def _abbreviate(argument: str) -> str:
    if len(argument) <= MAX_LOGGED_ARGUMENT:
        return argument
    return "sha256:" + hashlib.sha256(argument.encode("utf-8", "surrogateescape")).hexdigest()[:12]
