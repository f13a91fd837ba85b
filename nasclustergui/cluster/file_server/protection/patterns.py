"""Apply restic's exclusions, as a backup stores them: each pattern starts with the volume."""

import glob
import re
from collections.abc import Sequence
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

from nasclustergui.subsystems.backup.model import BackupJob, BackupSource


def job_patterns(job: BackupJob) -> tuple[str, ...]:
    """Return the patterns that the job's next backup stores."""
    return tuple(_anchored(entry, source) for source in job.sources for entry in job.excludes)


def _anchored(entry: str, source: BackupSource) -> str:
    negation = "!" if entry.startswith("!") else ""
    pattern = entry.removeprefix("!")
    location = re.sub(r"[\\*?\[\]]", r"\\\g<0>", source.location)
    return f"{negation}{location}{'' if pattern.startswith('/') else '/**/'}{pattern}"


def excludes_folder(patterns: Sequence[str], source: BackupSource) -> bool:
    """Return whether the folder is left out whatever it contains."""
    return _excludes(patterns, PurePosixPath(source.location), is_folder=True)


def excludes_all_files(patterns: Sequence[str], volume: str, files: Sequence[str]) -> bool:
    """Return whether there are files, and each is left out."""
    return bool(files) and all(_excludes_file(patterns, volume, file) for file in files)


def excludes_most_files(patterns: Sequence[str], volume: str, files: Sequence[str]) -> bool:
    return 2 * sum(_excludes_file(patterns, volume, file) for file in files) > len(files)


def _excludes_file(patterns: Sequence[str], volume: str, file: str) -> bool:
    return _excludes(patterns, PurePosixPath(volume, file), is_folder=False)


def _excludes(patterns: Sequence[str], entry: PurePosixPath, *, is_folder: bool) -> bool:
    """The last matching pattern decides, but "!" cannot bring back anything below an excluded folder."""
    levels = [(path, False) for path in (*entry.parents[:-1], entry)]
    if is_folder:
        levels.append((entry, True))
    for path, by_content in levels:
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
