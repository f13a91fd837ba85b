"""Which files an exclusion matches, by restic's rules, in a sample of a job's sources."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase
from functools import partial

from nasclustergui.core.command import Result
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.backup.model import BackupJob

_MAX_NAMES = 60_000


@dataclass(frozen=True)
class ExclusionSample:
    """What each of a job's exclusions matches. It is read only once, so that new files do not change the plan."""

    job: BackupJob
    matches: dict[str, list[str]] = field(default_factory=dict)
    name_count: int = 0
    is_read: bool = False


def read_exclusion_sample(nodes: Nodes, backup_job: BackupJob, job: Job) -> ExclusionSample:
    """Ask the nodes for a few seconds. Those that fail only make the sample smaller."""
    sources = backup_job.sources if backup_job.excludes else ()
    limit = _MAX_NAMES // max(1, len(sources) * len(list(nodes)))
    matches: dict[str, list[str]] = {entry: [] for entry in backup_job.excludes}
    name_count = 0
    for source in sources:
        command = shell(load_compact_script("backup", "sample_names.sh"), source.volume, source.path, str(limit))
        command = replace(command, read_only=True, include_in_recording=False, timeout=10.0)
        results = gather_outcomes({name: partial(nodes[name].run, command) for name in nodes.online_names()}, job)
        outputs = (result.stdout for result in results.values() if isinstance(result, Result))
        paths = sorted({path for output in outputs for path in output.split("\0")[:-1]})
        name_count += len(paths)
        for entry, found in matches.items():
            found += (f"{source.location}/{path}" for path in matching_paths(entry.removeprefix("!"), paths))
    return ExclusionSample(backup_job, matches, name_count, is_read=True)


def matching_paths(pattern: str, paths: Sequence[str]) -> list[str]:
    """Return the paths that the pattern names. It also applies to everything below them."""
    in_python_syntax = re.sub(r"\\(.)", r"[\1]", pattern.replace("[^", "[!"))
    expected = [part for part in in_python_syntax.split("/") if part]
    if not pattern.startswith("/"):
        expected.insert(0, "**")
    return [path for path in paths if _matches(expected, path.split("/"))]


def _matches(expected: Sequence[str], parts: Sequence[str]) -> bool:
    positions = [0]
    for name in expected:
        if name == "**" and positions:
            positions = list(range(positions[0], len(parts) + 1))
        else:
            positions = [index + 1 for index in positions if index < len(parts) and fnmatchcase(parts[index], name)]
    return len(parts) in positions
