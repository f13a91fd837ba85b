"""The oldest Python that the scripts and programs in `resources/` run on, and the commands that depend on it."""

import re

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NodeError
from nasclustergui.core.i18n import _

MINIMUM_PYTHON = (3, 9)
SYSTEM_PYTHON = "/usr/bin/python3"
_MAX_SEARCHED_INPUT = 1 << 20  # bytes
# How scripts and unit files start the application's Python code.
_PYTHON_CALL = re.compile(rb"python3 -[IEB]")
_VERSION = re.compile(r"Python ((\d+)\.(\d+)\S*)")


class PythonTooOld(NodeError):
    may_have_been_sent = False


def required_python(command: Command) -> str | None:
    """Return the interpreter that the command runs or installs a program for, or None if it needs no Python."""
    if command.argv[0] in ("python3", SYSTEM_PYTHON):
        return command.argv[0]
    text = " ".join(command.argv).encode("utf-8", "surrogateescape") + command.stdin[:_MAX_SEARCHED_INPUT]
    if call := _PYTHON_CALL.search(text):
        return SYSTEM_PYTHON if text.endswith(b"/usr/bin/", 0, call.start()) else "python3"
    return None


def version_command(python: str, *, as_root: bool) -> Command:
    return Command((python, "-V"), needs_root=as_root, include_in_recording=False, read_only=True)


def check_version(node: str, result: Result) -> bool:
    """Return whether `version_command` has found Python. Raises PythonTooOld."""
    version = _VERSION.match(result.stdout)
    if version and (int(version[2]), int(version[3])) < MINIMUM_PYTHON:
        minimum = ".".join(map(str, MINIMUM_PYTHON))
        message = _("Python {minimum} or later is required, but {version} is installed")
        hint = _("Upgrade the node's operating system.")
        raise PythonTooOld(node, message.format(minimum=minimum, version=version[1]), hint=hint)
    return version is not None
