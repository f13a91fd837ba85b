"""An RBD image, put together from its objects. What is written to it stays in memory."""

from __future__ import annotations

import errno
import os
from collections import OrderedDict

from nascluster_rescue.encoding import Decoder
from nascluster_rescue.layout import RescueError
from nascluster_rescue.pool import StoredPool

BLOCK_BYTES = 4096
_OPEN_OBJECTS = 32  # The store's tool keeps each open object in memory.


class StoredImage:
    def __init__(self, pool: StoredPool, name: str) -> None:
        self._pool = pool
        try:
            image_id = Decoder((pool.object_directory(f"rbd_id.{name}") / "data").read_bytes()).string().decode()
            header = pool.object_directory(f"rbd_header.{image_id}") / "omap"
            self.size = Decoder((header / "size").read_bytes()).number("Q")
            self._object_bytes = 1 << Decoder((header / "order").read_bytes()).number("B")
            self._prefix = Decoder((header / "object_prefix").read_bytes()).string().decode()
        except FileNotFoundError:
            raise RescueError(f"This node's disks do not hold the image {name}.") from None
        self._descriptors: OrderedDict[int, int] = OrderedDict()

    def read(self, offset: int, size: int) -> bytes:
        """Raises OSError for data that is damaged or had not arrived yet."""
        parts = []
        end = min(offset + size, self.size)
        while offset < end:
            number, start = divmod(offset, self._object_bytes)
            count = min(end - offset, self._object_bytes - start)
            descriptor = self._open(number)
            parts.append((b"" if descriptor is None else os.pread(descriptor, count, start)).ljust(count, b"\0"))
            offset += count
        return b"".join(parts)

    def _open(self, number: int) -> int | None:
        """Return None for an object that was never written."""
        if number not in self._descriptors:
            name = f"{self._prefix}.{number:016x}"
            try:
                self._descriptors[number] = os.open(self._pool.object_directory(name) / "data", os.O_RDONLY)
            except FileNotFoundError:
                if self._pool.group_of(name).progress.is_complete:
                    return None
                raise OSError(errno.EIO, f"{name} is missing") from None
            if len(self._descriptors) > _OPEN_OBJECTS:
                os.close(self._descriptors.popitem(last=False)[1])
        self._descriptors.move_to_end(number)
        return self._descriptors[number]


class Overlay:
    """Takes the writes with which btrfs replays its log, where the files are that were flushed last.

    Offsets and sizes are multiples of BLOCK_BYTES, the loop device's sector size.
    """

    def __init__(self, image: StoredImage) -> None:
        self._image = image
        self._blocks: dict[int, bytes] = {}
        self.size = image.size

    def read(self, offset: int, size: int) -> bytes:
        _require_whole_blocks(offset, size)
        starts = range(offset, min(offset + size, self.size), BLOCK_BYTES)
        if not any(start in self._blocks for start in starts):
            return self._image.read(offset, size)
        return b"".join(self._blocks.get(start) or self._image.read(start, BLOCK_BYTES) for start in starts)

    def write(self, offset: int, data: bytes) -> None:
        _require_whole_blocks(offset, len(data))
        for start in range(0, len(data), BLOCK_BYTES):
            self._blocks[offset + start] = data[start : start + BLOCK_BYTES]


def _require_whole_blocks(offset: int, size: int) -> None:
    if offset % BLOCK_BYTES or size % BLOCK_BYTES:
        raise OSError(errno.EINVAL, "not aligned")
