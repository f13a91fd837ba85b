"""Tests of reading, planning and holding leases, locks and elections, and of heartbeat ages."""

import threading
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import Cancelled, InvalidInput, PlanOutdated, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.remote.etcd.leases import LeaseInfo
from nasclustergui.subsystems.etcd.coordination import commands as words
from nasclustergui.subsystems.etcd.coordination import plans
from nasclustergui.subsystems.etcd.coordination.holdings import HeldLeaseKind, acquire
from nasclustergui.subsystems.etcd.coordination.model import (
    Contender,
    ContenderQueue,
    HeartbeatTracker,
    NodeHeartbeat,
    lock_or_election_name,
    parse_timestamp,
)
from nasclustergui.subsystems.etcd.coordination.read import read_contender_queue, read_coordination
from nasclustergui.subsystems.etcd.drivers import CHECKS, DRIVERS
from nasclustergui.subsystems.etcd.store import EtcdHandle
from tests.support.etcd_memory_store import MemoryStore, StoreClient, wait_until

LOCK = "/cluster/locks/backup"


@pytest.fixture
def memory() -> MemoryStore:
    return MemoryStore()


@pytest.fixture
def store(memory: MemoryStore) -> Iterator[EtcdHandle]:
    made = EtcdHandle(StoreClient(memory), SimpleNamespace(), lambda _job: None)  # type: ignore[arg-type,return-value]
    yield made
    memory.down = None
    made.held_leases.close()


def run(store: EtcdHandle, plan: Plan, job: Job | None = None) -> list[str]:
    """Run a plan's preconditions and steps as the manager would, and return their output."""
    outputs = []
    for step in plan.steps:
        job = job or Job("x")
        for name in step.precondition.split():
            why = CHECKS.preconditions[name].load(step.driver_args, step).find_difference(store, step, job)
            if why:
                raise PlanOutdated(why)
        count = 2 if step.command.argv[1] == "lease" else 1
        outputs.append(DRIVERS.command_runners[step.command.argv[1 : 1 + count]](store, step.command, job).stdout)
    return outputs


# ---- The lock protocol


def test_lock_key_has_the_format_of_etcdctl(store: EtcdHandle, memory: MemoryStore) -> None:
    held = acquire(
        store.client, held_leases=store.held_leases, kind=HeldLeaseKind.LOCK, name=LOCK, ttl=30, job=Job("x")
    )
    assert held.key == f"{LOCK}/{held.lease:x}".encode()
    assert memory.keys[held.key].value == b""
    assert memory.leases[held.lease] == 30
    assert (store.held_leases.all(), held.is_waiting) == ((held,), False)
    store.held_leases.close()
    assert not memory.keys


def test_waiter_waits_for_all_earlier_contenders(store: EtcdHandle, memory: MemoryStore) -> None:
    first = memory.grant_lease(60)
    memory.put(f"{LOCK}/{first:x}", "", lease=first)
    second = memory.grant_lease(60)
    memory.put(f"{LOCK}/{second:x}", "", lease=second)
    memory.put(f"{LOCK}/note", "not a place in the queue")
    job = Job("x")
    got = []
    thread = threading.Thread(
        target=lambda: got.append(
            acquire(store.client, held_leases=store.held_leases, kind=HeldLeaseKind.LOCK, name=LOCK, ttl=30, job=job)
        )
    )
    thread.start()
    wait_until(lambda: "2 ahead in the queue" in job.waiting_for_text)
    memory.expire(first)
    wait_until(lambda: "1 ahead in the queue" in job.waiting_for_text)
    assert not got
    memory.expire(second)
    thread.join(5)
    assert got[0].is_waiting is False


def test_cancelled_wait_leaves_nothing_behind(store: EtcdHandle, memory: MemoryStore) -> None:
    first = memory.grant_lease(60)
    memory.put(f"{LOCK}/{first:x}", "", lease=first)
    job = Job("x")
    threading.Timer(0.1, job.cancel).start()
    with pytest.raises(Cancelled):
        acquire(store.client, held_leases=store.held_leases, kind=HeldLeaseKind.LOCK, name=LOCK, ttl=30, job=job)
    assert list(memory.leases) == [first]
    assert not store.held_leases.all()


