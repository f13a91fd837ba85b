"""The actions of the Members tab."""

from functools import partial
from typing import NamedTuple

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.etcd.members import plans
from nasclustergui.subsystems.etcd.members.quorum import QuorumAssessment, assess_promote, assess_remove
from nasclustergui.subsystems.etcd.model import EtcdState, Member, unknown_leader_reason

_dialog = dialogs_in("nasclustergui.subsystems.etcd.members")


class MemberRow(NamedTuple):
    """The data of a row of the member table."""

    member: Member
    state: EtcdState

    def is_online_voter(self) -> bool:
        return self.member.healthy and not self.member.is_learner

    def needs_recovery(self) -> bool:
        """Return whether the member has failed or is inconsistent. Recovery does not help a full database."""
        alarms = {alarm.kind for alarm in self.state.alarms if alarm.member == self.member.label}
        is_broken = not self.member.healthy or ("CORRUPT" in alarms and "NOSPACE" not in alarms)
        return is_broken and self.state.has_leader and bool(self.member.name and self.member.node)


def cluster_actions() -> list[RowAction]:
    action = partial(RowAction, needs_no_selection=True)
    with_leader = partial(action, unavailable_reason=lambda state, _row: unknown_leader_reason(state))
    in_banner = partial(action, icon="", is_listed=False, unavailable_reason=_why_not_free_space, keywords="alarm")
    return [
        with_leader("create", _("Add member…"), "plus", _dialog("dialogs:AddMemberDialog"), has_button=True),
        with_leader("compact", _("Compact…"), "combine", _dialog("dialogs:CompactDialog")),
        with_leader("defragment", _("Defragment all members…"), "combine", plans.plan_defragment),
        action(
            "snapshot",
            _("Save snapshot…"),
            "download",
            _dialog("dialogs:SnapshotDialog"),
            has_button=True,
            keywords="backup",
        ),
        in_banner("disarm", _("Disarm only…"), plan_or_dialog_factory=plans.plan_disarm_alarms),
        in_banner("free-space", _("Free up space…"), button_kind="primary"),
        action(
            "login",
            _("Log in…"),
            "log-in",
            command="config.access:sign-in",
            works_when_blocked=True,
            is_listed=False,
            keywords="sign in",
        ),
    ]


def member_actions() -> list[RowAction]:
    return [
        RowAction(
            "make-leader",
            _("Make leader…"),
            "crown",
            plans.plan_move_leader,
            applies_to=lambda row: row.state.has_leader and row.is_online_voter() and not row.member.is_leader,
            unavailable_reason=lambda state, row: plans.why_not_make_leader(state, row.member),
            selection_hint=_("Select an online follower."),
            has_button=True,
        ),
        RowAction(
            "promote",
            _("Promote learner…"),
            "check",
            plans.plan_promote_learner,
            applies_to=lambda row: row.member.is_learner and row.member.name,
            unavailable_reason=lambda state, row: _refusal_reason(assess_promote(state.members, row.member)),
        ),
        RowAction(
            "defragment",
            _("Defragment…"),
            "combine",
            applies_to=lambda row: row.state.has_leader and row.member.healthy,
        ),
        RowAction("recover", _("Recover…"), "heart-pulse", applies_to=MemberRow.needs_recovery),
        RowAction(
            "force",
            _("Force new cluster…"),
            "heart-pulse",
            applies_to=lambda row: not row.state.has_leader and row.is_online_voter(),
            button_kind="danger-quiet",
        ),
        RowAction(
            "remove",
            _("Remove…"),
            "unplug",
            plans.plan_remove_member,
            applies_to=lambda row: row.state.has_leader,
            unavailable_reason=lambda state, row: _refusal_reason(assess_remove(state.members, row.member)),
            button_kind="danger-quiet",
        ),
    ]


def _why_not_free_space(state: EtcdState, _row: None) -> str:
    if state.has_leader and {alarm.kind for alarm in state.alarms} == {"NOSPACE"}:
        return ""
    return _("Available only while etcd has a leader and NOSPACE is its only alarm.")


def _refusal_reason(assessment: QuorumAssessment) -> str:
    return assessment.reason if assessment.is_refused else ""
