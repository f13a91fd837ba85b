"""The wording for the results of probes."""

from collections.abc import Iterable, Sequence

from nasclustergui.core.i18n import _, join_sentences, ngettext, pgettext, summarize_names
from nasclustergui.core.probes import (
    WORKSTATION,
    EndpointStatus,
    FailureKind,
    Observation,
    ProbeLevel,
    ProbeOutcome,
    ProbeResult,
    ProbesState,
)
from nasclustergui.core.units import DASH, NBSP, format_count, format_decimal


def level_label(level: ProbeLevel | None) -> str:
    labels = {
        ProbeLevel.CONTACT: pgettext("probe level", "Contact"),
        ProbeLevel.ACCESS: pgettext("probe level", "Access"),
        ProbeLevel.ROUND_TRIP: pgettext("probe level", "Round trip"),
    }
    return DASH if level is None else labels[level]


def outcome_label(outcome: ProbeOutcome) -> str:
    return {
        ProbeOutcome.OK: pgettext("probe result", "OK"),
        ProbeOutcome.SLOW: pgettext("probe result", "Slow"),
        ProbeOutcome.FAILED: pgettext("probe result", "Failed"),
        ProbeOutcome.NOT_CHECKED: pgettext("probe result", "Not checked"),
    }[outcome]


def status_label(status: EndpointStatus) -> str:
    if status.failed_results and not status.is_down:
        return pgettext("probe result", "Partly failed")
    return outcome_label(status.outcome)


def response_time_text(seconds: float | None) -> str:
    if seconds is None:
        return DASH
    return (
        f"{format_decimal(seconds)}{NBSP}s"
        if seconds >= 1
        else f"{format_count(max(1, round(1000 * seconds)))}{NBSP}ms"
    )


def vantage_names(vantage_points: Iterable[str]) -> str:
    return summarize_names(_("this workstation") if name == WORKSTATION else name for name in vantage_points)


def target_text(target: str, nodes: Iterable[str]) -> str:
    """Name what was probed, with the nodes that serve it."""
    names = summarize_names(filter(None, nodes))
    return _("{target} on {nodes}").format(target=target, nodes=names) if names else target


def failure_title(kind: FailureKind, target: str) -> str:
    """Return a sentence without a full stop on how the target fails."""
    titles = {
        FailureKind.UNREACHABLE: _("{target} cannot be reached"),
        FailureKind.DENIED: _("{target} rejects clients"),
        FailureKind.NO_RESPONSE: _("{target} is not responding"),
        FailureKind.BAD_RESPONSE: _("{target} responds with an error"),
        FailureKind.LOGIN: _("{target} refuses logins"),
        FailureKind.PERMISSION: _("{target} denies access"),
        FailureKind.MISSING: _("{target} does not exist"),
        FailureKind.READ_ONLY: _("{target} is read-only"),
        FailureKind.NO_SPACE: _("{target} has no space left"),
        FailureKind.NO_INODES: _("{target} has no inodes left"),
        FailureKind.QUOTA: _("{target} has reached its quota"),
        FailureKind.IO_ERROR: _("{target} reports an I/O error"),
        FailureKind.NOT_SET_UP: _("{target} is not set up for round trips"),
        FailureKind.CANNOT_RUN: _("{target} could not be probed"),
    }
    return titles[kind].format(target=target)


def main_failure(result: ProbeResult) -> FailureKind:
    """Return how a failed probe fails. The serving node's own view is the closest to the cause."""
    failures = sorted(result.failures, key=lambda item: not item.vantage or item.vantage != result.probe.node)
    return failures[0].failure or FailureKind.BAD_RESPONSE


def result_title(result: ProbeResult) -> str:
    return failure_title(main_failure(result), target_text(result.probe.target, [result.probe.node]))


def overdue_title(node: str) -> str:
    return _("The probes on {node} did not finish in time").format(node=node)


