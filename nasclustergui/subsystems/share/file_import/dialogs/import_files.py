"""The dialog that sets up a share's import, shows its results and offers its next step."""

from __future__ import annotations

from dataclasses import replace

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox

from nasclustergui.core.errors import InvalidInput, NasError, ServiceDown
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.share.file_import import plans
from nasclustergui.subsystems.share.file_import.columns import finding_columns
from nasclustergui.subsystems.share.file_import.dialogs.accounts import AccountMapEditor
from nasclustergui.subsystems.share.file_import.dialogs.settings import ImportSettingsFields
from nasclustergui.subsystems.share.file_import.model import (
    HARMLESS_FINDINGS,
    FileImport,
    ImportFacts,
    ImportFinding,
    ImportPermissions,
    ImportRunKind,
)
from nasclustergui.subsystems.share.file_import.read import read_import_facts, read_report
from nasclustergui.subsystems.share.file_import.texts import run_notes, summary_rows, survey_notes
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.subsystems.share.users.model import smb_groups, smb_users
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.background_reader import LatestQuery
from nasclustergui.ui.pages.section import build_table, build_tabs
from nasclustergui.ui.plans.form import message_row
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.facts import Fact, FactGrid
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, as_widget, clear_layout, col, combo, row, stretched

_POLL_MILLISECONDS = 3000
_FINDINGS_PER_KIND = 200
_FINISH = "finish"
_STATUS_TAB = 0
_SETTINGS_TAB = 1
_ACCOUNTS_TAB = 2


