"""The dialog for creating and editing an alert rule."""

from collections.abc import Iterable
from dataclasses import replace

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import format_duration
from nasclustergui.subsystems.monitoring.alerts.rule_plans import plan_save_rule
from nasclustergui.subsystems.monitoring.alerts.rules import RulePreview
from nasclustergui.subsystems.monitoring.alerts.status_text import preview_text
from nasclustergui.subsystems.monitoring.dialogs import MonitoringDialogContext, parse_node_names
from nasclustergui.subsystems.monitoring.metrics import PERCENT, node_metrics
from nasclustergui.subsystems.monitoring.model import AlertRule, MonitoringState
from nasclustergui.ui.plans.state_form import StateForm
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.parts import Label, combo, side_by_side

PREVIEW_DAYS = 7  # Days of history that the preview covers
_MEGA = 1e6
_PREVIEW_DELAY_MS = 400  # After the last edit
_DURATIONS = (0, 60, 300, 600, 900, 1800, 3600, 6 * 3600)


class RuleDialog(StateForm[MonitoringState]):
    """Edits the rule `name`, or creates one, optionally from a `query`. Previews when it would have fired recently."""

    def __init__(self, context: MonitoringDialogContext, name: str = "", query: str = "") -> None:
        title = _("Edit rule {name}").format(name=name) if name else _("New rule")
        description = _("An alert fires when a metric stays beyond its threshold.")
        super().__init__(context, title, description, QSize(680, 0))
        matching = (rule for rule in context.state.rules if rule.name == name)
        rule = next(matching, AlertRule("", query=query) if query else AlertRule("", "cpu_percent", threshold=90.0))
        self._context = context
        self._previewed_rule = AlertRule("")
        self._preview_job = Job("")
        self.name = QLineEdit(rule.name)
        self.query = QLineEdit(rule.query)
        self.name.setEnabled(not name)
        metric_items = [(f"{item.title} ({_unit(item.id)})", item.id) for item in node_metrics().values()]
        self.metric_combo = _combo_with_selection([*metric_items, (_("PromQL query"), "")], rule.metric)
        self.condition_combo = _combo_with_selection([(_("above"), True), (_("below"), False)], rule.fires_above)
        self.threshold = QLineEdit(_format_threshold(rule.metric, rule.threshold))
        self.clear_threshold = QLineEdit(_format_threshold(rule.metric, rule.clear_threshold))
        durations = sorted({*_DURATIONS, rule.for_seconds})
        self.duration_combo = _combo_with_selection(
            [(format_duration(item) if item else _("immediately"), item) for item in durations], rule.for_seconds
        )
        severities = [
            (_("Info"), int(Severity.INFO)),
            (_("Warning"), int(Severity.WARN)),
            (_("Critical"), int(Severity.CRITICAL)),
        ]
        self.severity = _combo_with_selection(severities, int(rule.severity))
        self.nodes = QLineEdit(", ".join(rule.nodes))
        self.note = QLineEdit(rule.note)
        self.enabled = QCheckBox(_("Enabled"))
        self.enabled.setChecked(rule.enabled)
        self.revalidate_on_change(self.enabled)
        self.preview = Label("", "body", "text_secondary", wrap=True)
        self._preview_timer = single_shot_timer(self, _PREVIEW_DELAY_MS, self._update_preview)
        self.finished.connect(lambda _result: self._preview_job.cancel())
        clear = _("Leave empty to use the threshold")
        self._query_field = self.add_field("query", _("Query"), self.query, _("Requires Prometheus"))
        self.build_form(
            side_by_side(
                self.add_field("name", _("Name"), self.name), self.add_field("metric", _("Metric"), self.metric_combo)
            ),
            self._query_field,
            side_by_side(
                self.add_field("above", _("Condition"), self.condition_combo),
                self.add_field("limit", _("Threshold"), self.threshold),
                self.add_field("seconds", _("Duration"), self.duration_combo),
            ),
            side_by_side(
                self.add_field("clear", _("Clear threshold"), self.clear_threshold, clear),
                self.add_field("severity", _("Severity"), self.severity),
            ),
            self.add_field("nodes", _("Nodes"), self.nodes, _("Leave empty for all")),
            self.add_field("note", _("Note for recipients"), self.note),
            self.enabled,
            self.preview,
        )

    def rule(self) -> AlertRule:
        """Build the rule from the form. Raises InvalidInput."""
        metric = self.metric_combo.currentData()
        limit = _parse_threshold(self.threshold, self.metric_combo, "limit")
        return AlertRule(
            name=self.name.text().strip(),
            metric=metric,
            query="" if metric else self.query.text().strip(),
            fires_above=self.condition_combo.currentData(),
            threshold=limit,
            clear_threshold=_parse_threshold(self.clear_threshold, self.metric_combo, "clear")
            if self.clear_threshold.text().strip()
            else None,
            for_seconds=self.duration_combo.currentData(),
            severity=Severity(self.severity.currentData()),
            nodes=parse_node_names(self._context.profile, self.nodes.text()),
            enabled=self.enabled.isChecked(),
            note=self.note.text().strip(),
        )

    def make_plan(self) -> Plan:
        return plan_save_rule(self._context.state, self.rule(), self._cluster_name)

    def refresh(self) -> None:
        """Validate the form and schedule a new preview for when typing stops."""
        self._query_field.setVisible(not self.metric_combo.currentData())
        super().refresh()
        self._preview_timer.start()

    def _update_preview(self) -> None:
        try:
            rule = replace(self.rule(), name="", note="", severity=Severity.WARN, enabled=True)
        except NasError:
            return
        if rule == self._previewed_rule or not (rule.metric or rule.query):
            return
        self._preview_job.cancel()
        self._previewed_rule = rule
        self.preview.set_text(_("Checking the last few days…"))
        self._preview_job = self._context.reader.read(
            self,
            lambda manager, job: manager.preview_rule(rule, PREVIEW_DAYS, job),
            self._show_preview,
            self._on_failed,
        )

    def _show_preview(self, result: RulePreview) -> None:
        self.preview.set_text(preview_text(result, PREVIEW_DAYS))

    def _on_failed(self, error: NasError) -> None:
        self.preview.set_text(error.message_with_hint)


def _combo_with_selection(items: Iterable[tuple[str, object]], selected: object) -> QComboBox:
    items = list(items)
    widget = combo(items)
    widget.setCurrentIndex([data for _text, data in items].index(selected))
    return widget


def _unit(metric: str) -> str:
    """Return the unit in which thresholds for this metric are entered."""
    return "%" if metric not in node_metrics() or node_metrics()[metric].unit == PERCENT else "MB/s"


def _format_threshold(metric: str, value: float | None) -> str:
    return "" if value is None else f"{value / (_MEGA if _unit(metric) != '%' else 1):.15g}"


def _parse_threshold(editor: QLineEdit, metric: QComboBox, field: str) -> float:
    try:
        value = float(editor.text().replace(",", "."))
    except ValueError as error:
        raise InvalidInput(_("The threshold must be a number."), field=field) from error
    return value if _unit(metric.currentData()) == "%" else float(f"{value * _MEGA:.15g}")
