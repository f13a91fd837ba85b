"""How another administrator's cluster lock appears in the plan dialog, the status bar and the job list."""

from collections.abc import Iterator
from types import SimpleNamespace

import pytest
from PySide6.QtCore import QObject
from pytestqt.qtbot import QtBot

from nasclustergui.core.cluster_lock import LockHolder, LockState, LockStatus
from nasclustergui.core.command import Command
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Plan, Risk, Step
from nasclustergui.execution.guard import NullLockGuard
from nasclustergui.ui.jobs.dock import job_rows
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.ui.widgets.status_bar import StatusBar
from nasclustergui.window.polling_status import ClusterLockWatcher, describe_lock
from tests.support import cluster_scenes

HOLDER = LockHolder(
    user="bert@desk-4",
    instance_id="b",
    plan_title="Heal volume data",
    resource_path="gluster",
    plan_id="0123456789ab",
    started_at=1795452153.0,
    other_plan_count=0,
    create_revision=7,
)
TAKEN = LockStatus(LockState.HELD_BY_OTHER, HOLDER)
MISSING = LockStatus(LockState.UNAVAILABLE, unavailable_reason="No etcd endpoint is reachable.")
FREE = LockStatus(LockState.FREE)


@pytest.fixture
def dialog(qtbot: QtBot) -> Iterator[PlanDialog]:
    return make_dialog(qtbot)


def make_dialog(qtbot: QtBot, **more: bool) -> PlanDialog:
    step = Step("Stop volume data", "node1", Command(("gluster", "volume", "stop")), "gluster", Risk.SAFE)
    plan = Plan("Stop volume data", cluster_scenes.PROFILE.name, (step,), **more)  # type: ignore[arg-type]
    made = PlanDialog(plan, cluster_scenes.PROFILE, lambda _path, _text: None)
    qtbot.addWidget(made)
    made.show()
    return made


def test_only_a_configured_lock_is_missed(dialog: PlanDialog) -> None:
    dialog.set_lock_status(MISSING)
    assert dialog._no_lock_notice.isVisible()
    guard = NullLockGuard("The cluster has no store.", is_configured=False)
    dialog.set_lock_status(guard.lock_status)
    assert not dialog._no_lock_notice.isVisible()
    assert describe_lock(guard.lock_status) == ("", "", "")
    job = Job("Stop volume data")
    guard.acquire(dialog.plan, job, wait=0.0)
    assert not job.notices


def test_plan_waits_while_the_lock_is_taken(dialog: PlanDialog, qtbot: QtBot) -> None:
    dialog.set_lock_status(FREE)
    assert (dialog.waits_for_lock, dialog.lock_banner.isVisible(), dialog.run_button.text()) == (
        False,
        False,
        "Stop volume data",
    )
    dialog.set_lock_status(TAKEN)
    assert (dialog.waits_for_lock, dialog.lock_banner.isVisible()) == (True, True)
    assert dialog.lock_banner.title().startswith("bert@desk-4 is running “Heal volume data” (since")
    assert dialog.run_button.text() == "Wait for the lock, then run"
    with qtbot.waitSignal(dialog.break_lock_requested):
        dialog.break_lock_button.click()
    dialog.set_lock_status(LockStatus(LockState.HELD_BY_US, HOLDER))
    assert (dialog.waits_for_lock, dialog.lock_banner.isVisible(), dialog.run_button.text()) == (
        False,
        False,
        "Stop volume data",
    )


def test_lock_banner_does_not_push_the_command_out_of_sight(dialog: PlanDialog, qtbot: QtBot) -> None:
    height = dialog.height()
    dialog.set_lock_status(TAKEN)
    assert dialog.height() > height
    qtbot.waitUntil(lambda: dialog.steps.viewport().visibleRegion().boundingRect() == dialog.steps.rect())


def test_unavailable_lock_is_shown_as_a_consequence(dialog: PlanDialog) -> None:
    assert not dialog._no_lock_notice.isVisible()
    dialog.set_lock_status(MISSING)
    assert dialog._no_lock_notice.isVisible()
    assert not dialog.waits_for_lock


def test_plan_without_lock_ignores_the_lock_state(qtbot: QtBot) -> None:
    dialog = make_dialog(qtbot, takes_cluster_lock=False)
    for view in (TAKEN, MISSING):
        dialog.set_lock_status(view)
        assert (dialog.waits_for_lock, dialog.lock_banner.isVisible(), dialog._no_lock_notice.isVisible()) == (
            False,
            False,
            False,
        )


def test_status_bar_follows_the_lock(qtbot: QtBot) -> None:
    guard = SimpleNamespace(lock_status=FREE, on_change=lambda: None)
    status = StatusBar()
    parent = QObject()
    qtbot.addWidget(status)
    status.show()
    watch = ClusterLockWatcher(guard, status, parent)  # type: ignore[arg-type]
    assert status.lock_text == ""
    guard.lock_status = TAKEN
    with qtbot.waitSignal(watch.changed):
        guard.on_change()  # as if called from the watcher thread
    assert status.lock_text == HOLDER.description
    guard.lock_status = LockStatus(LockState.UNAVAILABLE, unavailable_reason="etcd did not respond in time.")
    watch.refresh()
    assert (status.lock_text, watch.lock_status.unavailable_reason) == (
        "Cluster lock unavailable",
        "etcd did not respond in time.",
    )
    with qtbot.waitSignal(status.lock_clicked):
        status._lock_label.clicked.emit()
    watch.close()
    assert status.lock_text == ""


def test_job_shows_that_it_waits_for_the_lock(qtbot: QtBot) -> None:
    job = Job("Stop volume data")
    job.state = JobState.RUNNING
    job.waiting_for_text = HOLDER.description
    cell = job_rows([job])[0].cells[2]
    assert (cell.text, cell.state, cell.tip) == ("Waiting", "wait", HOLDER.description)
