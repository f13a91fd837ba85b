"""Refreshing a plan before it is shown: slow reads, cancellation and errors."""

import threading
from collections.abc import Iterator

import pytest
from PySide6.QtWidgets import QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.command import Command
from nasclustergui.core.errors import Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.plan_refresher import PlanRefresher
from tests.support import cluster_scenes

STEP = Step("Stop volume data", "node1", Command(("gluster", "volume", "stop")), "gluster")
OLD = Plan("Stop volume data", cluster_scenes.PROFILE.name, (STEP,))


class FakeCluster:
    """Waits for `gate`, then returns the plan with a different title."""

    def __init__(self) -> None:
        self.gate = threading.Event()
        self.error: Exception | None = None
        self.asked: list[Job] = []

    def replan(self, plan: Plan, job: Job) -> Plan:
        self.asked.append(job)
        job.on_cancel(self.gate.set)
        self.gate.wait(20)
        job.raise_if_cancelled()
        if self.error is not None:
            raise self.error
        return Plan(f"{plan.title}, now", plan.cluster, plan.steps)


@pytest.fixture
def cluster() -> Iterator[FakeCluster]:
    ready_plans = FakeCluster()
    yield ready_plans
    ready_plans.gate.set()


@pytest.fixture
def reader(qtbot: QtBot, cluster: FakeCluster) -> Iterator[PlanRefresher]:
    jobs = JobRunner()
    window = QWidget()
    qtbot.addWidget(window)
    window.show()
    yield PlanRefresher(cluster.replan, jobs, window)
    jobs.close()


def test_refreshed_plan_is_emitted(qtbot: QtBot, cluster: FakeCluster, reader: PlanRefresher) -> None:
    cluster.gate.set()
    with qtbot.waitSignal(reader.plan_ready) as shown:
        reader.refresh(OLD)
    assert shown.args[0].title == "Stop volume data, now"
    assert reader.progress_dialog is None


def test_slow_refresh_shows_a_dialog_and_can_be_cancelled(
    qtbot: QtBot, cluster: FakeCluster, reader: PlanRefresher
) -> None:
    ready_plans: list[Plan] = []
    reader.plan_ready.connect(ready_plans.append)
    reader.refresh(OLD)
    qtbot.waitUntil(lambda: reader.progress_dialog is not None)
    assert reader.progress_dialog is not None
    reader.progress_dialog.reject()
    assert reader.progress_dialog is None
    assert cluster.asked[0].cancelled
    cluster.gate.set()
    qtbot.wait(50)
    assert ready_plans == []


def test_newer_request_replaces_the_pending_one(qtbot: QtBot, cluster: FakeCluster, reader: PlanRefresher) -> None:
    ready_plans: list[str] = []
    reader.plan_ready.connect(lambda plan: ready_plans.append(plan.title))
    reader.refresh(OLD)
    reader.refresh(Plan("Start", OLD.cluster, OLD.steps))
    cluster.gate.set()
    qtbot.waitUntil(lambda: bool(ready_plans))
    qtbot.wait(50)
    assert ready_plans == ["Start, now"]


def test_refresh_error_is_shown(qtbot: QtBot, cluster: FakeCluster, reader: PlanRefresher) -> None:
    cluster.error = Unreachable("node1", "unreachable")
    cluster.gate.set()
    reader.refresh(OLD)
    window = reader.parent()
    assert isinstance(window, QWidget)
    qtbot.waitUntil(lambda: window.findChild(ErrorDialog) is not None)
    dialog = window.findChild(ErrorDialog)
    assert dialog is not None
    dialog.close()


def test_changed_plan_shows_what_changed(qtbot: QtBot) -> None:
    dialog = PlanDialog(
        OLD,
        cluster_scenes.PROFILE,
        lambda _path, _text: None,
        changes_since_confirmed=("The plan is now destructive.",),
    )
    qtbot.addWidget(dialog)
    assert dialog.changes_banner is not None
    assert dialog.changes_banner.title() == "Nothing was run: the cluster has changed since you confirmed the plan"
