"""The base class of the wizard's steps."""

from collections.abc import Mapping, Sequence

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QAbstractButton, QLayout, QWidget

from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.errors import InvalidInput
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.layout import LayoutItem
from nasclustergui.ui.widgets.parts import Field, Label, col


class WizardStep(QWidget):
    """One page of the wizard. `edited` is emitted when its values or its errors may have changed.

    Attributes:
        is_office: Whether the purpose is an office file server. The wizard sets it before the page is entered.
    """

    edited = Signal()

    def __init__(self, title: str) -> None:
        super().__init__()
        self.title = title
        self.is_office = False

    def build_layout(self, introduction: str, *items: LayoutItem) -> None:
        self.introduction = Label(introduction, "body", "text_secondary", wrap=True)
        top = [self.introduction] if introduction else []
        self.setLayout(col(*top, *items, gap=14, margins=(24, 16, 24, 16)))

    def on_enter(self, description: ClusterDescription, inspection: SetupInspection) -> None:
        """Show the description."""

    def apply_to(self, description: ClusterDescription) -> ClusterDescription:
        """Return the description with the values of this step."""
        return description

    def validate(self, description: ClusterDescription) -> Sequence[InvalidInput]:
        """Mark and return the errors that keep the user from continuing."""
        return ()


def mark_invalid_fields(fields: Mapping[str, Field], errors: Sequence[InvalidInput]) -> None:
    """Show each error at its field, unless that is still empty."""
    for name, field in fields.items():
        field.set_error_text(
            next((error.message_with_hint for error in errors if error.field == name and field.value()), "")
        )


def explained_option(button: QAbstractButton, explanation: str, *details: LayoutItem) -> QLayout:
    """Lay out a check box or radio button with its explanation, and any details, indented below it."""
    button.setAccessibleDescription(explanation)
    note = Label(explanation, "caption", "text_secondary", wrap=True)
    return col(button, col(note, *details, margins=(theme.px(24), 0, 0, 0)), gap=0)
