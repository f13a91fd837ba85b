"""Strip charts of one object's metrics, in as many columns as fit."""

from collections.abc import Mapping
from functools import partial
from math import ceil

from PySide6.QtGui import QResizeEvent, QShowEvent
from PySide6.QtWidgets import QGridLayout, QWidget

from nasclustergui.core.history import MetricHistory
from nasclustergui.core.series import Series
from nasclustergui.ui.charts.detail_chart import DetailChartDialog
from nasclustergui.ui.charts.strip_chart import ChartLine, StripChart, refresh_together
from nasclustergui.ui.theme import manager as theme

_MIN_COLUMN_WIDTH = 240
_MAX_COLUMNS = 4
_GAP = 12


class StatisticsPane(QWidget):
    """Charts an object of a `MetricHistory` while visible. Double-clicking a chart enlarges it.

    Attributes:
        charts: Maps each chart to the history metrics that it shows and their legend names.
    """

    def __init__(self, history: MetricHistory, charts: Mapping[StripChart, Mapping[str, str]]) -> None:
        super().__init__()
        self._history = history
        self.charts = charts
        self._name = ""
        self._title = ""
        self._series: Mapping[str, Series] = {}
        self._column_count = 0
        self._grid = QGridLayout(self)
        self._grid.setSpacing(_GAP)
        self._grid.setContentsMargins(0, 0, 0, 0)
        self._grid.setSizeConstraint(QGridLayout.SizeConstraint.SetNoConstraint)
        for chart in charts:
            chart.activated.connect(partial(self._open_detail_chart, chart))
        self._arrange(len(charts))
        self.setMinimumWidth(theme.px(_MIN_COLUMN_WIDTH))

    def show_object(self, name: str, title: str) -> None:
        """Chart the object with this name in the history. `title` names it in the enlarged chart."""
        self._name = name
        self._title = title
        self.refresh()

    def refresh(self) -> None:
        """Update the charts after a new reading."""
        if not self.isVisible():
            return
        series = self._history.series(self._name)
        if series is not self._series:
            self._series = series
            for chart, names in self.charts.items():
                chart.set_lines([ChartLine(series[metric], name) for metric, name in names.items()])
        refresh_together(self.charts)

    def showEvent(self, _event: QShowEvent) -> None:
        self.refresh()

    def resizeEvent(self, _event: QResizeEvent) -> None:
        chart_count = len(self.charts)
        fitting = max(1, (self.width() + _GAP) // (theme.px(_MIN_COLUMN_WIDTH) + _GAP))
        row_count = ceil(chart_count / min(fitting, _MAX_COLUMNS))
        is_tall = self.height() > self.width()
        self._arrange(1 if is_tall else ceil(chart_count / row_count))

    def _arrange(self, column_count: int) -> None:
        if column_count == self._column_count:
            return
        self._column_count = column_count
        for index, chart in enumerate(self.charts):
            self._grid.removeWidget(chart)
            self._grid.addWidget(chart, *divmod(index, column_count))
            self._grid.setColumnStretch(index, 1 if index < column_count else 0)

    def _open_detail_chart(self, chart: StripChart) -> None:
        DetailChartDialog(chart, self._title, self.window()).show()
