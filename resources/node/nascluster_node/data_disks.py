"""Find the disk below each OSD and each file system of bricks, and tell whether it is dead.

The application and the notifications both use this. A disk that has vanished is named by what `RECORDS` remembers of
it: `USE.disk` has its identity, and `USE.replacement` exists from the start of its replacement to the end.
"""

from __future__ import annotations

import errno
import json
import os
import re
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path, PurePosixPath
from typing import Any, NamedTuple

from nascluster_node import glusterd
from nascluster_node.commands import run_command
from nascluster_node.files import read_json, replace_file
from nascluster_node.mounts import Mount, read_mounts

RECORDS = Path("/var/lib/nascluster/data-disks")
OSD_ROOT = Path("/var/lib/ceph/osd")
FSTAB = Path("/etc/fstab")
READ_SECONDS = 15  # A sleeping disk has time to spin up.

WORKING = "working"
IDLE = "idle"  # The disk is there and can be read, but is not mounted or activated.
UNREADABLE = "unreadable"
MISSING = "missing"
UNKNOWN = "unknown"

_BLUESTORE_LABEL = re.compile(rb"bluestore block device\n([0-9a-f-]{36})\n")
_SNAPSHOT_MOUNTS = ("/run/gluster/", "/var/run/gluster/", "/run/nascluster-")


class Identity(NamedTuple):
    serial: str = ""
    model: str = ""
    size: int = 0
    path: str = ""  # Empty unless the node has the disk now


class DataDisk(NamedTuple):
    """The disk of one use.

    Attributes:
        use: An OSD, such as "osd.2", or a mount point.
        identity: Empty if it is unknown, or if the use lies on several disks.
        content: What changes with the disk, even if that has no serial number: the OSD's UUID, or the source in fstab.
        is_shared: Whether the use lies on several disks, or its disk holds something else too.
        bricks: The paths of the bricks on it.
        replacement: The record of a replacement that has not been finished.
    """

    use: str
    condition: str
    identity: Identity
    content: str = ""
    is_shared: bool = False
    bricks: tuple[str, ...] = ()
    replacement: Mapping[str, Any] | None = None


class PhysicalDisk(NamedTuple):
    """`numbers` and `mount_points` include those of its partitions and logical volumes."""

    identity: Identity
    numbers: frozenset[str]
    mount_points: frozenset[str]
    volume_count: int


def record_path(use: str, kind: str) -> Path:
    return RECORDS / f"{use.replace('/', '%')}.{kind}"


def list_disks() -> list[PhysicalDisk]:
    """Only the kernel and udev are asked, so a dead disk cannot make this hang. Raises OSError and ValueError."""
    columns = "PATH,NAME,TYPE,MAJ:MIN,SIZE,MODEL,SERIAL,MOUNTPOINT"
    listing = json.loads(run_command("lsblk", "--json", "--bytes", "--output", columns, timeout=20).stdout)
    return [_physical_disk(row) for row in listing["blockdevices"] if row["type"] in ("disk", "loop")]


def _physical_disk(row: Mapping[str, Any]) -> PhysicalDisk:
    devices = list(_with_children(row))
    serial = (row.get("serial") or "").strip() or _read_text(Path("/sys/class/block", row["name"], "serial"))
    mount_points = (device["mountpoint"] for device in devices if device.get("mountpoint"))
    return PhysicalDisk(
        identity=Identity(serial, (row.get("model") or "").strip(), int(row["size"] or 0), row["path"]),
        numbers=frozenset(device["maj:min"] for device in devices),
        mount_points=frozenset(path for path in mount_points if not path.startswith(_SNAPSHOT_MOUNTS)),
        volume_count=len({device["maj:min"] for device in devices if not device.get("children")}),
    )


def _with_children(device: Mapping[str, Any]) -> Iterator[Mapping[str, Any]]:
    yield device
    for child in device.get("children", ()):
        yield from _with_children(child)


def _read_text(path: Path) -> str:
    with suppress(OSError):
        return path.read_text("utf-8", "replace").strip()
    return ""


def device_number(path: str | Path) -> str:
    with suppress(OSError):
        number = os.stat(path).st_rdev
        return f"{os.major(number)}:{os.minor(number)}"
    return ""


def _disks_below(number: str, disks: Sequence[PhysicalDisk]) -> list[PhysicalDisk]:
    """A disk with several paths counts once."""
    below = (disk for disk in disks if number in disk.numbers)
    return list({disk.identity.serial or disk.identity.path: disk for disk in below}.values())


def read_first_block(path: str | Path) -> bytes | None:
    """Return None if the disk fails or hangs. A reader that hangs cannot be killed, so nothing waits for its end."""
    argv = ("dd", f"if={path}", "bs=4096", "count=1", "iflag=direct")
    reader = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    try:
        block, _errors = reader.communicate(timeout=READ_SECONDS)
    except subprocess.TimeoutExpired:
        reader.kill()
        return None
    return block or None


def remembered_identity(use: str) -> Identity:
    """The file has lines such as "serial Z1X9", since the shell scripts that format a disk write it too."""
    lines = (line.partition(" ") for line in _read_text(record_path(use, "disk")).splitlines())
    fields = {name: value for name, _blank, value in lines}
    size = fields.get("size", "")
    return Identity(fields.get("serial", ""), fields.get("model", ""), int(size) if size.isdecimal() else 0)


def remember_disks(data_disks: Sequence[DataDisk]) -> None:
    for disk in data_disks:
        identity = disk.identity._replace(path="")
        if disk.condition == WORKING and identity != remembered_identity(disk.use):
            RECORDS.mkdir(parents=True, exist_ok=True)
            lines = f"serial {identity.serial}\nmodel {identity.model}\nsize {identity.size}\n"
            replace_file(record_path(disk.use, "disk"), lines)


