"""Decide whether nodes can be rebooted: GO, WAIT or NO, with all reasons. No I/O."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import IntEnum
from typing import Any

from nasclustergui.cluster.impact import engine
from nasclustergui.cluster.impact.engine import SubsystemEffect, failure_effects, oldest_read_time
from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.units import estimate_text
from nasclustergui.session.state import ClusterState


class RebootAnswer(IntEnum):
    """The answer of the reboot check. JSON output uses `name.lower()`."""

    GO = 0
    WAIT = 1  # the obstacle is temporary
    NO = 2

    @property
    def label(self) -> str:
        return {RebootAnswer.GO: _("GO"), RebootAnswer.WAIT: _("WAIT"), RebootAnswer.NO: _("NO")}[self]

    @property
    def severity(self) -> Severity:
        return {RebootAnswer.GO: Severity.OK, RebootAnswer.WAIT: Severity.BUSY, RebootAnswer.NO: Severity.CRITICAL}[
            self
        ]


@dataclass(frozen=True)
class RebootDecision:
    """The result of the reboot check.

    Attributes:
        title: The answer as a sentence without a full stop.
        reasons: The most important first, those in favour last.
        seconds_left_range: Seconds to wait as (low, likely, high), or None if unknown.
        read_at: Unix time of the oldest underlying reading, or None if nothing has been read.
        individual_answers: If several nodes cannot be rebooted together, the answer for each one alone.
    """

    nodes: tuple[str, ...]
    answer: RebootAnswer
    title: str
    reasons: tuple[SubsystemEffect, ...]
    seconds_left_range: tuple[float, float, float] | None = None
    read_at: float | None = None
    individual_answers: Mapping[str, RebootAnswer] = field(default_factory=dict)
    is_whole_cluster: bool = False

    @property
    def remedy_hint(self) -> str:
        """A sentence on how to get the plan with the fixes, or "" if no reason has a fix."""
        if not any(reason.effect.remedy_plan_factory for reason in self.reasons):
            return ""
        return _("Run “node prepare-reboot {nodes}” for a plan that fixes this.").format(nodes=" ".join(self.nodes))

    @property
    def shutdown_hint(self) -> str:
        """A sentence on how to take down all nodes, if that is what was refused, or ""."""
        if not self.is_whole_cluster or self.answer is RebootAnswer.GO:
            return ""
        return _("To switch off all nodes in the right order, use “cluster shutdown”.")

    @property
    def alternative_text(self) -> str:
        """A sentence on what is possible instead of rebooting all nodes at once, or ""."""
        rebootable = [name for name, answer in self.individual_answers.items() if answer is RebootAnswer.GO]
        if rebootable and len(rebootable) == len(self.individual_answers):
            return _("The nodes can be rebooted one at a time. Repeat the check before each one.")
        text = ngettext(
            "{nodes} can be rebooted on its own.",
            "Each of these nodes can be rebooted on its own: {nodes}.",
            len(rebootable),
        )
        return text.format(nodes=summarize_names(rebootable)) if rebootable else ""


def answer_for_effect(effect: FailureEffect) -> RebootAnswer:
    """Return the answer that one effect implies. An unknown effect is never a GO."""
    if effect.temporary:
        return RebootAnswer.WAIT
    return RebootAnswer.NO if effect.harm >= Harm.UNKNOWN else RebootAnswer.GO


def decide_reboot(
    state: ClusterState,
    nodes: Collection[str],
    lock: LockStatus,
    live_check_effects: Mapping[tuple[str, ...], Sequence[SubsystemEffect]] = {},
    *,
    after_switchover: bool = False,
) -> RebootDecision:
    """Decide whether all `nodes` can be down at the same time for the minutes that a reboot takes.

    Args:
        lock: The state of the cluster lock.
        live_check_effects: The results of the checks that query the nodes, by the sorted node names.
        after_switchover: Ignore the effects that a rolling maintenance avoids by switching over first.
    """
    names = tuple(sorted(set(nodes)))
    reasons = [*_lock_reasons(lock), *failure_effects(state, nodes)]
    reasons = [reason for reason in reasons if not (after_switchover and reason.effect.avoided_by_switchover)]
    down = {key for reason in live_check_effects.get(names, ()) for key in reason.effect.endpoint_keys}
    reasons = [each for each in reasons if each.effect.harm >= Harm.UNKNOWN or not each.effect.endpoint_keys & down]
    reasons = reasons or [SubsystemEffect("nodes", FailureEffect(Harm.NONE, _("Nothing else is affected")))]
    sorted_reasons = sorted(
        (*live_check_effects.get(names, ()), *reasons),
        key=lambda reason: (-answer_for_effect(reason.effect), -reason.effect.harm),
    )
    answer = max(answer_for_effect(reason.effect) for reason in sorted_reasons)
    time_left = _longest_wait(sorted_reasons) if answer is RebootAnswer.WAIT else None
    nodes_to_check_alone = names if len(names) > 1 and answer is not RebootAnswer.GO else ()
    individual_answers = {
        name: decide_reboot(state, (name,), lock, live_check_effects).answer for name in nodes_to_check_alone
    }
    possible_individually = RebootAnswer.GO in individual_answers.values()
    titles = {
        RebootAnswer.GO: ngettext("{nodes} can be rebooted", "{nodes} can be rebooted together", len(names)),
        RebootAnswer.WAIT: _("Wait {time}").format(time=estimate_text(*time_left))
        if time_left
        else _("Wait before rebooting {nodes}"),
        RebootAnswer.NO: _("Do not reboot {nodes} together")
        if possible_individually
        else _("Do not reboot {nodes} now"),
    }
    title = titles[answer].format(nodes=", ".join(names))
    return RebootDecision(
        nodes=names,
        answer=answer,
        title=title,
        reasons=tuple(sorted_reasons),
        seconds_left_range=time_left,
        read_at=oldest_read_time(state),
        individual_answers=individual_answers,
        is_whole_cluster=set(names) == {node.name for node in state.profile.nodes},
    )


def _lock_reasons(lock: LockStatus) -> Iterator[SubsystemEffect]:
    """Yield a reason to wait while a plan holds the cluster lock, since its steps may need any node."""
    if lock.holder is not None:
        text = _("A cluster change is in progress and may run commands on any node.")
        yield SubsystemEffect(
            "nodes", FailureEffect(Harm.DEGRADED, lock.holder.description.rstrip("."), text, temporary=True)
        )


def _longest_wait(reasons: Collection[SubsystemEffect]) -> tuple[float, float, float] | None:
    """Return the longest wait, since all waits run concurrently, or None if any of them is unknown."""
    waits = [reason.effect.seconds_left_range for reason in reasons if reason.effect.temporary]
    known = [left for left in waits if left is not None]
    if len(known) < len(waits):
        return None
    return max(wait[0] for wait in known), max(wait[1] for wait in known), max(wait[2] for wait in known)


def decision_data(decision: RebootDecision) -> dict[str, Any]:
    """Return the decision as JSON data. The field names are stable."""
    return {
        "nodes": list(decision.nodes),
        **_answer_data(decision.answer),
        "text": decision.title,
        "seconds_left": [round(seconds) for seconds in decision.seconds_left_range]
        if decision.seconds_left_range
        else None,
        "read_at": decision.read_at,
        "alone": [{"node": name, **_answer_data(answer)} for name, answer in decision.individual_answers.items()],
        "reasons": [_reason_data(reason) for reason in decision.reasons],
    }


def _answer_data(answer: RebootAnswer) -> dict[str, str]:
    return {"answer": answer.name.lower(), "severity": answer.severity.name.lower()}


def _reason_data(reason: SubsystemEffect) -> dict[str, Any]:
    answer = answer_for_effect(reason.effect)
    return {
        **_answer_data(answer),
        **engine.effect_data(reason),
        "has_remedy": reason.effect.remedy_plan_factory is not None,
    }
