"""The refresh interval is the same on every page and is shown in the status bar."""

import time
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

import pytest
from PySide6.QtWidgets import QApplication

from nasclustergui.core.errors import StoreError
from nasclustergui.core.job import Job
from nasclustergui.registry import registry_entries
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.poller import HIDDEN_FACTOR
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.widgets.parts import Label
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.workspace import Workspace
from tests.support import cluster_scenes

pytestmark = pytest.mark.extended

INTERVAL = 5
PAGES = [entry.id for entry in registry_entries() if entry.has_page]


class IdleJobs(JobRunner):
    """A job runner that accepts jobs but never runs them."""

    def submit(self, owner: Any, job: Job, work: Any, *_more: Any, **_callbacks: Any) -> Job:
        return job


@pytest.fixture
def space(qapp: QApplication) -> Iterator[Workspace]:
    jobs = IdleJobs()
    frame = MainWindow()
    made = Workspace(frame, Session(cluster_scenes.PROFILE), jobs, 1000 * INTERVAL)
    frame.show()
    set_state_age(made, 1.0)
    yield made
    made.close()
    jobs.close()
    frame.close()


def set_state_age(space: Workspace, age: float) -> None:
    """Set a healthy state that was read `age` seconds ago."""
    at = time.time() - age
    space.controller.state = replace(cluster_scenes.healthy(), read_at={"gluster": at, "etcd": at})
    space._on_tick()


def status_bar_text(space: Workspace) -> str:
    return " ".join(
        each.text() for each in space.main_window.status_bar.findChildren(Label) if each.isVisibleTo(space.main_window)
    )


def test_interval_is_same_on_every_page(space: Workspace) -> None:
    for page in PAGES:
        space.main_window.show_page(page)
        for poller in (space.controller.pollers["gluster"], space.controller.pollers["etcd"]):
            assert poller.interval_ms() == 1000 * INTERVAL, page
        set_state_age(space, 1.0)
        assert "Live" in status_bar_text(space), page
        assert "every 5\u00a0s" in space.main_window.status_bar._detail.text(), page


def test_minimized_window_polls_less_often_and_shows_it(space: Workspace) -> None:
    space.main_window.showMinimized()
    slow = INTERVAL * HIDDEN_FACTOR
    assert space.controller.pollers["gluster"].interval_ms() == 1000 * slow
    set_state_age(space, slow + 1.0)  # Not stale yet.
    assert "Live" in status_bar_text(space)
    assert f"every {slow}\u00a0s" in space.main_window.status_bar._detail.text()
    space.main_window.showNormal()
    assert space.controller.pollers["gluster"].interval_ms() == 1000 * INTERVAL


def test_hidden_window_polls_less_often(space: Workspace) -> None:
    space.main_window.hide()
    assert space.controller.pollers["etcd"].interval_ms() == 1000 * INTERVAL * HIDDEN_FACTOR
    space.main_window.show()
    assert space.controller.pollers["etcd"].interval_ms() == 1000 * INTERVAL


def test_status_bar_shows_effective_interval(space: Workspace) -> None:
    space.controller.pollers["gluster"]._last_duration_ms = 6000.0  # Slow reads lengthen the interval.
    space._on_tick()
    assert "every 12\u00a0s" in space.main_window.status_bar._detail.text()


def test_overdue_state_is_stale(space: Workspace) -> None:
    set_state_age(space, INTERVAL + 16.0)
    assert "Stale since" in status_bar_text(space)


def test_service_that_was_never_read_is_not_live(space: Workspace) -> None:
    state = space.controller.state
    states = {name: value for name, value in state.states_by_subsystem.items() if name != "etcd"}
    space.controller.state = replace(
        state, states_by_subsystem=states, read_errors={"etcd": StoreError("No endpoint answers.")}
    )
    space._on_tick()
    assert "Partly stale" in status_bar_text(space)
