"""A job's definition and secrets."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from pathlib import Path, PurePosixPath
from typing import Any

from nascluster_node.failover import is_failover_volume

from nascluster_backup import system
from nascluster_backup.errors import BackupError, Cause

VERSION = 1
RETENTION_RULES = ("last", "hourly", "daily", "weekly", "monthly", "yearly")
_JOB_NAME = re.compile(r"[a-z0-9][a-z0-9-]{0,31}")
_VOLUME_NAME = re.compile(r"\w[\w.-]*")


@dataclass(frozen=True)
class Source:
    volume: str
    path: str = ""

    @property
    def name(self) -> str:
        return f"{self.volume}/{self.path}" if self.path else self.volume

    @property
    def tree_path(self) -> str:
        """Its path in a restic snapshot."""
        return f"/volumes/{self.name}"

    @property
    def directory(self) -> Path:
        """Its path during a run."""
        return system.SOURCE_ROOT / "volumes" / self.name

    def contains(self, tree_path: str) -> bool:
        return f"{tree_path}/".startswith(f"{self.tree_path}/")


@dataclass(frozen=True)
class JobNode:
    name: str
    uuid: str = ""  # glusterd's
    ctdb_number: int | None = None


@dataclass(frozen=True)
class Job:
    name: str
    created: int
    nodes: tuple[JobNode, ...]  # in takeover order
    sources: tuple[Source, ...]
    excludes: tuple[str, ...]
    target: dict[str, Any]
    upload_limit_kib: int
    retention: dict[str, int]
    overdue_seconds: dict[str, int]  # by kind of run
    drill_files: int
    drill_read_percent: int
    configuration_paths: tuple[str, ...]
    use_snapshots: bool
    takeover_seconds: int

    @property
    def directory(self) -> Path:
        return system.JOBS / self.name

    @property
    def outermost_sources(self) -> list[Source]:
        return [
            source
            for source in self.sources
            if not any(other != source and other.contains(source.tree_path) for other in self.sources)
        ]

    @property
    def volumes(self) -> list[str]:
        return sorted({source.volume for source in self.sources})

    @property
    def failover_volumes(self) -> list[str]:
        return list(filter(is_failover_volume, self.volumes))

    @property
    def has_ctdb_numbers(self) -> bool:
        return any(node.ctdb_number is not None for node in self.nodes)

    def ctdb_member(self, number: int | None) -> str:
        """Return the name of the job's node with this number, or ""."""
        return next((node.name for node in self.nodes if number is not None and node.ctdb_number == number), "")

    def secret(self, name: str) -> str:
        try:
            return (self.directory / name).read_text("utf-8").removesuffix("\n")
        except OSError as error:
            raise BackupError(Cause.BAD_JOB, str(error)) from error


def job_names() -> list[str]:
    return sorted(path.parent.name for path in system.JOBS.glob("*/job.json") if _JOB_NAME.fullmatch(path.parent.name))


def load_job(name: str) -> Job:
    path = system.JOBS / name / "job.json"
    try:
        return parse_job(name, json.loads(path.read_bytes()))
    except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
        raise BackupError(Cause.BAD_JOB, f"{path}: {error}") from error


def parse_job(name: str, data: dict[str, Any]) -> Job:
    if data["version"] != VERSION:
        raise ValueError(f"version {data['version']} is not supported")
    schedule = data.get("schedule") or {}
    drill = data.get("drill") or {}
    return Job(
        name=name,
        created=int(data["created"]),
        nodes=tuple(JobNode(node["name"], node["uuid"], node.get("ctdb_number")) for node in data["nodes"]),
        sources=tuple(dict.fromkeys(_parse_source(source) for source in data["sources"])),
        excludes=tuple(pattern for pattern in data.get("excludes", ()) if pattern.strip("/")),
        target=dict(data["target"]),
        upload_limit_kib=int(data.get("upload_limit_kib", 0)),
        retention=parse_retention(data.get("retention") or {}),
        overdue_seconds={
            "backup": int(schedule.get("overdue_seconds", 0)),
            "drill": int(drill.get("overdue_seconds", 0)),
        },
        drill_files=int(drill.get("files", 100)),
        drill_read_percent=int(drill.get("read_percent", 100)),
        configuration_paths=tuple(data.get("configuration_paths", ())),
        use_snapshots=bool(data.get("use_snapshots", True)),
        takeover_seconds=int(data.get("takeover_seconds", 180)),
    )


def parse_retention(data: dict[str, Any]) -> dict[str, int]:
    """Return the rules that are in use, with their counts."""
    counts = {rule: int(data.get(rule, 0)) for rule in RETENTION_RULES}
    if min(counts.values()) < 0:
        raise ValueError("a retention count is negative")
    return {rule: count for rule, count in counts.items() if count}


def relative_path(text: str) -> str:
    """Normalise a path that must stay inside its volume or disk."""
    parts = PurePosixPath(text.lstrip("/")).parts
    if ".." in parts:
        raise ValueError(f"{text} contains '..'")
    return "/".join(parts)


def _parse_source(data: dict[str, Any]) -> Source:
    if not _VOLUME_NAME.fullmatch(data["volume"]):
        raise ValueError(f"{data['volume']} is not a volume name")
    return Source(data["volume"], relative_path(data.get("path", "")))
