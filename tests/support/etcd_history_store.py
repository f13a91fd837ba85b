"""An in-memory etcd with full revision history, for tests of history, comparison, import and deletion."""

from collections.abc import Callable, Sequence
from typing import Any

from nasclustergui.core.errors import StoreError
from nasclustergui.core.job import Job
from nasclustergui.remote.etcd.watch import KeyHistory
from nasclustergui.remote.keyvalue.types import (
    Compare,
    CompareTarget,
    Delete,
    EventKind,
    Get,
    KeyValue,
    Listing,
    Operation,
    Put,
    TxnResult,
    WatchEvent,
    WatchState,
    WatchStateKind,
    to_bytes,
)
from nasclustergui.subsystems.etcd.keyspace import EtcdKeySpace

_VALUES: dict[CompareTarget, Callable[[KeyValue], int | bytes]] = {
    CompareTarget.MOD_REVISION: lambda kv: kv.mod_revision,
    CompareTarget.CREATE_REVISION: lambda kv: kv.create_revision,
    CompareTarget.VALUE: lambda kv: kv.value,
}


class FakeWatch:
    """A watch of the in-memory store."""

    def __init__(self, prefix: bytes, on_events: Any, on_state: Any) -> None:
        self.prefix = prefix
        self.on_events = on_events
        self.on_state = on_state
        self.ended = False

    def stop(self) -> None:
        self.ended = True


class HistoryStore:
    """Implements the client methods that the changes feature uses.

    Attributes:
        ambiguous_txns: The number of upcoming transactions that are applied but then raise an ambiguous error.
        compacted: Revisions below this are unavailable.
        before_txn: Called before each transaction, to simulate another client.
    """

    def __init__(self) -> None:
        self.states: list[dict[bytes, KeyValue]] = [{}, {}]
        self.events: list[WatchEvent] = []
        self.watches: list[FakeWatch] = []
        self.compacted = 0
        self.ambiguous_txns = 0
        self.transactions = 0
        self.down: StoreError | None = None
        self.before_txn: Callable[[], None] = lambda: None

    @property
    def store(self) -> Any:
        return EtcdKeySpace(self)

    @property
    def revision(self) -> int:
        return len(self.states) - 1

    def put(self, key: str, value: str | bytes, lease: int = 0) -> int:
        self._apply([Put(key, value, lease)])
        return self.revision

    def delete(self, key: str) -> int:
        self._apply([Delete(key)])
        return self.revision

    def _apply(self, operations: Sequence[Operation]) -> None:
        keys = dict(self.states[-1])
        before = self.states[-1]
        revision = self.revision + 1
        events = []
        for operation in operations:
            key = to_bytes(operation.key)
            old = before.get(key)
            if isinstance(operation, Put):
                created, version = (old.create_revision, old.version + 1) if old else (revision, 1)
                keys[key] = KeyValue(
                    key=key,
                    value=to_bytes(operation.value),
                    create_revision=created,
                    mod_revision=revision,
                    version=version,
                    lease=operation.lease,
                )
                events.append(WatchEvent(EventKind.PUT, keys[key], old))
            elif isinstance(operation, Delete) and old is not None:
                del keys[key]
                events.append(WatchEvent(EventKind.DELETE, KeyValue(key, mod_revision=revision), old))
        if not events:
            return
        self.states.append(keys)
        self.events += events
        for watch in self.watches:
            mine = tuple(event for event in events if event.kv.key.startswith(watch.prefix))
            if mine and not watch.ended:
                watch.on_events(mine)

    # ---- The EtcdClient interface

    def _at(self, revision: int) -> dict[bytes, KeyValue]:
        if self.down is not None:
            raise self.down
        if revision and revision < self.compacted:
            raise StoreError("compacted", details="mvcc: required revision has been compacted")
        return self.states[revision or -1]

    def get(self, key: str | bytes, *, revision: int = 0, job: Job | None = None) -> KeyValue | None:
        return self._at(revision).get(to_bytes(key))

    def get_prefix(self, prefix: str | bytes, *, revision: int = 0, job: Job | None = None) -> Listing:
        found = [kv for key, kv in sorted(self._at(revision).items()) if key.startswith(to_bytes(prefix))]
        return Listing(tuple(found), revision or self.revision)

    def count_and_revision(self, prefix: str | bytes, *, job: Job | None = None) -> tuple[int, int]:
        return len(self.get_prefix(prefix).items), self.revision

    def key_history(
        self,
        key: bytes,
        start_revision: int = 1,
        until_revision: int = 0,
        *,
        max_events: int = 1000,
        job: Job | None = None,
    ) -> KeyHistory:
        since = max(start_revision, self.compacted)
        found = [e for e in self.events if e.kv.key == key and e.kv.mod_revision >= since]
        found = [e for e in found if not until_revision or e.kv.mod_revision <= until_revision]
        return KeyHistory(tuple(found[-max_events:]), since, max(0, len(found) - max_events))

    def txn(
        self,
        compare: Sequence[Compare],
        success: Sequence[Operation],
        failure: Sequence[Operation] = (),
        *,
        job: Job | None = None,
    ) -> TxnResult:
        if self.down is not None:
            raise self.down
        if len(success) > 128:
            raise StoreError("too many operations in txn request")
        if gets := [operation for operation in success if isinstance(operation, Get)]:
            found = tuple(tuple(kv for kv in [self.get(operation.key)] if kv) for operation in gets)
            return TxnResult(True, self.revision, found)
        self.before_txn()
        self.transactions += 1
        held = all(self._condition_holds(condition) for condition in compare)
        self._apply(success if held else failure)
        if self.ambiguous_txns:
            self.ambiguous_txns -= 1
            raise StoreError("connection timeout", outcome_unknown=True)
        return TxnResult(held, self.revision)

    def _condition_holds(self, condition: Compare) -> bool:
        kv = self.states[-1].get(to_bytes(condition.key)) or KeyValue(b"")
        return bool(_VALUES[condition.target](kv) == condition.operand)

    def watch_prefix(
        self,
        prefix: str | bytes,
        on_events: Any,
        on_state: Any,
        start: int | None = None,
        *,
        with_previous: bool = False,
    ) -> FakeWatch:
        if self.down is not None:
            raise self.down
        watch = FakeWatch(to_bytes(prefix), on_events, on_state)
        self.watches.append(watch)
        on_state(WatchState(WatchStateKind.CONNECTED, "https://10.0.0.1:2379", start or self.revision + 1))
        return watch
