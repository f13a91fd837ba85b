"""The grouped menu of the actions on a volume or one of its bricks."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import partial

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import REMOVAL_ACTIONS, VolumeAction, action_labels
from nasclustergui.ui.pages.menus import MenuEntry, MenuItem, Submenu

_BRICK_ACTIONS = (
    VolumeAction.ADD_BRICKS,
    VolumeAction.INCREASE_REPLICAS,
    VolumeAction.RESTART_BRICKS,
    VolumeAction.REPLACE_FAILED_DISK,
    VolumeAction.REPLACE_BRICK,
    VolumeAction.RESET_BRICK,
    VolumeAction.REMOVE_BRICKS,
)
_HEAL_ACTIONS = (VolumeAction.HEAL, VolumeAction.HEAL_FULL)
_REBALANCE_ACTIONS = (VolumeAction.REBALANCE, VolumeAction.FIX_LAYOUT, VolumeAction.REBALANCE_STOP)
_DESTRUCTIVE_ACTIONS = (VolumeAction.DELETE, VolumeAction.REMOVE_BRICKS)


def volume_action_groups(
    disabled_reasons: Mapping[VolumeAction, str], run: Callable[[VolumeAction], object]
) -> list[list[MenuItem]]:
    """Return the menu groups of all volume actions. Those for a brick removal are listed only while there is one."""
    labels = action_labels()

    def entries(*actions: VolumeAction) -> list[MenuEntry]:
        return [
            MenuEntry(
                icon=labels[action].icon,
                text=labels[action].text,
                callback=partial(run, action),
                disabled_reason=disabled_reasons[action],
                destructive=action in _DESTRUCTIVE_ACTIONS,
            )
            for action in actions
        ]

    removal_actions = [action for action in REMOVAL_ACTIONS if not disabled_reasons[action]]
    return [
        [
            Submenu("hard-drive", _("Bricks"), entries(*removal_actions, *_BRICK_ACTIONS)),
            Submenu("heart-pulse", _("Heal"), entries(*_HEAL_ACTIONS)),
            Submenu("arrow-left-right", _("Rebalance"), entries(*_REBALANCE_ACTIONS)),
        ],
        [*entries(VolumeAction.START, VolumeAction.STOP, VolumeAction.DELETE)],
    ]
