"""The common page layout: tabs, filter, menus, details and the detail page."""

from unittest.mock import patch

from PySide6.QtCore import QPoint, Qt
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QMenu, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.detail_page import DetailPage, DetailsPane
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.menus import ActionsButton, MenuEntry, Submenu, build_row_menu
from nasclustergui.ui.pages.summary import SummaryCard, SummaryCardGrid
from nasclustergui.ui.pages.tabs import Tab, TableTab
from nasclustergui.ui.pages.view_switcher import SwitchableView, ViewSwitcher
from nasclustergui.ui.widgets.facts import Fact
from nasclustergui.ui.widgets.parts import Button, Cell, Label, Row, Tree, as_widget, col


def table(*names: str) -> Tree:
    tree = Tree([("Name", -1)], flat=True, accessible_name="Names")
    tree.update_rows([Row(name, (Cell(name),)) for name in names])
    return tree


def shown(qtbot: QtBot, *tabs: Tab, width: int = 1100) -> PageLayout:
    layout = PageLayout("Views", tabs)
    qtbot.addWidget(layout)
    layout.resize(width, 700)
    with qtbot.waitExposed(layout):
        layout.show()
    return layout


def texts(menu: QMenu) -> list[str]:
    return [action.text() or "-" for action in menu.actions()]


def test_each_tab_keeps_its_own_filter(qtbot: QtBot) -> None:
    keys = TableTab(table("timezone", "workgroup"), "Filter keys")
    members = TableTab(table("node1", "node2"), "Filter members")
    layout = shown(qtbot, Tab("keys", "Keys", keys), Tab("members", "Members", members), Tab("plain", "Plain", QWidget))
    tabs = layout.tabs
    tabs.filter_field.setText("time")
    tabs.show_tab("members")
    assert (tabs.filter_field.text(), tabs.filter_field.accessibleName()) == ("", "Filter members")
    assert members.tree.tree_model.visible_row_count() == 2
    tabs.show_tab("plain")
    assert tabs.filter_field.isHidden()
    tabs.show_tab("keys")
    assert (tabs.filter_field.text(), keys.tree.tree_model.visible_row_count()) == ("time", 1)


def test_contents_are_created_on_first_use_and_can_be_discarded(qtbot: QtBot) -> None:
    def create() -> TableTab:
        return TableTab(table("a"), "Filter", details=DetailsPane(Label("a")), filter_controls=[Button("Today")])

    layout = shown(qtbot, Tab("one", "One", create), Tab("two", "Two", create))
    tabs = layout.tabs
    assert list(tabs.created_widgets) == ["one"]
    first = tabs.current_content()
    tabs.filter_field.setText("a")
    with qtbot.waitSignal(tabs.content_created):
        tabs.discard_contents()
    assert tabs.current_content() is not first
    assert tabs.filter_field.text() == ""


def test_a_single_tab_has_its_actions_in_the_row_of_the_filter(qtbot: QtBot) -> None:
    bar = ActionBar([Button("Open", small=True)], menu=list)
    layout = shown(qtbot, Tab("names", "Names", TableTab(table("a"), "Filter", bar)))
    assert layout.tabs.bar.isHidden()
    assert abs(bar.geometry().center().y() - layout.tabs.filter_field.geometry().center().y()) <= 1
    assert 0 < layout.tabs.filter_field.x() - bar.geometry().right() < 12


def test_details_grow_below_a_short_table_and_move_beside_it_in_a_wide_window(qtbot: QtBot) -> None:
    pane = DetailsPane(Label("Details"))
    tree = table("a", "b", "c", "d")
    layout = shown(qtbot, Tab("names", "Names", TableTab(tree, "Filter", details=pane)))
    qtbot.waitUntil(lambda: pane.height() > 400)
    assert tree.verticalScrollBar().maximum() == 0
    tree.update_rows([Row(str(number), (Cell(str(number)),)) for number in range(100)])
    qtbot.waitUntil(lambda: pane.height() < 300)
    layout.resize(1700, 700)
    qtbot.waitUntil(lambda: pane.mapTo(layout, QPoint()).x() > tree.width() and pane.height() > 600)
    pane.hide()
    qtbot.waitUntil(lambda: tree.width() > 1600)


