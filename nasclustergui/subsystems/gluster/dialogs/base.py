"""Base classes for dialogs that produce a plan."""

from collections.abc import Callable, Sequence
from typing import Any

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLayout, QWidget

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.ui.dialogs.form import FormDialog, ProposalDialog
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, ElidedLabel, Icon, row, stretched

FORM_WIDTH = 600

LayoutItem = QWidget | QLayout
PlanFactory = Callable[[Any], Plan]  # takes the dialog or its selection; may raise NasError


class CompactPlanDialog(FormDialog):
    """A form that is only as tall as its content. Subclasses create their `fields` and call `set_form`."""

    def __init__(self, title: str, description: str, profile: Profile | None, parent: QWidget) -> None:
        super().__init__(title, description, profile, size=QSize(FORM_WIDTH, 0), parent=parent)

    def set_form(self, items: Sequence[LayoutItem], build_plan: Callable[[], Plan]) -> None:
        """Lay out the dialog and set the function that builds the plan, which may raise NasError."""
        self._build_plan = build_plan
        self.build_layout(*items)
        self.revalidate_on_change(*self.findChildren(QWidget))

    def make_plan(self) -> Plan:
        return self._build_plan()


class FooterPlanDialog(ProposalDialog):
    """A dialog whose footer says what input is still missing. Call `update_footer` after every change."""

    def __init__(
        self, title: str, description: str, profile: Profile | None, size: QSize, parent: QWidget | None
    ) -> None:
        super().__init__(title=title, description=description, profile=profile, size=size, parent=parent)
        self._error_text = ""
        self._hint_icon = Icon("info", "text_muted")
        self.hint = ElidedLabel("", "body", "text_secondary")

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
