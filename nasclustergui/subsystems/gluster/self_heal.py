"""Determine whether a self-heal daemon is working on a heal backlog."""

from collections.abc import Iterable

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeType

OFF_VALUES = frozenset({"off", "no", "false", "disable", "disabled", "0"})


def heal_daemon_option(volume: Volume) -> str:
    disperse = volume.type is VolumeType.DISPERSE
    return "cluster.disperse-self-heal-daemon" if disperse else "cluster.self-heal-daemon"


def is_heal_daemon_disabled(volume: Volume) -> bool:
    return volume.options.get(heal_daemon_option(volume), "on").casefold() in OFF_VALUES


def heal_daemon_advice(volume: Volume, bricks: Iterable[Brick]) -> str:
    """Return advice if no self-heal daemon is working on the backlog of these bricks, or else "".

    Each daemon heals only the entries listed by the bricks of its own node.
    """
    if is_heal_daemon_disabled(volume):
        return _("Enable the self-heal daemon: gluster volume heal {volume} enable.").format(volume=volume.name)
    nodes = list(dict.fromkeys(brick.node_or_host for brick in bricks if brick.heal_pending))
    if nodes and all(volume.shd_online.get(node) is False for node in nodes):
        text = _("Start the self-heal daemon on {nodes}: gluster volume start {volume} force.")
        return text.format(nodes=summarize_names(nodes), volume=volume.name)
    return ""
