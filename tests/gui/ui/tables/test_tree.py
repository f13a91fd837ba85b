"""The table view: stable selection, scrolling and expansion; keys, filter, columns and painting."""

from unittest.mock import patch

import pytest
from PySide6.QtCore import QPoint, Qt
from PySide6.QtGui import QContextMenuEvent, QGuiApplication, QHelpEvent, QImage
from PySide6.QtWidgets import QApplication, QMenu, QStyleOptionViewItem, QToolTip
from pytestqt.qtbot import QtBot

from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.tree import Tree, state_column_width
from nasclustergui.ui.theme import manager as theme

HEADS = [("Node", -1), ("Address", 112), ("Status", 140), ("CPU", 128), ("Network", 100)]


def node(name: str, cpu: float = 0.3, state: str = "ok", *children: Row, stale: bool = False) -> Row:
    cells = (
        Cell(name, CellKind.NAME, "server", secondary_text="manager", bold=True, stale=stale),
        Cell("10.20.0.11", CellKind.MONO, stale=stale),
        Cell("Online" if state == "ok" else "Disk failed", CellKind.STATE, state=state),
        Cell(f"{cpu:.0%}", CellKind.METER, bar_fraction=cpu, state="warn" if cpu > 0.8 else "accent", stale=stale),
        Cell("412 MB/s", CellKind.NUMBER, stale=stale),
    )
    return Row(name, cells, children)


@pytest.fixture
def tree(qtbot: QtBot) -> Tree:
    out = Tree(HEADS, right_aligned=(4,), hide_below_width={1: 600, 4: 500}, accessible_name="Nodes")
    qtbot.addWidget(out)
    out.resize(900, 300)
    out.show()
    return out


def rows(cpu: float = 0.3, count: int = 60) -> list[Row]:
    return [node(f"node{n}", cpu, "ok", node(f"node{n}/brick", cpu)) for n in range(count)]


def test_poll_preserves_selection_scroll_and_expansion(qtbot: QtBot, tree: Tree) -> None:
    tree.update_rows(rows())
    tree.expand_key("node3")
    tree.select_key("node40")
    tree.verticalScrollBar().setValue(500)
    tree.update_rows([node("new"), *rows(0.9)])
    assert tree.current_key() == "node40"
    assert tree.verticalScrollBar().value() == 500
    assert tree.isExpanded(tree.tree_model.find("node3"))


def test_reordered_rows_are_repainted(qtbot: QtBot, tree: Tree) -> None:
    def on_screen() -> QImage:
        for _turn in range(3):
            QApplication.processEvents()
        return tree.screen().grabWindow(tree.winId()).toImage()

    tree.update_rows(rows())
    for key in ("node1", "node2", "node8"):
        tree.expand_key(key)
    tree.select_key("node3")
    bad = ("node5", "node1", "node40", "node0", "node8")
    for turn, key in enumerate((*bad, "", *bad)):
        tree.verticalScrollBar().setValue(11 * (turn % 3))
        before = on_screen()
        tree.resize(900 - 20 * (turn % 2), 300)
        tree.tree_model.set_sorting_suspended(False)  # Wherever the pointer happens to be
        tree.update_rows([row._replace(severity_rank=0 if row.key == key else None) for row in rows(turn / 20)])
        assert tree.tree_model.key(tree.tree_model.index(0, 0)) == (key or "node0")
        shown = on_screen()
        assert shown != before
        tree.viewport().update()
        assert on_screen() == shown, f"{key} moved, and its old place or its new one was not painted"


def test_open_flag_applies_only_when_row_first_appears(tree: Tree) -> None:
    first = [Row("data", (Cell("data"),), (Row("set1", (Cell("set1"),)),), initially_expanded=True)]
    tree.update_rows(first)
    assert tree.isExpanded(tree.tree_model.find("data"))
    tree.expand_key("data", False)
    tree.update_rows([first[0]._replace(cells=(Cell("data", stale=True),))])
    assert not tree.isExpanded(tree.tree_model.find("data"))


