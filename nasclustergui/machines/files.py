"""Steps that write files on a node, and postconditions about files."""

import hashlib
import json
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import PurePosixPath

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, FileChange, Risk, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import load_compact_script, load_script
from nasclustergui.machines.scripts import shell

NO_BACKUP = "none"  # A value of `backup_suffix`
# The arguments are pairs of a path and its number of bytes in standard input.
_REPLACE_EACH = 'while [ $# -gt 0 ]; do replace_file --size "$2" "$1" || exit; shift 2; done'
_APPEND_KEPT_LINES = 'cat && { [ ! -e "$2" ] || sed -n "$1p" "$2"; }'
_WHOLE_FILE = "-0"  # as a size for `head -c`


def with_replace_file(script: str) -> str:
    """Prepend the shell function `replace_file` (resources/files/replace.sh) to a script."""
    return load_compact_script("files", "replace.sh") + script


def with_restore_file(script: str) -> str:
    """Prepend the shell function `restore_file` (resources/files/restore.sh) to a script."""
    return load_compact_script("files", "restore.sh") + script


def replace_file_command(
    path: str,
    content: str | bytes,
    *,
    old: str | bytes | None = None,
    mode: str = "",
    owner: str = "",
    secret: Secret | None = None,
    keep_lines: str = "",
    filter_argv: Sequence[str] = (),
    validate: Sequence[str] = (),
    reload: Command | None = None,
    backup_suffix: str = "",
    follow_link: bool = True,
) -> Command:
    """Return the command that replaces or creates a file atomically, or fails and leaves it as it is.

    Args:
        path: Missing directories are created.
        content: Sent as standard input.
        old: The exact content that the file must still have. A missing file counts as empty.
        mode: The mode to set. By default it is kept, a new file gets 644, and a file with a `secret` gets 600.
        owner: The USER or USER:GROUP to set. By default it is kept.
        secret: Follows the content, with a line feed. Neither it nor its length or checksum is shown.
        keep_lines: A sed address. These lines of the previous file follow the content, and never leave the node.
        filter_argv: A command that turns the complete input into the file's content, instead of `keep_lines`.
        validate: A command that must accept the new file, whose temporary path is appended.
        reload: Runs afterwards. If it fails, the command fails and the new file stays.
        backup_suffix: Keep the previous file as PATH + suffix instead of the hidden `.NAME.old~`, or `NO_BACKUP`.
        follow_link: Whether the target of a symbolic link is replaced, rather than the link itself.
    """
    data = _as_bytes(content)
    if keep_lines:
        filter_argv = shell(_APPEND_KEPT_LINES, keep_lines, path).argv
    options = {
        "--size": str(len(data)),
        "--extra-lines": str(secret.count("\n") + 1) if secret else "",
        "--mode": mode or ("600" if secret else ""),
        "--owner": owner,
        "--expect": "" if old is None else _checksum(old),
        "--validate": shlex.join(validate),
        "--backup": backup_suffix,
        "--link": "" if follow_link else "replace",
    }
    command = _file_command(with_replace_file('replace_file "$@"'), options, reload, path, *filter_argv)
    return replace(command, stdin=data, stdin_secret=secret, finishes_before_undo=True)


def restore_file_command(
    path: str,
    written: str | bytes,
    *,
    is_prefix: bool = False,
    reload: Command | None = None,
    backup_suffix: str = "",
) -> Command:
    """Return the command that puts the backup back, or deletes a file that was new.

    It does nothing unless the file has the `written` content or, with `is_prefix`, starts with it.
    """
    options = {
        "--written": _checksum(written),
        "--size": str(len(_as_bytes(written))) if is_prefix else "",
        "--backup": backup_suffix,
    }
    return _file_command(with_restore_file('restore_file "$@"'), options, reload, path)


def _file_command(script: str, options: Mapping[str, str], reload: Command | None, *args: str) -> Command:
    words = [word for option, value in options.items() if value for word in (option, value)]
    if reload is None:
        return shell(script, *words, *args)
    return shell(script, *words, "--reload", str(reload), *args, timeout=reload.timeout)


