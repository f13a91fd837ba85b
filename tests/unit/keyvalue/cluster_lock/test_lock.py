"""Tests of the cluster lock: acquiring, sharing, waiting, losing, breaking, and running without it."""

import json
import threading
from collections.abc import Iterator
from typing import Any

import pytest

from nasclustergui.core.cluster_lock import LockState
from nasclustergui.core.errors import Cancelled, LockHeld, LockLost, NasError, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.execution.guard import NullLockGuard
from nasclustergui.keyvalue.cluster_lock.lock import ClusterLock, LockObserver
from nasclustergui.keyvalue.cluster_lock.model import LOCK_KEY, parse_holder, plan_break_lock
from nasclustergui.remote.keyvalue.types import EventKind, KeyValue, WatchEvent, WatchState, WatchStateKind
from nasclustergui.subsystems.etcd.changes.driver import run_txn
from tests.support.etcd_memory_store import MemoryStore, wait_until

DOWN = StoreError("No etcd endpoint is reachable.")
LOCK_KEY_BYTES = LOCK_KEY.encode()


def lock(store: MemoryStore, who: str) -> ClusterLock:
    return ClusterLock(lambda: store, who)  # type: ignore[arg-type,return-value]


@pytest.fixture
def store() -> MemoryStore:
    return MemoryStore()


@pytest.fixture
def anna(store: MemoryStore) -> Iterator[ClusterLock]:
    made = lock(store, "anna@desk-3")
    yield made
    store.down = None
    made.close()


@pytest.fixture
def bert(store: MemoryStore) -> Iterator[ClusterLock]:
    made = lock(store, "bert@desk-4")
    yield made
    store.down = None
    made.close()


def plan(title: str = "Heal volume data", touches: str = "gluster") -> Plan:
    return Plan(title, "lab", (), locked_resources=(touches,))


def lock_value(store: MemoryStore) -> dict[str, Any]:
    return dict(json.loads(store.keys[LOCK_KEY_BYTES].value))


def test_lock_is_acquired_with_a_lease_and_released(store: MemoryStore, anna: ClusterLock) -> None:
    hold = anna.acquire(plan(), Job("x"), 0.0)
    assert store.calls == ["get", "lease", "txn"]
    assert store.leases == {store.keys[LOCK_KEY_BYTES].lease: 15}
    said = lock_value(store)
    assert (said["who"], said["title"], said["lane"], said["more"]) == ("anna@desk-3", "Heal volume data", "gluster", 0)
    assert (len(said["plan"]), said["instance"]) == (12, anna.instance_id)
    hold.release()
    assert LOCK_KEY_BYTES not in store.keys
    assert not store.leases
    assert not anna.is_held
    assert store.calls[3:] == ["revoke"]


def test_conflict_names_the_holder_and_its_plan(store: MemoryStore, anna: ClusterLock, bert: ClusterLock) -> None:
    hold = anna.acquire(plan(), Job("x"), 0.0)
    with pytest.raises(LockHeld, match=r"anna@desk-3 is running “Heal volume data” \(since [0-9:]+") as caught:
        bert.acquire(plan("Stop volume data"), Job("y"), 0.0)
    assert "nothing was done" in caught.value.hint
    assert len(store.leases) == 1  # no lease is left behind
    hold.release()
    bert.acquire(plan("Stop volume data"), Job("y"), 0.0).release()


def test_plans_of_one_instance_share_the_lock(store: MemoryStore, anna: ClusterLock, bert: ClusterLock) -> None:
    first = anna.acquire(plan(), Job("x"), 0.0)
    second = anna.acquire(plan("Save a key", "etcd"), Job("y"), 0.0)
    assert (lock_value(store)["title"], lock_value(store)["more"]) == ("Heal volume data", 1)
    first.release()
    assert (lock_value(store)["title"], lock_value(store)["more"]) == ("Save a key", 0)
    with pytest.raises(LockHeld, match="Save a key"):
        bert.acquire(plan(), Job("z"), 0.0)
    second.release()
    assert LOCK_KEY_BYTES not in store.keys


