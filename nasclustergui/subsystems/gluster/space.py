"""Volume space usage as clients experience it."""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass

from nasclustergui.core.state_cache import cached_while_unchanged, comparable_fields
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume

NEARLY_FULL_FRACTION = 0.85


@dataclass(frozen=True)
class SetUsage:
    """The usage of a set. `brick` has the least free space, and `used_fraction` is a fraction from 0 to 1."""

    brick: Brick
    used_fraction: float

    @property
    def nearly_full(self) -> bool:
        return self.used_fraction >= NEARLY_FULL_FRACTION


def fullest_set_usage(volume: Volume) -> SetUsage | None:
    """Return the usage of the fullest set, or None if no sizes are known.

    Files are written to their assigned set no matter how much space the other sets have.
    """
    usages = []
    for brick_set in volume.brick_sets:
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
    known = [volume for volume in volumes if volume.usable_bytes is not None and volume.available_bytes is not None]
    if not known:
        return None
    total, free = _cached_total_and_free(tuple(known))
    return total, free


def _total_and_free(volumes: tuple[Volume, ...]) -> tuple[int, int]:
    volume_counts = Counter(file_system for volume in volumes for file_system in volume.bricks_per_file_system)
    total = 0
    free = 0
    for volume in volumes:
        is_shared = any(volume_counts[file_system] > 1 for file_system in volume.bricks_per_file_system)
        total += (volume.apportioned_total("size", volume_counts) if is_shared else volume.usable_bytes) or 0
        free += (volume.apportioned_total("free", volume_counts) if is_shared else volume.available_bytes) or 0
    return total, free


_cached_total_and_free = cached_while_unchanged(_total_and_free, key=lambda volumes: volumes)


def health_cache_key(state: GlusterState) -> dict[str, object]:
    """Return a cache key for results that depend only on the pool's health.

    It is the state without the free space and the traffic, which change all the time on a busy pool.
    """
    return comparable_fields(state) | {
        "volumes": [volume.key_ignoring_free_space for volume in state.volumes],
        "traffic": None,
    }
