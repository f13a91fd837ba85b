# nascluster-boot-guard 3
"""Lets glusterd start without a disk or a snapshot, and starts the bricks of a disk that appears late.

Installed by NAS Cluster GUI. The argument is one of:

    before-start  Restore emptied peer records, move damaged snapshot records aside, and mount the snapshots or put
                  placeholders at their paths.
    after-start   Remove the placeholders.
    late-disks    Wait for the disks that are missing now, and for the peers' copies of the damaged records.
    inspect       Print the damaged records and the state of the snapshots' bricks as JSON. Changes nothing.

glusterd exits if it cannot load a snapshot's record. Release 11 also exits if it cannot mount an activated snapshot, a
clone or a restored volume, but does not try if something exists at the brick's path. See `glusterd_restore` in
xlators/mgmt/glusterd/src/glusterd-store.c of GlusterFS 11.1.
"""

from __future__ import annotations

import json
import mmap
import os
import re
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import NamedTuple

sys.path.append("/usr/local/lib/nascluster-boot-guard")  # For `inspect`, it is sent with the library and has no file.

from nascluster_node import glusterd
from nascluster_node.commands import run_command

DEVICES = Path("/dev")
RESTART_SCRIPT = Path("/usr/local/lib/nascluster-boot-guard/restart_glusterd_only.sh")
MOVED_RECORDS_FLAG = Path("/run/nascluster-moved-snapshot-records")
IMPORT_SECONDS = 900  # How long the peers may take to boot and send their records
# A placeholder is a dangling link. “volume start force” would turn a directory into an empty brick in memory.
PLACEHOLDER_TARGET = "disk-is-missing"
SNAPSHOT_MOUNT = re.compile(r"(?:/var)?/run/gluster/snaps/(?P<id>[^/]+)/brick(?P<number>\d+)(?=/|$)")
SNAPSHOT_IN_USE = "2"
VOLUME_STOPPED = "2"
BRICK_PENDING = "-1"
PEER_IN_CLUSTER = "3"
POLL_SECONDS = 5

Record = dict[str, str]


class SnapshotBrick(NamedTuple):
    """A brick of this node that glusterd mounts. `snapshot` is "" for a clone or a restored volume."""

    snapshot: str
    volume: str
    is_mounted_at_start: bool
    mount_point: str
    logical_volume: str
    record: Record

    @property
    def path(self) -> Path:
        return Path(self.record["path"])

    def find_readable_device(self) -> Path | None:
        return next(filter(is_readable, DEVICES.glob(f"*/{self.logical_volume}")), None)


def log(text: str) -> None:
    sys.stderr.write(f"{text}\n")


def succeeds(*argv: str) -> bool:
    result = run_command(*argv, check=False)
    sys.stderr.write(result.error_text)
    return result.status == 0


def output_of(*argv: str) -> str:
    return os.fsdecode(run_command(*argv, check=False).stdout).strip()


def is_readable(device: Path) -> bool:
    """Read the first block past the cache. The logical volumes of a disk stay in /dev after it has failed."""
    try:
        descriptor = os.open(device, os.O_RDONLY | os.O_DIRECT)
        with open(descriptor, "rb", buffering=0) as file, mmap.mmap(-1, mmap.PAGESIZE) as aligned_buffer:
            return bool(file.readinto(aligned_buffer))
    except OSError:
        return False


def read_record(path: Path, required_field: str) -> Record:
    """Read a file of glusterd's store. Return {} if it is missing or lacks the field."""
    try:
        record = glusterd.read_fields(path)
    except (FileNotFoundError, NotADirectoryError, IsADirectoryError):
        return {}
    return record if required_field in record else {}


def brick_records(volume: Path) -> list[Record]:
    info = read_record(volume / "info", "volume-id")
    names = (name for key, name in info.items() if re.fullmatch(r"brick-\d+", key))
    return [read_record(volume / "bricks" / name, "path") for name in names]


def local_brick_records(volume: Path) -> list[Record]:
    own_uuid = read_record(glusterd.STORE / "glusterd.info", "UUID").get("UUID", "")
    return [record for record in brick_records(volume) if record.get("uuid") == own_uuid]


def snapshot_directories() -> list[Path]:
    return sorted(path for path in glusterd.STORE.glob("snaps/*") if path.name != "missed_snaps_list")


def volumes_of(snapshot: Path) -> list[Path]:
    return [path for path in snapshot.glob("*") if path.is_dir() and path.name != "geo-replication"]


