"""The disks of a node. They are loop devices, and a node sees only its own.

The lab maintains the node's /dev entries, its /proc/partitions and its lists of block devices in /sys. Brick disks keep
their loop names. Blank disks appear as SCSI disks (/dev/sdb …) with a model and a serial number.
"""

import os
import shutil
import stat
import uuid
from pathlib import Path

from tests.lab.paths import LabError, NodePaths
from tests.lab.shell import clean_environment, run
from tests.lab.spec import Spec

DISK_NAMES = tuple(f"sd{letter}" for letter in "bcdefghijklmnopq")
MODEL = "Lab Disk"
KERNEL_DEVICES = Path("/sys/devices/virtual/block")
VIEW_IN_NODE = Path("/run/lab-block")  # where init2.sh mounts `NodePaths.block_view`


def make_template(spec: Spec) -> None:
    """Create the empty XFS image from which all brick disks are copied."""
    _create_image(spec.paths.disk_template, spec.disk_mb)
    run("mkfs.xfs", "-q", "-f", "-i", "size=512", str(spec.paths.disk_template), env=clean_environment(spec.name))


def create_all(spec: Spec, n: int) -> None:
    """Give a new node its brick disks and blank disks."""
    paths = spec.paths.node(n)
    for directory in ("by-name", "by-number", "block"):
        (paths.block_view / directory).mkdir(parents=True)
    (paths.devices / "disk/by-id").mkdir(parents=True)
    _write_partitions(paths)
    for index in range(1, spec.disks + 1):
        image = paths.disk(index)
        run("cp", "--sparse=always", str(spec.paths.disk_template), str(image), env=clean_environment(spec.name))
        loop = _attach(spec, image)
        _publish(paths, loop, sysfs_entry=loop, disk_id=f"lab-disk{index}")
    for _index in range(spec.blank_disks):
        add_blank(spec, n, spec.disk_mb)


def add_blank(spec: Spec, n: int, size_mb: int, name: str = "") -> str:
    """Add a blank disk with a new serial number, and return its device path."""
    paths = spec.paths.node(n)
    name = name or _free_name(paths)
    image = paths.root / f"{name}.img"
    _create_image(image, size_mb)
    _publish_as_scsi(paths, _attach(spec, image), name=name, serial=_new_serial())
    return f"/dev/{name}"


def _new_serial() -> str:
    return f"LAB{uuid.uuid4().hex[:9].upper()}"


def _publish_as_scsi(paths: NodePaths, loop: Path, *, name: str, serial: str) -> None:
    entry = paths.block_view / "block" / name
    (entry / "device").mkdir(parents=True)
    for attribute in loop.iterdir():
        if attribute.name != "loop":
            (entry / attribute.name).symlink_to(attribute)
    for key, value in {"serial": serial, "model": MODEL, "type": "0", "state": "running"}.items():
        (entry / "device" / key).write_text(value + "\n")
    _publish(paths, loop, sysfs_entry=VIEW_IN_NODE / "block" / name, disk_id=f"scsi-{serial}")


def remove(spec: Spec, n: int, name: str) -> int:
    """Remove a disk that was added as a blank one, and return its size in MiB."""
    paths = spec.paths.node(n)
    entry = paths.block_view / "block" / name
    if not entry.is_dir():
        raise LabError(f"node {n} has no removable disk {name}")
    loop = _withdraw(paths, name)
    run("losetup", "--detach", f"/dev/{loop.name}", env=clean_environment(spec.name))
    image = paths.root / f"{name}.img"
    size_mb = image.stat().st_size >> 20
    image.unlink()
    return size_mb


def pull_out(spec: Spec, n: int, name: str) -> None:
    """Make any disk vanish from a node. Its image stays until the lab is removed."""
    _withdraw(spec.paths.node(n), name)


