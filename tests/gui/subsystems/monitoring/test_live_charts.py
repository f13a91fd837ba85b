"""The Live tab of the Metrics page."""

from itertools import product

import pytest
from PySide6.QtCore import Qt
from PySide6.QtWidgets import QGraphicsView
from pytestqt.qtbot import QtBot

from nasclustergui.core.series import SeriesStore
from nasclustergui.subsystems.monitoring.page.live import METRICS, LiveChartsTab

NODES = [f"node{n}" for n in range(1, 9)]


def test_plots_share_range_and_cursor_and_offer_every_node(qtbot: QtBot) -> None:
    store = SeriesStore()
    for node, metric, second in product(NODES, METRICS, range(1000, 1401, 2)):
        store.append(node, metric, second, value=20)
    tab = LiveChartsTab()
    qtbot.addWidget(tab)
    tab.show_nodes(NODES, store)
    tab.show()
    qtbot.waitUntil(lambda: len(tab.findChildren(QGraphicsView)) == len(METRICS), timeout=120_000)

    qtbot.keyClick(tab.charts[2], Qt.Key.Key_Plus)
    tab.charts[2].set_cursor(1250)
    for chart in tab.charts:
        chart.refresh()
        assert (*chart.visible_range(), chart.cursor_at) == pytest.approx((1175, 1325, 1250))

    tab.show_newest(900)
    store.append("node1", METRICS[-1], 1402, value=20)
    tab.charts[-1].refresh()
    assert tab.charts[-1].visible_range() == pytest.approx((502, 1402))

    tab.node_group.setCurrentIndex(1)
    assert [line.name for line in tab.charts[0].lines] == ["node7", "node8"]