def test_menus_are_grouped_with_destructive_entries_last(qtbot: QtBot) -> None:
    called: list[str] = []
    groups = [
        [MenuEntry("trash-2", "Delete…", list, destructive=True), MenuEntry("play", "Start…", list, "It is running.")],
        [Submenu("", "Empty", [])],
        [Submenu("wrench", "Bricks", [MenuEntry("plus", "Add…", lambda: called.append("add"))])],
    ]
    tree = table("a")
    button = ActionsButton(lambda: groups)
    qtbot.addWidget(tree)
    qtbot.addWidget(button)
    assert texts(build_row_menu(tree, groups)) == ["Start…", "-", "Bricks", "-", "Copy row", "-", "Delete…"]
    button.filled_menu()
    menu = button.filled_menu()
    assert texts(menu) == ["Start…", "-", "Bricks", "-", "Delete…"]
    assert (menu.actions()[0].isEnabled(), menu.actions()[0].toolTip()) == (False, "It is running.")
    menu.findChildren(QMenu)[-1].actions()[0].trigger()
    assert called == ["add"]


def test_every_way_back_from_a_detail_page(qtbot: QtBot) -> None:
    tree = table("a")
    layout = shown(qtbot, Tab("names", "Names", TableTab(tree, "Filter")))
    layout.activateWindow()
    qtbot.waitUntil(layout.isActiveWindow)
    card = SummaryCard("Capacity")
    card.show_facts([Fact("Used", "1 TiB")])
    bricks = table("brick")
    detail = DetailPage("Names", SummaryCardGrid([card]), [Tab("bricks", "Bricks", TableTab(bricks, "Filter bricks"))])
    assert (detail.tabs.current_id, card.values_by_name()) == ("summary", {"Used": "1 TiB"})
    detail.tabs.show_tab("bricks")
    ways_back = (
        detail.back_button.click,
        lambda: QTest.keyClick(layout.windowHandle(), Qt.Key.Key_Left, Qt.KeyboardModifier.AltModifier),
        lambda: QTest.keyClick(layout.windowHandle(), Qt.Key.Key_Escape),
        lambda: QTest.mouseClick(layout.windowHandle(), Qt.MouseButton.BackButton, pos=QPoint(300, 300)),
    )
    for go_back in ways_back:
        layout.open_detail(detail)
        assert layout.visible_tabs() is detail.tabs
        assert bricks.isVisible()
        go_back()
        assert layout.detail is None
        assert tree.hasFocus()


def test_details_that_need_the_full_width_stay_below_in_a_wide_window(qtbot: QtBot) -> None:
    usual = TableTab(table("a"), details=DetailsPane(Label("a")))
    wide = TableTab(table("b"), details=DetailsPane(Label("b")))
    wide.details_stay_below = True
    layout = shown(qtbot, Tab("wide", "Wide", wide), Tab("usual", "Usual", usual), width=1800)
    assert not layout.tabs.splitter.is_side_by_side()
    layout.tabs.show_tab("usual")
    assert layout.tabs.splitter.is_side_by_side()


def test_table_button_serves_the_selected_view_of_a_tab(qtbot: QtBot) -> None:
    roles = table("root")
    switcher = ViewSwitcher(
        "Views", [SwitchableView("Users", table("anna")), SwitchableView("Roles", as_widget(col(roles)))]
    )
    layout = shown(qtbot, Tab("access", "Access", as_widget(col(switcher))), Tab("plain", "Plain", QWidget))
    switcher.selector.setCurrentIndex(1)
    assert layout.tabs.table_button.isVisible()
    with patch.object(roles.table_menu, "popup") as popup:
        layout.tabs.table_button.click()
    popup.assert_called_once()
