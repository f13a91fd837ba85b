"""The links from a share to its volume, bricks and disks and back, and the way from a volume to a new share."""

from collections.abc import Iterator
from dataclasses import replace
from unittest.mock import Mock

import pytest
from PySide6.QtCore import QSize, Qt
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QLabel, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.add_service.share_flow import ShareVolumeFlow
from nasclustergui.cluster.objects import build_object_graph
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.job import JobState
from nasclustergui.core.plan import Plan
from nasclustergui.machines.details.model import BlockDevice, MachineDetails, MachineFacts, MountedFileSystem
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickFault
from nasclustergui.subsystems.gluster.model import DiskFault
from nasclustergui.subsystems.gluster.objects import brick_object_path
from nasclustergui.ui.pages.detail_page import DetailPage
from nasclustergui.ui.pages.related_objects import RelatedObjects
from nasclustergui.window.workspace import Workspace
from tests.gui.walk import visible_widgets
from tests.gui.whole_window import ImmediateJobs, open_window, settle
from tests.recorded.states import having
from tests.support import cluster_scenes, nfs, shares, storage_scenes

pytestmark = pytest.mark.extended

BRICK = "node3:/bricks/sdd/data"
DEAD_DISK = MachineFacts(
    devices=(BlockDevice("/dev/sdd", mounts=("/bricks/sdd",)),),
    filesystems=(MountedFileSystem("/dev/sdd", "xfs", "/bricks/sdd", 100, 10, 90, None, None, has_io_errors=True),),
)


def show_state(workspace: Workspace, state: ClusterState) -> None:
    workspace.controller.state = state
    workspace.refresh()
    settle(workspace.jobs)


@pytest.fixture
def workspace(qapp: object, monkeypatch: pytest.MonkeyPatch) -> Iterator[Workspace]:
    opener = open_window(monkeypatch, QSize(1366, 768))
    workspace = opener.workspace
    assert workspace is not None
    monkeypatch.setattr(workspace.machine_monitor, "read_tab", Mock())
    show_state(
        workspace, replace(workspace.controller.state, machine_details={"node3": MachineDetails(facts=DEAD_DISK)})
    )
    yield workspace
    opener.main_window.close()


def detail_page(workspace: Workspace) -> DetailPage:
    settle(workspace.jobs)
    (page,) = visible_widgets(workspace.main_window, DetailPage)
    return page


def follow_link(workspace: Workspace, name: str) -> DetailPage:
    """Press Enter on the link with this name, and return the page that opens."""
    (related,) = visible_widgets(detail_page(workspace), RelatedObjects)
    trees = (related.dependencies.tree, related.dependents.tree)
    ((tree, key),) = [
        (tree, row.key) for tree in trees for row in tree.tree_model.visible_rows() if row.cells[0].text == name
    ]
    tree.select_key(key)
    QTest.keyClick(tree, Qt.Key.Key_Return)
    return detail_page(workspace)


def test_links_lead_from_a_volume_to_its_node_and_back(workspace: Workspace) -> None:
    workspace.run_action("gluster.open:data")
    names = (BRICK, "sdd", "node3", "sdd", BRICK, "data")
    titles = [follow_link(workspace, name).title.name.text() for name in names]
    assert titles == list(names)


def test_shares_tab_leads_to_the_shares_of_its_volume(workspace: Workspace) -> None:
    share = replace(shares.share("sales"), volume="data")
    office = replace(shares.OFFICE, shares=(share, shares.share("team")))
    show_state(workspace, having(replace(workspace.controller.state, profile=shares.PROFILE), share=office))
    workspace.run_action("gluster.shares:data")
    settle(workspace.jobs)
    section = workspace.services["gluster"].volume_page.current_section()
    (row,) = section.tree.tree_model.visible_rows()
    assert [cell.text for cell in (row.cells[0], *row.cells[2:])] == ["sales", "SMB share", "/sales"]
    commands: list[str] = []
    section.command_requested.connect(commands.append)
    section.tree.select_key(row.key)
    QTest.keyClick(section.tree, Qt.Key.Key_Return)
    assert commands == ["details:share.smb#sales"]


