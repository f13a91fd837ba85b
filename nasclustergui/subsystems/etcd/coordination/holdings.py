"""The leases, locks and candidacies that the application holds in etcd until it exits."""

import threading
import time
from dataclasses import dataclass, field
from enum import StrEnum
from functools import partial
from typing import TYPE_CHECKING

from nasclustergui.core.errors import StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.remote.keyvalue.store import retry_if_outcome_unknown
from nasclustergui.remote.keyvalue.types import Compare, CompareTarget, Get, KeyValue, Put, to_bytes

if TYPE_CHECKING:
    from nasclustergui.remote.etcd.client import EtcdClient
    from nasclustergui.remote.keyvalue.leases import LeaseKeeper

_RELEASE_TIMEOUT = 1.0


class HeldLeaseKind(StrEnum):
    LEASE = "lease"
    LOCK = "lock"
    ELECTION = "election"


@dataclass(eq=False)
class HeldLease:
    """A lease, lock or candidacy that the application keeps alive."""

    kind: HeldLeaseKind
    name: str
    lease_keeper: LeaseKeeper
    key: bytes = b""  # its key in the queue; b"" for a plain lease
    create_revision: int = 0
    value: str = ""
    is_waiting: bool = False  # queued, but not yet first
    created_at: float = field(default_factory=time.time)  # Unix time

    @property
    def lease(self) -> int:
        return self.lease_keeper.id

    @property
    def has_expired(self) -> bool:
        """Whether the lease expired despite renewal, which deleted its keys."""
        return self.lease_keeper.lost


class HeldLeases:
    """Everything that one etcd client holds. Thread-safe."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._by_lease: dict[int, HeldLease] = {}

    def add(self, held_lease: HeldLease) -> None:
        """Keep the lease until it is released or the application exits."""
        with self._lock:
            self._by_lease[held_lease.lease] = held_lease

    def all(self) -> tuple[HeldLease, ...]:
        """Return all held leases, oldest first."""
        with self._lock:
            return tuple(sorted(self._by_lease.values(), key=lambda held_lease: held_lease.created_at))

    def get(self, lease: int) -> HeldLease | None:
        """Return the held lease with this ID, or None."""
        with self._lock:
            return self._by_lease.get(lease)

    def stop_renewing(self, lease: int) -> HeldLease | None:
        """Stop renewing a lease. The caller revokes it or lets it expire."""
        with self._lock:
            held_lease = self._by_lease.pop(lease, None)
        if held_lease is not None:
            held_lease.lease_keeper.stop()
        return held_lease

    def close(self) -> None:
        """Release everything in parallel. Blocks for about 1 s at most."""
        with self._lock:
            held_leases = list(self._by_lease.values())
            self._by_lease.clear()
        threads = [
            threading.Thread(
                target=partial(held_lease.lease_keeper.close, timeout_seconds=_RELEASE_TIMEOUT / 2),
                name="etcd-release",
                daemon=True,
            )
            for held_lease in held_leases
        ]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join(_RELEASE_TIMEOUT)


_POLL_INTERVAL = 2.0  # seconds; fallback in case the watch misses a change


def acquire(
    client: EtcdClient, held_leases: HeldLeases, kind: HeldLeaseKind, name: str, ttl: int, job: Job, value: str = ""
) -> HeldLease:
    """Join the queue and wait to be first. If the job is cancelled, nothing is left behind.

    Raises Cancelled or StoreError, also if the lease expires while waiting.
    """
    keeper = client.grant_renewing_lease(ttl, job=job)
    key = to_bytes(name) + b"/" + f"{keeper.id:x}".encode()
    held_lease = HeldLease(kind, name, keeper, key, value=value, is_waiting=True)
    held_leases.add(held_lease)
    try:
        held_lease.create_revision = _enqueue(client, key, value, lease=keeper.id, job=job)
        _wait_until_first(client, held_lease, job)
    except BaseException:
        held_leases.stop_renewing(keeper.id)
        keeper.close()
        raise
    held_lease.is_waiting = False
    return held_lease


def _enqueue(client: EtcdClient, key: bytes, value: str, lease: int, job: Job) -> int:
    """Create the queue key and return its creation revision."""
    if_absent = [Compare(key, CompareTarget.CREATE_REVISION, 0)]
    result = retry_if_outcome_unknown(
        lambda: client.txn(if_absent, [Put(key, value, lease), Get(key)], [Get(key)], job=job)
    )
    if (entry := next((kv for keys in result.results for kv in keys), None)) is None:
        raise _entry_lost_error()
    return entry.create_revision


def _wait_until_first(client: EtcdClient, held_lease: HeldLease, job: Job) -> None:
    """Wait until no other contender is ahead."""
    changed = threading.Event()
    unregister = job.on_cancel(changed.set)
    watch = client.watch_prefix(
        to_bytes(held_lease.name) + b"/", lambda _events: changed.set(), lambda _state: changed.set()
    )
    try:
        while True:
            changed.clear()
            ahead = contenders_ahead(client, held_lease, job)
            if not ahead:
                return
            text = _("Waiting: held by lease {lease:x}, {n} ahead in the queue")
            if held_lease.kind is HeldLeaseKind.ELECTION:
                text = _("Waiting: {value} is the leader, {n} ahead in the queue")
            job.waiting_for_text = text.format(lease=ahead[0].lease, value=ahead[0].text, n=len(ahead))
            job.report_progress(job.waiting_for_text)
            changed.wait(_POLL_INTERVAL)
            job.raise_if_cancelled()
    finally:
        watch.stop()
        unregister()
        job.waiting_for_text = ""


def contenders_ahead(client: EtcdClient, held_lease: HeldLease, job: Job | None = None) -> tuple[KeyValue, ...]:
    """Return the contenders ahead of this one, the holder first. Raises StoreError if its own key has vanished."""
    from nasclustergui.subsystems.etcd.coordination.model import lock_or_election_name

    name = to_bytes(held_lease.name)
    items = client.get_prefix(name + b"/", job=job).items
    entries = sorted(
        (kv for kv in items if lock_or_election_name(kv.key, kv.lease) == name), key=lambda kv: kv.create_revision
    )
    if not any(kv.key == held_lease.key for kv in entries):
        raise _entry_lost_error()
    return tuple(kv for kv in entries if kv.create_revision < held_lease.create_revision)


def _entry_lost_error() -> StoreError:
    text = _("The queue entry was lost: its lease expired or it was deleted.")
    return StoreError(text, hint=_("The lock or leadership was not acquired. Try again."))
