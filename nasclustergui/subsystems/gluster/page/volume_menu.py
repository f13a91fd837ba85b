"""The grouped menu of the actions on a volume or one of its bricks."""

from collections.abc import Callable, Mapping
from functools import partial

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import OCCASIONAL_ACTIONS, VolumeAction, volume_actions
from nasclustergui.ui.pages.menus import MenuEntry, MenuItem, Submenu


def volume_action_groups(
    disabled_reasons: Mapping[VolumeAction, str], run: Callable[[VolumeAction], object]
) -> list[list[MenuItem]]:
    """Return the menu groups of all volume actions. Occasional ones are listed only while they are available."""
    entries: dict[str, list[MenuEntry]] = {}
    for action_id, action in volume_actions().items():
        reason = disabled_reasons[action_id]
        if not (reason and action_id in OCCASIONAL_ACTIONS):
            entry = MenuEntry(action.icon, action.text, partial(run, action_id), reason, action.is_destructive)
            entries.setdefault(action.menu_group, []).append(entry)
    return [
        [
            Submenu("hard-drive", _("Bricks"), entries["bricks"]),
            Submenu("heart-pulse", _("Heal"), entries["heal"]),
            Submenu("arrow-left-right", _("Rebalance"), entries["rebalance"]),
        ],
        [*entries[""]],
    ]
