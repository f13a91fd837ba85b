"""Create the folders of a pass, and set their permissions and times."""

from __future__ import annotations

import json
import os
import stat
from contextlib import suppress
from functools import partial

from nascluster_import.changes import TakenNames
from nascluster_import.destination import Folder, is_private_to_root, open_below
from nascluster_import.index import IS_FOLDER, IS_PENDING
from nascluster_import.model import FOLDER, Cause, Entry, Finding, Record, RunFailed, Skipped, digest, path_and_parents
from nascluster_import.permissions import (
    Permissions,
    inherit_permissions,
    protects_as_well,
    read_permissions,
    write_permissions,
)
from nascluster_import.run import Run, batches
from nascluster_import.source_reader import read_attributes
from nascluster_import.sources import STREAM_PREFIX
from nascluster_import.tools import run_in_parallel

_BATCH_FOLDERS = 20


def folder_identity(fd: int) -> str:
    """A folder's times change with its contents, so its attributes show whether somebody has changed it."""
    info = os.fstat(fd)
    return f"{info.st_ino}:{digest(info.st_uid, info.st_gid, info.st_mode, read_attributes(fd))}"


def create_top_folder(run: Run) -> None:
    """Create the chosen folder inside the share. Samba creates a user's private folder, with that user as its owner."""
    settings = run.settings
    path = run.destination.share_directory
    may_create = settings.maps_permissions or not settings.destination["has_user_directories"]
    try:
        for name in filter(None, settings.folder.split("/")):
            with run.destination.open_in_volume(path) as parent:
                path = os.path.join(path, name)
                if may_create and not parent.look_up(name):
                    TakenNames().require_free(parent, path)
                    os.mkdir(name, 0o700, dir_fd=parent.live)
                    with open_below(parent.live, name) as fd:
                        if _is_just_created(fd):
                            inherited = inherit_permissions(read_permissions(parent.live), is_folder=True)
                            write_permissions(fd, inherited, {}, is_new=False)
                    run.index.forget(b"", FOLDER)
            may_create = True
        with run.open_folder(b"", ""):
            pass
    except Skipped as error:
        raise RunFailed(Cause.SHARE_UNAVAILABLE, f"The folder {path} is missing or has been replaced.") from error


def update_folders(run: Run) -> None:
    pending = f"{IS_FOLDER} AND {IS_PENDING}"
    taken = TakenNames()

    def update_batch(batch: list[Entry]) -> None:
        run.visit(batch, partial(_update_folder, run, taken))
        run.progress.add(done_entries=len(batch))

    for (depth,) in run.index.execute(f"SELECT DISTINCT depth FROM listed WHERE {IS_FOLDER} ORDER BY depth"):
        run_in_parallel(update_batch, batches(run.index.entries(f"{pending} AND depth = {depth}"), _BATCH_FOLDERS))


def _is_just_created(fd: int) -> bool:
    return is_private_to_root(os.fstat(fd)) and not os.listdir(fd)


def _has_only_bins(fd: int) -> bool:
    """A share may create the recycle bin of everybody who connects."""
    return all(name.startswith(".recycle-") for name in os.listdir(fd))


def _require_unused(run: Run, fd: int, entry: Entry, permissions: Permissions | None) -> None:
    """Raise Skipped for a folder that keeps its permissions. The finding decides whether it receives files."""
    # Other shares and the probes lie below the top of a volume.
    is_unused_top = not entry.path and bool(run.destination.directory) and _has_only_bins(fd)
    if not (is_unused_top or _is_just_created(fd)):
        is_safe = permissions is None or protects_as_well(read_permissions(fd), permissions)
        raise Skipped(Finding.EXISTING_FOLDER if is_safe else Finding.MORE_OPEN_FOLDER)


