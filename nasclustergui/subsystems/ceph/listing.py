"""Keep what is slow to list up to date, without ever delaying a poll."""

import threading
import time
from abc import ABC, abstractmethod
from collections.abc import Callable
from contextlib import suppress
from typing import NamedTuple

from nasclustergui.core.errors import Cancelled
from nasclustergui.core.job import Job
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.ceph.client import CephClient
from nasclustergui.subsystems.ceph.model import CephState

REFRESH_SECONDS = 30.0
PAUSE_FACTOR = 5  # A slow listing is followed by a pause this many times as long


class ListingContext(NamedTuple):
    """What a listing reads from. `on_change` is called when a background refresh has changed it."""

    nodes: Nodes
    current_client: Callable[[], CephClient]
    on_change: Callable[[], None]


class BackgroundListing[T](ABC):
    """A thread-safe cache of one part of the state, such as the images or the buckets."""

    def __init__(self, context: ListingContext) -> None:
        self.context = context
        self.value: T | None = None
        self._lock = threading.Lock()
        self._listed_at = 0.0
        self._due_at = 0.0
        self._background_job: Job | None = None

    @abstractmethod
    def list_now(self, state: CephState, job: Job) -> T:
        """Read the current value. A failure becomes part of it; only Cancelled is raised."""

    @abstractmethod
    def merge(self, state: CephState, value: T) -> CephState:
        """Return the state with this value."""

    def has_failed(self, value: T) -> bool:
        """Return whether the time that the listing took was spent waiting, so that it needs no longer pause."""
        return False

    def is_in_background(self, job: Job) -> bool:
        """Return whether nobody waits for the refresh that this job runs."""
        return job is self._background_job

    def add_to(self, state: CephState) -> CephState:
        """Return the state with the latest value, if there is one."""
        value = self.value
        return state if value is None else self.merge(state, value)

    def refresh(self, state: CephState, job: Job) -> bool:
        """Read now. Return whether the value has changed."""
        started_at = time.monotonic()
        value = self.list_now(state, job)
        with self._lock:
            job.raise_if_cancelled()
            if started_at < self._listed_at:
                return False
            now = time.monotonic()
            self._listed_at = started_at
            pause = 0 if self.has_failed(value) else PAUSE_FACTOR * (now - started_at)
            self._due_at = now + max(REFRESH_SECONDS, pause)
            if value == self.value:
                return False
            self.value = value
            return True

    def refresh_in_background(self, state: CephState) -> None:
        """Start a refresh if one is due and none is running."""
        name = type(self).__name__
        with self._lock:
            if self._background_job is not None or time.monotonic() < self._due_at:
                return
            job = self._background_job = Job(name, unlisted=True, is_poll=True)
        threading.Thread(target=self._refresh_and_notify, args=(state, job), name=name, daemon=True).start()

    def expire(self) -> None:
        """Abandon a running refresh, and make the next one due."""
        with self._lock:
            if self._background_job is not None:
                self._background_job.cancel()
            self._background_job = None
            self._due_at = 0.0

    def _refresh_and_notify(self, state: CephState, job: Job) -> None:
        try:
            with suppress(Cancelled):
                if self.refresh(state, job):
                    self.context.on_change()
        finally:
            with self._lock:
                if self._background_job is job:
                    self._background_job = None