def test_queue_entry_deleted_while_waiting(store: EtcdHandle, memory: MemoryStore) -> None:
    first = memory.grant_lease(60)
    memory.put(f"{LOCK}/{first:x}", "", lease=first)
    faults: list[BaseException] = []

    def wait() -> None:
        try:
            acquire(
                store.client, held_leases=store.held_leases, kind=HeldLeaseKind.LOCK, name=LOCK, ttl=30, job=Job("x")
            )
        except StoreError as error:
            faults.append(error)

    thread = threading.Thread(target=wait)
    thread.start()
    wait_until(lambda: len(memory.keys) == 2)
    memory.expire(max(memory.leases))
    thread.join(5)
    assert "queue entry was lost" in str(faults[0])


@pytest.mark.parametrize("name", ["", " ", "/x/", "a\nb", "-x"])
def test_invalid_lock_names(name: str) -> None:
    with pytest.raises(InvalidInput):
        words.lock(name)


def test_invalid_lease_ids_ttls_and_values() -> None:
    for text in ("", "0", "xyz", "-5", "8000000000000000"):
        with pytest.raises(InvalidInput):
            words.parse_lease_id(text)
    for ttl in (0, -1, 10**10):
        with pytest.raises(InvalidInput):
            words.validate_ttl(ttl)
    with pytest.raises(InvalidInput):
        words.elect("/e", "")


# ---- Reading


def test_read_coordination(store: EtcdHandle, memory: MemoryStore) -> None:
    acquire(store.client, held_leases=store.held_leases, kind=HeldLeaseKind.LOCK, name=LOCK, ttl=30, job=Job("x"))
    acquire(
        store.client,
        held_leases=store.held_leases,
        kind=HeldLeaseKind.ELECTION,
        name="/cluster/elections/cron",
        ttl=60,
        job=Job("x"),
        value="desk-3",
    )
    lease = memory.grant_lease(15)
    for entry, value in (("ip", "10.0.0.1"), ("role", "manager"), ("last_heartbeat", "2026-01-01T00:00:00Z")):
        memory.put(f"/cluster/nodes/node1/{entry}", value, lease=lease)
    memory.put("/cluster/nodes/node2/ip", "10.0.0.2")
    memory.put("/cluster/services/web/replicas", "3")
    memory.put("/cluster/services/web/version", "1.2")
    coordination = read_coordination(store, Job("x"))
    assert [(q.name, q.is_election, q.owner.value if q.owner else None) for q in coordination.contender_queues] == [
        ("/cluster/elections/cron", True, b"desk-3"),
        (LOCK, False, b""),
    ]
    assert [(b.node, b.ip, b.lease, b.remaining_ttl, b.granted_ttl) for b in coordination.heartbeats] == [
        ("node1", "10.0.0.1", lease, 14, 15),
        ("node2", "10.0.0.2", 0, None, None),
    ]
    assert [(s.name, dict(s.fields), s.leased) for s in coordination.services] == [
        ("web", {"replicas": "3", "version": "1.2"}, False)
    ]
    assert len(coordination.leases) == 3
    life = next(life for life in coordination.leases if life.id == lease)
    assert len(life.keys) == 3


def test_unreadable_queue_does_not_hide_the_rest(store: EtcdHandle, memory: MemoryStore) -> None:
    first = memory.grant_lease(60)
    memory.put(f"secret/{first:x}", "", lease=first)
    allowed = memory.get_prefix

    def get_prefix(prefix: Any, **more: Any) -> Any:
        if not bytes(prefix).startswith(b"/cluster/"):
            raise StoreError("This etcd user does not have permission to read secret/.")
        return allowed(prefix, **more)

    memory.get_prefix = get_prefix  # type: ignore[method-assign]
    queue = next(queue for queue in read_coordination(store, Job("x")).contender_queues if queue.name == "secret")
    assert (queue.owner, "does not have permission" in queue.error, len(queue.contenders)) == (None, True, 1)
    memory.down = StoreError("No etcd endpoint is reachable.")
    with pytest.raises(StoreError):
        read_coordination(store, Job("x"))


