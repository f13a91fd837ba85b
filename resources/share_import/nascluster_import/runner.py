"""Carry out a check, a pass or a verification, and store its result and report."""

from __future__ import annotations

import json
import os
import shutil
import traceback
from pathlib import Path

from nascluster_node.files import replace_file

from nascluster_import.changes import settle_interrupted_changes
from nascluster_import.comparison import compare_all
from nascluster_import.deletion import Deletion, handle_deleted
from nascluster_import.destination import open_destination
from nascluster_import.files import copy_files
from nascluster_import.folders import check_top_folder, create_top_folder, set_folder_times, update_folders
from nascluster_import.index import IS_PENDING, Index
from nascluster_import.model import Cause, Finding, RunFailed, Settings
from nascluster_import.progress import Progress
from nascluster_import.rsync_source import RsyncSource
from nascluster_import.run import Run, stopping_on_volume_errors
from nascluster_import.smb_source import SmbSource
from nascluster_import.survey import MIN_FREE_BYTES, Survey

_BLOCKED = f"findings.kind IN ('{Finding.CONFLICT.value}', '{Finding.NO_FOLDER.value}')"


def execute(directory: Path, kind: str, progress: Progress, *, delete: bool, only_reported: bool) -> None:
    findings: dict[str, int] = {}
    deletion = Deletion.NONE
    if delete:
        deletion = Deletion.SHOWN if only_reported else Deletion.ALL
    try:
        stored = json.loads((directory / "settings.json").read_bytes())
        settings = Settings(**{name: stored[name] for name in Settings._fields if name in stored})
        source_type = SmbSource if settings.source["kind"] == "smb" else RsyncSource
        source = source_type(settings.source, directory / "credentials")
        index = Index(directory / "index.sqlite")
        try:
            with open_destination(settings) as destination, stopping_on_volume_errors():
                _run_phases(Run(directory, settings, source, destination, index, progress), kind, deletion)
        finally:
            findings = _write_report(index, directory / f"{kind}-report.jsonl")
            index.keep_reported_deletions()
    except RunFailed as error:
        progress.end(state="failed", findings=findings, cause=error.cause.value, detail=error.detail)
    except Exception as error:
        traceback.print_exc()
        cause = Cause.NODE_FULL if shutil.disk_usage(directory).free < MIN_FREE_BYTES else Cause.ERROR
        progress.end(state="failed", findings=findings, cause=cause.value, detail=f"{type(error).__name__}: {error}")
    else:
        progress.end(state="ended", findings=findings)


def _run_phases(run: Run, kind: str, deletion: Deletion) -> None:
    settle_interrupted_changes(run)
    survey = Survey(run)
    survey.take()
    if kind == "copy":
        survey.commit()
        _run_pass(run, deletion)
    else:
        check_top_folder(run)
        handle_deleted(run, Deletion.NONE)
    if kind == "verify":
        compare_all(run)
    survey.save()


def _run_pass(run: Run, deletion: Deletion) -> None:
    """Deleting comes after copying, so that a file that was moved at the source is never absent from the share."""
    create_top_folder(run)
    _copy_pending(run)
    run.progress.begin_phase("finishing")
    if deletion is not Deletion.NONE:
        run.destination.flush()
    handle_deleted(run, deletion)
    blocked = f"FROM findings WHERE {_BLOCKED} AND path IN (SELECT path FROM listed)"
    # Deleting may have freed their names.
    if deletion is not Deletion.NONE and run.index.execute(f"SELECT 1 {blocked} LIMIT 1"):
        run.index.execute(f"DELETE {blocked}")
        _copy_pending(run)
    set_folder_times(run)
    run.destination.flush()


def _copy_pending(run: Run) -> None:
    run.progress.begin_phase("copying", *run.index.measure(IS_PENDING))
    update_folders(run)
    copy_files(run)
    if run.destination.stages_in_top_folder:
        run.index.mark_parents_changed(b"")


def _write_report(index: Index, file: Path) -> dict[str, int]:
    """Return the number of findings of each kind."""
    rows = index.stream("SELECT kind, path, detail FROM findings ORDER BY kind, path")
    items = ({"kind": kind, "path": os.fsdecode(path), "detail": os.fsdecode(detail)} for kind, path, detail in rows)
    replace_file(file, (json.dumps(item) + "\n" for item in items))
    return dict(index.execute("SELECT kind, count(*) FROM findings GROUP BY kind"))
