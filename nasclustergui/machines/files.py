"""Steps that write files on a node, and postconditions about files."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from dataclasses import replace
from typing import TypeVar

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.machines.scripts import shell

T = TypeVar("T")
# The arguments are pairs of a path and its number of bytes in standard input.
_WRITE_FILES = """umask 022
while [ $# -gt 0 ]; do
  mkdir -p "${1%/*}" && dd of="$1.new" bs="$2" count=1 iflag=fullblock status=none &&
    [ "$(wc -c <"$1.new")" = "$2" ] && mv -f "$1.new" "$1" || { rm -f "$1.new"; exit 1; }
  shift 2
done"""


def write_file_step(node: str, title: str, path: str, text: str, *, replaces_existing: bool) -> Step:
    """Return a step that writes a file. Deleting it is the undo only if it is new."""
    command = Command(("install", "-D", "-m", "0644", "--", "/dev/stdin", path), stdin=text.encode())
    step = Step(title, node, command, driver="nodes", driver_args=SHOW_STDIN).with_postconditions(
        file_content_postcondition(path, text)
    )
    if replaces_existing:
        return replace(step, undo_text=_("Undo: repeat the setup with the previous values"))
    step = replace(step, undo_text=_("Undo: delete the file"), undo_command=Command(("rm", "-f", path)))
    return step.with_postconditions(after_undo=[files_deleted_postcondition(path)])


def write_files_step(node: str, title: str, files: Mapping[str, str]) -> Step:
    """Return a step that writes several world-readable files, by path. The plan shows their names only."""
    contents = [text.encode() for text in files.values()]
    args = (word for path, content in zip(files, contents, strict=True) for word in (path, str(len(content))))
    command = shell(_WRITE_FILES, *args, stdin=b"".join(contents))
    read_checksum = shell('cat -- "$@" | sha256sum | cut -c1-64', *files)
    is_written = command_succeeds(
        _("The files have the new contents"), read_checksum, expected_output=files_checksum(files)
    )
    return Step(title, node, command, driver="nodes").with_postconditions(is_written)


def files_checksum(files: Mapping[str, str]) -> str:
    """Return the SHA-256 checksum of the concatenated contents."""
    return hashlib.sha256("".join(files.values()).encode()).hexdigest()


def file_content_postcondition(path: str, text: str) -> Postcondition:
    """Require that the file has exactly this content."""
    return file_checksum_postcondition(path, hashlib.sha256(text.encode()).hexdigest())


def file_checksum_postcondition(path: str, sha256: str) -> Postcondition:
    command = shell('sha256sum < "$1" | cut -c1-64', path)
    return command_succeeds(_("{file} has the new contents").format(file=path), command, expected_output=sha256)


def files_deleted_postcondition(*paths: str) -> Postcondition:
    """Require that none of these files and directories exists."""
    command = shell('ls -d -- "$@" 2> /dev/null; true', *paths)
    return command_succeeds(_("Deleted: {files}").format(files=", ".join(paths)), command, expected_output="")


def parse_settings(kind: type[T], text: str, *, node: str, path: str) -> T:
    """Parse the JSON in which a setup has stored its settings on a node. Raises UnexpectedOutput."""
    try:
        settings: T = from_json_data(kind, json.loads(text))
    except (ValueError, TypeError, LookupError) as error:
        message = _("{node}: {file} cannot be parsed.").format(node=node, file=path)
        raise UnexpectedOutput(message, details=repr(error)) from error
    return settings
