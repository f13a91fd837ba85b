"""Tell whether the thin volumes of a pool can ever need more data space than it has."""

from __future__ import annotations

import threading
import time
from collections.abc import Iterable
from pathlib import Path

from nascluster_node.commands import run_command

from nascluster_guard.pool_usage import PoolUsage, lvm_name
from nascluster_guard.system import logging_errors

BLOCK_DEVICES = Path("/sys/block")
ANSWER_TIMEOUT = 3.0
RETRY_DELAY = 60.0


class PoolDemand:
    """The kernel knows only the active volumes, but an inactive snapshot holds space too. So LVM is asked as well."""

    def __init__(self, pool: str) -> None:
        self._pool = pool
        self._asked_about: object = None
        self._asked_at = 0.0
        self._fitting: object = None
        self._query = threading.Thread()

    def always_fits(self, usage: PoolUsage) -> bool:
        """Return False if that is unknown. Creating or deleting a thin volume changes the pool's transaction ID."""
        sizes = _active_sizes(self._pool)
        if not _fit(sizes, usage):
            return False
        layout = (usage.transaction, usage.size, sizes)
        is_due = layout != self._asked_about or time.monotonic() - self._asked_at >= RETRY_DELAY
        if layout != self._fitting and is_due and not self._query.is_alive():
            self._asked_about = layout
            self._asked_at = time.monotonic()
            self._query = threading.Thread(target=self._ask_lvm, args=(layout, usage), daemon=True)
            self._query.start()
            self._query.join(ANSWER_TIMEOUT)  # LVM waits for any disk that hangs.
        return layout == self._fitting

    def _ask_lvm(self, layout: object, usage: PoolUsage) -> None:
        group, _slash, name = lvm_name(self._pool).partition("/")
        options = ("--readonly", "--noheadings", "--nosuffix", "--units", "b", "--select", f"pool_lv={name}")
        with logging_errors():
            lines = run_command("lvm", "lvs", *options, "-o", "lv_size,origin", group).text.splitlines()
            volumes = [line.split() for line in lines]
            # After a snapshot, even a deleted one, overwriting a chunk takes a new one before it frees the old one.
            never_shared = usage.transaction == str(len(volumes)) and all(len(fields) == 1 for fields in volumes)
            if _fit((int(fields[0]) for fields in volumes), usage, spare=0 if never_shared else usage.reserve):
                self._fitting = layout


def _fit(sizes: Iterable[int], usage: PoolUsage, spare: int = 0) -> bool:
    chunks = sum(-(-size // usage.chunk_size) for size in sizes)
    return 0 < chunks * usage.chunk_size <= usage.size - spare


def _active_sizes(pool: str) -> list[int]:
    """Return the sizes of the devices on the pool, without the one through which LVM shows the pool itself."""
    try:
        names = {path.parent.parent: path.read_text("utf-8").strip() for path in BLOCK_DEVICES.glob("dm-*/dm/name")}
        holders = (holder for device, name in names.items() if name == pool for holder in device.glob("holders/*"))
        volumes = (
            holder for holder in holders if names.get(BLOCK_DEVICES / holder.name) != pool.removesuffix("-tpool")
        )
        return sorted(512 * int((volume / "size").read_bytes()) for volume in volumes)
    except OSError:  # A device has just been removed.
        return []
