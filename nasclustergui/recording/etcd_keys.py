"""The keys of a recorded etcd, with every recorded version by revision."""

import json
import threading
from bisect import bisect_left, bisect_right
from collections.abc import Iterable
from math import inf, nextafter
from typing import Any

from nasclustergui.core.codec import from_json_data
from nasclustergui.recording.etcd_recorder import ETCD_SOURCE
from nasclustergui.recording.file import StreamEntry, translate_parse_errors
from nasclustergui.recording.playback import Playback
from nasclustergui.remote.keyvalue.types import EventKind, KeyValue, WatchEvent

_LOOKAHEAD_SECONDS = 60.0  # A listing made this many seconds after the playback position is assumed to apply there too.

KeyRanges = tuple[tuple[bytes, bytes | None], ...]


class RecordedKeyStore:
    """The keys reconstructed from a recording's stream. As in etcd, version 0 marks a deletion. Thread-safe.

    Attributes:
        first_revision: The oldest known revision.
        key_ranges: The key ranges that were recorded.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._times: list[float] = []
        self._revisions: list[int] = []  # The store's revision at each of `_times`.
        self._versions: dict[bytes, list[KeyValue]] = {}
        self._sorted_keys: list[bytes] = []
        self._changes: list[KeyValue] = []  # Ordered by revision.
        self.first_revision = 0
        self.key_ranges: KeyRanges = ()

    def apply(self, entry: StreamEntry) -> None:
        """Apply the next stream entry: a listing or a batch of changes. Raises InvalidRecording."""
        with translate_parse_errors(), self._lock:
            data = json.loads(entry.data)
            if isinstance(data, dict):
                revision = int(data["revision"])
                self._apply_listing(revision, [_key_value(row) for row in data["keys"]])
                self.key_ranges = from_json_data(KeyRanges, data["spans"])
            else:
                changes = [_key_value(row) for row in data]
                self._changes += (kv for kv in changes if self._add(kv))
                revision = max((kv.mod_revision for kv in changes), default=0)
            self._times.append(entry.at)
            self._revisions.append(max(revision, *self._revisions[-1:], 0))

    def _apply_listing(self, revision: int, keys: Iterable[KeyValue]) -> None:
        listed = {kv.key: kv for kv in keys}
        deleted = (
            versions[-1] for key, versions in self._versions.items() if key not in listed and versions[-1].version
        )
        for kv in [*listed.values(), *(KeyValue(kv.key, mod_revision=revision) for kv in deleted)]:
            self._add(kv)
        self.first_revision = self.first_revision or revision

    def _add(self, kv: KeyValue) -> bool:
        """Add a version. Return False if it is already known: a watch repeats the changes made during the listing."""
        versions = self._versions.setdefault(kv.key, [])
        if versions and versions[-1].mod_revision >= kv.mod_revision:
            return False
        versions.append(kv)
        return True

    def revision(self, at: float) -> int:
        """Return the revision at that time, else the first recorded one, or 0 if there is none."""
        return self._revisions[max(0, bisect_right(self._times, at) - 1)] if self._revisions else 0

    def range(self, start: bytes, end: bytes | None, revision: int) -> list[KeyValue]:
        """Return the keys in [start, end) at a revision. An `end` of None means no upper bound."""
        with self._lock:
            if len(self._sorted_keys) != len(self._versions):
                self._sorted_keys = sorted(self._versions)
            last = len(self._sorted_keys) if end is None else bisect_left(self._sorted_keys, end)
            keys = (
                self._version_at(key, revision)
                for key in self._sorted_keys[bisect_left(self._sorted_keys, start) : last]
            )
            return [kv for kv in keys if kv is not None and kv.version]

    def _version_at(self, key: bytes, revision: int) -> KeyValue | None:
        return next((kv for kv in reversed(self._versions[key]) if kv.mod_revision <= revision), None)

    def changes(self, start: bytes, end: bytes | None, since: int, until: int) -> tuple[WatchEvent, ...]:
        """Return the changes in a range after revision `since` and up to `until`, in order."""
        with self._lock:
            first, last = (bisect_right(self._changes, at, key=lambda kv: kv.mod_revision) for at in (since, until))
            keys = (kv for kv in self._changes[first:last] if start <= kv.key and (end is None or kv.key < end))
            return tuple(map(self._event, keys))

    def _event(self, kv: KeyValue) -> WatchEvent:
        previous = self._version_at(kv.key, kv.mod_revision - 1)
        kind = EventKind.PUT if kv.version else EventKind.DELETE
        at = self._times[min(bisect_left(self._revisions, kv.mod_revision), len(self._times) - 1)]
        return WatchEvent(kind, kv, previous if previous is not None and previous.version else None, at)


class PlaybackKeys:
    """The recorded keys at the playback position. Thread-safe.

    Replays the changes from the start of the file that contains that position, and reads only as far as needed.
    """

    def __init__(self, playback: Playback) -> None:
        self._playback = playback
        self._lock = threading.Lock()
        self._store = RecordedKeyStore()
        self._file_start = inf
        self._read_until = inf

    def store_and_revision(self) -> tuple[RecordedKeyStore, int]:
        """Return the store and its revision at the playback position, or revision 0 if unknown."""
        at = self._playback.clock.now()
        with self._lock:
            if (begin := self._playback.file_start_time(at)) != self._file_start:
                self._store = RecordedKeyStore()
                self._file_start = begin
                self._read_until = nextafter(begin, 0.0)
            if self._read_until <= at:
                for entry in self._playback.read_stream(ETCD_SOURCE, self._read_until, at + _LOOKAHEAD_SECONDS):
                    self._store.apply(entry)
                    self._read_until = entry.at
            return self._store, self._store.revision(at)


def _key_value(row: list[Any]) -> KeyValue:
    key, value, *numbers = row
    create, mod, version, lease = (from_json_data(int, number) for number in numbers)
    if value is None:
        return KeyValue(from_json_data(bytes, key), mod_revision=mod)
    return KeyValue(
        key=from_json_data(bytes, key),
        value=from_json_data(bytes, value),
        create_revision=create,
        mod_revision=mod,
        version=version,
        lease=lease,
    )
