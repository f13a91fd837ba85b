"""The objects of the volumes' pool, read from the stores of stopped OSDs as `ceph-objectstore-tool` mounts them."""

from __future__ import annotations

import struct
from collections.abc import Iterable
from fractions import Fraction
from pathlib import Path
from typing import NamedTuple

from nascluster_rescue.encoding import GroupProgress, decode_progress, object_hash
from nascluster_rescue.layout import RescueError


class Group(NamedTuple):
    """A placement group in one store. It has the objects whose hash ends with the `bits` lowest bits of `seed`."""

    directory: Path
    seed: int
    bits: int
    progress: GroupProgress

    def contains(self, hash_value: int) -> bool:
        return hash_value % (1 << self.bits) == self.seed


class StoredPool:
    def __init__(self, pool_id: int, stores: Iterable[Path]) -> None:
        """Raises RescueError unless the stores have every placement group."""
        self.id = pool_id
        copies = (_read_group(path) for store in stores for path in store.glob(f"{pool_id}.*_head"))
        self.groups: list[Group] = []
        for group in sorted(copies, key=lambda group: group.progress, reverse=True):
            if not any(best.contains(group.seed) or group.contains(best.seed) for best in self.groups):
                self.groups.append(group)
        part = sum(Fraction(1, 1 << group.bits) for group in self.groups)
        if part < 1:
            raise RescueError(
                f"This node's disks hold only {int(100 * part)} % of the pool. The rest is on other nodes or disks."
            )

    @property
    def is_complete(self) -> bool:
        return all(group.progress.is_complete for group in self.groups)

    def group_of(self, name: str) -> Group:
        hash_value = object_hash(name)
        return next(group for group in self.groups if group.contains(hash_value))

    def object_directory(self, name: str) -> Path:
        """Return the directory with the object's `data` and `omap`. It is missing if the object is."""
        sort_key = int(f"{object_hash(name):032b}"[::-1], 2)
        return self.group_of(name).directory / "all" / f"#{self.id}:{sort_key:08x}:::{name}:head#"


def _read_group(directory: Path) -> Group:
    seed = int(directory.name.partition(".")[2].partition("_")[0], 16)
    bits = int((directory / "bitwise_hash_bits").read_text())
    keys = directory / "pgmeta" / "omap"
    fast_info = keys / "_fastinfo"
    try:
        progress = decode_progress((keys / "_info").read_bytes(), fast_info.read_bytes() if fast_info.exists() else b"")
    except (FileNotFoundError, struct.error):
        progress = GroupProgress(is_backfilled=False, last_update=(0, 0), last_complete=(0, 0))
    return Group(directory, seed, bits, progress)
