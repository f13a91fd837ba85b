"""What the key browser, the change feed, import and export need from a store."""

from collections.abc import Iterable
from typing import NamedTuple, Protocol

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.remote.keyvalue.store import KeyValueStore, Watch
from nasclustergui.remote.keyvalue.types import Listing, OnEvents, OnState, prefix_end, printable


def merge_ranges(ranges: Iterable[tuple[bytes, bytes | None]]) -> tuple[KeyRange, ...]:
    """Sort the ranges and merge those that overlap or touch."""
    merged: list[KeyRange] = []
    for start, end in sorted(ranges, key=lambda span: span[0]):
        if merged and (merged[-1].end is None or start <= merged[-1].end):
            previous = merged.pop()
            end = None if previous.end is None or end is None else max(previous.end, end)
            start = previous.start
        merged.append(KeyRange(start, end))
    return tuple(merged)


class KeyRange(NamedTuple):
    """The keys from `start` up to but excluding `end`. An `end` of None is unbounded."""

    start: bytes
    end: bytes | None

    def intersect(self, other: KeyRange) -> KeyRange | None:
        """Return the intersection with another range, or None if it is empty."""
        finite_ends = [end for end in (self.end, other.end) if end is not None]
        start = max(self.start, other.start)
        end = min(finite_ends, default=None)
        return KeyRange(start, end) if end is None or start < end else None


ALL_KEYS = KeyRange(b"", end=None)


def prefix_range(prefix: bytes) -> KeyRange:
    """Return the range of all keys with this prefix."""
    end = prefix_end(prefix)
    return KeyRange(prefix, None if end == b"\0" else end)


class ReadableRanges(NamedTuple):
    """The sorted, disjoint key ranges that may be read.

    `user` is the restricted etcd user, or "". Consul does not say what a token may read: it leaves out the other keys.
    """

    ranges: tuple[KeyRange, ...]
    unrestricted: bool
    user: str
    revision: int

    @property
    def may_hide_keys(self) -> bool:
        """Whether keys inside the ranges may be missing from the results."""
        return not self.unrestricted and not self.user

    def restriction_text(self) -> str:
        """Return a note on what cannot be read, or "" if everything can."""
        if self.unrestricted:
            return ""
        if self.may_hide_keys:
            return _("The token is not allowed to read all keys, so some may be missing here.")
        shown = ", ".join(printable(span.start) for span in self.ranges)
        return _("User {user} may read only {keys}").format(user=self.user, keys=shown)


class KeySpace(Protocol):
    """The keys of one store. Every method may block and raise StoreError, so use it in worker threads only."""

    @property
    def client(self) -> KeyValueStore: ...

    @property
    def location(self) -> StoreIdentity: ...

    def readable_ranges(self, job: Job, prefix: bytes = b"") -> ReadableRanges:
        """Read which keys under the prefix may be read. Call this before `read_page` and `watch_range`."""

    def read_page(
        self,
        start: bytes,
        end: bytes | None,
        *,
        limit: int = 0,
        keys_only: bool = False,
        count_only: bool = False,
        job: Job,
    ) -> Listing:
        """Read the keys in [start, end), with their `total`."""

    def watch_range(self, span: KeyRange, on_events: OnEvents, on_state: OnState, start_revision: int) -> Watch:
        """Watch one of the readable ranges."""

    def require_readable(self, prefix: bytes, job: Job) -> None:
        """Raise StoreError unless all keys under the prefix may be read."""

    def read_prefix(self, prefix: bytes, job: Job, revision: int = 0) -> Listing:
        """Read all keys under a prefix, or fail if some may not be read.

        Raises PlanOutdated if their state at `revision` (0: current) is no longer available.
        """

    def remaining_ttl(self, lease: int, job: Job) -> int | None:
        """Return the seconds until a lease expires, or None if that is unknown."""


def hidden_keys_warning() -> str:
    """Return the warning for a listing from which ACLs may hide keys."""
    return _(
        "Keys that a deny rule hides from your token may be missing. Consul flags filtered results only "
        'from version 1.11, and not for anonymous requests. To be sure, use a token with acl = "read".'
    )
