"""A datacenter's keys, as the key browser, import and export read them."""

import threading
from bisect import bisect_left
from dataclasses import replace
from operator import attrgetter

from nasclustergui.core.errors import PlanOutdated, StoreError
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.keyspace import KeyRange, ReadableRanges, prefix_range
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.keyvalue.store_marker import is_bookkeeping_key
from nasclustergui.remote.consul.kv import ConsulStore
from nasclustergui.remote.consul.kv_access import KeyVisibility
from nasclustergui.remote.keyvalue.store import Watch
from nasclustergui.remote.keyvalue.types import (
    EventKind,
    Listing,
    OnEvents,
    OnState,
    WatchEvent,
    WatchState,
    WatchStateKind,
    printable,
)
from nasclustergui.subsystems.consul.manager import ConsulManager

_by_key = attrgetter("key")


class ConsulKeySpace:
    """Implements `KeySpace`.

    Consul cannot page, so pages are cut from one listing in memory, which `watch_range` keeps current.
    """

    def __init__(self, manager: ConsulManager, datacenter: str = "") -> None:
        self._manager = manager
        self.location = StoreIdentity(StoreKind.CONSUL, datacenter)
        self._mutex = threading.Lock()
        self._prefix = b"/"
        self._listing: Listing | None = None
        self._gap_revision = 0

    @property
    def client(self) -> ConsulStore:
        return self._manager.key_value_store(self.location.datacenter)

    def readable_ranges(self, job: Job, prefix: bytes = b"") -> ReadableRanges:
        prefix = prefix or b"/"
        is_complete = self.client.visibility(prefix, job) is not KeyVisibility.PARTIAL
        with self._mutex:
            self._prefix = prefix
            self._listing = None
            self._gap_revision = 0
        revision = self._current_listing(job).revision
        return ReadableRanges((prefix_range(prefix),), unrestricted=is_complete, user="", revision=revision)

    def _current_listing(self, job: Job) -> Listing:
        with self._mutex:
            if self._listing is None:
                listing = self.client.get_prefix(self._prefix, job=job)
                # The index of a listing falls when Consul forgets deleted keys, but a fresh one never predates a gap.
                self._listing = replace(listing, revision=max(listing.revision, self._gap_revision))
            return self._listing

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
        job.raise_if_cancelled()
        listing = self._current_listing(job)
        first = bisect_left(listing.items, start, key=_by_key)
        last = len(listing.items) if end is None else bisect_left(listing.items, end, key=_by_key)
        page_end = min(last, first + limit) if limit else last
        items = () if count_only else listing.items[first:page_end]
        if keys_only:
            items = tuple(replace(kv, value=b"") for kv in items)
        return Listing(items, listing.revision, more=page_end < last, total=last - first)

    def watch_range(self, span: KeyRange, on_events: OnEvents, on_state: OnState, start_revision: int) -> Watch:
        def apply_events(events: tuple[WatchEvent, ...]) -> None:
            self._update_listing(events)
            on_events(events)

        def apply_state(state: WatchState) -> None:
            if state.kind is WatchStateKind.COMPACTED:
                with self._mutex:
                    self._listing = None
                    self._gap_revision = state.revision
            on_state(state)
            if state.kind is WatchStateKind.CONNECTED and state.revision < start_revision:  # restored while not watched
                apply_state(replace(state, kind=WatchStateKind.COMPACTED, revision=state.revision - 1))

        return self.client.watch_prefix(span.start, apply_events, apply_state, start_revision)

    def _update_listing(self, events: tuple[WatchEvent, ...]) -> None:
        revision = events[-1].kv.mod_revision
        with self._mutex:
            if self._listing is None or revision <= self._listing.revision:
                return
            changed = {event.kv.key for event in events}
            items = [kv for kv in self._listing.items if kv.key not in changed]
            items += (event.kv for event in events if event.kind is EventKind.PUT)
            self._listing = Listing(tuple(sorted(items, key=_by_key)), revision)

    def require_readable(self, prefix: bytes, job: Job) -> None:
        self._require_not_partial(prefix, job)

    def _require_not_partial(self, prefix: bytes, job: Job) -> KeyVisibility:
        visibility = self.client.visibility(prefix or b"/", job)
        if visibility is KeyVisibility.PARTIAL:
            text = _("The ACL token lacks permission to read some keys under {prefix}.").format(
                prefix=printable(prefix or b"/")
            )
            hint = _(
                "Use a longer prefix, or a token with a key_prefix rule for this prefix and no deny rule below it."
            )
            raise StoreError(text, hint=hint, permission_denied=True)
        return visibility

    def read_prefix(self, prefix: bytes, job: Job, revision: int = 0) -> Listing:
        visibility = self._require_not_partial(prefix, job)
        listing = self.client.get_prefix(prefix, job=job)
        if revision:
            listing = _as_of(listing, revision)
        return replace(listing, may_be_filtered=visibility is KeyVisibility.UNKNOWN)

    def remaining_ttl(self, lease: int, job: Job) -> None:
        """Return None: Consul does not say when a session expires."""


def _as_of(listing: Listing, revision: int) -> Listing:
    """Stand in for reading an earlier revision, by requiring that only locks and heartbeats were written since."""
    changed = [
        kv.name
        for kv in listing.items
        if kv.mod_revision > revision and not kv.lease and not is_bookkeeping_key(kv.key)
    ]
    if changed:
        text = _("Changed by another client in the meantime: {key}.").format(key=summarize_names(changed))
        raise PlanOutdated(text, hint=_("Nothing was changed. Count the keys and plan the change again."))
    return Listing(tuple(kv for kv in listing.items if kv.create_revision <= revision), revision)
