"""Form fields for a file path, and for lists of files or other values with one entry per line."""

from collections.abc import Iterable
from functools import partial

from PySide6.QtCore import QSize, Qt
from PySide6.QtGui import QFontMetricsF, QTextOption
from PySide6.QtWidgets import QFileDialog, QFrame, QLineEdit, QMenu, QSizePolicy

from nasclustergui.core.i18n import _
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Button, Field, TextArea, button, row, stretched


class LinesEdit(TextArea):
    """An editor for a list of values, one per line."""

    def __init__(self, rows: int) -> None:
        self._rows = rows
        super().__init__(mono=True)
        self.setWordWrapMode(QTextOption.WrapMode.NoWrap)
        self.setFrameShape(QFrame.Shape.StyledPanel)
        self.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        self.setSizePolicy(QSizePolicy.Policy.Expanding, QSizePolicy.Policy.Fixed)
        self.setViewportMargins(5, 3, 3, 3)
        self.document().setDocumentMargin(3)
        self.restyle()

    def restyle(self) -> None:
        super().restyle()
        self.setFixedHeight(round(QFontMetricsF(theme.font("mono")).lineSpacing() * self._rows) + 18)

    def sizeHint(self) -> QSize:
        return QSize(200, self.height())

    def lines(self) -> tuple[str, ...]:
        """Return the stripped, non-empty lines."""
        return tuple(line.strip() for line in self.toPlainText().splitlines() if line.strip())

    def set_lines(self, values: Iterable[str]) -> None:
        text = "\n".join(values)
        if text != self.toPlainText():
            self.setPlainText(text)


class LinesField(Field):
    """A list field with a button next to its label."""

    def __init__(self, name: str, rows: int, side_button: Button, hint: str = "") -> None:
        self.lines_edit = LinesEdit(rows)
        super().__init__(name, self.lines_edit, hint)
        self.column_layout.insertLayout(0, row(self.label, FLEXIBLE_SPACE, side_button))


class FilesField(LinesField):
    """A list of file paths, with a button to browse for more."""

    def __init__(self, name: str, title: str, hint: str = "") -> None:
        self._title = title
        self.browse_button = button(_("Add file…"), "quiet", "folder-open", small=True, on_click=self._on_browse)
        super().__init__(name, 3, self.browse_button, hint)

    def _on_browse(self) -> None:
        names, _filter = QFileDialog.getOpenFileNames(self, self._title)
        if names:
            self.lines_edit.set_lines(dict.fromkeys((*self.lines_edit.lines(), *names)))


class SuggestionsField(LinesField):
    """A list field with a menu of suggested values.

    `empty_reason` explains why the menu is disabled while it is empty.
    """

    def __init__(self, name: str, rows: int, empty_reason: str, hint: str = "") -> None:
        self.add_button = button(_("Add"), "quiet", "plus", small=True, has_menu=True)
        self.add_button.setMenu(QMenu(self.add_button))
        self.add_button.set_enabled(False, disabled_reason=empty_reason)
        super().__init__(name, rows, self.add_button, hint)

    def add_suggestions(self, *values: str) -> None:
        for value in values:
            self.add_button.menu().addAction(value.replace("&", "&&"), partial(self.append_values, value))
            self.add_button.set_enabled(True)

    def append_values(self, *values: str) -> None:
        """Append values that are not in the list yet."""
        self.lines_edit.set_lines(dict.fromkeys((*self.lines_edit.lines(), *values)))


class PathField(Field):
    """A file path with a browse button. `title` is the title of the file dialog."""

    def __init__(self, name: str, title: str, hint: str = "", *, new_file: bool = False) -> None:
        self._new_file = new_file
        self.edit = QLineEdit()
        super().__init__(name, self.edit, hint)
        self._title = title
        self.browse_button = button("", icon="folder-open", tip=title, on_click=self._on_browse)
        self.column_layout.insertLayout(1, row(stretched(self.edit), self.browse_button, gap=4))

    def _on_browse(self) -> None:
        if self._new_file:
            options = QFileDialog.Option.DontConfirmOverwrite
            name, _filter = QFileDialog.getSaveFileName(self, self._title, self.edit.text(), options=options)
        else:
            name, _filter = QFileDialog.getOpenFileName(self, self._title, self.edit.text())
        if name:
            self.edit.setText(name)
            self.edit.setFocus()
