"""Shared widgets stay readable when they have little space."""

import pytest
from PySide6.QtWidgets import QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.ui.charts.strip_chart import visible_ticks
from nasclustergui.ui.widgets.folding_row import FoldingRow
from nasclustergui.ui.widgets.parts import as_widget, row


def test_row_folds_and_unfolds(qtbot: QtBot) -> None:
    first = QWidget()
    second = QWidget()
    for widget in (first, second):
        widget.setMinimumSize(200, 20)
    window = as_widget(row(FoldingRow(row(first, second))))
    qtbot.addWidget(window)
    window.show()
    window.resize(300, 100)
    qtbot.waitUntil(lambda: second.x() == first.x() and second.y() > first.y())
    window.resize(500, 100)
    qtbot.waitUntil(lambda: second.x() > first.x() and second.y() == first.y())


@pytest.mark.parametrize(("plot_height", "ticks"), [(28, (0, 1, 2)), (27, (0, 2)), (14, (0, 2)), (8, (2,))])
def test_flat_chart_omits_labels_that_would_overlap(plot_height: int, ticks: tuple[int, ...]) -> None:
    assert visible_ticks(plot_height, label_height=14) == ticks
