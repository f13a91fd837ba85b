"""Tabs that do not fit into their row."""

from PySide6.QtWidgets import QApplication, QWidget

from nasclustergui.ui.pages.tab_row import TabRow
from nasclustergui.ui.pages.tabs import tab_bar
from nasclustergui.ui.widgets.layout import row


def test_row_that_was_resized_while_hidden_is_arranged_again(qtbot):
    window = QWidget()
    qtbot.addWidget(window)
    bar = tab_bar("Topics", ("Summary", "Access", "Health", "Protection", "Capacity", "Tuning"))
    tab_row = TabRow(bar, tools=row(), tools_width=lambda: 0, height=0)
    tab_row.setParent(window)
    window.show()
    for width, overflows in ((2000, False), (300, True), (2000, False)):
        QApplication.processEvents()
        tab_row.hide()
        tab_row.resize(width, 50)
        tab_row.show()
        assert bool(tab_row.overflowed) is overflows