def test_waiter_acquires_the_lock_after_release(store: MemoryStore, anna: ClusterLock, bert: ClusterLock) -> None:
    hold = anna.acquire(plan(), Job("x"), 0.0)
    job = Job("y")
    got = []
    thread = threading.Thread(target=lambda: got.append(bert.acquire(plan("Stop volume data"), job, None)))
    thread.start()
    wait_until(lambda: job.waiting_for_text.startswith("anna@desk-3 is running"))
    store.down = DOWN  # an etcd outage does not end the wait, since the other change may still be running
    wait_until(lambda: store.calls[-1] == "get" and store.calls.count("get") > 2)
    assert not got
    store.down = None
    hold.release()
    thread.join(5)
    assert lock_value(store)["who"] == "bert@desk-4"
    assert job.waiting_for_text == ""
    assert not job.notices
    got[0].release()


def test_waiting_ends_on_cancel_or_timeout(anna: ClusterLock, bert: ClusterLock) -> None:
    hold = anna.acquire(plan(), Job("x"), 0.0)
    job = Job("y")
    threading.Timer(0.1, job.cancel).start()
    with pytest.raises(Cancelled):
        bert.acquire(plan(), job, None)
    with pytest.raises(LockHeld):
        bert.acquire(plan(), Job("z"), 0.1)
    hold.release()


def test_race_for_the_lock_is_lost(store: MemoryStore, anna: ClusterLock) -> None:
    other = json.dumps({"who": "carla@desk-5", "instance": "c", "title": "Add node5", "started": 1.0})

    def race() -> None:
        store.before_txn = lambda: None
        store.put(LOCK_KEY, other)

    store.before_txn = race
    with pytest.raises(LockHeld, match="carla@desk-5 is running “Add node5” \\(since 1970-01-01"):
        anna.acquire(plan(), Job("x"), 0.0)
    assert not store.leases


def test_acquisition_succeeds_if_only_the_reply_was_lost(store: MemoryStore, anna: ClusterLock) -> None:
    def broken() -> None:
        store.before_txn = lambda: None
        store.put(LOCK_KEY, f'{{"instance": "{anna.instance_id}"}}', lease=store.keys_lease())  # type: ignore[attr-defined]
        raise StoreError("etcd did not respond in time.", outcome_unknown=True)

    store.keys_lease = lambda: next(iter(store.leases))  # type: ignore[attr-defined]
    store.before_txn = broken
    hold = anna.acquire(plan(), Job("x"), 0.0)
    assert anna.is_held
    hold.ensure_held(Job("x"))
    hold.release()
    assert LOCK_KEY_BYTES not in store.keys


def test_plan_runs_with_a_remark_if_etcd_is_down(store: MemoryStore, anna: ClusterLock) -> None:
    store.down = DOWN
    job = Job("x")
    hold = anna.acquire(plan(), job, None)
    hold.ensure_held(job)
    assert job.notices == ["Cluster lock unavailable. No etcd endpoint is reachable."]
    assert [line for _at, _node, line in job.output] == job.notices
    hold.release()
    NullLockGuard("The heartbeat is not installed.").acquire(plan(), other := Job("y"), 0.0).release()
    assert other.notices == ["Cluster lock unavailable. The heartbeat is not installed."]


def test_unlocked_plan_acquires_the_lock_when_etcd_returns(store: MemoryStore, anna: ClusterLock) -> None:
    store.down = DOWN
    hold = anna.acquire(plan(), Job("x"), 0.0)
    store.down = None
    hold.ensure_held(Job("x"))
    assert lock_value(store)["title"] == "Heal volume data"
    hold.release()
    assert LOCK_KEY_BYTES not in store.keys


