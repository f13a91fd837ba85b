"""The failure simulation and the fault tolerance line on the Overview."""

from collections.abc import Iterator
from dataclasses import replace

import pytest
from PySide6.QtCore import QPoint, Qt
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.overview.page import OverviewPage
from nasclustergui.cluster.verdict import compute_verdict, find_problems
from nasclustergui.ui.jobs.runner import JobRunner
from tests.support import cluster_scenes


@pytest.fixture
def page(qtbot: QtBot) -> Iterator[OverviewPage]:
    jobs = JobRunner()
    state = cluster_scenes.healthy()
    state = replace(state, read_errors={})
    found = OverviewPage(jobs)
    qtbot.addWidget(found)
    found.resize(1200, 800)
    found.show()
    found.set_state(state, compute_verdict(state, find_problems(state)))
    yield found
    jobs.close()


def node_labels(page: OverviewPage) -> dict[str, str]:
    return {node.name: node.status_text for node in page.topology_view.topology.nodes}


def click(qtbot: QtBot, page: OverviewPage, at: QPoint) -> None:
    qtbot.mouseClick(page.topology_view.viewport(), Qt.MouseButton.LeftButton, pos=at)


def card_center(page: OverviewPage, node: str, row: str = "nodes") -> QPoint:
    return page.topology_view.visualRect(page.topology_view.find_cell(row, node)).center()


def test_click_fails_a_node_and_escape_ends_the_simulation(page: OverviewPage, qtbot: QtBot) -> None:
    before = node_labels(page)
    qtbot.mouseClick(page.simulate_button, Qt.MouseButton.LeftButton)
    assert node_labels(page) == before
    click(qtbot, page, card_center(page, "node1"))
    assert node_labels(page)["node1"] == "Failed node"
    assert "Must stay up" in node_labels(page).values()
    assert any(row.status_text == "2 of 3 online" for row in page.topology_view.topology.rows)
    assert page.simulation_card._effects.lines[0].title.text()
    click(qtbot, page, card_center(page, "node2"))
    assert "Affected" in node_labels(page).values()
    assert page.simulation_card._title.text() == "Without node1, node2"
    qtbot.keyClick(page, Qt.Key.Key_Escape)
    assert node_labels(page) == before
    assert page.simulation_card.isHidden()
    assert page.events.isVisible()


def test_click_on_the_rack_title_fails_the_whole_rack(page: OverviewPage, qtbot: QtBot) -> None:
    page.simulate_button.setChecked(True)
    corner = card_center(page, "node4", row="racks")
    click(qtbot, page, corner)
    assert {name for name, label in node_labels(page).items() if label == "Failed node"} == {"node1", "node4"}
    click(qtbot, page, corner)
    assert page.simulation_card.simulation is None


def test_node_menu_offers_its_disks_and_its_rack(page: OverviewPage) -> None:
    entries = {action.text(): action for action in page.node_menu("node1").actions()}
    assert "Simulate failure of Rack A" in entries
    disk = next(text for text in entries if "/dev/" in text)
    entries[disk].trigger()
    assert node_labels(page)["node1"] == "Disk failed"
    assert page.run_action("overview.simulate_failure:node2")
    assert page.simulation_card.nodes == {"node2"}
    assert not page.simulation_card.disks


def test_fault_tolerance_is_computed_in_the_background(page: OverviewPage, qtbot: QtBot) -> None:
    qtbot.waitUntil(lambda: page.tolerance_line.isVisible())
    assert "1 node" in page.tolerance_line.text.text() or "the loss of" in page.tolerance_line.text.text()
    page.simulate_button.setChecked(True)
    example = page.simulation_card._example_links[0]
    qtbot.mouseClick(example, Qt.MouseButton.LeftButton)
    assert " + ".join(sorted(page.simulation_card.nodes)) == example.text()
    QApplication.processEvents()
    assert page.simulation_card.simulation is not None
    nothing = cluster_scenes.empty()
    page.set_state(nothing, compute_verdict(nothing, ()))  # during the cooldown
    qtbot.waitUntil(lambda: page.tolerance_line.isHidden())