def is_damaged(snapshot: Path) -> bool:
    if not read_record(snapshot / "info", "snap-id"):
        return True
    for volume in volumes_of(snapshot):
        count = read_record(volume / "info", "count").get("count")
        bricks = brick_records(volume)
        if count != str(len(bricks)) or not all(bricks):
            return True
    return False


def snapshot_bricks() -> Iterator[SnapshotBrick]:
    for volume in glusterd.STORE.glob("vols/*"):
        yield from snapshot_bricks_of(volume, snapshot="")
    for snapshot in snapshot_directories():
        if read_record(snapshot / "info", "status").get("status") == SNAPSHOT_IN_USE:
            for volume in volumes_of(snapshot):
                yield from snapshot_bricks_of(volume, snapshot.name)


def snapshot_bricks_of(volume: Path, snapshot: str) -> Iterator[SnapshotBrick]:
    info = read_record(volume / "info", "volume-id")
    is_deactivated = bool(snapshot) and info.get("status") == VOLUME_STOPPED
    for record in local_brick_records(volume):
        if match := SNAPSHOT_MOUNT.match(record["path"]):
            # Only releases before 11 store the device.
            device = record.get("device_path") or f"{match['id']}_{int(match['number']) - 1}"
            yield SnapshotBrick(
                snapshot=snapshot,
                volume=info.get("parent_volname", "") if snapshot else volume.name,
                is_mounted_at_start=not is_deactivated and record.get("snap-status") != BRICK_PENDING,
                mount_point=match[0],
                logical_volume=Path(device).name,
                record=record,
            )


def unmounted_snapshot_bricks() -> list[SnapshotBrick]:
    return [brick for brick in snapshot_bricks() if brick.is_mounted_at_start and not os.path.isdir(brick.path)]


def restore_peer_records() -> None:
    """Rewrite those that a power cut or a full disk has emptied. glusterd exits if a brick belongs to no peer.

    The peer tells its other addresses when it connects.
    """
    for volume in glusterd.STORE.glob("vols/*"):
        for brick in brick_records(volume):
            path = glusterd.STORE / "peers" / brick.get("uuid", "")
            if path.is_file() and "hostname" in brick and not path.read_bytes().strip(b"\0"):
                with suppress(OSError):  # The snapshots must be handled even if the disk is still full.
                    path.write_text(
                        f"uuid={path.name}\nstate={PEER_IN_CLUSTER}\nhostname1={brick['hostname']}\n", "utf-8"
                    )
                    log(f"Restored the empty record {path} from a brick of {volume.name}")


def before_start() -> None:
    restore_peer_records()
    for snapshot in filter(is_damaged, snapshot_directories()):
        folder = tempfile.mkdtemp(prefix="damaged-snapshot-", dir=glusterd.STORE)
        snapshot.rename(Path(folder, snapshot.name))
        log(f"Moved the damaged record {snapshot} to {folder}")
        MOVED_RECORDS_FLAG.touch()
    remove_placeholders()
    for brick in unmounted_snapshot_bricks():
        if not mount_snapshot(brick):
            put_placeholder(brick)


def mount_snapshot(brick: SnapshotBrick) -> bool:
    """Mount the brick's logical volume with the options that glusterd uses."""
    unmount(brick.mount_point)
    device = brick.find_readable_device()
    if device is None:
        return False
    options = [brick.record.get("mnt-opts", "defaults")]
    if brick.record.get("fs-type") == "xfs":
        options.append("nouuid")
    os.makedirs(brick.mount_point, exist_ok=True)
    return succeeds("mount", "-o", ",".join(options), str(device), brick.mount_point) and os.path.isdir(brick.path)


def unmount(mount_point: str) -> None:
    """Detach what is mounted there, if anything. The mounts of a failed disk stay, and return errors."""
    run_command("umount", "--lazy", mount_point, check=False)


def put_placeholder(brick: SnapshotBrick) -> None:
    unmount(brick.mount_point)
    brick.path.parent.mkdir(parents=True, exist_ok=True)
    if not os.path.lexists(brick.path):
        brick.path.symlink_to(PLACEHOLDER_TARGET)
    log(f"Starting without {brick.path} of {brick.snapshot or brick.volume}, which cannot be mounted")


def remove_placeholders() -> None:
    for brick in snapshot_bricks():
        if os.path.islink(brick.path) and os.readlink(brick.path) == PLACEHOLDER_TARGET:
            brick.path.unlink()


