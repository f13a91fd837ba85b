"""The list that shows how far the user has come."""

from collections.abc import Collection, Sequence

from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, BackgroundWidget, Icon, Label, as_widget, col, row, stretched


class StepIndicator(BackgroundWidget):
    def __init__(self, titles: Sequence[str], *, is_compact: bool = False) -> None:
        self._entries = [(Icon("circle"), Label(title, "medium")) for title in titles]
        self._rows = [as_widget(row(icon, stretched(title), gap=10)) for icon, title in self._entries]
        gap, margins = (8, (14, 12, 14, 12)) if is_compact else (16, (24, 20, 28, 20))
        super().__init__("inset", col(*self._rows, FLEXIBLE_SPACE, gap=gap, margins=margins))

    def set_skipped(self, indexes: Collection[int]) -> None:
        """Hide these steps, and show all others."""
        for index, widget in enumerate(self._rows):
            widget.setVisible(index not in indexes)

    def set_current(self, current: int) -> None:
        for index, (icon, title) in enumerate(self._entries):
            if index == current:
                icon.set_icon("circle-dot", "accent_text")
            else:
                icon.set_icon("check" if index < current else "circle", "text_muted")
            title.set_color_role("accent_text" if index == current else "text_secondary")
