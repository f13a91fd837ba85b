"""Find bricks that would stay offline after a reboot because their file system is not mounted again."""

from collections.abc import Iterator, Sequence
from functools import partial

from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.boot.model import BootObstacle, ObstacleCause
from nasclustergui.subsystems.gluster.boot.plans import plan_mount_at_boot
from nasclustergui.subsystems.gluster.boot.read import read_obstacles
from nasclustergui.subsystems.gluster.boot.remedies import explain_obstacle, has_remedy
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, VolumeStatus
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel


def check_mounts(
    pool: Pool, state: GlusterState, nodes: frozenset[str], cluster: str, job: Job
) -> Iterator[FailureEffect]:
    """Yield one predicted effect of the reboot for each reason why a mount would not be restored.

    Bricks that are already offline are skipped, since a reboot makes them no worse.
    """
    started = (volume for volume in state.volumes if volume.status is VolumeStatus.STARTED)
    running = (brick for volume in started for brick in volume.bricks if brick.online is not False or brick.hung)
    bricks = group_by_key((brick.node, brick) for brick in running if brick.node in nodes)
    obstacles_by_node, errors = query_in_parallel(
        bricks, lambda node: read_obstacles(pool, node, [brick.path for brick in bricks[node]], job)
    )
    for node, error in errors.items():
        title = _("It is unknown whether the bricks on {node} are mounted at boot").format(node=node)
        yield FailureEffect(Harm.UNKNOWN, title, error)
    for node, by_path in obstacles_by_node.items():
        pairs = [(obstacle, brick) for brick in bricks[node] for obstacle in by_path[brick.path]]
        by_explanation = group_by_key((explain_obstacle(obstacle), (obstacle, brick)) for obstacle, brick in pairs)
        for group in by_explanation.values():
            obstacle, _brick = group[0]
            yield _effect(obstacle, [brick for _obstacle, brick in group], node, cluster)


def _effect(obstacle: BootObstacle, bricks: Sequence[Brick], node: str, cluster: str) -> FailureEffect:
    title = ngettext(
        "Brick {bricks} would stay offline after the reboot",
        "Bricks {bricks} would stay offline after the reboot",
        len(bricks),
    )
    if obstacle.cause is ObstacleCause.SHARED_UUID:
        title = _("{bricks} could come back with old data after the reboot")
    text, advice = explain_obstacle(obstacle)
    remedy = partial(plan_mount_at_boot, obstacle, node, cluster) if has_remedy(obstacle) else None
    return FailureEffect(
        Harm.OUTAGE,
        title.format(bricks=summarize_names([brick.name for brick in bricks])),
        text,
        advice,
        remedy_plan_factory=remedy,
    )
