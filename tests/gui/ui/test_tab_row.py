"""The row of tabs stays legible and complete when space is short."""

from PySide6.QtWidgets import QApplication, QHBoxLayout, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.ui.pages.tab_row import TabRow
from nasclustergui.ui.pages.tabs import Tab, TabContent, TabView, tab_bar
from tests.gui.widget_checks import find_truncated


def _resize(view: TabView, width: int) -> None:
    view.resize(width, 400)
    for _turn in range(4):
        QApplication.processEvents()
    assert not find_truncated(view)


def test_filter_and_tabs_give_way_in_a_narrow_window(qtbot: QtBot) -> None:
    contents = [TabContent() for _index in range(8)]
    for content in contents:
        content.filter_placeholder = "Filter the bells by their name"
    view = TabView("Views", [Tab(str(n), f"Bell tower {n}", content) for n, content in enumerate(contents)])
    qtbot.addWidget(view)
    view.set_tab_visible("6", False)
    view.show()
    row = view.tab_row
    _resize(view, 1600)
    assert not row.has_two_rows

    _resize(view, view.bar.width() + 60)
    assert row.has_two_rows
    assert row.more_button.isHidden()

    _resize(view, 450)
    entries = row.more_button.filled_menu().actions()
    assert [entry.text() for entry in entries[-2:]] == ["Bell tower 5", "Bell tower 7"]
    entries[-1].trigger()
    _resize(view, 450)
    assert view.current_id == "7"
    assert view.bar.isTabVisible(7)

    _resize(view, 1600)
    assert not row.has_two_rows
    assert [n for n in range(8) if not view.bar.isTabVisible(n)] == [6]


def test_row_that_was_resized_while_hidden_is_arranged_again(qtbot: QtBot) -> None:
    window = QWidget()
    qtbot.addWidget(window)
    bar = tab_bar("Topics", ("Summary", "Access", "Health", "Protection", "Capacity", "Tuning"))
    tab_row = TabRow(bar, tools=QHBoxLayout(), tools_width=lambda: 0, height=0)
    tab_row.setParent(window)
    window.show()
    for width, overflows in ((2000, False), (300, True), (2000, False)):
        QApplication.processEvents()
        tab_row.hide()
        tab_row.resize(width, 50)
        tab_row.show()
        assert bool(tab_row.overflowed) is overflows
