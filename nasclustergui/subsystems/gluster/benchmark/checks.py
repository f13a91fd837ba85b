"""Decides where a benchmark runs, and refuses one that could harm the volume."""

from collections.abc import Iterable

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.gluster.benchmark.model import (
    FILE_SIZE_MIB_RANGE,
    PORT_RANGE,
    WORKLOAD_SECONDS_RANGE,
    BenchmarkSettings,
)
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume
from nasclustergui.subsystems.gluster.plans.steps import require_no_task, require_started

SMALL_FILES_MEBIBYTES = 24  # 1,000 files of 16 KiB, with their metadata
NEEDED_INODES = 5000
RESERVED_SHARE = 0.1  # The part of each brick that must remain free; the default of cluster.min-free-disk
_OPTIONS_THAT_PREVENT_DELETION = ("features.read-only", "features.worm", "features.worm-file-level")


def measured_bricks(volume: Volume, settings: BenchmarkSettings) -> tuple[Brick, ...]:
    """Return the data bricks of the chosen set that are on nodes of the profile."""
    brick_set = volume.brick_set_of(settings.brick) if settings.brick else volume.brick_sets[0]
    bricks = tuple(brick for brick in brick_set if brick.node and not brick.arbiter)
    if not bricks:
        text = _("{brick} is not a brick of {volume} on one of the profile's nodes.")
        name = printable(settings.brick or volume.bricks[0].name)
        raise InvalidInput(text.format(brick=name, volume=volume.name), field="brick")
    return bricks


def client_nodes(volume: Volume, settings: BenchmarkSettings) -> tuple[str, ...]:
    return _unique(settings.nodes) or (measured_bricks(volume, settings)[0].node,)


def possible_clients(state: GlusterState) -> tuple[str, ...]:
    return tuple(sorted(peer.node for peer in state.peers if peer.node and peer.connected))


def participating_nodes(volume: Volume, settings: BenchmarkSettings, state: GlusterState) -> tuple[str, ...]:
    """Return the nodes that run fio. Raises InvalidInput if the benchmark cannot run."""
    _check_settings(settings, state)
    _check_volume(volume, settings)
    return _unique((*client_nodes(volume, settings), *(brick.node for brick in measured_bricks(volume, settings))))


def needed_bytes(settings: BenchmarkSettings) -> int:
    return (settings.file_size_mib + SMALL_FILES_MEBIBYTES) * 2**20


def _check_settings(settings: BenchmarkSettings, state: GlusterState) -> None:
    limits = (
        (
            "size",
            settings.file_size_mib,
            FILE_SIZE_MIB_RANGE,
            _("The file size must be from {lowest} to {highest} MiB."),
        ),
        (
            "seconds",
            settings.workload_seconds,
            WORKLOAD_SECONDS_RANGE,
            _("The duration must be from {lowest} to {highest} seconds."),
        ),
        ("port", settings.port, PORT_RANGE, _("The port must be from {lowest} to {highest}.")),
    )
    for field, value, allowed, message in limits:
        if value not in allowed:
            raise InvalidInput(message.format(lowest=allowed[0], highest=allowed[-1]), field=field)
    for node in settings.nodes:
        if node not in possible_clients(state):
            text = _("{node} is not a connected peer of the pool.").format(node=printable(node))
            raise InvalidInput(text, field="nodes")


def _check_volume(volume: Volume, settings: BenchmarkSettings) -> None:
    require_started(volume)
    require_no_task(volume)
    for option in _OPTIONS_THAT_PREVENT_DELETION:
        if is_on(volume.options.get(option, "")):
            text = _("The volume option {option} would prevent writing or removing the test files.")
            raise InvalidInput(text.format(option=option))
    for brick in volume.bricks:
        if not brick.online:
            text = _("Brick {brick} is not known to be online.").format(brick=brick.name)
            raise InvalidInput(text, hint=_("Benchmark the volume when all its bricks are online."))
        if brick.inodes and (brick.inodes_free or 0) < NEEDED_INODES:
            raise InvalidInput(_("Brick {brick} has too few free inodes.").format(brick=brick.name))
        if not brick.arbiter:
            copies = sum(other.file_system_id == brick.file_system_id for other in volume.brick_set_of(brick.name))
            _check_space(brick, needed_bytes(settings) * (copies if brick.file_system_id else 1))


def _check_space(brick: Brick, needed: int) -> None:
    if brick.free is None or brick.size is None:
        raise InvalidInput(_("The free space of brick {brick} is unknown.").format(brick=brick.name))
    if brick.free - needed < RESERVED_SHARE * brick.size:
        text = _("Brick {brick} has {free} free. The test needs {needed}, and a tenth of the disk must remain free.")
        message = text.format(brick=brick.name, free=format_size(brick.free), needed=format_size(needed))
        raise InvalidInput(message, field="size", hint=_("Choose a smaller file size."))


def _unique(names: Iterable[str]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(names))
