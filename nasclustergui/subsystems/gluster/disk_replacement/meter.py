"""Estimate the heal progress of a replaced brick. No I/O.

The backlog alone is misleading: it starts at 1, the root directory, and grows as directories are discovered. Instead,
the brick's used inodes and bytes are compared with those of the other bricks in its set.
"""

from collections.abc import Sequence

from nasclustergui.subsystems.gluster.estimate import ProgressEstimate, RateEstimator
from nasclustergui.subsystems.gluster.model import Volume

# disk usage is only an estimate; completion requires an empty backlog and matching counts
MAX_ESTIMATED_PROGRESS = 0.99
# below this, only inodes are compared, since an empty file system uses some space itself
MIN_BYTES_TO_COMPARE = 64 << 20


def healed_fraction(volume: Volume, brick: str, peak: int = 0) -> float | None:
    """Estimate the fraction of its set's files that the brick holds; None if unknown.

    `peak` is the largest backlog seen so far. The estimate is inaccurate if bricks share a file system.
    """
    brick_set = volume.brick_set_of(brick)
    target = next((member for member in brick_set if member.name == brick), None)
    others = [member for member in brick_set if member.name != brick and member.online]
    if target is None or not others:
        return None
    files = _fraction_of_largest(target.inodes_used, [brick.inodes_used for brick in others])
    contents = None
    if not target.arbiter:
        contents = _fraction_of_largest(
            target.used, [brick.used for brick in others if not brick.arbiter], MIN_BYTES_TO_COMPARE
        )
    known = [part for part in (files, contents) if part is not None]
    if not known:
        return None
    if contents is None and peak:  # names are healed before contents, and here only the backlog reflects the contents
        pending = max((brick.heal_pending or 0 for brick in brick_set), default=0)
        return 0.5 * min(known) + 0.5 * max(0.0, 1 - pending / peak)
    return min(known)


class BrickHealMeter:
    """The heal progress and remaining time of one brick. Progress never decreases."""

    def __init__(self, brick: str) -> None:
        self._brick = brick
        self._rates = RateEstimator()
        self._progress = 0.0
        self._peak = 0

    def add(self, at: float, volume: Volume, pending: int) -> ProgressEstimate:
        """Add a reading of the volume and return the new estimate. `at` is in seconds, on any clock."""
        self._peak = max(self._peak, pending)
        done = healed_fraction(volume, self._brick, self._peak)
        if done is None:
            return ProgressEstimate()
        self._progress = max(self._progress, min(MAX_ESTIMATED_PROGRESS, done))
        self._rates.add(at, done)
        time_left = self._rates.estimate_seconds_range(max(0.0, 1.0 - done)) if done < 1.0 or not pending else None
        return ProgressEstimate(self._progress, time_left)


def _fraction_of_largest(value: float | None, others: Sequence[float | None], minimum: float = 1.0) -> float | None:
    known = [n for n in others if n is not None]
    if value is None or not known or max(known) < minimum:
        return None
    return min(1.0, value / max(known))
