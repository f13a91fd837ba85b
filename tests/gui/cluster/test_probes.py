"""The endpoints on the Overview, the Probes page and the timeline."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from PySide6.QtWidgets import QApplication

from nasclustergui.core.availability import EndpointHistory
from nasclustergui.core.clock import wall_time
from nasclustergui.core.probes import PROBES_UNAVAILABLE, ProbesState
from nasclustergui.subsystems.share.model.failover import AgentPhase
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.workspace import Workspace
from tests.gui.test_problem_buttons import IdleJobs, StaticSession, show_state
from tests.recorded import pools
from tests.recorded.states import having
from tests.recorded.troubles import DOWN, TWO_SETS
from tests.support import cluster_scenes, failover_states
from tests.support.file_servers import failover_office, with_working_probes
from tests.support.object_faults import with_probes
from tests.support.probe_states import office, probed_cluster, result, share, smb_probe

pytestmark = pytest.mark.extended


@pytest.fixture
def space(qapp: QApplication) -> Iterator[Workspace]:
    jobs = IdleJobs()
    frame = MainWindow()
    made = Workspace(frame, StaticSession(cluster_scenes.PROFILE), jobs)
    frame.resize(1366, 768)
    frame.show()
    yield made
    made.close()
    jobs.close()
    frame.close()


def save_screenshot(space: Workspace, path: Path) -> None:
    QApplication.processEvents()
    space.main_window.grab().save(str(path))


def test_the_overview_lists_failures_first_and_leads_to_their_probes(space: Workspace, output: Path) -> None:
    show_state(space, office())
    card = space.overview.endpoints
    assert [line.text.replace("\u00a0", " ") for line in card.list.lines] == [
        "team, SMB share, Failed",
        "scans, SMB share, Slow · 2.6 s",
        "data, Volume, 4 ms",
        "dns, Published port, Not checked",
    ]
    save_screenshot(space, output / "probes-overview.png")
    card.list.clicked.emit(card.list.model().index(0))
    assert space.main_window.current_page() is space.probes_page
    selected = space.probes_page.tree.current_row()
    assert [row.cells[1].text for row in selected.children] == ["OK", "Failed", "OK"]
    save_screenshot(space, output / "probes.png")


def test_lost_redundancy_does_not_colour_client_access(space: Workspace, output: Path) -> None:
    degraded = pools.state(pools.with_bricks(TWO_SETS, DOWN))
    show_state(space, with_probes(having(cluster_scenes.healthy(), gluster=degraded)))
    assert space.controller.verdict.display_state == "critical"
    assert {line.state for line in space.overview.endpoints.list.lines} == {DisplayState.OK}
    save_screenshot(space, output / "probes-degraded.png")


def test_card_and_page_show_a_hung_volume_although_its_probes_pass(space: Workspace, output: Path) -> None:
    samba = replace(failover_states.with_holder(phase=AgentPhase.HUNG), shares=(failover_states.PROJECTS,))
    show_state(space, with_working_probes(having(failover_office(), share=samba)))
    card = space.overview.endpoints
    assert [(line.state, line.result) for line in card.list.lines] == [(DisplayState.CRITICAL, "Access fails")]
    save_screenshot(space, output / "probes-hung-overview.png")
    card.list.clicked.emit(card.list.model().index(0))
    assert space.probes_page.tree.current_row().cells[1].text == "Access fails"
    save_screenshot(space, output / "probes-hung.png")


def test_an_unchanged_result_becomes_stale(space: Workspace, monkeypatch: pytest.MonkeyPatch) -> None:
    probes = probed_cluster(share("team", result(smb_probe(1), at=wall_time()))).probes
    card = space.overview.endpoints
    card.show_endpoints(probes.endpoints)
    assert [line.state for line in card.list.lines] == [DisplayState.OK]
    monkeypatch.setattr("nasclustergui.cluster.probes.rows.wall_time", lambda: wall_time() + 600)
    card.show_endpoints(probes.endpoints)
    assert [line.state for line in card.list.lines] == [DisplayState.STALE]


def test_an_old_result_is_not_green(space: Workspace) -> None:
    show_state(space, probed_cluster(share("team", result(smb_probe(1), at=wall_time() - 600))))
    assert [line.state for line in space.overview.endpoints.list.lines] == [DisplayState.STALE]


@pytest.mark.parametrize(
    ("probes", "view"),
    [(ProbesState(), "loading"), (ProbesState(is_complete=True), "empty"), (PROBES_UNAVAILABLE, "empty")],
)
def test_without_endpoints(space: Workspace, probes: ProbesState, view: str) -> None:
    show_state(space, replace(cluster_scenes.healthy(), probes=probes))
    assert not space.overview.endpoints.isVisible()
    space.main_window.show_page("probes")
    assert space.probes_page.stack.current_view_name() == view


def test_the_timeline_gives_the_availability_and_each_outage(space: Workspace, output: Path) -> None:
    now = wall_time()
    history = EndpointHistory("SMB share", "team", ((now - 80_000, now),), ((now - 5000, now - 4999),))
    space.timeline.availability.show_histories({"share/smb/team": history}, error="")
    space.main_window.show_page("timeline")
    space.timeline.page_layout.tabs.bar.setCurrentIndex(1)
    tree = space.timeline.availability.tree
    assert tree.select_key("share/smb/team")
    assert [cell.text.replace("\u00a0", " ") for cell in tree.current_row().cells[1:6]] == [
        *["99.99 %"] * 3,
        "1",
        "1 s",
    ]
    assert len(tree.current_row().children) == 1
    save_screenshot(space, output / "probes-availability.png")


def test_a_failed_probe_shows_on_the_page_of_its_service(space: Workspace) -> None:
    received = []
    space.services["share"] = Mock(set_problems=received.extend)
    show_state(space, office())
    del space.services["share"]
    assert [problem.title for problem in received] == ["SMB at 10.20.0.202 on node2 cannot be reached"]
