"""The runner's files, units and commands on a node."""

import json
from collections.abc import Mapping
from dataclasses import replace
from enum import StrEnum

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Command, Secret
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.programs.catalog import BACKUP_RUNNER
from nasclustergui.machines.programs.read import status_arguments, with_print_programs
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.backup.model import BackupJob, Retention, RunKind

LIBRARY_DIR, RUNNER = BACKUP_RUNNER.paths
JOBS_DIR = "/etc/nasclustergui/backup"
NOTES_DIR = "/etc/nasclustergui/backup-notes"
UNITS_DIR = "/etc/systemd/system"
REFRESH_TIMER = "nascluster-backup-refresh.timer"
REFRESH_SERVICE = "nascluster-backup-refresh.service"
TIMER_PATTERNS = ("nascluster-backup*.timer", "nascluster-drill@*.timer")
SERVICE_PATTERNS = ("nascluster-backup*.service", "nascluster-drill*@*.service")
READ_TIMEOUT = 15.0
REPOSITORY_TIMEOUT = 600.0


class CredentialFile(StrEnum):
    """The files beside a job's settings."""

    PASSWORD = "password"
    TARGET_SECRET = "target_secret"
    SSH_KEY = "ssh_key"
    KNOWN_HOSTS = "known_hosts"
    CA_CERTIFICATE = "ca.pem"


JobCredentials = Mapping[CredentialFile, Secret]


def job_dir(name: str) -> str:
    return f"{JOBS_DIR}/{name}"


def job_file(name: str) -> str:
    return f"{job_dir(name)}/job.json"


def note_file(name: str) -> str:
    return f"{NOTES_DIR}/{name}.json"


def timer_unit(name: str, kind: RunKind) -> str:
    return f"nascluster-{kind}@{name}.timer"


def manual_unit(name: str, kind: RunKind) -> str:
    return f"nascluster-{kind}-now@{name}.service"


def service_units(name: str) -> list[str]:
    return [unit for kind in RunKind for unit in (f"nascluster-{kind}@{name}.service", manual_unit(name, kind))]


def job_text(job: BackupJob) -> str:
    """Return the job as JSON, with one setting per line."""
    data = to_json_data(job)
    data["nodes"] = [{key: value for key, value in node.items() if value is not None} for node in data["nodes"]]
    lines = ",\n".join(f'  "{key}": {json.dumps(value)}' for key, value in data.items())
    return f"{{\n{lines}\n}}\n"


def timer_text(job: BackupJob, kind: RunKind) -> str:
    return (
        f"[Unit]\nDescription=Scheduled {kind} of {job.name}\n\n"
        f"[Timer]\nOnCalendar={job.schedule_of(kind).calendar}\nAccuracySec=1s\n\n"
        "[Install]\nWantedBy=timers.target\n"
    )


def read_command() -> Command:
    script = with_print_programs(load_compact_script("backup_jobs", "read.sh"))
    command = shell(script, JOBS_DIR, NOTES_DIR, RUNNER, *status_arguments(BACKUP_RUNNER), timeout=READ_TIMEOUT)
    return replace(command, include_in_recording=False, read_only=True)


def runner_command(*words: str) -> Command:
    return Command((RUNNER, *words), timeout=REPOSITORY_TIMEOUT)


def retention_command(name: str, retention: Retention) -> Command:
    return runner_command("retention", name, "--policy", json.dumps(to_json_data(retention)))


def job_files_command(verb: str, name: str) -> Command:
    """Return the command for a verb of resources/backup_jobs/files.sh."""
    script = load_compact_script("backup_jobs", "files.sh")
    timers = (timer_unit(name, kind) for kind in RunKind)
    command = shell(script, verb, job_dir(name), f"{JOBS_DIR}-previous/{name}", *timers, timeout=180.0)
    return replace(command, finishes_before_undo=True)
