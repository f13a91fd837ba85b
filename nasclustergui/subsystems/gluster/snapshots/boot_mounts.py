"""Keep a node from booting into a snapshot, which has the UUID and the label of its brick's file system."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.block_devices.commands import read_fstab_source
from nasclustergui.subsystems.gluster.boot.model import BootObstacle, ObstacleCause
from nasclustergui.subsystems.gluster.boot.plans import fstab_step
from nasclustergui.subsystems.gluster.boot.read import read_obstacles
from nasclustergui.subsystems.gluster.boot.remedies import explain_obstacle, has_remedy
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel
from nasclustergui.subsystems.gluster.thin_pools.model import MAPPED_DEVICES


@dataclass(frozen=True)
class SharedUuidMounts:
    """The mounts of these volumes' bricks that a snapshot would make ambiguous, by node.

    With only the volumes, it is a placeholder that is filled in when the plan is rebuilt.
    """

    volumes: tuple[str, ...]
    obstacles: Mapping[str, Sequence[BootObstacle]] = field(default_factory=dict)
    node_errors: Mapping[str, str] = field(default_factory=dict)


def read_shared_uuid_mounts(pool: Pool, volumes: Sequence[Volume], job: Job) -> SharedUuidMounts:
    """Read the mounts of the bricks that may be on logical volumes. Raises Cancelled."""
    paths = group_by_key(
        (brick.node, brick.path)
        for volume in volumes
        for brick in volume.bricks
        if brick.node and (not brick.device or brick.device.startswith(MAPPED_DEVICES))
    )

    def read_node(node: str) -> list[BootObstacle]:
        by_path = read_obstacles(pool, node, paths[node], job, expects_snapshots=True)
        shared = (item for items in by_path.values() for item in items if item.cause is ObstacleCause.SHARED_UUID)
        return list({obstacle.mount.target: obstacle for obstacle in shared}.values())

    obstacles, errors = query_in_parallel(paths, read_node)
    return SharedUuidMounts(tuple(volume.name for volume in volumes), obstacles, errors)


@rebuildable_from_fresh_state
def with_mount_corrections(plan: Plan, mounts: SharedUuidMounts) -> Plan:
    """Prepend the steps that name the logical volumes in /etc/fstab. Raises InvalidInput if that is not possible."""
    steps = [
        _correction_step(node, obstacle) for node in sorted(mounts.obstacles) for obstacle in mounts.obstacles[node]
    ]
    unknown = _("It is unknown whether {node} could boot into a snapshot")
    consequences = [
        Consequence(Severity.WARN, unknown.format(node=node), error) for node, error in mounts.node_errors.items()
    ]
    if steps:
        text = _("Snapshots have the UUID of their brick, and could be mounted in its place. Nothing is unmounted now.")
        consequences.append(Consequence(Severity.INFO, _("/etc/fstab is changed to name the logical volumes"), text))
    return replace(
        plan,
        steps=(*steps, *plan.steps),
        consequences=(*consequences, *plan.consequences),
        locked_resources=(*plan.locked_resources, *(resource_path("node", step.node, "mounts") for step in steps)),
    )


def _correction_step(node: str, obstacle: BootObstacle) -> Step:
    mount = obstacle.mount
    if not has_remedy(obstacle):
        text = _("The mount of {path} must be configured manually.").format(path=f"{node}:{mount.target}")
        raise InvalidInput(text, hint=join_sentences(*explain_obstacle(obstacle)))
    is_listed = command_succeeds(
        _("/etc/fstab lists {path}").format(path=mount.stable_source),
        read_fstab_source(mount.target),
        expected_output=mount.stable_source,
    )
    return fstab_step(node, obstacle).with_postconditions(is_listed)
