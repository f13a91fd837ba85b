"""Back leads from a plan to the form that produced it, whichever form that is."""

from __future__ import annotations

import inspect
from collections.abc import Iterator
from dataclasses import replace
from unittest.mock import Mock

import pytest
from PySide6.QtCore import QEvent
from PySide6.QtWidgets import (
    QAbstractButton,
    QAbstractSpinBox,
    QApplication,
    QComboBox,
    QDialog,
    QLineEdit,
    QPlainTextEdit,
    QSpinBox,
    QWidget,
)
from pytestqt.qtbot import QtBot
from shiboken6 import delete, isValid

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.plan import Plan, Recipe, Step
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.dialogs.submission import claim_form, submit_plan
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.workspace import Workspace
from tests.gui import all_dialogs
from tests.gui.test_problem_buttons import IdleJobs, StaticSession
from tests.support.cluster_scenes import PROFILE

pytestmark = pytest.mark.extended

PLAN = Plan("Change something", PROFILE.name, (Step("Change", "node1", Command(("true",)), "nodes"),))


@pytest.fixture
def workspace(qapp: QApplication) -> Iterator[Workspace]:
    jobs = IdleJobs()
    opened = Workspace(MainWindow(), StaticSession(PROFILE), jobs)
    yield opened
    opened.close()
    jobs.close()


def form_classes() -> list[type[QDialog]]:
    return [kind for kind in all_dialogs.all_dialog_classes() if hasattr(kind, "plan_ready")]


def build_from_examples(kind: type[QDialog], window: QWidget, jobs: IdleJobs) -> QDialog | None:
    """Return None for a form that needs arguments which fit together. It shares its base class with the others."""
    try:
        return all_dialogs.build_with_examples(kind, window, jobs)
    except (AssertionError, NasError, LookupError, StopIteration):
        return None


def entered_values(form: QDialog) -> dict[QWidget, object]:
    """By widget, since their order changes when a tall form gets a scroll area."""
    return {
        **{editor: editor.text() for editor in form.findChildren(QLineEdit)},
        **{editor: editor.toPlainText() for editor in form.findChildren(QPlainTextEdit)},
        **{editor: editor.value() for editor in form.findChildren(QSpinBox)},
        **{editor: editor.currentIndex() for editor in form.findChildren(QComboBox)},
        **{button: button.isChecked() for button in form.findChildren(QAbstractButton)},
    }


def open_install_form(workspace: Workspace) -> QDialog:
    """Open a real form through its flow, and deselect node2."""
    workspace.run_action("service.install:docker")
    form = next(flow.dialog for flow in workspace.flows if flow.dialog is not None)
    form.nodes["node2"].setChecked(False)
    return form


def delete_closed_dialogs() -> None:
    QApplication.sendPostedEvents(None, QEvent.Type.DeferredDelete)


def test_no_form_emits_its_plan_by_itself() -> None:
    """It would be deleted by then, and the plan would have no Back button."""
    bases = {base for kind in form_classes() for base in kind.__mro__ if base.__module__.startswith("nasclustergui.")}
    assert [base for base in bases if "plan_ready.emit" in inspect.getsource(base)] == []


def test_every_form_comes_back_with_its_values(qtbot: QtBot) -> None:
    window = QWidget()
    qtbot.addWidget(window)
    window.setUpdatesEnabled(False)
    jobs = IdleJobs()
    forms = filter(None, (build_from_examples(kind, window, jobs) for kind in form_classes()))
    tried_count = 0
    for form in forms:
        finished = Mock()
        form.plan_ready.connect(lambda plan: claim_form(plan).reopen())
        form.finished.connect(finished)
        for editor in form.findChildren(QLineEdit):
            if not isinstance(editor.parent(), QAbstractSpinBox):
                editor.blockSignals(True)
                editor.insert("7")
        before = entered_values(form)
        submit_plan(form, PLAN)
        assert (form.isVisible(), finished.called, entered_values(form)) == (True, False, before), form
        delete(form)
        tried_count += 1
    jobs.close()
    assert tried_count > len(form_classes()) / 2


def test_form_outlives_back_but_not_cancel(workspace: Workspace) -> None:
    form = open_install_form(workspace)
    submit_plan(form, PLAN)
    delete_closed_dialogs()
    assert not form.isVisible()
    workspace.plan_dialog.back_button.click()
    delete_closed_dialogs()
    assert form.isVisible()
    assert not form.nodes["node2"].isChecked()
    submit_plan(form, PLAN)
    workspace.plan_dialog.cancel_button.click()
    delete_closed_dialogs()
    assert not isValid(form)
    workspace.propose(PLAN)
    assert not workspace.plan_dialog.back_button.isVisible()


def test_form_comes_back_if_its_plan_is_refused_on_fresh_state(workspace: Workspace) -> None:
    form = open_install_form(workspace)
    workspace.jobs.submit = Mock()
    submit_plan(form, replace(PLAN, rebuild_recipe=Recipe(lambda: PLAN, (), {}, planned_at=0.0)))
    assert not form.isVisible()
    on_failed = workspace.jobs.submit.call_args.args[-1]
    on_failed(InvalidInput("The node has gone."))
    assert form.isVisible()
    assert workspace.main_window.findChild(ErrorDialog).isVisible()
