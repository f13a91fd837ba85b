"""The actions of the Verify tab."""

from functools import partial

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import ActionState, tab_action, why_stopped
from nasclustergui.subsystems.gluster.replicas.model import ReplicaDifference, ReplicaFindings
from nasclustergui.subsystems.gluster.replicas.plans import plan_pause, plan_resume


def verify_actions() -> list[RowAction]:
    actions = [
        tab_action("start", _("Verify replicas…"), "scan-search", has_button=True, keywords="compare scrub"),
        tab_action("repair", _("Repair…"), "heart-pulse", has_button=True),
        RowAction(
            "choose",
            _("Choose source…"),
            "git-compare",
            has_button=True,
            applies_to=lambda item: isinstance(item, ReplicaDifference),
        ),
        tab_action("schedule", _("Schedule…"), "clock", has_button=True),
        tab_action("pause", _("Pause…"), "pause", plan_pause),
        tab_action("resume", _("Resume…"), "play", plan_resume),
    ]
    return [action._replace(unavailable_reason=partial(_why_unavailable, action.id)) for action in actions]


def _why_unavailable(action_id: str, state: ActionState[ReplicaFindings], _item: object) -> str:
    volume = state.volume
    if volume.set_size < 2:
        return _("Volume {volume} has no replicas to compare.").format(volume=volume.name)
    verification = volume.verification
    running = _("A verification is running.") if verification.is_running else ""
    cannot_repair = _("A dispersed volume has no copies to repair from.") if volume.disperse else running
    can_resume = any(report.can_resume for report in verification.sets)
    reasons = {
        "start": running,
        "repair": cannot_repair or _why_no_majority(state.reading),
        "choose": cannot_repair,
        "pause": "" if running else _("No verification is running."),
        "resume": "" if can_resume else _("There is no verification to resume."),
    }
    return why_stopped(state) or reasons.get(action_id, "")


def _why_no_majority(findings: ReplicaFindings) -> str:
    if any(difference.is_decided for difference in findings.differences):
        return ""
    return _("There is no majority of trusted copies.") if findings.differences else _("No differences are known.")