def test_keys_act_on_the_current_row(qtbot: QtBot, tree: Tree) -> None:
    tree.update_rows(rows(count=3))
    tree.select_key("node1")
    with qtbot.waitSignal(tree.row_activated) as opened:
        qtbot.keyClick(tree, Qt.Key.Key_Return)
    with qtbot.waitSignal(tree.delete_requested) as deleted:
        qtbot.keyClick(tree, Qt.Key.Key_Delete)
    with qtbot.waitSignal(tree.properties_requested) as asked:
        qtbot.keyClick(tree, Qt.Key.Key_Return, Qt.KeyboardModifier.AltModifier)
    assert opened.args == deleted.args == asked.args == ["node1"]
    with qtbot.waitSignal(tree.current_row_changed) as moved:
        qtbot.keyClick(tree, Qt.Key.Key_Down)
    assert moved.args == ["node2"]


def test_copying_takes_the_visible_columns(qtbot: QtBot, tree: Tree) -> None:
    tree.update_rows(rows(count=2))
    tree.select_key("node1")
    tree.resize(510, 300)
    qtbot.keyClick(tree, Qt.Key.Key_C, Qt.KeyboardModifier.ControlModifier)
    assert QGuiApplication.clipboard().text() == "node1 manager\tOnline\t30%\t412 MB/s"


def test_narrow_view_hides_columns_and_shows_them_in_tooltip(tree: Tree) -> None:
    tree.update_rows(rows(count=2))
    assert not tree.isColumnHidden(1)
    tree.resize(380, 300)
    assert tree.isColumnHidden(1)
    assert tree.isColumnHidden(4)
    index = tree.tree_model.find("node1")
    option = QStyleOptionViewItem()
    option.rect = tree.visualRect(index)
    event = QHelpEvent(QHelpEvent.Type.ToolTip, QPoint(5, 5), tree.mapToGlobal(QPoint(5, 5)))
    tree.itemDelegate().helpEvent(event, tree, option, index)
    assert QToolTip.text() == "Address: 10.20.0.11\nNetwork: 412 MB/s"
    QToolTip.hideText()


def test_name_column_keeps_its_width_before_others(tree: Tree) -> None:
    tree.resize(610, 300)
    assert tree.isColumnHidden(1)
    assert tree.columnWidth(0) >= 140


def test_header_clicks_cycle_through_sort_orders(qtbot: QtBot, tree: Tree) -> None:
    tree.update_rows([node("a", 0.2), node("b", 0.9), node("c", 0.5, "critical")])

    def order() -> list[str]:
        return [tree.tree_model.key(tree.tree_model.index(n, 0)) for n in range(3)]

    assert order() == ["c", "a", "b"]
    seen = []
    for _click in range(3):
        tree.header().sectionClicked.emit(3)
        seen.append((order(), tree.header().isSortIndicatorShown()))
    assert seen == [(["b", "c", "a"], True), (["a", "c", "b"], True), (["c", "a", "b"], False)]
    tree.header().sectionClicked.emit(4)
    assert tree.tree_model.sorted_by() == (4, True)


def test_filter_expands_matches_and_restores_expansion(tree: Tree) -> None:
    tree.update_rows(rows(count=5))
    tree.expand_key("node4")
    tree.set_filter("node2/brick")
    assert tree.isExpanded(tree.tree_model.find("node2"))
    tree.set_filter("")
    assert not tree.isExpanded(tree.tree_model.find("node2"))
    assert tree.isExpanded(tree.tree_model.find("node4"))


@pytest.mark.qt_log_ignore("grabbing the keyboard", extend=True)
def test_context_menu_is_built_for_current_row(qtbot: QtBot, tree: Tree) -> None:
    tree.update_rows(rows(count=3))
    asked: list[str] = []

    def build(row: Row) -> QMenu | None:
        asked.append(row.key)
        return None

    tree.set_context_menu_factory(build)
    tree.select_key("node2")
    tree.customContextMenuRequested.emit(QPoint())
    from PySide6.QtGui import QContextMenuEvent

    event = QContextMenuEvent(QContextMenuEvent.Reason.Keyboard, QPoint(), QPoint())
    QApplication.sendEvent(tree.viewport(), event)
    assert asked == ["node2"]
    QApplication.activePopupWidget().close()


