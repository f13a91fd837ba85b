"""Describe the engine's decisions as text, and run its rules on past values for a preview."""

from collections.abc import Callable, Iterable, Mapping
from functools import cache
from itertools import pairwise
from math import isfinite
from runpy import run_path
from typing import Any

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import raise_first_invalid
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.resources import bundled_path
from nasclustergui.core.units import format_count, format_decimal, format_duration, format_percent
from nasclustergui.subsystems.scaling.model import ScalingDecision, ScalingPolicy

METRIC_NAMES = {"cpu": N_("CPU"), "memory": N_("memory"), "query": N_("the query")}
# The keys are the codes that the engine on the nodes stores, so they cannot change.
REASON_TEXTS = {
    "high": N_("{metric} was at {value} for {time}, above {limit}"),
    "low": N_("{metric} was at {value} for {time}, below {limit}"),
    "minimum": N_("the minimum at this time of day is {limit}"),
    "maximum": N_("the maximum at this time of day is {limit}"),
    "fine": N_("{metric} is at {value}"),
    "soon": N_("{metric} is at {value}; the service is scaled if this lasts another {time}"),
    "cooldown": N_("{metric} is at {value}; the cooldown after the last change lasts another {time}"),
    "told": N_("{metric} is at {value}; the recommended change is listed under Decisions"),
    "flap": N_("with fewer replicas, {metric} would be at {value}, above {limit}"),
    "full": N_("{metric} is at {value}, but the service is at its maximum number of replicas"),
    "least": N_("{metric} is at {value}, but the service is at its minimum number of replicas"),
    "off": N_("the service was scaled to zero; scaling resumes once it has a replica"),
    "blind": N_("no measurements yet"),
}
ERROR_TEXTS = {
    "stopped": N_("All scaling was paused before the change was made."),
    "late": N_("No scaling engine could make the change within five minutes."),
    "changed": N_("Someone else changed the number of replicas in the meantime."),
    "number": N_("The query does not return a single number."),
    "prometheus": N_("No Prometheus server that covers all nodes is responding."),
    "policy": N_("The policy cannot be parsed."),
    "mode": N_("Only replicated services can be scaled."),
}


@cache
def _engine_rules() -> Mapping[str, Any]:
    """Load the rules that run on the nodes. The file is not a module, because it is sent there as text."""
    return run_path(str(bundled_path("scaling", "rules.py")))


def reason_text(record: Mapping[str, Any]) -> str:
    """Explain why the engine did or did not scale. Raises KeyError, TypeError or ValueError for an unknown format."""
    metric = record["metric"]
    reason = record["why"]
    format_value: Callable[[float], str] = format_decimal if metric == "query" else format_percent
    if reason in ("minimum", "maximum"):
        format_value = format_count
    value = format_value(record["value"])
    limit = format_value(record["limit"])
    time = format_duration(round(record["seconds"]))
    text = _(REASON_TEXTS[reason]).format(metric=_(METRIC_NAMES[metric]), value=value, limit=limit, time=time)
    return f"{text[:1].upper()}{text[1:]}."


def parse_decision(record: Mapping[str, Any]) -> ScalingDecision:
    """Parse a decision as the engine wrote it. Raises the same errors as `reason_text`."""
    record_keys = {"replicas_before": "before", "replicas_after": "after"}
    fields = {name: record[record_keys.get(name, name)] for name in ScalingDecision._fields if name != "reason"}
    fields.update(reason=reason_text(record), error=error_text(record["error"]))
    return ScalingDecision(**fields)


def error_text(error: str) -> str:
    """Translate one of the engine's error codes. Messages from Docker or Prometheus are returned unchanged."""
    return _(ERROR_TEXTS[error]) if error in ERROR_TEXTS else error


def clamp_to_limits(policy: ScalingPolicy, tasks: int, at: float) -> int:
    """Return the number of tasks after applying the policy's limits at that time, regardless of load."""
    minimum, maximum = _engine_rules()["replica_limits"](to_json_data(policy), at)
    return min(max(tasks, minimum), maximum) if tasks else 0


def simulate_policy(
    policy: ScalingPolicy, measurements: Iterable[tuple[float, float]], tasks: int
) -> tuple[ScalingDecision, ...]:
    """Return the decisions that the policy would have made, oldest first.

    CPU usage is adjusted to the simulated number of tasks; other metrics are used as recorded.

    Args:
        policy: The policy to simulate.
        measurements: (Unix time, value) pairs, oldest first. Gaps may be NaN.
        tasks: The initial number of tasks.
    """
    decide = _engine_rules()["decide"]
    change_type = _engine_rules()["Change"]
    from statistics import median

    policy_data = to_json_data(policy)
    points = [(at, value) for at, value in measurements if isfinite(value)]
    max_gap = 3 * median([later - earlier for earlier, later in pairwise(at for at, _value in points)] or [10.0])
    current_tasks = tasks
    samples: list[tuple[float, float]] = []
    changes: list[Any] = []
    decisions: list[ScalingDecision] = []
    for at, value in points:
        samples.append((at, value * tasks / current_tasks if policy.metric == "cpu" and current_tasks else value))
        evaluation = decide(policy_data, samples, current_tasks, changes, at, max_gap)
        if evaluation.after != current_tasks:
            record = {"metric": policy.metric, **evaluation._asdict(), "number": len(decisions) + 1, "at": at, "by": ""}
            decisions.append(
                parse_decision(
                    record | {"service": policy.service, "before": current_tasks, "state": "done", "error": ""}
                )
            )
            changes.append(change_type(at, current_tasks, evaluation.after))
            current_tasks = evaluation.after
    return tuple(decisions)


def validate_policy(policy: ScalingPolicy) -> None:
    """Raise InvalidInput for the first invalid field of the policy."""
    checks = {
        "service": (not policy.service, _("Specify a service.")),
        "metric": (policy.metric not in METRIC_NAMES, _("There is no such metric.")),
        "query": (policy.metric == "query" and not policy.query.strip(), _("Enter a PromQL query.")),
        "low": (not policy.low < policy.high, _("The scale-down threshold must be below the scale-up threshold.")),
        "minimum": (policy.minimum < 1, _("The minimum must be at least one replica.")),
        "maximum": (policy.maximum < policy.minimum, _("The maximum number of replicas cannot be below the minimum.")),
        "step": (policy.step < 1, _("The step must be at least one replica.")),
        "seconds": (min(policy.seconds, policy.cooldown) < 0, _("The duration cannot be negative.")),
        "hours": (
            any(not 1 <= limits.minimum <= limits.maximum for limits in policy.hours),
            _("Each schedule needs a minimum of at least 1 and a maximum that is not below it."),
        ),
    }
    raise_first_invalid(checks)
