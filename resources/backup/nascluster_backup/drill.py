"""Check the repository, and restore a random sample of the last good backup against its checksums."""

from __future__ import annotations

import math
import random
import shutil
import time
from collections.abc import Iterable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from nascluster_node.files import write_json
from nascluster_node.restic_syntax import escape_pattern

from nascluster_backup import system
from nascluster_backup.errors import BackupError, Cause
from nascluster_backup.report import Report
from nascluster_backup.repository import Repository
from nascluster_backup.restic import Restic
from nascluster_backup.sampling import FolderSample, SampleFile, read_served_paths
from nascluster_backup.snapshots import DRILL_FAILED, DRILL_FOLDERS, DRILL_PASSED, Snapshot, folder_digest

_SCHEDULED_READ_SECONDS = 6 * 3600  # Backups wait meanwhile, so no further part is begun after this time.
_PART_BYTES = 64 << 30
_MAX_PARTS = 256  # restic's limit
_SCRATCH_BYTES = 1 << 30
_FILES_PER_RESTORE = 200  # keeps the command line short


class Reservoir:
    """A uniform random sample of a listing of unknown length."""

    def __init__(self, capacity: int) -> None:
        self._capacity = capacity
        self._seen = 0
        self.files: list[SampleFile] = []

    def offer(self, file: SampleFile) -> None:
        self._seen += 1
        if len(self.files) < self._capacity:
            self.files.append(file)
        elif (index := random.randrange(self._seen)) < self._capacity:
            self.files[index] = file


def run_drill(repository: Repository, report: Report, *, is_scheduled: bool = False) -> None:
    snapshot = repository.good[-1] if repository.good else None
    report.result.snapshot = snapshot
    try:
        _check_repository(repository, report, is_scheduled=is_scheduled)  # first: a damaged snapshot is not listed
        if snapshot is None:
            raise BackupError(Cause.NO_GOOD_BACKUP)
        folders = _restore_sample(repository, report, snapshot)
    except BackupError as error:
        if error.cause in (Cause.REPOSITORY_DAMAGED, Cause.RESTORE_MISMATCH):
            with suppress(OSError):
                repository.remember_damage()
            if snapshot:
                with suppress(BackupError):
                    report.result.snapshot = _tag_verdict(repository, snapshot, DRILL_FAILED)
        raise
    report.result.snapshot = _tag_verdict(repository, snapshot, DRILL_PASSED, folders)


def _tag_verdict(repository: Repository, snapshot: Snapshot, verdict: str, folders: Iterable[str] = ()) -> Snapshot:
    earlier = (
        f"{DRILL_PASSED}={snapshot.drill_passed}",
        f"{DRILL_FAILED}={snapshot.drill_failed}",
        f"{DRILL_FOLDERS}={snapshot.drill_folders}",
    )
    tags = [f"{verdict}={int(time.time())}"]
    if digests := ".".join(sorted(map(folder_digest, folders))):
        tags.append(f"{DRILL_FOLDERS}={digests}")
    return repository.tag(snapshot, add=tags, remove=earlier)


def _check_repository(repository: Repository, report: Report, *, is_scheduled: bool) -> None:
    report.progress("checking")
    percent = repository.job.drill_read_percent
    size = repository.good[-1].bytes if repository.good else 0
    is_remote = repository.job.target.get("kind") != "disk"
    if repository.has_failed_drill:  # Another part could miss the known damage.
        percent = 100
        repository.run_exclusive("check", "--read-data")
    elif percent <= 0:
        repository.run_exclusive("check")
    elif (parts := count_parts(percent, size if is_remote else 0)) > 1:
        deadline = time.monotonic() + (_SCHEDULED_READ_SECONDS if is_scheduled else math.inf)
        percent = _check_next_parts(repository, percent, parts, deadline)
    else:
        repository.run_exclusive("check", "--read-data" if percent >= 100 else f"--read-data-subset={percent}%")
    report.result.read_percent = percent


