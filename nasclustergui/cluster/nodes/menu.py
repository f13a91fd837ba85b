"""The menu of a node."""

from collections.abc import Callable
from functools import partial

from nasclustergui.cluster.nodes.actions import node_actions
from nasclustergui.core.i18n import _
from nasclustergui.machines.model import NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import NodeActionGroup
from nasclustergui.ui.pages.menus import MenuEntry, MenuItem, Submenu


def node_menu_groups(state: ClusterState, node: NodeState, run: Callable[[str], object]) -> list[list[MenuItem]]:
    """Return the general actions, the everyday operations and the submenus. `run` receives "ID:NODE"."""
    entries: dict[NodeActionGroup, list[MenuEntry]] = {group: [] for group in NodeActionGroup}
    for action in node_actions():
        entry = MenuEntry(
            icon=action.icon,
            text=action.title,
            callback=partial(run, f"{action.id}:{node.name}"),
            disabled_reason=action.unavailable_reason(state, node),
            destructive=action.destructive,
        )
        entries[action.group].append(entry)
    return [
        [*entries[NodeActionGroup.GENERAL]],
        [*entries[NodeActionGroup.OPERATION]],
        [
            Submenu("wrench", _("Maintenance"), entries[NodeActionGroup.MAINTENANCE]),
            Submenu("network", _("Membership"), entries[NodeActionGroup.MEMBERSHIP]),
        ],
    ]
