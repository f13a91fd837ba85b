"""The page's tables: components, scrape targets, rules and silences."""

from collections import Counter
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from PySide6.QtWidgets import QFileDialog

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import N_, _, ngettext, pgettext
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.monitoring import columns
from nasclustergui.subsystems.monitoring.actions import (
    RECEIVERS_DIALOG,
    component_actions,
    rule_actions,
    silence_actions,
    target_actions,
)
from nasclustergui.subsystems.monitoring.alerts.notification_plans import (
    plan_set_unnamed_receivers,
)
from nasclustergui.subsystems.monitoring.alerts.status_text import format_value
from nasclustergui.subsystems.monitoring.alerts.suppression import current_silences
from nasclustergui.subsystems.monitoring.dashboards import export_dashboards
from nasclustergui.subsystems.monitoring.labels import describe_series
from nasclustergui.subsystems.monitoring.model import AlertRule, MonitoringState, ScrapeTarget
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.facts import Fact
from nasclustergui.ui.widgets.parts import Button, button


class ComponentsTable(ActionTable):
    """The monitoring components on each node."""

    filter_placeholder = N_("Filter nodes")

    def __init__(self, reader: BackgroundReader[Any], profile: Profile) -> None:
        actions = component_actions()
        tree = build_table(_("Monitoring components"), columns.node_columns(), flat=True, sort_by_severity=False)
        super().__init__(
            reader,
            profile,
            _("Loading the monitoring components…"),
            tree=tree,
            rows_factory=self._build_rows,
            actions=actions,
        )
        self.action_set.handlers["dashboards"] = self._export

    @staticmethod
    def _build_rows(state: MonitoringState, stale: bool) -> list[Row]:
        return build_rows(columns.node_columns(), state.nodes, lambda item: item.node, stale)

    def describe_row(self, row: Row) -> RowDescription:
        return RowDescription(_("Monitoring components"))

    def _export(self) -> None:
        if folder := QFileDialog.getExistingDirectory(self.window(), _("Folder for the dashboards")):
            try:
                n = len(export_dashboards(Path(folder)))
            except NasError as error:
                self.report_error(error)
            else:
                message = ngettext(
                    "Exported {n} Grafana dashboard to {folder}", "Exported {n} Grafana dashboards to {folder}", n
                )
                self.toast_requested.emit(DisplayState.OK, message.format(n=n, folder=folder))


class TargetsTable(ActionTable):
    """What Prometheus scrapes."""

    filter_placeholder = N_("Filter targets")

    state: MonitoringState  # None until the first poll

    def __init__(self, reader: BackgroundReader[Any], profile: Profile) -> None:
        actions = target_actions()
        tree = build_table(_("Targets"), columns.target_columns(), flat=True)
        super().__init__(
            reader, profile, _("Loading the scrape targets…"), tree=tree, rows_factory=self._build_rows, actions=actions
        )
        self._setup_button = button(
            _("Set up Prometheus…"), "primary", on_click=partial(self.command_requested.emit, "monitoring.setup")
        )

    @staticmethod
    def _build_rows(state: MonitoringState, stale: bool) -> list[Row]:
        return build_rows(columns.target_columns(), state.targets, _target_key(), stale)

    def describe_row(self, row: Row) -> RowDescription:
        return RowDescription(_("Target"))

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        if self.state.external_error:
            text = self.state.external_error
        elif self.state.has_prometheus:
            text = _("Prometheus is running, but has not reported any targets.")
        elif any(node.error for node in self.state.nodes):
            text = _("No Prometheus was found on the nodes that could be read.")
        else:
            text = _("Targets are the exporters that Prometheus scrapes. Prometheus is not running on any node.")
        return "target", _("No scrape targets"), text, [self._setup_button]


def _target_key() -> Callable[[ScrapeTarget], str]:
    """Return a row key function. Targets of a probing exporter share one address, so duplicates are numbered."""
    counts = Counter[str]()

    def key(target: ScrapeTarget) -> str:
        name = f"{target.scraped_by} {target.address} {target.job}"
        counts[name] += 1
        return f"{name} {counts[name]}"

    return key


