"""Watches Consul's keys. Consul has no events, so they are derived from the difference between two listings."""

import threading
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace

from nasclustergui.core.bugs import log_bug
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.job import Job
from nasclustergui.remote.consul.kv_folders import FolderReader
from nasclustergui.remote.consul.kv_requests import KeyRequests
from nasclustergui.remote.keyvalue.types import (
    EventKind,
    KeyValue,
    Listing,
    OnEvents,
    OnState,
    WatchEvent,
    WatchState,
    WatchStateKind,
)

_LONG_WAIT = 120.0  # Seconds
_SHORT_WAIT = 3.0  # After a change: a restore during the pause lowers the index, and would not end the next query.
_MIN_PAUSE = 0.1  # Seconds between two queries.
_MAX_BACKOFF = 5.0
# Limits in keys, so that a large prefix is queried less often
_TRANSFERRED_PER_SECOND = 10_000
_COMPARED_PER_SECOND = 100_000


class ConsulKeyWatch:
    """Delivers the changes under a prefix from its own thread, with one blocking query.

    Of several quick changes to a key, only the result is seen. COMPACTED is reported if keys changed between
    `start_revision` and the first listing, and if they went back to an earlier index, as after a restore.
    """

    def __init__(
        self,
        requests: KeyRequests,
        prefix: bytes,
        *,
        on_events: OnEvents,
        on_state: OnState,
        start_revision: int | None,
        with_previous: bool,
    ) -> None:
        self._job = Job("consul-key-watch", unlisted=True)
        self._requests = replace(requests, job=self._job)
        self._prefix = prefix
        self._on_events = on_events
        self._on_state = on_state
        self._start_revision = start_revision
        self._with_previous = with_previous
        self._listing: Listing | None = None
        self._backoff = _MIN_PAUSE
        self._thread = threading.Thread(target=self._run, name="consul-key-watch", daemon=True)
        self._thread.start()

    @property
    def ended(self) -> bool:
        return self._job.cancelled or not self._thread.is_alive()

    def stop(self) -> None:
        """Request a stop, without waiting."""
        self._job.cancel()

    def _run(self) -> None:
        with suppress(Cancelled):
            while True:
                try:
                    self._listen()
                except NasError as error:
                    self._notify(WatchStateKind.LOST, self._listing.revision + 1 if self._listing else 0, str(error))
                self._job.sleep(self._backoff)
                self._backoff = min(_MAX_BACKOFF, self._backoff * 2)

    def _listen(self) -> None:
        """Deliver changes until a query fails. The first query does not block, as the index may have gone back."""
        listing = self._requests.read_prefix(self._prefix)
        self._notify(WatchStateKind.CONNECTED, (self._listing or listing).revision + 1)
        self._deliver(listing)
        reader = FolderReader(self._requests, self._prefix)
        wait = _LONG_WAIT
        while True:
            previous = listing
            started_at = time.monotonic()
            listing = reader.wait_for_change(previous, wait)
            self._backoff = _MIN_PAUSE
            if listing == previous and time.monotonic() - started_at >= wait:
                wait = _LONG_WAIT
                continue
            self._deliver(listing)
            self._job.sleep(
                _MIN_PAUSE
                + reader.transferred_key_count / _TRANSFERRED_PER_SECOND
                + len(listing.items) / _COMPARED_PER_SECOND
            )
            wait = _SHORT_WAIT

    def _deliver(self, listing: Listing) -> None:
        previous = self._listing
        self._listing = listing
        if previous is None:
            if self._start_revision is not None and listing.revision >= self._start_revision:
                self._notify(WatchStateKind.COMPACTED, listing.revision)
            return
        events = events_between(previous, listing)
        if any(event.kv.mod_revision <= previous.revision for event in events):
            self._notify(WatchStateKind.COMPACTED, listing.revision)
        elif events:
            self._call(
                self._on_events, tuple(event if self._with_previous else replace(event, prev=None) for event in events)
            )

    def _notify(self, kind: WatchStateKind, revision: int, error: str = "") -> None:
        self._call(self._on_state, WatchState(kind, self._requests.client.current_agent, revision, error))

    def _call[T](self, callback: Callable[[T], None], argument: T) -> None:
        self._job.raise_if_cancelled()
        try:
            callback(argument)
        except Exception as error:  # Keep the watch running.
            log_bug(error)


def events_between(before: Listing, after: Listing) -> list[WatchEvent]:
    """Return the changes in the order of their revisions. A deletion gets the revision of the later listing."""
    remaining = {item.key: item for item in before.items}
    events = []
    for item in after.items:
        previous = remaining.pop(item.key, None)
        if item is not previous and item != previous:
            events.append(WatchEvent(EventKind.PUT, item if previous else replace(item, version=1), previous))
    for key, previous in remaining.items():
        events.append(WatchEvent(EventKind.DELETE, KeyValue(key, mod_revision=after.revision), previous))
    return sorted(events, key=lambda event: event.kv.mod_revision)
