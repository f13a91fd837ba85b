"""Evaluate alert rules on current and past values."""

import math
from collections.abc import Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Any, NamedTuple

from nasclustergui.core.metrics import NodeMetricsSample
from nasclustergui.subsystems.monitoring.labels import SeriesIdentity
from nasclustergui.subsystems.monitoring.metrics import node_metrics
from nasclustergui.subsystems.monitoring.model import Alert, AlertRule, Labels

if TYPE_CHECKING:
    import numpy as np  # For types only, so that the status command starts without numpy
    import numpy.typing as npt

    from nasclustergui.core.series import TimeArray

    Samples = tuple[TimeArray, npt.NDArray[np.floating[Any]]]


class FiringPeriod(NamedTuple):
    """A period in which a rule would have fired. `since` is when the condition began to hold; both are Unix times."""

    subject: str
    since: float
    until: float
    labels: Labels = ()


class RulePreview(NamedTuple):
    """The result of evaluating a rule on past values.

    `since` is the time of the oldest value, None if there is none.
    """

    periods: tuple[FiringPeriod, ...] = ()
    since: float | None = None


def current_values(rules: Iterable[AlertRule], samples: Mapping[str, NodeMetricsSample]) -> dict[str, dict[str, float]]:
    """Return rule name → node → current value. PromQL rules are left out."""
    metrics_by_id = node_metrics()
    return {
        rule.name: {node: metrics_by_id[rule.metric].value_of(sample) for node, sample in samples.items()}
        for rule in rules
        if rule.metric in metrics_by_id
    }


def _as_identity(key: str | SeriesIdentity) -> SeriesIdentity:
    return key if isinstance(key, SeriesIdentity) else SeriesIdentity(key)


def evaluate_rules[Key: (str, SeriesIdentity)](
    rules: Iterable[AlertRule], values: Mapping[str, Mapping[Key, float]], before: Iterable[Alert], now: float
) -> tuple[Alert, ...]:
    """Return the pending and firing alerts.

    `values` maps rule → series → value; NaN keeps the previous result. `before` is the result of the previous, recent
    evaluation. A series without a value raises no alert.
    """
    previous_alerts = {(alert.rule, alert.subject, alert.labels): alert for alert in before}

    def generate_alerts() -> Iterator[Alert]:
        for rule in rules:
            for key, value in values.get(rule.name, {}).items() if rule.enabled else ():
                subject, labels = _as_identity(key)
                previous = previous_alerts.get((rule.name, subject, labels))
                was_firing = previous is not None and previous.firing
                if rule.nodes and subject not in rule.nodes:
                    continue
                if math.isnan(value) and previous is not None:
                    yield previous
                elif _exceeds_threshold(rule, value, firing=was_firing):
                    since = previous.since if previous is not None else now
                    firing = was_firing or now - since >= rule.for_seconds
                    yield Alert(rule=rule.name, subject=subject, value=value, since=since, firing=firing, labels=labels)

    return tuple(generate_alerts())


def _exceeds_threshold(rule: AlertRule, value: float, *, firing: bool) -> bool:
    """Return whether the condition holds: against the threshold while pending, and the clear threshold while
    firing.
    """
    limit = rule.clear_threshold if firing and rule.clear_threshold is not None else rule.threshold
    return value > limit if rule.fires_above else value < limit


def preview_on_history[Key: (str, SeriesIdentity)](rule: AlertRule, history: Mapping[Key, Samples]) -> RulePreview:
    """Evaluate a rule on past values."""
    since = min((float(times[0]) for times, _values in history.values() if len(times)), default=None)
    return RulePreview(firing_periods(rule, history), since)


def firing_periods[Key: (str, SeriesIdentity)](
    rule: AlertRule, history: Mapping[Key, Samples]
) -> tuple[FiringPeriod, ...]:
    """Return the periods in which the rule would have fired, oldest first. Gaps in the data are not interpolated."""
    periods = [
        period
        for key, samples in history.items()
        for period in _series_firing_periods(rule, _as_identity(key), samples)
    ]
    return tuple(sorted(periods, key=lambda period: period.since))


def _series_firing_periods(rule: AlertRule, series: SeriesIdentity, samples: Samples) -> Iterator[FiringPeriod]:
    times, values = samples
    if rule.nodes and series.subject not in rule.nodes:
        return
    if not (values > rule.threshold if rule.fires_above else values < rule.threshold).any():
        return
    since: float | None = None
    last = math.nan
    firing = False
    for at, value in zip((*times.tolist(), math.nan), (*values.tolist(), math.nan), strict=True):
        if _exceeds_threshold(rule, value, firing=firing):
            since = at if since is None else since
            last = at
            firing = at - since >= rule.for_seconds
        elif since is not None:
            if firing:
                yield FiringPeriod(series.subject, since, last if math.isnan(value) else at, series.labels)
            since = None
            firing = False
