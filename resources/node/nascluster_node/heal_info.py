"""Count a volume's entries in split-brain without slowing a heal.

`heal info` locks every pending entry in turn, so the self-heal daemon heals a third as many while one runs.
"""

from __future__ import annotations

import os
import re
import time
from collections.abc import Callable
from contextlib import suppress
from typing import NamedTuple

from nascluster_node.gate import read_through_gate
from nascluster_node.glusterd import own_bricks, read_volume

TIMEOUT_SECONDS = 180
LARGE_BACKLOG = 200  # Entries. Fewer are examined within a few seconds.
OBSERVATION_SECONDS = 4
_BRICK = re.compile(r"^Brick (.+)\n(?:(?!Brick ).+\n)*?Number of entries in split-brain: (\S+)$", re.MULTILINE)


class SplitBrainCounts(NamedTuple):
    """`by_brick` is empty if nothing was checked, and has None for a brick that did not answer. `age` is in seconds."""

    by_brick: dict[str, int | None]
    age: float


def read_backlog(volume: str) -> int:
    """Return the number of entries in the longest heal index that this node has for the volume."""
    lengths = [0]
    for brick in own_bricks(read_volume(volume)):
        with suppress(OSError), os.scandir(f"{brick.real_path}/.glusterfs/indices/xattrop") as entries:
            lengths.append(sum(not entry.name.startswith("xattrop-") for entry in entries))
    return max(lengths)


class BacklogWatch:
    def __init__(self, volume: str) -> None:
        self._volume = volume
        self._length = read_backlog(volume)
        self._count_again_at = time.monotonic() + 1

    @property
    def is_large(self) -> bool:
        return self._length > LARGE_BACKLOG

    def is_large_and_healing(self) -> bool:
        """Return whether it has shrunk since it was last counted, which happens at most once a second."""
        started_at = time.monotonic()
        if started_at < self._count_again_at:
            return False
        before = self._length
        self._length = read_backlog(self._volume)
        self._count_again_at = time.monotonic() + max(1.0, 10 * (time.monotonic() - started_at))
        return self.is_large and self._length < before


def parse_summary(output: str) -> dict[str, int | None]:
    return {brick: int(count) if count.isdigit() else None for brick, count in _BRICK.findall(output)}


def count_split_brains(volume: str, is_unwanted: Callable[[], bool] = lambda: False) -> SplitBrainCounts:
    """Raises OSError, KeyError or ValueError if the volume is missing or being changed."""
    backlog = BacklogWatch(volume)

    def should_stop() -> bool:
        return is_unwanted() or backlog.is_large_and_healing()

    observed_until = time.monotonic() + OBSERVATION_SECONDS
    while backlog.is_large and time.monotonic() < observed_until:
        if should_stop():
            return SplitBrainCounts({}, 0.0)
        time.sleep(0.1)
    argv = ("gluster", "--mode=script", "volume", "heal", volume, "info", "summary")
    reading = read_through_gate(f"heal-info-{volume}", argv, timeout=TIMEOUT_SECONDS, should_stop=should_stop)
    return SplitBrainCounts(parse_summary(reading.output or ""), reading.age)
