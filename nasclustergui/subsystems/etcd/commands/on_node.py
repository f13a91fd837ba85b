"""Commands that run on a node to move etcd's data aside or change its settings.

Nothing is ever deleted: files and directories are renamed with a timestamp.
"""

from collections.abc import Mapping

from nasclustergui.core.command import Command
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell

_COPY_TIMEOUT = 1800.0
_MOVE_SCRIPT = 'if [ -e "$0" ] || [ -L "$0" ]; then mv -T -- "$0" "$1"; fi'
_RESTORE_SCRIPT = f'{_MOVE_SCRIPT}; if [ -e "$2" ]; then mv -T -- "$2" "$0"; fi'
_MOVE_AND_RECREATE_SCRIPT = f'{_MOVE_SCRIPT} && install -d -m 700 -o "$2" -- "$0"'
# `restore_settings` needs a backup even if the content stays the same, for which `replace_file` makes none.
_EDIT_SCRIPT = 'cp -aT -- "$2" "$1" && shift && replace_file --backup none --link replace "$@"'


def move_data_aside(data_dir: str, backup_dir: str, user: str) -> Command:
    """Rename the data directory, if it exists, and create an empty one owned by the service user."""
    return Command(("sh", "-c", _MOVE_AND_RECREATE_SCRIPT, data_dir, backup_dir, user or "root"))


def restore_data(data_dir: str, backup_dir: str) -> Command:
    """Undo `move_data_aside`. The new directory is moved aside in turn."""
    return Command(("sh", "-c", _RESTORE_SCRIPT, data_dir, f"{backup_dir}.new", backup_dir))


def back_up_data(data_dir: str, backup_dir: str) -> Command:
    return Command(("cp", "-a", "-T", "--", data_dir, backup_dir), timeout=_COPY_TIMEOUT)


def change_settings(file: str, values: Mapping[str, str], suffix: str) -> Command:
    """Set variables in the environment file, keeping a backup whose name ends in `suffix`."""
    expressions: list[str] = []
    for name, value in values.items():
        expressions += ["-e", f"$a{name}={value}"]
    for name in values:
        expressions += ["-e", f"/^{name}=/d"]
    return shell(with_replace_file(_EDIT_SCRIPT), file + suffix, file, "sed", *expressions, "--", file)


def restore_settings(file: str, suffix: str) -> Command:
    return Command(("mv", "-fT", "--", f"{file}{suffix}", file))
