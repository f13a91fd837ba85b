"""The dialog that checks the domain membership on every node."""

from PySide6.QtCore import QSize

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.share.domain.columns import problem_lines, status_columns, status_summary
from nasclustergui.subsystems.share.domain.status import DomainStatus, read_domain_status
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.plans.form import message_row
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, button, clear_layout, col, row, stretched


class DomainStatusDialog(DialogFrame):
    def __init__(self, context: ShareDialogContext) -> None:
        description = _("The trust and the login are checked with the computer account.")
        super().__init__(_("Domain status"), description, context.profile, QSize(940, 480), parent=context.parent)
        self._reader = context.reader
        self.summary = Label("", "body", wrap=True)
        self.table = build_table(_("Domain status"), status_columns())
        self._problems = col(gap=10)
        self.check_button = button(_("Check again"), icon="refresh-cw", on_click=self._check)
        close_button = button(_("Close"), on_click=self.reject)
        self.set_body_and_footer(
            col(self.summary, self._problems, stretched(self.table), gap=12, margins=(24, 16, 24, 16)),
            row(FLEXIBLE_SPACE, self.check_button, close_button, gap=8, margins=(24, 12, 24, 12)),
        )
        self._check()

    def _check(self) -> None:
        self.table.update_rows([])
        clear_layout(self._problems)
        self.summary.set_text(_("Checking the nodes…"))
        self.check_button.set_enabled(False, disabled_reason=_("Checking the nodes…"))
        self._reader.read(self, _read_status, self.show_status, self._show_error)

    def show_status(self, status: DomainStatus) -> None:
        self.summary.set_text(status_summary(status))
        self.table.update_rows(build_rows(status_columns(), status.nodes, key=lambda node: node.node))
        for line in problem_lines(status):
            self._problems.addWidget(message_row(Severity.WARN, line, "", style="body"))
        self.check_button.set_enabled(True)

    def _show_error(self, error: NasError) -> None:
        self.summary.set_text(error.message_with_hint)
        self.check_button.set_enabled(True)


def _read_status(manager: ShareManager, job: Job) -> DomainStatus:
    return read_domain_status(manager.nodes, manager.read_once(job), job)
