"""The effect of full bricks: they reject writes, so the rest of their set must reach quorum without them."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm
from nasclustergui.core.units import parse_size
from nasclustergui.subsystems.gluster.model import Brick, Volume
from nasclustergui.subsystems.gluster.quorum_rules import Access, brick_set_access

DEFAULT_RESERVE_PERCENT = 1  # default of storage.reserve
# Without a reserve, a file system refuses writes while it still reports a few free blocks.
UNUSABLE_BYTES = 512 * 1024
# The same goes for inodes, which XFS allocates in chunks of 64. It was seen to refuse files with 40 left.
UNUSABLE_INODES = 64


def reserved_bytes(volume: Volume, brick: Brick) -> int:
    """Return the free space at which the brick refuses writes. storage.reserve is a percentage, or from 100 a size."""
    value = volume.options.get("storage.reserve", "").strip().removesuffix("%")
    try:
        reserve = float(value) if value.replace(".", "", 1).isdecimal() else parse_size(value)
    except ValueError:
        reserve = DEFAULT_RESERVE_PERCENT
    return int(reserve if reserve >= 100 else (brick.size or 0) * reserve / 100)


def has_no_space(volume: Volume, brick: Brick) -> bool:
    if not brick.size or brick.free is None:
        return False
    return brick.free <= (reserved_bytes(volume, brick) or UNUSABLE_BYTES)


def _has_no_inodes(brick: Brick) -> bool:
    if not brick.inodes or brick.inodes_free is None:
        return False
    return brick.inodes_free <= min(UNUSABLE_INODES, brick.inodes // 100)


def is_full(volume: Volume, brick: Brick) -> bool:
    """Return whether the brick is out of inodes or has no more free space than storage.reserve."""
    return _has_no_inodes(brick) or has_no_space(volume, brick)


def full_bricks(volume: Volume) -> list[Brick]:
    """Return the full bricks that are not offline."""
    return [brick for brick in volume.bricks if brick.online is not False and is_full(volume, brick)]


def sets_without_space(volume: Volume) -> list[tuple[Brick, ...]]:
    """Return the sets that have enough bricks online, but refuse writes because too many of them are full."""
    full = full_bricks(volume)
    if not full:
        return []
    online = [brick for brick in volume.bricks if brick.online is not False]
    return [
        brick_set
        for brick_set in volume.brick_sets
        if _is_writable(volume, brick_set, online, full=[]) and not _is_writable(volume, brick_set, online, full)
    ]


def _is_writable(volume: Volume, brick_set: tuple[Brick, ...], online: list[Brick], full: list[Brick]) -> bool:
    return brick_set_access(volume, [brick in online and brick not in full for brick in brick_set]) is Access.FULL


def full_brick_effects(volume: Volume, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Yield an effect if a writable set would keep its quorum only by counting a full brick."""
    blocking: list[str] = []
    for brick_set in volume.brick_sets:
        full = [brick for brick in brick_set if is_full(volume, brick)]
        running = [
            brick
            for brick in brick_set
            if brick.online is not False and brick.node not in scenario.already_unreachable_nodes
        ]
        remaining = [
            brick
            for brick in running
            if brick.node_or_host not in scenario.failed_nodes
            and (brick.node, brick.device) not in scenario.failed_disks
        ]
        writable_now = _is_writable(volume, brick_set, online=running, full=full)
        writable_afterwards = _is_writable(volume, brick_set, online=remaining, full=full)
        writable_if_none_full = _is_writable(volume, brick_set, online=remaining, full=[])
        if writable_now and writable_if_none_full and not writable_afterwards:
            blocking += [brick.name for brick in full if brick in remaining]
    if blocking:
        yield FailureEffect(
            Harm.OUTAGE,
            _("Writes to {volume} would fail").format(volume=volume.name),
            _("Write quorum would depend on {bricks}, where there is no space left.").format(
                bricks=summarize_names(blocking)
            ),
            _("Free up disk space there."),
        )
