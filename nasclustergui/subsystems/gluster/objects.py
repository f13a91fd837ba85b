"""The volumes and bricks that detail pages link to."""

from collections.abc import Iterator

from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import ClusterObject, node_paths, open_row_action_id, volume_path
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.subsystems.gluster.brick_badge import brick_badge
from nasclustergui.subsystems.gluster.labels import volume_badge
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeStatus


def brick_object_path(brick_name: str) -> str:
    return resource_path("gluster", "brick", brick_name)


def brick_row_key(volume: Volume, brick: Brick) -> str:
    """Return the key of the brick's row in the table of volumes."""
    return f"{volume.name}/{brick.name}"


def open_brick_action_id(volume: Volume, brick: Brick) -> str:
    return open_row_action_id(f"gluster.show:{volume.name}", brick_row_key(volume, brick))


def cluster_objects(state: GlusterState) -> Iterator[ClusterObject]:
    """Yield each volume and its bricks. A brick names its node, and `cluster/objects.py` adds the disk."""
    is_stale = bool(state.status_error)
    for volume in state.volumes:
        yield ClusterObject(
            path=volume_path(volume.name),
            name=volume.name,
            category=_("Volume"),
            icon="database",
            open_action_id=f"gluster.open:{volume.name}",
            status=volume_badge(volume, state.peers),
            depends_on=[brick_object_path(brick.name) for brick in volume.bricks],
            is_stale=is_stale,
        )
        for brick in volume.bricks:
            yield ClusterObject(
                path=brick_object_path(brick.name),
                name=f"{brick.node_or_host}:{brick.path}",
                category=_("Brick"),
                icon="hard-drive",
                open_action_id=open_brick_action_id(volume, brick),
                status=brick_badge(brick, started=volume.status is VolumeStatus.STARTED),
                depends_on=node_paths([brick.node]),
                is_stale=is_stale,
            )


def problem_objects(state: GlusterState, problem: Problem) -> Iterator[str]:
    if problem.key.startswith(f"gluster/{problem.subject}/"):
        yield volume_path(problem.subject)
