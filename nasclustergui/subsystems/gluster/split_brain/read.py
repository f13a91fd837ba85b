"""Read a volume's split-brain entries: the list from GlusterFS, and the details of each copy from the bricks.

An item identifies an entry on a brick: "gfid:…" or its path in the volume.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.clock import oldest_response_timestamp
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.commands import volume_heal_info
from nasclustergui.subsystems.gluster.commands.heal import BrickHealInfo, parse_heal_info
from nasclustergui.subsystems.gluster.commands.response import (
    GlusterResponse,
    failed_on_non_utf8,
    translate_parse_errors,
)
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, Brick, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel
from nasclustergui.subsystems.gluster.split_brain import commands, decode
from nasclustergui.subsystems.gluster.split_brain.model import (
    GFID_PREFIX,
    BrickCopy,
    SplitBrainEntry,
    SplitBrainKind,
    SplitBrainList,
)

MAX_ENTRIES = 1000  # entries whose details are read

BrickSet = tuple[Brick, ...]
CopiesByBrick = Mapping[str, Mapping[str, BrickCopy]]  # brick name → item → copy


def can_have_split_brain(volume: Volume) -> bool:
    """Return whether the volume is replicated and started, so that it can be checked for split-brain."""
    return volume.type in REPLICATED_TYPES and volume.status is VolumeStatus.STARTED


def read_split_brains(pool: Pool, volume: Volume, job: Job) -> SplitBrainList:
    """Read all split-brain entries. This can take a minute, as `heal info` examines every pending entry.

    Bricks that can't be inspected are listed in `unreadable_bricks`, and the other copies are still returned.
    Raises NasError if GlusterFS can't list the entries, or Cancelled.
    """
    if not can_have_split_brain(volume):
        return SplitBrainList(volume.name, read_at=oldest_response_timestamp())
    listed, brick_errors = _read_gluster_list(pool, volume, job)
    down = frozenset(brick_errors)
    brick_ids = read_brick_ids(pool, volume, job)
    entries: list[SplitBrainEntry] = []
    total = 0
    for number, brick_set in enumerate(volume.brick_sets, 1):
        names = {brick.name for brick in brick_set}
        listed_items = [
            GFID_PREFIX + gfid for brick in listed or () if brick.brick in names for gfid, _path in brick.files
        ]
        items = list(
            dict.fromkeys([*listed_items, *_find_in_indexes(pool, brick_set, brick_ids, brick_errors, job=job)])
        )
        entries += _read_set(
            pool,
            number,
            brick_set,
            items=items[: max(0, MAX_ENTRIES - len(entries))],
            brick_ids=brick_ids,
            brick_errors=brick_errors,
            job=job,
        )
        total += len(items)
    entries = [
        replace(entry, copies=tuple(replace(copy, brick_offline=copy.brick in down) for copy in entry.copies))
        for entry in entries
    ]
    return SplitBrainList(
        volume=volume.name,
        entries=tuple(entries),
        total=total,
        unreadable_bricks=brick_errors,
        from_indexes_only=listed is None,
        read_at=oldest_response_timestamp(),
    )


def read_brick_ids(pool: Pool, volume: Volume, job: Job) -> Mapping[str, str]:
    """Map the brick IDs used in AFR attributes to brick names, by position if glusterd stores none (older
    versions).
    """
    by_position = {f"{volume.name}-client-{n}": brick.name for n, brick in enumerate(volume.bricks)}
    try:
        stored = pool.query(commands.brick_ids_command(volume.name), commands.parse_brick_ids, job)
    except NasError:
        return by_position
    known = {brick.name for brick in volume.bricks}
    return dict(stored) if set(stored.values()) == known else by_position


def read_copies(
    pool: Pool, brick: Brick, items: Sequence[str], brick_ids: Mapping[str, str], job: Job
) -> dict[str, BrickCopy]:
    """Return this brick's copy of each item. Raises NasError if the brick can't be inspected, or Cancelled."""
    if not items:
        return {}

    def parse(response: GlusterResponse) -> dict[str, BrickCopy]:
        with translate_parse_errors(response):
            return {
                row[0]: decode.decode_copy(brick, row, brick_ids) for row in commands.parse_inspect(response, items)
            }

    return pool.query_node(brick.node, commands.inspect_command(brick.path, items), parse, job)


def read_set_copies(
    pool: Pool, brick_set: BrickSet, items: Sequence[str], brick_ids: Mapping[str, str], job: Job
) -> dict[str, list[BrickCopy]]:
    """Return each item's copies on all bricks of a set. A copy that cannot be read carries the error message."""
    brick_errors: dict[str, str] = {}
    by_brick = _query_bricks(
        brick_set, lambda brick: read_copies(pool, brick=brick, items=items, brick_ids=brick_ids, job=job), brick_errors
    )
    return {item: [_copy_or_placeholder(brick, item, by_brick, brick_errors) for brick in brick_set] for item in items}


def _read_gluster_list(pool: Pool, volume: Volume, job: Job) -> tuple[tuple[BrickHealInfo, ...] | None, dict[str, str]]:
    """Return GlusterFS's list (None if a non-UTF-8 name broke it), and the bricks missing from it with the reason."""
    command = volume_heal_info(volume.name, "split-brain")
    bricks = pool.query(
        command, lambda response: None if failed_on_non_utf8(response) else parse_heal_info(response), job
    )
    disconnected = [brick.brick for brick in bricks or () if not brick.connected]
    return bricks, {name: _("The brick is offline or unreachable.") for name in disconnected}


