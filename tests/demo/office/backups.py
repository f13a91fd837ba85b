"""The demo's backup job. It is invented, because a week of backups cannot be recorded in a lab."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Result
from nasclustergui.recording.answers import command_key, dump_masked, serialize_result
from nasclustergui.recording.file import RecordedAnswer
from nasclustergui.recording.states import ERROR, STATE_REQUEST
from nasclustergui.subsystems.backup.commands import retention_command, runner_command, timer_unit
from nasclustergui.subsystems.backup.model import (
    BackupJob,
    BackupNode,
    BackupSource,
    BackupState,
    JobNode,
    JobReport,
    RepositorySummary,
    RetentionPreview,
    RunKind,
    RunOutcome,
    RunResult,
    SavedSource,
    StoredBackup,
)
from nasclustergui.subsystems.backup.targets import parse_target
from nasclustergui.subsystems.backup.validation import default_job
from tests.demo.office.backup_files import file_answers

HOUR = 3600
DAY = 24 * HOUR
FIRST_SUNDAY = 3 * DAY  # of Unix time
VOLUMES = ("archive", "media", "projects")


def backup_answers(start: float, end: float) -> Iterator[RecordedAnswer]:
    last_backup = start - (start - HOUR) % DAY
    last_drill = start - (start - FIRST_SUNDAY - 5 * HOUR) % (7 * DAY)
    job = replace(
        default_job(BackupState(), "office", parse_target("rest:https://192.168.20.50:8000/office")),
        sources=(BackupSource("archive"), BackupSource("projects")),
        nodes=tuple(JobNode(f"nas{n}", uuid=str(n)) for n in (1, 2, 3)),
        created=int(last_backup - 8 * DAY),
    )
    backups = tuple(_backup(job, last_backup - age * DAY, age, last_drill) for age in reversed(range(7)))
    saved = tuple(SavedSource(source.volume, backup_time=last_backup, drill_time=last_drill) for source in job.sources)
    repository = RepositorySummary(last_backup, len(backups), last_good=backups[-1], sources=saved)
    results = (
        _result(RunKind.DRILL, last_drill, files=100, bytes=21 * 2**20, read_percent=100),
        *(
            _result(RunKind.BACKUP, item.time, files=item.files, bytes=item.bytes, bytes_added=2**22)
            for item in backups
        ),
    )
    nodes = tuple(
        BackupNode(
            node.name,
            uuid=node.uuid,
            volumes=VOLUMES,
            is_runner_current=True,
            active_timers=tuple(timer_unit(job.name, kind) for kind in RunKind),
            reports=(JobReport(job.name, job, results=results if node.name == "nas1" else (), repository=repository),),
        )
        for node in job.nodes
    )
    outputs = [
        (retention_command(job.name, job.retention), to_json_data(RetentionPreview(keep=backups))),
        (runner_command("snapshots", job.name), {"snapshots": to_json_data(backups)}),
        *(answer for source in job.sources for answer in file_answers(backups, source.volume)),
    ]
    for source, request, body in (
        ("backup", STATE_REQUEST, dump_masked(BackupState(nodes, read_at=start))),
        ("backup", ERROR, dump_masked({})),
        *(("nas1", command_key(command), serialize_result(Result(0, json.dumps(data)))) for command, data in outputs),
    ):
        yield RecordedAnswer(source=source, request=request, since=start, until=end, body=body)


def _backup(job: BackupJob, time: float, age: int, last_drill: float) -> StoredBackup:
    return StoredBackup(
        f"{int(time):x}",
        time,
        job.name,
        good=True,
        sources=job.sources,
        files=1480 - 19 * age,
        bytes=(310 - 4 * age) * 2**20,
        drill_passed=last_drill if 0 < last_drill - time < DAY else 0,
        reasons=("last", "daily") if age < job.retention.last else ("daily",),
    )


def _result(kind: RunKind, time: float, **counts: Any) -> RunResult:
    return RunResult(f"{int(time):x}", kind, "nas1", time, time + 40, RunOutcome.SUCCEEDED, **counts)
