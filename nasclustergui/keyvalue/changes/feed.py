"""The live feed of key changes: each change once and in order, in bounded memory, with gaps marked."""

import threading
import time
from collections import Counter, deque
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from nasclustergui.core.i18n import _
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.remote.keyvalue.types import EventKind, Keyed, WatchEvent, WatchState, WatchStateKind

MAX_CHANGES = 5_000
MAX_HEARTBEATS = 500
MAX_TOTAL_BYTES = 32 << 20  # total size of values; the oldest changes are dropped first
MAX_VALUE_BYTES = 16 << 10  # longer values are truncated; the key history shows them in full
HEARTBEAT_SUFFIX = b"/last_heartbeat"
ENGINE_REPORT_PREFIX = b"/cluster/scaling/engines/"  # followed by the node's name


class ChangeKind(StrEnum):
    CREATED = "created"
    CHANGED = "changed"
    DELETED = "deleted"
    GAP = "gap"  # not a change: a range of revisions that was lost to compaction


@dataclass(frozen=True, slots=True)
class KeyChange(Keyed):
    """One entry of the feed: a change or a gap."""

    sequence_number: int  # sequence number in this feed, starting at 1
    at: float  # time of receipt (Unix time)
    kind: ChangeKind
    key: bytes
    revision: int  # store revision
    old_value: bytes | None = None  # None if absent; truncated to `MAX_VALUE_BYTES`
    new_value: bytes | None = None  # None if deleted; truncated to `MAX_VALUE_BYTES`
    is_old_value_known: bool = True  # False if the key existed but its old value was compacted
    lease: int = 0  # ID of the key's lease, 0 for none
    old_flags: int = 0  # Consul's flags before the change
    untruncated_sizes: tuple[int, int] = (0, 0)  # sizes of the old and the new value before truncation
    gap_start_revision: int = 0  # for a gap: its first revision; `revision` is its last

    @property
    def is_heartbeat(self) -> bool:
        """Whether this is just a node renewing its heartbeat, or the periodic report of its scaling engine."""
        is_periodic = self.key.endswith(HEARTBEAT_SUFFIX) or self.key.startswith(ENGINE_REPORT_PREFIX)
        return self.kind is ChangeKind.CHANGED and is_periodic


@dataclass(frozen=True)
class FeedStatus:
    """The connection status of the feed's watch."""

    kind: WatchStateKind | None = None  # None until the first connection
    endpoint: str = ""  # the current or last endpoint
    since: float = 0.0  # Unix time of the last change of `kind`
    first_connected_at: float | None = None  # Unix time of the first connection, None before
    next_revision: int = 0  # the next revision to be delivered
    error: str = ""  # why the connection was lost
    reconnections: int = 0  # number of reconnections
    ended: bool = False  # the watch has ended because its client was closed

    @property
    def is_live(self) -> bool:
        return self.kind is WatchStateKind.CONNECTED and not self.ended


