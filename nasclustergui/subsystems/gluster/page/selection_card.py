"""The details of the selected row of a section."""

from collections.abc import Sequence

from PySide6.QtWidgets import QWidget

from nasclustergui.ui.pages.detail_page import DetailsPane
from nasclustergui.ui.theme.status_badge import StatusBadge
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, CopyableLine, Label, col


class SelectionCard(DetailsPane):
    """Shows a name, badge, summary, note and a command to copy."""

    def __init__(self, parent: QWidget, extra_widgets: Sequence[QWidget] = ()) -> None:
        self._facts = Label("", "caption", "text_muted", wrap=True)
        self.note = Label("", "body", "text_secondary", wrap=True)
        self.command_line = CopyableLine("")
        super().__init__(col(self._facts, self.note, self.command_line, *extra_widgets, FLEXIBLE_SPACE, gap=8))
        self.setParent(parent)
        self.hide()

    def show_item(
        self, name: str, badge: StatusBadge | None, summary: str, note: str, copyable_command: str = ""
    ) -> None:
        if badge is None:
            self.set_title(name)
        else:
            self.set_title(name, badge.state, badge.label)
        for widget, text in ((self._facts, summary), (self.note, note), (self.command_line, copyable_command)):
            widget.set_text(text)
            widget.setVisible(bool(text))
        self.show()