def evidence_text(results: Sequence[ProbeResult]) -> str:
    """Say from where failed probes were seen to fail, how, and from where they succeed."""
    observations = [item for result in results for item in result.observations]
    failures = [item for item in observations if item.outcome is ProbeOutcome.FAILED]
    failed_from = [item.vantage for item in failures]
    works_from = [item.vantage for item in observations if item.succeeded and item.vantage not in failed_from]
    detail = next((item.detail for item in failures if item.detail), "")
    failed = _("It fails when tried from {places}: {detail}") if detail else _("It fails when tried from {places}.")
    works = _("It works from {places}.").format(places=vantage_names(works_from)) if works_from else ""
    return join_sentences(failed.format(places=vantage_names(failed_from), detail=detail), works)


def not_checked_reason(observation: Observation) -> str:
    if observation.failure is FailureKind.NOT_SET_UP:
        return _("Round trips are not set up for it.")
    if observation.failure is FailureKind.CANNOT_RUN:
        return observation.detail
    text = _("Not checked from {place}, which has never reached this service.")
    return text.format(place=vantage_names([observation.vantage]))


def result_details(result: ProbeResult) -> str:
    """Say how a probe fails, or else from where it was checked and from where not."""
    if result.failures:
        return evidence_text([result])
    return _checked_from_text(result.observations) or _("No connected node can run this probe.")


def status_details(status: EndpointStatus) -> str:
    """Say what fails, or else from where the endpoint was checked and what was not."""
    if failed := status.failed_results:
        return join_sentences(*dict.fromkeys(map(result_title, failed)))
    observed = {result.probe.key for result in status.results if result.observations}
    skipped = [target_text(probe.target, [probe.node]) for probe in status.endpoint.probes if probe.key not in observed]
    checked_from = {item.vantage for result in status.results for item in result.observations if item.succeeded}
    observations = []
    unreached: dict[str, list[str]] = {}  # The targets, for each vantage point that reaches only other ones.
    for result in status.results:
        for item in result.observations:
            if item.vantage in checked_from and _was_never_reached(item):
                unreached.setdefault(item.vantage, []).append(target_text(result.probe.target, [result.probe.node]))
            else:
                observations.append(item)
    return join_sentences(
        _checked_from_text(observations),
        *(_unreached_text(vantage, targets) for vantage, targets in unreached.items()),
        status.endpoint.unchecked_reason,
        _("Not probed: {targets}.").format(targets=summarize_names(skipped, limit=2)) if skipped else "",
    )


def _was_never_reached(item: Observation) -> bool:
    return item.outcome is ProbeOutcome.NOT_CHECKED and item.failure is not None and not item.failure.is_inconclusive


def _unreached_text(vantage: str, targets: Sequence[str]) -> str:
    text = _("Never reached from {place}, so clients there may be locked out: {targets}.")
    return text.format(place=vantage_names([vantage]), targets=summarize_names(targets, limit=2))


def _checked_from_text(observations: Sequence[Observation]) -> str:
    places = vantage_names(item.vantage for item in observations if item.succeeded)
    reasons = [not_checked_reason(item) for item in observations if item.outcome is ProbeOutcome.NOT_CHECKED]
    return join_sentences(_("Checked from {places}.").format(places=places) if places else "", *dict.fromkeys(reasons))


def probes_summary(state: ProbesState, *, with_levels: bool = False) -> str:
    """Say how many endpoints serve clients, or "" if there are none. `with_levels` adds how that was checked."""
    if not state.endpoints:
        return ""
    serving = [status for status in state.endpoints if status.level is not None and not status.is_down]
    unchecked = sum(status.level is None for status in state.endpoints)
    total = len(state.endpoints)
    text = ngettext("{count} of {n} endpoint responds", "{count} of {n} endpoints respond", total)
    level_names = {
        ProbeLevel.CONTACT: _("{n} by contact"),
        ProbeLevel.ACCESS: _("{n} by access"),
        ProbeLevel.ROUND_TRIP: _("{n} by round trip"),
    }
    counts = {level: sum(status.level is level for status in serving) for level in reversed(ProbeLevel)}
    parts = [level_names[level].format(n=count) for level, count in counts.items() if count and with_levels]
    if unchecked:
        parts.append(_("{n} not checked").format(n=unchecked))
    summary = text.format(count=len(serving), n=total)
    return f"{summary} ({', '.join(parts)})" if parts else summary
