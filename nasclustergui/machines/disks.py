"""List the file systems and block devices of a node as candidates for bricks."""

from collections.abc import Mapping
from functools import partial

from nasclustergui.core.command import Command, Result
from nasclustergui.core.disks import MOUNTED_BY_GLUSTERD, Disk
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.units import format_size
from nasclustergui.machines.details.sections import JsonRow, as_count, json_rows, text_of
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node

# these support the extended attributes that GlusterFS needs
BRICK_FILESYSTEMS = frozenset({"xfs", "ext4", "btrfs", "zfs"})
SYSTEM_MOUNTS = frozenset({"/", "/boot", "/boot/efi", "/usr", "/var", "/home", "/tmp", "/opt", "/srv"})
MIN_BRICK_DISK_BYTES = 256 << 20  # bytes; anything smaller is unlikely to be meant for a brick

FINDMNT = Command(
    ("findmnt", "--json", "--bytes", "--real", "--list", "-o", "TARGET,SOURCE,FSTYPE,SIZE,AVAIL,OPTIONS"), timeout=15
)
LIST_GLUSTER_MOUNTS = Command(
    ("findmnt", "--noheadings", "--raw", "--output", "TARGET", "--types", "fuse.glusterfs"), needs_root=False
)
LSBLK = Command(("lsblk", "--json", "--bytes", "-o", "PATH,TYPE,SIZE,FSTYPE,MOUNTPOINT,RO,ROTA,PKNAME"), timeout=15)


class DiskReader:
    """Reads the candidates for bricks.

    A survey wakes sleeping disks, so it runs only on nodes with an unmounted disk, and is repeated only after the
    node's list of devices has changed or `clear_cache` was called.
    """

    def __init__(self) -> None:
        self._unused: dict[str, tuple[Result, tuple[Disk, ...]]] = {}  # node → lsblk's result, unused disks

    def clear_cache(self) -> None:
        self._unused = {}

    def read(self, node: Node, rack: str, job: Job) -> tuple[Disk, ...]:
        """Return the node's mounted file systems, followed by its unused disks. Unusable ones carry the reason."""
        mounted = parse_filesystems(node.run(FINDMNT.as_side_effect_free(), job), node.name, rack)
        try:
            return mounted + self._read_unused(node, rack, job)
        except NasError:
            return mounted  # Without evidence, no disk is offered as blank.

    def _read_unused(self, node: Node, rack: str, job: Job) -> tuple[Disk, ...]:
        listing = node.run(LSBLK.as_side_effect_free(), job)
        if not has_unmounted_disk(listing, node.name):
            self._unused.pop(node.name, None)
            return ()
        from nasclustergui.machines.block_devices.candidates import unused_disks
        from nasclustergui.machines.block_devices.read import read_disk_survey

        cache = self._unused  # A survey that overlaps `clear_cache` must not be kept.
        cached_listing, disks = cache.get(node.name, (None, ()))
        if cached_listing != listing:
            disks = unused_disks(read_disk_survey(node, job), rack)
            cache[node.name] = (listing, disks)
        return disks


def read_disks(node: Node, rack: str, job: Job) -> tuple[Disk, ...]:
    """Read the node's disks once; see `DiskReader.read`."""
    return DiskReader().read(node, rack, job)


def read_gluster_mounts(nodes: Mapping[str, Node], job: Job) -> dict[str, tuple[str, ...]]:
    """Map each GlusterFS mount point to the nodes that have it. Files below it are the same on all of them."""
    paths: dict[str, tuple[str, ...]] = {}
    results = gather_outcomes({name: partial(node.run, LIST_GLUSTER_MOUNTS) for name, node in nodes.items()}, job)
    for name, result in results.items():
        for path in result.stdout.splitlines() if isinstance(result, Result) else ():
            paths[path] = (*paths.get(path, ()), name)
    return paths


def parse_filesystems(result: Result, node: str, rack: str = "") -> tuple[Disk, ...]:
    """Parse the output of `findmnt --json --bytes --list`. Raises UnexpectedOutput."""
    if result.status == 1 and not result.stdout.strip():
        return ()  # findmnt found nothing
    rows = _parse_json_rows(result, "filesystems", node)
    disks: dict[str, Disk] = {}
    for row in rows:
        filesystem = text_of(row, "fstype")
        if filesystem not in BRICK_FILESYSTEMS | {"vfat", "ext2", "ext3", "exfat", "ntfs"}:
            continue  # skip network, FUSE and container mounts
        mount = text_of(row, "target")
        if mount.startswith(MOUNTED_BY_GLUSTERD):
            continue  # A brick there would be deleted with the snapshot.
        total = as_count(row.get("size")) or 0
        free = as_count(row.get("avail")) or 0
        options = text_of(row, "options").split(",")
        device = text_of(row, "source").split("[")[0]  # btrfs and bind mounts: "/dev/sda1[/sub]"
        problem = _unsuitable_reason(mount, filesystem, total, options)
        warning = _("it contains the operating system") if mount in SYSTEM_MOUNTS else ""
        disks[mount] = Disk(
            node=node,
            device=device,
            mount=mount,
            filesystem=filesystem,
            size=total,
            free=free,
            rack=rack,
            unusable_reason=problem,
            warning=warning,
        )
    return tuple(disks[mount] for mount in sorted(disks))


def _unsuitable_reason(mount: str, filesystem: str, total: int, options: list[str]) -> str:
    if mount.startswith("/boot"):
        return _("it contains the boot loader")
    if filesystem not in BRICK_FILESYSTEMS:
        return _("{filesystem} lacks the extended attributes that GlusterFS needs").format(filesystem=filesystem)
    if "ro" in options:
        return _("it is mounted read-only")
    if total < MIN_BRICK_DISK_BYTES:
        return _("it is smaller than {size}").format(size=format_size(MIN_BRICK_DISK_BYTES))
    return ""


def has_unmounted_disk(result: Result, node: str) -> bool:
    """Return whether lsblk lists a disk that is not mounted, nor any of its partitions. Raises UnexpectedOutput."""
    rows = _parse_json_rows(result, "blockdevices", node)
    parents = {text_of(row, "pkname").removeprefix("/dev/") for row in rows if text_of(row, "mountpoint")}
    return any(
        text_of(row, "type") == "disk"
        and not text_of(row, "mountpoint")
        and text_of(row, "path").removeprefix("/dev/") not in parents
        for row in rows
    )


def _parse_json_rows(result: Result, key: str, node: str) -> list[JsonRow]:
    try:
        return json_rows(result.stdout, key)
    except ValueError as error:
        hint = _("The disks of this node are not shown until it returns the expected output.")
        raise unexpected_output_error(node, result, hint) from error
