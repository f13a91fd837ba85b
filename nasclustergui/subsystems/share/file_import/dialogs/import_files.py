"""The dialog that leads a share's import from its source to the switch."""

from dataclasses import replace
from functools import partial

from PySide6.QtCore import QSize

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput, NasError, ServiceDown
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.plan_changes import PlanChanged
from nasclustergui.subsystems.share.config.accounts import smb_groups, smb_users
from nasclustergui.subsystems.share.file_import import plans
from nasclustergui.subsystems.share.file_import.dialogs.accounts import AccountMapEditor
from nasclustergui.subsystems.share.file_import.dialogs.report import ReportTab
from nasclustergui.subsystems.share.file_import.dialogs.settings import ImportSettingsFields
from nasclustergui.subsystems.share.file_import.dialogs.status import StatusTab
from nasclustergui.subsystems.share.file_import.dialogs.steps import stage_titles, step_text
from nasclustergui.subsystems.share.file_import.model import (
    FileImport,
    ImportCredentials,
    ImportFacts,
    ImportFinding,
    ImportRun,
    ImportRunKind,
    ImportRunState,
    ImportSpec,
    ReportedDeletions,
)
from nasclustergui.subsystems.share.file_import.probe import SourceRefused, probe_source
from nasclustergui.subsystems.share.file_import.read import read_import_facts, read_report
from nasclustergui.subsystems.share.file_import.stages import (
    STEPS_BY_STAGE,
    ImportStage,
    ImportStep,
    current_stage,
    next_step,
    switch_step,
)
from nasclustergui.subsystems.share.file_import.texts import status_label
from nasclustergui.subsystems.share.smb.connect import connection_texts, server_names
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.dialogs.submission import submit_plan
from nasclustergui.ui.jobs.background_reader import LatestQuery
from nasclustergui.ui.pages.menus import ActionsButton, MenuEntry, MenuGroups
from nasclustergui.ui.pages.section import build_tabs
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.parts import col, row, stretched
from nasclustergui.ui.widgets.step_indicator import StepIndicator

_POLL_MILLISECONDS = 2000
_FINDINGS_PER_KIND = 200
STATUS_TAB, SETTINGS_TAB, ACCOUNTS_TAB, REPORT_TAB = range(4)
_STEPS_FOR_SWITCH = (ImportStep.LIST_DELETIONS, ImportStep.FINAL_PASS)
_RUN_KINDS = {
    ImportStep.CHECK: ImportRunKind.CHECK,
    ImportStep.LIST_DELETIONS: ImportRunKind.CHECK,
    ImportStep.COPY: ImportRunKind.COPY,
    ImportStep.FINAL_PASS: ImportRunKind.COPY,
    ImportStep.VERIFY: ImportRunKind.VERIFY,
}


