"""Describe alerts, rule conditions and rule previews as text."""

from collections.abc import Collection, Iterator, Sequence

from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.units import (
    format_byte_rate,
    format_count,
    format_decimal,
    format_duration,
    format_percent,
    short_time,
)
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import default_rules, prometheus_only_rules
from nasclustergui.subsystems.monitoring.alerts.rules import FiringPeriod, RulePreview
from nasclustergui.subsystems.monitoring.labels import describe_series, problem_key_suffix
from nasclustergui.subsystems.monitoring.metrics import PERCENT, node_metrics
from nasclustergui.subsystems.monitoring.model import AlertRule, MonitoringState

MAX_LISTED_PERIODS = 5  # In a preview
_LATE_START_TOLERANCE = 3600.0  # Seconds; the preview mentions it if the data starts this much later than requested


def format_number(value: float) -> str:
    """Format a value whose unit is unknown."""
    return format_count(value) if abs(value) >= 1000 or value % 1 == 0 else format_decimal(value, 3)


def format_value(rule: AlertRule, value: float) -> str:
    """Format a value in the unit of the rule's metric, if that is known."""
    metric = node_metrics().get(rule.metric)
    if metric is None:
        return format_number(value)
    return format_percent(value) if metric.unit == PERCENT else format_byte_rate(value)


def condition_text(rule: AlertRule) -> str:
    """Describe a rule's condition, such as "CPU above 90 % for 15 min".

    A PromQL rule is described by its note, if any.
    """
    metric = node_metrics().get(rule.metric)
    if metric is None and rule.note:
        return rule.note
    if rule.for_seconds:
        template = (
            _("{metric} above {limit} for {time}") if rule.fires_above else _("{metric} below {limit} for {time}")
        )
    else:
        template = _("{metric} above {limit}") if rule.fires_above else _("{metric} below {limit}")
    metric_name = metric.title if metric is not None else rule.name
    return template.format(
        metric=metric_name, limit=format_value(rule, rule.threshold), time=format_duration(rule.for_seconds)
    )


def alert_problems(state: MonitoringState, unreachable: Collection[str]) -> Iterator[Problem]:
    """Yield a problem for each firing alert, except for conditions that the application already reports by itself."""
    rules = {rule.name: rule for rule in state.rules}
    prometheus_only = prometheus_only_rules()
    builtin = default_rules()
    for alert in state.alerts:
        rule = rules.get(alert.rule)
        if (
            not alert.firing
            or alert.subject in unreachable
            or (rule and _condition_key(rule) == _condition_key(prometheus_only.get(rule.name)))
        ):
            continue
        rule = rule or AlertRule(alert.rule, severity=Severity.INFO if alert.informational else Severity.WARN)
        subject = describe_series(alert.subject, alert.labels)
        names = {"rule": rule.name, "subject": subject, "value": format_value(rule, alert.value)}
        title = _("{rule}: {subject} is at {value}") if subject else _("{rule}: the value is {value}")
        if metric := node_metrics().get(rule.metric):
            title = _("{subject}: {metric} is at {value}")
            names["metric"] = metric.title
        elif rule == builtin.get(rule.name):
            title = "{rule}: {subject}"  # a built-in rule's note is more informative than its value
        is_node = any(node_state.node == alert.subject for node_state in state.nodes)
        action = Action("terminal.open", alert.subject, _("Open terminal"))
        if not is_node:
            action = Action("page", "monitoring", _("Show charts"))
        elif rule.metric == "cpu_percent" or rule.name == "disk-waits":
            action = Action("nodes.activity", alert.subject, _("Why is it slow?"))
        elif "disk" in rule.name or rule.metric in ("disk_percent", "fullest_percent"):
            action = Action("nodes.disks", alert.subject, _("Show disks"))
        is_known_rule = alert.rule in rules
        description = condition_text(rule) if is_known_rule else ""
        source = _("Reported by Prometheus.") if alert.from_prometheus or not is_known_rule else ""
        text = join_sentences(rule.note if rule.note != description else "", description, source)
        key = f"monitoring/{rule.name}/{alert.subject}{problem_key_suffix(alert.labels)}"
        yield Problem(
            key=key,
            severity=rule.severity,
            title=title.format(**names),
            text=text,
            action=action,
            subject=alert.subject,
            since=alert.since,
        )


def _condition_key(rule: AlertRule | None) -> tuple[object, ...]:
    """Return what the rule checks, ignoring duration, severity and wording."""
    return (rule.metric, rule.query, rule.fires_above, rule.threshold) if rule else ()


def preview_text(result: RulePreview, days: int) -> str:
    """Summarize a preview, such as "This rule would have fired 3 times in the last 7 days: node1 (21 Nov 03:02, 12 min)
    …".
    """
    if result.since is None:
        return _("There are no past metrics to preview this rule on.")
    caveat = _("However, metrics are only available from {time}.").format(time=short_time(result.since))
    starts_late = result.since > wall_time() - days * 86400 + _LATE_START_TOLERANCE
    return join_sentences(_periods_text(result.periods, days), caveat if starts_late else "")


def _periods_text(periods: Sequence[FiringPeriod], days: int) -> str:
    if not periods:
        return ngettext(
            "This rule would not have fired in the last day.",
            "This rule would not have fired in the last {n} days.",
            days,
        ).format(n=days)
    listed = ", ".join(
        (
            f"{describe_series(period.subject, period.labels)} ({short_time(period.since)}, "
            f"{format_duration(period.until - period.since)})"
        ).lstrip()
        for period in periods[-MAX_LISTED_PERIODS:]
    )
    ending = " …" if len(periods) > MAX_LISTED_PERIODS else "."
    times = ngettext("{n} time", "{n} times", len(periods)).format(n=len(periods))
    span = ngettext("the last day", "the last {n} days", days).format(n=days)
    return _("This rule would have fired {times} in {span}: {occurrences}").format(
        times=times, span=span, occurrences=listed + ending
    )