def check_top_folder(run: Run) -> None:
    """Report on it while another one can still be chosen."""
    for entry in run.index.entries("NOT depth AND imported.path IS NULL"):
        permissions, _rights = run.index.translated_permissions(entry)
        if permissions:
            with suppress(Skipped), run.open_folder(b"", "") as folder, run.reporting(b""):
                _require_unused(run, folder.live, entry, permissions)


def require_accepted_parent(run: Run, entry: Entry) -> None:
    """Raise Skipped unless its folders protect it. Many private files are themselves readable by everybody."""
    parent = os.path.dirname(entry.path)
    is_below_shares_own = not (parent or run.settings.maps_permissions)
    if not entry.path or is_below_shares_own or run.index.translated_permissions(entry)[0] is None:
        return
    is_known = run.index.record(parent, FOLDER) or run.index.has_finding(Finding.EXISTING_FOLDER, parent)
    if not is_known or run.index.has_finding(Finding.MORE_OPEN_FOLDER, *path_and_parents(parent)):
        raise Skipped(Finding.NO_FOLDER)


def _require_permissions(fd: int, wanted: Permissions | None) -> None:
    """Raise Skipped unless a folder that has been changed on both sides has the same permissions on both."""
    existing = read_permissions(fd)
    if existing != wanted:
        is_safe = wanted is None or protects_as_well(existing, wanted)
        raise Skipped(Finding.CONFLICT if is_safe else Finding.MORE_OPEN_FOLDER)


def _remove_other_streams(fd: int, attributes: dict[str, str]) -> None:
    for name in os.listxattr(fd):
        if name.startswith(STREAM_PREFIX) and name not in attributes:
            os.removexattr(fd, name)


def _update_folder(run: Run, taken: TakenNames, parent: Folder, name: str, entry: Entry) -> None:
    permissions, rights = run.index.translated_permissions(entry)
    if not entry.path and permissions is None:
        return
    require_accepted_parent(run, entry)
    record = run.index.record(entry.path, FOLDER)
    info = parent.look_up(name)
    if info is None:
        taken.require_free(parent, entry.target)
        run.index.forget(entry.path, FOLDER)
        run.index.mark_parents_changed(entry.path)
        os.mkdir(name, 0o700, dir_fd=parent.live)
        record = None
    elif not stat.S_ISDIR(info.st_mode):
        raise Skipped(Finding.CONFLICT)
    with open_below(parent.live, name) as fd:
        if record is None:
            _require_unused(run, fd, entry, permissions)
        elif not folder_identity(fd).startswith(record.identity):
            if record.rights != rights:
                _require_permissions(fd, permissions)
            run.index.store(record._replace(version=entry.version, rights=rights))
            return
        # Until the second record, any permissions count as the import's own.
        begun = Record(entry.path, FOLDER, entry.target, version="", rights="", identity=f"{os.fstat(fd).st_ino}:")
        if permissions is None and record and record.rights == rights:
            permissions = read_permissions(fd)
        permissions = permissions or inherit_permissions(read_permissions(parent.live), is_folder=True)
        run.index.store(begun)
        attributes = json.loads(entry.attributes)
        write_permissions(fd, permissions, attributes, is_new=False)
        if record:
            _remove_other_streams(fd, attributes)
        is_mount = entry.is_mount or bool(record and record.is_mount)
        identity = folder_identity(fd)
        run.destination.sync_folder(fd)
        run.index.store(begun._replace(version=entry.version, rights=rights, identity=identity, is_mount=is_mount))


def set_folder_times(run: Run) -> None:
    def set_time(entry: Entry) -> None:
        with run.reporting(entry.path), suppress(Skipped), run.open_folder(entry.path, entry.target) as folder:
            os.utime(folder.live, ns=(entry.mtime, entry.mtime))
            run.index.execute(f"UPDATE imported SET stamp = 'timed' WHERE path = ? AND {IS_FOLDER}", entry.path)

    run_in_parallel(set_time, run.index.entries(f"{IS_FOLDER} AND imported.stamp = ''"))
