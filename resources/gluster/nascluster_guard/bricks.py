"""Find the volumes, this node's bricks and their mounts, without asking glusterd or touching a brick's disk."""

from __future__ import annotations

import os
import re
import signal
from collections.abc import Iterable, Mapping
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from typing import NamedTuple

GLUSTERD_DIRECTORY = Path("/var/lib/glusterd")
PID_DIRECTORY = Path("/run/gluster/vols")


class StoredBrick(NamedTuple):
    volume: str
    peer: str  # UUID
    host: str
    path: str
    real_path: str
    position: int  # within its set

    def handle_path(self, gfid: str) -> str:
        return f"{self.real_path}/.glusterfs/{gfid[:2]}/{gfid[2:4]}/{gfid}"


class StoredVolume(NamedTuple):
    name: str
    settings: Mapping[str, str]  # glusterd's own fields, and the options
    bricks: tuple[StoredBrick, ...]

    @property
    def is_started(self) -> bool:
        return self.settings["status"] == "1"

    @property
    def is_redundant(self) -> bool:
        return any(brick.position for brick in self.bricks)

    @property
    def data_replicas(self) -> int:
        return int(self.settings.get("replica_count", 1)) - int(self.settings.get("arbiter_count", 0))


class BrickMount(NamedTuple):
    path: str
    device: str  # The kernel's name, such as "dm-4"
    file_system: str
    is_synchronous: bool


def _read_fields(file: Path) -> dict[str, str]:
    lines = os.fsdecode(file.read_bytes()).splitlines()
    return {name: value for name, _equals, value in (line.partition("=") for line in lines)}


def own_uuid() -> str:
    with suppress(FileNotFoundError):
        return _read_fields(GLUSTERD_DIRECTORY / "glusterd.info").get("UUID", "")
    return ""


def read_volume(name: str) -> StoredVolume:
    info = os.stat(f"{GLUSTERD_DIRECTORY}/vols/{name}/info")  # glusterd replaces it with every change.
    return _parse_volume(name, (info.st_ino, info.st_mtime_ns))


@lru_cache(maxsize=1024)
def _parse_volume(name: str, _version: tuple[int, int]) -> StoredVolume:
    directory = GLUSTERD_DIRECTORY / "vols" / name
    settings = _read_fields(directory / "info")
    set_size = int(settings["sub_count"]) or 1
    bricks = []
    for index in range(int(settings["count"])):
        fields = _read_fields(directory / "bricks" / settings[f"brick-{index}"])
        path = fields["path"]
        real_path = fields.get("real_path") or path
        bricks.append(StoredBrick(name, fields["uuid"], fields["hostname"], path, real_path, index % set_size))
    return StoredVolume(name, settings, tuple(bricks))


def read_volumes() -> list[StoredVolume]:
    volumes = []
    with suppress(FileNotFoundError):
        for name in os.listdir(f"{GLUSTERD_DIRECTORY}/vols"):
            with suppress(FileNotFoundError, NotADirectoryError, KeyError):  # glusterd is changing or deleting it.
                volumes.append(read_volume(name))
    return volumes


def own_bricks(*volumes: StoredVolume) -> list[StoredBrick]:
    uuid = own_uuid()
    return [brick for volume in volumes for brick in volume.bricks if brick.peer == uuid]


def read_brick_mounts() -> dict[StoredBrick, BrickMount]:
    """Return this node's bricks, each with the mount that it is on."""
    return read_mounts(own_bricks(*read_volumes()))


def read_mounts(bricks: Iterable[StoredBrick]) -> dict[StoredBrick, BrickMount]:
    mounts = {}
    for line in os.fsdecode(Path("/proc/self/mountinfo").read_bytes()).splitlines():
        fields = line.split(" ")
        mounts[re.sub(r"\\([0-7]{3})", lambda match: chr(int(match[1], 8)), fields[4])] = fields
    found = {}
    for brick in bricks:
        path = next(
            folder for folder in (brick.real_path, *map(str, Path(brick.real_path).parents)) if folder in mounts
        )
        _id, _parent, number, *_rest, file_system, _source, options = mounts[path]
        device = Path("/sys/dev/block", number).resolve().name
        found[brick] = BrickMount(path, device, file_system, is_synchronous="sync" in options.split(","))
    return found


def process_of(brick: StoredBrick) -> int | None:
    with suppress(OSError, ValueError):
        pid = int((PID_DIRECTORY / brick.volume / f"{brick.host}{brick.path.replace('/', '-')}.pid").read_bytes())
        if Path(f"/proc/{pid}/comm").read_bytes() == b"glusterfsd\n":
            return pid
    return None


def kill_brick(brick: StoredBrick) -> None:
    """End its process at once. What it has acknowledged is in the kernel's cache."""
    pid = process_of(brick)
    if pid is not None:
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
