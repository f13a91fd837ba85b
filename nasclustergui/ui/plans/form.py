"""Forms that show the consequences of their plan while the user edits them."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLayout, QWidget

from nasclustergui.core.events import Severity
from nasclustergui.core.profile import Profile
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.plans.consequences import detail_widgets
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Label,
    Panel,
    as_widget,
    clear_layout,
    col,
    row,
    state_icon,
    stretched,
)


class PlanForm(FormDialog):
    """A form that shows its plan's consequences after every change.

    Subclasses implement `make_plan` and call `build_form` once. Large forms can place `consequences_panel` themselves.
    """

    def __init__(self, title: str, description: str, profile: Profile, size: QSize, parent: QWidget) -> None:
        super().__init__(title=title, description=description, profile=profile, size=size, parent=parent)
        self._consequences_layout = col(gap=10, margins=(12, 10, 12, 10))
        self.consequences_panel = Panel(self._consequences_layout, fill="inset", radius=8)

    def build_form(self, *items: QWidget | QLayout) -> None:
        """Lay out the form's items above the consequences, and validate it for the first time."""
        self.build_layout(*items, self.consequences_panel, FLEXIBLE_SPACE)

    def refresh(self) -> None:
        """Validate the form and show the consequences of the resulting plan."""
        super().refresh()
        consequences = self.plan.main_consequences if self.plan else ()
        clear_layout(self._consequences_layout)
        self.consequences_panel.setVisible(bool(consequences))
        for consequence in consequences:
            self._consequences_layout.addWidget(message_row(consequence.severity, consequence.title, consequence.text))


def message_row(severity: Severity, title: str, text: str, style: str = "strong") -> QWidget:
    """Build a row with a severity icon, a title and an optional explanation."""
    texts = (Label(title, style, wrap=True), *detail_widgets(text))
    return as_widget(row(col(state_icon(severity.name.lower()), FLEXIBLE_SPACE), stretched(col(*texts, gap=2)), gap=10))
