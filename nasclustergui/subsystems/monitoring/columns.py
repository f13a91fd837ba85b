"""Table columns for monitoring, shared by the window and the command line.

The central node runs Alertmanager and the Prometheus that federates the others. "Managed" means set up by this
application.
"""

from collections.abc import Callable
from dataclasses import replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_duration
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import builtin_records, prometheus_only_rules
from nasclustergui.subsystems.monitoring.alerts.builtin.record import Measure
from nasclustergui.subsystems.monitoring.alerts.delivery import find_central_node, out_of_sync_rules
from nasclustergui.subsystems.monitoring.alerts.status_text import condition_text, format_value
from nasclustergui.subsystems.monitoring.alerts.suppression import silence_scope
from nasclustergui.subsystems.monitoring.labels import describe_series
from nasclustergui.subsystems.monitoring.model import (
    PROMETHEUS_SERVER,
    Alert,
    AlertRule,
    MonitoringComponent,
    MonitoringNode,
    MonitoringState,
    ScrapeTarget,
    Silence,
)
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState


def node_columns() -> tuple[Column[MonitoringNode], ...]:
    return (
        Column(_("Node"), lambda node_state: node_state.node, ColumnKind.NAME, width=160, icon="server"),
        Column(
            _("Running"),
            lambda node_state: (
                ", ".join(_component_text(component) for component in node_state.components if component.running)
                or None
            ),
            width=STRETCH,
        ),
        Column(_("Central"), _central_text, width=110),
        Column(_("Error"), lambda node_state: node_state.error or None, width=STRETCH),
    )


def _central_text(node_state: MonitoringNode) -> str | None:
    standby_nodes = node_state.component(PROMETHEUS_SERVER).central_and_standby[1:]
    if node_state.node in standby_nodes:
        return _("standby")
    return _("yes") if node_state.is_central else None


def _component_text(component: MonitoringComponent) -> str:
    return f"{component.name} {component.version}".rstrip() + (
        "" if component.is_managed_by_app else f" ({_('not managed')})"
    )


def target_columns() -> tuple[Column[ScrapeTarget], ...]:
    states = {
        True: (DisplayState.OK, _("Up")),
        False: (DisplayState.CRITICAL, _("Down")),
        None: (DisplayState.UNKNOWN, _("Not scraped yet")),
    }
    return (
        Column(_("Status"), lambda target: states[target.up], ColumnKind.STATE, width=120),
        Column(_("Node"), lambda target: target.node or None, width=120),
        Column(_("Address"), lambda target: target.address, ColumnKind.MONO, width=240),
        Column(_("Scraped by"), lambda target: target.scraped_by, width=120),
        Column(
            _("Last scrape"), lambda target: target.scraped_at or None, ColumnKind.TIME, width=110, hide_below_width=900
        ),
        Column(_("Error"), lambda target: target.error or None, width=STRETCH),
    )


def alert_columns(monitoring: MonitoringState) -> tuple[Column[Alert], ...]:
    rules = {rule.name: rule for rule in monitoring.rules}

    def state(alert: Alert) -> tuple[str, str]:
        if not alert.firing:
            return DisplayState.WAITING, _("Pending")
        is_critical = rules.get(alert.rule, AlertRule("")).severity is Severity.CRITICAL
        return (DisplayState.CRITICAL, _("Critical")) if is_critical else (DisplayState.WARNING, _("Warning"))

    return (
        Column(_("Status"), state, ColumnKind.STATE, width=170),
        Column(_("Rule"), lambda alert: alert.rule, width=140),
        Column(_("Subject"), lambda alert: describe_series(alert.subject, alert.labels) or None, width=STRETCH),
        Column(
            _("Value"),
            lambda alert: format_value(rules.get(alert.rule, AlertRule("")), alert.value),
            ColumnKind.NUMBER,
            width=110,
        ),
        Column(_("Since"), lambda alert: alert.since, ColumnKind.TIME, width=110),
    )


def _rule_states(state: MonitoringState) -> Callable[[AlertRule], tuple[str, str]]:
    """Return a function that gives a rule's status badge, depending on whether anything evaluates the rule."""
    prometheus_only = prometheus_only_rules()
    node_state = find_central_node(state)
    unloaded = out_of_sync_rules(state, node_state) if node_state is not None else []
    running = [other for other in state.nodes if other.component(PROMETHEUS_SERVER).running]
    managed_server_evaluates = node_state is not None and node_state in running and not node_state.error
    has_unmanaged_server = any(
        not other.error and not other.component(PROMETHEUS_SERVER).is_managed_by_app for other in running
    )
    may_have_server = any(other.error and (other in running or not other.components) for other in state.nodes)
    has_unmanaged_server |= bool(state.external_server) and not state.external_error
    may_have_server |= bool(state.external_error)

    def state_of(rule: AlertRule) -> tuple[str, str]:
        if rule.name in unloaded:
            return DisplayState.WARNING, _("Not loaded")
        if not rule.enabled:
            return DisplayState.STOPPED, _("Off")
        # The application evaluates metric rules itself, and PromQL rules by querying a server that it did not set up.
        evaluated_by_application = rule != prometheus_only.get(rule.name) and (rule.metric or has_unmanaged_server)
        if evaluated_by_application or managed_server_evaluates:
            return DisplayState.OK, _("Enabled")
        if may_have_server:
            return DisplayState.UNKNOWN, _("Unknown")
        return DisplayState.STOPPED, _("Not loaded") if running else _("Needs Prometheus")

    return state_of


def rule_condition(rule: AlertRule) -> str:
    """Describe when a rule fires, without its note: "CPU above 90 % for 15 min", or a query with its threshold."""
    if rule.metric:
        return condition_text(rule)
    measure = " ".join(rule.query.split())
    builtin = builtin_records().get(rule.name)
    if builtin and builtin.rule.query == rule.query:
        if isinstance(builtin.condition, Measure):
            measure = builtin.condition.title
        elif _comparison(rule) == _comparison(builtin.rule):
            return builtin.condition.format(time=format_duration(round(rule.for_seconds)))
    return condition_text(replace(rule, name=measure, note=""))  # Without a note, a rule is described by its name


def _comparison(rule: AlertRule) -> tuple[str, bool, float]:
    return rule.query, rule.fires_above, rule.threshold


def rule_columns(monitoring: MonitoringState) -> tuple[Column[AlertRule], ...]:
    state = _rule_states(monitoring)
    return (
        Column(_("Rule"), lambda rule: rule.name, ColumnKind.NAME, width=150, icon="bell"),
        Column(_("Status"), state, ColumnKind.STATE, width=160),
        Column(_("Condition"), rule_condition, width=STRETCH, tip=lambda rule: rule.query),
        Column(_("Nodes"), lambda rule: ", ".join(rule.nodes) or _("all"), width=90),
    )


def silence_columns() -> tuple[Column[Silence], ...]:
    return (
        Column(_("Scope"), silence_scope, width=STRETCH),
        Column(_("From"), lambda silence: silence.starts_at, ColumnKind.TIME, width=110),
        Column(_("Until"), lambda silence: silence.ends_at, ColumnKind.TIME, width=110),
        Column(_("Created by"), lambda silence: silence.created_by, width=140),
        Column(_("Reason"), lambda silence: silence.reason, width=STRETCH),
        Column(_("ID"), lambda silence: silence.id, ColumnKind.MONO, width=130),
    )
