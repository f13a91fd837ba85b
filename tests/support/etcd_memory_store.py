"""An in-memory replacement for the etcd client, sufficient for locks and leases."""

import itertools
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any

from nasclustergui.core.errors import StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.etcd.leases import LeaseInfo, LeaseKeeper
from nasclustergui.remote.keyvalue.types import (
    Compare,
    CompareTarget,
    Delete,
    Get,
    KeyValue,
    Listing,
    Operation,
    Put,
    TxnResult,
    to_bytes,
)


class MemoryWatch:
    """A watch that fires whenever a lease ends."""

    def __init__(self, store: MemoryStore, on_events: Callable[[Any], None]) -> None:
        self._store = store
        self.on_events = on_events

    def stop(self) -> None:
        self._store.watches.remove(self)


class MemoryStore:
    """Keys with revisions and leases. If `down` is set, every call raises it."""

    kind = StoreKind.ETCD

    def __init__(self) -> None:
        self.keys: dict[bytes, KeyValue] = {}
        self.leases: dict[int, int] = {}
        self.revision = 1
        self.down: StoreError | None = None
        self.calls: list[str] = []
        self.before_txn: Callable[[], None] = lambda: None
        self._ids = itertools.count(101)
        self.watches: list[MemoryWatch] = []
        self._lock = threading.RLock()

    def _call(self, name: str) -> None:
        self.calls.append(name)
        if self.down is not None:
            raise self.down

    def get(self, key: str, *, timeout_seconds: float = 8.0, job: Job | None = None) -> KeyValue | None:
        self._call("get")
        return self.keys.get(to_bytes(key))

    def get_prefix(
        self,
        prefix: str,
        *,
        keys_only: bool = False,
        limit: int = 0,
        timeout_seconds: float = 8.0,
        job: Job | None = None,
    ) -> Listing:
        self._call("get_prefix")
        found = sorted((kv for k, kv in self.keys.items() if k.startswith(to_bytes(prefix))), key=lambda kv: kv.key)
        return Listing(tuple(found[: limit or None]), self.revision)

    def put(self, key: str, value: str, *, lease: int = 0, **_more: Any) -> int:
        self.txn([], [Put(key, value, lease)])
        return self.revision

    def txn(
        self,
        compare: Sequence[Compare],
        success: Sequence[Operation],
        failure: Sequence[Operation] = (),
        *,
        timeout_seconds: float = 8.0,
        job: Job | None = None,
    ) -> TxnResult:
        self._call("txn")
        self.before_txn()
        with self._lock:
            holds = all(self._condition_holds(each) for each in compare)
            found = tuple(f for each in (success if holds else failure) for f in self._apply(each))
            return TxnResult(holds, self.revision, found)

    def _condition_holds(self, compare: Compare) -> bool:
        kv = self.keys.get(to_bytes(compare.key), KeyValue(b""))
        number = {
            CompareTarget.CREATE_REVISION: kv.create_revision,
            CompareTarget.MOD_REVISION: kv.mod_revision,
            CompareTarget.LEASE: kv.lease,
        }[compare.target]
        return number == compare.operand

    def _apply(self, operation: Operation) -> list[tuple[KeyValue, ...]]:
        key = to_bytes(operation.key)
        old = self.keys.get(key)
        if isinstance(operation, Get):
            return [(old,) if old else ()]
        self.revision += 1
        if isinstance(operation, Delete):
            self.keys.pop(key, None)
            return []
        if operation.lease and operation.lease not in self.leases:
            raise StoreError("The lease has expired or was revoked.")
        new = KeyValue(
            key=key,
            value=to_bytes(operation.value),
            create_revision=self.revision,
            mod_revision=self.revision,
            version=1,
            lease=operation.lease,
        )
        if old:
            new = replace(new, create_revision=old.create_revision, version=old.version + 1)
        self.keys[key] = new
        return []

    def grant_lease(self, ttl: int, **_more: Any) -> int:
        self._call("lease")
        number = next(self._ids)
        self.leases[number] = ttl
        return number

    def keep_alive(self, lease: int, **_more: Any) -> int:
        self._call("keep_alive")
        return self.leases.get(lease, 0)

    def revoke(self, lease: int, **_more: Any) -> None:
        self._call("revoke")
        self.expire(lease)

    def expire(self, lease: int) -> None:
        """Expire a lease and delete its keys."""
        with self._lock:
            self.leases.pop(lease, None)
            for key in [k for k, kv in self.keys.items() if kv.lease == lease]:
                self.revision += 1
                del self.keys[key]
        for watch in list(self.watches):
            watch.on_events(())

    def start_renewing(self, lease: int, ttl: int) -> LeaseKeeper:
        return LeaseKeeper(self, lease, ttl)

    def time_to_live(self, lease: int, *, keys: bool = True, **_more: Any) -> LeaseInfo:
        self._call("time_to_live")
        if lease not in self.leases:
            return LeaseInfo(lease, 0, -1)
        found = tuple(sorted(k for k, kv in self.keys.items() if kv.lease == lease)) if keys else ()
        return LeaseInfo(lease, self.leases[lease], self.leases[lease] - 1, found)

    def all_leases(self, **_more: Any) -> tuple[int, ...]:
        self._call("leases")
        return tuple(self.leases)

    def watch_prefix(self, _prefix: str | bytes, on_events: Any, _on_state: Any = None) -> MemoryWatch:
        watch = MemoryWatch(self, on_events)
        self.watches.append(watch)
        return watch

    def grant_renewing_lease(self, ttl: int, **_more: Any) -> LeaseKeeper:
        return LeaseKeeper(self, self.grant_lease(ttl), ttl)


class StoreClient:
    """Wraps a MemoryStore so that `leases` is a method, as on the real client."""

    def __init__(self, memory: MemoryStore) -> None:
        self._memory = memory

    def __getattr__(self, name: str) -> Any:
        return self._memory.all_leases if name == "leases" else getattr(self._memory, name)


def wait_until(condition: Callable[[], object], seconds: float = 5.0) -> None:
    """Wait for a condition that another thread fulfils."""
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.01)
