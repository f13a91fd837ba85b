"""The checklist that leads through everything that email and webhook notifications need."""

from collections.abc import Mapping

from PySide6.QtCore import QSize, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.monitoring.alerts.readiness import Finding, Readiness, Requirement
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Label,
    Separator,
    button,
    col,
    row,
    state_icon,
    stretched,
)

_STATES = {
    Readiness.READY: DisplayState.OK,
    Readiness.MISSING: DisplayState.WARNING,
    Readiness.INCOMPLETE: DisplayState.WARNING,
    Readiness.UNKNOWN: DisplayState.UNKNOWN,
}


class ChecklistStep(QWidget):
    """One requirement: its state, a sentence about it, and the button that sets it up."""

    def __init__(self, title: str, button_text: str, *more_buttons: QWidget) -> None:
        super().__init__()
        self._title = title
        self._icon = state_icon(DisplayState.UNKNOWN, 20)
        self.description = Label("", "body", "text_secondary", wrap=True, selectable=True)
        self.button = button(button_text)
        texts = col(Label(title, "strong", wrap=True), self.description, gap=2)
        buttons = col(*(row(FLEXIBLE_SPACE, item) for item in (self.button, *more_buttons)), gap=6)
        self.setLayout(row(self._icon, stretched(texts), buttons, gap=12))

    def show_finding(self, finding: Finding, is_next: bool, disabled_reason: str) -> None:
        self._icon.set_state(_STATES[finding.readiness])
        self.description.set_text(finding.text)
        self.button.set_kind("primary" if is_next else "normal")
        self.button.set_enabled(not disabled_reason, disabled_reason)
        self.setAccessibleName(f"{self._title}: {finding.text}")


class NotificationSetupDialog(DialogFrame):
    """Stays open beside the forms and plans of its steps, and shows each result as soon as it has been read.

    Signals:
        step_requested: Carries the Requirement whose button was clicked.
    """

    step_requested = Signal(object)

    def __init__(self, profile: Profile, parent: QWidget | None) -> None:
        super().__init__(
            title=_("Set up notifications"),
            subtitle=_("Alertmanager sends notifications for the alert rules, even while the application is closed."),
            profile=profile,
            size=QSize(720, 0),
            parent=parent,
        )
        self.setModal(False)
        self.new_receiver_button = button(_("Chat or push service…"))
        self.steps = {
            Requirement.SERVERS: ChecklistStep(_("1. Prometheus and Alertmanager"), _("Set up Prometheus…")),
            Requirement.RULES: ChecklistStep(_("2. Alert rules"), _("Enable rules…")),
            Requirement.RECEIVERS: ChecklistStep(_("3. Receivers"), _("Email and webhooks…"), self.new_receiver_button),
            Requirement.DELIVERY: ChecklistStep(_("4. Test message"), _("Send test…")),
        }
        items: list[QWidget] = []
        for requirement, step in self.steps.items():
            step.button.clicked.connect(lambda _checked=False, chosen=requirement: self.step_requested.emit(chosen))
            items += [Separator(), step] if items else [step]
        self.activity = Label("", "body", "text_secondary", wrap=True)
        self.close_button = button(_("Close"), on_click=self.reject)
        footer = row(stretched(self.activity), self.close_button, margins=(24, 12, 24, 12))
        self.set_body_and_footer(col(*items, FLEXIBLE_SPACE, gap=12, margins=(24, 16, 24, 16)), footer)

    def show_findings(self, findings: Mapping[Requirement, Finding], activity: str) -> None:
        """Show a finding for each requirement. `activity` describes a running change, which disables the buttons."""
        pending = [requirement for requirement in Requirement if findings[requirement].readiness is not Readiness.READY]
        for requirement, step in self.steps.items():
            disabled_reason = activity or _disabled_reason(requirement, findings)
            step.show_finding(findings[requirement], pending[:1] == [requirement], disabled_reason)
            if requirement is Requirement.RECEIVERS:
                self.new_receiver_button.set_enabled(not disabled_reason, disabled_reason)
        self.activity.set_text(activity or ("" if pending else _("Notifications are set up.")))
        if self.heightForWidth(self.width()) > self.height():
            self.fit_to_content()


def _disabled_reason(requirement: Requirement, findings: Mapping[Requirement, Finding]) -> str:
    if requirement is Requirement.SERVERS:
        return ""
    if requirement is Requirement.RULES:
        needs_change = findings[requirement].readiness in (Readiness.MISSING, Readiness.INCOMPLETE)
        return "" if needs_change else findings[requirement].text
    if findings[Requirement.SERVERS].readiness is not Readiness.READY:
        return _("Set up Prometheus first.")
    if requirement is Requirement.DELIVERY and findings[Requirement.RECEIVERS].readiness is not Readiness.READY:
        return _("Add a receiver first.")
    return ""