def replace_file_step(
    node: str,
    title: str,
    path: str,
    content: str | bytes,
    *,
    old: str | bytes | None = None,
    mode: str = "",
    owner: str = "",
    secret: Secret | None = None,
    keep_lines: str = "",
    validate: Sequence[str] = (),
    reload: Command | None = None,
    backup_suffix: str = "",
    show_content: bool = True,
    can_undo: bool = True,
    risk: Risk = Risk.SAFE,
) -> Step:
    """Return a step that runs `replace_file_command`, with its postcondition and undo.

    The plan shows a diff if `old` is given, and neither diff nor content without `show_content`. There is no undo
    without a backup, for a file that is known to stay the same, or for one that consists of a secret.
    """
    data = _as_bytes(content)
    old_data = None if old is None else _as_bytes(old)
    is_prefix = bool(secret or keep_lines)
    command = replace_file_command(
        path,
        data,
        old=old,
        mode=mode,
        owner=owner,
        secret=secret,
        keep_lines=keep_lines,
        validate=validate,
        reload=reload,
        backup_suffix=backup_suffix,
    )
    step = Step(
        title,
        node,
        command,
        driver="nodes",
        risk=risk,
        driver_args=SHOW_STDIN if show_content else {},
        file_change=FileChange(path, old_data, data) if show_content and old_data is not None else None,
        postconditions=(file_content_postcondition(path, data, is_prefix=is_prefix),),
    )
    if not can_undo or backup_suffix == NO_BACKUP or old_data == data or (is_prefix and not data):
        return step
    undo = restore_file_command(path, data, is_prefix=is_prefix, reload=reload, backup_suffix=backup_suffix)
    return replace(
        step,
        undo_text=_("Undo: restore the previous file") if old else _("Undo: restore the previous state"),
        undo_command=undo,
        undo_postconditions=(_file_is_restored(path, old_data, data, is_prefix=is_prefix),),
    )


def _file_is_restored(path: str, old: bytes | None, written: bytes, *, is_prefix: bool) -> Postcondition:
    description = _("The change to {file} is undone").format(file=path)
    if old:
        return replace(file_content_postcondition(path, old), description=description)
    size = str(len(written)) if is_prefix else _WHOLE_FILE
    return command_succeeds(description, shell(load_script("files", "is_restored.sh"), path, _checksum(written), size))


def with_backups(*paths: str) -> tuple[str, ...]:
    """Return the paths and the hidden files that replacing them leaves behind, for a command that deletes them."""
    files = map(PurePosixPath, paths)
    hidden = (str(file.with_name(f".{file.name}.{kind}~")) for file in files for kind in ("old", "same"))
    return (*paths, *hidden)


def write_files_step(node: str, title: str, files: Mapping[str, str]) -> Step:
    """Return a step that replaces several files, each one atomically. The plan shows their names only."""
    contents = [text.encode() for text in files.values()]
    args = (word for path, content in zip(files, contents, strict=True) for word in (path, str(len(content))))
    timeout = max(30.0, 10.0 * len(files))  # Each file is flushed to the disk, which is slow on a busy node.
    command = shell(with_replace_file(_REPLACE_EACH), *args, stdin=b"".join(contents), timeout=timeout)
    read_checksum = shell('cat -- "$@" | sha256sum | cut -c1-64', *files)
    is_written = command_succeeds(
        _("The files have the new contents"), read_checksum, expected_output=files_checksum(files)
    )
    return Step(title, node, command, driver="nodes").with_postconditions(is_written)


def files_checksum(files: Mapping[str, str]) -> str:
    """Return the SHA-256 checksum of the concatenated contents."""
    return _checksum("".join(files.values()))


def _checksum(content: str | bytes) -> str:
    return hashlib.sha256(_as_bytes(content)).hexdigest()


def _as_bytes(content: str | bytes) -> bytes:
    return content.encode("utf-8", "surrogateescape") if isinstance(content, str) else content


def file_content_postcondition(path: str, content: str | bytes, *, is_prefix: bool = False) -> Postcondition:
    """Require that the file has exactly this content or, with `is_prefix`, that it starts with it."""
    condition = file_checksum_postcondition(path, _checksum(content))
    if not is_prefix:
        return condition
    script = '[ -s "$1" ] && head -c "$2" -- "$1" | sha256sum | cut -c1-64'
    return replace(condition, command=shell(script, path, str(len(_as_bytes(content)))))


def file_checksum_postcondition(path: str, sha256: str) -> Postcondition:
    command = shell('sha256sum < "$1" | cut -c1-64', path)
    return command_succeeds(_("{file} has the new contents").format(file=path), command, expected_output=sha256)


def files_deleted_postcondition(*paths: str) -> Postcondition:
    """Require that none of these files and directories exists."""
    command = shell('ls -d -- "$@" 2> /dev/null; true', *paths)
    return command_succeeds(_("Deleted: {files}").format(files=", ".join(paths)), command, expected_output="")


def parse_settings[T](kind: type[T], text: str, *, node: str, path: str) -> T:
    """Parse the JSON in which a setup has stored its settings on a node. Raises UnexpectedOutput."""
    try:
        settings: T = from_json_data(kind, json.loads(text))
    except (ValueError, TypeError, LookupError) as error:
        message = _("{node}: {file} cannot be parsed.").format(node=node, file=path)
        raise UnexpectedOutput(message, details=repr(error)) from error
    return settings
