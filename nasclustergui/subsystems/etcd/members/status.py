"""The status of a member as it is shown."""

from typing import NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_count, format_size
from nasclustergui.subsystems.etcd.members.driver import raft_lag
from nasclustergui.subsystems.etcd.model import EtcdState, Member, is_worth_defragmenting, reclaimable_bytes
from nasclustergui.ui.theme.states import DisplayState

MAX_NORMAL_LAG = 1000  # Raft log entries; a small lag is normal during writes
SLOW_RESPONSE_SECONDS = 0.5  # response time in seconds


class MemberDisplayStatus(NamedTuple):
    """A member's status: the state colour, a short label and an explanation."""

    state: str
    label: str
    explanation: str = ""


def member_status(member: Member, state: EtcdState) -> MemberDisplayStatus:
    """Return the member's most severe status."""
    alarms = {alarm.kind for alarm in state.alarms if alarm.member == member.label}
    if not member.name:
        return MemberDisplayStatus(
            DisplayState.WARNING,
            _("Never started"),
            _("The member was added, but its etcd never started. Start it or remove it."),
        )
    if not member.healthy:
        reason = (member.error[:1].upper() + member.error[1:]).rstrip(".")
        return MemberDisplayStatus(DisplayState.CRITICAL, _("Not responding"), _("{reason}.").format(reason=reason))
    if "CORRUPT" in alarms:
        text = _("Its data differs from the other members. Recover it to copy the data from the leader.")
        return MemberDisplayStatus(DisplayState.CRITICAL, _("Inconsistent"), text)
    if "NOSPACE" in alarms:
        return MemberDisplayStatus(
            DisplayState.CRITICAL, _("Full"), _("Its database has reached the quota, so etcd rejects writes.")
        )
    if not state.has_leader:
        return MemberDisplayStatus(
            DisplayState.CRITICAL, _("No leader"), _("The member is running, but cannot accept writes without quorum.")
        )
    if member.status_requires_root:
        return MemberDisplayStatus(
            DisplayState.OK, _("Online"), _("Only etcd's root user may see the member's status.")
        )
    lag = raft_lag(member, state.leader)
    if member.is_learner:
        text = _("The learner is catching up with the leader and does not vote yet.")
        if lag is not None and lag <= MAX_NORMAL_LAG:
            text = _("The learner has caught up and can be promoted.")
        return MemberDisplayStatus(DisplayState.BUSY, _("Learner"), text)
    if lag is not None and lag > MAX_NORMAL_LAG:
        return MemberDisplayStatus(
            DisplayState.WARNING, _("Lagging"), _("{n} log entries behind the leader.").format(n=format_count(lag))
        )
    if member.response_seconds is not None and member.response_seconds > SLOW_RESPONSE_SECONDS:
        return MemberDisplayStatus(
            DisplayState.WARNING, _("Slow"), _("The member responds slowly. Check its disk and network load.")
        )
    text = _("Defragmenting would free {size}.").format(size=format_size(reclaimable_bytes(member)))
    return MemberDisplayStatus(
        DisplayState.OK,
        _("Leader") if member.is_leader else _("Follower"),
        text if is_worth_defragmenting(member) else "",
    )
