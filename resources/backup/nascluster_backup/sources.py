"""What restic reads of the mounted volumes."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase

from nascluster_node import names
from nascluster_node.failover import is_failover_volume
from nascluster_node.restic_syntax import escape_pattern

from nascluster_backup.errors import BackupError, Cause
from nascluster_backup.job import Job, Source

# Of the internal names, only these are left out. The trash and the shards hold users' data, and a client that lists
# another of GlusterFS's names shows a user's folder. Without CTDB's lock, its volume would fail as an empty source.
_TEMPORARY_FOLDERS = (names.RESTORE_STAGING, f"{names.IMPORT_STAGING}*", names.PROBES, f"{names.BENCHMARK}*")


def _all_excludes(source: Source, excludes: Sequence[str]) -> Sequence[str]:
    """Add the node programs' temporary folders. Below the top of a volume, their names are the users'."""
    folders = (*_TEMPORARY_FOLDERS, names.SNAPSHOTS) if is_failover_volume(source.volume) else _TEMPORARY_FOLDERS
    return excludes if source.path else (*excludes, *(f"/{name}" for name in folders))


def exclude_options(source: Source, excludes: Sequence[str]) -> Iterator[str]:
    """Anchor each pattern at the source, so that one such as `run` cannot match a directory above it."""
    for entry in _all_excludes(source, excludes):
        negation = "!" if entry.startswith("!") else ""
        pattern = entry.removeprefix("!")
        separator = "" if pattern.startswith("/") else "/**/"
        yield f"--exclude={negation}{escape_pattern(str(source.directory))}{separator}{pattern}"


def has_files(source: Source, excludes: Sequence[str]) -> bool:
    """Return whether the source has a regular file that is not excluded."""
    if source.directory.resolve() != source.directory:
        raise BackupError(Cause.SOURCE_IS_LINK, subject=source.name)
    if not source.directory.is_dir():
        raise BackupError(Cause.SOURCE_UNAVAILABLE, "The folder is missing.", subject=source.name)
    excludes = _all_excludes(source, excludes)
    pending = [str(source.directory)]
    while pending:
        try:
            with os.scandir(pending.pop()) as entries:
                for entry in entries:
                    parts = os.path.relpath(entry.path, source.directory).split("/")
                    if _is_excluded(parts, excludes):
                        continue
                    if entry.is_file(follow_symlinks=False):
                        return True
                    if entry.is_dir(follow_symlinks=False):
                        pending.append(entry.path)
        except FileNotFoundError:
            continue
        except OSError as error:
            raise BackupError(Cause.SOURCE_UNREADABLE, str(error), subject=source.name) from error
    return False


def is_saved(job: Job, tree_path: str) -> bool:
    """Return whether a folder is within a source, and neither it nor a folder above it is excluded."""
    for source in job.outermost_sources:
        if source.contains(tree_path):
            parts = tree_path.removeprefix(source.tree_path).rstrip("/").split("/")[1:]
            excludes = _all_excludes(source, job.excludes)
            return not any(_is_excluded(parts[: depth + 1], excludes) for depth in range(len(parts)))
    return False


def _is_excluded(parts: Sequence[str], excludes: Sequence[str]) -> bool:
    """As in restic, the last matching pattern decides, and one that starts with "!" keeps the file."""
    matching = [entry for entry in excludes if _matches(parts, entry.removeprefix("!"))]
    return bool(matching) and not matching[-1].startswith("!")


def _matches(parts: Sequence[str], pattern: str) -> bool:
    expected = pattern.removeprefix("**/").strip("/").split("/")
    compared = parts if pattern.startswith("/") else parts[-len(expected) :]
    return len(compared) == len(expected) and all(map(fnmatchcase, compared, expected))
