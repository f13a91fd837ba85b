"""Print the subvolumes of the failover volumes that this node holds, and the state of its timer, as JSON."""

from __future__ import annotations

import json
import os
import re
import sys
import time
from contextlib import suppress
from pathlib import Path

from nascluster_node import failover
from nascluster_node.commands import run_command
from nascluster_node.failover_limits import query_file_system, read_size_limit
from nascluster_node.failover_snapshots import list_snapshots, list_subvolumes
from nascluster_node.files import read_json
from nascluster_node.names import is_internal_name

PROGRAM = Path("/usr/local/lib/nascluster-subvolumes")
RESULTS = Path("/run/nascluster-subvolumes")
FS_IOC_GETFLAGS = 0x80086601
FS_NOCOW_FL = 0x00800000
MAX_EMPTY_ENTRIES = 1000


def program_version() -> int:
    """Return 0 unless the program is installed and runs."""
    timer = run_command("systemctl", "show", "--property=ActiveState,UnitFileState", "nascluster-subvolumes.timer")
    is_on = sorted(timer.text.split()) == ["ActiveState=active", "UnitFileState=enabled"]
    with suppress(FileNotFoundError):
        marker = re.search(r"^# nascluster-subvolumes (\d+)$", (PROGRAM / PROGRAM.name).read_text(), re.MULTILINE)
        if marker and is_on and os.access(PROGRAM / "free-space", os.X_OK):
            return int(marker[1])
    return 0


def copies_on_write(path: Path) -> bool:
    return not int.from_bytes(query_file_system(path, FS_IOC_GETFLAGS, bytes(8))[:4], sys.byteorder) & FS_NOCOW_FL


def is_empty(root: Path) -> bool:
    """Return whether the volume has at most some empty folders. The search ends at the first file."""
    pending = [str(root)]
    remaining = MAX_EMPTY_ENTRIES
    with suppress(OSError):
        while pending:
            folder = pending.pop()
            with os.scandir(folder) as entries:
                for entry in entries:
                    if folder == str(root) and is_internal_name(entry.name):
                        continue
                    remaining -= 1
                    if remaining < 0 or not entry.is_dir(follow_symlinks=False):
                        return False
                    pending.append(entry.path)
        return True
    return False


def read_volume(volume: str) -> dict[str, object]:
    subvolumes = {
        name: {
            "snapshots": {snapshot.name: snapshot.time for snapshot in list_snapshots(volume, name)},
            "quota": read_size_limit(failover.mount_point(volume) / name),
            "copies_on_write": copies_on_write(failover.mount_point(volume) / name),
        }
        for name in ("", *list_subvolumes(volume))
    }
    return {
        "subvolumes": subvolumes,
        "last_run": read_json(RESULTS / f"{volume}.json") or {},
        "is_empty": is_empty(failover.mount_point(volume)),
    }


volumes = {volume: read_volume(volume) for volume in failover.volume_names() if failover.is_held(volume)}
still_held = {volume: facts for volume, facts in volumes.items() if failover.is_held(volume)}
json.dump({"version": program_version(), "time": time.time(), "volumes": still_held}, sys.stdout)