def test_dead_disk_is_neither_healthy_nor_writable(workspace: Workspace) -> None:
    workspace.run_action("nodes.disks:node3")
    settle(workspace.jobs)
    (disk,) = workspace.nodes_page.node_page.machine_tabs["disks"].tree.tree_model.visible_rows()
    assert [row.cells[1].text for row in (disk, *disk.children)] == ["I/O errors", "I/O errors"]
    (linked,) = build_object_graph(workspace.controller.state).dependencies(brick_object_path(BRICK))
    assert (linked.name, linked.display_state) == ("sdd", "critical")


def test_brick_links_to_its_file_system_until_the_disks_are_read() -> None:
    (linked,) = build_object_graph(cluster_scenes.cluster()).dependencies(brick_object_path(BRICK))
    assert (linked.category, linked.name) == ("File system", "/bricks/sdd")


def test_brick_without_its_disk_does_not_link_to_the_system_disk() -> None:
    volume = storage_scenes.data()
    fault = DiskFault(BrickFault.NOT_MOUNTED, "The disk is not mounted.")
    brick = replace(volume.bricks[0], path="/bricks/gone/data", online=False, disk_fault=fault)
    pool = storage_scenes.pool(replace(volume, bricks=(brick, *volume.bricks[1:])))
    (linked,) = build_object_graph(cluster_scenes.cluster(pool)).dependencies(brick_object_path(brick.name))
    assert (linked.category, linked.name) == ("Node", brick.node)


def test_enter_on_an_alert_opens_its_page_with_the_remedy_first(workspace: Workspace) -> None:
    problem = next(each for each in workspace.controller.problems if each.key.startswith("gluster/data/set"))
    assert problem.action is not None
    workspace.run_action(f"alerts.show:{problem.key}")
    QTest.keyClick(workspace.alerts.tree, Qt.Key.Key_Return)
    remedy = detail_page(workspace).buttons.present_buttons()[0]
    assert (remedy.text(), remedy.kind) == (problem.action.label, "primary")
    commands: list[str] = []
    workspace.alerts.command_requested.disconnect()
    workspace.alerts.command_requested.connect(commands.append)
    remedy.click()
    assert commands == [problem.action.command]


def test_volume_is_not_called_unshared_while_the_shares_are_unknown(workspace: Workspace) -> None:
    workspace.run_action("gluster.shares:data")
    section = workspace.services["gluster"].volume_page.current_section()
    settle(workspace.jobs)
    assert "Volume data is not shared" in visible_texts(section)
    show_state(workspace, replace(workspace.controller.state, read_errors={"share": ServiceDown("CTDB is down.")}))
    assert "The shares are unknown" in visible_texts(section)


def visible_texts(widget: QWidget) -> list[str]:
    return [label.text() for label in visible_widgets(widget, QLabel)]


@pytest.mark.parametrize("button_index", [0, 1])
def test_sharing_starts_with_the_setup_if_there_is_no_samba(workspace: Workspace, button_index: int) -> None:
    workspace.run_action("gluster.shares:data")
    settle(workspace.jobs)
    workspace.services["gluster"].volume_page.current_section().first_share_buttons[button_index].click()
    assert type(workspace.share_flow.dialog).__name__ == "SmbSetupDialog"
    workspace.share_flow.close()


def test_export_sets_up_nfs_and_then_opens_the_form_for_its_volume(qtbot: QtBot) -> None:
    window = QWidget()
    qtbot.addWidget(window)
    jobs = ImmediateJobs()
    session = Mock(profile=shares.PROFILE)
    manager = session.require_manager.return_value
    manager.read.return_value = shares.OFFICE
    flow = ShareVolumeFlow(session, jobs, window)
    assert flow.run_action("share.export-on:media")
    settle(jobs)
    assert type(flow.dialog).__name__ == "NfsSetupDialog"
    setup = Plan("Set up NFS", "office", steps=())
    flow.dialog.plan_ready.emit(setup)
    flow.close()
    manager.read.return_value = nfs.SERVING
    flow.on_plan_ended(Mock(state=JobState.DONE), setup, error=None)
    settle(jobs)
    assert flow.dialog.volume.currentText() == "media"
    flow.close()
