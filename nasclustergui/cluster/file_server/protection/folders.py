"""Read from the bricks or the holder whether a folder can be in a backup or snapshot: its age and some files."""

import json
from collections.abc import Iterable, Sequence
from functools import partial
from typing import Any, NamedTuple

from nasclustergui.cluster.file_server.protection.model import FolderFacts
from nasclustergui.cluster.file_server.protection.patterns import excludes_folder, excludes_most_files
from nasclustergui.core.clock import is_playback
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, NotRecorded
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node, Nodes, run_checked
from nasclustergui.subsystems.backup.model import BackupSource
from nasclustergui.subsystems.gluster.model import Volume

_ASKED_BRICKS = 6  # Every brick has every folder.
_FIRST_NAMES = 20
_MAX_NAMES = 6000
_TIMEOUT = 10.0


class VolumeCopy(NamedTuple):
    """A brick, or the mount of a failover volume."""

    node: str
    path: str


def usable_bricks(volume: Volume) -> list[VolumeCopy]:
    bricks = sorted(volume.bricks, key=lambda brick: brick.online is False)
    return [VolumeCopy(brick.node, brick.path) for brick in bricks if not (brick.disk_fault or brick.hung)]


def read_folders(
    nodes: Nodes,
    volume: str,
    copies: Sequence[VolumeCopy],
    job: Job,
    *,
    paths: Sequence[str],
    exclusions: Sequence[Sequence[str]],
) -> dict[str, FolderFacts]:
    """Return the facts by location, or none if no copy responds. `exclusions` has the patterns of each backup."""
    online = nodes.online_names()
    copies = sorted((copy for copy in copies if copy.node in set(nodes)), key=lambda copy: copy.node not in online)
    outcomes = _ask_copies(nodes, copies[:_ASKED_BRICKS], "ages", sorted({"", *paths}), job)
    if outcomes and all(isinstance(outcome, NotRecorded) for outcome in outcomes):
        return {BackupSource(volume, path).location: FolderFacts(since=0.0, is_assumed=True) for path in paths}
    ages = [outcome for outcome in outcomes if isinstance(outcome, dict) and outcome.get("")]
    if not ages:
        return {}
    responding = [copy for copy in copies if copy.node in online]
    files = {} if is_playback() else _read_files(nodes, volume, responding, job, paths=paths, exclusions=exclusions)
    return {
        BackupSource(volume, path).location: FolderFacts(
            since=combined_age(answer.get(path) for answer in ages), files=files.get(path, ())
        )
        for path in paths
    }


def combined_age(answers: Iterable[Sequence[Any] | None]) -> float | None:
    """Return since when a folder has had its path, from each brick's GFID and time.

    A new brick got its copy later than the others, and one that was away may still have a former folder of that name.
    """
    times_by_gfid: dict[str, list[float]] = {}
    for gfid, since in filter(None, answers):
        times_by_gfid.setdefault(gfid, []).append(since)
    return max(map(min, times_by_gfid.values()), default=None)


def _read_files(
    nodes: Nodes,
    volume: str,
    copies: Sequence[VolumeCopy],
    job: Job,
    *,
    paths: Sequence[str],
    exclusions: Sequence[Sequence[str]],
) -> dict[str, tuple[str, ...]]:
    """List a few files of each folder, and many of those in which most of these are excluded."""

    def is_in_doubt(path: str) -> bool:
        applicable = (patterns for patterns in exclusions if not excludes_folder(patterns, BackupSource(volume, path)))
        return any(not files.get(path) or excludes_most_files(patterns, volume, files[path]) for patterns in applicable)

    files: dict[str, tuple[str, ...]] = {}
    for asked, limit in ((copies[:1], _FIRST_NAMES), (copies, _MAX_NAMES // max(1, len(copies)))):
        if pending := [path for path in paths if path and is_in_doubt(path)]:
            outcomes = _ask_copies(nodes, asked, "files", pending, job, str(max(limit, _FIRST_NAMES)))
            answers = [outcome for outcome in outcomes if isinstance(outcome, dict)]
            for path in pending:
                found = (file for answer in answers for file in answer.get(path, ()))
                files[path] = tuple(dict.fromkeys((*files.get(path, ()), *found)))
    return files


def _ask_copies(
    nodes: Nodes, copies: Sequence[VolumeCopy], verb: str, paths: Sequence[str], job: Job, *arguments: str
) -> list[dict[str, Any] | NasError]:
    program = ("python3", "-I", "-X", "utf8", "-c", bundled_script("backup_jobs", "read_folders.py"))
    tasks = {}
    for copy in copies:
        argv = (*program, verb, copy.path, json.dumps(paths), *arguments)
        command = Command(argv, timeout=_TIMEOUT, read_only=True, include_in_recording=verb == "ages")
        tasks[f"{copy.node}:{copy.path}"] = partial(_ask_copy, nodes[copy.node], command)
    return list(gather_outcomes(tasks, job).values()) if tasks else []


def _ask_copy(node: Node, command: Command, job: Job) -> dict[str, Any]:
    result = run_checked(node, command, job)
    try:
        return dict(json.loads(result.stdout))
    except ValueError, TypeError:
        raise unexpected_output_error(node.name, result) from None