def _judge_by_memory(use: str, disks: Sequence[PhysicalDisk], *, has_errors: bool) -> DataDisk:
    """Judge a use that no disk of the node is seen to hold. Its former name may belong to another disk by now."""
    known = remembered_identity(use)
    if not known.serial:
        return DataDisk(use, UNREADABLE if has_errors else UNKNOWN, known)
    present = next((disk.identity for disk in disks if disk.identity.serial == known.serial), None)
    if present is None:
        return DataDisk(use, MISSING, known)
    return DataDisk(use, UNREADABLE if has_errors or read_first_block(present.path) is None else IDLE, present)


def running_osds() -> set[str]:
    units = run_command("systemctl", "list-units", "--state=running", "--plain", "ceph-osd@*", check=False, timeout=20)
    return {f"osd.{number}" for number in re.findall(r"^ceph-osd@(\d+)\.service", units.text, re.MULTILINE)}


def examine_osd(use: str, disks: Sequence[PhysicalDisk], *, is_running: bool) -> DataDisk:
    directory = OSD_ROOT / use.replace("osd.", "ceph-")
    link = directory / "block"
    uuid = _read_text(directory / "fsid")
    number = device_number(link)
    below = _disks_below(number, disks)
    is_shared = len(below) > 1 or any(disk.volume_count > 1 for disk in below)
    identity = below[0].identity if len(below) == 1 else Identity()
    on_its_disk = DataDisk(use, WORKING, identity, uuid, is_shared)
    # A running OSD is not disturbed, unless it may have been started on another disk with the same name.
    if is_running and below and identity.serial and identity.serial == remembered_identity(use).serial:
        return on_its_disk
    block = read_first_block(link) if number else b""
    label = _BLUESTORE_LABEL.match(block or b"")
    if label and label[1].decode() == uuid and below:
        return on_its_disk
    judged = _judge_by_memory(use, disks, has_errors=block is None)._replace(content=uuid, is_shared=is_shared)
    if judged.condition == UNREADABLE and not judged.identity.serial:
        return judged._replace(identity=identity)
    # A link to a logical volume also dangles while that is merely inactive.
    is_raw = link.is_symlink() and re.fullmatch(r"/dev/(disk/.+|[^/]+)", os.readlink(link))
    return judged._replace(condition=MISSING) if judged.condition == UNKNOWN and is_raw and not number else judged


def _returns_io_errors(path: str) -> bool:
    try:
        os.stat(path)
    except OSError as error:
        return error.errno == errno.EIO
    return False


def examine_file_system(mount_point: str, mount: Mount | None, disks: Sequence[PhysicalDisk]) -> DataDisk:
    if mount is None:
        return _judge_by_memory(mount_point, disks, has_errors=False)
    has_errors = _returns_io_errors(mount_point)
    # btrfs has a device number of its own. For others, the source's name may belong to another disk by now.
    number = device_number(mount.source) if mount.device_number.startswith("0:") else mount.device_number
    below = _disks_below(number, disks)
    if not below and mount.source.startswith("/dev/"):
        return _judge_by_memory(mount_point, disks, has_errors=has_errors)
    identity = below[0].identity if len(below) == 1 else Identity()
    is_shared = len(below) != 1 or len(below[0].mount_points) > 1
    return DataDisk(mount_point, UNREADABLE if has_errors else WORKING, identity, is_shared=is_shared)


def _osd_disks(disks: Sequence[PhysicalDisk]) -> Iterator[DataDisk]:
    """The directory of an OSD is deleted during its replacement."""
    names = [path.name.replace("ceph-", "osd.") for path in OSD_ROOT.glob("ceph-*")]
    names += (path.stem for path in RECORDS.glob("osd.*.replacement"))
    uses = sorted({name for name in names if re.fullmatch(r"osd\.\d+", name)})
    running = running_osds() if uses else set()
    return (examine_osd(use, disks, is_running=use in running) for use in uses)


def _own_brick_paths() -> Iterator[str]:
    own_uuid = glusterd.own_uuid()
    for name in glusterd.read_volume_names():
        with suppress(OSError, KeyError, ValueError):  # The volume is being changed.
            yield from [brick.path for brick in glusterd.read_volume(name).bricks if brick.peer == own_uuid]


def _brick_disks(disks: Sequence[PhysicalDisk]) -> Iterator[DataDisk]:
    mounts = {mount.path: mount for mount in read_mounts()}
    entries = (line.split() for line in _read_text(FSTAB).splitlines() if not line.lstrip().startswith("#"))
    sources = {os.path.normpath(entry[1]): entry[0] for entry in entries if len(entry) > 2}
    bricks: dict[str, list[str]] = {}
    for path in _own_brick_paths():
        folders = map(str, (PurePosixPath(path), *PurePosixPath(path).parents))
        mount_point = next((folder for folder in folders if folder in mounts or folder in sources), "/")
        bricks.setdefault(mount_point, []).append(path)
    bricks.pop("/", None)  # The system's disk cannot be replaced like this.
    for mount_point, paths in sorted(bricks.items()):
        mount = mounts.get(mount_point)
        content = sources.get(mount_point, mount.source if mount else "")
        yield examine_file_system(mount_point, mount, disks)._replace(content=content, bricks=tuple(paths))


def examine_data_disks(disks: Sequence[PhysicalDisk]) -> list[DataDisk]:
    found = (*_osd_disks(disks), *_brick_disks(disks))
    return [disk._replace(replacement=read_json(record_path(disk.use, "replacement")) or None) for disk in found]
