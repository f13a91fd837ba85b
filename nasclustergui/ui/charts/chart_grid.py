"""A grid of time charts with as many columns as fit."""

from collections.abc import Iterable, Sequence
from math import ceil

from PySide6.QtGui import QResizeEvent
from PySide6.QtWidgets import QGridLayout, QWidget

from nasclustergui.ui.charts.time_chart import TimeChart

_GAP = 12


class ChartGrid(QWidget):
    """Shows some of its charts in columns of equal width. The rows share the available height.

    Attributes:
        column_count: The current number of columns.
    """

    def __init__(self, charts: Iterable[TimeChart]) -> None:
        super().__init__()
        self.column_count = 0
        self._visible_charts: tuple[TimeChart, ...] = ()
        self._grid = QGridLayout(self)
        self._grid.setSpacing(_GAP)
        self._grid.setContentsMargins(0, 0, 0, 0)
        for chart in charts:
            chart.setParent(self)
            chart.hide()
            chart.series_count_changed.connect(self._fit_columns)

    def show_charts(self, charts: Sequence[TimeChart]) -> None:
        """Show these charts and hide the others."""
        if tuple(charts) == self._visible_charts:
            return
        for chart in self._visible_charts:
            self._grid.removeWidget(chart)
            chart.setVisible(chart in charts)
        self._visible_charts = tuple(charts)
        self._arrange(self._fitting_column_count())

    def resizeEvent(self, _event: QResizeEvent) -> None:
        self._fit_columns()

    def _fit_columns(self) -> None:
        column_count = self._fitting_column_count()
        if column_count != self.column_count:
            self._arrange(column_count)

    def _fitting_column_count(self) -> int:
        if not self._visible_charts:
            return 0
        chart_width = max(chart.sizeHint().width() for chart in self._visible_charts)
        fitting = max(1, (self.width() + _GAP) // (chart_width + _GAP))
        row_count = ceil(len(self._visible_charts) / fitting)
        return ceil(len(self._visible_charts) / row_count)  # Four charts make 2 + 2, not 3 + 1

    def _arrange(self, column_count: int) -> None:
        self.column_count = column_count
        for index, chart in enumerate(self._visible_charts):
            self._grid.removeWidget(chart)
            self._grid.addWidget(chart, *divmod(index, column_count))
            chart.show()
        for column in range(self._grid.columnCount()):
            self._grid.setColumnStretch(column, 1 if column < column_count else 0)
