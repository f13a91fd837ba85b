"""Heal details that are not part of the pool's state: pending entries, crawls and data collected on the nodes."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeType
from nasclustergui.subsystems.gluster.self_heal import OFF_VALUES

DEFAULT_CRAWL_INTERVAL = 600.0  # default of cluster.heal-timeout: seconds between two crawls of a self-heal daemon


class EntryState(StrEnum):
    """The state of a pending entry. UNKNOWN if the list could only be read without status marks."""

    # The values appear in JSON output and must not change.
    PENDING = "waits"
    HEALING = "healing"  # "Possibly undergoing heal": its heal lock is held
    SPLIT_BRAIN = "split-brain"
    UNKNOWN = "unknown"


class EntryKind(StrEnum):
    """The file type of an entry, as found on one of the bricks that list it."""

    FILE = "file"
    DIRECTORY = "directory"
    LINK = "link"
    OTHER = "other"
    UNKNOWN = "unknown"


@stored_as(set_number="number")
@dataclass(frozen=True)
class HealEntry:
    """A file or directory that is pending heal.

    Attributes:
        name: Its path in the volume (non-UTF-8 bytes use surrogateescape), or "<gfid:…>" if the path is unknown.
        set_number: The number of its set, starting at 1.
        bricks: The names of the bricks that list it.
        gfid: "" if the list doesn't include it.
        size: Its size in bytes on the brick that was queried; None if unknown.
        resolved_from_gfid: Whether the path was looked up by GFID on a brick because GlusterFS didn't report it.
    """

    name: str
    set_number: int
    bricks: tuple[str, ...]
    state: EntryState = EntryState.PENDING
    kind: EntryKind = EntryKind.UNKNOWN
    gfid: str = ""
    size: int | None = None
    resolved_from_gfid: bool = False

    @property
    def path_known(self) -> bool:
        return not self.name.startswith("<gfid:")


@dataclass(frozen=True)
class HealEntryList:
    """The result of `heal V info`, read at Unix time `read_at` and taking `read_duration_seconds`.

    Attributes:
        entries: Each entry once per set, however many bricks list it.
        counts_by_brick: Number of entries per brick; None for a brick that reported nothing because it is offline.
        brick_errors: The status of each brick that reported nothing.
        has_entry_states: False if the entries have no states, because a name with a line break required the XML format.
    """

    read_at: float
    read_duration_seconds: float
    entries: tuple[HealEntry, ...]
    counts_by_brick: Mapping[str, int | None]
    brick_errors: Mapping[str, str] = field(default_factory=dict)
    has_entry_states: bool = True


@dataclass(frozen=True)
class CrawlStatistics:
    """One crawl of a self-heal daemon over one brick. Times are as printed by the node, or "" if missing."""

    brick: str
    kind: str
    started: str
    ended: str
    healed: int
    split_brain: int
    failed: int

    @property
    def running(self) -> bool:
        return not self.ended


@dataclass(frozen=True)
class BrickHealFacts:
    """The state of a brick as seen on its node. None means unknown.

    Attributes:
        directory_exists: Whether the brick directory exists.
        has_volume_id: Whether it carries this volume's ID.
        has_heal_index: Whether its heal index exists.
        free, inodes_free: Current free bytes and inodes of its file system.
        blames: For each other brick, how many sampled entries mark it as outdated.
    """

    directory_exists: bool | None = None
    has_volume_id: bool | None = None
    has_heal_index: bool | None = None
    free: int | None = None
    inodes_free: int | None = None
    blames: Mapping[str, int] = field(default_factory=dict)


@dataclass(frozen=True)
class HealDaemonError:
    """A brick error in a self-heal daemon's log. `last_seen_at` is a Unix time."""

    brick: str
    error: str
    last_seen_at: float
    occurrences: int


