"""Base classes for dialogs that produce a plan."""

from collections.abc import Iterable
from typing import NamedTuple

from PySide6.QtCore import QEvent, QSize, Signal
from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit, QPlainTextEdit, QRadioButton, QSpinBox, QWidget

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.dialogs.submission import submit_plan
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.widgets.buttons import Button, button
from nasclustergui.ui.widgets.install_button import InstallButton
from nasclustergui.ui.widgets.layout import LayoutItem
from nasclustergui.ui.widgets.parts import Field, Label, col, row, stretched

_CHANGE_SIGNALS = {
    QLineEdit: "textChanged",
    QPlainTextEdit: "textChanged",
    QSpinBox: "valueChanged",
    QComboBox: "currentIndexChanged",
    QCheckBox: "toggled",
    QRadioButton: "toggled",
}


class DialogContext[S, H](NamedTuple):
    """What a dialog is opened with: the latest state, the profile, its parent, and a reader for background queries."""

    state: S
    profile: Profile
    parent: QWidget
    reader: BackgroundReader[H]


class ProposalDialog(DialogFrame):
    """A dialog that produces a plan but does not run it. Subclasses implement `make_plan`.

    Signals:
        plan_ready: Carries the Plan. The dialog is hidden, and finishes once the user can no longer go back to it.
        discarded: The dialog was closed without a plan.
        refused: Carries the NasError that prevented the plan.
    """

    plan_ready = Signal(object)
    discarded = Signal()
    refused = Signal(object)

    def __init__(
        self, title: str, description: str, profile: Profile | None, size: QSize, parent: QWidget | None
    ) -> None:
        super().__init__(title, description, profile, size, parent=parent)
        self.cancel_button = button(_("Cancel"), on_click=self.reject)
        self.review_button = button(_("Review plan…"), "primary", "list-checks", on_click=self.accept)
        self.submit_on_enter(self.review_button)

    def make_plan(self) -> Plan:
        """Build the plan from the dialog's input. Raises NasError."""
        raise NotImplementedError

    def report_planning_error(self, error: NasError) -> None:
        self.refused.emit(error)

    def accept(self) -> None:
        if not self.review_button.isEnabled():
            return
        try:
            plan = self.make_plan()
        except NasError as error:
            self.report_planning_error(error)
        else:
            submit_plan(self, plan)

    def reject(self) -> None:
        super().reject()
        self.discarded.emit()


class ValidatingDialog(ProposalDialog):
    """A dialog whose footer explains why it cannot be accepted yet.

    Subclasses call `build_layout` once and `refresh` after every change.
    """

    def __init__(
        self, title: str, description: str, profile: Profile | None, size: QSize, parent: QWidget | None
    ) -> None:
        super().__init__(title=title, description=description, profile=profile, size=size, parent=parent)
        self._note: Label = Label("", "body", "text_secondary", wrap=True)
        self.install_button = InstallButton()

    def build_layout(self, *items: LayoutItem, buttons: Iterable[Button] = ()) -> None:
        """Stack the items vertically. `buttons` go into the footer, before the standard ones."""
        footer_buttons = (self.install_button, *buttons, self.cancel_button, self.review_button)
        footer = row(stretched(self._note), *footer_buttons, gap=8, margins=(24, 12, 24, 12))
        self.set_body_and_footer(col(*items, gap=12, margins=(24, 16, 24, 16)), footer)
        self.refresh()

    def validation_error(self) -> str:
        """Return why the dialog cannot be accepted, or "" if it can."""
        raise NotImplementedError

    def refresh(self) -> None:
        reason = self.validation_error()
        self._note.set_text(reason)
        self.review_button.set_enabled(not reason, disabled_reason=reason)

    def accept(self) -> None:
        """Validate the current input again before accepting it."""
        self.refresh()
        super().accept()


class FormDialog(ValidatingDialog):
    """A form that calls the pure `make_plan` after every change and shows errors at the affected fields.

    Attributes:
        fields: The fields, keyed by the names used in `InvalidInput.field`.
        plan: The plan for the current input; None if the input is invalid.
    """

    def __init__(
        self, title: str, description: str, profile: Profile | None, size: QSize, parent: QWidget | None
    ) -> None:
        super().__init__(title=title, description=description, profile=profile, size=size, parent=parent)
        self._cluster_name = profile.name if profile is not None else ""
        self.fields: dict[str, Field] = {}
        self.plan: Plan | None = None

    def add_field(self, name: str, title: str, editor: QWidget, hint: str = "") -> Field:
        field_widget = self.fields[name] = Field(title, editor, hint)
        self.revalidate_on_change(editor)
        return field_widget

    def revalidate_on_change(self, *editors: QWidget) -> None:
        """Revalidate the form whenever one of these editors changes."""
        for editor in editors:
            for kind, signal in _CHANGE_SIGNALS.items():
                if isinstance(editor, kind):
                    getattr(editor, signal).connect(lambda *_value: self.refresh())

    def event(self, event: QEvent) -> bool:
        handled = super().event(event)
        if event.type() is QEvent.Type.LayoutRequest and not self._preferred_size.height():
            self.fit_to_content()  # A long message below a field needs more height
        return handled

    def validation_error(self) -> str:
        """Try to build the plan, and return the error message if that fails."""
        self.plan = None
        try:
            self.plan = self.make_plan()
        except NasError as error:
            return self.mark_invalid_field(error)
        return self.mark_invalid_field(error=None)

    def mark_invalid_field(self, error: NasError | None) -> str:
        """Show the error at the field that it names, clear the other fields' errors, and return its message."""
        reason = error.message_with_hint if error is not None else ""
        self.install_button.offer_for_error(error)
        invalid_field = self.fields.get(error.field) if isinstance(error, InvalidInput) else None
        for field in self.fields.values():
            # An empty field is not marked as invalid
            is_empty = isinstance(field.editor, QLineEdit) and not field.editor.text()
            field.set_error_text(reason if field is invalid_field and not is_empty else "")
        return reason