def test_only_visible_rows_are_signalled_when_thousands_change(qtbot: QtBot, tree: Tree) -> None:
    tree.update_rows(rows(0.3, 2000))
    told: list[int] = []
    tree.tree_model.dataChanged.connect(lambda a, b: told.append(a.row()))
    tree.update_rows(rows(0.4, 2000))
    assert told
    assert max(told) < 15
    tree.scrollTo(tree.tree_model.find("node1999"))
    assert tree.tree_model.cell(tree.tree_model.index(1999, 3)).text == "40%"


def test_every_cell_kind_is_painted_and_stale_values_are_grey(qtbot: QtBot, tree: Tree) -> None:
    fresh = [node("node1", 0.9, "critical")]
    tree.update_rows(fresh)
    image = tree.viewport().grab().toImage()
    seen = {image.pixelColor(x, y).name() for x in range(image.width()) for y in range(30)}
    assert {theme.role_color(role).name() for role in ("text", "critical", "critical_bg", "warn", "line")} <= seen
    tree.update_rows([node("node1", 0.9, "stale", stale=True)])
    image = tree.viewport().grab().toImage()
    seen = {image.pixelColor(x, y).name() for x in range(image.width()) for y in range(30)}
    assert theme.role_color("text").name() not in seen
    assert {theme.role_color(role).name() for role in ("text_muted", "unknown", "unknown_bg")} <= seen


def test_state_column_fits_its_longest_text() -> None:
    assert state_column_width(["Online", "Eingeschränkt verfügbar"]) > state_column_width(["Online"])
    assert state_column_width(["Online"], "seen 03:02:17") > state_column_width(["Online"])


def test_text_cell_paints_its_secondary_text(tree: Tree) -> None:
    def painted(sub: str) -> QImage:
        tree.update_rows([Row("node1", (Cell("node1", secondary_text=sub), *node("node1").cells[1:]))])
        return tree.viewport().grab().toImage()

    assert painted("") == painted("")
    assert painted("leader") != painted("")


def test_stale_badge_is_not_green_but_still_shows_a_fault(tree: Tree) -> None:
    def painted(state: str, *, stale: bool) -> QImage:
        badge = Cell("Status", CellKind.STATE, state=state, stale=stale)
        tree.update_rows([Row("node1", (badge, *node("node1").cells[1:]))])
        return tree.viewport().grab().toImage()

    assert painted("ok", stale=True) != painted("ok", stale=False)
    assert painted("critical", stale=True) == painted("critical", stale=False)


def test_clearing_the_filter_restores_the_placeholder(tree: Tree) -> None:
    tree.set_placeholder("No nodes yet.")
    tree.set_filter("Rack")
    assert tree.placeholder() == "No row matches “Rack”."
    tree.set_filter("")
    assert tree.placeholder() == "No nodes yet."


@pytest.mark.parametrize(("clicked", "selected"), [("node1", ["node0", "node1"]), ("node2", ["node2"])])
def test_context_menu_keeps_a_selection_that_includes_its_row(qtbot: QtBot, clicked: str, selected: list[str]) -> None:
    tree = Tree(HEADS, multi_select=True)
    qtbot.addWidget(tree)
    tree.show()
    tree.update_rows(rows(count=2))
    tree.selectAll()
    tree.update_rows(rows(count=3))
    menu = QMenu(tree)
    tree.set_context_menu_factory(lambda _row: menu)
    position = tree.visualRect(tree.tree_model.find(clicked)).center()
    with patch.object(menu, "popup"):
        tree.contextMenuEvent(QContextMenuEvent(QContextMenuEvent.Reason.Mouse, position, position))
    assert tree.current_key() == clicked
    assert [row.key for row in tree.selected_rows()] == selected
