"""The Audit log page: a table of changes, newest first, and the commands and undo plan of the selected one."""

from collections.abc import Sequence
from pathlib import Path

from PySide6.QtCore import QTimer, Signal
from PySide6.QtGui import QGuiApplication, QHideEvent, QShowEvent

from nasclustergui.cluster.alerts.log_links import node_logs_command
from nasclustergui.cluster.audit.reader import (
    OUTCOME_DISPLAY_STATES,
    SHELL_SESSION_OUTCOMES,
    AuditLogReader,
    ChangeDetails,
    outcome_label,
)
from nasclustergui.core.bugs import as_nas_error
from nasclustergui.core.i18n import N_, _, ngettext
from nasclustergui.core.units import DASH, exact_time, format_count
from nasclustergui.local.audit import AuditVerification
from nasclustergui.local.audit_reader import AuditedChange
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.detail_page import ObjectTitle
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.menus import build_row_menu
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.pages.tabs import Tab, TableTab
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.tables.tree import Tree, no_match_text
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.parts import (
    ContentStack,
    Label,
    OutputView,
    Panel,
    Separator,
    button,
    col,
    row,
    stretched,
)

MAX_ROWS = 1000  # older changes can be found with the filter
POLL_INTERVAL_MS = 5000  # the file is polled while the page is visible, because other processes also write to it


class ChangesTab(TableTab):
    def set_filter(self, text: str) -> None:
        """Leave the filtering to the page, which also searches the commands and the changes that have no row."""


class AuditPage(Page):
    """Shows the audit log and rereads it while visible."""

    page_id = "audit"

    def __init__(self, path: Path, cluster: str, jobs: JobRunner) -> None:
        super().__init__()
        self.reader = AuditLogReader(path, cluster, jobs, self)
        columns = [(_("Time"), 150), (_("Change"), STRETCH), (_("Result"), 140), (_("User"), 120), (_("Nodes"), 190)]
        self.tree = Tree(
            columns, flat=True, hide_below_width={4: 900, 3: 640}, accessible_name=_("Changes"), sort_by_severity=False
        )
        self.integrity_banner = Banner(DisplayState.WARNING, title="")
        self.integrity_banner.hide()
        self.detail = ChangeDetailPanel()
        self.detail.hide()
        self._rows: dict[str, Row] = {}
        self._matching: Sequence[AuditedChange] = ()
        self._stack = ContentStack(self.tree, _("Reading the audit log…"))
        self.action_bar = ActionBar(self.detail.buttons)
        table = ChangesTab(
            self.tree, N_("Title, user, node or command"), self.action_bar, details=self.detail, body=self._stack
        )
        self.set_page_layout(
            PageLayout(_("Audit log"), [Tab("changes", _("Changes"), table)], banners=[self.integrity_banner])
        )
        self.search = self.page_layout.tabs.filter_field
        self._timer = QTimer(self)
        self._timer.setInterval(POLL_INTERVAL_MS)
        self._connect()
        self.set_subtitle(_("Changes made from this workstation, and how to undo them"))

    def _connect(self) -> None:
        self._timer.timeout.connect(self.reader.read)
        self.reader.changed.connect(self._show)
        self.reader.failed.connect(self._stack.show_failed)
        self.reader.verified.connect(self._on_verified)
        self._stack.retry_requested.connect(self.reader.read)
        self.search.textChanged.connect(self._show)
        self.tree.set_context_menu_factory(lambda _row: build_row_menu(self.tree, [self.detail.buttons]))
        self.tree.table_menu.export_rows = lambda: map(_change_row, tuple(self._matching))
        self.tree.current_row_changed.connect(self._on_selected)
        self.detail.undo_requested.connect(self.plan_proposed)
        self.detail.logs_requested.connect(
            lambda change: self.command_requested.emit(node_logs_command(change.at, change.nodes))
        )

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self.reader.read()
        self._timer.start()

    def hideEvent(self, event: QHideEvent) -> None:
        super().hideEvent(event)
        self._timer.stop()

    def refresh_now(self) -> None:
        """Reread the file if the page is visible. Called on F5 and after a plan has finished."""
        if self.isVisible():
            self.reader.read()

    def shut_down(self) -> None:
        self._timer.stop()
        self.reader.stop()

    def _show(self) -> None:
        changes = self.reader.changes
        words = self.search.text().casefold().split()
        matching = (
            [change for change in changes if all(word in change.search_text for word in words)] if words else changes
        )
        self._matching = matching
        self.tree.set_placeholder(no_match_text(self.search.text()))
        self._show_rows(matching[:MAX_ROWS])
        self._show_count(len(matching), len(changes))
        if not changes and self.reader.is_fully_read:
            text = _("Every change to this cluster is recorded here, with the user, the time and the exact commands.")
            self._stack.show_empty("list-checks", _("No changes yet"), text)
        elif changes:
            self._stack.show_content()

    def _show_rows(self, shown: Sequence[AuditedChange]) -> None:
        """Update the table, reusing the row objects of unchanged entries."""
        old = self._rows
        self._rows = {}
        for change in shown:
            row = old.get(change.key)
            self._rows[change.key] = row if row is not None and row.data == change else _change_row(change)
        self.tree.update_rows(list(self._rows.values()))
        key = self.tree.current_key()
        if shown and key not in self._rows:
            self.tree.select_key(shown[0].key)
        elif key in old and key in self._rows and old[key] is not self._rows[key]:
            self._on_selected(key)  # the selected change has progressed
        self.detail.setVisible(bool(shown))
        if not shown:
            self.detail.clear()

    def _show_count(self, matching: int, total: int) -> None:
        if matching < total:
            text = _("{n} of {total} changes").format(n=format_count(matching), total=format_count(total))
        else:
            text = ngettext("{n} change", "{n} changes", total).format(n=format_count(total))
        if matching > MAX_ROWS:
            text += " · " + _("showing the newest {n}").format(n=format_count(MAX_ROWS))
        if not self.reader.is_fully_read:
            text += " · " + _("loading older changes…")
        self.action_bar.set_status(text)

    def _on_selected(self, key: str) -> None:
        selected = self._rows.get(key)
        if selected is None or not isinstance(selected.data, AuditedChange):
            return
        self.detail.show_loading(selected.data)
        self.reader.read_details(selected.data, self._on_details, self.detail.show_error)

    def _on_details(self, details: ChangeDetails) -> None:
        if details.change.key == self.tree.current_key():
            self.detail.show_details(details)

    def _on_verified(self, verification: AuditVerification) -> None:
        self.integrity_banner.setVisible(not verification.intact)
        if verification.intact:
            return
        text = _("Line {line} of {file}: {reason} Keep a copy of the file and find out who has write access to it.")
        text = text.format(line=verification.broken_line, file=self.reader.path, reason=verification.reason)
        self.integrity_banner.set_message(DisplayState.WARNING, _("The audit log has been altered"), text)


