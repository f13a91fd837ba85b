"""The traffic history of load balancers and servers, and its charts."""

import math

from PySide6.QtWidgets import QWidget

from nasclustergui.core.history import MetricHistory
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import BalancerState, ServerStatus, Traffic
from nasclustergui.ui.charts.axis import BYTE_RATE_QUANTITY, COUNT_QUANTITY, MILLISECONDS, PER_SECOND
from nasclustergui.ui.charts.statistics_pane import StatisticsPane
from nasclustergui.ui.charts.strip_chart import StripChart
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, ElidedLabel, Tree, button, col, row, stretched

GAP_SECONDS = 45.0  # a longer pause breaks a chart's line; polls are up to 15 s apart, more if a node is slow
COUNTERS = ("requests", "failed", "errors", "bytes_in", "bytes_out")
GAUGES = ("sessions", "rate", "response")
TOTAL = ""  # the name of the sum of all load balancers in the history
# a recording's history is loaded as this many readings, this many seconds apart
_PAST_READINGS = 120
_PAST_STEP = 5.0


def _chart_values(traffic: Traffic) -> tuple[float, ...]:
    """Return the values of `COUNTERS` and `GAUGES`. Without requests there is no response time."""
    return (
        traffic.requests,
        traffic.failed,
        traffic.errors,
        traffic.bytes_in,
        traffic.bytes_out,
        traffic.sessions,
        traffic.rate,
        traffic.response if traffic.requests else math.nan,
    )


def record_traffic(history: MetricHistory, timestamp: float, state: BalancerState | None) -> None:
    """Record the chart values under keys like "web" and "web/node1", and under `TOTAL`. None records a gap."""
    if state is None:
        history.add_reading(timestamp, {})
        return
    values = {TOTAL: _chart_values(Traffic(**Traffic.sum_counters(state.balancers)))}
    not_loaded = ServerStatus.NOT_LOADED  # looking up an enum member is slow, and there can be thousands of servers
    for balancer in state.balancers:
        if balancer.is_loaded:
            values[balancer.name] = _chart_values(balancer)
        for server in balancer.servers:
            if server.status is not not_loaded:
                values[f"{balancer.name}/{server.name}"] = _chart_values(server)
    history.add_reading(timestamp, values, [host.node for host in state.hosts if host.load])


def load_recorded_traffic(manager: BalancerManager, job: Job) -> MetricHistory | None:
    """Return the traffic before the playback position, or None if there is none. Runs in a worker thread."""
    history = MetricHistory(COUNTERS, GAUGES)
    is_empty = True
    for timestamp, state in (
        manager.state_recorder.past_states(_PAST_READINGS, _PAST_STEP) if manager.state_recorder else ()
    ):
        job.raise_if_cancelled()
        record_traffic(history, timestamp, state)
        is_empty = False
    return None if is_empty else history


def traffic_charts(history: MetricHistory, with_data_rate: bool = False) -> StatisticsPane:
    """Build the charts of a load balancer or server."""
    charts = {
        StripChart(_("Requests per second"), (), PER_SECOND): {"requests": ""},
        StripChart(_("Sessions"), (), COUNT_QUANTITY): {"sessions": ""},
        StripChart(_("Response time"), (), MILLISECONDS): {"response": ""},
        StripChart(_("Errors per second"), (), PER_SECOND): {"errors": _("connection"), "failed": "5xx"},
    }
    if with_data_rate:
        charts[StripChart(_("Data in"), (), BYTE_RATE_QUANTITY)] = {"bytes_in": ""}
        charts[StripChart(_("Data out"), (), BYTE_RATE_QUANTITY)] = {"bytes_out": ""}
    for chart in charts:
        chart.max_gap_seconds = GAP_SECONDS
    return StatisticsPane(history, charts)


class TrafficPane(QWidget):
    """The charts of the tree's selected row, or of the sum of all load balancers."""

    def __init__(self, tree: Tree, history: MetricHistory) -> None:
        super().__init__()
        self._tree = tree
        self.statistics = traffic_charts(history)
        self.title = ElidedLabel("", "strong")
        self.total_button = button(_("All load balancers"), "quiet", small=True, on_click=self.refresh)
        self.total_button.setCheckable(True)
        self.setLayout(
            col(
                row(self.title, FLEXIBLE_SPACE, self.total_button, margins=(4, 0, 0, 0)),
                stretched(self.statistics),
                gap=4,
            )
        )
        tree.current_row_changed.connect(lambda _key: self.refresh())

    def refresh(self) -> None:
        """Update the charts after a new reading or a change of selection."""
        name = TOTAL if self.total_button.isChecked() else self._tree.current_key()
        title = name or _("All load balancers")
        self.title.set_text(_("Traffic of {name}").format(name=name) if name else _("Total traffic"))
        self.statistics.show_object(name, title)
