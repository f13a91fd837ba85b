"""Add up the files below a directory of a brick, without opening any of them.

Arguments: BRICK VOLUME_ID DIRECTORY DATA_BRICKS LIMIT. Prints the number of files so far every second, which also ends
the scan once nobody reads. The last line is JSON, with at most LIMIT entries of each kind as [name, bytes, files].
"""
# ruff: noqa: T201

from __future__ import annotations

import heapq
import json
import os
import pwd
import stat
import struct
import sys
import time
import uuid
from collections import Counter
from collections.abc import Iterator

from nascluster_node.names import SHARDS, TRASH, is_brick_only_name

RECYCLE_BINS = (".recycle", TRASH, "#recycle", "$RECYCLE.BIN")
BLOCK_BYTES = 512


def read_attribute(path: str, name: str) -> bytes | None:
    try:
        return os.getxattr(path, f"trusted.glusterfs.{name}", follow_symlinks=False)
    except OSError:
        return None


def user_name(uid: int) -> str:
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


class Largest:
    """The largest entries. Of equal ones the shorter path wins, so that a folder is never kept without its parent."""

    def __init__(self, limit: int) -> None:
        self.limit = limit
        self.heap: list[tuple[int, int, str, int]] = []
        self.largest_omitted = 0

    def add(self, name: str, size: int, files: int) -> None:
        entry = (size, -len(name), name, files)
        if len(self.heap) < self.limit:
            heapq.heappush(self.heap, entry)
        else:
            self.largest_omitted = max(self.largest_omitted, heapq.heappushpop(self.heap, entry)[0])

    def entries(self) -> list[tuple[str, int, int]]:
        return [(name, size, files) for size, _length, name, files in self.heap]


class Scan:
    def __init__(self, brick: str, data_bricks: int, limit: int) -> None:
        self.brick = brick
        self.data_bricks = data_bricks
        self.has_shards = os.path.isdir(f"{brick}/{SHARDS}")
        self.folders = Largest(limit)
        self.files = Largest(limit)
        self.recycle_bins = Largest(limit)
        self.owner_sizes: Counter[int] = Counter()
        self.owner_files: Counter[int] = Counter()
        self.linked_inodes: set[int] = set()
        self.unreadable = 0
        self.next_progress = time.monotonic() + 1

    def add_folder(self, folder: str, is_recycled: bool = False) -> tuple[int, int]:
        """Return the bytes and the number of files below the folder. The volume's root is ""."""
        name = os.path.basename(folder)
        is_bin = not is_recycled and (name in RECYCLE_BINS or name.startswith(".recycle-"))
        total = count = 0
        subfolders = []
        for path, status in self.list_folder(folder):
            if stat.S_ISDIR(status.st_mode):
                subfolders.append(path)
            elif self.is_counted(path, status):
                size = self.stored_bytes(path, status)
                self.files.add(path, size, 1)
                self.owner_sizes[status.st_uid] += size
                self.owner_files[status.st_uid] += 1
                total += size
                count += 1
        for path in subfolders:
            if folder or not is_brick_only_name(os.path.basename(path)):
                size, files = self.add_folder(path, is_recycled or is_bin)
                total += size
                count += files
        self.folders.add(folder or "/", total, count)
        if is_bin and count:
            self.recycle_bins.add(folder, total, count)
        return total, count

    def list_folder(self, folder: str) -> Iterator[tuple[str, os.stat_result]]:
        try:
            descriptor = os.open(self.brick + folder, os.O_DIRECTORY | os.O_NOFOLLOW | os.O_NOATIME)
        except OSError as error:
            self.note_error(error)
            return
        try:
            for entry in os.scandir(descriptor):
                self.print_progress()
                try:
                    yield f"{folder}/{entry.name}", entry.stat(follow_symlinks=False)
                except OSError as error:
                    self.note_error(error)
        finally:
            os.close(descriptor)

    def note_error(self, error: OSError) -> None:
        if not isinstance(error, FileNotFoundError):  # Clients keep deleting files.
            self.unreadable += 1

    def print_progress(self) -> None:
        if time.monotonic() > self.next_progress:
            print(sum(self.owner_files.values()), flush=True)
            self.next_progress = time.monotonic() + 1

    def is_counted(self, path: str, status: os.stat_result) -> bool:
        if stat.S_IMODE(status.st_mode) == stat.S_ISVTX and read_attribute(self.brick + path, "dht.linkto"):
            return False  # It points to the file on another set.
        if status.st_nlink > 2:  # Every file has one more link in .glusterfs.
            if status.st_ino in self.linked_inodes:
                return False
            self.linked_inodes.add(status.st_ino)
        return True

    def stored_bytes(self, path: str, status: os.stat_result) -> int:
        """Return the size without holes, and without the blocks that GlusterFS's own attributes take."""
        if self.has_shards and (attribute := read_attribute(self.brick + path, "shard.file-size")):
            size, blocks = struct.unpack_from(">Q8xQ", attribute)
            return int(min(size, blocks * BLOCK_BYTES))
        return min(status.st_size, status.st_blocks * BLOCK_BYTES) * self.data_bricks

    def report(self) -> dict[str, object]:
        owners = self.owner_sizes.most_common(self.files.limit)
        return {
            "folders": self.folders.entries(),
            "files": self.files.entries(),
            "owners": [(user_name(uid), size, self.owner_files[uid]) for uid, size in owners],
            "recycle_bins": self.recycle_bins.entries(),
            "largest_omitted_folder": self.folders.largest_omitted,
            "unreadable": self.unreadable,
        }


def main(brick: str, volume_id: str, directory: str, data_bricks: str, limit: str) -> None:
    sys.setrecursionlimit(5000)  # Deeper than the longest path allows
    brick = os.path.realpath(brick)
    folder = directory.rstrip("/")
    scan = Scan(brick, int(data_bricks), int(limit))
    if os.path.isdir(brick + folder) and os.path.realpath(brick + folder) == brick + folder:
        scan.add_folder(folder)
    if read_attribute(brick, "volume-id") != uuid.UUID(volume_id).bytes:  # Last, since the disk may fail meanwhile
        sys.exit(f"{brick} does not hold the volume. Its disk may have failed, or not be mounted.")
    print(json.dumps(scan.report()))


if __name__ == "__main__":
    main(*sys.argv[1:])
