"""The charts of the Health tab. They show the same series as the Metrics page."""

from functools import partial
from math import nan

from PySide6.QtGui import QShowEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.series import SeriesStore
from nasclustergui.subsystems.ceph import charts
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.ui.charts.axis import BYTE_RATE_QUANTITY, COUNT_QUANTITY, PERCENT
from nasclustergui.ui.charts.detail_chart import DetailChartDialog
from nasclustergui.ui.charts.strip_chart import ChartLine, StripChart, refresh_together
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import col

GAP_SECONDS = 45.0  # A longer pause breaks a line. Polls are up to 15 s apart, and more if a node is slow.
_MIN_CHART_HEIGHT = 84
_PAST_READINGS = 90
_PAST_STEP_SECONDS = 10.0


def load_recorded_series(manager: CephManager, job: Job) -> SeriesStore:
    """Return the cluster's series before the playback position. Runs in a worker thread."""
    recorded = SeriesStore()
    recorder = manager.state_recorder
    for timestamp, state in recorder.past_states(_PAST_READINGS, _PAST_STEP_SECONDS) if recorder else ():
        job.raise_if_cancelled()
        if state is None:
            for name, chart_id in recorded:
                recorded.append(name, chart_id, timestamp, nan)
            continue
        for chart in charts.cluster_charts():
            for name, value in chart.values_of(state).items():
                recorded.append(name, chart.id, timestamp, value)
    return recorded


class HealthCharts(QWidget):
    """Capacity, client throughput and recovery, one above the other. Double-clicking a chart enlarges it."""

    def __init__(self, reader: BackgroundReader[CephManager], *, is_recording: bool) -> None:
        super().__init__()
        self._reader = reader
        self._store: SeriesStore | None = None
        self._needs_recorded_series = is_recording
        self._load_job: Job | None = None
        capacity, throughput, recovery = charts.cluster_charts()
        self.capacity = StripChart(capacity.title, (), PERCENT, max_gap_seconds=GAP_SECONDS)
        self.throughput = StripChart(throughput.title, (), BYTE_RATE_QUANTITY, max_gap_seconds=GAP_SECONDS)
        self.recovery = StripChart(recovery.title, (), COUNT_QUANTITY, max_gap_seconds=GAP_SECONDS)
        self._series_keys = {
            self.capacity: [(charts.CLUSTER_SERIES, capacity.id)],
            self.throughput: [(_("read"), throughput.id), (_("write"), throughput.id)],
            self.recovery: [(charts.CLUSTER_SERIES, recovery.id)],
        }
        for chart in self._series_keys:
            chart.setMinimumHeight(theme.px(_MIN_CHART_HEIGHT))
            chart.activated.connect(partial(self._open_detail_chart, chart))
        self.setLayout(col(*self._series_keys, gap=8, margins=(12, 8, 12, 8)))

    def show_series(self, store: SeriesStore) -> None:
        """Draw the readings that were added to the window's store since the last call."""
        if store is not self._store:
            self._store = store
            for chart, keys in self._series_keys.items():
                chart.set_lines([ChartLine(store.series(name, chart_id), name) for name, chart_id in keys])
        self._refresh()

    def on_playback_seek(self) -> None:
        if self._load_job is not None:
            self._load_job.cancel()
        self._needs_recorded_series = True
        self._refresh()

    def showEvent(self, _event: QShowEvent) -> None:
        self._refresh()

    def _refresh(self) -> None:
        if not self.isVisible() or self._store is None:
            return
        if self._needs_recorded_series:  # If that fails, the charts start at the playback position.
            self._needs_recorded_series = False
            insert = partial(self._insert_recorded_series, self._store)
            self._load_job = self._reader.read(self, load_recorded_series, insert, on_failed=lambda _error: None)
        refresh_together(self._series_keys)

    def _insert_recorded_series(self, store: SeriesStore, recorded: SeriesStore) -> None:
        """Replace each series up to the end of the recorded one, and keep what has been played since."""
        for key in recorded:
            past = recorded.series(*key)
            series = store.series(*key)
            played = zip(series.times.tolist(), series.values.tolist(), strict=True)
            points = [*zip(past.times.tolist(), past.values.tolist(), strict=True)]
            points += [(at, value) for at, value in played if at > past.last_time]
            series.truncate_after(0.0)
            for at, value in points:
                series.append(at, value)
        for chart in self._series_keys:
            chart.set_lines(chart.lines)
        self._refresh()

    def _open_detail_chart(self, chart: StripChart) -> None:
        DetailChartDialog(chart, "Ceph", self.window()).show()
