"""Read `volume profile` and `volume top`. Both take the volume lock, so call them from worker threads."""

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.commands import STATUS_TIMEOUT, gluster
from nasclustergui.subsystems.gluster.commands.document import Element
from nasclustergui.subsystems.gluster.commands.response import (
    GlusterResponse,
    translate_parse_errors,
    unexpected_output_error,
    xml_or_raise,
)
from nasclustergui.subsystems.gluster.commands.values import (
    find_all,
    integer_or,
    optional_text,
    required_integer,
    required_text,
)
from nasclustergui.subsystems.gluster.performance.model import (
    BlockStats,
    BrickProfile,
    FopStats,
    TopBrick,
    TopFile,
    TopMetric,
)
from nasclustergui.subsystems.gluster.pool import Pool

MIN_LATENCY_NS = 1000.0  # no brick responds faster, so smaller or fractional values must be microseconds
LAST_RELEASE_IN_MICROSECONDS = 8  # later releases report nanoseconds, and the XML never states the unit
MEASURE_TIMEOUT = 60  # seconds; a measurement writes and reads `bs` × `count` bytes on every brick


def profile_command(volume: str) -> Command:
    """Build the command for `parse_profile`. "peek" does not reset the interval counters that others may rely on."""
    return gluster("volume", "profile", volume, "info", "peek", timeout=STATUS_TIMEOUT, locks_glusterd=True)


def top_command(volume: str, metric: TopMetric, limit: int, *, block_size: int = 0, block_count: int = 0) -> Command:
    """Build the command for `parse_top`.

    If a block size in bytes and a block count are given, the throughput is measured with that many blocks.
    """
    measure = ("bs", str(block_size), "count", str(block_count)) if block_size and block_count else ()
    timeout = MEASURE_TIMEOUT if measure else STATUS_TIMEOUT
    return gluster(
        "volume", "top", volume, metric.value, *measure, "list-cnt", str(limit), timeout=timeout, locks_glusterd=True
    )


def parse_profile(response: GlusterResponse, version: str = "") -> tuple[BrickProfile, ...]:
    """Parse each brick's cumulative counters. The GlusterFS `version` decides the unit if the values are ambiguous."""
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        bricks = [brick for brick in find_all(root, "volProfile/brick") if brick.find("cumulativeStats") is not None]
        announced = integer_or(next(find_all(root, "volProfile")), "brickCount", 0)
        if announced and not bricks:
            raise unexpected_output_error(response, _("it reports {n} bricks but lists none").format(n=announced))
        major = version.partition(".")[0]
        in_microseconds = major.isdigit() and int(major) <= LAST_RELEASE_IN_MICROSECONDS
        return tuple(_parse_brick_profile(brick, in_microseconds) for brick in bricks)


def _parse_brick_profile(element: Element, in_microseconds: bool) -> BrickProfile:
    stats = next(find_all(element, "cumulativeStats"))
    shortest = [float(required_text(fop, "minLatency")) for fop in stats.iterfind("fopStats/fop")]
    unit = (
        1000.0 if in_microseconds or any(0 < latency < MIN_LATENCY_NS or latency % 1 for latency in shortest) else 1.0
    )
    blocks = (
        BlockStats(required_integer(block, "size"), required_integer(block, "reads"), required_integer(block, "writes"))
        for block in stats.iterfind("blockStats/block")
    )
    return BrickProfile(
        brick=required_text(element, "brickName"),
        seconds=integer_or(stats, "duration", 0),
        read=integer_or(stats, "totalRead", 0),
        written=integer_or(stats, "totalWrite", 0),
        fops=tuple(_parse_fop(fop, unit) for fop in stats.iterfind("fopStats/fop")),
        blocks=tuple(block for block in blocks if block.reads or block.writes),
    )


def _parse_fop(element: Element, unit: float) -> FopStats:
    """Parse one operation. `unit` is the number of nanoseconds per reported unit."""
    average, low, high = (
        unit * float(required_text(element, name)) for name in ("avgLatency", "minLatency", "maxLatency")
    )
    timed = bool(average or high)
    return FopStats(
        name=required_text(element, "name"),
        calls=required_integer(element, "hits"),
        average=average if timed else None,
        minimum=low if timed else None,
        maximum=high if timed else None,
    )


def parse_top(response: GlusterResponse) -> tuple[TopBrick, ...]:
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        return tuple(_parse_top_brick(brick) for brick in find_all(root, "volTop/brick"))


def _parse_top_brick(element: Element) -> TopBrick:
    throughput = optional_text(element, "throughput")
    seconds = optional_text(element, "timeTaken")
    open_now = optional_text(element, "currentOpen")
    open_max = optional_text(element, "maxOpen")
    return TopBrick(
        brick=required_text(element, "name"),
        files=tuple(
            TopFile(required_text(file, "filename"), float(required_text(file, "count")), optional_text(file, "time"))
            for file in element.iterfind("file")
        ),
        open_now=int(open_now) if open_now else None,
        open_most=int(open_max) if open_max else None,
        open_most_at=optional_text(element, "maxOpenTime"),
        throughput=float(throughput) if throughput else None,
        seconds=float(seconds) / 1_000_000 if seconds else None,
    )


def read_profile_counters(pool: Pool, volume: str, job: Job) -> tuple[BrickProfile, ...]:
    """Read the current counters. Raises CommandFailed if profiling is disabled."""

    def parse(response: GlusterResponse) -> tuple[BrickProfile, ...]:
        return parse_profile(response, pool.gluster_version_of(response.node, job))

    return pool.query(profile_command(volume), parse, job)


def read_top(
    pool: Pool, volume: str, metric: TopMetric, limit: int, job: Job, *, block_size: int = 0, block_count: int = 0
) -> tuple[TopBrick, ...]:
    return pool.query(
        top_command(volume, metric, limit, block_size=block_size, block_count=block_count), parse_top, job
    )
