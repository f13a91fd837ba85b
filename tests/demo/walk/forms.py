"""Fill in a form that is not known in advance, by trying inputs until it has no more objections."""

from collections.abc import Callable, Iterator, Sequence
from functools import partial

from PySide6.QtCore import Qt
from PySide6.QtTest import QTest
from PySide6.QtWidgets import (
    QCheckBox,
    QComboBox,
    QDialog,
    QLineEdit,
    QPlainTextEdit,
    QRadioButton,
    QSpinBox,
    QWidget,
)
from shiboken6 import isValid

from nasclustergui.subsystems.gluster.disk_replacement.dialogs.disk_slot import DiskSlot
from nasclustergui.ui.widgets.parts import Button, Tree
from tests.gui.walk import visible_widgets

MAX_ROUNDS = 10
MAX_CHOICES = 5
Undo = Callable[[], object]
Edit = Callable[[], Undo]


def sample_texts(name: str, address: str) -> tuple[str, ...]:
    """Return a value of each kind that a text field may ask for. The last one is for secrets."""
    return (
        name,
        "2",
        "1G",
        address,
        f"{address}/24",
        f"{address}:8085",
        ":8085",
        f"/{name}",
        f"{name}=yes",
        f"{name}@office.example",
        f"http://{address}/{name}",
        f"{name}-Passphrase-42",
    )


def continue_button(dialog: QDialog) -> Button | None:
    """Return the button that leads from the form towards its plan."""
    for attribute in ("review_button", "restore_button"):
        if isinstance(button := getattr(dialog, attribute, None), Button) and button.isVisible():
            return button
    buttons = [button for button in visible_widgets(dialog, Button) if button.text().endswith("…")]
    return next((button for button in reversed(buttons) if button.kind in ("primary", "caution", "danger")), None)


class FormFiller:
    """Keeps each input that changes the form's objection to one that it has not raised before."""

    def __init__(self, dialog: QDialog, button: Button, texts: Sequence[str], settle: Callable[[], object]) -> None:
        self._dialog = dialog
        self._button = button
        self._texts = texts
        self._settle = settle
        self._objections: set[str] = set()
        self._edited: set[QWidget] = set()

    def objection(self) -> str:
        """Return why the form cannot continue, or "" if it can."""
        if not isValid(self._button) or self._button.isEnabled():
            return ""
        return self._button.toolTip() or "disabled"

    def fill(self) -> str:
        """Return the objection that remains, or ""."""
        self._assign_disks()
        for _round in range(MAX_ROUNDS):
            self._objections.add(self.objection())
            if not self.objection() or not self._improve():
                break
        return self.objection()

    def _assign_disks(self) -> None:
        if (button := getattr(self._dialog, "auto_assign_button", None)) is not None:
            button.click()
            self._settle()
        for slot in visible_widgets(self._dialog, DiskSlot):
            disks = self._dialog._disks
            slot.set_disk(next((disk for disk in disks if disk.is_blank), disks[-1]))
            self._settle()

    def _improve(self) -> bool:
        for editor in filter(isValid, self._editors()):
            for edit in self._edits(editor):
                if self._helps(editor, edit):
                    self._settle()
                    return True
        return False

    def _helps(self, editor: QWidget, edit: Edit) -> bool:
        if not isValid(editor):
            return False
        undo = edit()
        if self.objection() not in self._objections and not self._is_marked_invalid(editor):
            self._settle()
            if not self._is_marked_invalid(editor):
                if not isinstance(editor, Tree):
                    self._edited.add(editor)
                return True
        undo()
        return False

    def _is_marked_invalid(self, editor: QWidget) -> bool:
        """Return whether the form objects to this editor's value."""
        if not isValid(editor):
            return False
        is_quoted = isinstance(editor, QLineEdit) and f"“{editor.text()}”" in self.objection()
        return is_quoted or bool(editor.property("invalid"))

    def _editors(self) -> list[QWidget]:
        """Return the editors that have not been changed yet, empty text fields first."""
        kinds = QLineEdit | QPlainTextEdit | QCheckBox | QRadioButton | QComboBox | QSpinBox | Tree
        editors = [
            widget
            for widget in visible_widgets(self._dialog, QWidget)
            if isinstance(widget, kinds) and widget.isEnabled() and not isinstance(widget.parent(), QSpinBox)
        ]
        editors.sort(key=lambda editor: not (isinstance(editor, QLineEdit) and not editor.text()))
        return [editor for editor in editors if editor not in self._edited]

    def _edits(self, editor: QWidget) -> Iterator[Edit]:
        if isinstance(editor, QLineEdit) and not editor.isReadOnly():
            # A recording masks a secret wherever it occurs, so it must not be an ordinary word.
            texts = self._texts if editor.echoMode() is QLineEdit.EchoMode.Normal else self._texts[-1:]
            yield from (partial(_change, editor.text, partial(_type, editor), text) for text in texts)
        elif isinstance(editor, QPlainTextEdit) and not editor.isReadOnly():
            old = editor.toPlainText()
            texts = (f"{old}\n# {self._texts[0]}\n",) if old else self._texts
            yield from (partial(_change, editor.toPlainText, editor.setPlainText, text) for text in texts)
        elif isinstance(editor, QCheckBox):
            yield partial(_change, editor.isChecked, editor.setChecked, not editor.isChecked())
        elif isinstance(editor, QRadioButton):
            yield partial(_choose, editor)
        elif isinstance(editor, QComboBox):
            choices = range(min(editor.count(), MAX_CHOICES))
            yield from (partial(_change, editor.currentIndex, editor.setCurrentIndex, index) for index in choices)
        elif isinstance(editor, QSpinBox):
            values = (editor.value() + editor.singleStep(), editor.value() - editor.singleStep())
            yield from (partial(_change, editor.value, editor.setValue, value) for value in values)
        elif isinstance(editor, Tree):
            rows = (row for parent in editor.tree_model.visible_rows() for row in parent.children or (parent,))
            yield from (partial(_pick, editor, row.key) for row in list(rows))


def _change(read: Callable[[], object], write: Callable[..., object], value: object) -> Undo:
    old = read()
    write(value)
    return partial(write, old)


def _type(field: QLineEdit, text: str) -> None:
    field.setText(text)
    field.textEdited.emit(text)


def _choose(radio: QRadioButton) -> Undo:
    previous = [other for other in radio.window().findChildren(QRadioButton) if other.isChecked()]
    radio.click()
    return lambda: [other.click() for other in previous if isValid(other) and not other.isChecked()]


def _pick(tree: Tree, key: str) -> Undo:
    """Select a row. In a list of disks, Enter also assigns it."""
    if tree.select_key(key) and tree.dragEnabled():
        QTest.keyClick(tree, Qt.Key.Key_Return)
    return lambda: None
