"""Describe folders of a brick or a failover volume as JSON. Changes nothing.

Arguments: "ages" or "files", the brick or mount point, and the folders as a JSON list.
"files" also takes the most names per folder.
"""

from __future__ import annotations

import json
import os
import stat
import sys
import time
import uuid
from collections import deque
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice

from nascluster_node.failover import MOUNT_ROOT, is_held
from nascluster_node.folder_ages import folder_age
from nascluster_node.names import BRICK_METADATA, is_internal_name

LISTING_SECONDS = 5


def describe_age(brick: str, folder: str) -> tuple[str, float] | None:
    """Return the folder's GFID and since when it has had this path, or None if it is missing or behind a link.

    A brick makes a folder's link in `.glusterfs` anew whenever the folder is created, renamed or moved.
    """
    names = folder.split("/") if folder else []
    since = 0.0
    for depth in range(len(names) + 1):
        path = os.path.join(brick, *names[:depth])
        try:
            if depth and not stat.S_ISDIR(os.lstat(path).st_mode):
                return None
            gfid = str(uuid.UUID(bytes=os.getxattr(path, "trusted.gfid")))
            since = max(since, os.lstat(f"{brick}/{BRICK_METADATA}/{gfid[:2]}/{gfid[2:4]}/{gfid}").st_mtime)
        except OSError:
            return None
    return gfid, since


def walk_files(brick: str, folder: str, deadline: float) -> Iterator[str]:
    """Yield the paths of the files below a folder, the uppermost first."""
    pending = deque([folder])
    while pending and time.monotonic() < deadline:
        parent = pending.popleft()
        with suppress(OSError), os.scandir(os.path.join(brick, parent)) as entries:
            for entry in entries:
                if not parent and is_internal_name(entry.name):
                    continue
                if entry.is_dir(follow_symlinks=False):
                    pending.append(os.path.join(parent, entry.name))
                elif entry.is_file(follow_symlinks=False):
                    yield os.path.join(parent, entry.name)


def main() -> None:
    verb, brick, folders_text, *limit = sys.argv[1:]
    folders = json.loads(folders_text)
    volume = os.path.basename(brick) if os.path.dirname(brick) == str(MOUNT_ROOT) else ""
    if volume and not is_held(volume):
        sys.exit(f"{brick} is not mounted.")
    answer: dict[str, object] = {}
    for folder in folders:
        if verb == "ages":
            answer[folder] = folder_age(volume, folder) if volume else describe_age(brick, folder)
        else:
            deadline = time.monotonic() + LISTING_SECONDS / len(folders)
            answer[folder] = list(islice(walk_files(brick, folder, deadline), int(limit[0])))
    sys.stdout.write(json.dumps(answer) + "\n")


if __name__ == "__main__":
    main()