def test_queue_name() -> None:
    assert lock_or_election_name(b"/cluster/locks/a/1f", 0x1F) == b"/cluster/locks/a"
    assert lock_or_election_name(b"/cluster/locks/a/1f", 0x2F) == b""
    assert lock_or_election_name(b"1f", 0x1F) == b""


# ---- Plans


def test_lease_is_granted_kept_alive_and_revoked(store: EtcdHandle, memory: MemoryStore) -> None:
    plan = plans.plan_grant_lease("lab", 60)
    assert (str(plan.steps[0].command), plan.takes_cluster_lock) == ("etcdctl lease grant 60", False)
    said = run(store, plan)[0]
    lease = next(iter(memory.leases))
    assert said == f"lease {lease:x} granted with TTL(60s)\n"
    assert not store.held_leases.all()
    run(store, plans.plan_keep_alive("lab", LeaseInfo(lease, 60, 59)))
    assert [held.lease for held in store.held_leases.all()] == [lease]
    run(store, plans.plan_revoke_lease("lab", LeaseInfo(lease, 60, 59), held_by_this_app=True))
    assert not memory.leases
    assert not store.held_leases.all()
    with pytest.raises(StoreError, match="has expired"):
        run(store, plans.plan_keep_alive("lab", LeaseInfo(lease, 60, 59)))


def test_revoking_a_foreign_lease_needs_confirmation_and_unchanged_keys(store: EtcdHandle, memory: MemoryStore) -> None:
    lease = memory.grant_lease(15)
    memory.put("/cluster/nodes/node1/ip", "10.0.0.1", lease=lease)
    plan = plans.plan_revoke_lease("lab", store.client.time_to_live(lease))
    assert (plan.risk, plan.confirmation_name, plan.takes_cluster_lock) == (Risk.DESTRUCTIVE, f"{lease:x}", True)
    assert [m.title for m in plan.consequences] == ["1 key is deleted immediately", "node1 appears offline"]
    memory.put("/other", "x", lease=lease)
    with pytest.raises(PlanOutdated, match="keys attached to the lease have changed"):
        run(store, plan)
    run(store, plans.plan_revoke_lease("lab", store.client.time_to_live(lease)))
    assert not memory.keys
    with pytest.raises(PlanOutdated, match="ended in the meantime"):
        run(store, plan)


def test_lock_is_released_normally_or_by_force(store: EtcdHandle, memory: MemoryStore) -> None:
    run(store, plans.plan_lock("lab", LOCK, 30))
    queue = read_contender_queue(store, LOCK, Job("x"))
    ours = plans.plan_release("lab", queue, plans.require_owner(queue), held_by_this_app=True)
    assert (ours.risk, ours.confirmation_name, ours.title) == (Risk.SAFE, "", f"Release lock {LOCK}")
    run(store, ours)
    assert not memory.keys
    other = memory.grant_lease(60)
    memory.put(f"{LOCK}/{other:x}", "", lease=other)
    memory.put("/other", "x", lease=other)
    queue = read_contender_queue(store, LOCK, Job("x"))
    forced = plans.plan_release("lab", queue, plans.require_owner(queue), held_by_this_app=False)
    assert (forced.risk, forced.confirmation_name, forced.takes_cluster_lock) == (Risk.DESTRUCTIVE, LOCK, True)
    assert forced.consequences[0].title == "The owner is not notified and keeps running"
    run(store, forced)
    assert list(memory.keys) == [b"/other"]
    with pytest.raises(InvalidInput, match="is not held by any client"):
        plans.require_owner(read_contender_queue(store, LOCK, Job("x")))