class ImportFilesDialog(FormDialog):
    """A `PlanFollower` whose main button takes the next step. The stage follows from the runs on the node."""

    def __init__(self, context: ShareDialogContext, name: str) -> None:
        share = context.state.require_share(name)
        title = _("Import files into {name}").format(name=name)
        description = _("Copy while people keep working on the old server, and then switch them to the cluster.")
        super().__init__(title, description, context.profile, QSize(980, 640), context.parent)
        self._state = context.state
        self._share = name
        self._facts: ImportFacts | NasError = InvalidInput(_("Checking the nodes…"))
        self._item: FileImport | None = None
        self._deletions: ReportedDeletions | None = None
        self._wants_switch = False
        self._wants_new_import = False
        self._is_probing = False
        self._job: Job | None = None  # Of the last plan, until its run or its end is on display
        self._has_plan_ended = False
        self._plan_error: Exception | None = None
        self._source_error: tuple[SourceRefused, list[str]] | None = None  # With the entries that have caused it
        self._query = LatestQuery(context.reader, self)
        self._report_query = LatestQuery(context.reader, self)
        self._probe_query = LatestQuery(context.reader, self)
        self._poll = single_shot_timer(self, _POLL_MILLISECONDS, self._read)
        servers = server_names(context.state, share, context.profile)
        addresses = connection_texts(share, servers[0]) if servers else {}
        self.status = StatusTab({system: text for system, text in addresses.items() if system != "Linux"})
        self.settings = ImportSettingsFields(self, share)
        cluster_accounts = (*smb_users(context.state), *smb_groups(context.state))
        self.accounts = AccountMapEditor((account.samba_name for account in cluster_accounts), self.refresh)
        self.report = ReportTab()
        self._build()
        self.finished.connect(lambda _result: self._stop_reading())
        self._read()

    def _build(self) -> None:
        views = {
            _("Status"): self.status.widget,
            _("Source and settings"): self.settings.widget,
            _("Users and groups"): self.accounts.widget,
            _("Report"): self.report.widget,
        }
        self.tabs, pages = build_tabs(_("Import"), views)
        self.tabs.setCurrentIndex(SETTINGS_TAB)
        self.stages = StepIndicator(stage_titles())
        self.error_banner = Banner("critical", "")
        self.other_steps_button = ActionsButton(self._other_steps, _("Other steps"), small=False)
        self.cancel_button.setText(_("Close"))  # It does not cancel a run.
        self.revalidate_on_change(self.status.is_source_closed)
        content = col(self.error_banner, self.tabs, stretched(pages), gap=12)
        self.build_layout(stretched(row(self.stages, stretched(content), gap=20)), buttons=[self.other_steps_button])
        self.settings.source.setFocus()

    @property
    def _unfinished(self) -> FileImport | None:
        return self._item if self._item and self._item.finished_at is None else None

    @property
    def stage(self) -> ImportStage:
        if self._item is None or self._wants_new_import:
            return ImportStage.CHECK if self._job else ImportStage.SOURCE
        stage = current_stage(self._item)
        return ImportStage.SWITCH if stage is ImportStage.COPY and self._wants_switch else stage

    @property
    def step(self) -> ImportStep:
        item = self._item
        if item is None or self._wants_new_import:
            return ImportStep.SAVE
        step = next_step(item, wall_time())
        if step in (ImportStep.CANCEL, ImportStep.CLOSE):
            return step
        if self._has_edits(item):
            return ImportStep.SAVE
        return switch_step(item, wall_time()) if self.stage is ImportStage.SWITCH else step

    def _read(self) -> None:
        names = [self._unfinished.node] if self._unfinished else None
        self._poll.stop()
        self._query.start(
            lambda manager, job: read_import_facts(manager.nodes, job, names),
            on_done=self.show_facts,
            on_failed=self._show_read_error,
        )

    def _stop_reading(self) -> None:
        self._poll.stop()
        for query in (self._query, self._report_query, self._probe_query):
            query.cancel()

    def _show_read_error(self, error: NasError) -> None:
        self._facts = error
        self._poll.start()
        self.refresh()

    def show_facts(self, facts: ImportFacts) -> None:
        if self._unfinished and self._unfinished.node in facts.errors:
            self._show_read_error(ServiceDown(facts.unread_text, hint=facts.errors[self._unfinished.node]))
            return
        previous = self._item
        earlier_run = previous.last_run if previous else None
        item = self._item = facts.find(self._share)
        run = item.last_run if item else None
        self._facts = facts
        is_first_reading = previous is None and self._job is None
        if item and (is_first_reading or (run and (earlier_run is None or earlier_run.started_at != run.started_at))):
            self._show_new_run(item)
        if self._has_plan_ended:
            self._job = None
        if item and run and (earlier_run is None or _outcome(earlier_run) != _outcome(run)):
            self._show_outcome(item, run)
        if self._job or (item and item.is_running):
            self._poll.start()
        self.refresh()

    def _show_new_run(self, item: FileImport) -> None:
        """From now on, the run tells how the plan fares, and the node has the entries."""
        self._job = None
        self._plan_error = None
        self._source_error = None
        self._wants_new_import = False
        self.accounts.account_map = dict(item.settings.account_map)
        self.settings.show_import(item)
        if current_stage(item) is ImportStage.SWITCH:
            self.status.is_source_closed.setChecked(True)
        self.tabs.setCurrentIndex(STATUS_TAB)

    def _show_outcome(self, item: FileImport, run: ImportRun) -> None:
        self._deletions = None
        self._report_query.cancel()
        self.report.show_message(_("The report appears when a run has ended."))
        if run.ended_at is not None:
            self._report_query.start(
                lambda manager, job: read_report(manager.nodes[item.node], item, run.kind, job, _FINDINGS_PER_KIND),
                on_done=partial(self.show_report, run),
                on_failed=lambda error: self.report.show_message(error.message_with_hint),
            )
        is_corrected_in_form = run.kind is ImportRunKind.CHECK and self.settings.field_of_cause(run.cause)
        if self._unfinished and run.state is ImportRunState.FAILED and is_corrected_in_form:
            self._show_source_error(SourceRefused(run.cause, run.detail))

    def show_report(self, run: ImportRun, findings: list[ImportFinding]) -> None:
        self.report.show_findings(findings, total=sum(run.findings.values()))
        self._deletions = ReportedDeletions.of_report(run, findings)
        self.refresh()

    def on_plan_started(self, job: Job) -> None:
        self._job = job
        self._has_plan_ended = False
        self._plan_error = None
        self.tabs.setCurrentIndex(STATUS_TAB)
        self._poll.start()
        self.refresh()

    def on_plan_ended(self, job: Job, error: Exception | None) -> None:
        if job is self._job:
            self._has_plan_ended = True
            if isinstance(error, PlanChanged):  # The window shows the new plan, and then this dialog again.
                self.hide()
            else:
                self._plan_error = error
        self._read()

    def refresh(self) -> None:
        self.settings.adapt_to_source()
        super().refresh()
        text = step_text(self.step)
        self.review_button.set_text(text.button)
        self.review_button.set_icon(text.icon)
        self.review_button.set_kind("normal" if self.step is ImportStep.CANCEL else "primary")
        if self.review_button.isEnabled():
            self._note.set_text(text.explanation)
        self.stages.set_current(self.stage)
        self._refresh_tabs()
        self._refresh_errors()

    def _refresh_tabs(self) -> None:
        item = None if self._wants_new_import else self._item
        is_read = isinstance(self._facts, ImportFacts)
        is_idle = not (self._job or self._is_probing or (item and item.is_running))
        self.tabs.setVisible(item is not None)
        if item is None:
            self.tabs.setCurrentIndex(STATUS_TAB if self._job else SETTINGS_TAB)
        visible_tabs = {
            ACCOUNTS_TAB: self._unfinished is not None and self._unfinished.maps_accounts,
            SETTINGS_TAB: self.stage is not ImportStage.FINISHED,
        }
        for tab, is_visible in visible_tabs.items():
            if self.tabs.isTabVisible(tab) != is_visible:  # A call that changes nothing cancels Qt's pending layout.
                self.tabs.setTabVisible(tab, is_visible)
        self.settings.widget.setEnabled(is_idle)
        self.accounts.widget.setEnabled(is_idle)
        self.accounts.show_accounts(item.survey.accounts if item and item.survey else ())
        self.other_steps_button.setVisible(item is not None)
        self.other_steps_button.setEnabled(is_idle and is_read)
        self.status.show_import(item if is_read else None, self._headline())
        self.status.show_switch(switch_step(item, wall_time()) if item and self.stage is ImportStage.SWITCH else None)

    def _headline(self) -> Consequence | None:
        if isinstance(self._facts, NasError):
            return Consequence(Severity.WARN, str(self._facts), self._facts.hint)
        if self._job:
            return Consequence(Severity.INFO, self._job.title, self._job.waiting_for_text or self._job.activity_text)
        if self._item and self.stage is ImportStage.FINISHED and not self._item.is_verified:
            return Consequence(Severity.WARN, status_label(self._item), _("Files may be missing. Keep the source."))
        return None

    def _refresh_errors(self) -> None:
        error = self._plan_error
        self.error_banner.setVisible(error is not None)
        if error is not None:
            self.error_banner.set_message("critical", str(error), error.hint if isinstance(error, NasError) else "")
        if self._source_error and self._source_error[1] == self.settings.login_entries():
            refusal = self._source_error[0]
            field = self.settings.field_of_cause(refusal.cause) or self.fields["source"]
            field.set_error_text(refusal.message_with_hint)

    def _show_source_error(self, error: SourceRefused) -> None:
        self._source_error = (error, self.settings.login_entries())
        self.tabs.setCurrentIndex(SETTINGS_TAB)
        self.refresh()
        if field := self.settings.field_of_cause(error.cause):
            field.editor.setFocus()

    def _entries(self) -> tuple[ImportSpec, ImportCredentials]:
        """Raises InvalidInput."""
        spec = self.settings.spec()
        if item := self._unfinished:
            stored = item.settings
            spec = replace(
                spec,
                account_map=self.accounts.account_map if spec.permissions is stored.permissions else {},
                excludes=stored.excludes if set(spec.excludes) == set(stored.excludes) else spec.excludes,
                destination=stored.destination,
            )
        return spec, self.settings.credentials(spec.source.kind)

    def _has_edits(self, item: FileImport) -> bool:
        try:
            return self._entries() != (item.settings, {})
        except InvalidInput:
            return True

    def validation_error(self) -> str:
        if self.step in (ImportStep.BEGIN_SWITCH, ImportStep.CLOSE) and isinstance(self._facts, ImportFacts):
            self.plan = None
            self.mark_invalid_field(error=None)
            reason = ""
        else:
            reason = super().validation_error()
        if self._is_probing:
            return _("Trying the address and the login…")
        return _("The plan is running…") if self._job else reason

    def make_plan(self) -> Plan:
        return self._plan_step(self.step)

    def _plan_step(self, step: ImportStep, *, is_source_untried: bool = False) -> Plan:
        facts = self._facts
        cluster = self._cluster_name
        if isinstance(facts, NasError):
            raise facts
        if step is ImportStep.CANCEL:
            return plans.plan_cancel_import(facts, self._share, cluster)
        if step is ImportStep.FINISH:
            return plans.plan_finish_import(facts, self._share, cluster)
        if step is ImportStep.SAVE:
            create = partial(plans.plan_create_import, node=self.settings.node.currentData())
            build = plans.plan_edit_import if self._unfinished else create
            return build(self._state, facts, *self._entries(), cluster, is_source_untried=is_source_untried)
        if step is ImportStep.LIST_DELETIONS and not self.status.is_source_closed.isChecked():
            raise InvalidInput(_("Confirm that nobody can write to the old share any more."))
        if step is ImportStep.FINAL_PASS and self._deletions is None:
            raise InvalidInput(_("The report of the listing has not been read yet."))
        return plans.plan_run_import(
            self._state,
            facts,
            self._share,
            _RUN_KINDS[step],
            cluster,
            deletions=self._deletions if step is ImportStep.FINAL_PASS else None,
            for_switch=step in _STEPS_FOR_SWITCH,
        )

    def accept(self) -> None:
        """Take the next step."""
        shown_step = self.review_button.text()
        self.refresh()
        if self.review_button.isEnabled() and self.review_button.text() == shown_step:
            self.take_step(self.step)

    def take_step(self, step: ImportStep) -> None:
        if step is ImportStep.CLOSE:
            self.done(self.DialogCode.Accepted)
        elif step is ImportStep.BEGIN_SWITCH:
            self._wants_switch = True
            self.tabs.setCurrentIndex(STATUS_TAB)
            self.refresh()
        elif step is ImportStep.SAVE:
            self._probe()
        else:
            self._submit(step)

    def _submit(self, step: ImportStep, *, is_source_untried: bool = False) -> None:
        try:
            plan = self._plan_step(step, is_source_untried=is_source_untried)
        except NasError as error:
            self._plan_error = error
            self.refresh()
        else:
            if step in (ImportStep.CHECK, ImportStep.COPY, *_STEPS_FOR_SWITCH):
                self._wants_switch = step in _STEPS_FOR_SWITCH
            submit_plan(self, plan)

    def _probe(self) -> None:
        assert self.plan is not None
        node = self.plan.steps[-1].node
        spec, credentials = self._entries()
        self._is_probing = True
        self._plan_error = None
        self._source_error = None
        self.refresh()
        self._probe_query.start(
            lambda manager, job: probe_source(manager.nodes[node], spec, credentials, job),
            on_done=self.show_probe_result,
            on_failed=self.show_probe_result,
        )

    def show_probe_result(self, result: bool | NasError) -> None:
        """`result` is whether the source could be tried, or why that has failed."""
        self._is_probing = False
        if isinstance(result, SourceRefused):
            self._show_source_error(result)
        elif isinstance(result, NasError):
            self._plan_error = result
        self.refresh()
        if isinstance(result, bool):
            self._submit(ImportStep.SAVE, is_source_untried=not result)

    def _other_steps(self) -> MenuGroups:
        item = self._unfinished
        if item is None:
            return [[MenuEntry("plus", _("Set up another import"), self._begin_another)]]
        if self.step is ImportStep.SAVE:
            return [[MenuEntry("undo-2", _("Discard the changes"), partial(self._discard_edits, item))]]
        texts = {step: step_text(step) for step in STEPS_BY_STAGE[self.stage] if step is not self.step}
        return [[MenuEntry(text.icon, text.button, partial(self.take_step, step)) for step, text in texts.items()]]

    def _begin_another(self) -> None:
        self._wants_new_import = True
        self._wants_switch = False
        self.status.is_source_closed.setChecked(False)
        self.settings.begin_another()
        self.refresh()

    def _discard_edits(self, item: FileImport) -> None:
        self._show_new_run(item)
        self.refresh()


def _outcome(run: ImportRun) -> tuple[float, ImportRunState]:
    return run.started_at, run.state
