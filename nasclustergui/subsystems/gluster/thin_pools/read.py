"""Read the thin pools below the bricks."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import PurePosixPath

from nasclustergui.core.errors import InvalidInput, NotFound, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.fstab import unescape_mount_path
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.subsystems.gluster.disk_replacement.storage import inspect_path
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel
from nasclustergui.subsystems.gluster.thin_pools.model import (
    AUTOMOUNT_DEVICE,
    MAPPED_DEVICES,
    BrickDiskContents,
    ThinPool,
    ThinPoolMode,
    ThinPoolSpace,
    ThinStorage,
)

SECTOR_BYTES = 512
# In the name of a device, LVM doubles the hyphens of the group and the pool.
_STATUS = re.compile(
    r"(?P<device>(?P<group>(?:[^-\s]|--)+)-(?P<pool>\S+)-tpool) 0 (?P<sectors>\d+) thin-pool "
    r"(?:Fail|Error|\d+ (?P<metadata>\d+/[1-9]\d*) (?P<data>\d+/[1-9]\d*) (?P<flags>.*))"
)
_SNAPSHOT_DEVICE = re.compile(r".*[^-]-(?P<id>[0-9a-f]{32})_\d+")
_FIND_OTHER_FILE = 'other=$(other_files "$1" "$2") && printf "@other %s\\n@end\\n" "$other"'


def possibly_thin_bricks(volumes: Sequence[Volume]) -> list[Brick]:
    """Return the bricks on device-mapper. One that a full pool has stopped may no longer report its device."""
    return [
        brick
        for volume in volumes
        for brick in volume.bricks
        if brick.device.startswith((*MAPPED_DEVICES, AUTOMOUNT_DEVICE)) or (volume.snapshot_count and not brick.online)
    ]


def read_thin_storage(pool: Pool, volumes: Sequence[Volume], job: Job) -> dict[str, ThinStorage]:
    """Return the pools by volume UUID, as far as the nodes can be reached. Raises Cancelled."""
    reachable = set(pool.nodes.online_names())
    bricks = group_by_key((brick.node, brick) for brick in possibly_thin_bricks(volumes) if brick.node in reachable)
    script = load_compact_script("gluster", "thin_pools.sh")

    def read_node(node: str) -> list[ThinPool]:
        return list(parse_thin_pools(node, bricks[node], run_tagged_script(pool.nodes[node], job, script)))

    by_node, errors = query_in_parallel(bricks, read_node)
    by_brick = {name: thin_pool for pools in by_node.values() for thin_pool in pools for name in thin_pool.bricks}
    return {
        volume.uuid: ThinStorage(
            pools=tuple(dict.fromkeys(by_brick[brick.name] for brick in volume.bricks if brick.name in by_brick)),
            node_errors={brick.node: errors[brick.node] for brick in volume.bricks if brick.node in errors},
        )
        for volume in volumes
    }


def parse_thin_pools(node: str, bricks: Sequence[Brick], tags: Mapping[str, list[str]]) -> Iterator[ThinPool]:
    """Yield the pools that hold any of the node's bricks. Raises UnexpectedOutput."""
    mounts = {unescape_mount_path(words[1]): words[0] for words in map(str.split, tags.get("mount", ())) if words[1:]}
    devices = {brick.name: _device_of(brick, mounts) for brick in bricks}
    for line in tags.get("pool", ()):
        status = _STATUS.fullmatch(line)
        if status is None:
            raise _unexpected_output(node, line)
        users = tags.get(f"on-{status['device']}", ())
        if names := tuple(name for name, device in devices.items() if device in users):
            orphans = _orphaned_snapshots(set(users) - set(devices.values()), tags)
            yield replace(_thin_pool(node, status), bricks=names, orphaned_snapshots=orphans)


def _orphaned_snapshots(devices: set[str], tags: Mapping[str, list[str]]) -> tuple[str, ...]:
    """Return the snapshot devices that no brick of a snapshot, a clone or a restored volume refers to."""
    stored = "\n".join(tags.get("stored", ()))
    if not stored or "stored-incomplete" in tags:
        return ()
    snapshots = filter(None, map(_SNAPSHOT_DEVICE.fullmatch, sorted(devices)))
    return tuple(snapshot.string for snapshot in snapshots if snapshot["id"] not in stored)


