"""The actions of the Rebalance tab and of its findings."""

from collections.abc import Sequence
from functools import partial

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import ActionState, VolumeAction, tab_action, volume_actions
from nasclustergui.subsystems.gluster.plans.steps import running_rebalance
from nasclustergui.subsystems.gluster.rebalance.findings import RebalanceAction, RebalanceFinding
from nasclustergui.subsystems.gluster.rebalance.plans import plan_monitor_rebalance


def rebalance_actions() -> list[RowAction]:
    """Return the actions that only this tab has."""
    caution = partial(tab_action, button_kind="caution")
    remedies = [
        tab_action(RebalanceAction.WAIT, _("Wait, then rebalance…"), "hourglass"),
        caution(RebalanceAction.TERMINATE, _("Terminate process and rebalance…"), "circle-stop"),
        caution(RebalanceAction.RESTART_GLUSTERD, _("Restart glusterd…"), "rotate-cw"),
        caution(RebalanceAction.RESTART_VOLUME, _("Stop and start volume…"), "rotate-cw"),
        tab_action(RebalanceAction.SHOW_FILES, _("Show affected files"), "file-text", works_when_blocked=True),
    ]
    return [
        tab_action("monitor", _("Monitor…"), "eye", plan_monitor_rebalance, unavailable_reason=_why_not_running),
        *(
            remedy._replace(is_listed=False, unavailable_reason=partial(_why_not_offered, remedy.id))
            for remedy in remedies
        ),
    ]


def repeated_volume_actions() -> list[RowAction]:
    """Return the actions of the volume's menu that the tab offers too."""
    actions = volume_actions()
    start = actions[VolumeAction.REBALANCE]._replace(id=RebalanceAction.START)
    return [start, actions[VolumeAction.FIX_LAYOUT], actions[VolumeAction.REBALANCE_STOP]]


def _why_not_running(state: ActionState[object], _item: None) -> str:
    return _("No rebalance is running on the volume.") if running_rebalance(state.volume) is None else ""


def _why_not_offered(action_id: str, state: ActionState[Sequence[RebalanceFinding]], _item: None) -> str:
    is_offered = any(action_id in finding.offered_actions for finding in state.reading)
    return "" if is_offered else _("None of the findings shown calls for this.")
