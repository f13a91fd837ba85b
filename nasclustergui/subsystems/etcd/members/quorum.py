"""The effect of membership changes on quorum and fault tolerance."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.remote.etcd.types import MemberInfo
from nasclustergui.subsystems.etcd.model import Member, QuorumCounts, count_quorum, root_login_hint


@dataclass(frozen=True)
class QuorumAssessment:
    """The assessment of a membership change."""

    before: QuorumCounts
    after: QuorumCounts
    severity: Severity
    reason: str  # one or two sentences
    is_refused: bool = False  # it would break quorum, and etcd would reject it too
    needs_confirmation: bool = False  # requires typed confirmation, because the next failure would break quorum


def assess_add(members: Iterable[Member], *, learner: bool) -> QuorumAssessment:
    """Assess adding a member, for the time until it has started."""
    members = tuple(members)
    before = count_quorum(members)
    if refusal := _refusal(members, before):
        return refusal
    if learner:
        after = replace(before, learners=before.learners + 1)
        text = _("A learner does not vote, so quorum is unaffected until it is promoted.")
        return QuorumAssessment(before, after, Severity.OK, f"{text} {_growth_text(before)}")
    after = replace(before, voters=before.voters + 1)  # the new member is not online yet
    if not after.has_quorum:
        text = _(
            "The new member counts towards quorum before it has started, so etcd has no quorum until then. "
            "Add it as a learner."
        )
        return QuorumAssessment(before, after, Severity.CRITICAL, text, needs_confirmation=True)
    if after.spare_voters < before.spare_voters:
        text = _(
            "The new member counts towards quorum before it has started, so one failure fewer is tolerated until then."
        )
        return QuorumAssessment(before, after, Severity.WARN, f"{text} {_growth_text(before)}")
    return QuorumAssessment(before, after, Severity.INFO, _growth_text(before))


def assess_promote(members: Iterable[Member], member: Member) -> QuorumAssessment:
    members = tuple(members)
    before = count_quorum(members)
    if refusal := _refusal(members, before):
        return refusal
    after = QuorumCounts(before.voters + 1, before.online_voters + member.healthy, max(0, before.learners - 1))
    if not member.healthy:
        text = _("{member} is offline. As a voting member it would count as failed.").format(member=member.label)
        return QuorumAssessment(before, after, Severity.CRITICAL, text, is_refused=True)
    severity = Severity.OK if after.failure_tolerance > before.failure_tolerance else Severity.INFO
    return QuorumAssessment(before, after, severity, _growth_text(before))


def assess_remove(members: Iterable[Member], member: Member) -> QuorumAssessment:
    members = tuple(members)
    before = count_quorum(members)
    if refusal := _refusal(members, before):
        return refusal
    if member.is_learner:
        text = _("A learner does not vote, so quorum is unaffected.")
        return QuorumAssessment(before, before.without_member(member), Severity.OK, text)
    after = before.without_member(member)
    if not after.voters:
        text = _("Removing the only voting member would destroy the etcd cluster.")
        return QuorumAssessment(before, after, Severity.CRITICAL, text, is_refused=True)
    if not after.has_quorum:
        text = _(
            "{healthy} of the {voters} remaining members would be online, but quorum requires {majority}: "
            "all changes would be blocked."
        )
        reason = text.format(healthy=after.online_voters, voters=after.voters, majority=after.majority)
        reason += " " + _("Bring the failed member back online first.")
        return QuorumAssessment(before, after, Severity.CRITICAL, reason, is_refused=True)
    if after.spare_voters < before.spare_voters and after.spare_voters == 0:
        text = _("Afterwards, {quorum_summary}: the next failure blocks all changes.").format(
            quorum_summary=_actual_tolerance_text(after)
        )
        return QuorumAssessment(before, after, Severity.WARN, text, needs_confirmation=True)
    text = _("Now: {before}; afterwards: {after}.").format(
        before=before.describe_tolerance(), after=after.describe_tolerance()
    )
    return QuorumAssessment(
        before, after, Severity.OK if after.spare_voters >= before.spare_voters else Severity.INFO, text
    )


def _refusal(members: tuple[Member, ...], before: QuorumCounts) -> QuorumAssessment | None:
    """Return a refusal if the membership cannot be changed now or by this user, else None."""
    if any(member.status_requires_root for member in members):
        text = _("Only etcd's root user may change the membership.")
        return QuorumAssessment(before, before, Severity.CRITICAL, f"{text} {root_login_hint()}", is_refused=True)
    return None if before.has_quorum else _no_quorum_refusal(before)


def _no_quorum_refusal(before: QuorumCounts) -> QuorumAssessment:
    text = ngettext(
        "{online} of {voters} voting members are online, but {majority} is required: etcd has no quorum.",
        "{online} of {voters} voting members are online, but {majority} are required: etcd has no quorum.",
        before.majority,
    ).format(online=before.online_voters, voters=before.voters, majority=before.majority)
    return QuorumAssessment(before, before, Severity.CRITICAL, text, is_refused=True)


def _growth_text(before: QuorumCounts) -> str:
    """Describe how one more voting member changes the fault tolerance."""
    enlarged = QuorumCounts(before.voters + 1, before.online_voters + 1)
    if enlarged.failure_tolerance > before.failure_tolerance:
        return _("{before}; {after}.").format(before=before.describe_tolerance(), after=enlarged.describe_tolerance())
    text = _(
        "{before}; {voters} voting members still tolerate only {tolerance}, so add another member "
        "afterwards, or none at all."
    )
    return text.format(before=before.describe_tolerance(), voters=enlarged.voters, tolerance=enlarged.failure_tolerance)


def _actual_tolerance_text(after: QuorumCounts) -> str:
    """Describe the actual fault tolerance, counting members that are already offline."""
    if after.online_voters == after.voters:
        return after.describe_tolerance()
    text = _("{online} of {voters} members are online and none may fail")
    return text.format(online=after.online_voters, voters=after.voters)


def initial_cluster(members: Iterable[Member | MemberInfo], name: str, peer_urls: Sequence[str]) -> str:
    """Build ETCD_INITIAL_CLUSTER for a new member: all existing members plus itself.

    A member appears once per peer URL. Raises PlanOutdated if another member was added but never started: it has no
    name yet, and etcd does not start with an incomplete list.
    """
    parts: list[str] = []
    for member in members:
        if set(member.peer_urls) & set(peer_urls):
            continue
        if not member.name:
            text = _("A member at {url} was added but never started.").format(url=", ".join(member.peer_urls))
            raise PlanOutdated(text, hint=_("Start or remove it first: members are added one at a time."))
        parts += [f"{member.name}={url}" for url in member.peer_urls]
    return ",".join([*parts, *(f"{name}={url}" for url in peer_urls)])
