"""A large button with an icon, a title and an explanation, like Qt's QCommandLinkButton."""

from collections.abc import Callable

from PySide6.QtCore import QRectF, Qt
from PySide6.QtGui import QKeyEvent, QPainter, QPaintEvent, QPalette
from PySide6.QtWidgets import QAbstractButton, QSizePolicy

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import RADIUS
from nasclustergui.ui.widgets.badge import Icon
from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.layout import col, row, stretched


class CommandLinkButton(QAbstractButton):
    """A command link that fills the available width and wraps its explanation."""

    def __init__(self, icon: str, title: str, text: str, on_click: Callable[[], object] | None = None) -> None:
        super().__init__()
        self.setAccessibleName(title)
        self.setAccessibleDescription(text)
        self.setBackgroundRole(QPalette.ColorRole.Window)  # Otherwise its labels would use the button text colour
        self.setFocusPolicy(Qt.FocusPolicy.StrongFocus)
        policy = QSizePolicy(QSizePolicy.Policy.Expanding, QSizePolicy.Policy.Minimum)
        policy.setHeightForWidth(True)
        self.setSizePolicy(policy)
        self._title = Label(title, "strong")
        texts = col(self._title, Label(text, "caption", "text_secondary", wrap=True), gap=2)
        parts = row(Icon(icon, "accent_text", 20), stretched(texts), Icon("chevron-right", "text_muted", 16), gap=14)
        parts.setContentsMargins(14, 10, 12, 10)
        self.setLayout(parts)
        if on_click is not None:
            self.clicked.connect(lambda: on_click())

    def set_title(self, title: str) -> None:
        self._title.set_text(title)
        self.setAccessibleName(title)

    def keyPressEvent(self, event: QKeyEvent) -> None:
        """Let Enter activate the button, like Space."""
        if event.key() in (Qt.Key.Key_Return, Qt.Key.Key_Enter):
            self.click()
        else:
            super().keyPressEvent(event)

    def paintEvent(self, _event: QPaintEvent) -> None:
        if self.isDown() or self.underMouse():
            theme.draw_round_rect(QPainter(self), QRectF(self.rect()), RADIUS["control"], theme.role_color("hover"))