def _change_row(change: AuditedChange) -> Row:
    is_shell_session = change.outcome in SHELL_SESSION_OUTCOMES
    state = OUTCOME_DISPLAY_STATES.get(change.outcome, "unknown")
    cells = (
        Cell(exact_time(change.at), color_role="text_secondary"),
        Cell(change.title, CellKind.NAME, "terminal" if is_shell_session else "list-checks"),
        Cell(DASH, color_role="text_muted")
        if is_shell_session
        else Cell(outcome_label(change.outcome), CellKind.STATE, state=state),
        Cell(change.user),
        Cell(", ".join(change.nodes)),
    )
    return Row(change.key, cells, sort_values=(change.at,), data=change)


class ChangeDetailPanel(Panel):
    """Details of one change. Call `show_loading`, then `show_details` or `show_error`.

    Attributes:
        buttons: The actions on the change, for the page's action bar.

    Signals:
        undo_requested: Carries the undo plan.
        logs_requested: Carries the change.
    """

    undo_requested = Signal(object)
    logs_requested = Signal(object)

    def __init__(self) -> None:
        self.details: ChangeDetails | None = None
        self._change: AuditedChange | None = None
        self.title = ObjectTitle()
        self.facts = Label("", "caption", "text_secondary", wrap=True)
        self.console = OutputView(_("Commands"), wrap=True, fill="surface")
        self.no_undo_label = Label("", "caption", "text_secondary", wrap=True)
        self.copy_button = button(_("Copy commands"), icon="copy", small=True, on_click=self.copy_commands)
        logs_tip = _("Show the logs of the affected nodes at that time")
        self.logs_button = button(_("Logs"), icon="scroll-text", small=True, tip=logs_tip, on_click=self._on_logs)
        self.undo_button = button(_("Undo…"), icon="undo-2", small=True, on_click=self._on_undo)
        self.buttons = (self.copy_button, self.logs_button, self.undo_button)
        head = col(self.title, self.facts, gap=3, margins=(15, 12, 15, 8))
        console_row = row(self.console, margins=(6, 0, 0, 0))
        foot = row(stretched(self.no_undo_label), margins=(16, 4, 12, 6))
        super().__init__(col(head, Separator(), stretched(console_row), foot, gap=0, margins=(1, 1, 1, 4)))
        self.clear()

    def clear(self) -> None:
        """Disable the actions, because no change is selected."""
        self._change = None
        self.details = None
        for action_button in self.buttons:
            action_button.set_enabled(False, _("Select a row first."))

    def show_loading(self, change: AuditedChange) -> None:
        """Show what the table already knows while the details are being read."""
        self._change = change
        self.details = None
        if change.outcome in SHELL_SESSION_OUTCOMES:
            self.title.set_title(change.title)
        else:
            state = OUTCOME_DISPLAY_STATES.get(change.outcome, "unknown")
            self.title.set_title(change.title, state=state, status=outcome_label(change.outcome))
        self.facts.set_text("")
        self._show_text("", no_undo_reason="")

    def show_details(self, details: ChangeDetails) -> None:
        self.details = details
        self.facts.set_text(details.summary)
        self._show_text(details.text, details.no_undo_reason)

    def show_error(self, error: Exception) -> None:
        self._show_text("", as_nas_error(error).message_with_hint)

    def _show_text(self, text: str, no_undo_reason: str) -> None:
        self.console.set_text(text)
        self.console.verticalScrollBar().setValue(0)
        self.no_undo_label.set_text(no_undo_reason)
        self.no_undo_label.setVisible(bool(no_undo_reason))
        details = self.details
        self.logs_button.set_enabled(True)
        self.copy_button.set_enabled(details is not None and bool(details.commands), _("No commands are known."))
        self.undo_button.set_enabled(details is not None and details.undo_plan is not None, no_undo_reason)

    def copy_commands(self) -> None:
        if self.details is not None:
            QGuiApplication.clipboard().setText(self.details.commands)

    def _on_logs(self) -> None:
        if self._change is not None:
            self.logs_requested.emit(self._change)

    def _on_undo(self) -> None:
        if self.details is not None and self.details.undo_plan is not None:
            self.undo_requested.emit(self.details.undo_plan)
