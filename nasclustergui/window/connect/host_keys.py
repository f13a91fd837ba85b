"""The host keys that the connect dialog asks the user to verify, and the button that accepts them."""

from collections.abc import Sequence

from PySide6.QtCore import Qt, Signal
from PySide6.QtGui import QMouseEvent, QPaintEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import HostKeyUnknown
from nasclustergui.core.i18n import _
from nasclustergui.remote.ssh.host_keys import fingerprint_command
from nasclustergui.ui.widgets.parts import Button, CopyableLine, Label, col
from nasclustergui.window.host_key_dialog import HostKeyRow, unknown_key_explanation


class SingleClickButton(Button):
    """Ignores the second half of a double click, whose first half was meant for the button that it has replaced."""

    def mouseDoubleClickEvent(self, event: QMouseEvent) -> None:
        event.accept()


class _ObservedKeyRow(HostKeyRow):
    """Emits `seen` when its fingerprint is on the screen for the first time."""

    seen = Signal()
    has_been_seen = False

    def paintEvent(self, event: QPaintEvent) -> None:
        super().paintEvent(event)
        if not self.has_been_seen and self.visibleRegion().contains(self.fingerprint.geometry().center()):
            self.has_been_seen = True
            self.seen.emit()


class UnknownKeyList(QWidget):
    """Lists fingerprints, with the command that prints them on the machines. Of several, the user can leave some out.

    Signals:
        changed: The selection has changed, or the end of the list has come into view.
    """

    changed = Signal()

    def __init__(self, errors: Sequence[HostKeyUnknown]) -> None:
        super().__init__()
        self.rows = [_ObservedKeyRow(error) for error in errors]
        commands = dict.fromkeys(fingerprint_command(error.key_type) for error in errors)
        self.setLayout(
            col(
                Label(unknown_key_explanation(len(errors)), "body", "text_secondary", wrap=True),
                *self.rows,
                Label(_("To verify, run this on the machine's own console:"), "strong", wrap=True),
                *(CopyableLine(command, "#") for command in commands),
            )
        )
        for key_row in self.rows:
            key_row.check.setChecked(True)
            key_row.check.toggled.connect(self.changed)
        self.rows[-1].seen.connect(self.changed, Qt.ConnectionType.QueuedConnection)

    @property
    def has_been_seen(self) -> bool:
        """Whether the list has been shown down to its last fingerprint."""
        return self.rows[-1].has_been_seen

    def selected_keys(self) -> tuple[HostKeyUnknown, ...]:
        return tuple(key_row.error for key_row in self.rows if key_row.check.isChecked())
