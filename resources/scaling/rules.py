"""Decide how many replicas a service should have. Used by the engine on the nodes and by the application's preview.

Pure functions that need only the standard library. A policy is a `ScalingPolicy` in its stored form.
"""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

HOUR = 3600.0
RETRY_SECONDS = 60.0  # seconds before a change that failed or was reverted is tried again


class Change(NamedTuple):
    """An earlier change of the replica count. `only_observed` means that it was recorded but not applied."""

    at: float
    before: int
    after: int
    only_observed: bool = False


class Evaluation(NamedTuple):
    """The result of evaluating a policy. The field names and codes are stored, so they cannot change.

    Attributes:
        after: The replica count that the service should have.
        why: The reason for a change: "high", "low", "minimum" or "maximum". Or the reason for none: "fine" (within the
            thresholds), "soon" (not beyond one for long enough), "cooldown", "flap" (fewer replicas would exceed the
            upper threshold), "full" (at the maximum), "least" (at the minimum), "told" (already recorded), "off"
            (scaled to zero) or "blind" (no measurements).
        value: The measured value.
        limit: The threshold that it was compared with.
        seconds: How long the threshold has been crossed, or how long there is still to wait.
    """

    after: int
    why: str
    value: float = 0.0
    limit: float = 0.0
    seconds: float = 0.0


def decide(
    policy: Mapping[str, Any],
    history: Sequence[tuple[float, float]],
    replicas: int,
    changes: Sequence[Change],
    now: float,
    max_gap: float = 30.0,
) -> Evaluation:
    """Evaluate a policy, taking the cooldown after earlier changes into account.

    Args:
        history: The (Unix time, value) measurements, oldest first.
        replicas: The current replica count.
        changes: The service's recent changes, oldest first.
        max_gap: Measurements that are more seconds apart do not count as continuous.
    """
    desired = _evaluate_load(policy, history, replicas, now, max_gap)
    if not policy["observe"]:  # decisions from observe mode start no cooldown
        changes = [change for change in changes if not change.only_observed]
    if desired.after == replicas or not changes:
        return desired
    last = changes[-1]
    elapsed = abs(now - last.at)  # the previous leader's clock may differ
    if (last.before, last.after) == (replicas, desired.after) and elapsed < (
        HOUR if last.only_observed else RETRY_SECONDS
    ):
        return desired._replace(after=replicas, why="told")
    if desired.why in ("minimum", "maximum"):
        return desired
    cooldown = policy["cooldown"]
    if desired.after < replicas:  # spare replicas cost little, so keep them longer after flapping
        cooldown *= 2 ** min(_count_reversals([change for change in changes if now - change.at < HOUR]), 3)
    return (
        desired if elapsed >= cooldown else desired._replace(after=replicas, why="cooldown", seconds=cooldown - elapsed)
    )


def replica_limits(policy: Mapping[str, Any], now: float) -> tuple[int, int]:
    """Return the minimum and maximum replica count at that time, in this machine's time zone."""
    local_time = time.localtime(now)
    minute = local_time.tm_hour * 60 + local_time.tm_min
    yesterday = (local_time.tm_wday - 1) % 7
    for period in policy["hours"]:
        days = period["days"]
        begins = period["begins"]
        ends = period["ends"]
        is_overnight = ends <= begins
        today = local_time.tm_wday in days and begins <= minute and (is_overnight or minute < ends)
        if today or (is_overnight and yesterday in days and minute < ends):
            return period["minimum"], period["maximum"]
    return policy["minimum"], policy["maximum"]


def _evaluate_load(
    policy: Mapping[str, Any], history: Sequence[tuple[float, float]], replicas: int, now: float, max_gap: float
) -> Evaluation:
    """Evaluate a policy without regard to earlier changes."""
    if replicas == 0:
        return Evaluation(0, "off")  # it was stopped on purpose
    minimum, maximum = replica_limits(policy, now)
    if replicas < minimum:
        return Evaluation(minimum, "minimum", replicas, minimum)
    if replicas > maximum:
        return Evaluation(max(maximum, minimum), "maximum", replicas, maximum)
    if not history or now - history[-1][0] > max_gap:
        return Evaluation(replicas, "blind")
    value = history[-1][1]
    high = policy["high"]
    low = policy["low"]
    if low <= value <= high:
        return Evaluation(replicas, "fine", value, high)
    above = value > high
    limit = high if above else low
    duration = _seconds_beyond(history, limit, above=above, max_gap=max_gap, required=policy["seconds"])
    if duration < policy["seconds"]:
        return Evaluation(replicas, "soon", value, limit, policy["seconds"] - duration)
    if above:
        after = min(replicas + policy["step"], maximum)
        return Evaluation(after, "high" if after > replicas else "full", value, limit, duration)
    after = max(replicas - policy["step"], minimum)
    needed = int(value * replicas / high) + 1 if high > 0 else replicas  # to stay below the upper threshold
    if after < replicas <= needed:
        return Evaluation(replicas, "flap", value * replicas / after, high, duration)
    after = max(after, needed)
    return (
        Evaluation(after, "low", value, limit, duration)
        if after < replicas
        else Evaluation(replicas, "least", value, limit, duration)
    )


def _seconds_beyond(
    history: Sequence[tuple[float, float]], limit: float, *, above: bool, max_gap: float, required: float
) -> float:
    """Return how long the value has been continuously beyond the limit. Counting stops at `required`."""
    newest = history[-1][0]
    since = newest
    for at, value in reversed(history):
        if since - at > max_gap or (value <= limit if above else value >= limit):
            break
        since = at
        if newest - since >= required:
            break
    return newest - since


def _count_reversals(changes: Sequence[Change]) -> int:
    directions = [change.after > change.before for change in changes]
    return sum(earlier != later for earlier, later in zip(directions, directions[1:]))