@dataclass(frozen=True)
class HealDaemonFacts:
    """The status of the self-heal daemon on one node.

    Attributes:
        running: Whether it is running; None if unknown.
        suspended: Whether its process is suspended (SIGSTOP or a debugger).
        disconnected_bricks: Online bricks to which it has no connection. Empty if connections can't be listed.
        errors: Its recent errors.
    """

    running: bool | None = None
    suspended: bool = False
    disconnected_bricks: frozenset[str] = frozenset()
    errors: tuple[HealDaemonError, ...] = ()


@dataclass(frozen=True)
class HealProbeResult:
    """The result of one lock-free inspection of the bricks' nodes.

    `node_errors` maps unreachable nodes to the reason.
    """

    read_at: float
    facts_by_brick: Mapping[str, BrickHealFacts] = field(default_factory=dict)
    daemon_facts_by_node: Mapping[str, HealDaemonFacts] = field(default_factory=dict)
    node_errors: Mapping[str, str] = field(default_factory=dict)


def crawl_interval(volume: Volume) -> float:
    """Return the seconds between two crawls of a self-heal daemon."""
    try:
        return float(volume.options.get("cluster.heal-timeout", ""))
    except ValueError:
        return DEFAULT_CRAWL_INTERVAL


def uses_granular_heal(volume: Volume) -> bool | None:
    """Return whether directory heals examine only changed names. None for dispersed volumes, which lack the
    feature.
    """
    if volume.type is VolumeType.DISPERSE:
        return None
    return volume.options.get("cluster.granular-entry-heal", "off").casefold() not in OFF_VALUES


class HealRole(StrEnum):
    IN_SYNC = "in step"  # its set has no pending heals
    SOURCE = "source"  # it lists entries that others lack
    BEHIND = "behind"  # others list entries that it lacks
    SOURCE_AND_BEHIND = "both"  # source for some entries and behind on others, after bricks were offline in turn
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class BrickRole:
    """The role of a brick in the heal of its set.

    Attributes:
        number: The number of its set, starting at 1.
        missing_entries: The minimum number of entries that it is missing; None if unknown.
        blamed_by: The bricks whose sampled entries mark this brick as outdated.
    """

    brick: Brick
    number: int
    role: HealRole
    missing_entries: int | None = None
    blamed_by: tuple[str, ...] = ()


def heal_roles(volume: Volume, facts: Mapping[str, BrickHealFacts] | None = None) -> tuple[BrickRole, ...]:
    """Return the heal role of every brick, in volume order.

    A source brick's index lists the entries that others lack, and the entries' AFR attributes (`facts`) say which
    bricks those are. Without `facts`, a brick that lists nothing while others do is assumed to be behind.
    """
    known = facts or {}
    brick_roles: list[BrickRole] = []
    for number, brick_set in enumerate(volume.brick_sets, 1):
        max_pending = max((brick.heal_pending for brick in brick_set if brick.heal_pending is not None), default=None)
        for brick in brick_set:
            others = [(other.name, known.get(other.name)) for other in brick_set if other is not brick]
            blamed_by = tuple(name for name, facts in others if facts and facts.blames.get(brick.name, 0) > 0)
            missing_entries = None if max_pending is None else max(0, max_pending - (brick.heal_pending or 0))
            brick_roles.append(
                BrickRole(
                    brick=brick,
                    number=number,
                    role=_heal_role(brick, max_pending, blamed_by),
                    missing_entries=missing_entries,
                    blamed_by=blamed_by,
                )
            )
    return tuple(brick_roles)


def _heal_role(brick: Brick, max_pending: int | None, blamed_by: tuple[str, ...]) -> HealRole:
    if max_pending is None:
        return HealRole.UNKNOWN
    if max_pending == 0:
        return HealRole.IN_SYNC if brick.heal_pending == 0 else HealRole.UNKNOWN
    if brick.heal_pending:
        return HealRole.SOURCE_AND_BEHIND if blamed_by else HealRole.SOURCE
    return HealRole.BEHIND