class AlertRulesTable(ActionTable):
    """The alert rules and their current alerts."""

    filter_placeholder = N_("Filter rules")

    def __init__(self, reader: BackgroundReader[Any], profile: Profile) -> None:
        actions = rule_actions()
        tree = build_table(_("Rules"), _rule_columns(MonitoringState()), flat=True, sort_by_severity=False)
        super().__init__(
            reader, profile, _("Loading the rules…"), tree=tree, rows_factory=self._build_rows, actions=actions
        )
        self._new_button = self.action_set.create_button("new")
        self.details_pane = self.row_details.create_pane()
        self.details_stay_below = True

    def describe_row(self, row: Row) -> RowDescription:
        """Describe the rule in full, since its query and its advice rarely fit in the table."""
        assert isinstance(row.data, AlertRule)
        return RowDescription(_("Alert rule"), facts=_rule_facts(row.data))

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        text = _("A rule raises an alert when a metric crosses a threshold.")
        return "bell", _("No alert rules"), text, [self._new_button]

    @staticmethod
    def _build_rows(state: MonitoringState, stale: bool) -> list[Row]:
        return build_rows(_rule_columns(state), state.rules, lambda item: item.name, stale)

    def disabled_reason(self, plan_or_dialog_factory: Callable[..., Any] | None, *args: object) -> str:
        """Explain why an action is disabled. Receivers can only be edited while a managed Alertmanager is running."""
        if plan_or_dialog_factory is RECEIVERS_DIALOG:
            return super().disabled_reason(
                lambda state, cluster: plan_set_unnamed_receivers(state, state.receivers, None, cluster)
            )
        return super().disabled_reason(plan_or_dialog_factory, *args)

    def create_new(self) -> None:
        self.trigger_action("new")


def _rule_facts(rule: AlertRule) -> list[Fact]:
    severities = {Severity.CRITICAL: _("Critical"), Severity.WARN: _("Warning")}
    clear_threshold = "" if rule.clear_threshold is None else format_value(rule, rule.clear_threshold)
    facts = [
        Fact(_("Condition"), columns.rule_condition(rule)),
        Fact(_("Clear threshold"), clear_threshold),
        Fact(_("Severity"), severities.get(rule.severity, _("Info"))),
        Fact(_("Nodes"), ", ".join(rule.nodes) or _("all")),
        Fact(_("Advice"), rule.note),
    ]
    return facts if rule.metric else [*facts, Fact(_("Query"), " ".join(rule.query.split()))]


def _rule_columns(state: MonitoringState) -> Sequence[Column[AlertRule]]:
    def current_alerts(rule: AlertRule) -> tuple[str, str] | None:
        rule_alerts = [alert for alert in state.alerts if alert.rule == rule.name and rule.enabled]
        if names := ", ".join(
            describe_series(alert.subject, alert.labels) or rule.name for alert in rule_alerts if alert.firing
        ):
            return rule.severity.name.lower(), names
        return (DisplayState.WAITING, _("Pending")) if rule_alerts else None

    return (
        *columns.rule_columns(state),
        Column(_("Current alerts"), current_alerts, ColumnKind.STATE, width=150),
        Column(_("Advice"), lambda rule: rule.note or None, width=STRETCH),
    )


class SilencesTable(ActionTable):
    """The current silences. New ones are created in the name of `user`."""

    filter_placeholder = N_("Filter silences")

    def __init__(self, reader: BackgroundReader[Any], profile: Profile, user: str) -> None:
        actions = silence_actions(user)
        self._columns = columns.silence_columns()[:-1]  # The ID is only needed on the command line
        tree = build_table(_("Silences"), self._columns, flat=True, sort_by_severity=False)
        super().__init__(
            reader, profile, _("Loading the silences…"), tree=tree, rows_factory=self._build_rows, actions=actions
        )
        self._new_button = self.action_set.create_button("silence")

    def _build_rows(self, state: MonitoringState, stale: bool) -> list[Row]:
        return build_rows(self._columns, current_silences(state, wall_time()), lambda item: item.id, stale)

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        text = _("A silence holds back notifications for a while, for example during planned work.")
        return "bell-off", _("Nothing is silenced"), text, [self._new_button]

    def describe_row(self, row: Row) -> RowDescription:
        return RowDescription(pgettext("noun", "Silence"))

    def create_new(self) -> None:
        self.trigger_action("silence")
