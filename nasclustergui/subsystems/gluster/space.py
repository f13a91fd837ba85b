"""Volume space usage as clients experience it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace

from nasclustergui.subsystems.gluster.model import Brick, Volume

NEARLY_FULL_FRACTION = 0.85


@dataclass(frozen=True)
class SetUsage:
    """The usage of a set. `brick` has the least free space, and `used_fraction` is a fraction from 0 to 1."""

    brick: Brick
    used_fraction: float

    @property
    def nearly_full(self) -> bool:
        return self.used_fraction >= NEARLY_FULL_FRACTION


def fullest_set(volume: Volume) -> SetUsage | None:
    """Return the usage of the fullest set, or None if no sizes are known.

    Files are written to their assigned set no matter how much space the other sets have.
    """
    usages = []
    for brick_set in volume.sets:
        known = [
            (brick.free, brick.size, brick)
            for brick in brick_set
            if not brick.arbiter and brick.size and brick.free is not None
        ]
        if known:
            free, _size, brick = min(known, key=lambda entry: entry[0])
            usages.append(SetUsage(brick, 1 - free / min(size for _free, size, _brick in known)))
    return max(usages, key=lambda entry: entry.used_fraction, default=None)


def combined_space(volumes: Iterable[Volume]) -> tuple[int, int] | None:
    """Return the combined capacity and free bytes of the volumes, or None if none is known.

    A file system that several volumes share is counted once.
    """
    known = [volume for volume in volumes if volume.usable is not None and volume.available is not None]
    file_systems = [{brick.file_system_id for brick in volume.bricks} for volume in known]
    volume_counts = Counter(
        file_system for brick_file_systems in file_systems for file_system in brick_file_systems if file_system
    )
    shared = {file_system for file_system, volumes in volume_counts.items() if volumes > 1}
    adjusted = [
        volume if shared.isdisjoint(brick_file_systems) else _with_divided_space(volume, volume_counts)
        for volume, brick_file_systems in zip(known, file_systems, strict=True)
    ]
    return (
        (sum(volume.usable or 0 for volume in adjusted), sum(volume.available or 0 for volume in adjusted))
        if adjusted
        else None
    )


def _with_divided_space(volume: Volume, volume_counts: Mapping[tuple[str, str], int]) -> Volume:
    """Return the volume with the size of each shared file system divided among the volumes that use it."""
    bricks = []
    for brick in volume.bricks:
        volumes = volume_counts[brick.file_system_id] if brick.file_system_id else 1
        if volumes > 1 and brick.size is not None and brick.free is not None:
            brick = replace(brick, size=brick.size // volumes, free=brick.free // volumes)
        bricks.append(brick)
    return replace(volume, bricks=tuple(bricks))
