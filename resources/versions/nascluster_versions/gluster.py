"""The trees of a GlusterFS volume: the volume and its scheduled snapshots, each through a mount of its own."""

from __future__ import annotations

import os
import tempfile
import threading
import time
import weakref
from collections import defaultdict
from contextlib import suppress
from pathlib import Path, PurePosixPath

from nascluster_node import glusterd
from nascluster_node.commands import run_command
from nascluster_node.isolation import detach_mount
from nascluster_node.names import CLIENT_METADATA

from nascluster_versions.trees import Entry, History, Tree

_BY_GFID = ".gfid"
_IDLE_SECONDS = 300
_MAX_MOUNTS = 32
_MOUNT_SECONDS = 60
_CLIENT = (
    *("glusterfs", "--volfile-server=/run/glusterd.socket", "--volfile-server-transport=unix", "--read-only", "--acl"),
    *("--aux-gfid-mount", "--log-level=ERROR", "--log-file=/var/log/glusterfs/nascluster-versions.log"),
    "--xlator-option=*-snapd-client.remote-host=localhost",
)
_UNCACHED = ("--entry-timeout=0", "--attribute-timeout=0", "--xlator-option=*-md-cache.md-cache-timeout=0")


class DetachedMount:
    """A mount that only this process can reach. Its client ends with this object and the last open file."""

    def __init__(self, options: tuple[str, ...]) -> None:
        private = Path(tempfile.mkdtemp(prefix="nascluster-versions-", dir="/run"))
        directory = private / "mount"
        directory.mkdir()
        try:
            run_command(*_CLIENT, *options, directory, timeout=_MOUNT_SECONDS)
            descriptor = os.open(directory, os.O_PATH | os.O_DIRECTORY)
        finally:
            detach_mount(directory)
            directory.rmdir()
            private.rmdir()
        weakref.finalize(self, os.close, descriptor)
        self.root = f"/proc/self/fd/{descriptor}"
        self.used_at = time.monotonic()
        os.getxattr(self.root, "glusterfs.gfid.string")  # Fails unless the bricks are online.


class MountPool:
    def __init__(self) -> None:
        self._mounts: dict[str, DetachedMount] = {}
        self._locks: dict[str, threading.Lock] = defaultdict(threading.Lock)

    def get(self, volume_id: str, *options: str) -> DetachedMount:
        with self._locks[volume_id]:
            mount = self._mounts.get(volume_id)
            if mount is None or not os.path.exists(f"{mount.root}/{CLIENT_METADATA}"):
                self.drop_unused()
                mount = self._mounts[volume_id] = DetachedMount(options)
            mount.used_at = time.monotonic()
            return mount

    def drop_unused(self) -> None:
        latest_first = sorted(self._mounts.copy().items(), key=lambda item: -item[1].used_at)
        for rank, (volume_id, mount) in enumerate(latest_first, start=1):
            if rank >= _MAX_MOUNTS or time.monotonic() - mount.used_at > _IDLE_SECONDS:
                self._mounts.pop(volume_id, None)


class GlusterTree(Tree):
    def __init__(self, mount: DetachedMount | str) -> None:
        super().__init__(mount if isinstance(mount, str) else mount.root)
        self._mount = mount  # Keeps it mounted

    def entry(self, path: PurePosixPath) -> Entry | None:
        return None if str(path) in (_BY_GFID, CLIENT_METADATA) else super().entry(path)

    def identity(self, entry: Entry) -> str:
        return os.getxattr(entry.location, "glusterfs.gfid.string", follow_symlinks=False).rstrip(b"\0").decode()

    def _look_up_paths(self, identity: str) -> list[PurePosixPath]:
        paths = os.getxattr(f"{self._root}/{_BY_GFID}/{identity}", "glusterfs.gfidtopath", follow_symlinks=False)
        return [PurePosixPath(path.strip("/")) for path in os.fsdecode(paths.rstrip(b"\0")).split(":/")]


class GlusterHistory(History):
    def __init__(self, volume: str, directory: PurePosixPath, mounts: MountPool) -> None:
        self._volume = volume
        self._mounts = mounts
        self._snapshot_ids = dict(_read_activated_snapshots(volume))
        self.folder = directory

    def snapshot_names(self) -> list[str]:
        return sorted(self._snapshot_ids, key=lambda name: name.rpartition("_")[2])

    def open_snapshot(self, name: str) -> Tree:
        return GlusterTree(self._mounts.get(self._snapshot_ids[name], f"--volfile-id=/snaps/{name}/{self._volume}"))

    def open_today(self) -> Tree:
        volume_id = glusterd.read_volume_settings(self._volume)["volume-id"]
        return GlusterTree(self._mounts.get(volume_id, f"--volfile-id=/{self._volume}", *_UNCACHED))


def _read_activated_snapshots(volume: str) -> list[tuple[str, str]]:
    """Return the name and the ID of each."""
    snapshots = []
    for info in glusterd.STORE.glob("snaps/auto-*/*/info"):
        with suppress(FileNotFoundError):
            fields = glusterd.read_fields(info)
            if fields.get("parent_volname") == volume and fields.get("status") == "1":
                snapshots.append((info.parent.parent.name, info.parent.name))
    return snapshots
