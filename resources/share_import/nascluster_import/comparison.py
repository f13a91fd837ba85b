"""Compare names, sizes and checksums. It changes nothing in the share, but tells the next pass what to copy again."""

from __future__ import annotations

import os
import stat
from functools import partial

from nascluster_import.changes import file_identity, is_as_imported
from nascluster_import.deletion import exists
from nascluster_import.destination import Folder
from nascluster_import.model import FILE, FOLDER, SYMLINK, Entry, Finding, Skipped, digest
from nascluster_import.run import Run, batches
from nascluster_import.source_reader import KINDS, checksum
from nascluster_import.tools import run_in_parallel

_WORKERS = 4


def compare_all(run: Run) -> None:
    run.progress.begin_phase("comparing", *run.index.measure("1"))
    run_in_parallel(partial(_compare_batch, run), batches(run.index.entries("1")), _WORKERS)
    without_folder = f"path IN (SELECT path FROM findings WHERE findings.kind = '{Finding.NO_FOLDER.value}')"
    for entry in run.index.entries(without_folder):
        if not exists(run, entry.target):
            run.index.execute("DELETE FROM findings WHERE path = ? AND kind = ?", entry.path, Finding.NO_FOLDER.value)
            _report_missing(run, entry)
    run.index.execute("DELETE FROM compared")  # Only an interrupted comparison is continued.


def _report_missing(run: Run, entry: Entry) -> None:
    run.index.forget(entry.path, entry.kind)
    run.index.add_finding(entry.path, Finding.MISSING)


def _compare_batch(run: Run, batch: list[Entry]) -> None:
    read: list[tuple[Entry, os.stat_result, str]] = []
    missing: list[Entry] = []

    def examine(parent: Folder, name: str, entry: Entry) -> None:
        info = parent.look_up(name)
        if info is None:
            missing.append(entry)
        elif KINDS.get(stat.S_IFMT(info.st_mode)) != entry.kind:
            raise Skipped(Finding.CONFLICT)
        elif entry.kind == SYMLINK:
            _judge(run, entry, info, is_equal=os.readlink(name.encode(), dir_fd=parent.live) == entry.link)
        elif entry.kind == FILE and info.st_size != entry.size:
            _judge(run, entry, info, is_equal=False)
        elif entry.kind == FOLDER or _was_compared(run, entry, info):
            _judge(run, entry, info, is_equal=True)
        else:
            read.append((entry, info, checksum(name, parent.private)))

    run.visit(batch, examine)
    run.destination.require_complete()
    for entry in missing:
        _report_missing(run, entry)
    paths = [entry.path for entry, _info, _checksum in read]
    originals = run.source.checksums(paths, run.limit_per_worker(_WORKERS)) if paths else {}
    for entry, info, own_checksum in read:
        with run.reporting(entry.path):
            if entry.path not in originals:
                raise Skipped(Finding.UNREADABLE)
            _judge(run, entry, info, is_equal=originals[entry.path] == own_checksum)
            run.index.execute("INSERT OR REPLACE INTO compared VALUES (?, ?)", entry.path, _stamp(entry, info))
    run.progress.add(done_entries=len(batch), done_bytes=sum(entry.used for entry in batch))


def _stamp(entry: Entry, info: os.stat_result) -> str:
    return digest(entry.version, file_identity(info), info.st_ctime_ns)


def _was_compared(run: Run, entry: Entry, info: os.stat_result) -> bool:
    query = "SELECT 1 FROM compared WHERE path = ? AND stamp = ?"
    return bool(run.index.execute(query, entry.path, _stamp(entry, info)))


def _judge(run: Run, entry: Entry, info: os.stat_result, *, is_equal: bool) -> None:
    record = run.index.record(entry.path, entry.kind)
    if not is_equal:
        folder, name = os.path.split(entry.target)
        with run.open_folder(os.path.dirname(entry.path), folder) as parent:
            if record is None or not is_as_imported(record, parent, name, info):
                raise Skipped(Finding.CONFLICT)
    if record:
        # Equal contents are not enough if a stream or a permission has changed at the source.
        has_changed = entry.kind != FOLDER and record.version not in ("", entry.version)
        if has_changed or record.rights != run.index.translated_permissions(entry)[1]:
            raise Skipped(Finding.OUTDATED)
        if not is_equal:
            run.index.store(record._replace(version=""))
            raise Skipped(Finding.DIFFERENT)
    if entry.kind != FOLDER:
        if record is None:
            run.index.add_finding(entry.path, Finding.EXISTING_FILE)
        run.progress.add(files=1, bytes=entry.used)
