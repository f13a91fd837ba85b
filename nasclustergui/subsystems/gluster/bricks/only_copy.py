"""Find bricks that hold the only good copy of an entry. They are only removed if the user insists.

A brick lists an entry in its heal index if it has seen a write that another brick missed, which makes it a heal source.
The lists come from `heal info`, or else from the index on the brick's disk. A list doesn't say which brick is outdated,
so a second brick counts as a source of the same entry only if a third brick is known not to list it: that one is the
heal target. If all bricks list an entry, they either blame each other or the source is unknown.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from nasclustergui.core.errors import CommandFailed
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.commands import heal
from nasclustergui.subsystems.gluster.commands.response import failed_on_non_utf8
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel
from nasclustergui.subsystems.gluster.replicas.good_copies import last_good_holders

# By brick name: the entries pending heal, only their number, or None if unknown.
PendingLists = dict[str, frozenset[str] | int | None]
_MAX_REREADS = 3
_MAX_REREAD_ENTRIES = 300  # Longer lists take too long to read again.


@dataclass(frozen=True)
class PendingHeals(Mapping[str, int | None]):
    """Maps each brick name to its number of entries pending heal, or to None if unknown.

    Attributes:
        entries_by_brick: The same mapping, but with the entries (GFIDs) instead of their number where they are known.
        split_brain: The entries in split-brain, if they were queried.
    """

    entries_by_brick: Mapping[str, frozenset[str] | int | None] = field(default_factory=dict)
    split_brain: frozenset[str] = frozenset()

    def __getitem__(self, brick: str) -> int | None:
        entries = self.entries_by_brick[brick]
        return len(entries) if isinstance(entries, frozenset) else entries

    def __iter__(self) -> Iterator[str]:
        return iter(self.entries_by_brick)

    def __len__(self) -> int:
        return len(self.entries_by_brick)


def read_pending_heals(pool: Pool, volume: Volume, job: Job) -> PendingHeals:
    """Read each brick's pending heals. Bricks that are offline for `heal info` are counted on their disks.

    This is slow with a large backlog: 3,000 entries took a minute. Raises Cancelled, or NasError if GlusterFS itself
    can't be queried.
    """
    if volume.type is VolumeType.DISTRIBUTE:
        return PendingHeals()
    job.report_progress(_("Comparing the pending heals on all bricks of {volume}").format(volume=volume.name))
    lists = _read_lists(pool, volume, job)
    for _reread in range(_MAX_REREADS):
        if not _may_differ_by_timing(volume, lists):
            break
        lists = _read_lists(pool, volume, job)
    if None not in lists.values() or not any(lists.values()):
        return PendingHeals(lists)
    if volume.type is VolumeType.DISPERSE:  # It cannot have split-brain, and GlusterFS refuses to list it.
        return PendingHeals(lists)
    # with one list unknown, the other lists don't reveal which entries are in split-brain
    split_brain_info = pool.query(commands.volume_heal_info(volume.name, "split-brain"), heal.parse_heal_info, job)
    return PendingHeals(lists, frozenset(gfid or path for brick in split_brain_info for gfid, path in brick.files))


def _read_lists(pool: Pool, volume: Volume, job: Job) -> PendingLists:
    lists: PendingLists = {brick.name: None for brick in volume.bricks}
    if volume.status is VolumeStatus.STARTED:
        reported = {brick.brick: _listed_entries(brick) for brick in _read_heal_info(pool, volume.name, job)}
        lists = {name: reported.get(name) for name in lists}
    unreported = [brick for brick in volume.bricks if lists[brick.name] is None]
    return lists | count_pending_heals_on_disks(pool, unreported, job)


def _may_differ_by_timing(volume: Volume, lists: PendingLists) -> bool:
    """Return whether the short lists of a set differ while one of its bricks has none.

    Only equal lists make such a brick safe to remove. `heal info` reads one brick after the other, so a client that
    writes meanwhile makes them differ.
    """
    if sum(len(entries) for entries in lists.values() if isinstance(entries, frozenset)) > _MAX_REREAD_ENTRIES:
        return False
    for brick_set in volume.brick_sets:
        set_lists = [lists[brick.name] for brick in brick_set]
        if None in set_lists and len({entries for entries in set_lists if isinstance(entries, frozenset)}) > 1:
            return True
    return False


def _read_heal_info(pool: Pool, volume: str, job: Job) -> Sequence[heal.BrickHealInfo]:
    """Run `heal info`. If the command fails, return nothing, so that the caller counts on the disks."""
    try:
        xml = commands.volume_heal_info(volume)
        bricks = pool.query(
            xml, lambda answer: None if failed_on_non_utf8(answer) else heal.parse_heal_info(answer), job
        )
        if bricks is None:
            bricks = pool.query(commands.volume_heal_info(volume, xml=False), heal.parse_heal_info_plain, job)
        return bricks
    except CommandFailed:
        return ()


def _listed_entries(brick: heal.BrickHealInfo) -> frozenset[str] | int | None:
    """Return the brick's entries, their number if the list is incomplete, or None if the brick reported nothing."""
    if not brick.connected or brick.entry_count is None:
        return None
    entries = frozenset(gfid or path for gfid, path in brick.files)
    return entries if len(entries) == brick.entry_count else brick.entry_count


