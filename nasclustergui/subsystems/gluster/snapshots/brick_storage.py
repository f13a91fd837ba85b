"""Detect the storage below each brick. Gluster can only snapshot thin logical volumes and, since release 11, ZFS."""

from collections.abc import Mapping, Sequence

from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.model import Brick, Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel
from nasclustergui.subsystems.gluster.snapshots.model import BrickSnapshotSupport
from nasclustergui.subsystems.gluster.thin_pools.model import AUTOMOUNT_DEVICE

FIRST_RELEASE_WITH_ZFS = 11

SCRIPT = load_script("gluster", "snapshot_storage.sh")


def parse_brick_storage(node: str, bricks: Sequence[Brick], result: Result) -> tuple[BrickSnapshotSupport, ...]:
    """Parse one entry per brick, in order. Raises UnexpectedOutput if lines are missing."""
    rows = [line.split("\t") for line in result.stdout.splitlines()]
    if result.status or len(rows) != len(bricks) or any(len(row) != 4 for row in rows):
        text = _("{node}: cannot determine the bricks' underlying storage").format(node=node)
        raise UnexpectedOutput(text, details=result.stdout + result.stderr)
    return tuple(_classify(brick, *row) for brick, row in zip(bricks, rows, strict=True))


def _classify(brick: Brick, kind: str, device: str, filesystem: str, pool: str) -> BrickSnapshotSupport:
    """Interpret the four fields of one line of `SCRIPT`. For ZFS, `pool` holds the GlusterFS release instead."""
    match kind:
        case "nopath":
            return BrickSnapshotSupport(brick.name, supports_snapshots=None, reason=_("its directory does not exist"))
        case _ if device == AUTOMOUNT_DEVICE:
            reason = _("a systemd automount hides its device from GlusterFS")
        case "zfs" | "nozfs" if not pool.isdigit() or int(pool) < FIRST_RELEASE_WITH_ZFS:
            reason = _("{device} is ZFS, which GlusterFS can only snapshot from release {release} on")
        case "zfs":
            return BrickSnapshotSupport(brick.name, supports_snapshots=True, device=device, filesystem=filesystem)
        case "nozfs":
            reason = _("{device}: /sbin/zfs is missing on this node")
        case "nolvs":
            reason = _("{device}: LVM is not installed on this node")
        case _ if pool:
            return BrickSnapshotSupport(
                brick=brick.name, supports_snapshots=True, device=device, filesystem=filesystem, thin_pool=pool
            )
        case _:
            reason = _("{device} is not a thin logical volume")
    reason = reason.format(device=device or filesystem, release=FIRST_RELEASE_WITH_ZFS)
    return BrickSnapshotSupport(
        brick.name, supports_snapshots=False, device=device, filesystem=filesystem, reason=reason
    )


def read_brick_storage(
    pool: Pool, volumes: Sequence[Volume], job: Job
) -> Mapping[str, tuple[BrickSnapshotSupport, ...]]:
    """Read the storage of each brick, in brick order, by volume name. Runs one command per node, in parallel."""
    bricks_by_node = group_by_key((brick.node, brick) for volume in volumes for brick in volume.bricks)

    def read_node(node: str) -> tuple[BrickSnapshotSupport, ...]:
        command = shell(SCRIPT, *(brick.path for brick in bricks_by_node[node]), timeout=15.0)
        return parse_brick_storage(node, bricks_by_node[node], pool.run_on_node(node, command, job))

    by_node, errors = query_in_parallel(filter(None, bricks_by_node), read_node)
    by_brick = {storage.brick: storage for storages in by_node.values() for storage in storages}
    errors[""] = _("its node is not in the profile")  # such bricks have "" as their node
    return {
        volume.name: tuple(
            by_brick.get(brick.name)
            or BrickSnapshotSupport(brick.name, supports_snapshots=None, reason=errors[brick.node])
            for brick in volume.bricks
        )
        for volume in volumes
    }
