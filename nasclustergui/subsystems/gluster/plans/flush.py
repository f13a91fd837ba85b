"""Flush a volume in bulk."""

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, in_parallel
from nasclustergui.subsystems.gluster.model import GlusterState, Volume


def brick_flush_steps(state: GlusterState, volume: Volume) -> tuple[Step, ...]:
    """A client can flush only one file at a time, and no folder. A brick that is offline is healed later."""
    paths: dict[str, list[str]] = {}
    for brick in volume.bricks:
        if brick.node and brick.online is not False and brick.node not in state.disconnected_peer_names:
            paths.setdefault(brick.node, []).append(brick.path)
    title = _("Write the restored files to the disks")
    steps = (
        Step(
            title,
            node,
            Command(("sync", "--file-system", "--", *bricks), timeout=None),
            driver="nodes",
            unverified_reason=_("sync fails if a disk does not take the data."),
        )
        for node, bricks in paths.items()
    )
    return in_parallel(title, steps)
