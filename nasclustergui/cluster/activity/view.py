"""The tab "Why is it slow?" of the Nodes page."""

from nasclustergui.cluster.activity.model import Measurement
from nasclustergui.cluster.activity.read import measure_activity
from nasclustergui.cluster.activity.report import activity_columns, busiest_activities, summary_sentences
from nasclustergui.core.clock import is_playback
from nasclustergui.core.i18n import N_, _, join_sentences
from nasclustergui.core.units import short_time
from nasclustergui.remote.node import Nodes
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.section import Section, build_table
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import Label, col, stretched

_INTERVAL_MS = 5000


class ActivityTab(Section):
    """Measures only while it is visible. Of all recordings, only the demo has measurements."""

    filter_placeholder = N_("Filter")

    def __init__(self, reader: BackgroundReader[Nodes]) -> None:
        super().__init__(reader)
        self._state: ClusterState | None = None
        self.tree = build_table(_("Activity"), activity_columns(), flat=True, sort_by_severity=False)
        self.summary = Label("", "body", wrap=True, selectable=True)
        self.setLayout(col(col(self.summary, margins=(12, 10, 12, 10)), stretched(self.tree), gap=0))
        self.setFocusProxy(self.tree)
        self.reading = self.add_polled_query(measure_activity, self._show, interval_ms=_INTERVAL_MS)

    def show_state(self, state: ClusterState) -> None:
        self._state = state
        self._show()

    def on_hidden(self) -> None:
        self.reading.value = None  # It would be taken for current when the tab is shown again.

    def _show(self) -> None:
        if self._state is None:
            return
        measurement = self.reading.value or Measurement()
        if is_playback() and not measurement.activities:
            measurement = Measurement()
        activities = busiest_activities(self._state, measurement)
        is_stale = self.reading.error is not None
        self.tree.update_rows(
            build_rows(activity_columns(), activities, lambda item: f"{item.kind}/{item.node}/{item.name}", is_stale)
        )
        sentences = summary_sentences(self._state, measurement)
        self.summary.set_text(join_sentences(str(self.reading.error or ""), *sentences, self._source_text(measurement)))

    def _source_text(self, measurement: Measurement) -> str:
        if is_playback() and not measurement.activities:
            return _("Processes, disks, links and clients are measured only on a live cluster.")
        if self.reading.value is None:
            return _("Measuring…")
        return _("Measured at {time}.").format(time=short_time(self.reading.read_at))
