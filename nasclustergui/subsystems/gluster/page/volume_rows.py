"""The rows of the volume tree: volumes, their sets and their bricks. Unchanged rows are reused."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import NamedTuple

from nasclustergui.core.i18n import _, language, ngettext
from nasclustergui.core.units import DASH, format_count, format_percent, format_size, format_size_pair, short_time
from nasclustergui.subsystems.gluster import labels
from nasclustergui.subsystems.gluster.brick_badge import brick_badge
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Peer, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.objects import brick_row_key
from nasclustergui.subsystems.gluster.quorum_rules import has_server_quorum_enabled
from nasclustergui.subsystems.gluster.space import NEARLY_FULL_FRACTION, combined_space
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge

STATUS_COLUMN = 2
USAGE_COLUMN = 5
EXPANDED_STATES = ("critical", "warn")  # rows in these states are expanded when they first appear


class ProgressValue(NamedTuple):
    """A progress bar: its value from 0 to 1, its label and its tooltip."""

    value: float
    text: str
    tip: str = ""


class LastKnownSpace(NamedTuple):
    """The last known size and free bytes of a brick's file system. `read_at` is Unix time."""

    size: int
    free: int
    read_at: float


@dataclass(frozen=True)
class RowContext:
    """What is needed to build the rows, in addition to the state.

    Attributes:
        stale_label: A label such as "Last seen 03:02:17" if the brick status is stale, or else "".
        progress: Returns the progress bar of a volume or one of its bricks, or None if it is idle.
        spaces: The last known space of bricks that no longer report it, by brick name.
        peers: The pool's peers, which matter for volumes with server quorum.
    """

    stale_label: str = ""
    progress: Callable[[Volume, Brick | None], ProgressValue | None] = lambda _volume, _brick: None
    spaces: Mapping[str, LastKnownSpace] = field(default_factory=dict)
    peers: Sequence[Peer] = ()


def brick_of_key(key: str) -> str:
    """Return the brick name of a row key, or "" for a volume or set row."""
    name = key.partition("/")[2]
    return name if ":/" in name else ""


def volume_of_key(key: str) -> str:
    """Return the volume name of a row key. Volume names cannot contain a slash."""
    return key.split("/", 1)[0]


def volume_row(volume: Volume, context: RowContext) -> Row:
    started = volume.status is VolumeStatus.STARTED
    stale = bool(context.stale_label)
    badge = displayed_volume_badge(volume, context.stale_label, context.peers)
    # A stopped volume reports no sizes, so use the last known ones.
    sized = (
        replace(brick, size=context.spaces[brick.name].size) if brick.name in context.spaces else brick
        for brick in volume.bricks
    )
    capacity = (
        volume.usable_bytes if volume.usable_bytes is not None else replace(volume, bricks=tuple(sized)).usable_bytes
    )
    cells = (
        Cell(volume.name, CellKind.NAME, "database", bold=True),
        Cell(labels.volume_type_label(volume)),
        _status_cell(badge),
        _progress_cell(context.progress(volume, None), stale),
        _online_count_cell(volume.bricks, started, context.stale_label),
        *_space_cells(volume.usable_bytes, volume.available_bytes if started else None, stale),
        _size_cell(capacity, stale),
    )
    if volume.set_size == 1:
        children = tuple(_brick_row(volume, brick, health=None, context=context) for brick in volume.bricks)
    else:
        children = tuple(_brick_set_row(volume, number, context) for number in range(len(volume.brick_sets)))
    sort = _sort_keys(volume.name, cells, capacity, volume.available_bytes)
    return Row(
        key=volume.name,
        cells=cells,
        children=children,
        sort_values=sort,
        data=volume,
        initially_expanded=badge.state in EXPANDED_STATES or bool(volume.tasks),
    )


