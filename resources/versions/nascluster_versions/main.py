"""The command line."""

from __future__ import annotations

import argparse
import os
import socket
import sys
import threading
import time
import zlib
from pathlib import Path, PurePosixPath

from nascluster_node import failover
from nascluster_node.isolation import detach_mount
from nascluster_node.mounts import GLUSTERFS, mount_containing, read_mounts

from nascluster_versions import fuse
from nascluster_versions.audience import note_audiences
from nascluster_versions.btrfs import FailoverHistory
from nascluster_versions.file_system import VersionFileSystem
from nascluster_versions.gluster import GlusterTree
from nascluster_versions.noted_rights import note_rights

MOUNT_POINT = Path("/run/nascluster-versions")
_DATABASES = Path("/var/lib/ctdb/persistent")
_THREADS = 16
_RENEWAL_SECONDS = 60


def main() -> int:
    parser = argparse.ArgumentParser(prog="nascluster-versions")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("serve")
    commands.add_parser("note-rights").add_argument("folder", type=Path)
    options = parser.parse_args()
    try:
        if options.command == "serve":
            _serve()
            return 1
        _note_rights(PurePosixPath(options.folder.resolve()))
    except OSError as error:
        sys.stderr.write(f"{error}\n")
        return 1
    return 0


def _note_rights(folder: PurePosixPath) -> None:
    mount = mount_containing(str(folder), read_mounts())
    if mount and mount.file_system == GLUSTERFS:
        note_rights(GlusterTree(mount.path), folder.relative_to(mount.path))
    elif mount and Path(mount.path).parent == failover.MOUNT_ROOT:
        history = FailoverHistory(Path(mount.path).name, folder.relative_to(mount.path))
        note_rights(history.open_today(), history.folder)


def _serve() -> None:
    """Return only if somebody unmounts the file system."""
    detach_mount(MOUNT_POINT)
    MOUNT_POINT.mkdir(exist_ok=True)
    device = fuse.mount(MOUNT_POINT)
    file_system = VersionFileSystem()
    for _number in range(_THREADS - 1):
        threading.Thread(target=fuse.serve, args=(device, file_system.handlers()), daemon=True).start()
    threading.Thread(target=_follow_registry, args=(file_system,), daemon=True).start()
    if address := os.environ.pop("NOTIFY_SOCKET", ""):
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            systemd.sendto(b"READY=1", address.replace("@", "\0", 1))
    fuse.serve(device, file_system.handlers())


def _follow_registry(file_system: VersionFileSystem) -> None:
    """Note the shares' users whenever they change, so that no plan and no `net conf` can forget it."""
    folders: set[str] = set()
    noted_state = None
    while True:
        try:
            checksums = [zlib.crc32(path.read_bytes()) for path in _DATABASES.glob("registry.tdb.*")]
            state = (checksums, time.monotonic() // _RENEWAL_SECONDS)
            if state != noted_state:
                noted_state = state
                file_system.drop_unused()
                folders = note_audiences(str(MOUNT_POINT), folders)
        except OSError as error:
            sys.stderr.write(f"{error}\n")
        time.sleep(1)