class ImportFilesDialog(FormDialog):
    """Its plan cancels a run, stores changed settings, or else takes the chosen next step."""

    def __init__(self, context: ShareDialogContext, name: str) -> None:
        share = context.state.require_share(name)
        title = _("Import files into {name}").format(name=name)
        description = _("Check the source, copy in as many passes as you need, verify, and finish.")
        super().__init__(title, description, context.profile, QSize(900, 660), context.parent)
        self._state = context.state
        self._share = name
        self._facts: ImportFacts | NasError = InvalidInput(_("Checking the nodes…"))
        self._item: FileImport | None = None
        self._query = LatestQuery(context.reader, self)
        self._poll = single_shot_timer(self, _POLL_MILLISECONDS, self._read)
        self.settings = ImportSettingsFields(self, share)
        cluster_accounts = (*smb_users(context.state), *smb_groups(context.state))
        self.accounts = AccountMapEditor((account.samba_name for account in cluster_accounts), self.refresh)
        self.summary = FactGrid()
        self.notes = col(gap=10)
        self.report = build_table(_("Report"), finding_columns(), flat=True, sort_by_severity=False)
        self.report_note = Label("", "body", "text_secondary", wrap=True)
        self.next_step = combo(
            (
                (_("Check the source"), ImportRunKind.CHECK.value),
                (_("Copy new and changed files"), ImportRunKind.COPY.value),
                (_("Compare names, sizes and checksums"), ImportRunKind.VERIFY.value),
                (_("Finish the import"), _FINISH),
            )
        )
        self.delete = QCheckBox(_("Delete what the source no longer has"))
        self._build()
        self.finished.connect(lambda _result: self._stop_reading())
        self._read()

    def _build(self) -> None:
        views = {
            _("Status"): as_widget(col(self.summary, self.notes, FLEXIBLE_SPACE, gap=12)),
            _("Settings"): self.settings.widget,
            _("Users and groups"): self.accounts.widget,
            _("Report"): as_widget(col(stretched(self.report), self.report_note, gap=8)),
        }
        self.tabs, pages = build_tabs(_("Import"), views)
        self.tabs.setCurrentIndex(_SETTINGS_TAB)
        self.tabs.hide()
        self.revalidate_on_change(self.delete)
        step_field = self.add_field("step", _("Next step"), self.next_step)
        self._step_row = as_widget(row(stretched(step_field), col(FLEXIBLE_SPACE, self.delete), gap=16))
        self.build_layout(self.tabs, stretched(pages), self._step_row)

    def _read(self) -> None:
        names = [self._item.node] if self._item else None
        self._query.start(
            lambda manager, job: read_import_facts(manager.nodes, job, names),
            on_done=self.show_facts,
            on_failed=self._show_read_error,
        )

    def _stop_reading(self) -> None:
        self._poll.stop()
        self._query.cancel()

    def _show_read_error(self, error: NasError) -> None:
        self._facts = error
        self.summary.show_facts([])
        clear_layout(self.notes)
        self.notes.addWidget(message_row(Severity.WARN, str(error), error.hint))
        if self._item:
            self._poll.start()
        self.refresh()

    def show_facts(self, facts: ImportFacts) -> None:
        if self._item and self._item.node in facts.errors:
            self._show_read_error(ServiceDown(facts.unread_text, hint=facts.errors[self._item.node]))
            return
        item = facts.find(self._share)
        if item and self._item is None:
            self._show_settings(item)
        self._facts = facts
        self._item = item
        if item:
            self._show_results(item)
        self.refresh()

    def _show_settings(self, item: FileImport) -> None:
        self.tabs.show()
        self.cancel_button.setText(_("Close"))  # It does not cancel a run.
        self.tabs.setCurrentIndex(_STATUS_TAB)
        if item.finished_at is None:
            self.settings.show_import(item)
            self.accounts.account_map = dict(item.settings.account_map)

    def _show_results(self, item: FileImport) -> None:
        self.summary.show_facts([Fact(name, value) for name, value in summary_rows(item)])
        clear_layout(self.notes)
        for note in (*list(run_notes(item))[:1], *survey_notes(item.settings, item.survey)):
            self.notes.addWidget(message_row(note.severity, note.title, note.text))
        self.accounts.show_accounts(item.survey.accounts if item.survey else ())
        is_mapped = item.settings.permissions is ImportPermissions.SOURCE
        self.tabs.setTabVisible(_ACCOUNTS_TAB, is_mapped and item.finished_at is None)
        self.settings.widget.setEnabled(not item.is_running)
        self.accounts.widget.setEnabled(not item.is_running)
        self.next_step.setCurrentIndex(self.next_step.findData(_suggest_step(item)))
        self.report_note.set_text(_("The report appears when a run has ended."))
        if item.is_running:
            self._poll.start()
        elif (run := item.last_run) and run.ended_at is not None:
            self._query.start(
                lambda manager, job: read_report(
                    manager.nodes[item.node], item, run.kind, job, limit=_FINDINGS_PER_KIND
                ),
                on_done=lambda findings: self.show_report(findings, total=sum(run.findings.values())),
                on_failed=lambda error: self.report_note.set_text(error.message_with_hint),
            )

    def show_report(self, findings: list[ImportFinding], total: int) -> None:
        ordered = sorted(findings, key=lambda finding: finding.kind in HARMLESS_FINDINGS)
        self.report.update_rows(build_rows(finding_columns(), ordered, key=ascii))
        text = _("Entries of the last run: {shown} of {total}. “share import report” prints all of them.")
        self.report_note.set_text(text.format(shown=format_count(len(findings)), total=format_count(total)))

    def refresh(self) -> None:
        self._offers_steps = False
        super().refresh()
        self._step_row.setVisible(self._offers_steps)
        self.delete.setEnabled(self.next_step.currentData() == ImportRunKind.COPY)
        if self.plan:
            self._note.set_text(self.plan.title)

    def make_plan(self) -> Plan:
        facts = self._facts
        item = self._item
        cluster = self._cluster_name
        if isinstance(facts, NasError):
            raise facts
        if item and item.is_running:
            return plans.plan_cancel_import(facts, self._share, cluster)
        spec = self.settings.spec()
        self.settings.show_fields_of_kind(spec.source.kind)
        credentials = self.settings.credentials(spec.source.kind)
        if item is None or item.finished_at is not None:
            node = self.settings.node.currentData()
            return plans.plan_create_import(self._state, facts, spec, credentials, cluster, node=node)
        account_map = self.accounts.account_map if spec.permissions is ImportPermissions.SOURCE else {}
        spec = replace(spec, account_map=account_map, destination=item.settings.destination)
        if credentials or spec != item.settings:
            return plans.plan_edit_import(self._state, facts, spec, credentials, cluster)
        self._offers_steps = True
        if self.next_step.currentData() == _FINISH:
            return plans.plan_finish_import(facts, self._share, cluster)
        kind = ImportRunKind(self.next_step.currentData())
        delete = kind is ImportRunKind.COPY and self.delete.isChecked()
        return plans.plan_run_import(self._state, facts, self._share, kind, cluster, delete=delete)


def _suggest_step(item: FileImport) -> str:
    run = item.last_run
    if run is None:
        return ImportRunKind.CHECK.value
    if run.cause or run.ended_at is None:
        return run.kind.value
    return _FINISH if item.is_verified else ImportRunKind.COPY.value