def _sort_keys(
    name: str, cells: tuple[Cell, ...], total: int | None, free: int | None
) -> tuple[float | str | None, ...]:
    """Return the sort keys of a row. Text columns sort by their text."""
    texts = (cell.text for cell in cells[1:USAGE_COLUMN])
    return name, *texts, labels.used_fraction(total, free), _used_bytes(total, free), free, total


def _used_bytes(total: int | None, free: int | None) -> int | None:
    return None if total is None or free is None else total - free


def displayed_volume_badge(volume: Volume, stale_label: str, peers: Sequence[Peer]) -> StatusBadge:
    """Return the volume's badge, which is marked as stale if the brick status is."""
    badge = labels.volume_badge(volume, peers)
    if stale_label and volume.status is VolumeStatus.STARTED:
        return StatusBadge("stale", stale_label, badge.label)
    return badge


def _status_cell(badge: StatusBadge) -> Cell:
    """Return the status cell. A stale one shows its age, and moves the last known status to the tooltip."""
    if badge.state == "stale":
        return Cell(
            badge.label,
            CellKind.STATE,
            state=DisplayState.STALE,
            tip=_("Last known status: {state}").format(state=badge.detail),
        )
    return Cell(badge.label, CellKind.STATE, state=badge.state, secondary_text=badge.detail)


def _brick_set_row(volume: Volume, number: int, context: RowContext) -> Row:
    health = labels.brick_set_health(volume, number, context.peers)
    bricks = volume.brick_sets[number]
    started = volume.status is VolumeStatus.STARTED
    state = EMPTY_CELL
    if started:
        badge = (
            StatusBadge("stale", context.stale_label) if context.stale_label else labels.brick_set_badge(volume, health)
        )
        state = Cell(badge.label, CellKind.STATE, state=badge.state)
    fresh = started and not context.stale_label and not health.unknown_count
    known = [brick.size for brick in bricks if brick.size is not None and not brick.arbiter]
    cells = (
        Cell(
            _("Set {n}").format(n=number + 1),
            CellKind.NAME,
            "layers",
            secondary_text=labels.brick_set_tolerance_text(health) if fresh else "",
        ),
        Cell(labels.brick_set_type_label(volume)),
        state,
        _backlog_cell(health, bool(context.stale_label)) if started else EMPTY_CELL,
        _online_count_cell(bricks, started, context.stale_label),
        EMPTY_CELL,
        EMPTY_CELL,
        EMPTY_CELL,
        _size_cell(min(known) * volume.data_bricks_per_set if known else None, bool(context.stale_label)),
    )
    children = tuple(_brick_row(volume, brick, health, context) for brick in bricks)
    return Row(
        f"{volume.name}/{number}", cells, children, data=volume, initially_expanded=state.state in EXPANDED_STATES
    )


def _backlog_cell(health: labels.BrickSetHealth, stale: bool) -> Cell:
    if not health.heal_pending:
        return EMPTY_CELL
    n = health.heal_pending
    values = {"n": format_count(health.heal_pending)}
    if health.offline_nodes:
        text = ngettext("{n} file to heal on {nodes}", "{n} files to heal on {nodes}", n)
        values["nodes"] = ", ".join(health.offline_nodes)
    else:
        text = ngettext("{n} file pending heal", "{n} files pending heal", n)
    return Cell(text.format(**values), color_role="text_secondary", stale=stale)


def _brick_row(volume: Volume, brick: Brick, health: labels.BrickSetHealth | None, context: RowContext) -> Row:
    started = volume.status is VolumeStatus.STARTED
    known = context.spaces.get(brick.name)
    is_stale = started and (bool(context.stale_label) or brick.online is not True)
    total = brick.size
    free = brick.free
    if total is None and known is not None:
        total = known.size
        free = known.free
        is_stale = True
    badge = brick_badge(brick, started)
    if badge.state == "ok":
        badge = labels.removal_badge(volume, brick) or badge
    if context.stale_label and started:
        badge = StatusBadge("stale", context.stale_label)
    cells = (
        Cell(
            brick.node_or_host, CellKind.NAME, "hard-drive", secondary_text=brick.path, stale=is_stale, tip=brick.name
        ),
        EMPTY_CELL,
        Cell(badge.label, CellKind.STATE, state=badge.state, secondary_text=_("arbiter") if brick.arbiter else ""),
        _brick_activity_cell(volume, brick, health, context, known=known),
        EMPTY_CELL,
        *_space_cells(total, free if started else None, is_stale),
        _size_cell(total, is_stale),
    )
    sort = _sort_keys(brick.name, cells, total, free)
    return Row(key=brick_row_key(volume, brick), cells=cells, children=(), sort_values=sort, data=volume)


