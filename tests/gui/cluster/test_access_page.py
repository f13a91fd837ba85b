"""The Access page."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.file_server.access.page import AccessPage
from nasclustergui.core.errors import ServiceDown
from nasclustergui.ui.jobs.runner import JobRunner
from tests.support import cluster_scenes
from tests.support.shares import OFFICE, PROFILE


@pytest.fixture
def jobs():
    runner = JobRunner()
    yield runner
    runner.close()


def test_rows_follow_the_state_and_say_when_they_are_stale(qtbot, jobs):
    page = AccessPage(Mock(profile=PROFILE), jobs)
    qtbot.addWidget(page)
    page.show()
    page.page_layout.tabs.show_tab("people")
    rows = page.tables["people"].tree.tree_model.visible_rows
    state = cluster_scenes.healthy()
    state = replace(state, profile=PROFILE, states_by_subsystem={**state.states_by_subsystem, "share": OFFICE})
    page.set_cluster_state(state)
    expected = ["bob", "SMB share sales", "Direct", "read-only"]
    qtbot.waitUntil(lambda: expected in ([cell.text for cell in row.cells[:4]] for row in rows()))
    assert ["alice", "SMB share sales", "Group @sales"] in ([cell.text for cell in row.cells[:3]] for row in rows())
    assert not page.gaps_banner.isVisible()
    page.set_cluster_state(replace(state, read_errors={"share": ServiceDown("no answer")}))
    qtbot.waitUntil(page.gaps_banner.isVisible)
    assert all(row.cells[3].stale for row in rows())
