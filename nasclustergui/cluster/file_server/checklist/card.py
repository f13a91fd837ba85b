"""The card that shows the checklist."""

from collections.abc import Sequence

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QSizePolicy, QWidget

from nasclustergui.cluster.file_server.checklist.model import ChecklistItem, ChecklistStep, StepProgress
from nasclustergui.core.i18n import _
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, ElidedLabel, Icon, Label, Panel, button, col, row, stretched

_ICONS = {
    StepProgress.OPEN: ("circle", "text_muted"),
    StepProgress.UNKNOWN: ("circle-question-mark", "unknown"),
    StepProgress.DONE: ("circle-check", "ok"),
}


class ChecklistRow(QWidget):
    """One item. `action_requested` carries the command of its button."""

    action_requested = Signal(str)

    def __init__(self) -> None:
        super().__init__()
        self.item: ChecklistItem | None = None
        self.button = button("", "link", small=True, on_click=self._on_click)
        self._icon = Icon("circle", "text_muted", 14)
        self._title = ElidedLabel("", "body")
        self._text = Label("", "caption", "text_secondary", wrap=True)
        head = row(self._icon, self._title, FLEXIBLE_SPACE, self.button, gap=8)
        head.addStrut(theme.px(26))
        self.setLayout(col(head, row(stretched(self._text), margins=(22, 0, 5, 0)), gap=0))

    def show_item(self, item: ChecklistItem, *, is_next: bool) -> None:
        """Only the next step is explained in place. The others have a tooltip."""
        progress = {
            StepProgress.OPEN: _("Not done yet"),
            StepProgress.UNKNOWN: _("Unknown"),
            StepProgress.DONE: _("Done"),
        }[item.progress]
        self.item = item
        self._icon.set_icon(*_ICONS[item.progress])
        self._title.set_text(item.title)
        self._text.set_text(item.text)
        self._text.setVisible(is_next)
        self.button.set_text(item.action.label if item.action else "")
        self.button.setAccessibleDescription(item.title)
        self.button.setVisible(item.action is not None)
        self.setToolTip(item.text)
        self.setAccessibleName(f"{item.title}: {progress}. {item.text}")

    def _on_click(self) -> None:
        if self.item is not None and self.item.action is not None:
            self.action_requested.emit(self.item.action.command)


class ChecklistCard(Panel):
    """It is hidden while it has no items.

    Signals:
        action_requested: Carries the command of a step's button.
    """

    action_requested = Signal(str)

    def __init__(self) -> None:
        self.items: Sequence[ChecklistItem] = ()
        self.rows = {step: ChecklistRow() for step in ChecklistStep}
        self.dismiss_button = button("", "quiet", "x", small=True, tip=_("Hide the first steps"))
        self._count = Label("", "caption", "text_muted")
        head = row(Label(_("First steps"), "heading"), self._count, FLEXIBLE_SPACE, self.dismiss_button)
        super().__init__(col(head, *self.rows.values(), gap=0, margins=(15, 8, 10, 8)))
        self.setSizePolicy(QSizePolicy.Policy.Preferred, QSizePolicy.Policy.Maximum)
        self.setAccessibleName(_("First steps"))
        for step_row in self.rows.values():
            step_row.action_requested.connect(self.action_requested)
        self.hide()

    def show_items(self, items: Sequence[ChecklistItem]) -> None:
        if items == self.items:
            return
        self.items = items
        by_step = {item.step: item for item in items}
        next_item = next((item for item in items if item.action is not None), None)
        for step, step_row in self.rows.items():
            step_row.setVisible(step in by_step)
            if item := by_step.get(step):
                step_row.show_item(item, is_next=item is next_item)
        done = sum(item.progress is StepProgress.DONE for item in items)
        self._count.set_text(_("{done} of {total} done").format(done=done, total=len(items)))
        self.setVisible(bool(items))
