"""The Protection page: the cluster's data, the backup jobs and their runs."""

from collections.abc import Sequence
from functools import partial

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.file_server.protection.actions import SHOW_DATA_ACTION
from nasclustergui.cluster.file_server.protection.buckets import offered_buckets, target_warnings, with_target_warnings
from nasclustergui.cluster.file_server.protection.report import lacks_alerts, report_gaps
from nasclustergui.cluster.file_server.protection.sources import with_snapshot_safety
from nasclustergui.cluster.file_server.protection.view import ProtectionTable
from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.actions import DRILL_ACTION, RUN_ACTION, SHEET_ACTION
from nasclustergui.subsystems.backup.health import CREATE_ACTION, INSTALL_ACTION, SHOW_JOB_ACTION
from nasclustergui.subsystems.backup.model import BackupJob
from nasclustergui.subsystems.backup.page.tables import JobsTable, RunsTable
from nasclustergui.subsystems.backup.plans.jobs import plan_install_runner
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.section import Section
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Banner

_JOB_BUTTONS = {RUN_ACTION: "run", DRILL_ACTION: "drill", SHEET_ACTION: "sheet"}
_REPOSITORY_INTERVAL_MS = 3_600_000
_REPOSITORY_TIMEOUT_MS = 120_000


class ProtectionPage(ServicePage):
    page_id = "protection"

    def __init__(self, session: Session, jobs: JobRunner) -> None:
        super().__init__()
        profile = session.profile
        self._state = ClusterState(profile)
        self._has_jobs_tab = session.has_subsystem(BACKUP)
        backup_reader = BackgroundReader(jobs, lambda: session.require_manager(BACKUP))
        self.data = ProtectionTable(BackgroundReader(jobs, lambda: session), profile)
        self.jobs = JobsTable(backup_reader, profile, extend_plan=self._extend_job_plan)
        self.runs = RunsTable(backup_reader, profile)
        self.connect_sections(self.data, self.jobs, self.runs)
        self._repository_gaps = ""
        if self._has_jobs_tab:
            self._watch_repositories(self.data, session)
            self._watch_repositories(self.jobs, session)
        self.create_button = self.jobs.action_set.create_button("create", "primary")
        self.gaps_banner = Banner(DisplayState.UNKNOWN, _("This page may be incomplete"))
        self.alerts_banner = Banner(
            DisplayState.INFO,
            _("Failed backups are reported only while this application is open"),
            _("To be notified at any time, set up notifications on the Alerts page."),
        )
        tabs = [
            Tab("data", _("Data"), self.data),
            Tab("jobs", _("Backup jobs"), self.jobs),
            Tab("runs", _("Runs"), self.runs),
        ]
        self.set_page_layout(PageLayout(_("Protection"), tabs, banners=[self.gaps_banner, self.alerts_banner]))
        for tab_id in ("jobs", "runs"):
            self.page_layout.tabs.set_tab_visible(tab_id, self._has_jobs_tab)
        self.gaps_banner.hide()
        self.alerts_banner.hide()
        self.set_subtitle(_("Snapshots, backups and proven restores"))

    def header_actions(self) -> list[QWidget]:
        return [self.create_button] if self._has_jobs_tab else []

    def set_cluster_state(self, state: ClusterState, problems: Sequence[Problem]) -> None:
        self._state = state
        self.set_problems([problem for problem in problems if problem.key.startswith(f"{BACKUP.id}/")])
        self.update_when_shown(self._show_state)

    def create_new(self) -> None:
        if self._has_jobs_tab:
            self.jobs.trigger_action("create")

    def reload_data(self) -> None:
        self.data.reader.invalidated.emit()
        self.jobs.reader.invalidated.emit()

    def refresh_now(self) -> None:
        self.reload_data()

    def run_action(self, action: str) -> bool:
        action_id, _colon, name = action.partition(":")
        if action_id not in (SHOW_DATA_ACTION, SHOW_JOB_ACTION, INSTALL_ACTION, CREATE_ACTION, *_JOB_BUTTONS):
            return False
        self._show_state()
        self.page_layout.tabs.show_tab("data" if action_id == SHOW_DATA_ACTION else "jobs")
        if action_id == CREATE_ACTION:
            self.jobs.create_job_for(name)
        elif name and not self.jobs.tree.select_key(name):
            return False
        elif action_id in _JOB_BUTTONS:
            self.jobs.trigger_action(_JOB_BUTTONS[action_id])
        elif action_id == INSTALL_ACTION:
            self.jobs.start_action(plan_install_runner)
        return True

    def _extend_job_plan(self, plan: Plan, job: BackupJob) -> Plan:
        backups = self._state.state_of(BACKUP)
        warnings = target_warnings(job, self._state.state_of(CEPH), backups)
        return with_target_warnings(with_snapshot_safety(plan, job, backups), warnings)

    def _watch_repositories(self, section: Section, session: Session) -> None:
        def show_gaps() -> None:
            self._repository_gaps = str(query.error or query.value or "")
            self._show_state()

        query = section.add_polled_query(
            lambda _handle, job: session.require_manager(BACKUP).refresh_repositories(job),
            show_gaps,
            interval_ms=_REPOSITORY_INTERVAL_MS,
            timeout_ms=_REPOSITORY_TIMEOUT_MS,
        )

    def _show_state(self) -> None:
        state = self._state
        self.data.show_cluster(state)
        self.jobs.source_choices = [item.source for item in self.data.items if item.source]
        self.jobs.list_buckets = partial(offered_buckets, state.state_of(CEPH))
        for table in (self.jobs, self.runs):
            table.show_state(state.state_of(BACKUP), state.read_errors.get(BACKUP.id))
        gaps = join_sentences(report_gaps(state), self._repository_gaps)
        self.gaps_banner.set_message(DisplayState.UNKNOWN, _("This page may be incomplete"), gaps)
        self.gaps_banner.setVisible(bool(gaps))
        self.alerts_banner.setVisible(lacks_alerts(state))
