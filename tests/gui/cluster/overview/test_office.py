"""The Overview of a cluster whose Ceph stores only failover volumes."""

import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import Qt
from PySide6.QtWidgets import QLabel
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.overview.office import last_backup_tile
from nasclustergui.cluster.overview.totals import overview_tiles
from nasclustergui.cluster.topology import build_topology
from nasclustergui.cluster.verdict import compute_verdict, find_problems
from nasclustergui.core.errors import NasError
from nasclustergui.core.probes import EndpointStatus
from nasclustergui.core.units import short_time
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.model import RunKind
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.menu_bar import MenuBar
from nasclustergui.window.workspace import Workspace
from tests.gui.test_problem_buttons import IdleJobs, StaticSession, show_state
from tests.lab.app import save_when_settled
from tests.recorded import ceph_states
from tests.recorded.states import having
from tests.support import backup_jobs, probe_states, subvolume_states
from tests.support.storage_states import failover_office

pytestmark = pytest.mark.extended

NO_BACKUP = "Failover volume fast has no backup"


def office(**last_osd_changes: object) -> ClusterState:
    """Return the office with the results of Ceph's probes too."""
    state = failover_office(**last_osd_changes)
    ceph = state.state_of(CEPH)
    groups = tuple(each for each in ceph.placement_groups if each.acting <= {osd.id for osd in ceph.osds})
    state = having(state, ceph=replace(ceph, placement_groups=groups))
    own = (
        EndpointStatus(endpoint, tuple(map(probe_states.result, endpoint.probes)))
        for endpoint in CEPH.endpoints(state.state_of(CEPH), state.profile)
    )
    return replace(state, probes=probe_states.probes_state(*state.probes.endpoints, *own))


def without_backup(*, is_empty: bool) -> ClusterState:
    shares = subvolume_states.with_reports(replace(subvolume_states.holder_report(), is_empty=is_empty))
    return having(office(), share=shares, backup=backup_jobs.with_failover_volume(backup_jobs.NO_JOBS))


@pytest.fixture
def space(qtbot: QtBot) -> Iterator[Workspace]:
    jobs = IdleJobs()
    frame = MainWindow()
    MenuBar(frame)
    made = Workspace(frame, StaticSession(office().profile), jobs)
    frame.resize(1366, 700)
    frame.show()
    yield made
    made.close()
    jobs.close()
    frame.close()


def test_it_speaks_of_shares_disks_and_the_last_backup(space: Workspace, qtbot: QtBot, output: Path) -> None:
    state = office()
    show_state(space, state)
    page = space.overview
    save_when_settled(space.main_window, output / "overview-office.png")
    tiles = {tile.title: f"{tile.value} {tile.unit}" for tile in overview_tiles(state)}
    assert sorted(tiles) == ["Disks", "Last backup", "Nodes", "SMB shares", "Storage"]
    assert tiles["Disks"] == "3 of 3 online"
    assert [line.name for line in page.endpoints.list.lines] == ["projects"]
    (line,) = page.capacity.list.lines
    assert line.usage_text.startswith(tiles["Storage"])
    texts = [label.text() for label in page.findChildren(QLabel) if label.isVisible()]
    texts += (f"{row.name} {row.type_label} {row.members}" for row in build_topology(state).rows)
    assert not re.findall(r"(?i)\b(?:osd|pg|pool|failover-volumes|mgr)s?\b", " ".join(texts))
    qtbot.mouseClick(page.totals.tiles["Disks"], Qt.MouseButton.LeftButton)
    assert space.main_window.current_page() is space.storage_page


def test_dead_disk_stays_in_the_topology_after_ceph_has_given_it_up(space: Workspace, output: Path) -> None:
    state = office(is_up=False, is_in=False)
    show_state(space, state)
    save_when_settled(space.main_window, output / "overview-office-dead-disk.png")
    row = next(row for row in build_topology(state).rows if row.name == "Disks")
    assert [(member.node, member.label) for member in row.members if member.state != "ok"] == [("node3", "Offline")]
    assert row.open_action_id == "page:storage"
    tile = next(tile for tile in overview_tiles(state) if tile.title == "Disks")
    assert (tile.value, tile.tooltip_detail) == ("2", "offline in node3")
    assert tile.display_state in ("warn", "critical")


def test_ceph_with_another_pool_keeps_its_pools_and_osds() -> None:
    state = office()
    ceph = state.state_of(CEPH)
    state = having(state, ceph=replace(ceph, pools=(*ceph.pools, replace(ceph_states.healthy().pools[1], id=9))))
    assert "OSDs" in [tile.title for tile in overview_tiles(state)]
    assert "failover-volumes" in [row.name for row in build_topology(state).rows]
    assert len(list(CEPH.capacities(state.state_of(CEPH)))) == 2


def test_last_backup_is_that_of_the_job_and_never_looks_current_when_it_is_stale() -> None:
    state = office()
    (job,) = state.state_of(BACKUP).jobs
    assert last_backup_tile(state).value == short_time(job.last_success(RunKind.BACKUP))
    assert last_backup_tile(replace(state, read_errors={"backup": NasError("timed out")})).display_state == "stale"
    assert last_backup_tile(having(state, backup=None)).display_state == "unknown"


@pytest.mark.parametrize("is_empty", [True, False])
def test_only_a_volume_with_files_lacks_a_backup(is_empty: bool) -> None:
    state = without_backup(is_empty=is_empty)
    problems = find_problems(state)
    assert (NO_BACKUP in [problem.title for problem in problems]) is not is_empty
    tiles = overview_tiles(state, compute_verdict(state, problems).object_statuses)
    tile = next(tile for tile in tiles if tile.title == "Last backup")
    assert (tile.value, tile.display_state) == ("none yet", "" if is_empty else "warn")


def test_volume_that_was_empty_at_an_old_reading_lacks_a_backup() -> None:
    state = replace(without_backup(is_empty=True), read_errors={"share": NasError("timed out")})
    assert NO_BACKUP in [problem.title for problem in find_problems(state)]


def test_menus_have_nothing_of_glusterfs(space: Workspace) -> None:
    actions = space.main_window.findChild(MenuBar).command_actions.values()
    assert not [action.text() for action in actions if action.isVisible() and "Gluster" in action.text()]


@pytest.mark.parametrize("is_open_first", [True, False])
def test_headline_keeps_its_height_above_the_jobs(space: Workspace, output: Path, is_open_first: bool) -> None:
    show_state(space, office())
    if is_open_first:
        space.toggle_jobs()
    save_when_settled(space.main_window, output / "overview-office-jobs.png")
    show_state(space, replace(office(is_up=False), read_errors={"backup": NasError("It did not answer. " * 12)}))
    if not is_open_first:
        space.toggle_jobs()
    save_when_settled(space.main_window, output / "overview-office-jobs.png")
    labels = [label for label in space.overview.verdict.findChildren(QLabel) if label.isVisible() and label.wordWrap()]
    assert not [label.text() for label in labels if label.height() < label.heightForWidth(label.width())]
