"""The command line. `start` and `end` can be repeated after any interruption."""

from __future__ import annotations

import argparse
import fcntl
import os
import shutil
import sys
from contextlib import suppress

from nascluster_node import failover
from nascluster_node.commands import CommandError, run_command
from nascluster_node.files import write_json

from nascluster_rescue import stores, units, volumes
from nascluster_rescue.image import Overlay, StoredImage
from nascluster_rescue.image_file import serve_as_file
from nascluster_rescue.layout import IMAGES, MOUNT_ROOT, POOL, PROGRAM, RUNTIME, STOPPED_UNITS, STORES, RescueError
from nascluster_rescue.pool import StoredPool
from nascluster_rescue.samba import start_samba

_CEPH_SECONDS = 15


def main() -> int:
    parser = argparse.ArgumentParser(prog="nascluster-rescue")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("start")
    commands.add_parser("end")
    image = commands.add_parser("image")
    image.add_argument("name")
    image.add_argument("pool_id", type=int)
    options = parser.parse_args()
    os.umask(0o022)
    try:
        if options.command == "image":
            pool = StoredPool(options.pool_id, stores.mounted_stores())
            serve_as_file(Overlay(StoredImage(pool, options.name)), IMAGES / options.name)
            return 0
        with open(PROGRAM, "rb") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if options.command == "start":
                _start()
            else:
                _end()
    except (RescueError, OSError) as error:
        sys.stderr.write(f"{error}\n")
        return 1
    return 0


def _start() -> None:
    if not units.daemon_directories("osd"):
        raise RescueError("This node has no OSD whose disk is present. Nothing was changed.")
    if _does_ceph_answer():
        raise RescueError("Ceph still works, so the volumes need no rescue. Nothing was changed.")
    RUNTIME.mkdir(exist_ok=True)
    failover.RUNTIME.mkdir(exist_ok=True)
    for name in failover.volume_names():
        _report(name)
    try:
        _take_down()
        units.stop_cluster_services()
        errors = _serve_copies()
    except (RescueError, OSError) as error:
        for name in failover.volume_names():
            _report(name, error=str(error))
        raise
    if errors:
        raise RescueError("\n".join(errors))


def _serve_copies() -> list[str]:
    """Return the errors of the volumes that cannot be mounted. The others are served all the same."""
    opened = stores.open_stores()
    pool = StoredPool(opened.pool_id, stores.mounted_stores())
    copies = {}
    errors = []
    for name in failover.volume_names():
        try:
            copies[name] = volumes.mount_copy(pool, name, opened.units)
        except (RescueError, OSError) as error:
            _report(name, error=str(error))
            errors.append(f"{name}: {error}")
    if copies:
        start_samba(copies, [copy.unit for copy in copies.values()])
    for name, copy in copies.items():
        _report(
            name,
            is_mounted=True,
            written_at=volumes.last_heartbeat(pool, name),
            was_down=opened.was_down,
            is_incomplete=copy.is_salvaged or not pool.is_complete,
        )
    return errors


def _does_ceph_answer() -> bool:
    try:
        run_command("rbd", "--id=nascluster-volumes", "ls", POOL, timeout=_CEPH_SECONDS)
    except CommandError:
        return False
    return True


def _report(name: str, **status: object) -> None:
    write_json(failover.RUNTIME / f"{name}.rescue", {"is_mounted": False, **status}, sync=False)


def _take_down() -> None:
    units.stop_services("smbd", "winbind")
    volumes.unmount_below(MOUNT_ROOT)
    volumes.unmount_below(IMAGES)
    units.stop_services("image-")
    volumes.unmount_below(STORES)
    units.stop_services("osd-")


def _end() -> None:
    _take_down()
    units.start_cluster_services()
    STOPPED_UNITS.unlink(missing_ok=True)
    for directory in (*MOUNT_ROOT.glob("*"), MOUNT_ROOT):
        with suppress(OSError):
            directory.rmdir()
    shutil.rmtree(RUNTIME, ignore_errors=True)
    for path in failover.RUNTIME.glob("*.rescue"):
        path.unlink()
