"""Enter and Ctrl+Enter submit a form."""

import pytest
from PySide6.QtCore import QSize, Qt
from PySide6.QtWidgets import QLineEdit, QPlainTextEdit, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.plan import Plan
from nasclustergui.ui.dialogs.form import FormDialog


class NameForm(FormDialog):
    def __init__(self) -> None:
        super().__init__("Name", "", profile=None, size=QSize(400, 0), parent=None)
        self.name = QLineEdit("team")
        self.notes = QPlainTextEdit()
        self.submitted: list[Plan] = []
        self.plan_ready.connect(self.submitted.append)
        self.build_layout(self.add_field("name", "Name", self.name), self.notes)

    def make_plan(self) -> Plan:
        if not self.name.text():
            raise InvalidInput("Enter a name.", field="name")
        return Plan(title=self.name.text(), cluster="lab", steps=())


@pytest.fixture
def form(qtbot: QtBot) -> NameForm:
    dialog = NameForm()
    with qtbot.waitActive(dialog):
        dialog.show()
        dialog.activateWindow()
    return dialog


def press_enter(widget: QWidget, modifier: Qt.KeyboardModifier = Qt.KeyboardModifier.NoModifier) -> None:
    widget.setFocus()
    QtBot.keyClick(widget, Qt.Key.Key_Return, modifier)


def test_enter_submits_only_valid_input(form: NameForm) -> None:
    form.name.clear()
    press_enter(form.name)
    form.name.setText("sales")
    press_enter(form.name)
    assert [plan.title for plan in form.submitted] == ["sales"]


def test_text_area_needs_ctrl_enter(form: NameForm) -> None:
    press_enter(form.notes)
    assert (form.submitted, form.notes.toPlainText()) == ([], "\n")
    press_enter(form.notes, Qt.KeyboardModifier.ControlModifier)
    assert len(form.submitted) == 1


def test_enter_on_cancel_cancels(form: NameForm) -> None:
    press_enter(form.cancel_button)
    assert (form.submitted, form.isVisible()) == ([], False)
