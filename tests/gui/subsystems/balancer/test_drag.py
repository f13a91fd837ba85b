"""Adding nodes to load balancers by drag and drop, keyboard and menu."""

import subprocess
from dataclasses import replace

import pytest
from PySide6.QtCore import QPoint, Qt
from PySide6.QtGui import QDrag
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import ServiceDown
from nasclustergui.subsystems.balancer.model import Balancer
from nasclustergui.subsystems.balancer.page.page import BalancerPage
from nasclustergui.subsystems.balancer.page.table import NODE_MIME_TYPE
from nasclustergui.ui.pages.menus import build_row_menu
from nasclustergui.ui.widgets.drag_and_drop import drag_data
from tests.gui.drags import MOVE, drag_over, drop, move_pressed, xdotool_drag_arguments
from tests.support import balancer_scenes as scenes


@pytest.fixture
def page(qtbot: QtBot) -> BalancerPage:
    made = BalancerPage(scenes.PROFILE)
    qtbot.addWidget(made)
    made.resize(1200, 800)
    made.set_state(scenes.busy())
    made.show()
    QApplication.processEvents()
    return made


def centre(page: BalancerPage, key: str) -> QPoint:
    tree = page.body.tree
    return tree.visualRect(tree.tree_model.find(key)).center()


@pytest.mark.parametrize("key", ["smb", "smb/node2"])
def test_dropped_node_becomes_server_with_sibling_settings(page: BalancerPage, qtbot: QtBot, key: str) -> None:
    with qtbot.waitSignal(page.plan_proposed) as proposed:
        assert drop(page.body.tree.viewport(), drag_data(NODE_MIME_TYPE, "node7"), centre(page, key))
    (plan,) = proposed.args or ()
    assert plan.title == "Add node7 to smb"
    assert b"    server node7 10.20.0.17:445 check weight 100\n" in plan.steps[0].command.stdin


@pytest.mark.parametrize(
    ("balancer", "node", "why"),
    [
        ("smb", "node1", "node1 is already a server of smb."),
        ("web-ui", "node99", "node99 is not a node of this cluster."),
        ("empty", "node1", "The port cannot be derived from the servers of empty: use “Edit…”."),
    ],
)
def test_rejected_drop_shows_reason_while_dragging(page: BalancerPage, balancer: str, node: str, why: str) -> None:
    state = scenes.busy()
    hosts = tuple(replace(host, raw_config=scenes.FILE + b"\nlisten empty\n    bind :81\n") for host in state.hosts)
    page.set_state(replace(state, hosts=hosts, balancers=(*state.balancers, Balancer("empty"))))
    tree = page.body.tree
    tree.scrollTo(tree.tree_model.find(balancer))
    data = drag_data(NODE_MIME_TYPE, node)
    before = tree.grab().toImage()
    assert not drag_over(tree.viewport(), data, centre(page, balancer))
    assert tree.feedback == ("critical", why)
    assert tree.grab().toImage() != before
    assert not drop(tree.viewport(), data, centre(page, balancer))
    assert tree.grab().toImage() == before


def test_add_button_offers_only_missing_nodes(page: BalancerPage, qtbot: QtBot) -> None:
    page.body.tree.select_key("smb")
    menu = page.body.add_button.menu()
    menu.aboutToShow.emit()
    assert [action.text() for action in menu.actions() if action.isEnabled()] == ["node3", "node4", "node5", "node7"]
    with qtbot.waitSignal(page.plan_proposed) as proposed:
        menu.actions()[3].trigger()
    assert (proposed.args or [None])[0].title == "Add node4 to smb"
    of_row = build_row_menu(page.body.tree, page.body.action_set.menu_groups())
    assert menu in [action.menu() for action in of_row.actions()]


def test_pressing_and_moving_node_starts_drag(page: BalancerPage, monkeypatch: pytest.MonkeyPatch) -> None:
    carried: list[str] = []

    def run(drag: QDrag, *_actions: object) -> Qt.DropAction:
        carried.append(bytes(drag.mimeData().data(NODE_MIME_TYPE).data()).decode())
        return MOVE

    monkeypatch.setattr(QDrag, "exec", run)
    nodes = page.body.nodes
    start = nodes.visualItemRect(nodes.item(3)).center()
    move_pressed(nodes.viewport(), start, start + QPoint(10, -60))
    assert carried == ["node4"]
    assert not nodes.selectedItems()
    page.set_state(scenes.busy(), ServiceDown("Nobody answers."))
    assert not nodes.isEnabled()


@pytest.mark.x11
def test_real_mouse_drags_node(qtbot: QtBot, page: BalancerPage) -> None:
    """Another process moves the pointer, so the drag goes through the X server."""
    page.move(20, 20)
    qtbot.waitExposed(page)
    qtbot.wait(500)  # no window manager reports when the window has settled
    nodes = page.body.nodes
    tree = page.body.tree
    start = nodes.viewport().mapToGlobal(nodes.visualItemRect(nodes.item(6)).center())
    end = tree.viewport().mapToGlobal(centre(page, "smb"))
    with qtbot.waitSignal(page.plan_proposed, timeout=30_000) as proposed:
        mouse = subprocess.Popen(["xdotool", *xdotool_drag_arguments(start, end)])
    assert mouse.wait(30) == 0
    assert (proposed.args or [None])[0].title == "Add node7 to smb"