def move_all(spec: Spec, source: int, target: int) -> list[str]:
    """Move the disks of a node that is off into another node, and return their new device paths."""
    convert_brick_disks(spec, source)
    source_paths = spec.paths.node(source)
    devices = []
    for entry in sorted((source_paths.block_view / "block").iterdir()):
        serial = (entry / "device/serial").read_text().strip()
        loop = _withdraw(source_paths, entry.name)
        image = source_paths.root / f"{entry.name}.img"
        devices.append(_insert(spec.paths.node(target), loop, image, serial))
    return devices


def convert_brick_disks(spec: Spec, n: int) -> None:
    """Turn the brick disks of a node that is off into SCSI disks, each with its own file system UUID."""
    paths = spec.paths.node(n)
    for link in sorted((paths.devices / "disk/by-id").glob("lab-disk*")):
        image = paths.disk(int(link.name.removeprefix("lab-disk")))
        loop = _withdraw(paths, link.readlink().name)
        device = f"/dev/{loop.name}"
        # xfs_admin needs a clean log, which mounting and unmounting provides.
        replay_log = 'mount -o nouuid "$1" "$2" && umount "$2"'
        run("unshare", "--mount", "sh", "-c", replay_log, "sh", device, str(paths.mount_point))
        run("xfs_admin", "-U", "generate", device, env=clean_environment(spec.name))
        _insert(paths, loop, image, _new_serial())


def _insert(paths: NodePaths, loop: Path, image: Path, serial: str) -> str:
    """Give an attached image to a node under its next free name, and return the device path."""
    name = _free_name(paths)
    image.rename(paths.root / f"{name}.img")
    _publish_as_scsi(paths, loop, name=name, serial=serial)
    return f"/dev/{name}"


def _withdraw(paths: NodePaths, name: str) -> Path:
    """Hide a disk from the node, and return the sysfs directory of its loop device."""
    loop = KERNEL_DEVICES / name
    entry = paths.block_view / "block" / name
    if entry.is_dir():
        loop = (entry / "dev").readlink().parent
        shutil.rmtree(entry)
    (paths.devices / name).unlink()
    for directory in (paths.block_view, paths.devices / "disk"):
        for link in directory.glob("by-*/*"):
            if link.readlink().name == name:
                link.unlink(missing_ok=True)
    _write_partitions(paths)
    return loop


def _free_name(paths: NodePaths) -> str:
    for name in DISK_NAMES:
        if not (paths.devices / name).exists():
            return name
    raise LabError(f"a node has room for {len(DISK_NAMES)} added disks")


def _create_image(path: Path, size_mb: int) -> None:
    with path.open("xb") as file:
        file.truncate(size_mb << 20)


def _attach(spec: Spec, image: Path) -> Path:
    """Attach the image to a loop device, which stays attached while the node is off. Return its sysfs directory."""
    device = run("losetup", "--find", "--show", str(image), env=clean_environment(spec.name)).stdout.strip()
    return KERNEL_DEVICES / Path(device).name


def _publish(paths: NodePaths, loop: Path, *, sysfs_entry: Path, disk_id: str) -> None:
    """Show a loop device to the node under the name of `sysfs_entry`."""
    name = sysfs_entry.name
    number = (loop / "dev").read_text().strip()
    os.mknod(paths.devices / name, stat.S_IFBLK | 0o660, os.makedev(*map(int, number.split(":"))))
    (paths.devices / "disk/by-id" / disk_id).symlink_to(f"../../{name}")
    (paths.block_view / "by-number" / number).symlink_to(sysfs_entry)
    (paths.block_view / "by-name" / name).symlink_to(sysfs_entry)
    _write_partitions(paths)


def _write_partitions(paths: NodePaths) -> None:
    """Write the node's /proc/partitions, in which blkid looks for devices."""
    lines = ["major minor  #blocks  name\n\n"]
    for link in sorted((paths.block_view / "by-number").iterdir()):
        major, minor = link.name.split(":")
        sectors = int(Path("/sys/dev/block", link.name, "size").read_text())
        lines.append(f"{major:>4} {minor:>7} {sectors // 2:>10} {link.readlink().name}\n")
    (paths.block_view / "partitions").write_text("".join(lines))
