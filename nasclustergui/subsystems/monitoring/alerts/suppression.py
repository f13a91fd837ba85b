"""Decide whether a problem's notifications are suppressed by a silence or an acknowledgement."""

from collections.abc import Iterator

from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.monitoring.alerts.delivery import find_central_node, missing_silences
from nasclustergui.subsystems.monitoring.alerts.matchers import is_about_storage
from nasclustergui.subsystems.monitoring.model import Acknowledgement, MonitoringState, Silence

ACKNOWLEDGEMENT_SECONDS = 86400.0  # Seconds until an acknowledgement expires


def suppression_reason(state: MonitoringState, problem: Problem, at: float) -> str:
    """Return a sentence that explains why the problem is suppressed at that Unix time, or "" if it is not."""
    suppression = find_suppression(state, problem, at)
    if isinstance(suppression, Silence):
        text = _("Silenced until {time} by {person}: {reason}")
        text = text.format(
            time=short_time(suppression.ends_at, at), person=suppression.created_by, reason=suppression.reason
        )
        node_state = find_central_node(state)
        if node_state is not None and suppression in missing_silences(state, node_state, at):
            return join_sentences(
                text, _("Alertmanager does not have this silence, so email and webhook notifications continue.")
            )
        return text
    if isinstance(suppression, Acknowledgement):
        text = _("Acknowledged by {person} at {time}.").format(
            person=suppression.acknowledged_by, time=short_time(suppression.acknowledged_at, at)
        )
        return join_sentences(text, suppression.note)
    return ""


def find_suppression(state: MonitoringState, problem: Problem, at: float) -> Silence | Acknowledgement | None:
    """Return the silence or acknowledgement that suppresses the problem, if any."""

    def candidates() -> Iterator[Silence | Acknowledgement]:
        yield from (
            entry
            for entry in state.silences
            if entry.starts_at <= at < entry.ends_at and silence_covers(entry, problem)
        )
        acknowledgements = (
            entry
            for entry in state.acknowledgements
            if _acknowledges(entry, problem) and (problem.since or 0.0) <= entry.acknowledged_at
        )
        yield from (entry for entry in acknowledgements if is_acknowledgement_active(entry, at))

    return next(candidates(), None)


def _acknowledges(acknowledgement: Acknowledgement, problem: Problem) -> bool:
    """Return whether the acknowledgement matches. A key of rule and node covers all series of that node."""
    if _has_escalated(acknowledgement, problem):
        return False
    return acknowledgement.problem_key == problem.key or problem.key.startswith(f"{acknowledgement.problem_key}/{{")


def _has_escalated(suppression: Silence | Acknowledgement, problem: Problem) -> bool:
    """Return whether the problem is more severe than it was when it was silenced or acknowledged."""
    return suppression.severity is not None and problem.severity > suppression.severity


def _matches_key(silence: Silence, key: str) -> bool:
    """Match a problem's key. A silence for the problem "balancer/web" does not match "balancer/web-ui"."""
    if silence.problem_title:
        return any(f"{key}/".startswith(f"{prefix.removesuffix('/')}/") for prefix in silence.problem_key_prefixes)
    return key.startswith(silence.problem_key_prefixes)


def current_silences(state: MonitoringState, at: float) -> tuple[Silence, ...]:
    """Return the active and future silences, plus the acknowledgements as silences whose ID is the problem's key."""
    default_reason = _("acknowledged")
    acknowledgements = (
        Silence(
            id=entry.problem_key,
            problem_key_prefixes=(entry.problem_key,),
            nodes=(),
            starts_at=entry.acknowledged_at,
            ends_at=entry.acknowledged_at + ACKNOWLEDGEMENT_SECONDS,
            reason=entry.note or default_reason,
            created_by=entry.acknowledged_by,
            problem_title=entry.problem_title,
            severity=entry.severity,
        )
        for entry in state.acknowledgements
    )
    return tuple(item for item in (*state.silences, *acknowledgements) if item.ends_at > at)


def silence_scope(silence: Silence) -> str:
    """Describe what the silence covers."""
    rules = (item.removeprefix("monitoring/").rstrip("/") for item in silence.problem_key_prefixes)
    return silence.problem_title or ", ".join(filter(None, (*silence.nodes, *rules))) or _("everything")


def is_acknowledgement_active(acknowledgement: Acknowledgement, at: float) -> bool:
    return at < acknowledgement.acknowledged_at + ACKNOWLEDGEMENT_SECONDS


def silence_covers(silence: Silence, problem: Problem) -> bool:
    """Return whether the silence covers the problem. Silencing a node includes everything on that node."""
    if _has_escalated(silence, problem) or (silence.problem_key_prefixes and not _matches_key(silence, problem.key)):
        return False
    if silence.is_for_maintenance and is_about_storage(problem.key):
        return False
    if silence.nodes and not silence.problem_key_prefixes and not {*problem.caused_by_nodes} <= {*silence.nodes}:
        return False  # a node that is not silenced has failed too
    parts = (part.partition(":")[0] for part in problem.key.split("/"))  # gluster/data/brick/node3:/bricks/d1
    subjects = {problem.subject, problem.unreachable_node, *parts}
    covers_all_nodes = {*problem.silenced_with_nodes} <= {*silence.nodes}
    return (
        not silence.nodes
        or not subjects.isdisjoint(silence.nodes)
        or (bool(problem.silenced_with_nodes) and covers_all_nodes)
    )
