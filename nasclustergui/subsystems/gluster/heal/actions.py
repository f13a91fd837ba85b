"""The actions of the Self-heal tab and of its findings."""

from functools import partial

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import VolumeAction, tab_action, volume_actions
from nasclustergui.subsystems.gluster.heal.findings import HealAction
from nasclustergui.subsystems.gluster.heal.plans import plan_enable_self_heal


def heal_actions() -> list[RowAction]:
    """Return the actions that only this tab has."""
    remedy = partial(tab_action, is_listed=False)
    link = partial(remedy, works_when_blocked=True)
    why_no_heals = volume_actions()[VolumeAction.HEAL_FULL].unavailable_reason
    return [
        remedy(HealAction.ENABLE_SELF_HEAL, _("Enable self-heal…"), "power", plan_enable_self_heal),
        link(HealAction.SPLIT_BRAIN, _("Resolve split-brain"), "split"),
        link(HealAction.LIST_ENTRIES, _("List pending entries"), "list-checks", unavailable_reason=why_no_heals),
    ]


def repeated_volume_actions() -> list[RowAction]:
    """Return the actions of the volume's menu that the tab offers too."""
    actions = volume_actions()
    start_bricks = actions[VolumeAction.RESTART_BRICKS]
    return [
        actions[VolumeAction.HEAL]._replace(id=HealAction.HEAL),
        actions[VolumeAction.HEAL_FULL],
        actions[VolumeAction.REPLACE_FAILED_DISK]._replace(id=HealAction.FAILED_DISK, is_listed=False),
        actions[VolumeAction.UNBLOCK_HEALS]._replace(id=HealAction.UNBLOCK_HEALS, is_listed=False),
        # this also starts daemons, so it stays available when all bricks are online
        start_bricks._replace(id=HealAction.START_BRICKS, unavailable_reason=None, is_listed=False),
    ]
