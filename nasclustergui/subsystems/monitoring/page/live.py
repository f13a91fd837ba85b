"""The Live tab: the nodes' samples of each second, in plots with a shared time axis. It needs no Prometheus."""

from collections.abc import Sequence
from functools import partial

from PySide6.QtCore import QSignalBlocker
from PySide6.QtGui import QHideEvent, QShowEvent
from PySide6.QtWidgets import QComboBox, QGridLayout, QSizePolicy

from nasclustergui.core.i18n import _
from nasclustergui.core.series import SeriesStore
from nasclustergui.core.units import format_duration
from nasclustergui.subsystems.monitoring.metrics import node_metrics
from nasclustergui.subsystems.monitoring.page.charts import UNITS
from nasclustergui.ui.charts.detail_chart import REFRESH_MS, TIME_RANGES, ChartLegend, DetailChart, link_charts
from nasclustergui.ui.charts.strip_chart import ChartLine, StripChart
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.tabs import TabContent
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.ui.widgets.parts import as_widget, button, clear_layout, col, combo, row, stretched
from nasclustergui.ui.widgets.scrolling import PlainScrollArea

METRICS = ("cpu_percent", "memory_percent", "read_rate", "write_rate", "receive_rate", "send_rate")
NODES_AT_ONCE = 6  # The number of colours for lines
_COLUMNS = 2
_MIN_CHART_HEIGHT = 170


class LiveChartsTab(TabContent):
    """Its plots are created when it is first shown, and redrawn in turn so that the window stays responsive."""

    def __init__(self) -> None:
        super().__init__()
        self.charts: list[DetailChart] = []
        self._series_store = SeriesStore()
        self._nodes: Sequence[str] = ()
        self._plotted_nodes: Sequence[str] = ()
        self._next_chart = 0
        self.node_group = combo([], _("Nodes"))
        self.node_group.setSizeAdjustPolicy(QComboBox.SizeAdjustPolicy.AdjustToContents)
        self.node_group.currentIndexChanged.connect(lambda _index: self._create_charts())
        ranges = [
            button(format_duration(seconds), "quiet", small=True, on_click=partial(self.show_newest, seconds))
            for seconds in TIME_RANGES
        ]
        self.action_bar = ActionBar(ranges, left_widgets=[self.node_group])
        self._legend = row(margins=(16, 4, 16, 0))
        self._grid = QGridLayout()
        self._grid.setContentsMargins(0, 0, 0, 0)
        self._grid.setSpacing(0)
        self.setLayout(col(self.action_bar, self._legend, stretched(PlainScrollArea(as_widget(self._grid))), gap=0))
        self.setFocusProxy(ranges[0])
        self._timer = repeating_timer(self, REFRESH_MS // len(METRICS), self._refresh_next_chart)

    def show_nodes(self, nodes: Sequence[str], series_store: SeriesStore) -> None:
        self._series_store = series_store
        if nodes == self._nodes:
            return
        self._nodes = nodes
        with QSignalBlocker(self.node_group):
            self.node_group.clear()
            for start in range(0, len(nodes), NODES_AT_ONCE):
                group = nodes[start : start + NODES_AT_ONCE]
                self.node_group.addItem(" – ".join(dict.fromkeys((group[0], group[-1]))))
        self.node_group.setVisible(len(nodes) > NODES_AT_ONCE)
        if self.isVisible():
            self._create_charts()

    def show_newest(self, seconds: float) -> None:
        if self.charts:
            self.charts[0].show_newest(seconds)

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self._create_charts()
        self._timer.start()

    def hideEvent(self, event: QHideEvent) -> None:
        super().hideEvent(event)
        self._timer.stop()

    def _create_charts(self) -> None:
        start = self.node_group.currentIndex() * NODES_AT_ONCE
        nodes = self._nodes[start : start + NODES_AT_ONCE]
        if nodes == self._plotted_nodes:
            return
        self._plotted_nodes = nodes
        clear_layout(self._grid)
        clear_layout(self._legend)
        self.charts = [self._create_chart(metric_id, nodes) for metric_id in METRICS]
        for index, chart in enumerate(self.charts):
            self._grid.addWidget(chart, *divmod(index, _COLUMNS))
        self._legend.addWidget(ChartLegend(self.charts[0].lines))
        link_charts(self.charts)
        self.show_newest(TIME_RANGES[0])

    def _create_chart(self, metric_id: str, nodes: Sequence[str]) -> DetailChart:
        metric = node_metrics()[metric_id]
        lines = [ChartLine(self._series_store.series(node, metric_id), node) for node in nodes]
        chart = DetailChart(StripChart(metric.title, lines, UNITS[metric.unit]), metric.title, has_controls=False)
        chart.setSizePolicy(QSizePolicy.Policy.Ignored, QSizePolicy.Policy.Ignored)
        chart.setMinimumHeight(theme.px(_MIN_CHART_HEIGHT))
        return chart

    def _refresh_next_chart(self) -> None:
        if self.charts:
            self._next_chart = (self._next_chart + 1) % len(self.charts)
            self.charts[self._next_chart].refresh()