def _brick_activity_cell(
    volume: Volume,
    brick: Brick,
    health: labels.BrickSetHealth | None,
    context: RowContext,
    known: LastKnownSpace | None,
) -> Cell:
    """Return a brick's activity cell: migration progress, pending heals, or when an offline brick was last read."""
    if volume.status is not VolumeStatus.STARTED:
        return EMPTY_CELL
    if (progress := context.progress(volume, brick)) is not None:
        return _progress_cell(progress, bool(context.stale_label))
    if context.stale_label:
        return EMPTY_CELL
    if brick.online is False and known is not None:
        return Cell(_("last read {time}").format(time=short_time(known.read_at)), color_role="text_muted", stale=True)
    n = brick.split_brain_count or brick.heal_pending
    role = "critical" if brick.split_brain_count else "text_muted"
    if not n:
        return EMPTY_CELL
    text = ngettext("{n} file pending heal", "{n} files pending heal", n)
    if brick.split_brain_count:
        text = ngettext("{n} file in split-brain", "{n} files in split-brain", n)
    elif health is not None and health.offline_nodes:
        text = ngettext("heal source, {n} file", "heal source, {n} files", n)
    return Cell(text.format(n=format_count(n)), color_role=role)


def _progress_cell(bar: ProgressValue | None, stale: bool) -> Cell:
    return (
        Cell(bar.text, CellKind.PROGRESS, bar_fraction=bar.value, stale=stale, tip=bar.tip)
        if bar is not None
        else EMPTY_CELL
    )


def _online_count_cell(bricks: tuple[Brick, ...], started: bool, stale_label: str) -> Cell:
    """Return a cell such as "5 of 6 up", or a dash if no brick status is known."""
    if started and all(brick.online is None for brick in bricks):
        return Cell(DASH, color_role="text_muted")
    up = sum(brick.online is True for brick in bricks) if started else 0
    return Cell(_("{up} of {n} up").format(up=up, n=len(bricks)), stale=bool(stale_label) and started)


def _space_cells(total: int | None, free: int | None, is_stale: bool) -> tuple[Cell, Cell, Cell]:
    """Return the cells of the usage bar, the used bytes and the free bytes."""
    return _cached_space_cells(total, free, is_stale, language())


@lru_cache(maxsize=256)  # the bricks of a replica set, and those on one file system, have the same figures
def _cached_space_cells(total: int | None, free: int | None, is_stale: bool, _language: str) -> tuple[Cell, Cell, Cell]:
    used = _used_bytes(total, free)
    return _usage_cell(total, free, is_stale), _size_cell(used, is_stale), _size_cell(free, is_stale)


def _usage_cell(total: int | None, free: int | None, is_stale: bool) -> Cell:
    fraction = labels.used_fraction(total, free)
    if fraction is None:
        return Cell(DASH, color_role="text_muted")
    state = "warn" if fraction >= NEARLY_FULL_FRACTION else "accent"
    return Cell(format_percent(fraction * 100), CellKind.METER, bar_fraction=fraction, state=state, stale=is_stale)


def _size_cell(total: int | None, is_stale: bool) -> Cell:
    return (
        Cell(format_size(total), CellKind.NUMBER, stale=is_stale)
        if total is not None
        else Cell(DASH, CellKind.NUMBER, color_role="text_muted")
    )


