"""Reads TOML files with `tomllib`, giving readable error messages, and writes them with `tomlkit`."""

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.json_limits import check_json_limits
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.core.units import format_size
from nasclustergui.local.files import FileRefused, read_limited, write_private

MAX_FILE_BYTES = 1024 * 1024
MAX_KEY_PARTS = 16

STRING_OR_COMMENT = re.compile(
    r'"""(?:[^"\\]++|\\.|"(?!""))*"{0,5}'
    r"|'''(?:[^']++|'(?!''))*'{0,5}"
    r'|"(?:[^"\\\n]++|\\.)*"?'
    r"|'[^'\n]*+'?"
    r"|#[^\n]*+",
    re.DOTALL,
)
_UNESCAPED_WINDOWS_PATH = re.compile(r'"(?:[A-Za-z]:|~|\\\\[^\\]+)\\[^\\]')  # from a drive, the home or a server
_LONG_KEY = re.compile(rf"(?:\.[^.=,\n]*+){{{MAX_KEY_PARTS}}}")


def read_toml(path: Path) -> dict[str, Any]:
    """Parse a TOML file. Raises InvalidInput if it is missing, unreadable, not UTF-8 or not TOML."""
    return parse_toml(read_text(path), display_path(path))


def read_text(path: Path) -> str:
    """Read one of the application's text files.

    Raises InvalidInput if it is missing, unreadable, too large or not UTF-8.
    """
    try:
        if not path.is_file():
            raise InvalidInput(_not_a_file_message(path), hint=_("Check the path."))
        data = read_limited(path, MAX_FILE_BYTES)
    except FileRefused as error:
        raise _too_large(display_path(path)) from error
    except (OSError, ValueError) as error:
        raise file_error(_("{file} cannot be read: {reason}."), path, error) from error
    return decode_text(data, display_path(path), field="", allow_appended_utf16=True)


def _too_large(source: str) -> InvalidInput:
    return InvalidInput(
        _("{file} is too large: the limit is {size}.").format(file=source, size=format_size(MAX_FILE_BYTES))
    )


def _not_a_file_message(path: Path) -> str:
    if path.is_dir():
        return _("{file} is a directory, not a file.").format(file=display_path(path))
    if path.exists():
        return _("{file} is not a regular file.").format(file=display_path(path))
    return _("The file {file} does not exist.").format(file=display_path(path))


def write_text(path: Path, text: str) -> None:
    """Replace the file atomically. Raises InvalidInput, leaving the old file in place."""
    try:
        write_private(path, text)
    except OSError as error:
        raise file_error(_("{file} cannot be written: {reason}."), path, error) from error


def file_error(template: str, path: Path, error: Exception) -> InvalidInput:
    """Build an error from a message template, the file and the system's reason."""
    reason = os_error_text(error) if isinstance(error, OSError) else error
    return InvalidInput(template.format(file=display_path(path), reason=reason), details=repr(error))


def parse_toml(text: str, source: str) -> dict[str, Any]:
    """Parse TOML text. `source` names it in error messages."""
    import tomllib  # Takes a few milliseconds, which a start without files can save.

    if len(text) > MAX_FILE_BYTES:
        raise _too_large(source)
    try:
        _check_nesting(text)
        return tomllib.loads(text)
    except (ValueError, RecursionError) as error:  # ValueError covers TOMLDecodeError and numbers with 5,000 digits.
        message = _("{file} is not valid TOML: {reason}.").format(file=source, reason=str(error).rstrip("."))
        hint = windows_path_hint(text) or _("Correct the line, or save the file again from the application.")
        raise InvalidInput(message, hint=hint) from error


def windows_path_hint(text: str) -> str:
    """Return a hint if the text has a path in double quotes whose backslashes TOML takes for escapes, or else ""."""
    if any(_UNESCAPED_WINDOWS_PATH.match(found[0]) for found in STRING_OR_COMMENT.finditer(text)):
        return _("Put a path with backslashes in single quotes.")
    return ""


def _check_nesting(text: str) -> None:
    """Raise ValueError if the text exceeds the limits.

    `tomllib` needs memory quadratic in the number of a key's parts.
    """
    structure = STRING_OR_COMMENT.sub("", text)
    if _LONG_KEY.search(structure):
        raise ValueError(_("A key has more than {n} parts.").format(n=MAX_KEY_PARTS))
    check_json_limits(structure.encode("ascii", "replace"))  # Arrays and inline tables use the same brackets as JSON.


def display_path(path: Path | str) -> str:
    """Return the path for use in a message, without line breaks or undecodable bytes."""
    return "".join(char if char.isprintable() else "\N{REPLACEMENT CHARACTER}" for char in str(path))


def format_toml(data: Mapping[str, Any]) -> str:
    """Format a mapping as a TOML document."""
    import tomlkit  # Takes about 50 ms, and only writing needs it.

    return tomlkit.dumps(data)