def test_unlocked_plan_continues_if_another_holds_the_lock(
    store: MemoryStore, anna: ClusterLock, bert: ClusterLock
) -> None:
    """The plan may be the one that repaired etcd."""
    store.down = DOWN
    job = Job("x")
    hold = anna.acquire(plan(), job, 0.0)
    store.down = None
    other = bert.acquire(plan("Stop volume data"), Job("y"), 0.0)
    hold.ensure_held(job)
    assert "bert@desk-4 is running “Stop volume data”" in job.notices[-1]
    hold.release()
    assert lock_value(store)["who"] == "bert@desk-4"
    other.release()


def test_expired_lock_is_reacquired_if_free(store: MemoryStore, anna: ClusterLock) -> None:
    both = [anna.acquire(plan(), Job("x"), 0.0), anna.acquire(plan("Save a key"), Job("y"), 0.0)]
    lost = store.keys[LOCK_KEY_BYTES].lease
    store.expire(lost)
    job = Job("x")
    for hold in both:
        hold.ensure_held(job)
    assert any("acquired again" in remark for remark in job.notices)
    assert store.keys[LOCK_KEY_BYTES].lease != lost
    assert lock_value(store)["more"] == 1
    for hold in both:
        hold.release()
    assert LOCK_KEY_BYTES not in store.keys
    assert not store.leases


def test_plan_stops_if_another_held_the_expired_lock_in_between(
    store: MemoryStore, anna: ClusterLock, bert: ClusterLock
) -> None:
    hold = anna.acquire(plan(), Job("x"), 0.0)
    store.expire(store.keys[LOCK_KEY_BYTES].lease)
    bert.acquire(plan("Stop volume data"), Job("y"), 0.0).release()  # bert acquires and releases the lock
    with pytest.raises(LockLost, match="bert@desk-4 ran “Stop volume data” in the meantime"):
        hold.ensure_held(Job("x"))
    hold.release()
    assert LOCK_KEY_BYTES not in store.keys
    assert not store.leases
    anna.acquire(plan(), Job("z"), 0.0).release()  # a new plan is based on the current state, so it may run


def test_plan_stops_if_another_holds_the_expired_lock(store: MemoryStore, anna: ClusterLock, bert: ClusterLock) -> None:
    hold = anna.acquire(plan(), Job("x"), 0.0)
    store.expire(store.keys[LOCK_KEY_BYTES].lease)
    other = bert.acquire(plan("Stop volume data"), Job("y"), 0.0)
    with pytest.raises(LockLost, match="bert@desk-4 is running “Stop volume data”"):
        hold.ensure_held(Job("x"))
    hold.release()
    assert lock_value(store)["who"] == "bert@desk-4"
    other.release()


def test_etcd_outage_between_steps_does_not_stop_the_plan(store: MemoryStore, anna: ClusterLock) -> None:
    hold = anna.acquire(plan(), Job("x"), 0.0)
    job = Job("x")
    store.down = DOWN
    asked = len(store.calls)
    hold.ensure_held(job)
    hold.ensure_held(job)
    assert len(store.calls) == asked + 1  # not retried at every step
    assert "Cluster lock unavailable" in job.notices[0]


def test_breaking_the_lock(store: MemoryStore, anna: ClusterLock, bert: ClusterLock) -> None:
    hold = anna.acquire(plan(), Job("x"), 0.0)
    second = anna.acquire(plan("Save a key"), Job("y"), 0.0)
    broke = plan_break_lock(parse_holder(store.keys[LOCK_KEY_BYTES]), "lab")
    assert (broke.confirmation_name, broke.risk, broke.takes_cluster_lock) == ("anna@desk-3", Risk.DESTRUCTIVE, False)
    run_txn(_ClientOnlyStore(store), broke.steps[0].command, Job("z"))  # type: ignore[arg-type]
    with pytest.raises(LockLost, match="broke"):
        hold.ensure_held(Job("x"))
    other = bert.acquire(plan("Stop volume data"), Job("z"), 0.0)
    with pytest.raises(LockLost):
        second.ensure_held(Job("y"))
    with pytest.raises(NasError):  # an old plan cannot break a newer lock
        run_txn(_ClientOnlyStore(store), broke.steps[0].command, Job("z"))  # type: ignore[arg-type]
    hold.release(), second.release()
    assert lock_value(store)["who"] == "bert@desk-4"
    other.release()


