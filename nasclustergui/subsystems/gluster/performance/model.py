"""Data types for the profiling counters of bricks and for the lists of busiest files."""

from collections.abc import Iterable
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.subsystems.gluster.parallel import group_by_key


class TopMetric(StrEnum):
    OPEN = "open"
    READ = "read"
    WRITE = "write"
    OPENDIR = "opendir"
    READDIR = "readdir"
    READ_PERF = "read-perf"
    WRITE_PERF = "write-perf"

    @property
    def is_throughput(self) -> bool:
        """Whether the values are in MB/s rather than counts."""
        return self in (TopMetric.READ_PERF, TopMetric.WRITE_PERF)


@dataclass(frozen=True)
class FopStats:
    """The counters of one file operation (FOP). Latencies are in nanoseconds, None if not timed (RELEASE)."""

    name: str
    calls: int
    average: float | None
    minimum: float | None
    maximum: float | None

    @property
    def total_time_ns(self) -> float:
        """The total time spent in this operation, in nanoseconds."""
        return self.calls * (self.average or 0.0)


@dataclass(frozen=True)
class BlockStats:
    """The number of reads and writes with a block size from `size` bytes up to twice that."""

    size: int
    reads: int
    writes: int


@dataclass(frozen=True)
class BrickProfile:
    """The counters of one brick over `seconds`. `read` and `written` are in bytes."""

    brick: str
    seconds: int
    read: int
    written: int
    fops: tuple[FopStats, ...]
    blocks: tuple[BlockStats, ...]


@dataclass(frozen=True)
class TopFile:
    """An entry of `volume top`. `value` is a count or MB/s, and `at` is the time as gluster prints it."""

    path: str
    value: float
    at: str = ""


@dataclass(frozen=True)
class TopBrick:
    """The `volume top` list of one brick.

    Attributes:
        open_now, open_most, open_most_at: Current and maximum number of open file descriptors, for the metric "open".
        throughput: The measured MB/s, None if no measurement was requested.
        seconds: The duration of that measurement.
    """

    brick: str
    files: tuple[TopFile, ...]
    open_now: int | None = None
    open_most: int | None = None
    open_most_at: str = ""
    throughput: float | None = None
    seconds: float | None = None


def sum_profiles(bricks: Iterable[BrickProfile], name: str) -> BrickProfile:
    """Add up the counters of several bricks. `name` becomes the `brick` of the result."""
    profiles = list(bricks)
    fops = group_by_key((fop.name, fop) for brick in profiles for fop in brick.fops)
    blocks = group_by_key((block.size, block) for brick in profiles for block in brick.blocks)
    return BrickProfile(
        brick=name,
        seconds=max((brick.seconds for brick in profiles), default=0),
        read=sum(brick.read for brick in profiles),
        written=sum(brick.written for brick in profiles),
        fops=tuple(_sum_fops(name, same_fops) for name, same_fops in fops.items()),
        blocks=tuple(
            BlockStats(size, sum(stats.reads for stats in same_size), sum(stats.writes for stats in same_size))
            for size, same_size in sorted(blocks.items())
        ),
    )


def profile_delta(before: BrickProfile, after: BrickProfile) -> BrickProfile | None:
    """Return the difference between two readings, without minimum and maximum.

    Return None if the counters were reset.
    """
    old = {fop.name: fop for fop in before.fops}
    fops = []
    for fop in after.fops:
        previous = old.get(fop.name, FopStats(name=fop.name, calls=0, average=None, minimum=None, maximum=None))
        calls = fop.calls - previous.calls
        if calls < 0:
            return None
        average = (
            max(0.0, fop.total_time_ns - previous.total_time_ns) / calls if calls and fop.average is not None else None
        )
        fops.append(FopStats(name=fop.name, calls=calls, average=average, minimum=None, maximum=None))
    if after.seconds < before.seconds or after.read < before.read or after.written < before.written:
        return None
    sizes = {block.size: block for block in before.blocks}
    blocks = tuple(_block_delta(block, sizes.get(block.size, BlockStats(block.size, 0, 0))) for block in after.blocks)
    seconds = after.seconds - before.seconds
    read = after.read - before.read
    written = after.written - before.written
    return BrickProfile(brick=after.brick, seconds=seconds, read=read, written=written, fops=tuple(fops), blocks=blocks)


def _block_delta(block: BlockStats, before: BlockStats) -> BlockStats:
    return BlockStats(block.size, max(0, block.reads - before.reads), max(0, block.writes - before.writes))


def _sum_fops(name: str, fops: list[FopStats]) -> FopStats:
    calls = sum(fop.calls for fop in fops)
    timed = [fop for fop in fops if fop.average is not None]
    lows = [fop.minimum for fop in timed if fop.minimum is not None]
    highs = [fop.maximum for fop in timed if fop.maximum is not None]
    average = sum(fop.total_time_ns for fop in timed) / calls if timed and calls else None
    return FopStats(
        name=name, calls=calls, average=average, minimum=min(lows, default=None), maximum=max(highs, default=None)
    )
