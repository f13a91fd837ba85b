"""States of backup jobs: a nightly job on node1 and node2, and what can go wrong with it."""

from dataclasses import replace
from typing import Any

from nasclustergui.core.command import Secret
from nasclustergui.subsystems.backup.commands import CredentialFile, JobCredentials, timer_unit
from nasclustergui.subsystems.backup.model import (
    BackupJob,
    BackupNode,
    BackupSource,
    BackupState,
    DrillSettings,
    JobNode,
    JobReport,
    RepositorySummary,
    Retention,
    RetentionPreview,
    RunKind,
    RunOutcome,
    RunProgress,
    RunResult,
    RunSchedule,
    SavedSource,
    StoredBackup,
)
from nasclustergui.subsystems.backup.targets import parse_target

HOUR = 3600
NOW = 1_798_531_200
BACKUP_TIME = NOW - 7 * HOUR
DRILL_TIME = NOW - 51 * HOUR
JOB = BackupJob(
    "nightly",
    parse_target("rest:https://10.20.0.50:8000/nas"),
    sources=(BackupSource("data"),),
    nodes=(JobNode("node1", "uuid1"), JobNode("node2", "uuid2")),
    retention=Retention(last=3, daily=7),
    schedule=RunSchedule("01:00 UTC", 36 * HOUR),
    drill=DrillSettings("Sun 05:00 UTC", 216 * HOUR),
    created=NOW - 1000 * HOUR,
)
TEAM = BackupSource("data", "shares/team")
LAST_GOOD = StoredBackup("b2", BACKUP_TIME, "nightly", good=True, files=48_210, bytes=2**37, reasons=("last", "daily"))
PREVIEW = RetentionPreview(keep=(LAST_GOOD,), remove=(StoredBackup("b1", NOW - 300 * HOUR),))
PROGRESS = RunProgress("p", RunKind.BACKUP, NOW, "reading", bytes_done=1, bytes_total=4)
NO_JOBS = BackupState(
    tuple(BackupNode(f"node{n}", uuid=f"uuid{n}", volumes=("archive", "data")) for n in (1, 2, 3)), NOW
)


def credentials(password: str = "restic-4c1d-unique") -> JobCredentials:
    return {CredentialFile.PASSWORD: Secret(password)}


def result(kind: RunKind, started: float, cause: str = "") -> RunResult:
    outcome = RunOutcome.FAILED if cause else RunOutcome.SUCCEEDED
    return RunResult(f"{kind}{started}", kind, "node1", started, started + 60, outcome, cause, files=100, bytes=2**30)


def repository(job: BackupJob = JOB, drill_time: float | None = DRILL_TIME) -> RepositorySummary:
    drill: dict[str, Any] = {}
    if drill_time:
        digests = tuple(folder.digest for folder in (*job.sources, TEAM))
        drill = {"drill_time": drill_time, "drilled_backup_time": drill_time - 4 * HOUR, "drilled_folders": digests}
    saved = (SavedSource(each.volume, each.path, backup_time=BACKUP_TIME, **drill) for each in job.sources)
    return RepositorySummary(BACKUP_TIME, good_count=9, last_good=LAST_GOOD, sources=tuple(saved))


def with_node(base: BackupState, name: str, **fields: Any) -> BackupState:
    return replace(base, nodes=tuple(replace(node, **fields) if node.name == name else node for node in base.nodes))


def state(job: BackupJob = JOB, **first_report: Any) -> BackupState:
    """Return a state with a healthy job, unless the fields of its first node's report are replaced."""
    results = (result(RunKind.DRILL, DRILL_TIME), result(RunKind.BACKUP, BACKUP_TIME))
    fields = {"results": results, "repository": repository(job)} | first_report
    timers = tuple(timer_unit(job.name, kind) for kind in job.scheduled_kinds)
    built = NO_JOBS
    for name in job.node_names:
        report = JobReport(job.name, job, **(fields if name == job.node_names[0] else {}))
        built = with_node(built, name, reports=(report,), active_timers=timers, is_runner_current=True)
    return built


def failed(kind: RunKind, cause: str) -> BackupState:
    return state(results=(result(kind, BACKUP_TIME), result(kind, NOW - HOUR, cause)))


def with_failover_volume(base: BackupState, holder: str = "node2") -> BackupState:
    """Let every node know the failover volume "fast"."""
    for number, node in enumerate(base.nodes):
        base = with_node(
            base,
            node.name,
            volumes=(*node.volumes, "fast"),
            ctdb_number=number,
            failover_addresses={"fast": "10.20.0.210"},
            held_volumes=("fast",) if node.name == holder else (),
        )
    return base


FAILOVER_JOB = replace(JOB, sources=(BackupSource("fast"),))
PAUSED = state(repository=replace(repository(), retention_paused=True))
BROKEN_RUNNER = with_node(state(), "node2", error="nascluster-backup: not found", has_runner_failed=True)
TROUBLES = {
    "a backup target is full": failed(RunKind.BACKUP, "target-full"),
    "a repository is damaged": failed(RunKind.DRILL, "repository-damaged"),
    "a backup and its drill are overdue": replace(state(), read_at=NOW + 300 * HOUR),
    "retention is paused": PAUSED,
    "a backup timer is off": with_node(state(), "node2", active_timers=()),
    "a backup job has lost its only node": with_node(NO_JOBS, "node3", noted_jobs=(replace(JOB, nodes=JOB.nodes[:1]),)),
    "a backup runner is broken": BROKEN_RUNNER,
    "a failover volume has no backup": with_failover_volume(NO_JOBS),
}
