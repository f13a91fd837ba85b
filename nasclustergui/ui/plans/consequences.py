"""The card of the plan dialog that lists a plan's consequences."""

from collections.abc import Iterator

from PySide6.QtCore import Qt, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import LIST_MARKER, Consequence, Plan, Risk
from nasclustergui.ui.plans.cards import allow_line_breaks, icon_row
from nasclustergui.ui.widgets.event_list import DISPLAY_STATE_BY_SEVERITY
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Label,
    Panel,
    as_widget,
    button,
    col,
    row,
    state_icon,
    stretched,
)

MAX_UNFOLDED = 4  # Warnings and unknown effects are shown however many there are
MIN_FOLDED = 2  # A single entry takes no more room than the button
_STATES = DISPLAY_STATE_BY_SEVERITY | {Severity.UNKNOWN: "unknown"}


class ConsequencesCard(Panel):
    """Shows the plan's effect, its consequences with the gravest first, and the `lock_notice`.

    The harmless end of a long list is folded, and so is the housekeeping.

    Signals:
        unfolded: The card has grown.
    """

    unfolded = Signal()

    def __init__(self, plan: Plan, lock_notice: QWidget) -> None:
        layout = col(Label(_("Consequences"), "heading"), gap=8, margins=(14, 10, 14, 12))
        super().__init__(layout)
        has_diff = any(step.file_change is not None for step in plan.steps)
        consequences = plan.main_consequences
        if plan.effect:
            layout.addWidget(Label(allow_line_breaks(plan.effect), "strong", wrap=True))
        if not consequences and (not plan.effect or plan.risk is not Risk.SAFE):
            consequences = (_consequence_of_risk(plan.risk),)
        entries = [_entry(item, with_text=not (has_diff and item.is_diff_excerpt)) for item in consequences]
        shown_count = max(MAX_UNFOLDED, sum(item.severity >= Severity.UNKNOWN for item in consequences))
        self._folded = entries[shown_count:] if len(entries) - shown_count >= MIN_FOLDED else []
        more = ngettext("Show {n} more", "Show {n} more", len(self._folded)).format(n=len(self._folded))
        self.more_button = button(more, "link", small=True, on_click=self._unfold)
        self._housekeeping = [_entry(item, with_text=True) for item in plan.housekeeping]
        self.details_button = button(_("Details"), "link", small=True, on_click=self._show_housekeeping)
        self._button_row = as_widget(row(self.more_button, self.details_button, FLEXIBLE_SPACE))
        for widget in (*entries, *self._housekeeping, self._button_row, lock_notice):
            layout.addWidget(widget)
        for widget in (*self._folded, *self._housekeeping):
            widget.hide()
        self._hide_unneeded_buttons()

    def _hide_unneeded_buttons(self) -> None:
        if not self._folded:
            self.more_button.hide()
        if not self._housekeeping:
            self.details_button.hide()
        if not (self._folded or self._housekeeping):
            self._button_row.hide()

    def _unfold(self) -> None:
        self._reveal(self._folded)

    def _show_housekeeping(self) -> None:
        self._reveal(self._housekeeping)

    def _reveal(self, entries: list[QWidget]) -> None:
        while entries:
            entries.pop().show()
        self._hide_unneeded_buttons()
        self.unfolded.emit()


def _consequence_of_risk(risk: Risk) -> Consequence:
    """Return a generic consequence, based on the risk, for a plan that lists none."""
    return {
        Risk.SAFE: Consequence(Severity.OK, _("Nothing is interrupted and nothing is lost")),
        Risk.CAUTION: Consequence(Severity.WARN, _("A service may be interrupted")),
        Risk.DESTRUCTIVE: Consequence(Severity.CRITICAL, _("Data or redundancy can be lost permanently")),
    }[risk]


def _entry(consequence: Consequence, *, with_text: bool) -> QWidget:
    title = Label(allow_line_breaks(consequence.title), "medium", wrap=True)
    details = detail_widgets(consequence.text) if with_text else ()
    return as_widget(icon_row(state_icon(_STATES[consequence.severity]), title, *details))


def detail_widgets(text: str) -> Iterator[QWidget]:
    """Yield a label for the text of a consequence, or an indented row for each item of a `bullet_list`."""
    if not text.startswith(LIST_MARKER):
        if text:
            yield _caption(text)
        return
    for item in text.removeprefix(LIST_MARKER).split(f"\n{LIST_MARKER}"):
        marker = Label(LIST_MARKER.strip(), "caption", "text_secondary")
        layout = row(marker, stretched(_caption(item)), gap=6, margins=(0, 2, 0, 0))
        layout.setAlignment(marker, Qt.AlignmentFlag.AlignTop)
        yield as_widget(layout)


def _caption(text: str) -> Label:
    return Label(allow_line_breaks(text), "caption", "text_secondary", wrap=True)