def _find_in_indexes(
    pool: Pool, brick_set: BrickSet, brick_ids: Mapping[str, str], brick_errors: dict[str, str], job: Job
) -> list[str]:
    """Return the items for which the bricks' indexes blame each other.

    GlusterFS's list omits entries that are locked, and the self-heal daemon locks those that it is failing to heal.
    """

    def query_brick(brick: Brick) -> Mapping[str, Mapping[str, bytes]]:
        return pool.query_node(brick.node, commands.index_command(brick.path), commands.parse_index, job)

    return [
        GFID_PREFIX + gfid
        for gfid in decode.mutually_blamed_gfids(_query_bricks(brick_set, query_brick, brick_errors), brick_ids)
    ]


def _read_set(
    pool: Pool,
    number: int,
    brick_set: BrickSet,
    items: Sequence[str],
    brick_ids: Mapping[str, str],
    brick_errors: dict[str, str],
    job: Job,
) -> list[SplitBrainEntry]:
    """Read the entries of one replica set. Bricks that cannot be read are added to `brick_errors`, with the reason."""
    if not items:
        return []
    copies = read_set_copies(pool, brick_set, items, brick_ids, job=job)
    brick_errors.update({copy.brick: copy.read_error for copy in copies[items[0]] if copy.read_error})
    paths = {item: next((copy.path for copy in copies[item] if copy.path), "") for item in items}
    entries = [
        SplitBrainEntry(
            heal_id=i,
            path=paths[i],
            set_number=number,
            kind=decode.classify_split_brain(copies[i]),
            copies=tuple(copies[i]),
        )
        for i in items
    ]
    directories = [
        entry
        for entry in entries
        if entry.kind in (SplitBrainKind.ENTRY, SplitBrainKind.ENTRY_AND_METADATA) and entry.path
    ]
    compared = _compare_names(pool, brick_set, directories, brick_ids, brick_errors=brick_errors, job=job)
    return [result for entry in entries for result in compared.get(entry.heal_id, [entry])]


def _compare_names(
    pool: Pool,
    brick_set: BrickSet,
    directories: Sequence[SplitBrainEntry],
    brick_ids: Mapping[str, str],
    brick_errors: dict[str, str],
    job: Job,
) -> dict[str, list[SplitBrainEntry]]:
    """Return, for each directory, its entry with the differing names, followed by one entry per name conflict."""
    if not directories:
        return {}
    items = [entry.heal_id for entry in directories]
    parse = partial(commands.parse_directory_listings, items=items)
    listings = _query_bricks(
        brick_set,
        lambda brick: pool.query_node(brick.node, commands.list_directories_command(brick.path, items), parse, job),
        brick_errors,
    )
    paths_by_item: dict[str, list[str]] = {}
    truncated: set[str] = set()
    for entry in directories:
        lists = [names[entry.heal_id] for names in listings.values()]
        only_changed_names = bool(lists) and all(only_changed for only_changed, _names in lists)
        union = sorted(set().union(*(names for _only_changed, names in lists)))
        if not only_changed_names and any(len(names) > commands.MAX_NAMES_PER_DIRECTORY for __, names in lists):
            truncated.add(entry.heal_id)
            union = union[: commands.MAX_NAMES_PER_DIRECTORY]
        paths_by_item[entry.heal_id] = [f"{entry.path.rstrip('/')}/{name}" for name in union]
    copies = read_set_copies(
        pool,
        brick_set,
        items=[path for paths in paths_by_item.values() for path in paths],
        brick_ids=brick_ids,
        job=job,
    )
    return {
        entry.heal_id: _with_names(entry, paths_by_item[entry.heal_id], copies, entry.heal_id in truncated)
        for entry in directories
    }


def _with_names(
    entry: SplitBrainEntry, paths: Sequence[str], copies: Mapping[str, Sequence[BrickCopy]], truncated: bool
) -> list[SplitBrainEntry]:
    conflicts: list[SplitBrainEntry] = []
    names: dict[str, tuple[str, ...]] = {}
    for path in paths:
        kind = decode.classify_name_conflict(copies[path])
        bricks_without_copy = tuple(copy.brick for copy in copies[path] if not copy.exists and not copy.read_error)
        if kind is not None:
            conflicts.append(
                SplitBrainEntry(
                    heal_id=path, path=path, set_number=entry.set_number, kind=kind, copies=tuple(copies[path])
                )
            )
        elif bricks_without_copy and any(copy.exists for copy in copies[path]):
            names[path.rsplit("/", 1)[1]] = bricks_without_copy
    return [
        replace(entry, bricks_lacking_name=names, names_truncated=truncated, name_conflict_count=len(conflicts)),
        *conflicts,
    ]


def _query_bricks[T](
    brick_set: BrickSet, query_brick: Callable[[Brick], T], brick_errors: dict[str, str]
) -> dict[str, T]:
    """Query all bricks of a set in parallel and return the results by name. Failures are added to `brick_errors`."""
    unknown_node = _("This brick's node is not in the profile.")
    brick_errors.update({brick.name: unknown_node for brick in brick_set if not brick.node})
    results, errors = query_in_parallel([brick for brick in brick_set if brick.node], query_brick)
    brick_errors.update({brick.name: reason for brick, reason in errors.items()})
    return {brick.name: response for brick, response in results.items()}


def _copy_or_placeholder(
    brick: Brick, item: str, by_brick: CopiesByBrick, brick_errors: Mapping[str, str]
) -> BrickCopy:
    if brick.name in by_brick:
        return by_brick[brick.name][item]
    return BrickCopy(
        brick.name, brick.node, brick.arbiter, read_error=brick_errors.get(brick.name, _("The brick was not read."))
    )
