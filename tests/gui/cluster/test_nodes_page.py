"""The Nodes page: its menus, and the page of one node."""

from dataclasses import replace

import pytest
from PySide6.QtCore import Qt
from PySide6.QtGui import QAction
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.nodes.page import NodesPage
from tests.gui.machines.test_details_tabs import machine_details
from tests.support import cluster_scenes

UPTIME, UPDATES = 8, 9


@pytest.fixture
def page(qtbot: QtBot) -> NodesPage:
    nodes = NodesPage(cluster_scenes.metrics_store())
    qtbot.addWidget(nodes)
    nodes.resize(1140, 660)
    nodes.show()
    nodes.set_state(replace(cluster_scenes.healthy(), machine_details={"node1": machine_details()}))
    return nodes


def test_enter_opens_the_summary_and_back_returns_to_the_row(qtbot: QtBot, page: NodesPage) -> None:
    page.select_node("node2")
    qtbot.keyClick(page.tree, Qt.Key.Key_Return)
    node_page = page.node_page
    assert page.page_layout.detail is node_page
    assert (node_page.title.name.text(), node_page.tabs.current_id) == ("node2", "summary")
    assert node_page.summary.system_card.values_by_name()["Updates"] == "Not checked yet"
    assert node_page.summary.reboot_check_bar.decision is not None
    node_page.back_button.click()
    assert page.tree.isVisible()
    assert page.detail.node == "node2"


def test_actions_open_a_node_that_the_filter_hides(page: NodesPage) -> None:
    page.filter.setText("edge")
    assert page.run_action("nodes.disks:node2")
    assert page.run_action("node.open:node1")
    assert (page.node_page.node, page.node_page.tabs.current_id) == ("node1", "summary")
    assert page.node_page.summary.system_card.values_by_name()["Updates"].startswith("117 updates")
    assert page.run_action("nodes.show:node3")
    assert (page.page_layout.detail, page.selected_node()) == (None, "node3")
    assert not page.run_action("node.open:nowhere")


def test_the_menu_is_short_and_ends_with_the_removal(page: NodesPage) -> None:
    commands: list[str] = []
    page.command_requested.connect(commands.append)
    page.select_node("node2")
    menu = page.action_bar.actions_button.filled_menu()
    assert [action.text() for action in menu.actions()] == [
        *("Open", "Terminal", "Logs", "Simulate failure", ""),
        *("Reboot…", "Shut down…", "Upgrade packages…", "Drain…", ""),
        *("Maintenance", "Membership", ""),
        "Remove from cluster…",
    ]
    actions = {action.text(): action for action in menu.findChildren(QAction)}
    assert actions["Undrain…"].toolTip() == "node2 is not being drained."
    actions["Reboot…"].trigger()
    assert commands == ["node.reboot:node2"]


def test_the_table_has_uptime_and_only_known_updates(page: NodesPage) -> None:
    rows = page.tree.tree_model
    checked, unchecked = (rows.row(rows.find(name)).cells for name in ("node1", "node2"))
    assert (checked[UPDATES].text, unchecked[UPDATES].text) == ("117", "—")
    assert checked[UPTIME].text != "—"
