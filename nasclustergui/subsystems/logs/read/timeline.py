"""Merge the entries of several sources into one bounded, gap-free sequence ordered by time."""

import itertools
import re
from bisect import bisect_left
from collections.abc import Callable, Iterable, Mapping
from typing import NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.subsystems.logs.model import LOKI_SOURCE_ID, LogEntry, LogPage, LogPosition

MAX_ENTRIES = 50_000
SourceKey = tuple[str, str]  # node, source


class EntryKey(NamedTuple):
    """The sort key of an entry: its time, then the order in which it was written."""

    timestamp_us: int
    serial: int

    @classmethod
    def lower_bound(cls, timestamp_us: int) -> EntryKey:
        """Return a key that sorts before all entries of that time."""
        return cls(timestamp_us, serial=-(1 << 62))


class LogTimeline:
    """Log entries merged by time. Not thread-safe.

    A source that has only been read for the last few minutes must not appear silent before that. Entries of other
    sources that are older than `complete_since_us` are therefore hidden until that source has been read back as far.

    Attributes:
        entries: All entries in order, including hidden ones.
        sort_keys: The sort keys of `entries`.
        older_positions: Where to continue reading older entries of each source.
        end_positions: The end position of each source when it was first read.
    """

    def __init__(
        self, skew: Mapping[str, float] | None = None, limit: int = MAX_ENTRIES, single_source: SourceKey | None = None
    ) -> None:
        """Create an empty timeline.

        Args:
            skew: How many seconds each node's clock is ahead. If given, entries are ordered by corrected time.
            single_source: The source of all entries, regardless of the node they name.
        """
        self._single_source = single_source
        self.entries: list[LogEntry] = []
        self.sort_keys: list[EntryKey] = []
        self.older_positions: dict[SourceKey, LogPosition | None] = {}
        self.end_positions: dict[SourceKey, LogPosition] = {}
        # how far back each source is complete, in corrected time
        self._complete_since_by_source: dict[SourceKey, int] = {}
        self._skew = {node: round(seconds * 1e6) for node, seconds in (skew or {}).items()}
        self._limit = limit
        self._created_at = round(wall_time() * 1e6)
        self._newer_serials = itertools.count()
        self._older_serials = itertools.count(-1, -1)
        self._latest_keys: dict[SourceKey, EntryKey] = {}

    def set_skew(self, node: str, seconds: float) -> None:
        """Order the node's entries by corrected time. Call this before adding any of them."""
        self._skew[node] = round(seconds * 1e6)

    def sort_time(self, entry: LogEntry) -> int:
        """Return the time by which the entry is sorted."""
        return entry.at - self._skew.get(entry.node, 0)

    def _source_key(self, entry: LogEntry) -> SourceKey:
        return self._single_source or (entry.node, entry.source)

    @property
    def complete_since_us(self) -> int | None:
        """The time in microseconds before which entries are missing, or None if none are.

        It is never later than the timeline's creation; otherwise a clock that is days ahead would hide all other
        entries.
        """
        complete_since = max(self._complete_since_by_source.values(), default=None)
        return None if complete_since is None else min(complete_since, self._created_at)

    @property
    def first_visible_index(self) -> int:
        """The index of the first visible entry."""
        complete_since = self.complete_since_us
        return 0 if complete_since is None else bisect_left(self.sort_keys, EntryKey.lower_bound(complete_since))

    def has_older(self) -> bool:
        """Return whether older entries can be read or are hidden."""
        return any(position is not None for position in self.older_positions.values())

    def is_full(self) -> bool:
        """Return whether there is no room for older entries."""
        return len(self.entries) >= self._limit

    def next_to_read(self) -> dict[SourceKey, LogPosition]:
        """Return the sources to read next, with their positions: those that have been read back the least far."""
        complete_since = self.complete_since_us
        if complete_since is None:
            return {
                source_key: position for source_key, position in self.older_positions.items() if position is not None
            }
        limiting = (
            source_key
            for source_key in self.older_positions
            if self._complete_since_by_source.get(source_key, complete_since) >= complete_since
        )
        return {
            source_key: position
            for source_key in limiting
            if (position := self.older_positions[source_key]) is not None
        }

    def remove_node(self, node: str) -> None:
        """Remove a node's entries, so that its own logs can replace the collector's copy."""
        remaining = [
            (key, entry) for key, entry in zip(self.sort_keys, self.entries, strict=True) if entry.node != node
        ]
        self.sort_keys = [key for key, _entry in remaining]
        self.entries = [entry for _key, entry in remaining]
        for mapping in (self.older_positions, self.end_positions, self._complete_since_by_source, self._latest_keys):
            for source_key in [source_key for source_key in mapping if source_key[0] == node]:
                del mapping[source_key]

    def add_page(self, page: LogPage) -> None:
        source_key = (page.node, page.source)
        if page.error is not None:
            return
        self.older_positions[source_key] = page.older_position
        self._complete_since_by_source.pop(source_key, None)
        if page.older_position is not None and page.complete_since_us is not None:
            self._complete_since_by_source[source_key] = page.complete_since_us - self._skew.get(page.node, 0)
        entries = self._without_known_loki_lines(page.entries)
        serials = sorted(itertools.islice(self._older_serials, len(entries)))
        keyed = sorted(
            (EntryKey(self.sort_time(entry), serial), entry) for serial, entry in zip(serials, entries, strict=True)
        )
        if keyed and source_key not in self._latest_keys:
            self._latest_keys[source_key] = max(key for key, _entry in keyed)
        self._merge(keyed)

    def add_new_entries(
        self, entries: Iterable[LogEntry]
    ) -> tuple[list[tuple[EntryKey, LogEntry]], list[tuple[EntryKey, LogEntry]]]:
        """Add newly written entries. Return the new ones in order, and those that have grown.

        An entry at the position of its source's latest entry replaces it, as it is that entry with more lines.
        """
        fresh: dict[EntryKey, LogEntry] = {}
        grown: list[tuple[EntryKey, LogEntry]] = []
        for entry in self._without_known_loki_lines(tuple(entries)):
            source_key = self._source_key(entry)
            last = self._latest_keys.get(source_key)
            if last is not None and entry.position.inode:
                if last in fresh and fresh[last].position == entry.position:
                    fresh[last] = entry
                    continue
                if last not in fresh and self._replace(last, entry):
                    grown.append((last, entry))
                    continue
            key = self._latest_keys[source_key] = EntryKey(self.sort_time(entry), next(self._newer_serials))
            fresh[key] = entry
        pairs = sorted(fresh.items(), key=lambda pair: pair[0])
        self._merge(pairs)
        return pairs, grown

    def _without_known_loki_lines(self, entries: tuple[LogEntry, ...]) -> tuple[LogEntry, ...]:
        """Drop repetitions: a line that reached Loki late arrives both as a new entry and in an older page."""
        times = [self.sort_time(entry) for entry in entries if entry.source == LOKI_SOURCE_ID]
        if not times:
            return entries
        first = bisect_left(self.sort_keys, min(times), key=lambda key: key.timestamp_us)
        end = bisect_left(self.sort_keys, max(times) + 1, key=lambda key: key.timestamp_us)
        known = set(self.entries[first:end])
        return tuple(entry for entry in entries if entry not in known)

    def _replace(self, key: EntryKey, entry: LogEntry) -> bool:
        index = bisect_left(self.sort_keys, key)
        if (
            index < len(self.sort_keys)
            and self.sort_keys[index] == key
            and self.entries[index].position == entry.position
        ):
            self.entries[index] = entry
            return True
        return False

    def _merge(self, pairs: list[tuple[EntryKey, LogEntry]]) -> None:
        """Merge the entries in. This is cheap if they are newer than all existing ones."""
        if not pairs:
            return
        first_key, _entry = pairs[0]
        index = bisect_left(self.sort_keys, first_key)
        merged = sorted(
            [*zip(self.sort_keys[index:], self.entries[index:], strict=True), *pairs], key=lambda pair: pair[0]
        )
        self.sort_keys[index:] = [key for key, _entry in merged]
        self.entries[index:] = [entry for _key, entry in merged]

    def evict_oldest(self) -> int:
        """Drop a batch of the oldest entries if over the limit, and return how many. They can be read again later."""
        if len(self.entries) <= self._limit:
            return 0
        count = len(self.entries) - self._limit + self._limit // 50
        evicted = self.entries[:count]
        del self.entries[:count], self.sort_keys[:count]
        first = self.sort_keys[0].timestamp_us if self.sort_keys else 0
        for source_key in {self._source_key(entry) for entry in evicted}:
            self.older_positions[source_key] = self._oldest_position(source_key)
            self._complete_since_by_source[source_key] = first
        return count

    def _oldest_position(self, source_key: SourceKey) -> LogPosition | None:
        for entry in self.entries:
            if self._source_key(entry) != source_key:
                continue
            if entry.source != LOKI_SOURCE_ID:
                return entry.position
            # Evicted lines may share this entry's time, and a late line may be older than the pages read so far.
            unread_before = self.older_positions.get(source_key) or LogPosition()
            return LogPosition(offset=max((entry.at + 1) * 1000, unread_before.loki_time_ns))
        return self.end_positions.get(source_key)


def text_filter(text: str, is_regex: bool) -> Callable[[LogEntry], bool]:
    """Return a case-insensitive text filter. Raises re.error for an invalid regular expression."""
    if not text:
        return lambda _entry: True
    if is_regex:
        search = re.compile(text, re.IGNORECASE | re.MULTILINE).search
        return lambda entry: search(entry.text) is not None or search(entry.unit) is not None
    needle = text.casefold()
    return lambda entry: needle in entry.text.casefold() or needle in entry.unit.casefold()
