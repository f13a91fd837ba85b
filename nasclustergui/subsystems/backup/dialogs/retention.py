"""The dialog that lists a job's backups, and what a retention would do with them."""

from PySide6.QtCore import QSize

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.backup.columns import preview_columns, preview_rows
from nasclustergui.subsystems.backup.manager import BackupManager
from nasclustergui.subsystems.backup.model import BackupState, Retention, RetentionPreview
from nasclustergui.subsystems.backup.read import preview_retention
from nasclustergui.subsystems.backup.texts import preview_text, retention_text
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import ContentStack, Label, button, col, row, stretched


class RetentionPreviewDialog(DialogFrame):
    def __init__(self, context: DialogContext[BackupState, BackupManager], name: str, retention: Retention) -> None:
        title = _("Backups of {name}").format(name=name)
        rules = _("Retention: {rules}").format(rules=retention_text(retention))
        super().__init__(title, rules, context.profile, QSize(860, 520), parent=context.parent)
        self._reader = context.reader
        self._status = context.state.require_job(name)
        self._retention = retention
        self.tree = build_table(_("Backups"), preview_columns(), flat=True, sort_by_severity=False)
        self.tree.set_placeholder(_("No backup yet"))
        self.stack = ContentStack(self.tree, _("Loading…"))
        self.stack.retry_requested.connect(self._read)
        self.summary = Label("", "body", "text_secondary", wrap=True)
        footer = row(stretched(self.summary), button(_("Close"), on_click=self.reject), margins=(24, 12, 24, 12))
        self.set_body_and_footer(col(stretched(self.stack), margins=(14, 8, 14, 8)), footer)
        self._read()

    def _read(self) -> None:
        reading = self._reader.read(
            self,
            lambda manager, job: preview_retention(manager.nodes, self._status, self._retention, job),
            self.show_preview,
            self.stack.show_failed,
        )
        self.finished.connect(lambda _result: reading.cancel())

    def show_preview(self, preview: RetentionPreview) -> None:
        self.tree.update_rows(build_rows(preview_columns(), preview_rows(preview), lambda backup: backup.id))
        self.summary.set_text(preview_text(preview))
        self.stack.show_content()
