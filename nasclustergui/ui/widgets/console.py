"""Widgets for monospaced text: the output of a job, and a single command to copy."""

from collections.abc import Iterable

from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QFrame, QPlainTextEdit, QSizePolicy, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.card import Panel
from nasclustergui.ui.widgets.labels import SELECTABLE, ElidedLabel
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, row, stretched

MAX_LINES = 10_000  # Older lines are discarded


class OutputView(QPlainTextEdit):
    """Read-only text, monospaced by default, that follows new output until the user scrolls up."""

    def __init__(self, name: str = "", wrap: bool = False, fill: str = "inset", style: str = "mono") -> None:
        super().__init__()
        self._fill = fill
        self._style = style
        self.setReadOnly(True)
        self.setUndoRedoEnabled(False)
        self.setMaximumBlockCount(MAX_LINES)
        self.setFrameShape(QFrame.Shape.NoFrame)
        self.setAccessibleName(name or _("Output"))
        mode = QPlainTextEdit.LineWrapMode
        self.setLineWrapMode(mode.WidgetWidth if wrap else mode.NoWrap)
        self.setTextInteractionFlags(SELECTABLE)
        self.document().setDocumentMargin(10)
        self.restyle()

    def restyle(self) -> None:
        self.setFont(theme.font(self._style))
        theme.set_colors(self, Base=self._fill, Text="text_secondary")

    def write(self, lines: Iterable[str]) -> None:
        text = "\n".join(lines)
        if text:
            self.appendPlainText(text)  # Scrolls only if the end was visible

    def set_text(self, text: str) -> None:
        if text != self.toPlainText():
            self.setPlainText(text)


class CopyableLine(Panel):
    """A command, path or address in an inset box, with a button that copies it."""

    def __init__(self, text: str, prompt: str = "") -> None:
        super().__init__(fill="inset", radius=6)
        self._text = ElidedLabel(text, "mono", "text", elide_middle=True)
        self._button = Button("", "quiet", "copy", small=True, tip=_("Copy"))
        items: list[QWidget] = [ElidedLabel(prompt, "mono", "text_muted")] if prompt else []
        # The text gets all the space it needs before the spacer gets any
        self.setLayout(
            row(*items, stretched(self._text, factor=999), FLEXIBLE_SPACE, self._button, gap=6, margins=(10, 1, 1, 1))
        )
        self._button.clicked.connect(self.copy)
        self.setSizePolicy(QSizePolicy.Policy.Preferred, QSizePolicy.Policy.Fixed)
        self.setAccessibleName(text)

    def text(self) -> str:
        return self._text.text()

    def set_text(self, text: str) -> None:
        self._text.set_text(text)
        self.setAccessibleName(text)

    def copy(self) -> None:
        QGuiApplication.clipboard().setText(self.text())
