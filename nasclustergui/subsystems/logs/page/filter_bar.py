"""The filters of the Logs page: nodes, sources, time range, severity, unit and text."""

import re
import time
from collections.abc import Callable, Iterable, Mapping

from PySide6.QtCore import QDateTime, QSignalBlocker, Signal
from PySide6.QtWidgets import QCheckBox, QComboBox, QDateTimeEdit, QLineEdit, QWidget

from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.subsystems.logs.model import LogEntry, LogQuery, LogSeverity, NodeLogInventory, severity_label
from nasclustergui.subsystems.logs.page.choice_menu import MultiSelectBox
from nasclustergui.subsystems.logs.page.loki_query_bar import LokiQueryBar
from nasclustergui.subsystems.logs.page.rows import source_label
from nasclustergui.subsystems.logs.read.timeline import text_filter
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Button, Label, SearchField, as_widget, col, row, set_invalid
from nasclustergui.ui.widgets.wrap_layout import WrapLayout

NEWEST, LAST_15_MINUTES, LAST_HOUR, TODAY, LAST_DAY, CUSTOM_RANGE = range(6)
_RANGE_SECONDS = {LAST_15_MINUTES: 900, LAST_HOUR: 3600, LAST_DAY: 86400}
DEBOUNCE_MS = 200
_ROW_MARGINS = (12, 8, 12, 0)


