"""The contract of `KeyValueStore`. Every test runs on real etcd and on real Consul."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput, LockHeld, LockLost, PlanOutdated, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.cluster_lock.lock import ClusterLock
from nasclustergui.keyvalue.cluster_lock.model import LOCK_KEY, parse_holder, plan_break_lock
from nasclustergui.keyvalue.transactions import run_txn, verify_txn
from nasclustergui.remote.keyvalue.steps import store_write_step
from nasclustergui.remote.keyvalue.store import KeyValueStore
from nasclustergui.remote.keyvalue.txn import Txn, compare_mod_revision
from nasclustergui.remote.keyvalue.types import (
    Compare,
    CompareTarget,
    Delete,
    EventKind,
    Get,
    Put,
    WatchEvent,
    WatchState,
    WatchStateKind,
)
from tests.support.etcd_cluster import wait_for
from tests.support.real_stores import PATIENCE, Servers, put_patiently, running_servers

pytestmark = pytest.mark.extended

PLAN = Plan("Heal volume data", "lab", (), locked_resources=("gluster",))


@pytest.fixture(scope="module", params=list(StoreKind))
def servers(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Servers]:
    with running_servers(request.param, tmp_path_factory.mktemp(request.param)) as running:
        yield running


@pytest.fixture
def store(servers: Servers) -> Iterator[KeyValueStore]:
    with closing(servers.connect()) as connected:
        put_patiently(connected, "/ready", "yes")
        yield connected


@pytest.fixture
def other(servers: Servers) -> Iterator[KeyValueStore]:
    """A second client."""
    with closing(servers.connect()) as connected:
        yield connected


def values(store: KeyValueStore, prefix: str) -> dict[str, str]:
    return {item.name: item.text for item in store.get_prefix(prefix).items}


class Mirror:
    """A copy of a prefix that is kept current as the interface prescribes: list, watch, and list again if told to."""

    def __init__(self, store: KeyValueStore, prefix: str) -> None:
        self._store = store
        self._prefix = prefix
        self._listing = store.get_prefix(prefix)
        self._is_outdated = False
        self.values = {item.name: item.text for item in self._listing.items}
        self.events: list[WatchEvent] = []
        self.states: list[WatchStateKind] = []

    def start(self) -> None:
        start = self._listing.revision + 1
        self.watch = self._store.watch_prefix(self._prefix, self._apply, self._on_state, start, with_previous=True)
        wait_for(lambda: WatchStateKind.CONNECTED in self.states, PATIENCE)

    def _apply(self, events: tuple[WatchEvent, ...]) -> None:
        self.events += events
        for event in events:
            if event.kind is EventKind.PUT:
                self.values[event.kv.name] = event.kv.text
            else:
                self.values.pop(event.kv.name, None)

    def _on_state(self, state: WatchState) -> None:
        self._is_outdated |= state.kind is WatchStateKind.COMPACTED
        self.states.append(state.kind)

    def wait_for(self, expected: dict[str, str]) -> None:
        def is_current() -> bool:
            if self._is_outdated:
                with suppress(StoreError):
                    self.values = values(self._store, self._prefix)
                    self._is_outdated = False
            return self.values == expected

        wait_for(is_current, PATIENCE)


@pytest.mark.parametrize("name", ["plain", "a b?c=d&e#f%2F+", "Größe/日本", "folder/", ".hidden", "disk//dev/sda"])
def test_keys_and_values_are_stored_exactly(store: KeyValueStore, name: str) -> None:
    key = f"/exact/{name}"
    assert store.get(key) is None
    for value in (b"", bytes(range(256))):
        revision = store.put(key, value)
        item = store.get(key)
        assert (item.key, item.value, item.mod_revision) == (key.encode(), value, revision)


def test_listings_are_ordered_and_bounded(store: KeyValueStore) -> None:
    store.txn([], [Put(key, "x") for key in ("/list/c", "/list/a", "/list/b/1", "/list-old/a")])
    assert list(values(store, "/list/")) == ["/list/a", "/list/b/1", "/list/c"]
    assert "/list-old/a" in values(store, "")
    assert values(store, "/list//") == values(store, "list/") == {}
    first = store.get_prefix("/list/", limit=1)
    assert (len(first.items), first.more, store.count_and_revision("/list/")[0]) == (1, True, 3)
    store.txn([], [Delete("/list/", prefix=True)])
    assert list(values(store, "/list")) == ["/list-old/a"]


@pytest.mark.parametrize("target", list(CompareTarget))
def test_a_failed_comparison_writes_nothing(store: KeyValueStore, target: CompareTarget) -> None:
    key = f"/compare/{target}"
    lease = store.grant_lease(600)
    created = store.put(key, "first", lease=lease)
    modified = store.put(key, "second", lease=lease)
    right, wrong = {
        CompareTarget.VALUE: (b"second", b"first"),
        CompareTarget.CREATE_REVISION: (created, modified),
        CompareTarget.MOD_REVISION: (modified, created),
        CompareTarget.LEASE: (lease, 0),
    }[target]
    change = [Get(key), Put(f"{key}/log", "changed"), Delete(key), Get(key)]
    refused = store.txn([Compare(key, target, wrong)], change, [Get(key)])
    assert (refused.succeeded, refused.results[0][0].text) == (False, "second")
    assert values(store, key) == {key: "second"}
    applied = store.txn([Compare(key, target, right)], change)
    assert (applied.succeeded, applied.results[0][0].text, applied.results[-1]) == (True, "second", ())
    assert values(store, key) == {f"{key}/log": "changed"}
    assert not store.txn([Compare(key, target, right)], [Delete(key)]).succeeded


def test_compare_and_set_loses_no_update(store: KeyValueStore, other: KeyValueStore) -> None:
    def increment(client: KeyValueStore) -> None:
        while True:
            item = client.get("/counter")
            number = int(item.text) if item else 0
            condition = compare_mod_revision("/counter", item.mod_revision if item else 0)
            if client.txn([condition], [Put("/counter", str(number + 1))]).succeeded:
                return

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(increment, [store, other] * 15))
    assert store.get("/counter").text == "30"


def test_a_step_is_run_verified_and_undone(store: KeyValueStore) -> None:
    job = Job("save")
    change = Txn.if_unchanged(Put("/step/password", "hunter2"), 0)
    step = store_write_step(store.kind, "Save", change, undo=Txn.unconditional(Delete("/step/password")))
    assert 'put -- "/step/password" "***"' in step.command_text
    assert store.kind.label in verify_txn(store, step, job)
    run_txn(store, step.command, job)
    assert verify_txn(store, step, job) == ""
    with pytest.raises(PlanOutdated, match="Changed by another client"):
        run_txn(store, step.command, job)
    run_txn(store, step.undo_command, job)
    assert verify_txn(store, replace(step, command=step.undo_command), job) == ""


def test_the_stated_transaction_limits_fit_and_more_is_refused_whole(store: KeyValueStore) -> None:
    def create(prefix: str, count: int, value: bytes) -> bool:
        keys = [f"{prefix}{n}" for n in range(count)]
        return store.txn([compare_mod_revision(key, 0) for key in keys], [Put(key, value) for key in keys]).succeeded

    kind = store.kind
    assert create("/fits/", kind.max_txn_edits, bytes(kind.max_txn_bytes // kind.max_txn_edits))
    large = bytes(kind.max_value_bytes - 1024)
    assert create("/fits/large", 1, large)
    assert not create("/fits/large", 1, large)
    assert store.get("/fits/large0").value == large
    for count, value in (
        (kind.max_txn_edits + 1, b""),
        (2, bytes(kind.max_txn_bytes)),
        (1, bytes(kind.max_value_bytes + 1)),
    ):
        with pytest.raises((InvalidInput, StoreError), match=r"at most|too large|larger than max|size limit|too many"):
            create("/refused/", count, value)
    assert store.count_and_revision("/refused/")[0] == 0
    store.txn([], [Delete("/fits/", prefix=True)])


def test_a_watch_reports_changes_with_their_previous_values(store: KeyValueStore) -> None:
    mirror = Mirror(store, "/watch/")
    mirror.start()
    store.put("/watched-by-nobody", "x")
    for value in ("one", "two"):
        store.put("/watch/key", value)
        mirror.wait_for({"/watch/key": value})
    store.txn([], [Delete("/watch/key")])
    mirror.wait_for({})
    seen = [(event.kind, event.kv.version, event.prev and event.prev.text) for event in mirror.events]
    assert seen == [(EventKind.PUT, 1, None), (EventKind.PUT, 2, "one"), (EventKind.DELETE, 0, "two")]
    store.close()
    assert mirror.watch.ended


def test_a_deletion_between_listing_and_watching_is_not_lost(store: KeyValueStore) -> None:
    store.txn([], [Put("/gap/kept", "x"), Put("/gap/deleted", "x")])
    mirror = Mirror(store, "/gap/")
    store.txn([], [Delete("/gap/deleted")])
    mirror.start()
    mirror.wait_for({"/gap/kept": "x"})


def test_two_contenders_never_hold_the_lock_together(store: KeyValueStore, other: KeyValueStore) -> None:
    locks = [ClusterLock(lambda: store, "anna@desk"), ClusterLock(lambda: other, "bert@desk")]

    def try_lock(lock: ClusterLock) -> object:
        try:
            return lock.acquire(PLAN, Job("plan"), wait=0)
        except LockHeld:
            return None

    with ThreadPoolExecutor(2) as pool:
        for _round in range(10):
            (winner,) = filter(None, pool.map(try_lock, locks))
            assert winner.tenure is not None
            winner.release()
            wait_for(lambda: store.get(LOCK_KEY) is None, PATIENCE)


def test_a_broken_lock_stops_its_holder(store: KeyValueStore, other: KeyValueStore) -> None:
    job = Job("plan")
    first = ClusterLock(lambda: store, "anna@desk").acquire(PLAN, job, wait=0)
    breaking = plan_break_lock(parse_holder(other.get(LOCK_KEY)), "lab", other.kind).steps[0]
    run_txn(other, breaking.command, job)
    second = ClusterLock(lambda: other, "bert@desk").acquire(PLAN, job, wait=0)
    with pytest.raises(PlanOutdated):
        run_txn(other, breaking.command, job)
    with pytest.raises(LockLost, match="bert@desk"):
        first.ensure_held(job)
    first.release()
    assert parse_holder(other.get(LOCK_KEY)).user == "bert@desk"
    second.release()


def test_keys_end_with_their_lease_unless_it_is_renewed(store: KeyValueStore) -> None:
    keeper = store.grant_renewing_lease(10)
    abandoned = store.grant_lease(10)
    store.txn([], [Put("/lease/kept", "x", abandoned), Put("/lease/abandoned", "x", abandoned)])
    store.put("/lease/kept", "moved", lease=keeper.id)
    mirror = Mirror(store, "/lease/")
    mirror.start()
    mirror.wait_for({"/lease/kept": "moved"})
    assert (store.keep_alive(abandoned), store.keep_alive(keeper.id)) == (0, 10)
    with pytest.raises(StoreError):
        store.put("/lease/late", "x", lease=abandoned)
    keeper.close(timeout_seconds=PATIENCE)
    mirror.wait_for({})


def test_a_watch_and_the_lock_survive_a_leader_change(
    servers: Servers, store: KeyValueStore, other: KeyValueStore
) -> None:
    mirror = Mirror(store, "/election/")
    mirror.start()
    hold = ClusterLock(lambda: store, "anna@desk").acquire(PLAN, Job("plan"), wait=0)
    expected = {f"/election/{n}": "x" for n in range(20)}
    with servers.without_leader():
        for key, value in expected.items():
            put_patiently(other, key, value)
        mirror.wait_for(expected)
        assert parse_holder(wait_for(lambda: other.get(LOCK_KEY), PATIENCE, 0.2)).user == "anna@desk"
        hold.ensure_held(Job("plan"))
        hold.release()
    assert [event.kv.name for event in mirror.events if event.prev is None] == list(expected)


def test_a_watch_follows_a_restore(servers: Servers, store: KeyValueStore) -> None:
    saved = {"/restore/changed": "old", "/restore/deleted": "old"}
    store.txn([], [Put(key, value) for key, value in saved.items()])
    mirror = Mirror(store, "/restore/")
    mirror.start()
    with servers.restored_afterwards():
        store.txn([], [Delete("/restore/deleted"), Put("/restore/added", "new")])
        for n in range(10):
            store.put("/restore/changed", str(n))
        mirror.wait_for({"/restore/changed": "9", "/restore/added": "new"})
    mirror.wait_for(saved)
    put_patiently(store, "/restore/later", "new")
    mirror.wait_for(saved | {"/restore/later": "new"})
