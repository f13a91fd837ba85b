"""Judge what the backup jobs hold of a volume or share. Only good backups in a repository count, not settings."""

from __future__ import annotations

from dataclasses import replace
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

from nasclustergui.cluster.protection.model import Protection, ProtectionLevel
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.subsystems.backup.health import DAMAGE_CAUSES, job_problems
from nasclustergui.subsystems.backup.model import BackupSource, BackupState, JobStatus, RunKind
from nasclustergui.subsystems.backup.texts import sources_text

_LOST_CAUSES = (*DAMAGE_CAUSES, "repository-missing", "saved-after-failed-drill")
_LEVELS = tuple(ProtectionLevel)


def with_backups(item: Protection, backups: BackupState | None) -> Protection:
    """Return the item as the job that protects it best leaves it."""
    if item.snapshots:
        item = replace(item, level=ProtectionLevel.SNAPSHOTS_ONLY)
    if item.source is None:
        return replace(item, details=_("Backup jobs cover only GlusterFS volumes and their shares."))
    if backups is None:
        return replace(item, level=ProtectionLevel.UNKNOWN)
    candidates = (_with_job(item, item.source, backups, status) for status in backups.jobs)
    return max(candidates, key=_rank, default=item)


def _rank(item: Protection) -> tuple[int, bool, float, bool]:
    return _LEVELS.index(item.level), item.seconds_at_risk is not None, item.last_backup or 0, bool(item.job)


def _with_job(item: Protection, source: BackupSource, backups: BackupState, status: JobStatus) -> Protection:
    job = status.job
    covering = next((candidate for candidate in job.sources if candidate.contains(source)), None)
    if covering is None:
        saved_locations = {saved.location for saved in status.repository.sources}
        if parts := [part for part in job.sources if source.contains(part) and part.location in saved_locations]:
            details = _("Only these parts are backed up: {sources}").format(sources=sources_text(parts))
            return replace(item, level=ProtectionLevel.PARTIAL, job=job.name, details=details)
        return item
    exclusions = _("Excluded: {patterns}").format(patterns=", ".join(job.excludes)) if job.excludes else ""
    item = replace(item, job=job.name, details=exclusions)
    if any(_excludes(pattern, covering, source) for pattern in job.excludes):
        return item
    copies = [saved for saved in status.repository.sources if saved.contains(source)]
    if copies:
        last_backup = max(saved.backup_time for saved in copies)
        last_drill = max(saved.drill_time or 0 for saved in copies) or None
        item = replace(
            item,
            level=ProtectionLevel.PROVEN if last_drill else ProtectionLevel.UNPROVEN,
            last_backup=last_backup,
            last_proven_restore=last_drill,
            seconds_at_risk=None if _is_lost(status) else max(0.0, backups.read_at - last_backup),
        )
    if problem := next(job_problems(backups, status), None):
        return replace(item, level=ProtectionLevel.JOB_PROBLEM, details=join_sentences(problem.title, problem.text))
    return item


def _is_lost(status: JobStatus) -> bool:
    return any(failed.cause in _LOST_CAUSES for kind in RunKind if (failed := status.failure(kind)))


def _excludes(pattern: str, root: BackupSource, source: BackupSource) -> bool:
    """Return whether a pattern may leave out the whole source, which is at or below the job's source `root`."""
    is_anchored = pattern.startswith("/")
    location = PurePosixPath(source.location)
    folder = "/" / (location.relative_to(root.location) if is_anchored else location)
    while pattern.endswith(("/", "/*", "/**")):
        pattern = pattern.rpartition("/")[0]
    pattern = (pattern if is_anchored else f"*/{pattern}").replace("**/", "*")
    return any(fnmatchcase(str(path), pattern) for path in (folder, *folder.parents))
