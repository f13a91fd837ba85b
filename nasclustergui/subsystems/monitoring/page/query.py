"""The Query tab, for running PromQL queries."""

import re
from collections.abc import Sequence

from PySide6.QtCore import QStringListModel, Qt
from PySide6.QtGui import QKeyEvent
from PySide6.QtWidgets import QCompleter, QLineEdit

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_count, format_duration
from nasclustergui.subsystems.monitoring.alerts.status_text import format_number
from nasclustergui.subsystems.monitoring.history import to_grid
from nasclustergui.subsystems.monitoring.manager import MonitoringManager
from nasclustergui.subsystems.monitoring.model import MonitoringState
from nasclustergui.subsystems.monitoring.parse import QuerySeries
from nasclustergui.subsystems.monitoring.query_results import POINTS_PER_SERIES, PromqlResult
from nasclustergui.ui.charts.axis import Quantity
from nasclustergui.ui.charts.time_chart import ChartRenderer, TimeChart
from nasclustergui.ui.charts.time_view import TimeViewport
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.pages.section import Section, build_table
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.widgets.parts import (
    ContentStack,
    ElidedLabel,
    Panel,
    Separator,
    as_widget,
    button,
    col,
    combo,
    row,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import PlainScrollArea

TIME_RANGES = (900, 3600, 6 * 3600, 86400, 7 * 86400, 30 * 86400)
_METRIC_NAME = re.compile(r"[A-Za-z_:][\w:]*$")


class QueryField(QLineEdit):
    """A query field that completes the metric name before the cursor, but not inside label selectors."""

    def __init__(self) -> None:
        super().__init__()
        self.setPlaceholderText(_("PromQL query, such as node_load1"))
        self.setAccessibleName(_("PromQL query"))
        self.metric_names = QStringListModel(self)
        self.name_completer = QCompleter(self.metric_names, self)
        self.name_completer.setWidget(self)  # setCompleter() would replace the whole text
        self.name_completer.setFilterMode(Qt.MatchFlag.MatchContains)
        self.name_completer.setCaseSensitivity(Qt.CaseSensitivity.CaseInsensitive)
        self.name_completer.activated.connect(self._insert_completion)
        self.textEdited.connect(lambda _text: self._show_completions())

    def keyPressEvent(self, event: QKeyEvent) -> None:
        """Let Return accept the selected completion instead of running the query."""
        popup = self.name_completer.popup()
        has_selection = popup is not None and popup.isVisible() and popup.currentIndex().isValid()
        if has_selection and event.key() in (Qt.Key.Key_Return, Qt.Key.Key_Enter):
            event.ignore()
        else:
            super().keyPressEvent(event)

    def _current_word(self) -> str:
        before = self.text()[: self.cursorPosition()]
        match = _METRIC_NAME.search(before)
        return match[0] if match and before.count("{") == before.count("}") else ""

    def _show_completions(self) -> None:
        word = self._current_word()
        self.name_completer.setCompletionPrefix(word)
        if len(word) > 1 and self.name_completer.completionCount() and self.name_completer.currentCompletion() != word:
            self.name_completer.complete()
        elif (popup := self.name_completer.popup()) is not None:
            popup.hide()

    def _insert_completion(self, name: str) -> None:
        at = self.cursorPosition() - len(self._current_word())
        self.setText(self.text()[:at] + name + self.text()[self.cursorPosition() :])
        self.setCursorPosition(at + len(name))


class QuerySection(Section):
    """Shows a query's result as a chart and as a table of the latest value of each series."""

    def __init__(self, reader: BackgroundReader[MonitoringManager], jobs: JobRunner) -> None:
        super().__init__(reader)
        self.query_field = QueryField()
        self.recorded_combo = combo(())
        self.recorded_combo.setAccessibleName(_("Recorded queries"))
        self.recorded_combo.hide()
        self.recorded_combo.activated.connect(lambda _index: self._run_recorded())
        self.range_combo = combo((format_duration(item), item) for item in TIME_RANGES)
        self.range_combo.setCurrentIndex(1)
        self.range_combo.setAccessibleName(_("Time range"))
        self.run_button = button(_("Run query"), "primary", "search", on_click=self.run)
        self.setup_button = button(
            _("Set up Prometheus…"), "primary", on_click=lambda: self.command_requested.emit("monitoring.setup")
        )
        self.rule_button = button(_("Create rule…"), icon="bell", on_click=self._on_rule)
        self.query_field.returnPressed.connect(self.run)
        self.range_combo.activated.connect(lambda _index: self.run())
        self.tree = build_table(_("Latest values"), _columns(), flat=True, sort_by_severity=False)
        self.row_details = RowDetails(self.tree)
        self.time_view = TimeViewport(self)
        self._job = Job("read")
        self.chart = TimeChart(_("Result"), Quantity(format_number), self.time_view, ChartRenderer(jobs))
        self._status_label = ElidedLabel("", "caption", "text_secondary")
        chart = PlainScrollArea(as_widget(col(self.chart, gap=0)))
        result_panel = Panel(
            col(
                stretched(self.tree),
                Separator(),
                row(stretched(self._status_label), margins=(12, 6, 12, 6)),
                gap=0,
                margins=(1, 1, 1, 1),
            )
        )
        self._stack = ContentStack(
            as_widget(col(stretched(chart, factor=3), stretched(result_panel, factor=2), gap=8)),
            _("Querying Prometheus…"),
        )
        self._has_prometheus: bool | None = None
        self.setLayout(
            col(
                row(
                    stretched(self.query_field),
                    stretched(self.recorded_combo),
                    self.range_combo,
                    self.run_button,
                    self.rule_button,
                    gap=8,
                ),
                stretched(self._stack),
                gap=12,
                margins=(12, 12, 12, 4),
            )
        )
        self.setFocusProxy(self.query_field)
        self._metric_names_query = self.add_polled_query(lambda manager, job: manager.metric_names(job), self._on_names)
        self._recorded_queries = self.add_polled_query(
            lambda manager, _job: manager.recorded_queries(), self._on_recorded
        )
        self.show_state(MonitoringState(), None)

    def show_state(self, state: MonitoringState | None, _error: NasError | None) -> None:
        """Enable or disable the tab, depending on whether any Prometheus is running."""
        has_prometheus = state is not None and state.has_prometheus
        if has_prometheus == self._has_prometheus:
            return
        self._has_prometheus = has_prometheus
        for widget in (self.query_field, self.range_combo, self.run_button):
            widget.setEnabled(has_prometheus)
        self.rule_button.hide()
        self.setup_button.setVisible(not has_prometheus)
        if has_prometheus:
            text = _("For example, {example} shows each node's incoming traffic.")
            example = "rate(node_network_receive_bytes_total[5m])"
            self._stack.show_empty("search", _("Query any metric with PromQL"), text.format(example=example))
            self._metric_names_query.refresh()
        else:
            text = _("Prometheus records metrics so that you can query them later.")
            self._stack.show_empty("activity", _("Prometheus is not running on any node"), text, (self.setup_button,))

    def _on_names(self) -> None:
        self.query_field.metric_names.setStringList(self._metric_names_query.value or ())

    def _on_recorded(self) -> None:
        """During playback, offer the recorded queries instead of the field, and show the result of one of them."""
        queries = self._recorded_queries.value or ()
        self.recorded_combo.setVisible(bool(queries))
        for widget in (self.query_field, self.range_combo, self.run_button):
            widget.setVisible(not queries)
        selected = self.recorded_combo.currentText()
        self.recorded_combo.clear()
        self.recorded_combo.addItems(queries)
        self.recorded_combo.setCurrentText(selected)
        if queries:
            self._run_recorded()
        elif selected:  # Playback has moved to a time before the first query.
            self.run()

    def _run_recorded(self) -> None:
        self.query_field.setText(self.recorded_combo.currentText())
        self.run()

    def run(self) -> None:
        """Run the query in the field."""
        if not (query := self.query_field.text().strip()):
            return
        self._job.cancel()
        self._stack.show_loading()
        self._status_label.set_text(_("Querying Prometheus…"))
        seconds = self.range_combo.currentData()
        self._job = self.reader.read(
            self, lambda manager, job: manager.run_query(query, seconds, job), self._show_result, self._show_error
        )

    def _on_rule(self) -> None:
        self.command_requested.emit(f"monitoring.rule:{self.query_field.text().strip()}")

    def _show_error(self, error: NasError) -> None:
        """Show the error in place of the previous result."""
        self.rule_button.hide()
        self._stack.show_empty("octagon-x", str(error), error.hint)

    def _show_result(self, result: PromqlResult) -> None:
        summary = ngettext("{n} series", "{n} series", result.series_count).format(n=format_count(result.series_count))
        series = dict(zip(series_names(result.series), result.series, strict=True))
        is_truncated = result.series_count > len(result.series)
        more = _("Showing the first {n}.").format(n=format_count(len(result.series))) if is_truncated else ""
        self._status_label.set_text(join_sentences(summary, more))
        self.tree.update_rows(build_rows(_columns(), tuple(series.items()), lambda entry: entry[0]))
        self.time_view.set_newest(result.queried_at)
        self.time_view.show_newest(result.range_seconds)
        self.rule_button.show()
        step = result.range_seconds / POINTS_PER_SERIES
        self.chart.set_series({name: to_grid(item, step) for name, item in series.items()})
        self._stack.show_content()


def series_names(all_series: Sequence[QuerySeries]) -> list[str]:
    """Name each series by its distinguishing labels, omitting those that all series share."""
    if len(all_series) < 2:
        return [series.name or _("Value") for series in all_series]
    shared = set.intersection(*(set(series.labels.items()) for series in all_series))
    distinct = [
        {key: value for key, value in series.labels.items() if (key, value) not in shared} for series in all_series
    ]
    if len({key for labels in distinct for key in labels}) == 1:
        return [next(iter(labels.values()), "—") for labels in distinct]
    return [series._replace(labels=labels).name for series, labels in zip(all_series, distinct, strict=True)]


def _columns() -> tuple[Column[tuple[str, QuerySeries]], ...]:
    return (
        Column(_("Series"), lambda entry: entry[0], ColumnKind.MONO, width=STRETCH),
        Column(
            _("Value"),
            lambda entry: format_number(float(entry[1].values[-1])),
            ColumnKind.NUMBER,
            width=140,
            sort_by=lambda entry: float(entry[1].values[-1]),
        ),
        Column(_("Time"), lambda entry: float(entry[1].times[-1]), ColumnKind.TIME, width=130),
    )