def count_parts(percent: int, size: int) -> int:
    """Return into how many parts to divide the data. It grows by doubling, since each change reshuffles the parts."""
    parts = max(1, 100 // percent)
    while size > parts * _PART_BYTES and 2 * parts <= _MAX_PARTS:
        parts *= 2
    return parts


def _check_next_parts(repository: Repository, percent: int, parts: int, deadline: float) -> int:
    """Continue after the part that this node read last, and return the percentage read. Random parts leave gaps."""
    record = system.STATE / repository.job.name / "drill-part.json"
    part = int((system.read_if_intact(record) or {}).get("part", 0))
    done = 0
    while 100 * done < percent * parts and (not done or time.monotonic() < deadline):
        part = part % parts + 1
        cache = ["--with-cache"] if done else []  # The first check has read the index and the trees from the target.
        repository.run_exclusive("check", f"--read-data-subset={part}/{parts}", *cache)
        write_json(record, {"part": part}, mode=system.FILE_MODE)
        done += 1
    return 100 * done // parts


def _choose_samples(repository: Repository, snapshot: Snapshot, folders: FolderSample) -> list[list[SampleFile]]:
    """Return some files of each source, and offer all files to `folders`."""
    sources = {*snapshot.sources, *filter(snapshot.covers, repository.job.sources)}
    capacity = max(1, math.ceil(repository.job.drill_files / len(sources)))
    reservoirs = {source: Reservoir(capacity) for source in sources}

    def offer(node: dict[str, Any]) -> None:
        # The listing does not give the bytes of a name that is not UTF-8.
        if node.get("type") == "file" and "\N{REPLACEMENT CHARACTER}" not in node["path"]:
            file = SampleFile(node.get("size", 0), node["path"])
            if file.path.startswith("/volumes/"):
                folders.offer(file)
            for source, reservoir in reservoirs.items():
                if source.contains(file.path):
                    reservoir.offer(file)

    repository.restic.follow("ls", snapshot.id, on_message=offer)
    for source in snapshot.sources:
        if not reservoirs[source].files:
            raise BackupError(Cause.SOURCE_EMPTY, subject=source.name)
    return [reservoir.files for reservoir in reservoirs.values() if reservoir.files]


def _restore_sample(repository: Repository, report: Report, snapshot: Snapshot) -> list[str]:
    """Return those of the folders that may be shares from which a file was restored."""
    report.progress("restoring")
    restic = repository.restic
    scratch = restic.cache / "drill"
    shutil.rmtree(scratch, ignore_errors=True)
    folders = FolderSample([*read_served_paths(), *(source.path for source in repository.job.sources)])
    samples = _choose_samples(repository, snapshot, folders)
    room = min(_SCRATCH_BYTES, shutil.disk_usage(restic.cache).free // 4)
    written: set[SampleFile] = set()
    streamed: set[SampleFile] = set()
    for sample in samples:
        fitting = files_that_fit(sample, room // len(samples))
        written.update(fitting)
        if too_large := set(sample) - set(fitting):
            streamed.add(min(too_large))
    room -= sum(file.size for file in written)
    proven = []
    for folder, file in folders.files_by_folder().items():
        if not any(chosen.path.startswith(f"{folder}/") for chosen in written | streamed):
            if file.size <= room:
                written.add(file)
                room -= file.size
            elif folders.is_served(folder):
                streamed.add(file)
            else:
                continue
        proven.append(folder)
    ordered = sorted(written)
    for start in range(0, len(ordered), _FILES_PER_RESTORE):
        _restore_files(restic, snapshot, ordered[start : start + _FILES_PER_RESTORE], scratch)
    for file in streamed:
        _stream_file(restic, snapshot, file)
    report.result.files = len(written | streamed)
    report.result.bytes = sum(file.size for file in written | streamed)
    return proven


def files_that_fit(sample: Sequence[SampleFile], room: int) -> list[SampleFile]:
    fitting = []
    for file in sample:
        if file.size <= room:
            fitting.append(file)
            room -= file.size
    return fitting


def _restore_files(restic: Restic, snapshot: Snapshot, files: Sequence[SampleFile], scratch: Path) -> None:
    options = ["--verify", f"--target={scratch}", *(f"--include={escape_pattern(file.path)}" for file in files)]
    try:
        restic.run("restore", snapshot.id, *options, default_cause=Cause.RESTORE_MISMATCH)
        for file in files:  # restic also succeeds if a pattern matches nothing
            restored = scratch / file.path.lstrip("/")
            if not restored.is_file() or restored.stat().st_size != file.size:
                raise BackupError(Cause.RESTORE_MISMATCH, file.path)
    finally:
        shutil.rmtree(scratch, ignore_errors=True)


def _stream_file(restic: Restic, snapshot: Snapshot, file: SampleFile) -> None:
    """Read a file without storing it. restic compares each chunk with its checksum."""
    size = 0
    with restic.open("dump", "--quiet", snapshot.id, file.path, default_cause=Cause.RESTORE_MISMATCH) as output:
        while chunk := output.read(1 << 20):
            size += len(chunk)
    if size != file.size:
        raise BackupError(Cause.RESTORE_MISMATCH, file.path)
