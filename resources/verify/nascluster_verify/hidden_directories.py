"""Report the directories that a GlusterFS client on this node cannot open, although the bricks have them.

If another node moves a directory into one that it used to contain, a client that knew the earlier tree takes that for
a cycle. It logs each failed attempt, and recovers only when it is restarted or the directory is moved elsewhere.
"""

from __future__ import annotations

import json
import os
import re
import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from nascluster_node.files import replace_file
from nascluster_node.glusterd import StoredVolume, own_bricks

PROCESS_DIRECTORY = Path("/proc")
RECORD_FILE = Path("/run/nascluster-verify-watch/hidden-directories")
_DISCOVERY_SECONDS = 10
_MAX_READ_BYTES = 1 << 20
_MAX_RECORDS = 20
# It leaves out "The message … repeated", which comes up to two minutes late, when the directory may have moved on.
_CYCLE = re.compile(rb"(?m)^\[.*detected cyclic loop formation during inode linkage.*?gfid[ =]*([0-9a-f-]{36})")


class Client(NamedTuple):
    pid: int
    log: str  # The link to its open log file, which is valid as long as the process runs


class HiddenDirectory(NamedTuple):
    volume_id: str
    path: str
    gfid: str
    pid: int


class HiddenDirectoryWatch:
    def __init__(self) -> None:
        self._offsets: dict[Client, int] = {}
        self._discovered_at = -float(_DISCOVERY_SECONDS)
        self._hidden = _read_records()

    def advance(self, volumes: Sequence[StoredVolume]) -> None:
        if time.monotonic() - self._discovered_at >= _DISCOVERY_SECONDS:
            self._discovered_at = time.monotonic()
            self._offsets = {client: self._offsets.get(client, size) for client, size in _find_clients()}
        running = {client.pid for client in self._offsets if os.path.exists(client.log)}
        hidden = [
            record
            for record in self._hidden
            if record.pid in running and record == _locate(volumes, record.gfid, record.pid)
        ]
        for client in self._offsets:
            for gfid in self._read_refused_gfids(client):
                record = _locate(volumes, gfid, client.pid)
                if record and record not in hidden and len(hidden) < _MAX_RECORDS:
                    hidden.append(record)
        if hidden != self._hidden:
            replace_file(RECORD_FILE, (json.dumps(record._asdict()) + "\n" for record in hidden), sync=False)
            self._hidden = hidden

    def _read_refused_gfids(self, client: Client) -> set[str]:
        with suppress(OSError), open(client.log, "rb") as log:
            size = os.fstat(log.fileno()).st_size
            offset = self._offsets[client] if self._offsets[client] <= size else 0  # A rotation truncates it.
            log.seek(max(offset, size - _MAX_READ_BYTES))
            lines = log.read(_MAX_READ_BYTES)
            self._offsets[client] = log.tell()
            return {gfid.decode() for gfid in _CYCLE.findall(lines)}
        return set()


def _read_records() -> list[HiddenDirectory]:
    with suppress(OSError, ValueError, TypeError):
        return [HiddenDirectory(**json.loads(line)) for line in RECORD_FILE.read_bytes().splitlines()]
    return []


def _find_clients() -> Iterator[tuple[Client, int]]:
    """Yield the FUSE mounts and the NFS server, each with the size of its log."""
    for process in PROCESS_DIRECTORY.glob("[0-9]*"):
        with suppress(OSError):
            name = (process / "comm").read_bytes().strip()
            if name == b"ganesha.nfsd":
                suffix = "gfapi.log"
            elif name == b"glusterfs" and b"\0--process-name\0fuse" in (process / "cmdline").read_bytes():
                suffix = ".log"
            else:
                continue
            if log := next((link for link in (process / "fd").iterdir() if _target(link).endswith(suffix)), None):
                yield Client(int(process.name), str(log)), log.stat().st_size


def _target(link: Path) -> str:
    with suppress(FileNotFoundError):
        return os.readlink(link).removesuffix(" (deleted)")
    return ""


def _locate(volumes: Sequence[StoredVolume], gfid: str, pid: int) -> HiddenDirectory | None:
    """Return where the directory is now, according to one of this node's bricks."""
    for volume in volumes:
        for brick in own_bricks(volume):
            path = os.path.realpath(brick.handle_path(gfid))
            if os.path.isdir(path):
                path_in_volume = "/" + os.path.relpath(path, os.path.realpath(brick.real_path))
                return HiddenDirectory(volume.settings["volume-id"], path_in_volume, gfid, pid)
    return None