def count_pending_heals_on_disks(pool: Pool, bricks: Sequence[Brick], job: Job) -> dict[str, int | None]:
    """Count the entries in each brick's heal index on disk. Bricks on unreachable nodes are omitted."""

    bricks_by_node = group_by_key((brick.node, brick) for brick in bricks if brick.node)

    def read_node(node: str) -> dict[str, int | None]:
        command = commands.heal_indices([brick.path for brick in bricks_by_node[node]])
        counts = pool.client.query_node(
            node, command, partial(heal.parse_indices, brick_count=len(bricks_by_node[node])), job
        )
        return {brick.name: index.entry_count for brick, index in zip(bricks_by_node[node], counts, strict=True)}

    counts_by_node, _errors = query_in_parallel(bricks_by_node, read_node)
    return {name: n for counts in counts_by_node.values() for name, n in counts.items()}


@dataclass(frozen=True)
class OnlyGoodCopy:
    """A brick that must not be removed because it holds the only good copy of some entries.

    Attributes:
        brick: Its name, e.g. "node1:/bricks/d1/data".
        set_number: The number of its set, starting at 1.
        entry_count: How many entries are affected; None if unknown.
        reason: The reason, as a sentence for the user.
    """

    volume: str
    brick: str
    set_number: int
    entry_count: int | None
    reason: str


def only_good_copies(
    volume: Volume, leaving: Sequence[str], pending_heals: Mapping[str, int | None]
) -> tuple[OnlyGoodCopy, ...]:
    """Return those of the `leaving` bricks whose removal would lose files or their latest changes.

    `volume` must include the bricks' online status; `pending_heals` comes from `read_pending_heals`. A brick that is
    offline or has an unknown status doesn't count as a good copy.
    """
    known = pending_heals if isinstance(pending_heals, PendingHeals) else PendingHeals(dict(pending_heals))
    findings: list[OnlyGoodCopy | None] = []
    for number, brick_set in enumerate(volume.brick_sets, 1):
        set_check = _SetCheck(
            volume=volume, set_number=number, brick_set=brick_set, leaving=frozenset(leaving), pending=known
        )
        findings += [set_check.check(brick) for brick in brick_set if brick.name in leaving and not brick.arbiter]
    return tuple(finding for finding in findings if finding is not None)