def volume_tree() -> Tree:
    tree = Tree(
        [
            (_("Volume"), STRETCH),
            (_("Type"), 190),
            (_("Status"), 220),
            (_("Activity"), 230),
            (_("Bricks"), 84),
            (_("Usage"), 112),
            (_("Used"), 80),
            (_("Free"), 80),
            (_("Size"), 80),
        ],
        right_aligned=(6, 7, 8),
        hide_below_width={4: 1260, 8: 1150, 6: 980, 3: 900},  # Optional column → table width in pixels
        accessible_name=_("Volumes, their sets and bricks"),
    )
    tree.columns.reserve_secondary_text_width = True  # a brick's path is what tells it from others on its node
    return tree


def pool_summary(state: GlusterState) -> str:
    """Return the page subtitle, such as "5 volumes · 61.4 of 96.0 TiB used · GlusterFS 10.3"."""
    n = len(state.volumes)
    parts = [ngettext("{n} volume", "{n} volumes", n).format(n=n)]
    if space := combined_space(state.volumes):
        total, free = space
        used, capacity = format_size_pair(total - free, total)
        parts.append(_("{used} of {total} used").format(used=used, total=capacity))
    missing = sum(
        1 for volume in state.volumes if volume.status is VolumeStatus.STARTED and volume.usable_bytes is None
    )
    if missing:
        parts.append(ngettext("size of {n} volume unknown", "size of {n} volumes unknown", missing).format(n=missing))
    if state.version:
        parts.append(_("GlusterFS {version}").format(version=state.version))
    return " · ".join(parts)


class _CachedRow(NamedTuple):
    inputs: object
    row: Row


class VolumeRowCache:
    """Builds the rows of the volume tree, rebuilding only those whose inputs have changed.

    Attributes:
        last_known_space: The last known space of bricks that no longer report it, by brick name.
    """

    def __init__(self) -> None:
        self._cache: dict[str, _CachedRow] = {}  # by volume name
        self.last_known_space: dict[str, LastKnownSpace] = {}

    def remember_sizes(self, before: GlusterState, after: GlusterState) -> None:
        """Keep the last sizes of bricks that no longer report any, so that they can be shown as stale."""
        unreported = {brick.name for volume in after.volumes for brick in volume.bricks if not _reports_size(brick)}
        self.last_known_space = {name: space for name, space in self.last_known_space.items() if name in unreported}
        for brick in (brick for volume in before.volumes if unreported for brick in volume.bricks):
            if brick.name in unreported and _reports_size(brick):
                self.last_known_space[brick.name] = LastKnownSpace(
                    brick.size or 0, brick.free or 0, before.status_read_at
                )

    def rows(self, state: GlusterState, context: RowContext) -> list[Row]:
        """Return one row per volume in alphabetical order. Unchanged rows are the same objects as before."""
        cache = {}
        for volume in state.volumes:
            inputs = _row_inputs(volume, context)
            cached = self._cache.get(volume.name)
            if cached is None or cached.inputs != inputs:
                cached = _CachedRow(inputs, volume_row(volume, context))
            cache[volume.name] = cached
        self._cache = cache
        return [cache[name].row for name in sorted(cache, key=str.casefold)]

    def clear(self) -> None:
        """Clear the cache, for example after a change of language or theme."""
        self._cache.clear()


def _reports_size(brick: Brick) -> bool:
    return brick.size is not None and brick.free is not None and brick.online is not False


def _row_inputs(volume: Volume, context: RowContext) -> object:
    """Return everything that a volume's rows depend on."""
    busy = volume.tasks or volume.heal_pending
    bars = tuple(context.progress(volume, brick) for brick in (None, *volume.bricks)) if busy else ()
    spaces = tuple(context.spaces.get(brick.name) for brick in volume.bricks if brick.size is None or not brick.online)
    return volume, context.stale_label, bars, spaces, context.peers if has_server_quorum_enabled(volume) else ()
