"""Password input fields."""

from collections.abc import Callable

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.ui.widgets.parts import Field, as_widget, row, stretched


def password_edit() -> QLineEdit:
    """Return a line edit that masks its text."""
    edit = QLineEdit()
    edit.setEchoMode(QLineEdit.EchoMode.Password)
    return edit


class NewPasswordFields:
    """A password field and its confirmation, side by side in `widget`. Errors are shown on `field`, the first one."""

    def __init__(self, label: str, on_change: Callable[[], None], hint: str = "") -> None:
        self.first_edit = password_edit()
        self.repeat_edit = password_edit()
        self.field = Field(label, self.first_edit, hint)
        self.repeat_field = Field(_("Repeat password"), self.repeat_edit)
        both = row(stretched(self.field), stretched(self.repeat_field), gap=12)
        for field in (self.field, self.repeat_field):
            both.setAlignment(field, Qt.AlignmentFlag.AlignTop)  # only one of them may have a hint below it
        self.widget = as_widget(both)
        for edit in (self.first_edit, self.repeat_edit):
            edit.textChanged.connect(lambda _text: on_change())

    def validated_secret(self, field: str = "password") -> Secret:
        """Return the entered password. Raises InvalidInput if a field is empty or the two differ."""
        if not self.first_edit.text():
            raise InvalidInput(_("Enter the password."))
        if self.first_edit.text()[:-1].startswith(self.repeat_edit.text()):  # it is still being typed
            raise InvalidInput(_("Repeat the password."))
        if self.first_edit.text() != self.repeat_edit.text():
            raise InvalidInput(_("The passwords do not match."), field=field)
        return Secret(self.first_edit.text())
