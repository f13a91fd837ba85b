"""Shows the progress and the findings of the checks. Machines with the same finding share one entry."""

from collections.abc import Iterable, Sequence

from PySide6.QtWidgets import QLayout, QWidget

from nasclustergui.cluster.setup.checks.model import SetupCheck, SetupFinding, check_title
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.ui.dialogs.errors import describe_error
from nasclustergui.ui.plans.cards import allow_line_breaks, icon_row
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Banner, Label, Panel, button, clear_layout, col, state_icon


def group_findings(findings: Iterable[SetupFinding]) -> list[list[SetupFinding]]:
    """Group equal findings of different machines, and all passes of a check. The most severe come first."""
    groups: dict[tuple[Severity, SetupCheck, str], list[SetupFinding]] = {}
    for finding in findings:
        text = "" if finding.severity is Severity.OK else finding.text + finding.remedy
        groups.setdefault((finding.severity, finding.check, text), []).append(finding)
    return sorted(groups.values(), key=lambda group: (-group[0].severity, list(SetupCheck).index(group[0].check)))


class FindingsView(QWidget):
    """A banner with the overall result and the button that checks again, above the list of findings."""

    def __init__(self) -> None:
        super().__init__()
        self.check_again_button = button(_("Check again"), icon="refresh-cw", small=True)
        self.banner = Banner(DisplayState.BUSY, title="", buttons=[self.check_again_button])
        self._entries = col(gap=12, margins=(14, 12, 14, 12))
        self._panel = Panel(self._entries)
        self.setLayout(col(self.banner, self._panel, gap=14))

    def show_busy(self, activity: str) -> None:
        self.show_result(DisplayState.BUSY, activity, _("Nothing is changed on the machines."))

    def show_error(self, error: Exception) -> None:
        title, hint, _details = describe_error(error)
        self.show_result(DisplayState.CRITICAL, title, hint)

    def show_result(self, state: DisplayState, title: str, text: str, findings: Sequence[SetupFinding] = ()) -> None:
        self.banner.set_message(state, title, text)
        self.check_again_button.setEnabled(state is not DisplayState.BUSY)
        clear_layout(self._entries)
        for group in group_findings(findings):
            self._entries.addLayout(_entry(group))
        self._panel.setVisible(bool(findings))


def _entry(group: Sequence[SetupFinding]) -> QLayout:
    first = group[0]
    nodes = summarize_names(finding.node for finding in group)
    icon = state_icon(first.severity.name.lower())
    if first.severity is Severity.OK:
        texts = [first.text] if all(finding.text == first.text for finding in group) else []
        passed = Label(" · ".join((check_title(first.check), nodes, *texts)), "body", "text_secondary", wrap=True)
        passed.set_line_length(200)
        return icon_row(icon, passed)
    title = Label(f"{nodes}: {allow_line_breaks(first.text)}", "strong", wrap=True, selectable=True)
    return icon_row(icon, title, Label(first.remedy, "body", "text_secondary", wrap=True, selectable=True))