@dataclass(frozen=True)
class _SetCheck:
    """Checks whether one set keeps a good copy of everything without the leaving bricks."""

    volume: Volume
    set_number: int
    brick_set: Sequence[Brick]
    leaving: Collection[str]
    pending: PendingHeals

    def check(self, brick: Brick) -> OnlyGoodCopy | None:
        if brick.name in last_good_holders(self.volume, self.leaving):
            text = _("The bricks differ, and the right copies may be only on {brick}.")
            return self._finding(brick, entries=None, text=text)
        if self._outvotes_bad_copy(brick):
            text = _("The bricks differ. Without {brick}, the damaged copies would be forgotten, and could spread.")
            return self._finding(brick, entries=None, text=text)
        if self.volume.type is VolumeType.DISTRIBUTE:
            text = _("{brick} holds the only copy of its files: the volume is not replicated.")
            return self._finding(brick, entries=None, text=text)
        return self._check_copies(brick) or self._check_without_suspects(brick)

    def _outvotes_bad_copy(self, brick: Brick) -> bool:
        """A report is about one exact set of bricks. A brick that has failed must stay replaceable all the same."""
        reports = self.volume.verification.sets[self.set_number - 1 : self.set_number]
        staying = {position for position, other in enumerate(self.brick_set) if other.name not in self.leaving}
        position = self.brick_set.index(brick)
        groups = (set(group) for report in reports for group in report.good_copy_holders)
        return brick.online is not False and any(position in group and not staying <= group for group in groups)

    def _check_copies(self, brick: Brick) -> OnlyGoodCopy | None:
        return (
            self._check_dispersed(brick) if self.volume.type is VolumeType.DISPERSE else self._check_replicated(brick)
        )

    def _check_without_suspects(self, brick: Brick) -> OnlyGoodCopy | None:
        suspects = {other.name for other in self._remaining if other.suspicion}
        if suspects and replace(self, leaving={*self.leaving, *suspects})._check_copies(brick):
            text = _("{brick} may hold the only good copy of some files: other bricks of its set are suspect.")
            return self._finding(brick, entries=None, text=text)
        return None

    def _check_replicated(self, brick: Brick) -> OnlyGoodCopy | None:
        listed = self.pending.get(brick.name)
        if not self._remaining:
            return self._finding(
                brick, entries=None, text=_("No other replica of the files on {brick} would remain online.")
            )
        if listed == 0:
            return None
        if listed is None:
            return None if self._remaining_bricks_agree() else self._unknown_finding(brick)
        lost = self._count_without_source(brick)
        if not lost:
            return None
        text = ngettext(
            "{n} entry is pending heal and its only good copy is on {brick}.",
            "{n} entries are pending heal and their only good copy is on {brick}.",
            lost,
        )
        return self._finding(brick, lost, text)

    def _check_dispersed(self, brick: Brick) -> OnlyGoodCopy | None:
        """Check a disperse set.

        Every good fragment lists its entry, so the remaining bricks show if enough are left.
        """
        needed = self.volume.data_bricks_per_set
        up = self._remaining
        if len(up) < needed:
            text = _("Without {brick}, fewer than {n} fragments of its files would be online, making them unreadable.")
            return self._finding(brick, entries=None, text=text.replace("{n}", str(needed)))
        if any(self.pending.get(other.name) is None for other in up):
            return self._unknown_finding(brick)
        if (entries := self._all_entries()) is not None:
            at_risk = sum(sum(self._lists_entry(other, entry) for other in up) < needed for entry in entries)
        else:
            counts = sorted((self.pending[other.name] or 0 for other in up), reverse=True)
            max_pending = max(self.pending.get(member.name) or 0 for member in self.brick_set)
            at_risk = max_pending - counts[needed - 1]
        if not at_risk:
            return None
        text = ngettext(
            "{n} entry is pending heal and has too few good fragments without {brick}.",
            "{n} entries are pending heal and have too few good fragments without {brick}.",
            at_risk,
        )
        return self._finding(brick, at_risk, text)

    @property
    def _remaining(self) -> list[Brick]:
        """The data bricks that are online and not leaving."""
        return [
            brick
            for brick in self.brick_set
            if brick.online is True and not brick.arbiter and brick.name not in self.leaving
        ]

    def _count_without_source(self, brick: Brick) -> int:
        """Return how many of the brick's pending entries have no other heal source."""
        listed = self.pending[brick.name] or 0
        own_entries = self._pending_on(brick)
        if not self._has_client_quorum:
            return listed
        if isinstance(own_entries, frozenset) and self._all_entries() is not None:
            return sum(not self._has_source(entry) for entry in own_entries)
        counts = [self.pending.get(member.name) for member in self.brick_set]
        # unambiguous: all sources list equally many entries, and one brick is behind
        unambiguous = 0 in counts and set(counts) <= {0, listed}
        return 0 if unambiguous and any(self.pending.get(brick.name) == listed for brick in self._remaining) else listed

    def _has_source(self, entry: str) -> bool:
        behind = any(
            isinstance(self._pending_on(brick), frozenset) and not self._lists_entry(brick, entry)
            for brick in self.brick_set
        )
        return (
            behind
            and entry not in self.pending.split_brain
            and any(self._lists_entry(brick, entry) for brick in self._remaining)
        )

    def _remaining_bricks_agree(self) -> bool:
        """Return whether the remaining bricks prove that they are complete, whatever the unknown brick holds.

        Every acknowledged write is on more than half of the bricks. If a remaining brick had missed one, another
        remaining brick would list it and their lists would differ.
        """
        remaining = [brick for brick in self.brick_set if brick.name not in self.leaving]
        if not self._has_client_quorum or len(remaining) * 2 <= len(self.brick_set) or len(remaining) < 2:
            return False
        if any(brick.online is not True for brick in remaining) or any(brick.split_brain_count for brick in remaining):
            return False
        lists = [self._pending_on(brick) for brick in remaining]
        first = lists[0]
        agree = isinstance(first, frozenset) and not first & self.pending.split_brain
        return agree and all(entries == first for entries in lists)

    @property
    def _has_client_quorum(self) -> bool:
        """Whether client quorum allows writes only with a majority of the set, so that replicas can't diverge."""
        return self.volume.replica > 2 and self.volume.options.get("cluster.quorum-type", "auto") == "auto"

    def _pending_on(self, brick: Brick) -> frozenset[str] | int | None:
        entries = self.pending.entries_by_brick.get(brick.name)
        return frozenset() if entries == 0 else entries

    def _lists_entry(self, brick: Brick, entry: str) -> bool:
        entries = self._pending_on(brick)
        return isinstance(entries, frozenset) and entry in entries

    def _all_entries(self) -> frozenset[str] | None:
        """Return all pending entries of the set, or None if an online brick reported only a count."""
        lists = [self._pending_on(brick) for brick in self.brick_set if brick.online]
        if not all(isinstance(entries, frozenset) for entries in lists):
            return None
        return frozenset().union(*(entries for entries in lists if isinstance(entries, frozenset)))

    def _unknown_finding(self, brick: Brick) -> OnlyGoodCopy:
        text = _("{brick} may hold the only good copy of some files: the pending heals are unknown.")
        return self._finding(brick, entries=None, text=text)

    def _finding(self, brick: Brick, entries: int | None, text: str) -> OnlyGoodCopy:
        """Return the finding for a brick. `text` may contain the placeholders {brick} and {n}."""
        reason = text.replace("{brick}", brick.name).replace("{n}", format_count(entries))
        return OnlyGoodCopy(
            volume=self.volume.name, brick=brick.name, set_number=self.set_number, entry_count=entries, reason=reason
        )