class _ClientOnlyStore:
    def __init__(self, client: MemoryStore) -> None:
        self.client = client


@pytest.mark.parametrize(
    ("raw", "who"),
    [(b"", "someone"), (b"\xff\x00", "someone"), (b"[1]", "someone"), (b'{"who": 3, "started": NaN}', "someone"),
     (b'{"who": "x", "started": 1e30, "more": -1}', "x")],
)  # fmt: skip
def test_foreign_lock_values_are_parsed_safely(raw: bytes, who: str) -> None:
    holder = parse_holder(KeyValue(LOCK_KEY_BYTES, raw, 7))
    assert (holder.user, holder.started_at, holder.other_plan_count, holder.create_revision) == (who, 0.0, 0, 7)
    assert "since —" in holder.description


def test_observer_reads_the_lock_state(store: MemoryStore, anna: ClusterLock) -> None:
    observer = LockObserver("me")
    assert observer.status.state is LockState.UNKNOWN
    assert observer.read(store).state is LockState.FREE  # type: ignore[arg-type]
    hold = anna.acquire(plan(), Job("x"), 0.0)
    view = observer.read(store)  # type: ignore[arg-type]
    assert view.state is LockState.HELD_BY_OTHER
    assert view.holder is not None
    assert view.holder.user == "anna@desk-3"
    assert LockObserver(anna.instance_id).read(store).state is LockState.HELD_BY_US  # type: ignore[arg-type]
    store.down = DOWN
    assert (observer.read(store).state, observer.status.unavailable_reason) == (LockState.UNAVAILABLE, str(DOWN))  # type: ignore[arg-type]
    store.down = None
    hold.release()


def test_observer_follows_the_watch_and_ignores_older_revisions() -> None:
    told: list[str] = []

    class Watching(MemoryStore):
        def watch_prefix(self, _prefix: str, on_events: Any, on_state: Any) -> None:
            self.on_events = on_events
            self.on_state = on_state

    store = Watching()
    observer = LockObserver("me")
    observer.start_watch(store, lambda: told.append("changed"), lambda: told.append("ask"))  # type: ignore[arg-type]
    store.on_state(WatchState(WatchStateKind.CONNECTED, "u", 1))
    store.on_state(WatchState(WatchStateKind.LOST, "u", 1))
    store.on_events((WatchEvent(EventKind.PUT, KeyValue(LOCK_KEY_BYTES, b'{"who": "a"}', 5, 5)),))
    assert observer.status.state is LockState.HELD_BY_OTHER
    store.on_events((WatchEvent(EventKind.PUT, KeyValue(LOCK_KEY_BYTES + b"/x", b"", 6, 6)),))
    # older than what has been seen
    store.on_events((WatchEvent(EventKind.DELETE, KeyValue(LOCK_KEY_BYTES, mod_revision=4)),))
    assert observer.status.state is LockState.HELD_BY_OTHER
    store.on_events((WatchEvent(EventKind.DELETE, KeyValue(LOCK_KEY_BYTES, mod_revision=7)),))
    assert observer.status.state is LockState.FREE
    assert told == ["ask", "changed", "changed", "changed", "changed"]


def test_observer_accepts_the_lower_revision_of_a_restored_etcd(store: MemoryStore, anna: ClusterLock) -> None:
    observer = LockObserver("me")
    anna.acquire(plan(), Job("x"), 0.0)
    assert observer.read(store).state is LockState.HELD_BY_OTHER  # type: ignore[arg-type]
    restored = MemoryStore()
    assert observer.read(restored).state is LockState.FREE  # type: ignore[arg-type]
