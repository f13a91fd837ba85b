"""The invented files of the demo's backups, for the restore browser."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Sequence

from nasclustergui.cluster.restore.dialogs.files import MAX_ROWS
from nasclustergui.cluster.restore.model import CurrentState, EntryKind, FileEntry, RestorePoint
from nasclustergui.cluster.restore.program import playback_command, program_command
from nasclustergui.core.command import Command
from nasclustergui.subsystems.backup.model import StoredBackup
from tests.demo.office.setup import FOLDERS

HOUR = 3600
FILES = {
    "budget.ods": CurrentState.CHANGED,  # every day
    "contract.pdf": CurrentState.DELETED,
    "minutes.odt": CurrentState.PRESENT,
    "offer.odt": CurrentState.PRESENT,
}


def file_answers(backups: Sequence[StoredBackup], volume: str) -> Iterator[tuple[Command, object]]:
    """Yield the requests of the browser and the command line, with their answers. `backups` are oldest first."""
    trees = {backup.id: {entry.path: entry for entry in _entries(volume, backup, backups[0])} for backup in backups}
    points = [RestorePoint(backup.id, volume, backup.time, node="", job=backup.job) for backup in backups]
    for point in points:
        for folder in ("", *FOLDERS[volume]):
            entries = [entry for path, entry in trees[point.id].items() if posixpath.dirname(path) == folder]
            for limit in (0, MAX_ROWS):
                command = program_command("list", point, path=folder, search="", limit=limit)
                yield playback_command(command), {"entries": entries, "total": len(entries)}
    newest = points[-1]
    for path in trees[newest.id]:
        versions = {point_id: tree[path][:-1] for point_id, tree in trees.items()}
        command = program_command("versions", newest, path=path)
        yield playback_command(command), {"versions": versions, "ctimes": dict.fromkeys(trees, 0)}


def _entries(volume: str, backup: StoredBackup, oldest: StoredBackup) -> Iterator[FileEntry]:
    for name in FOLDERS[volume]:
        created = int(oldest.time) - 58 * HOUR
        folder = FileEntry(name, EntryKind.FOLDER, size=0, modified=created, mode=0o2770, uid=0, gid=0)
        yield folder._replace(current=CurrentState.PRESENT)
        for file_name, state in FILES.items():
            path = f"{name}/{file_name}"
            modified = int(backup.time) - 9 * HOUR if state is CurrentState.CHANGED else created
            size = 2900 * len(path) + (modified - created) // 50
            yield folder._replace(
                path=path, kind=EntryKind.FILE, size=size, modified=modified, mode=0o660, current=state
            )