class ChangeFeed:
    """A thread-safe buffer of the newest changes, limited by `MAX_CHANGES` and `MAX_TOTAL_BYTES`.

    The watch thread calls `on_events` and `on_state`. The counters include changes that are no longer kept.

    Attributes:
        last_sequence_number: The sequence number of the newest change.
        change_count: The number of changes, not counting heartbeats.
        dropped_count: The number of changes that were discarded because of the limits.
    """

    def __init__(
        self,
        capacity: int = MAX_CHANGES,
        kept_bytes: int = MAX_TOTAL_BYTES,
        clock: Callable[[], float] = time.time,
        *,
        has_history: bool = True,
    ) -> None:
        self._has_history = has_history
        self._max_changes = capacity
        self._max_bytes = kept_bytes
        self._clock = clock
        self._lock = threading.Lock()
        self._changes: deque[KeyChange] = deque()
        self._heartbeats: deque[KeyChange] = deque(maxlen=MAX_HEARTBEATS)
        self._heartbeat_counts: Counter[bytes] = Counter()
        self._bytes = self.last_sequence_number = self.change_count = self.dropped_count = self.gap_count = 0
        self.status = FeedStatus()

    # ---- Called by the watch

    def on_events(self, events: Sequence[WatchEvent]) -> None:
        now = self._clock()
        with self._lock:
            for event in events:
                self.last_sequence_number += 1
                change = _change_from_event(self.last_sequence_number, event.at or now, event)
                if change.is_heartbeat:
                    self._heartbeat_counts[change.key] += 1
                    self._heartbeats.append(change)
                else:
                    self._append(change)
            if events:
                self.status = replace(self.status, next_revision=events[-1].kv.mod_revision + 1)

    def on_state(self, state: WatchState) -> None:
        """Record that the watch connected, disconnected, or found the history compacted."""
        now = self._clock()
        with self._lock:
            before = self.status
            if state.kind is WatchStateKind.COMPACTED:
                if self._has_history:
                    self._discard_after(state.revision)
                if not self._has_history or 0 < before.next_revision <= state.revision:
                    self.gap_count = self.gap_count + 1
                    self.last_sequence_number = self.last_sequence_number + 1
                    self._append(
                        KeyChange(
                            sequence_number=self.last_sequence_number,
                            at=now,
                            kind=ChangeKind.GAP,
                            key=b"",
                            revision=state.revision,
                            gap_start_revision=before.next_revision,
                        )
                    )
                self.status = replace(before, next_revision=state.revision + 1)
                return
            changed = state.kind is not before.kind
            connected = state.kind is WatchStateKind.CONNECTED
            self.status = replace(
                before,
                kind=state.kind,
                endpoint=state.endpoint or before.endpoint,
                since=now if changed else before.since,
                first_connected_at=before.first_connected_at or (now if connected else None),
                next_revision=max(before.next_revision, state.revision),
                error="" if connected else state.error,
                reconnections=before.reconnections + (changed and connected and before.first_connected_at is not None),
            )

    def _discard_after(self, revision: int) -> None:
        """Discard changes after a revision, because the playback of a recorded session jumped back in time."""
        retained = [change for change in self._changes if change.revision <= revision]
        heartbeats = [change for change in self._heartbeats if change.revision > revision]
        if len(retained) == len(self._changes) and not heartbeats:
            return
        self.last_sequence_number += 1
        self.change_count -= len(self._changes) - len(retained)
        self._changes = deque(retained)
        self._bytes = sum(map(_size_of, retained))
        for heartbeat in heartbeats:
            self._heartbeats.remove(heartbeat)
            self._heartbeat_counts[heartbeat.key] -= 1

    def mark_ended(self) -> None:
        """Mark the feed as ended until `prepare_restart` is called."""
        with self._lock:
            if not self.status.ended:
                self.status = replace(self.status, ended=True, since=self._clock())

    def prepare_restart(self) -> int:
        """Prepare for a new watch and return the revision at which it must start (0 for the current one)."""
        with self._lock:
            self.status = replace(self.status, ended=False, kind=None, since=self._clock())
            return self.status.next_revision

    def _append(self, change: KeyChange) -> None:
        self.change_count += change.kind is not ChangeKind.GAP
        self._changes.append(change)
        self._bytes += _size_of(change)
        while len(self._changes) > self._max_changes or (self._bytes > self._max_bytes and len(self._changes) > 1):
            self._bytes -= _size_of(self._changes.popleft())
            self.dropped_count += 1

    # ---- Called by the reader

    def heartbeat_counts(self) -> dict[bytes, int]:
        """Return the number of heartbeats per key."""
        with self._lock:
            return dict(self._heartbeat_counts)

    def heartbeat_node_count(self) -> int:
        """Return the number of nodes that have sent heartbeats."""
        return len({key.removesuffix(HEARTBEAT_SUFFIX).rpartition(b"/")[2] for key in self.heartbeat_counts()})

    def changes(self, include_heartbeats: bool = False) -> list[KeyChange]:
        """Return the buffered changes, oldest first, optionally with heartbeats."""
        with self._lock:
            if include_heartbeats:
                return sorted([*self._changes, *self._heartbeats], key=lambda change: change.sequence_number)
            return list(self._changes)

    def clear(self) -> None:
        """Clear the buffer and the counters. The watch keeps running."""
        with self._lock:
            self._changes.clear()
            self._heartbeats.clear()
            self._heartbeat_counts.clear()
            self._bytes = self.last_sequence_number = self.change_count = self.dropped_count = self.gap_count = 0


def _change_from_event(number: int, at: float, event: WatchEvent) -> KeyChange:
    kv = event.kv
    prev = event.prev
    deleted = event.kind is EventKind.DELETE
    if deleted:
        kind = ChangeKind.DELETED
    elif kv.version == 1:
        kind = ChangeKind.CREATED
    else:
        kind = ChangeKind.CHANGED
    old = prev.value if prev else None
    new = None if deleted else kv.value
    lease = 0 if deleted else kv.lease
    is_old_value_known = prev is not None or kind is ChangeKind.CREATED
    sizes = (len(old or b""), len(new or b""))
    return KeyChange(
        sequence_number=number,
        at=at,
        kind=kind,
        key=kv.key,
        revision=kv.mod_revision,
        old_value=_truncate(old),
        new_value=_truncate(new),
        is_old_value_known=is_old_value_known,
        lease=lease,
        old_flags=prev.flags if prev else 0,
        untruncated_sizes=sizes,
    )


def _truncate(value: bytes | None) -> bytes | None:
    return value if value is None or len(value) <= MAX_VALUE_BYTES else value[:MAX_VALUE_BYTES]


def _size_of(change: KeyChange) -> int:
    return len(change.key) + len(change.old_value or b"") + len(change.new_value or b"")


def feed_limitations_note(store: StoreIdentity) -> str:
    """Return which changes the feed cannot show, or "" if it shows all."""
    if store.kind.has_history:
        return ""
    return _("Consul keeps no history: quick successive writes to a key may appear as one change.")


def gap_text(change: KeyChange, store: StoreIdentity) -> str:
    text = store.choose_text(
        etcd=_("History was compacted: changes between revision {first} and {last} cannot be shown."),
        consul=_("Some changes cannot be shown, for example because a snapshot was restored."),
    )
    return text.format(first=change.gap_start_revision, last=change.revision)
