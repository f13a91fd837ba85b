"""Back leads from a plan, and from its failure, to the form that produced it, whichever form that is."""

import inspect
from collections.abc import Callable, Iterator
from dataclasses import replace
from unittest.mock import Mock

import pytest
from PySide6.QtCore import QEvent, QSize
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
from nasclustergui.core.errors import InvalidInput, LockHeld, NasError, OutcomeUnknown, PlanOutdated, ReadOnly
from nasclustergui.core.job import JobState
from nasclustergui.core.plan import Plan, Recipe, Step
from nasclustergui.core.plan_changes import PlanChanged
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.dialogs.form import ProposalDialog
from nasclustergui.ui.dialogs.submission import claim_form, submit_plan
from nasclustergui.ui.pages.section import Section
from nasclustergui.window.kept_forms import MAX_FAILED_FORMS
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
    except AssertionError, NasError, LookupError, StopIteration:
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


def confirm(workspace: Workspace, form: QDialog) -> Callable[[Exception | None], None]:
    """Submit the form and confirm its plan. Return the function that ends the plan's job."""
    submit = workspace.jobs.submit = Mock(side_effect=lambda _owner, job, *_callbacks: job)
    submit_plan(form, PLAN)
    workspace.plan_dialog.run_button.click()
    _owner, job, _work, _on_done, on_ended, _on_cancelled = submit.call_args.args
    workspace.jobs.listed_jobs.insert(0, job)

    def end(error: Exception | None) -> None:
        job.state, job.error = (JobState.DONE if error is None else JobState.FAILED), error
        on_ended(error)
        workspace.jobs.finished.emit(job)
        delete_closed_dialogs()

    return end


def click(parent: QWidget, text: str) -> None:
    next(button for button in parent.findChildren(QAbstractButton) if button.text() == text).click()


def last_toast(workspace: Workspace) -> QWidget:
    return workspace.main_window.toasts.visible_toasts[-1]


@pytest.mark.parametrize("kind", [NasError, PlanOutdated, ReadOnly, LockHeld, OutcomeUnknown])
def test_failure_leads_back_to_the_entries(workspace: Workspace, kind: type[NasError]) -> None:
    form = open_install_form(workspace)
    confirm(workspace, form)(kind("It did not work."))
    assert not form.isVisible()
    click(last_toast(workspace), "Back to the form")
    assert (form.isVisible(), form.nodes["node2"].isChecked()) == (True, False)
    confirm(workspace, form)(None)
    assert not isValid(form)


def test_the_error_dialog_and_the_jobs_lead_back_too(workspace: Workspace) -> None:
    form = open_install_form(workspace)
    confirm(workspace, form)(NasError("It did not work."))
    click(last_toast(workspace), "Details")
    click(workspace.main_window.findChild(ErrorDialog), "Back to the form")
    assert form.isVisible()
    confirm(workspace, form)(NasError("It did not work."))
    last_toast(workspace).close_toast()
    workspace.dock.select_job(workspace.jobs.listed_jobs[0])
    assert not workspace.dock.form_button.isHidden()
    workspace.dock.form_button.click()
    assert form.isVisible()


def test_a_plan_that_has_changed_or_waits_for_the_lock_keeps_its_form(workspace: Workspace) -> None:
    form = open_install_form(workspace)
    confirm(workspace, form)(PlanChanged(PLAN, ("One step was added.",)))
    workspace.plan_dialog.back_button.click()
    assert form.isVisible()
    confirm(workspace, form)(LockHeld("Someone else is changing the cluster."))
    click(last_toast(workspace), "Wait and run…")
    workspace.plan_dialog.back_button.click()
    assert form.isVisible()


def test_only_the_latest_failures_keep_their_forms(workspace: Workspace) -> None:
    forms = []
    for _attempt in range(MAX_FAILED_FORMS + 1):
        forms.append(open_install_form(workspace))
        confirm(workspace, forms[-1])(NasError("It did not work."))
    assert [isValid(form) for form in forms] == [False] + [True] * MAX_FAILED_FORMS


def test_the_next_form_of_a_section_leaves_that_of_a_running_plan(workspace: Workspace) -> None:
    section = workspace.main_window.findChild(Section)
    first, second = (ProposalDialog("Form", "", None, QSize(300, 0), workspace.main_window) for _index in range(2))
    first.plan_ready.connect(workspace.propose)
    section.show_dialog(first)
    end = confirm(workspace, first)
    section.show_dialog(second)
    delete_closed_dialogs()
    assert isValid(first)
    end(None)
    assert (isValid(first), section.dialog) == (False, second)
