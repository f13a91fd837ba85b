"""The tables of the backup jobs and of their runs."""

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from pathlib import Path

from PySide6.QtWidgets import QFileDialog

from nasclustergui.core.i18n import N_, _
from nasclustergui.core.object_storage import OfferedBucket
from nasclustergui.core.objects import (
    node_paths,
)
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.backup import columns
from nasclustergui.subsystems.backup.actions import RECOVERY_ACTION, job_actions
from nasclustergui.subsystems.backup.commands import JobCredentials
from nasclustergui.subsystems.backup.dialogs.job import BackupJobDialog, PlanExtension
from nasclustergui.subsystems.backup.dialogs.retention import RetentionPreviewDialog
from nasclustergui.subsystems.backup.manager import BackupManager
from nasclustergui.subsystems.backup.model import BackupSource, BackupState, JobStatus
from nasclustergui.subsystems.backup.objects import job_path
from nasclustergui.subsystems.backup.plans.jobs import plan_repair_job
from nasclustergui.subsystems.backup.read import read_credentials
from nasclustergui.subsystems.backup.recovery_sheet import save_recovery_sheet, saved_sheet_text
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Button, Row


class JobsTable(ActionTable):
    """The jobs, with the details of the selected one.

    Attributes:
        source_choices: What a job can back up.
        list_buckets: Returns the cluster's own buckets, which a job can use as its target.
    """

    filter_placeholder = N_("Filter backup jobs")

    def __init__(self, reader: BackgroundReader[BackupManager], profile: Profile, extend_plan: PlanExtension) -> None:
        tree = build_table(_("Backup jobs"), columns.job_columns(BackupState()), flat=True, sort_by_severity=False)
        super().__init__(reader, profile, _("Loading…"), tree, _job_rows, job_actions())
        self.source_choices: Sequence[BackupSource] = ()
        self.list_buckets: Callable[[], Iterable[OfferedBucket]] = tuple
        self._extend_plan = extend_plan
        self.action_set.handlers = {
            "create": self._open_job_dialog,
            "edit": lambda status: self._with_credentials(status, partial(self._open_job_dialog, status.name)),
            "repair": self._repair,
            "preview": self._preview,
            "recover": self._recover,
            "sheet": self._save_sheet,
        }
        self._empty_buttons = [self.action_set.create_button(action_id) for action_id in ("create", "attach")]
        self.details = self.row_details.create_pane()
        self.details_pane = self.details

    def object_path(self, row: Row) -> str:
        return job_path(row.key)

    def describe_row(self, row: Row) -> RowDescription:
        assert isinstance(row.data, JobStatus)
        return RowDescription(_("Backup job"), job_path(row.key), columns.job_facts(self.state, row.data))

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        text = _("A job copies volumes or shares to a disk or server outside the cluster, and tests the restore.")
        return "shield", _("No backup jobs yet"), text, self._empty_buttons

    def create_job_for(self, volume: str) -> None:
        self._open_job_dialog(selected=(BackupSource(volume),) if volume else ())

    def _open_job_dialog(
        self, name: str = "", stored: JobCredentials | None = None, selected: Sequence[BackupSource] = ()
    ) -> None:
        buckets = tuple(self.list_buckets())
        self.start_action(BackupJobDialog, self.source_choices, self._extend_plan, name, stored, buckets, selected)

    def _repair(self, status: JobStatus) -> None:
        self._with_credentials(status, partial(self.start_action, plan_repair_job, status.job))

    def _with_credentials(self, status: JobStatus, on_read: Callable[[JobCredentials], None]) -> None:
        if self._profile.read_only_reason:
            on_read({})
            return
        self.reader.read(
            self, lambda manager, job: read_credentials(manager.nodes, status, job), on_read, self.report_error
        )

    def _recover(self, status: JobStatus) -> None:
        if reason := self._profile.read_only_reason:
            self.toast_requested.emit(DisplayState.WARNING, reason)
        else:
            self.command_requested.emit(f"{RECOVERY_ACTION}:{status.name}")

    def _preview(self, status: JobStatus) -> None:
        self.show_dialog(self.build_action_dialog(RetentionPreviewDialog, status.name, status.job.retention))

    def _save_sheet(self, status: JobStatus) -> None:
        if reason := self._profile.read_only_reason:
            self.toast_requested.emit(DisplayState.WARNING, reason)
            return
        name = f"recovery-{status.name}.txt"
        path, _filter = QFileDialog.getSaveFileName(self, _("Save recovery sheet"), name, _("Text files (*.txt)"))
        if path:
            self.reader.read(
                self,
                lambda manager, job: save_recovery_sheet(manager.nodes, self._profile, status, Path(path), job),
                lambda _result: self.toast_requested.emit(DisplayState.OK, saved_sheet_text(Path(path))),
                self.report_error,
            )


class RunsTable(ActionTable):
    filter_placeholder = N_("Filter runs")

    def __init__(self, reader: BackgroundReader[BackupManager], profile: Profile) -> None:
        tree = build_table(_("Runs"), columns.run_columns(), flat=True, sort_by_severity=False)
        super().__init__(reader, profile, _("Loading…"), tree, _run_rows)

    def describe_row(self, row: Row) -> RowDescription:
        run = row.data
        assert isinstance(run, columns.RunRow)
        name = f"{run.job}, {short_time(run.result.started)}"
        return RowDescription(
            _("Backup run"), name=name, depends_on=[job_path(run.job), *node_paths([run.result.node])]
        )

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        return "history", _("No runs yet"), _("The recent backups and drills of all jobs are listed here."), ()


def _job_rows(state: BackupState, stale: bool) -> list[Row]:
    return build_rows(columns.job_columns(state), state.jobs, lambda status: status.name, stale)


def _run_rows(state: BackupState, stale: bool) -> list[Row]:
    rows = columns.run_rows(state.jobs)
    return build_rows(columns.run_columns(), rows, lambda row: f"{row.job}/{row.result.node}/{row.result.id}", stale)