class LogFilterBar(QWidget):
    """The filters. The widget itself holds those that are shown only on request.

    Attributes:
        main_controls: The filters that are always shown, for the page to place.
        origin_combo: Selects whether logs are read from the nodes or from Loki, if there is one.
        loki_bar: The Loki query bar.

    Signals:
        query_changed: The logs must be read again.
        text_filter_changed: Only the text filter on the loaded entries has changed.
    """

    query_changed = Signal()
    text_filter_changed = Signal()

    def __init__(self, names: list[str], search_field: SearchField) -> None:
        super().__init__()
        self._node_names = names
        self.node_selector = MultiSelectBox(
            (_("All {n} nodes") if len(names) > 1 else ngettext("{n} node", "{n} nodes", len(names))).format(
                n=len(names)
            ),
            _("Nodes"),
        )
        self.node_selector.add_items((name, name) for name in names)
        self.sources = MultiSelectBox(
            _("Default sources"), _("Log sources; by default the journal and the GlusterFS logs")
        )
        ranges = (_("Latest entries"), _("Last 15 minutes"), _("Last hour"), _("Today"), _("Last 24 hours"))
        self.time_range = _combo((*ranges, _("Custom range")), _("Time range"))
        self.severity = _combo([self._severity_option(severity) for severity in LogSeverity], _("Minimum severity"))
        self.unit = QLineEdit(placeholderText=_("Unit, e.g. glusterd"), clearButtonEnabled=True)
        self.unit.setAccessibleName(_("systemd unit"))
        self.unit.setToolTip(_("Show only this unit's journal entries"))
        self.unit.setFixedWidth(theme.px(176))
        self.search_field = search_field
        self.regex = QCheckBox(_("Regular expression"))
        self.correct_skew = QCheckBox(_("Correct clock skew"))
        self.correct_skew.setToolTip(_("Sort entries as if all node clocks matched this workstation's clock"))
        self.origin_combo = _combo([_("Logs on the nodes")], _("Log origin"))
        self.loki_bar = LokiQueryBar()
        self.start_edit = _time_edit(_("From"))
        self.end_edit = _time_edit(_("To"))
        self.error_label: Label = Label("", "caption", "critical", wrap=True)
        self.more_button = Button(_("More filters"), "quiet", "list-filter")
        self.more_button.setCheckable(True)
        self._compose()
        self._debounce_timer = single_shot_timer(self, DEBOUNCE_MS, self._on_text)
        self._connect()

    @staticmethod
    def _severity_option(severity: LogSeverity) -> str:
        if severity is LogSeverity.DEBUG:
            return _("All severities")
        if severity is LogSeverity.CRITICAL:
            return severity_label(severity)
        return _("{severity} and above").format(severity=severity_label(severity))

    def _compose(self) -> None:
        begin = Label(_("From"), "label", "text_secondary")
        end = Label(_("to"), "label", "text_secondary")
        self._range_row = as_widget(
            row(begin, self.start_edit, end, self.end_edit, FLEXIBLE_SPACE, margins=_ROW_MARGINS)
        )
        self._range_row.hide()
        self.error_label.hide()
        self.origin_combo.hide()
        self.loki_bar.hide()
        self.loki_bar.setContentsMargins(*_ROW_MARGINS)
        self.error_label.setIndent(_ROW_MARGINS[0])
        self._more_row = as_widget(
            row(self.unit, self.regex, self.correct_skew, FLEXIBLE_SPACE, gap=14, margins=_ROW_MARGINS)
        )
        self._more_row.hide()
        self.setLayout(col(self._more_row, self.loki_bar, self._range_row, self.error_label, gap=0))
        controls = WrapLayout(gap=8)
        for control in (
            self.origin_combo,
            self.node_selector,
            self.sources,
            self.time_range,
            self.severity,
            self.more_button,
        ):
            controls.addWidget(control)
        self.main_controls = as_widget(controls)

    def _connect(self) -> None:
        for signal in (
            self.node_selector.changed,
            self.sources.changed,
            self.correct_skew.toggled,
            self.loki_bar.query_edited,
        ):
            signal.connect(lambda *_args: self.query_changed.emit())
        self.loki_bar.labels_changed.connect(self._on_selection_changed)
        self.severity.currentIndexChanged.connect(lambda _index: self._on_selection_changed())
        self.origin_combo.currentIndexChanged.connect(lambda _index: self._on_origin_changed())
        self.time_range.currentIndexChanged.connect(self._on_range)
        self.start_edit.editingFinished.connect(self._on_range_edited)
        self.end_edit.editingFinished.connect(self._on_range_edited)
        self._unit_before = ""
        self.unit.editingFinished.connect(self._on_unit)
        self.unit.textChanged.connect(lambda text: self._on_unit() if not text else None)
        self.search_field.textChanged.connect(lambda _text: self._debounce_timer.start())
        self.regex.toggled.connect(lambda _on: self._on_text())
        self.more_button.toggled.connect(self._more_row.setVisible)
        for signal in (self.unit.textChanged, self.regex.toggled, self.correct_skew.toggled):
            signal.connect(self._count_more_filters)

    def _count_more_filters(self) -> None:
        """Show on the button how many of the filters behind it are in effect."""
        active = sum((bool(self.unit.text()), self.regex.isChecked(), self.correct_skew.isChecked()))
        self.more_button.set_text(_("More filters ({n})").format(n=active) if active else _("More filters"))

    @property
    def loki_node(self) -> str:
        """The node whose Loki is queried, or "" if the logs are read from the nodes."""
        return str(self.origin_combo.currentData() or "")

    def add_loki(self, node: str) -> None:
        if self.origin_combo.findData(node) < 0:
            self.origin_combo.addItem(_("Loki on {node}").format(node=node), node)
            self.origin_combo.show()

    def set_loki_labels(self, labels: Mapping[str, tuple[str, ...]], current_query: str) -> None:
        """Set Loki's labels, and query again if the filters now produce a different query than `current_query`."""
        self.loki_bar.set_labels(labels)
        self._compose_query()
        if self.loki_bar.query.text() != current_query:
            self.query_changed.emit()

    def _compose_query(self) -> None:
        self.loki_bar.rebuild_query(
            self.search_field.text().strip(), self.regex.isChecked(), LogSeverity(self.severity.currentIndex())
        )

    def _on_origin_changed(self) -> None:
        uses_loki = bool(self.loki_node)
        self.loki_bar.setVisible(uses_loki)
        for tool in (self.node_selector, self.sources, self.unit, self.correct_skew):
            tool.setVisible(not uses_loki)
        self.text_filter_changed.emit()
        self._on_selection_changed()

    def _on_selection_changed(self) -> None:
        if self.loki_node:
            self._compose_query()
        self.query_changed.emit()

    def _on_text(self) -> None:
        """Apply the text filter: in the query for Loki, and to the loaded entries otherwise."""
        if self.loki_node:
            self._on_selection_changed()
        else:
            self.text_filter_changed.emit()

    def _on_range(self, index: int) -> None:
        self._range_row.setVisible(index == CUSTOM_RANGE)
        if index == CUSTOM_RANGE:
            now = QDateTime.currentDateTime()
            self._set_range(now.addSecs(-3600), now)
        self.query_changed.emit()

    def show_around_time(self, at: int, nodes: Iterable[str]) -> None:
        """Show all entries of these nodes (or of all nodes) from one minute before to one minute after a Unix time."""
        self.blockSignals(True)
        self.origin_combo.setCurrentIndex(0)
        self.node_selector.select(nodes)
        self.severity.setCurrentIndex(0)
        self.unit.clear()
        self.search_field.clear()
        self.show_range(at - 60, at + 60)

    def show_unit_entries(self, unit: str, text: str) -> None:
        """Show the latest entries of a unit on all nodes that contain the text."""
        with QSignalBlocker(self):
            self.origin_combo.setCurrentIndex(0)
            self.node_selector.select([])
            self.severity.setCurrentIndex(0)
            self.time_range.setCurrentIndex(NEWEST)
            self.regex.setChecked(False)
            self.unit.setText(unit)
            self._on_unit()
            self.search_field.setText(text)
        self.text_filter_changed.emit()
        self.query_changed.emit()

    def show_range(self, begin: int, end: int) -> None:
        """Show the entries between two Unix times."""
        self.blockSignals(True)
        self.time_range.setCurrentIndex(CUSTOM_RANGE)
        self._set_range(QDateTime.fromSecsSinceEpoch(begin), QDateTime.fromSecsSinceEpoch(end))
        self._show_error("")
        self.blockSignals(False)
        self.query_changed.emit()

    def _set_range(self, begin: QDateTime, end: QDateTime) -> None:
        for edit, value in ((self.start_edit, begin), (self.end_edit, end)):
            with QSignalBlocker(edit):
                edit.setDateTime(value)

    def _on_range_edited(self) -> None:
        invalid = self.start_edit.dateTime() > self.end_edit.dateTime()
        self._show_error(_("The end of the time range is before its start.") if invalid else "")
        if not invalid:
            self.query_changed.emit()

    def _on_unit(self) -> None:
        if self.unit.text().strip() != self._unit_before:
            self._unit_before = self.unit.text().strip()
            self.query_changed.emit()

    def _show_error(self, problem: str) -> None:
        self.error_label.set_text(problem)
        self.error_label.setVisible(bool(problem))

    # ---- Building the query

    def query(self) -> LogQuery:
        nodes = self.node_selector.selected() or tuple(self._node_names)
        sources = frozenset(self.sources.selected())
        since, until = self._bounds()
        if self.loki_node:  # the other filters are part of the LogQL query
            return LogQuery((self.loki_node,), since_us=since, until_us=until)
        severity = LogSeverity(self.severity.currentIndex())
        return LogQuery(nodes, sources, self.unit.text().strip(), severity, since_us=since, until_us=until)

    def _bounds(self) -> tuple[int | None, int | None]:
        index = self.time_range.currentIndex()
        now = wall_time()
        if index == CUSTOM_RANGE:
            begin = self.start_edit.dateTime()
            end = self.end_edit.dateTime()
            return begin.toSecsSinceEpoch() * 1_000_000, end.toSecsSinceEpoch() * 1_000_000 + 999_999
        if index == TODAY:
            day = time.localtime(now)
            midnight = time.mktime((day.tm_year, day.tm_mon, day.tm_mday, 0, 0, 0, 0, 0, -1))
            return round(midnight * 1_000_000), None
        return (round((now - _RANGE_SECONDS[index]) * 1_000_000), None) if index in _RANGE_SECONDS else (None, None)

    def entry_filter(self) -> Callable[[LogEntry], bool] | None:
        """Return the text filter. If its regular expression is invalid, show the error and return None."""
        try:
            match = text_filter("" if self.loki_node else self.search_field.text().strip(), self.regex.isChecked())
        except re.error as error:
            self._show_error(_("Invalid regular expression: {reason}.").format(reason=error.msg))
            set_invalid(self.search_field, invalid=True)
            return None
        set_invalid(self.search_field, invalid=False)
        self._show_error("")
        return match

    def add_sources(self, logs: Iterable[NodeLogInventory]) -> None:
        for node_logs in logs:
            self.sources.add_items((source.id, source_label(source.id)) for source in node_logs.sources)


def _combo(texts: Iterable[str], name: str) -> QComboBox:
    widget = QComboBox()
    widget.addItems(list(texts))
    widget.setAccessibleName(name)
    widget.setToolTip(name)
    return widget


def _time_edit(name: str) -> QDateTimeEdit:
    widget = QDateTimeEdit(displayFormat="yyyy-MM-dd HH:mm:ss", calendarPopup=True)
    widget.setAccessibleName(name)
    return widget
