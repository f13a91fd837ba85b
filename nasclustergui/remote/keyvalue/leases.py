"""Keeps a lease alive: an etcd lease or a Consul session."""

import logging
import threading
import time
from collections.abc import Callable
from typing import Protocol

from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.job import Job

_log = logging.getLogger(__name__)


class Leases(Protocol):
    """The part of a store that renews and revokes leases."""

    def keep_alive(self, lease: int, *, timeout_seconds: float = ..., job: Job | None = None) -> int:
        """Renew a lease. Return its new TTL in seconds, or 0 if it no longer exists."""

    def revoke(self, lease: int, *, timeout_seconds: float = ..., job: Job | None = None) -> None:
        """Revoke a lease, which deletes all attached keys."""


class LeaseKeeper:
    """Renews a lease in a background thread, every third of its `ttl` (in seconds).

    `lost` is set if the lease is gone or could not be renewed for a whole TTL. Whatever relies on it must then stop.
    `on_lost` is then called in the keeper's thread.
    """

    def __init__(self, client: Leases, lease: int, ttl: int) -> None:
        self._client = client
        self.id = lease
        self.ttl = ttl
        self.lost = False
        self.on_lost: Callable[[], None] = lambda: None
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, name="etcd-lease", daemon=True)
        self._thread.start()

    def stop(self) -> None:
        """Stop renewing, without waiting. The lease then expires."""
        self._stop.set()

    def close(self, *, revoke: bool = True, timeout_seconds: float = 1.0) -> None:
        """Stop renewing and, by default, revoke the lease.

        A failed revocation is ignored, since the lease will expire.
        """
        self._stop.set()
        if revoke and not self.lost:
            try:
                self._client.revoke(self.id, timeout_seconds=timeout_seconds)
            except (NasError, Cancelled) as error:
                _log.info("lease %x not revoked, it runs out by itself: %s", self.id, error)
        if self._thread is not threading.current_thread():
            self._thread.join(timeout_seconds)

    def _run(self) -> None:
        renewed = time.monotonic()
        while not self._stop.wait(self.ttl / 3):
            requested_at = time.monotonic()
            try:
                if self._client.keep_alive(self.id, timeout_seconds=self.ttl / 3) <= 0:
                    break
                renewed = requested_at
            except Cancelled:
                return
            except NasError as error:
                _log.info("lease %x not renewed: %s", self.id, error)
                if time.monotonic() - renewed >= self.ttl:
                    break
        self.lost = not self._stop.is_set()
        if self.lost:
            self.on_lost()
