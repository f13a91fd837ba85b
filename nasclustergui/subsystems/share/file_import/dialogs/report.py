"""The tab with the findings of the last run."""

from collections.abc import Sequence

from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.share.file_import.columns import finding_columns
from nasclustergui.subsystems.share.file_import.model import HARMLESS_FINDINGS, ImportFinding
from nasclustergui.subsystems.share.file_import.texts import finding_label
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.plans.cards import allow_line_breaks
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import Label, as_widget, col, stretched


class ReportTab:
    """The selected finding is repeated in full below the table."""

    def __init__(self) -> None:
        self.table = build_table(_("Report"), finding_columns(), flat=True, sort_by_severity=False)
        self.selected = Label("", "body", wrap=True)
        self.note = Label("", "body", "text_secondary", wrap=True)
        self.table.current_row_changed.connect(lambda _key: self._show_selected())
        self.widget = as_widget(col(stretched(self.table), self.selected, self.note, gap=8))

    def show_message(self, text: str) -> None:
        self._show_rows(())
        self.note.set_text(text)

    def show_findings(self, findings: Sequence[ImportFinding], total: int) -> None:
        self._show_rows(sorted(findings, key=lambda finding: finding.kind in HARMLESS_FINDINGS))
        text = _("Entries of the last run: {shown} of {total}. “share import report” prints all of them.")
        self.note.set_text(text.format(shown=format_count(len(findings)), total=format_count(total)))

    def _show_rows(self, findings: Sequence[ImportFinding]) -> None:
        self.table.update_rows(build_rows(finding_columns(), findings, key=ascii))
        self._show_selected()

    def _show_selected(self) -> None:
        finding = self.table.current_item(ImportFinding)
        parts = filter(None, (finding_label(finding.kind), finding.path, finding.detail) if finding else ())
        self.selected.set_text(allow_line_breaks("\n".join(map(printable, parts))))
        self.selected.setVisible(finding is not None)
