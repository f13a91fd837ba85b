"""The live charts of one node."""

from functools import partial

from PySide6.QtCore import QSize, Signal
from PySide6.QtGui import QResizeEvent
from PySide6.QtWidgets import QGridLayout, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.series import SeriesStore
from nasclustergui.machines.model import NodeState
from nasclustergui.ui.charts.axis import BYTE_RATE_QUANTITY, PERCENT, memory_quantity
from nasclustergui.ui.charts.strip_chart import ChartLine, StripChart, refresh_together
from nasclustergui.ui.theme import manager as theme

# Drawn as dashed lines in the charts
CPU_WARNING_PERCENT = 80.0
MEMORY_WARNING_PERCENT = 90.0
_MIN_CHART_HEIGHT = 130


class NodeCharts(QWidget):
    """CPU, memory, disk and network, in one, two or four columns to suit the space.

    Signals:
        activated: Carries the node and the key of the chart to enlarge.
    """

    activated = Signal(str, str)

    def __init__(self, series_store: SeriesStore) -> None:
        super().__init__()
        self._series_store = series_store
        self._node = ""
        self._memory_total = 0
        self._column_count = 0
        self.charts = {
            "cpu": StripChart(_("CPU"), (), PERCENT, threshold=CPU_WARNING_PERCENT),
            "memory": StripChart(_("Memory"), (), PERCENT, threshold=MEMORY_WARNING_PERCENT),
            "disk": StripChart(_("Disk"), (), BYTE_RATE_QUANTITY),
            "network": StripChart(_("Network"), (), BYTE_RATE_QUANTITY),
        }
        for key, chart in self.charts.items():
            chart.activated.connect(partial(self._on_activated, key))
        self._grid = QGridLayout(self)
        self._grid.setContentsMargins(0, 0, 0, 0)
        self._grid.setSpacing(12)
        self._arrange(column_count=2)

    def show_node(self, node: NodeState) -> None:
        memory_total = node.last_sample.memory_total if node.last_sample else 0
        if node.name != self._node or (node.last_sample and memory_total != self._memory_total):
            self._node = node.name
            self._memory_total = memory_total
            self.charts["cpu"].set_lines(self._lines(cpu_percent=""))
            self.charts["memory"].set_lines(self._lines(memory_percent=""), memory_quantity(memory_total))
            self.charts["disk"].set_lines(self._lines(read_rate=_("read"), write_rate=_("write")))
            self.charts["network"].set_lines(self._lines(receive_rate=_("in"), send_rate=_("out")))
        self.refresh()

    def refresh(self) -> None:
        refresh_together(self.charts.values())

    def minimumSizeHint(self) -> QSize:
        return QSize(theme.px(200), theme.px(_MIN_CHART_HEIGHT))

    def sizeHint(self) -> QSize:
        return QSize(theme.px(600), theme.px(_MIN_CHART_HEIGHT + 30))

    def resizeEvent(self, event: QResizeEvent) -> None:
        if self.height() < 2 * theme.px(_MIN_CHART_HEIGHT):
            self._arrange(column_count=4)
        else:
            self._arrange(column_count=1 if self.height() > self.width() else 2)
        super().resizeEvent(event)

    def _arrange(self, column_count: int) -> None:
        if column_count == self._column_count:
            return
        self._column_count = column_count
        for index, chart in enumerate(self.charts.values()):
            self._grid.removeWidget(chart)
            self._grid.addWidget(chart, *divmod(index, column_count))

    def _lines(self, **names_by_metric: str) -> tuple[ChartLine, ...]:
        series = self._series_store.series
        return tuple(ChartLine(series(self._node, metric), name) for metric, name in names_by_metric.items())

    def _on_activated(self, key: str) -> None:
        self.activated.emit(self._node, key)
