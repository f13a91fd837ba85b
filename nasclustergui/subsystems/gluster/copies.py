"""How many copies of the files are online."""

from collections.abc import Collection, Iterator, Sequence

from nasclustergui.core.impact import DataCopies
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, VolumeStatus


def data_copies(state: GlusterState, unreachable: Collection[str]) -> Iterator[DataCopies]:
    """Yield one entry for each set of a started volume. An arbiter holds no copy."""
    # While GlusterFS waits for a node that is down, the bricks of the other nodes keep their last status.
    is_waiting = bool(state.blocking_nodes) and all(node in unreachable for node in state.blocking_nodes)
    is_current = is_waiting or not state.status_error
    for volume in state.volumes:
        for brick_set in volume.brick_sets if volume.status is VolumeStatus.STARTED else ():
            bricks = [brick for brick in brick_set if not brick.arbiter]
            left = _count_good_bricks(bricks, unreachable) if is_current else None
            is_backlog_unknown = left == len(bricks) > 1 and volume.name in state.heal_errors
            yield DataCopies(
                volume.name,
                total=len(bricks),
                left=None if is_backlog_unknown else left,
                needed=volume.data_bricks_per_set,
                is_catching_up=any(brick.heal_pending or brick.suspicion for brick in brick_set),
            )


def _count_good_bricks(bricks: Sequence[Brick], unreachable: Collection[str]) -> int | None:
    reachable = [brick for brick in bricks if brick.node not in unreachable]
    if any(brick.online is None for brick in reachable):
        return None
    online = [brick for brick in reachable if brick.online]
    if len(online) == len(bricks):
        return len(online)
    return sum(not (brick.missing_changes or brick.suspicion) for brick in online)
