"""Read glusterd's store. That needs neither its process nor the pool's lock, and touches no brick's disk."""

from __future__ import annotations

import os
from collections.abc import Mapping
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from typing import NamedTuple

STORE = Path("/var/lib/glusterd")
PID_DIRECTORY = Path("/run/gluster/vols")


class StoredBrick(NamedTuple):
    volume: str
    peer: str  # UUID
    host: str
    path: str
    real_path: str
    position: int  # Within its replica or disperse set
    client: str = ""  # Its name in the attributes that record pending heals, such as "data-client-0"
    is_arbiter: bool = False

    @property
    def name(self) -> str:
        return f"{self.host}:{self.path}"

    @property
    def pid_file(self) -> Path:
        return PID_DIRECTORY / self.volume / f"{self.host}{self.path.replace('/', '-')}.pid"

    def handle_path(self, gfid: str) -> str:
        return f"{self.real_path}/.glusterfs/{gfid[:2]}/{gfid[2:4]}/{gfid}"


class StoredVolume(NamedTuple):
    name: str
    settings: Mapping[str, str]  # glusterd's own fields, and the options that have been set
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

    @property
    def brick_sets(self) -> list[tuple[StoredBrick, ...]]:
        """The replica or disperse sets. Without redundancy, each brick is a set."""
        size = _set_size(self.settings)
        return [self.bricks[start : start + size] for start in range(0, len(self.bricks), size)]


def read_fields(file: Path) -> dict[str, str]:
    """Return the lines "NAME=VALUE" of one of glusterd's files."""
    lines = file.read_bytes().decode("utf-8", "surrogateescape").split("\n")
    return {name: value for name, equals, value in (line.partition("=") for line in lines) if equals}


def own_uuid() -> str:
    """Return this node's ID in the pool, or "" if glusterd has never run."""
    with suppress(FileNotFoundError):
        return read_fields(STORE / "glusterd.info").get("UUID", "")
    return ""


def read_peer_hosts() -> list[str]:
    """Return all names and addresses of the other nodes."""
    peers = map(read_fields, STORE.glob("peers/*"))
    return [host for peer in peers for key, host in peer.items() if key.startswith("hostname")]


def volume_directory(name: str) -> Path:
    return STORE / "vols" / name


def client_volfile(volume: str) -> Path:
    """Return the volfile of the clients that run on the pool's nodes."""
    return volume_directory(volume) / f"trusted-{volume}.tcp-fuse.vol"


def read_volume_names() -> list[str]:
    return sorted(info.parent.name for info in STORE.glob("vols/*/info"))


def read_volume_settings(name: str) -> dict[str, str]:
    """Return a volume's fields and options without reading its bricks. Raises OSError."""
    return read_fields(volume_directory(name) / "info")


def read_volume(name: str) -> StoredVolume:
    """Raises OSError, KeyError or ValueError if the volume is missing, damaged or being changed."""
    directory = volume_directory(name)
    info = (directory / "info").stat()  # glusterd replaces it with every change.
    return _parse_volume(directory, (info.st_ino, info.st_mtime_ns, info.st_size))


@lru_cache(maxsize=1024)
def _parse_volume(directory: Path, _version: tuple[int, int, int]) -> StoredVolume:
    settings = read_fields(directory / "info")
    set_size = _set_size(settings)
    has_arbiter = settings.get("arbiter_count", "0") != "0"
    bricks = []
    for index in range(int(settings["count"])):
        fields = read_fields(directory / "bricks" / settings[f"brick-{index}"])
        position = index % set_size
        brick = StoredBrick(
            volume=directory.name,
            peer=fields["uuid"],
            host=fields["hostname"],
            path=fields["path"],
            real_path=fields.get("real_path") or fields["path"],
            position=position,
            client=fields.get("brick-id", ""),
            is_arbiter=has_arbiter and position == set_size - 1,
        )
        bricks.append(brick)
    return StoredVolume(directory.name, settings, tuple(bricks))


def _set_size(settings: Mapping[str, str]) -> int:
    return int(settings.get("disperse_count", 0)) or int(settings.get("replica_count", 1))


def read_volumes() -> list[StoredVolume]:
    """Return the volumes, without those that glusterd is changing or deleting."""
    volumes = []
    with suppress(FileNotFoundError):
        for name in sorted(os.listdir(STORE / "vols")):
            with suppress(FileNotFoundError, NotADirectoryError, KeyError):
                volumes.append(read_volume(name))
    return volumes


def own_bricks(*volumes: StoredVolume) -> list[StoredBrick]:
    uuid = own_uuid()
    return [brick for volume in volumes for brick in volume.bricks if brick.peer == uuid]
