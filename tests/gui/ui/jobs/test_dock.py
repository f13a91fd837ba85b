"""When the jobs dock opens and closes."""

import threading
from collections.abc import Iterator

import pytest
from PySide6.QtWidgets import QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.ui.jobs.dock import JobsDock
from nasclustergui.ui.jobs.runner import JobRunner, is_finished
from nasclustergui.ui.widgets.layout import col, fixed_space


@pytest.fixture
def jobs(qtbot: QtBot) -> Iterator[JobRunner]:
    runner = JobRunner()
    yield runner
    runner.close()


@pytest.fixture
def dock(jobs: JobRunner, monkeypatch: pytest.MonkeyPatch) -> Iterator[JobsDock]:
    monkeypatch.setattr("nasclustergui.ui.jobs.dock.AUTO_HIDE_MS", 1)
    window = QWidget()
    dock = JobsDock(jobs)
    window.setLayout(col(fixed_space(300), dock))
    dock.hide()
    window.show()
    yield dock
    window.close()


def run_job(qtbot: QtBot, jobs: JobRunner, dock: JobsDock, error: Exception | None = None) -> None:
    def work(_job: Job) -> None:
        if error is not None:
            raise error

    with qtbot.waitSignal(jobs.finished):
        dock.show_for(jobs.submit(dock, Job("Change"), work))
        assert dock.isVisible()
    qtbot.wait(30)


def test_closes_after_success(qtbot: QtBot, jobs: JobRunner, dock: JobsDock) -> None:
    run_job(qtbot, jobs, dock)
    qtbot.waitUntil(dock.isHidden)


def test_stays_after_a_failure_even_if_the_next_job_succeeds(qtbot: QtBot, jobs: JobRunner, dock: JobsDock) -> None:
    run_job(qtbot, jobs, dock, NasError("It failed."))
    run_job(qtbot, jobs, dock)
    assert dock.isVisible()


def test_stays_if_the_user_opened_it(qtbot: QtBot, jobs: JobRunner, dock: JobsDock) -> None:
    dock.toggle()
    run_job(qtbot, jobs, dock)
    assert dock.isVisible()


def test_stays_while_another_job_runs(qtbot: QtBot, jobs: JobRunner, dock: JobsDock) -> None:
    release = threading.Event()
    slow = jobs.submit(dock, Job("Rebalance"), lambda _job: release.wait(30))
    run_job(qtbot, jobs, dock)
    assert dock.isVisible()
    release.set()
    qtbot.waitUntil(lambda: is_finished(slow) and dock.isHidden())
