"""Scan one brick of each set on its node, and add up the results."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.usage import UsageReport
from nasclustergui.machines.usage.scan import UsageScan
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool


def choose_bricks(volume: Volume, online_nodes: Collection[str]) -> list[Brick]:
    """Return the most complete brick of each set, spread over the nodes. Raises ServiceDown if a set has none."""
    chosen: list[Brick] = []

    def is_usable(brick: Brick) -> bool:
        is_offline = volume.status is VolumeStatus.STARTED and brick.online is False
        return brick.node in online_nodes and not brick.arbiter and not is_offline

    def rank(brick: Brick) -> tuple[int, ...]:
        scans_on_node = sum(other.node == brick.node for other in chosen)
        # Pending heals are listed by the brick that has the data.
        return bool(brick.suspicion), bool(brick.missing_changes), -(brick.heal_pending or 0), scans_on_node

    for brick_set in volume.brick_sets:
        best = min(filter(is_usable, brick_set), key=rank, default=None)
        if best is None:
            names = ", ".join(brick.name for brick in brick_set if not brick.arbiter)
            raise ServiceDown(_("The scan needs one of these bricks to be online: {bricks}.").format(bricks=names))
        chosen.append(best)
    return chosen


def scan_usage(pool: Pool, volume: Volume, directory: str, job: Job) -> UsageReport:
    """Scan a normalized directory. A node scans one brick at a time. Raises NasError or Cancelled."""
    scan = UsageScan(volume.name, directory, job)
    bricks = choose_bricks(volume, pool.nodes.online_names())

    def scan_node(node: str, own_bricks: Sequence[Brick], node_job: Job) -> None:
        for brick in own_bricks:
            script = bundled_script("gluster", "usage.py")
            arguments = (brick.path, volume.uuid, directory, str(volume.data_bricks_per_set))
            scan.run_part(pool.nodes[node], script, arguments, node_job)

    by_node = group_by_key((brick.node, brick) for brick in bricks)
    gather_or_raise({node: partial(scan_node, node, own) for node, own in by_node.items()}, job)
    return replace(scan.report(), was_moving_data=bool(volume.heal_pending or volume.active_task))
