"""Judge what the backup jobs hold of a volume or share. Only good backups in a repository count, not settings."""

from __future__ import annotations

import glob
import re
from collections.abc import Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

from nasclustergui.cluster.protection.model import Protection, ProtectionLevel
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.subsystems.backup.health import DAMAGE_CAUSES, job_problems
from nasclustergui.subsystems.backup.model import BackupJob, BackupSource, BackupState, JobStatus, RunKind, SavedSource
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
    if not any(candidate.contains(source) for candidate in job.sources):
        saved_locations = {saved.location for saved in status.repository.sources}
        if parts := [part for part in job.sources if source.contains(part) and part.location in saved_locations]:
            details = _("Only these parts are backed up: {sources}").format(sources=sources_text(parts))
            return replace(item, level=ProtectionLevel.PARTIAL, job=job.name, details=details)
        return item
    exclusions = _("Excluded: {patterns}").format(patterns=", ".join(job.excludes)) if job.excludes else ""
    item = replace(item, job=job.name, details=exclusions)
    copies = [saved for saved in status.repository.sources if saved.contains(source)]
    if any(_is_excluded(source, saved, job) for saved in copies):
        return item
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


def _is_excluded(source: BackupSource, saved: SavedSource, job: BackupJob) -> bool:
    """Return whether the last backup of `saved` has left out the whole source. The job may have been edited since."""
    if saved.excludes is not None:
        return _excludes_folder(saved.excludes, PurePosixPath(source.location))
    folders = [
        PurePosixPath(source.location).relative_to(root.location) for root in job.sources if root.contains(source)
    ]
    patterns = (pattern if pattern.startswith("/") else f"**/{pattern}" for pattern in job.excludes)
    return any(_matches(pattern, folder) for pattern in patterns for folder in folders)


def _excludes_folder(patterns: Sequence[str], folder: PurePosixPath) -> bool:
    """The last matching pattern decides, but "!" cannot bring back anything below an excluded folder."""
    levels = [(path, False) for path in (*folder.parents[:-1], folder)]
    for path, by_content in (*levels, (folder, True)):
        matching = [pattern for pattern in patterns if _matches(pattern.removeprefix("!"), path, by_content=by_content)]
        if matching and not matching[-1].startswith("!"):
            return True
    return False


def _matches(pattern: str, folder: PurePosixPath, *, by_content: bool = True) -> bool:
    """Return whether restic's pattern matches the folder, one above it, or with `by_content` everything in it."""
    pattern = re.sub(r"\\(.)|\[\^", lambda found: glob.escape(found[1]) if found[1] else "[!", pattern)  # for fnmatch
    return _matches_names(PurePosixPath(pattern.lstrip("/")).parts, folder.parts, by_content)


def _matches_names(patterns: Sequence[str], names: Sequence[str], by_content: bool) -> bool:
    if not patterns:
        return True
    first, *rest = patterns
    if first == "**":
        return any(_matches_names(rest, names[skipped:], by_content) for skipped in range(len(names) + 1))
    if not names:
        return by_content and first == "*" and set(rest) <= {"**"}
    return fnmatchcase(names[0], first) and _matches_names(rest, names[1:], by_content)
