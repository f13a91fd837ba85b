"""Table columns for policies, decisions and engines, shared by the window and the command line."""

from collections.abc import Callable
from typing import TYPE_CHECKING, NamedTuple

from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.units import format_decimal, format_duration, format_percent
from nasclustergui.subsystems.scaling.model import ScalingDecision, ScalingEngineStatus, ScalingPolicy, ScalingState
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState

if TYPE_CHECKING:
    from nasclustergui.subsystems.scaling.history import PolicyPreview


class PolicyRow(NamedTuple):
    """A policy with its current status.

    Attributes:
        badge: The `DisplayState` and the text of its status.
        task_count: The service's number of tasks; 0 if it is unknown.
        explanation: The leading engine's explanation of why it does or does not scale the service.
    """

    policy: ScalingPolicy
    badge: tuple[str, str]
    task_count: int = 0
    explanation: str = ""


def mode_text(policy: ScalingPolicy) -> str:
    if not policy.enabled:
        return _("Off")
    return _("Observing") if policy.observe_only else _("Active")


def target_range_text(policy: ScalingPolicy) -> str:
    """Describe the target range, such as "CPU 25 % to 70 %"."""
    format_value: Callable[[float], str] = format_decimal if policy.metric == "query" else format_percent
    metric_name = {"cpu": _("CPU"), "memory": _("Memory"), "query": _("Query")}[policy.metric]
    return _("{metric} {low} to {high}").format(
        metric=metric_name, low=format_value(policy.low), high=format_value(policy.high)
    )


def _no_leader_text(state: ScalingState) -> str:
    running = [engine for engine in state.engines if engine.running]
    if any(engine.is_failing for engine in running):
        return _("Scaling engine failing")
    return _("No leader") if running else _("No scaling engine")


def _policy_badge(scaling: ScalingState, policy: ScalingPolicy, *, faulty: bool) -> tuple[DisplayState, str]:
    if policy.enabled and scaling.pause:
        return DisplayState.STOPPED, _("Paused")
    if policy.enabled and not scaling.leader:
        return DisplayState.WARNING, _no_leader_text(scaling)
    if faulty:
        return DisplayState.WARNING, _("Faulty")
    if not policy.enabled:
        return DisplayState.STOPPED, mode_text(policy)
    return DisplayState.INFO if policy.observe_only else DisplayState.OK, mode_text(policy)


def policy_rows(scaling: ScalingState) -> list[PolicyRow]:
    statuses = {item.service: item for item in scaling.statuses}
    rows = []
    for policy in scaling.policies:
        status = statuses.get(policy.service)
        badge = _policy_badge(scaling, policy, faulty=status is not None and bool(status.has_error))
        rows.append(PolicyRow(policy, badge, scaling.task_count(policy.service), status.text if status else ""))
    return rows


def policy_columns() -> tuple[Column[PolicyRow], ...]:
    return (
        Column(
            _("Service"),
            lambda row: row.policy.service,
            ColumnKind.NAME,
            width=170,
            icon="trending-up",
            bold=lambda _row: True,
        ),
        Column(_("Status"), lambda row: row.badge, ColumnKind.STATE, width=200),
        Column(_("Tasks"), lambda row: str(row.task_count) if row.task_count else None, ColumnKind.NUMBER, width=70),
        Column(_("Limits"), lambda row: f"{row.policy.minimum}–{row.policy.maximum}", ColumnKind.NUMBER, width=80),
        Column(_("Target range"), lambda row: target_range_text(row.policy), width=190, hide_below_width=900),
        Column(_("Details"), lambda row: row.explanation or None, ColumnKind.ELIDED, width=STRETCH),
    )


def decision_columns() -> tuple[Column[ScalingDecision], ...]:
    states = {
        "observed": (DisplayState.INFO, _("Observed")),
        "wanted": (DisplayState.BUSY, _("In progress")),
        "done": (DisplayState.OK, _("Done")),
        "failed": (DisplayState.CRITICAL, _("Failed")),
    }
    return (
        Column(_("Time"), lambda decision: decision.at, ColumnKind.TIME, width=105),
        Column(_("Service"), lambda decision: decision.service, width=100),
        Column(
            _("Tasks"),
            lambda decision: f"{decision.replicas_before} → {decision.replicas_after}",
            ColumnKind.NUMBER,
            width=80,
        ),
        Column(
            _("Status"),
            lambda decision: states.get(decision.state, (DisplayState.UNKNOWN, decision.state)),
            ColumnKind.STATE,
            width=140,
        ),
        Column(
            _("Reason"),
            lambda decision: join_sentences(decision.reason, decision.error),
            ColumnKind.ELIDED,
            width=STRETCH,
        ),
    )


def engine_columns() -> tuple[Column[ScalingEngineStatus], ...]:
    return (
        Column(
            _("Node"),
            lambda engine: engine.node,
            ColumnKind.NAME,
            width=STRETCH,
            icon="server",
            tip=lambda engine: engine.error,
        ),
        Column(_("Engine"), _engine_badge, ColumnKind.STATE, width=150),
    )


def _engine_badge(engine: ScalingEngineStatus) -> tuple[str, str]:
    if not engine.installed_version:
        return (DisplayState.UNKNOWN, _("Not read")) if engine.error else (DisplayState.STOPPED, _("None"))
    if not engine.running:
        return DisplayState.WARNING, _("Stopped")
    if not engine.reported_at:
        return DisplayState.WARNING, _("Not reporting")
    if not engine.up_to_date:
        return DisplayState.INFO, _("Other version")
    if engine.is_leader:
        return DisplayState.OK, _("Leader")
    return DisplayState.OK, _("Standby") if engine.is_swarm_manager else _("Collecting metrics")


def preview_text(preview: PolicyPreview) -> str:
    """Summarize how often the policy would have scaled the service, and the peak number of replicas."""
    time = format_duration(round(preview.until - preview.since))
    n = len(preview.decisions)
    if not n:
        return _("In the last {time}, this policy would have changed nothing.").format(time=time)
    text = ngettext(
        "In the last {time}, this policy would have scaled the service once (maximum replicas: {maximum}).",
        "In the last {time}, this policy would have scaled the service {n} times (maximum replicas: {maximum}).",
        n,
    )
    return text.format(
        time=time, n=n, maximum=max(max(item.replicas_before, item.replicas_after) for item in preview.decisions)
    )