def missing_mounts() -> set[tuple[str, str]]:
    """Return source and target of the automatic entries in fstab that hold a brick, but are not mounted."""
    bricks = [
        Path(record["path"]) for volume in glusterd.STORE.glob("vols/*") for record in local_brick_records(volume)
    ]
    fstab = json.loads(output_of("findmnt", "--fstab", "--json", "--output", "SOURCE,TARGET,OPTIONS") or "{}")
    return {
        (entry["source"], entry["target"])
        for entry in fstab.get("filesystems", ())
        if "noauto" not in (entry["options"] or "").split(",")
        and any(brick.is_relative_to(entry["target"]) for brick in bricks)
        and not succeeds("mountpoint", "--quiet", entry["target"])
    }


def source_exists(source: str) -> bool:
    tag, is_tag, value = source.partition("=")
    return os.path.exists(DEVICES / f"disk/by-{tag.lower()}" / value.strip('"') if is_tag else source)


def wait_for_late_disks() -> None:
    """Try each missing file system once, when it appears. One that is mounted or replaced meanwhile is left alone."""
    mounts = missing_mounts()
    snapshots = unmounted_snapshot_bricks()
    needs_restart = False
    for source, target in mounts:
        log(f"Waiting for {source}, to mount it at {target}")
    imports_end_at = time.monotonic() + IMPORT_SECONDS if MOVED_RECORDS_FLAG.exists() else 0.0
    while mounts or snapshots or needs_restart or time.monotonic() < imports_end_at:
        time.sleep(POLL_SECONDS)
        if time.monotonic() < imports_end_at and lists_a_snapshot_twice():
            imports_end_at = 0.0
            restart_glusterd("A snapshot was imported twice. Restarting glusterd, which reads the records again")
        if mounts:
            mounts &= missing_mounts()
        arrived = {(source, target) for source, target in mounts if source_exists(source)}
        mounts -= arrived
        mounted = [target for _source, target in arrived if succeeds("systemctl", "start", "--", target)]
        readable = [brick for brick in snapshots if brick.find_readable_device()]
        snapshots = [brick for brick in snapshots if brick not in readable and is_still_listed(brick)]
        if mounted or readable:
            needs_restart = True  # in the next round, since LVM activates a disk's volumes one by one
        elif needs_restart:
            restart_glusterd("A disk has appeared. Restarting glusterd, which starts its bricks")
            needs_restart = False


def lists_a_snapshot_twice() -> bool:
    """glusterd can import a missing record from two peers at once. A deletion then removes only one of the two."""
    names = output_of("gluster", "--mode=script", "snapshot", "list").splitlines()
    return len(set(names)) < len(names)


def is_still_listed(brick: SnapshotBrick) -> bool:
    return Path(glusterd.STORE, f"snaps/{brick.snapshot}" if brick.snapshot else f"vols/{brick.volume}").exists()


def restart_glusterd(reason: str) -> None:
    """Have glusterd start this node's bricks. “volume start force” would also start those stopped on other nodes."""
    if output_of("systemctl", "is-active", "glusterd") not in ("active", "activating", "failed"):
        return
    log(reason)
    for verb in ("stop", "start"):
        run_command("sh", RESTART_SCRIPT, verb)


@cache
def volume_group_of(path: str) -> str:
    source = output_of("findmnt", "--noheadings", "--output", "SOURCE", "--target", path)
    return output_of("/sbin/lvs", "--noheadings", "-o", "vg_name", source) if source else ""


def describe_brick(brick: SnapshotBrick) -> dict[str, object]:
    device = brick.find_readable_device()
    # Release 11 looks for the device in the volume group that now holds the original brick.
    origin = brick.record.get("origin_path")
    is_found = device is not None and (not origin or volume_group_of(origin) == device.parent.name)
    return {
        "name": f"{brick.record.get('hostname')}:{brick.path}",
        "snapshot": brick.snapshot,
        "volume": brick.volume,
        "is_mounted_at_start": brick.is_mounted_at_start,
        "is_readable": device is not None,
        "is_found_by_glusterd": is_found,
    }


def inspect() -> None:
    damaged = list(filter(is_damaged, snapshot_directories()))
    if damaged:
        time.sleep(2)  # glusterd may be writing or deleting them
    report = {
        "damaged_records": [str(path) for path in damaged if os.path.lexists(path) and is_damaged(path)],
        "bricks": [describe_brick(brick) for brick in snapshot_bricks()],
    }
    sys.stdout.write(f"{json.dumps(report)}\n")


COMMANDS = {
    "before-start": before_start,
    "after-start": remove_placeholders,
    "late-disks": wait_for_late_disks,
    "inspect": inspect,
}

if __name__ == "__main__":
    COMMANDS[sys.argv[1]]()
