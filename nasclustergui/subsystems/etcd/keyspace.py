"""etcd's keys, as the key browser, import and export read them."""

from dataclasses import dataclass

from nasclustergui.core.errors import PlanOutdated, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.keyvalue.keyspace import ALL_KEYS, KeyRange, ReadableRanges, merge_ranges, prefix_range
from nasclustergui.keyvalue.location import ETCD_LOCATION
from nasclustergui.remote.etcd import users
from nasclustergui.remote.etcd.client import EtcdClient, read_page, watch_range
from nasclustergui.remote.keyvalue.store import Watch
from nasclustergui.remote.keyvalue.types import Listing, OnEvents, OnState


@dataclass(frozen=True)
class EtcdKeySpace:
    """Implements `KeySpace`."""

    client: EtcdClient
    location = ETCD_LOCATION

    def readable_ranges(self, job: Job, prefix: bytes = b"") -> ReadableRanges:
        readable = self._granted_ranges(job)
        wanted = prefix_range(prefix)
        spans = tuple(part for span in readable.ranges if (part := wanted.intersect(span)) is not None)
        return readable._replace(ranges=spans or (wanted,))  # reading a forbidden range makes etcd report the error

    def _granted_ranges(self, job: Job) -> ReadableRanges:
        """Read which keys the profile's user may read: all, or the ranges of its roles."""
        try:
            page = self.read_page(b"", end=None, limit=1, keys_only=True, job=job)
            return ReadableRanges((ALL_KEYS,), unrestricted=True, user="", revision=page.revision)
        except StoreError as error:
            if "permission denied" not in error.details:
                raise
            spans = merge_ranges(users.readable_ranges(self.client, job=job))
            if not spans:
                raise
        page = self.read_page(spans[0].start, spans[0].end, limit=1, keys_only=True, job=job)
        return ReadableRanges(spans, unrestricted=False, user=users.own_name(self.client), revision=page.revision)

    def read_page(self, start: bytes, end: bytes | None, *, job: Job, **options: int) -> Listing:
        return read_page(self.client, start, end, job=job, **options)

    def watch_range(self, span: KeyRange, on_events: OnEvents, on_state: OnState, start_revision: int) -> Watch:
        return watch_range(self.client, span.start, span.end, on_events, on_state, start_revision)

    def require_readable(self, prefix: bytes, job: Job) -> None:
        self.client.count_and_revision(prefix, job=job)

    def read_prefix(self, prefix: bytes, job: Job, revision: int = 0) -> Listing:
        try:
            return self.client.get_prefix(prefix, revision=revision, job=job)
        except StoreError as error:
            if revision and was_compacted(error):
                text = _("etcd's history has been compacted in the meantime, and revision {n} is no longer available.")
                hint = _("Nothing was changed. Count the keys and plan the change again.")
                raise PlanOutdated(text.format(n=revision), hint=hint, details=error.details) from error
            raise

    def remaining_ttl(self, lease: int, job: Job) -> int | None:
        try:
            seconds = self.client.time_to_live(lease, keys=False, job=job).remaining_ttl
        except StoreError:
            return None
        return seconds if seconds >= 0 else None


def was_compacted(error: StoreError) -> bool:
    return "compacted" in error.details
