"""The topology view works with mouse, keyboard and screen reader, and in clusters of any size."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import QEvent, QPoint, Qt
from PySide6.QtGui import QAccessible, QContextMenuEvent
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.topology import build_topology
from nasclustergui.core.topology import Layer, Topology, TopologyMember, TopologyNode, TopologyRow
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.topology.metrics import HeaderStyle
from nasclustergui.ui.topology.painter import GridPainter
from nasclustergui.ui.topology.view import TopologyView
from tests.support import large_clusters

Key = Qt.Key
NODES = (
    TopologyNode("n1", "node1", "10.0.0.1", failure_domain="Rack A", status_text="Online"),
    TopologyNode("n2", "node2", "10.0.0.2", failure_domain="Rack B", state="critical", status_text="Brick offline"),
    TopologyNode("n3", "node3", "10.0.0.3", failure_domain="Rack A", status_text="Online"),
    TopologyNode("far", "far", state="unknown", status_text="Not monitored", in_profile=False),
)
DATA = TopologyRow(
    key="data",
    layer=Layer.STORAGE,
    name="data",
    members=(
        TopologyMember("n1", detail="/bricks/a"),
        TopologyMember("n2", detail="/bricks/b"),
        TopologyMember("n2", "critical", "offline", "/bricks/c"),
    ),
    type_label="replica 3",
    state="warn",
    status_text="2 of 3 online",
    open_action_id="gluster.open:data",
)
ETCD = TopologyRow(
    "etcd",
    Layer.COORDINATION,
    "etcd",
    (TopologyMember("n3", label="leader"), TopologyMember("far")),
    open_action_id="etcd",
)
TOPOLOGY = Topology(NODES, rows=(ETCD, DATA))


@pytest.fixture
def view(qtbot: QtBot) -> Iterator[TopologyView]:
    view = TopologyView()
    qtbot.addWidget(view)
    view.resize(800, 420)
    view.show()
    view.show_topology(TOPOLOGY)
    yield view
    theme.apply_theme("light")


def large(*offline_bricks: tuple[int, int]) -> Topology:
    return build_topology(large_clusters.cluster(200, 10, 500, offline_bricks))


def center(view: TopologyView, row: str, column: str = "") -> QPoint:
    index = view.find_cell(row, column)
    assert index.isValid()
    return view.visualRect(index).center()


def click(qtbot: QtBot, view: TopologyView, row: str, column: str = "") -> None:
    qtbot.mouseClick(view.viewport(), Qt.MouseButton.LeftButton, pos=center(view, row, column))


def signals(view: TopologyView) -> list[object]:
    emitted: list[object] = []
    for signal in (view.node_opened, view.row_opened, view.nodes_picked):
        signal.connect(emitted.append)
    return emitted


def spoken_cells(view: TopologyView) -> list[str]:
    table = QAccessible.queryAccessibleInterface(view)
    assert table.role() is QAccessible.Role.Table
    children = (table.child(index) for index in range(table.childCount()))
    return [child.text(QAccessible.Text.Name) for child in children if child.role() is QAccessible.Role.Cell]


def test_click_opens_a_node_or_the_object_of_a_row(view: TopologyView, qtbot: QtBot) -> None:
    emitted = signals(view)
    for cell in (("nodes", "n2"), ("data", ""), ("etcd", "n3"), ("nodes", "far"), ("nodes", "")):
        click(qtbot, view, *cell)
    assert emitted == ["n2", "gluster.open:data", "etcd"]


def test_click_picks_nodes_and_racks_in_picking_mode(view: TopologyView, qtbot: QtBot) -> None:
    emitted = signals(view)
    view.set_picking(True)
    for cell in (("nodes", "n2"), ("data", "n1"), ("racks", "n3"), ("nodes", "far"), ("data", "")):
        click(qtbot, view, *cell)
    assert emitted == [("n2",), ("n1",), ("n1", "n3"), "gluster.open:data"]


def test_keyboard_moves_between_members_and_opens_them(view: TopologyView, qtbot: QtBot) -> None:
    emitted = signals(view)
    view.setCurrentIndex(view.find_cell("data"))
    for key, expected in ((Key.Key_Right, "n1"), (Key.Key_Right, "n2"), (Key.Key_Right, "n2"), (Key.Key_Left, "n1")):
        qtbot.keyClick(view, key)
        assert view.currentIndex() == view.find_cell("data", expected)
    for key in (Key.Key_Return, Key.Key_Up, Key.Key_Up, Key.Key_Space, Key.Key_Up, Key.Key_Minus):
        qtbot.keyClick(view, key)
    assert emitted == ["gluster.open:data", "n1"]
    assert view.grid.columns[0].is_summary
    assert view.currentIndex() == view.find_cell("racks", "rack/Rack A")
    qtbot.keyClick(view, Key.Key_Plus)
    assert view.currentIndex() == view.find_cell("racks", "n1")


@pytest.mark.parametrize("reason", [QContextMenuEvent.Reason.Mouse, QContextMenuEvent.Reason.Keyboard])
def test_context_menu_is_that_of_the_column(view: TopologyView, reason: QContextMenuEvent.Reason) -> None:
    nodes: list[str] = []
    view.menu_requested.connect(lambda node, _position: nodes.append(node))
    view.setCurrentIndex(view.find_cell("data", "n2"))
    position = center(view, "data", "n1")
    view.contextMenuEvent(QContextMenuEvent(reason, position, position))
    assert nodes == ["n2" if reason is QContextMenuEvent.Reason.Keyboard else "n1"]


def test_screen_reader_reaches_racks_nodes_rows_and_members(view: TopologyView) -> None:
    assert view.accessibleName() == "Topology: 3 nodes in 2 racks"
    assert view.accessibleDescription() == "node2: Brick offline, data: 2 of 3 online"
    assert set(spoken_cells(view)) >= {
        "Rack A, 2 nodes, expanded",
        "node2, 10.0.0.2, Rack B, Brick offline",
        "far, Not monitored",
        "Storage, expanded",
        "data, replica 3, 2 of 3 online",
        "data on node2: offline, /bricks/c; online, /bricks/b",
        "data on node3: no member",
        "etcd on node3: leader",
    }


def test_screen_reader_hears_that_a_row_is_healthy(view: TopologyView) -> None:
    view.show_topology(Topology(NODES[:1], rows=(replace(ETCD, members=(TopologyMember("n1"),)),)))
    assert spoken_cells(view)[-2:] == ["etcd, Healthy", "etcd on node1: online"]


def test_keyboard_reaches_the_last_volume_and_node_of_a_large_cluster(view: TopologyView, qtbot: QtBot) -> None:
    view.show_topology(large())
    emitted = signals(view)
    view.setCurrentIndex(view.find_cell("layer/storage"))
    qtbot.keyClick(view, Key.Key_Return)
    qtbot.keyClicks(view, "vol499")
    assert view.indexAt(view.visualRect(view.currentIndex()).center()) == view.find_cell("gluster/vol499/1")
    qtbot.keyClick(view, Key.Key_Return)
    view.setCurrentIndex(view.find_cell("nodes"))
    for key in (Key.Key_End, Key.Key_Return, Key.Key_End, Key.Key_Return):
        qtbot.keyClick(view, key)
    assert emitted == ["gluster.open:vol499", "nas200"]
    assert view.viewport().rect().contains(view.visualRect(view.currentIndex()))


def test_poll_keeps_choices_current_cell_and_scroll_position(view: TopologyView, qtbot: QtBot) -> None:
    view.show_topology(large())
    click(qtbot, view, "layer/storage/summary")
    click(qtbot, view, "nodes", "rack/Rack 2")
    view.setCurrentIndex(view.find_cell("gluster/vol301/1", "nas25"))
    view.scrollTo(view.currentIndex())
    y = center(view, "gluster/vol301/1").y()
    view.show_topology(large((4, 0)))  # adds a row above, and columns
    assert view.find_cell("gluster/vol4/1").isValid()
    assert view.currentIndex() == view.find_cell("gluster/vol301/1", "nas25")
    assert center(view, "gluster/vol301/1").y() == y


def test_nodes_and_labels_stay_in_place_and_only_visible_rows_are_painted(
    view: TopologyView, monkeypatch: pytest.MonkeyPatch
) -> None:
    view.show_topology(large())
    for key in ("layer/storage", *(rack.key for rack in view.grid.racks)):
        view.set_expanded(key, True)
    view.scrollTo(view.find_cell("gluster/vol301/1", "nas150"))
    assert view.indexAt(center(view, "nodes", "nas150")) == view.find_cell("nodes", "nas150")
    assert view.indexAt(center(view, "gluster/vol301/1")) == view.find_cell("gluster/vol301/1")
    painted: list[object] = []
    monkeypatch.setattr(GridPainter, "draw_label", lambda _self, _rect, row: painted.append(row))
    monkeypatch.setattr(GridPainter, "draw_node", lambda _self, _index, column: painted.append(column))
    view.viewport().repaint()
    view.grab()
    assert 20 < len(set(map(id, painted))) < 40


def test_hover_highlights_a_row_or_a_column(view: TopologyView, qtbot: QtBot) -> None:
    in_row = center(view, "etcd", "n1") + QPoint(30, 10)
    in_column = center(view, "data", "n3") + QPoint(30, 10)

    def colors() -> list[int]:
        image = view.viewport().grab().toImage()
        return [image.pixel(point * image.devicePixelRatio()) for point in (in_row, in_column)]

    plain = colors()
    for cell, expected in ((("etcd", ""), [True, False]), (("nodes", "n3"), [False, True])):
        qtbot.mouseMove(view.viewport(), center(view, *cell))
        assert [color != before for color, before in zip(colors(), plain, strict=True)] == expected
    QApplication.sendEvent(view.viewport(), QEvent(QEvent.Type.Leave))
    assert colors() == plain


def test_empty_topology_and_long_names_are_painted(view: TopologyView, qtbot: QtBot) -> None:
    long_name = "storage-" * 20
    for topology in (Topology(), Topology((TopologyNode("n1", long_name),), rows=(replace(DATA, name=long_name),))):
        view.show_topology(topology)
        for key in (Key.Key_Right, Key.Key_Down, Key.Key_Return, Key.Key_Minus):
            qtbot.keyClick(view, key)
        assert not view.grab().isNull()
        assert not view.horizontalScrollBar().maximum()


def test_row_that_takes_the_place_of_a_heading_has_the_full_height(view: TopologyView) -> None:
    view.resize(800, 200)
    for count in (1, 4, 2, 6):
        keys = [f"volume{n}" for n in range(count)]
        view.show_topology(Topology(NODES, rows=(*(replace(DATA, key=key) for key in keys), ETCD)))
        assert {view.visualRect(view.find_cell(key)).height() for key in (*keys, "etcd")} == {38}


def test_text_size_enlarges_the_rows(view: TopologyView) -> None:
    view.show_topology(large((1, 0), (2, 0), (3, 0), (5, 0), (6, 0), (7, 0)))
    height = view.visualRect(view.find_cell("gluster/vol1/1")).height()
    theme.apply_theme("light", 2.0)
    assert view.visualRect(view.find_cell("gluster/vol1/1")).height() == 2 * height


@pytest.mark.parametrize("theme_name", ["light", "contrast-dark"])
@pytest.mark.parametrize(
    ("size", "header_style"),
    [
        ((3, 0, 2), HeaderStyle.CARD),
        ((12, 3, 6), HeaderStyle.NAME),
        ((50, 5, 40), HeaderStyle.NAME),
        ((200, 10, 500), HeaderStyle.ROTATED),
    ],
)
def test_fault_is_visible_without_scrolling(
    view: TopologyView, output: Path, theme_name: str, size: tuple[int, int, int], header_style: HeaderStyle
) -> None:
    theme.apply_theme(theme_name)
    view.show_topology(build_topology(large_clusters.cluster(*size, offline_bricks=[(2, 0)])))
    assert view._metrics.header_style is header_style
    assert not view.horizontalScrollBar().maximum()
    assert view.viewport().rect().contains(center(view, "gluster/vol2/1", "nas2"))
    assert view.grab().save(str(output / f"topology-{size[0]}-{theme_name}.png"))


def test_new_cpu_usage_reaches_the_tooltip_without_a_new_arrangement(view: TopologyView) -> None:
    grid = view.grid
    view.show_topology(replace(TOPOLOGY, nodes=(replace(NODES[0], cpu_percent=42.0), *NODES[1:])))
    assert view.grid is grid
    assert "CPU 42" in view.find_cell("nodes", "n1").data(Qt.ItemDataRole.ToolTipRole)
