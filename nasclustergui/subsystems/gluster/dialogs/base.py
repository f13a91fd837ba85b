"""Base classes for dialogs that produce a plan."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from PySide6.QtCore import QSize, QTimer
from PySide6.QtGui import QKeySequence, QShortcut, QShowEvent
from PySide6.QtWidgets import QLayout, QWidget

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.ui.dialogs.form import ProposalDialog
from nasclustergui.ui.screen_size import max_window_size
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, ElidedLabel, Field, Icon, col, row, stretched

FORM_WIDTH = 600

LayoutItem = QWidget | QLayout
PlanFactory = Callable[[Any], Plan]  # takes the dialog or its selection; may raise NasError


class CompactPlanDialog(ProposalDialog):
    """A small form dialog that is only as tall as its content. Subclasses create their fields and call `set_form`.

    Attributes:
        fields: The field that shows the error for each `InvalidInput.field` name.
    """

    def __init__(self, title: str, description: str, profile: Profile | None, parent: QWidget) -> None:
        super().__init__(
            title=title, description=description, profile=profile, size=QSize(FORM_WIDTH, 0), parent=parent
        )
        self.fields: dict[str, Field] = {}

    def set_form(self, items: Sequence[LayoutItem], build_plan: Callable[[], Plan]) -> None:
        """Lay out the dialog and set the function that builds the plan, which may raise NasError."""
        self._build_plan = build_plan
        footer = row(FLEXIBLE_SPACE, self.cancel_button, self.review_button, margins=(24, 12, 24, 12))
        self.set_body_and_footer(col(*items, gap=14, margins=(24, 16, 24, 20)), footer)
        layout = self.layout()
        assert layout is not None
        # Qt would derive the minimum size from wrapped labels at their narrowest.
        layout.setSizeConstraint(QLayout.SizeConstraint.SetNoConstraint)

    def fit_to_content(self) -> None:
        """Resize the dialog to its content, limited to the screen size."""
        layout = self.layout()
        if layout is None:
            return
        layout.activate()
        width = max(theme.px(FORM_WIDTH), layout.minimumSize().width())
        height = layout.totalHeightForWidth(width) if layout.hasHeightForWidth() else layout.totalSizeHint().height()
        self.setMinimumSize(0, 0)
        self.resize(QSize(width, height).boundedTo(max_window_size(self)))
        self.setMinimumSize(self.size())

    def fit_to_content_later(self) -> None:
        """Resize the dialog after its layouts have processed the change."""
        QTimer.singleShot(0, self, self.fit_to_content)

    def showEvent(self, event: QShowEvent) -> None:
        self.fit_to_content()
        super().showEvent(event)

    def make_plan(self) -> Plan:
        """Clear the previous validation errors and build the plan."""
        for field in self.fields.values():
            field.set_error_text("")
        return self._build_plan()

    def report_planning_error(self, error: NasError) -> None:
        """Show the error at the field it refers to, or emit `refused` if there is none."""
        invalid_field = self.fields.get(error.field) if isinstance(error, InvalidInput) else None
        if invalid_field is None:
            self.refused.emit(error)
        else:
            invalid_field.set_error_text(error.message_with_hint)
            invalid_field.editor.setFocus()
            self.fit_to_content_later()


class FooterPlanDialog(ProposalDialog):
    """A dialog whose footer says what input is still missing. Call `update_footer` after every change."""

    def __init__(
        self, title: str, description: str, profile: Profile | None, size: QSize, parent: QWidget | None
    ) -> None:
        super().__init__(title=title, description=description, profile=profile, size=size, parent=parent)
        self._error_text = ""
        self._hint_icon = Icon("info", "text_muted")
        self.hint = ElidedLabel("", "body", "text_secondary")
        QShortcut(QKeySequence("Ctrl+Return"), self).activated.connect(self.accept)

    def create_footer(self, *extra_buttons: QWidget) -> QLayout:
        """Create the footer. `extra_buttons` are placed before the standard ones."""
        buttons = (*extra_buttons, self.cancel_button, self.review_button)
        return row(
            self._hint_icon, stretched(self.hint, factor=100), FLEXIBLE_SPACE, *buttons, gap=8, margins=(24, 12, 24, 12)
        )

    def missing_input_text(self) -> str:
        """Return what prevents the plan from being built, or ""."""
        raise NotImplementedError

    def ready_text(self) -> str:
        return _("Next: review the exact commands before anything runs")

    def update_footer(self) -> None:
        missing = self.missing_input_text()
        self.review_button.set_enabled(not missing, missing)
        if self._error_text:
            self.show_hint(self._error_text, "critical")
        else:
            self.show_hint(missing or self.ready_text(), "info" if missing else "ok")

    def show_hint(self, text: str, state: str) -> None:
        icon, role = theme.STATE_ICON_AND_COLOR[state]
        self.hint.set_text(text)
        self.hint.set_color_role(role if state in ("warn", "critical") else "text_secondary")
        self._hint_icon.set_icon(icon, "text_muted" if state == "info" else role)

    def show_error(self, message: str) -> None:
        """Show an error in the footer until the input changes."""
        self._error_text = message
        self.update_footer()

    def report_planning_error(self, error: NasError) -> None:
        self.show_error(error.message_with_hint)


def validation_error(check: Callable[[str], object], text: str) -> str:
    """Return the validation error for the text, or "" if it is valid."""
    try:
        check(text)
    except InvalidInput as error:
        return error.message_with_hint
    return ""
