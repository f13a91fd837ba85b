"""What we ask a node about its disks, and how we read the answers."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial

from nasclustergui.core.command import Command, Result
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import size
from nasclustergui.nodes.features import unreadable
from nasclustergui.nodes.features.machine.sections import Row, json_rows, number, text_of
from nasclustergui.remote.node import Node
from nasclustergui.remote.parallel import gather

BRICK_FILESYSTEMS = frozenset({"xfs", "ext4", "btrfs", "zfs"})  # those with the extended attributes gluster needs
SYSTEM_MOUNTS = frozenset({"/", "/boot", "/boot/efi", "/usr", "/var", "/home", "/tmp", "/opt", "/srv"})
SMALLEST = 256 << 20  # bytes; a brick file system below this is a mistake

FINDMNT = Command(
    ("findmnt", "--json", "--bytes", "--real", "--list", "-o", "TARGET,SOURCE,FSTYPE,SIZE,AVAIL,OPTIONS"), timeout=15
)
SHARED = Command(("findmnt", "--noheadings", "--raw", "--output", "TARGET", "--types", "fuse.glusterfs"), root=False)
LSBLK = Command(("lsblk", "--json", "--bytes", "-o", "PATH,TYPE,SIZE,FSTYPE,MOUNTPOINT,RO,ROTA,PKNAME"), timeout=15)


def read_disks(node: Node, rack: str, job: Job) -> tuple[Disk, ...]:
    """Its mounted file systems, and why some can't hold bricks; then its bare disks: a brick needs a directory."""
    mounted = parse_filesystems(node.run(FINDMNT.as_reading(), job), node.name, rack)
    try:
        bare = parse_block_devices(node.run(LSBLK.as_reading(), job), node.name, rack)
    except NasError:
        bare = ()  # lsblk may be missing or refused; bare disks can't take a brick anyway
    devices = {disk.device for disk in mounted}
    return mounted + tuple(disk for disk in bare if disk.device not in devices)


def read_shared(nodes: Mapping[str, Node], job: Job) -> dict[str, tuple[str, ...]]:
    """Where GlusterFS volumes are mounted → the nodes that have them there: what lies there is the same on these."""
    paths: dict[str, tuple[str, ...]] = {}
    for name, result in gather({name: partial(node.run, SHARED) for name, node in nodes.items()}, job).items():
        for path in result.stdout.splitlines() if isinstance(result, Result) else ():
            paths[path] = (*paths.get(path, ()), name)
    return paths


def parse_filesystems(result: Result, node: str, rack: str = "") -> tuple[Disk, ...]:
    """Read `findmnt --json --bytes --list`. Raises UnexpectedOutput."""
    if result.status == 1 and not result.stdout.strip():
        return ()  # findmnt found nothing
    rows = _rows(result, "filesystems", node)
    disks: dict[str, Disk] = {}
    for row in rows:
        filesystem = text_of(row, "fstype")
        if filesystem not in BRICK_FILESYSTEMS | {"vfat", "ext2", "ext3", "exfat", "ntfs"}:
            continue  # network, fuse and container mounts are no disks
        mount = text_of(row, "target")
        total, free = number(row.get("size")) or 0, number(row.get("avail")) or 0
        options = text_of(row, "options").split(",")
        device = text_of(row, "source").split("[")[0]  # btrfs and bind mounts: "/dev/sda1[/sub]"
        problem = _problem(mount, filesystem, total, options)
        warning = _("it holds the operating system") if mount in SYSTEM_MOUNTS else ""
        disks[mount] = Disk(node, device, mount, filesystem, total, free, rack, problem=problem, warning=warning)
    return tuple(disks[mount] for mount in sorted(disks))


def _problem(mount: str, filesystem: str, total: int, options: list[str]) -> str:
    if mount.startswith("/boot"):
        return _("it holds the boot loader")
    if filesystem not in BRICK_FILESYSTEMS:
        return _("{filesystem} lacks the extended attributes that gluster needs").format(filesystem=filesystem)
    if "ro" in options:
        return _("it is mounted read-only")
    if total < SMALLEST:
        return _("it is smaller than {size}").format(size=size(SMALLEST))
    return ""


def parse_block_devices(result: Result, node: str, rack: str = "") -> tuple[Disk, ...]:
    """Read `lsblk --json --bytes`: whole disks without file system or partitions. Raises UnexpectedOutput."""
    rows = _rows(result, "blockdevices", node)
    parents = {text_of(row, "pkname").removeprefix("/dev/") for row in rows}
    disks = []
    for row in rows:
        path = text_of(row, "path")
        bare = not text_of(row, "fstype") and not text_of(row, "mountpoint")
        in_use = path.removeprefix("/dev/") in parents or row.get("children")
        total = number(row.get("size")) or 0
        if text_of(row, "type") != "disk" or not bare or in_use or total < SMALLEST:
            continue
        kind = "HDD" if row.get("rota") in (True, "1", 1) else "SSD"
        disks.append(Disk(node, path, "", "", total, total, rack, kind, problem=_("no file system on it is mounted")))
    return tuple(sorted(disks, key=lambda disk: disk.device))


def _rows(result: Result, key: str, node: str) -> list[Row]:
    try:
        return json_rows(result.stdout, key)
    except ValueError as error:
        hint = _("The disks of this node are not shown until it answers as expected.")
        raise unreadable(node, result, hint) from error
