"""Makes up for shells that treat paths in arguments differently from a POSIX shell.

cmd and Windows PowerShell do not expand "~", and no shell does in `--file=~/name`. Git Bash and MSYS2 turn every
argument that looks like a Unix path into a Windows path, even a key or a path on a node.
"""

import os
import re
import sys
from argparse import Action, ArgumentError, ArgumentParser, Namespace
from collections.abc import Callable

from nasclustergui.core.home_paths import expand_home
from nasclustergui.core.i18n import _

# /key becomes C:/Program Files/Git/key, also after "=". The list /a:/data becomes A:\;C:\Program Files\Git\data.
_CONVERTED_PATH = re.compile(r"(?:^|[=,])[A-Za-z]:/(?!/)|;[A-Za-z]:\\|(?:^|=)[A-Za-z]:\\.*;")


def set_local_when(parser: ArgumentParser, dest: str, condition: Callable[[Namespace], bool]) -> None:
    """State when an argument is a path on this workstation. By default, those shown as FILE or FOLDER are."""
    (action,) = (action for action in parser._actions if action.dest == dest)
    action.is_local = condition  # type: ignore[attr-defined]


def resolve_paths(action: Action, options: Namespace) -> None:
    """Expand "~" if the argument is a local path. Otherwise, raise ArgumentError if the shell has made it one."""
    value = getattr(options, action.dest, None)
    if not _is_local_path(action, options):
        if _shell_converts_paths():
            _refuse_converted(action, value)
    elif isinstance(value, str):
        setattr(options, action.dest, _local_path(value))
    elif isinstance(value, list):
        setattr(options, action.dest, [_local_path(path) for path in value])


def _shell_converts_paths() -> bool:
    """Return whether the command comes from Git Bash or MSYS2, with path conversion on."""
    is_off = "MSYS_NO_PATHCONV" in os.environ or os.environ.get("MSYS2_ARG_CONV_EXCL") == "*"
    return _is_msys() and not is_off


def _is_msys() -> bool:
    return sys.platform == "win32" and "MSYSTEM" in os.environ


def _local_path(path: str) -> str:
    r"""With conversion off, Git Bash passes ~/name as /c/Users/…, which Windows would take for C:\c\Users."""
    if _is_msys() and (drive := re.match(r"/([A-Za-z])(?:/|$)", path)):
        return f"{drive[1].upper()}:/{path[drive.end() :]}"
    return expand_home(path)


def _is_local_path(action: Action, options: Namespace) -> bool:
    if condition := getattr(action, "is_local", None):
        return bool(condition(options))
    placeholder = str(action.metavar or action.dest.upper())
    return placeholder in ("FILE", "FOLDER", "PROFILE") or placeholder.endswith("_FILE")


def _refuse_converted(action: Action, value: object) -> None:
    """Refuse instead of converting back, because the original is unknown: /c/data and C:/data both arrive as one."""
    if isinstance(value, list | tuple):
        for item in value:
            _refuse_converted(action, item)
    elif isinstance(value, str) and _CONVERTED_PATH.search(value):
        text = _(
            "Git Bash or MSYS2 has probably turned this into a Windows path: “{value}”. "
            "To pass arguments unchanged, put {setting} before the command."
        )
        raise ArgumentError(action, text.format(value=value, setting="MSYS2_ARG_CONV_EXCL='*'"))