def test_campaign_and_resign(store: EtcdHandle, memory: MemoryStore) -> None:
    plan = plans.plan_elect("lab", "/cluster/elections/cron", "desk-3")
    assert str(plan.steps[0].command) == "etcdctl elect /cluster/elections/cron desk-3"
    run(store, plan)
    held = store.held_leases.all()[0]
    assert (held.kind, held.value, memory.leases[held.lease]) == (HeldLeaseKind.ELECTION, "desk-3", 60)
    queue = read_contender_queue(store, "/cluster/elections/cron", Job("x"))
    resign = plans.plan_release("lab", queue, plans.require_owner(queue), held_by_this_app=True)
    assert resign.title == "Resign from /cluster/elections/cron"
    run(store, resign)
    assert not memory.keys


def test_malformed_commands_are_rejected(store: EtcdHandle) -> None:
    for argv in (("etcdctl", "lock"), ("etcdctl", "lock", "a", "b"), ("etcdctl", "elect", "a")):
        with pytest.raises(InvalidInput):
            DRIVERS.command_runners[argv[1:2]](store, Command(argv), Job("x"))


def test_queue_with_unknown_order_has_no_owner() -> None:
    assert ContenderQueue("x", (Contender(b"x/1", 1, 0),), "etcd does not allow it.").owner is None


# ---- Heartbeat ages


def beat(revision: int, stamp: str = "2026-01-01T00:00:00Z") -> NodeHeartbeat:
    return NodeHeartbeat("node1", timestamp=stamp, revision=revision, lease=1, remaining_ttl=10, granted_ttl=15)


NEW_YEAR = 1767225600.0


def test_heartbeat_age_ignores_a_slow_node_clock() -> None:
    clock = HeartbeatTracker()
    clock.update([beat(1)], 100.0, NEW_YEAR + 3600)  # the node's clock is an hour behind
    first = clock.age(beat(1), 101.0, NEW_YEAR + 3601)
    assert (first.seconds_since_change, first.min_age_seconds, first.timestamp_age, first.clock_offset) == (
        None,
        1.0,
        3601.0,
        None,
    )
    assert first.estimated_seconds is None  # the TTL is 15 s, so it cannot be an hour old
    clock.update([beat(2)], 104.0, NEW_YEAR + 3604)
    then = clock.age(beat(2), 106.0, NEW_YEAR + 3606)
    assert (then.seconds_since_change, then.estimated_seconds, then.clock_offset) == (2.0, 2.0, -3604.0)


def test_fast_node_clock_does_not_hide_an_old_heartbeat() -> None:
    clock = HeartbeatTracker()
    clock.update([beat(1)], 100.0, NEW_YEAR - 50)
    assert clock.age(beat(1), 101.0, NEW_YEAR - 49).estimated_seconds is None
    clock.update([beat(1)], 130.0, NEW_YEAR - 20)
    # observed unchanged for that long, whatever its timestamp says
    assert clock.age(beat(1), 140.0, NEW_YEAR + 5).estimated_seconds == 40.0
    assert clock.age(beat(1), 140.0, NEW_YEAR + 3600).estimated_seconds == 40.0
    clock.update([], 141.0, NEW_YEAR + 6)
    assert clock.age(beat(1), 142.0, NEW_YEAR + 7).estimated_seconds == 7.0


@pytest.mark.parametrize(
    ("text", "unix"),
    [("2026-01-01T00:00:00Z", NEW_YEAR), ("2026-01-01T01:00:00+01:00", NEW_YEAR), ("1767225600", NEW_YEAR),
     ("1767225600.5", NEW_YEAR + 0.5), ("", None), ("soon", None), ("2026-01-01T00:00:00", None), ("1.2.3", None)],
)  # fmt: skip
def test_parse_timestamp(text: str, unix: float | None) -> None:
    assert parse_timestamp(text) == unix
