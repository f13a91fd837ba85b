"""The terminal subsystem, which adds the Terminal action to each node's menu."""

from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.machines.model import NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import NodeAction, NodeComponent, Subsystem


def protected_paths(state: ClusterState) -> dict[str, tuple[NodeComponent, ...]]:
    """Return, by node, the paths in which a terminal user should not work, such as bricks.

    Stale readings count too, because a directory that was a brick a minute ago still holds data.
    """
    return {
        node.name: tuple(part for part in state.components_on(node.name) if part.path) for node in state.profile.nodes
    }


def terminal_blocker(state: ClusterState, node: NodeState) -> str:
    """Return why no terminal can be opened on the node, or "" if one can."""
    if state.profile.is_recording:
        return state.profile.playback_mode_message
    if state.profile.read_only:
        return _("Terminals are disabled because this cluster's profile is read-only.")
    if node.connection_state is LinkState.ONLINE:
        return ""
    return node.error or _("{node} is not connected yet.").format(node=node.name)


class TerminalSubsystem(Subsystem[Any, Any]):
    """Provides the node action that opens a terminal. It polls no state."""

    id = name = "terminal"

    def node_actions(self) -> tuple[NodeAction, ...]:
        return (
            NodeAction(
                "terminal.open", "terminal", _("Terminal"), terminal_blocker, has_button=True, shortcut="Ctrl+Shift+T"
            ),
        )


SUBSYSTEM = TERMINAL = TerminalSubsystem()
