"""One backup: read the sources, tag the snapshot as good if they were complete, and apply the retention."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from typing import Any, NamedTuple

from nascluster_node.isolation import enter_private_namespace
from nascluster_node.volume_mount import IncompleteMount, MountFailed, VolumeMount, mount_volume

from nascluster_backup import gluster, system
from nascluster_backup.changes import Changes, count_changes, is_unchanged, is_unusual
from nascluster_backup.configuration import collect_configuration, count_staged_directories
from nascluster_backup.errors import BackupError, Cause
from nascluster_backup.failover_source import failover_source
from nascluster_backup.holding import holding_volumes
from nascluster_backup.job import Job, Source
from nascluster_backup.report import Report
from nascluster_backup.repository import Repository
from nascluster_backup.retention import alarm_hold, reasons_to_keep
from nascluster_backup.snapshots import GOOD, HOST, SUSPECT, UNUSUAL, Snapshot
from nascluster_backup.sources import exclude_options, has_files

_SNAPSHOT_START_SECONDS = 30


class SavedBackup(NamedTuple):
    snapshot: Snapshot
    needs_comparison: bool  # with the previous good one


def run_backup(repository: Repository, report: Report) -> None:
    job = repository.job
    if not job.sources:
        raise BackupError(Cause.BAD_JOB, "The job has no sources.")
    with holding_volumes(job, report.result.node):
        _back_up(repository, report)


def _back_up(repository: Repository, report: Report) -> None:
    job = repository.job
    enter_private_namespace(system.PRIVATE)
    try:
        saved = _save_sources(repository, report)
    except BackupError as error:
        if error.cause is Cause.TARGET_FULL:  # Otherwise a shorter retention could never make room.
            with suppress(BackupError):
                _apply_retention(repository, report)
        if error.cause is Cause.SOURCE_MOVED:  # The agent has also ended restic's connection to an SFTP target.
            with suppress(BackupError):
                repository.restic.query("unlock")
        if error.cause is Cause.STALLED:
            report.warn(error)
            with suppress(BackupError):  # A restic that had to be killed has left its lock.
                repository.restic.query("unlock")
        if error.cause not in (Cause.SOURCE_INCOMPLETE, Cause.STALLED) and not report.result.removed:
            raise
        # The remaining bricks may have all files, a new mount and connection may work, or there is room now.
        saved = _save_sources(repository, report)
    damage, changes = _check_and_compare(repository, saved)
    report.result.snapshot = _mark_good(repository, report, saved.snapshot, changes)
    _apply_retention(repository, report)
    if repository.has_failed_drill:  # restic reuses stored data without reading it, even if it is damaged.
        raise BackupError(Cause.SAVED_AFTER_FAILED_DRILL, damage)
    if empty := [source for source in job.outermost_sources if source not in saved.snapshot.sources]:
        raise _empty_error(empty)


def _empty_error(sources: Sequence[Source]) -> BackupError:
    return BackupError(Cause.SOURCE_EMPTY, subject=", ".join(source.name for source in sources))


def _save_sources(repository: Repository, report: Report) -> SavedBackup:
    job = repository.job
    report.progress("preparing")
    report.result.from_snapshot.clear()
    configuration_sizes = collect_configuration(job, report.warn)
    with ExitStack() as mounts:
        for volume in job.volumes:
            open_volume = failover_source if volume in job.failover_volumes else _complete_volume
            mounts.enter_context(open_volume(job, volume, report))
        sources = tuple(source for source in job.outermost_sources if has_files(source, job.excludes))
        if not sources:
            raise _empty_error(job.sources)
        summary = _run_restic(repository, report, sources)
        report.progress("confirming")
    report.result.files = summary["total_files_processed"] - len(configuration_sizes)
    report.result.bytes = summary["total_bytes_processed"] - sum(configuration_sizes)
    report.result.bytes_added += summary["data_added"]
    if report.result.files <= 0:
        raise _empty_error(job.sources)
    snapshot_id = summary["snapshot_id"]
    saved = Snapshot(
        id=snapshot_id, original=snapshot_id, time=report.result.started, sources=sources, files=report.result.files
    )
    is_known = not repository.good or is_unchanged(
        summary, parent=repository.good[-1], saved=saved, staged_directories=count_staged_directories()
    )
    return SavedBackup(saved, needs_comparison=not is_known)


@contextmanager
def _complete_volume(job: Job, volume: str, report: Report) -> Iterator[None]:
    """Mount a GlusterFS volume, and raise BackupError if any of its files may have been hidden during the block."""
    migrations = gluster.migrations(volume)
    with ExitStack() as stack:
        snapshot = None
        if job.use_snapshots:
            snapshot = stack.enter_context(gluster.temporary_snapshot(job, volume, report.warn))
        mount = stack.enter_context(_mount_source(volume, snapshot))
        if mount.graph.disconnected:
            report.warn(BackupError(Cause.SOURCE_DEGRADED, ", ".join(sorted(mount.graph.disconnected)), subject=volume))
        try:
            yield
        except BackupError as error:
            if error.cause is not Cause.STALLED:  # The mount may hang.
                mount.require_uninterrupted()  # A lost brick explains a missing folder or an unreadable file.
            raise
        mount.require_uninterrupted()
    if snapshot:
        report.result.from_snapshot.append(volume)
    elif any(migrations.values()) or gluster.migrations(volume).keys() - migrations.keys():
        raise BackupError(Cause.SOURCE_REBALANCING, subject=volume)  # A listing can miss a file that is being moved.


@contextmanager
def _mount_source(volume: str, snapshot: str | None) -> Iterator[VolumeMount]:
    try:
        with mount_volume(
            volume,
            snapshot,
            directory=Source(volume).directory,
            log=system.PRIVATE / f"{volume}.log",
            snapshot_start_seconds=_SNAPSHOT_START_SECONDS,
            wait_for_all_bricks=True,
        ) as mount:
            yield mount
    except MountFailed as error:
        raise BackupError(Cause.SOURCE_UNAVAILABLE, str(error), subject=volume) from error
    except IncompleteMount as error:
        raise BackupError(Cause.SOURCE_INCOMPLETE, str(error), subject=volume) from error


def _run_restic(repository: Repository, report: Report, sources: Sequence[Source]) -> dict[str, Any]:
    job = repository.job
    summary: dict[str, Any] = {}

    def on_message(message: dict[str, Any]) -> None:
        if message.get("message_type") == "summary":
            summary.update(message)
        elif message.get("message_type") == "status":
            report.progress(
                "reading",
                files_done=message.get("files_done", 0),
                files_total=message.get("total_files", 0),
                bytes_done=message.get("bytes_done", 0),
                bytes_total=message.get("total_bytes", 0),
            )

    arguments = [f"--host={HOST}", f"--tag=job={job.name}", f"--tag=node={report.result.node}"]
    arguments.append(f"--parent={repository.good[-1].id}" if repository.good else "--force")
    for source in sources:
        arguments += exclude_options(source, job.excludes)
    arguments += ["configuration", *(source.tree_path.lstrip("/") for source in sources)]
    if job.failover_volumes:
        repository.restic.ignore_device_numbers()
    report.progress("reading")
    repository.restic.follow("backup", *arguments, on_message=on_message, cwd=system.SOURCE_ROOT)
    if "snapshot_id" not in summary:
        raise BackupError(Cause.ERROR, "restic saved no snapshot.")
    return summary


def _check_and_compare(repository: Repository, saved: SavedBackup) -> tuple[str, Changes]:
    """Return any damage of the repository, and the changes since the previous good backup."""
    if not saved.needs_comparison:
        return repository.find_missing_data(), Changes()
    restic = repository.restic
    compare = partial(count_changes, restic, repository.job, old_id=repository.good[-1].id, new_id=saved.snapshot.id)
    with restic.in_background(partial(compare, lock=False)) as comparison:  # The check holds an exclusive lock.
        damage = repository.find_missing_data()
    try:
        return damage, comparison.result()
    except BackupError:
        return damage, compare(lock=True)


def _mark_good(repository: Repository, report: Report, saved: Snapshot, changes: Changes) -> Snapshot:
    earlier = repository.good
    tags = [GOOD, f"files={report.result.files}", f"bytes={report.result.bytes}"]
    tags += [f"changed={changes.changed}", f"deleted={changes.deleted}", f"started={report.result.started}"]
    if repository.has_failed_drill:
        tags.append(SUSPECT)
    if is_unusual(changes, earlier):
        tags.append(UNUSUAL)
        detail = f"Of {earlier[-1].files} files, {changes.changed} were changed and {changes.deleted} deleted."
        report.warn(BackupError(Cause.UNUSUAL_CHANGE, detail))
    return repository.tag(saved, add=tags)


def _apply_retention(repository: Repository, report: Report) -> None:
    reasons = reasons_to_keep(repository.job, repository.snapshots, time.time())
    expired = {snapshot.id for snapshot, kept_by in reasons.items() if not kept_by}
    hold = alarm_hold(repository.job)
    if hold and (expired or hold.cause is Cause.ALARM_OPEN):
        report.warn(hold)
    if hold or not expired or repository.is_retention_paused:
        return
    report.progress("retention")
    try:
        repository.run_exclusive("forget", "--prune", *sorted(expired))
    except BackupError as error:
        if error.cause is Cause.TARGET_DENIED:  # The same credentials have just been accepted.
            raise BackupError(Cause.RETENTION_DENIED, error.detail) from error
        raise
    repository.refresh()
    remaining = expired.intersection(snapshot.id for snapshot in repository.snapshots)
    report.result.removed += len(expired - remaining)
    if remaining:
        raise BackupError(Cause.RETENTION_DENIED, "Expired snapshots could not be removed.")
