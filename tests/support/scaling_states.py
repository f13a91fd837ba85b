"""Sample scaling states."""

import time
from dataclasses import replace

from nasclustergui.subsystems.scaling.model import (
    PolicyStatus,
    ScalingDecision,
    ScalingEngineStatus,
    ScalingPolicy,
    ScalingState,
    ScheduledLimits,
    ServiceUsage,
)

WEB = ScalingPolicy("web", maximum=6, hours=(ScheduledLimits((0, 1, 2, 3, 4), 480, 1080, 2, 6),), observe_only=False)


def active_scaling() -> ScalingState:
    """Return a state with three engines and three policies: one active, one observing and one faulty."""
    now = time.time()
    engines = tuple(
        ScalingEngineStatus(
            node=f"node{n}",
            installed_version=1,
            up_to_date=True,
            running=True,
            is_leader=n == 1,
            reported_at=now,
            is_swarm_manager=True,
            in_swarm=True,
        )
        for n in (1, 2, 3)
    )
    reason = "CPU was at 84 % for 1 min, above 70 %."
    decisions = (
        ScalingDecision(
            number=3,
            at=now - 300,
            service="web",
            replicas_before=2,
            replicas_after=3,
            value=84.0,
            state="done",
            reason=reason,
            by="node1",
        ),
        ScalingDecision(
            number=2,
            at=now - 900,
            service="media",
            replicas_before=1,
            replicas_after=2,
            value=91.0,
            state="observed",
            reason=reason,
            by="node1",
        ),
        ScalingDecision(
            number=1,
            at=now - 7200,
            service="web",
            replicas_before=1,
            replicas_after=2,
            value=75.0,
            state="failed",
            reason=reason,
            by="node1",
            error="No scaling engine could make the change within five minutes.",
        ),
    )
    standings = (
        PolicyStatus("web", 3, "CPU is at 43 %."),
        PolicyStatus("media", 1, "CPU is at 91 %; the recommended change is listed under Decisions."),
        PolicyStatus("mail", text="The query does not return a single number.", has_error=True),
    )
    policies = (WEB, ScalingPolicy("media"), ScalingPolicy("mail", "query", "up", 9, 1))
    uses = ServiceUsage("media", 1, 91.0, 20.0), ServiceUsage("web", 3, 43.0, 30.0)
    return ScalingState(engines, policies, decisions, standings, uses, read_at=now)


def engine_problem_states() -> dict[str, ScalingState]:
    """Return states with a failing engine and with an engine too old for current Docker."""
    state = active_scaling()
    first, second, third = state.engines
    failing = second._replace(reported_at=0.0, error="Docker: [Errno 111] Connection refused")
    return {
        "an engine runs and fails": replace(state, engines=(first, failing, third)),
        "an engine is outdated": replace(
            state, engines=(first._replace(installed_version=4, up_to_date=False), second, third)
        ),
    }
