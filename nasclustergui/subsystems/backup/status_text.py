"""The backup jobs in the output of `status` and `backup list`."""

from typing import Any

from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_line
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.backup.columns import job_columns
from nasclustergui.subsystems.backup.health import job_problems
from nasclustergui.subsystems.backup.model import BackupState, JobStatus, RunKind
from nasclustergui.subsystems.backup.targets import target_address
from nasclustergui.subsystems.backup.texts import missing_sheet_lines
from nasclustergui.ui.tables.columns import build_text_rows


def job_data(state: BackupState, status: JobStatus) -> dict[str, Any]:
    failed = status.failure(RunKind.BACKUP)
    return {
        "name": status.name,
        "target": target_address(status.job.target),
        "problems": [problem.key.rpartition("/")[2] for problem in job_problems(state, status)],
        "last_backup": status.last_success(RunKind.BACKUP),
        "last_proven_restore": status.last_success(RunKind.DRILL),
        "lacks_recovery_sheet": status.lacks_sheet,
        "backup_failure": to_json_data(failed.fault) if failed else None,
        "drill_failure": to_json_data(status.drill_fault),
        "running": to_json_data(status.running),
        "settings": to_json_data(status.job),
    }


def status_json(state: BackupState | None) -> dict[str, Any]:
    return {"backup_jobs": None if state is None else [job_data(state, status) for status in state.jobs]}


def print_status(state: BackupState | None, error: NasError | None) -> None:
    if state is not None and state.jobs:
        print_line()
        print_table(build_text_rows(job_columns(state), state.jobs))
        if times := [status.repository.time for status in state.jobs if status.repository.time]:
            text = _("Repositories as of {time}. “nasclustergui backup list” checks them now.")
            print_line(text.format(time=short_time(min(times))))
        for line in missing_sheet_lines(state):
            print_line(line)
