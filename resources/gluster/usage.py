"""Add up the files below a directory of a brick, without opening any of them.

Arguments: BRICK VOLUME_ID DIRECTORY DATA_BRICKS LIMIT. See nascluster_node.usage for the output.
"""
# ruff: noqa: T201

from __future__ import annotations

import json
import os
import stat
import struct
import sys
import uuid

from nascluster_node.names import SHARDS, is_brick_only_name
from nascluster_node.usage import BLOCK_BYTES, Scan


def read_attribute(path: str, name: str) -> bytes | None:
    try:
        return os.getxattr(path, f"trusted.glusterfs.{name}", follow_symlinks=False)
    except OSError:
        return None


class BrickScan(Scan):
    def __init__(self, brick: str, data_bricks: int, limit: int) -> None:
        super().__init__(brick, limit)
        self.data_bricks = data_bricks
        self.has_shards = os.path.isdir(f"{brick}/{SHARDS}")

    def is_skipped(self, name: str) -> bool:
        return is_brick_only_name(name)

    def is_counted(self, path: str, status: os.stat_result) -> bool:
        if stat.S_IMODE(status.st_mode) == stat.S_ISVTX and read_attribute(self.top + path, "dht.linkto"):
            return False  # It points to the file on another set.
        return status.st_nlink <= 2 or self.is_first_link(status)  # Every file has one more link in .glusterfs.

    def stored_bytes(self, path: str, status: os.stat_result) -> int:
        """Return the size without holes, and without the blocks that GlusterFS's own attributes take."""
        if self.has_shards and (attribute := read_attribute(self.top + path, "shard.file-size")):
            size, blocks = struct.unpack_from(">Q8xQ", attribute)
            return int(min(size, blocks * BLOCK_BYTES))
        return super().stored_bytes(path, status) * self.data_bricks


def main(brick: str, volume_id: str, directory: str, data_bricks: str, limit: str) -> None:
    brick = os.path.realpath(brick)
    scan = BrickScan(brick, int(data_bricks), int(limit))
    scan.add_directory(directory)
    if read_attribute(brick, "volume-id") != uuid.UUID(volume_id).bytes:  # Last, since the disk may fail meanwhile
        sys.exit(f"{brick} does not hold the volume. Its disk may have failed, or not be mounted.")
    print(json.dumps(scan.report()))


if __name__ == "__main__":
    main(*sys.argv[1:])