def _device_of(brick: Brick, mounts: Mapping[str, str]) -> str:
    if brick.device.startswith("/dev/mapper/"):
        return brick.device
    path = PurePosixPath(brick.path)
    return next((mounts[folder] for folder in map(str, (path, *path.parents)) if folder in mounts), "")


def _thin_pool(node: str, status: re.Match[str]) -> ThinPool:
    flags = (status["flags"] or "").split()
    if not flags or "ro" in flags or "needs_check" in flags:
        mode = ThinPoolMode.NEEDS_REPAIR
    else:
        mode = ThinPoolMode.OUT_OF_SPACE if "out_of_data_space" in flags else ThinPoolMode.WRITABLE
    return ThinPool(
        node=node,
        name=f"{status['group']}/{status['pool']}".replace("--", "-"),
        mode=mode,
        size=int(status["sectors"]) * SECTOR_BYTES,
        data_percent=_percent(status["data"]),
        metadata_percent=_percent(status["metadata"]),
    )


def _percent(fraction: str | None) -> int | None:
    if fraction is None:
        return None
    used, total = map(int, fraction.split("/"))
    return 100 * used // total


def require_thin_pool(state: GlusterState, label: str) -> ThinPool:
    """Return the pool "NODE:GROUP/POOL". Raises NotFound."""
    pools = {thin_pool.label: thin_pool for thin_pool in state.thin_pools}
    if label not in pools:
        text = _("No started volume is known to use the thin pool {pool}.").format(pool=label)
        raise NotFound(text, hint=_("Available: {names}.").format(names=", ".join(pools)) if pools else "")
    return pools[label]


def read_pool_space(pool: Pool, thin_pool: ThinPool, job: Job) -> ThinPoolSpace:
    """Ask LVM how far the pool can grow. Raises NasError."""
    script = load_compact_script("gluster", "thin_pool_space.sh")
    tags = run_tagged_script(pool.nodes[thin_pool.node], job, script, thin_pool.name)
    try:
        data_size, metadata_size, group_free, extent_size = map(int, tags["pool"][0].split())
        unused_extents = {
            path: (int(device_size) - int(used_size) - int(header_size)) // extent_size
            for path, device_size, used_size, header_size in map(str.split, tags["disk"])
        }
        sector_sizes = {path: int(size) for path, size in map(str.split, tags.get("sector-size", ()))}
    except (KeyError, ValueError) as error:
        raise _unexpected_output(thin_pool.node, str(tags)) from error
    enlarged = {path: count * extent_size for path, count in unused_extents.items() if count > 1}
    return ThinPoolSpace(
        thin_pool,
        data_size=data_size,
        metadata_size=metadata_size,
        group_free=group_free,
        extent_size=extent_size,
        enlarged_disks=enlarged,
        sector_sizes=sector_sizes,
        group_sector_size=next((sector_sizes[path] for path in unused_extents if path in sector_sizes), None),
    )


def read_disk_contents(pool: Pool, brick: Brick, job: Job) -> BrickDiskContents:
    """Find the brick's file system, and anything else on it. Raises NasError."""
    if not brick.node:
        raise InvalidInput(_("{host} is not a node of this profile, or not in the pool.").format(host=brick.host))
    mount = inspect_path(pool, brick.node, brick.path, job).mount
    if mount is None:
        raise NotFound(_("The content of {path} on {node} is unknown.").format(path=brick.path, node=brick.node))
    script = load_compact_script("disks", "other_files.sh") + _FIND_OTHER_FILE
    tags = run_tagged_script(pool.nodes[brick.node], job, script, mount.mount_point, brick.path)
    return BrickDiskContents(brick.name, mount.mount_point, mount.device, other_file=tags["other"][0])


def _unexpected_output(node: str, details: str) -> UnexpectedOutput:
    return UnexpectedOutput(_("{node} returned unexpected output.").format(node=node), details=details)
