"""The decisions of the agent for failover volumes, against a stand-in for Ceph. tests/lab runs it with the real one."""

import sys
from datetime import timedelta
from unittest.mock import MagicMock

import pytest

from nasclustergui.core.failover_volumes import FAILOVER_CEPH_USER, FAILOVER_POOL
from nasclustergui.core.resources import bundled_path
from nasclustergui.core.share_volume import FAILOVER_ROOT
from nasclustergui.subsystems.share.model import failover as model

pytest.importorskip("fcntl")
with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(bundled_path("node"))
    patch.syspath_prepend(bundled_path("failover"))
    for binding in ("rados", "rbd"):
        patch.setitem(sys.modules, binding, MagicMock())
    from nascluster_volume import fencing, stall, status, volume
    from nascluster_volume.ctdb import CtdbView, has_leader, parse_ctdb
    from nascluster_volume.pool import LASTING_FENCE, ImageLock
    from nascluster_volume.record import Holder, Record, decode_record, encode_record
    from nascluster_volume.takeover import is_holder_gone

OLD = Holder("node1", "machine-1", 0, "192.0.2.11:0/1")
NEW = Holder("node2", "machine-2", 1, "192.0.2.12:0/2")
HELD = Record(generation=4, holder=OLD, seen_at=100.0)
CTDB_STATUS = """\
Number of nodes:3
pnn:0 192.0.2.11       DISCONNECTED|UNHEALTHY|INACTIVE
pnn:1 192.0.2.12       OK (THIS NODE)
pnn:2 192.0.2.13       OK
Recovery mode:NORMAL (0)
Leader:2
"""
CTDB_ADDRESSES = "|Public IP|Node|ActiveInterface|\n|192.0.2.2|2||\n|192.0.2.20|1|eth0|\n"
WITHOUT_OLD = CtdbView(1, {0: "DISCONNECTED|UNHEALTHY|INACTIVE", 1: "OK", 2: "OK"}, holder=1, interface="eth0")
WITH_OLD = WITHOUT_OLD._replace(flags=dict.fromkeys(range(3), "OK"))


class StandInPool:
    def __init__(self, record: Record, *locks: ImageLock) -> None:
        self.record = record
        self.locks = list(locks)
        self.blocklisted: dict[str, timedelta] = {}

    def update_record(self, _name, change):
        self.record = change(self.record)
        return self.record

    def image_locks(self, _name):
        return list(self.locks)

    def blocklist(self, client, duration):
        self.blocklisted[client] = duration

    def break_lock(self, _name, lock):
        assert lock.client in self.blocklisted
        self.locks.remove(lock)


def test_application_and_agent_agree_on_their_names() -> None:
    assert (volume.POOL, volume.CEPH_USER) == (FAILOVER_POOL, FAILOVER_CEPH_USER)
    assert (volume.MOUNT_ROOT.as_posix(), volume.DEFINITIONS.as_posix()) == (FAILOVER_ROOT, model.DEFINITIONS)
    assert {phase.value for phase in status.Phase} == set(model.AgentPhase) - {model.AgentPhase.SILENT}


def test_record_of_format_1_opens() -> None:
    stored = b'{"format": 1, "generation": 4, "holder": ["node1", "machine-1", 0, "192.0.2.11:0/1"], "seen_at": 100.0}'
    assert decode_record(stored) == HELD
    full = HELD._replace(fenced=(NEW,), failed_nodes=(1,))
    assert decode_record(encode_record(full)) == full


@pytest.mark.parametrize("content", [b"", b"[]", b'{"format": 2}', b'{"format": 1, "holder": ["node1"]}'])
def test_unreadable_record_is_never_taken_for_a_free_volume(content: bytes) -> None:
    with pytest.raises(volume.VolumeError):
        decode_record(content)


def test_recorded_holder_is_fenced_for_years_even_without_the_lock() -> None:
    pool = StandInPool(HELD)
    fencing.fence(pool, "fast", HELD)
    assert (pool.blocklisted, pool.record.fenced) == ({OLD.client: LASTING_FENCE}, (OLD,))


def test_free_volume_is_taken_without_a_fence() -> None:
    pool = StandInPool(Record(generation=4))
    fencing.fence(pool, "fast", pool.record)
    assert pool.blocklisted == {}


def test_unrecorded_owner_of_the_lock_is_fenced_too() -> None:
    pool = StandInPool(HELD, ImageLock("client.7", "auto 1", "192.0.2.13:0/3"))
    fencing.fence(pool, "fast", HELD)
    assert (set(pool.blocklisted), pool.locks) == ({OLD.client, "192.0.2.13:0/3"}, [])


def test_node_that_was_suspended_neither_fences_nor_replaces_a_later_holder() -> None:
    pool = StandInPool(HELD._replace(generation=5, holder=NEW), ImageLock("client.8", "auto 2", NEW.client))
    with pytest.raises(fencing.Superseded):
        fencing.fence(pool, "fast", HELD)
    with pytest.raises(fencing.Superseded):
        fencing.claim(pool, "fast", HELD, Holder("node3", "machine-3", 2, "192.0.2.13:0/3"), now=200.0)
    assert (pool.blocklisted, pool.record.holder) == ({}, NEW)


def test_only_its_own_machine_lifts_a_fence_once_the_mapping_is_gone(monkeypatch: pytest.MonkeyPatch) -> None:
    record = Record(holder=NEW, fenced=(OLD,))
    monkeypatch.setattr(fencing, "own_machine", lambda: NEW.machine)
    assert fencing.liftable_fences(record, mapped_client="") == []
    monkeypatch.setattr(fencing, "own_machine", lambda: OLD.machine)
    assert fencing.liftable_fences(record, mapped_client=OLD.client) == []
    assert fencing.liftable_fences(record, mapped_client="") == [OLD]


@pytest.mark.parametrize(
    ("record", "view", "now", "expected"),
    [
        (Record(), WITH_OLD, 100.0, True),
        (HELD, WITHOUT_OLD, 110.0, True),
        (HELD, WITHOUT_OLD, 101.0, False),  # Only its CTDB is gone.
        (HELD, WITH_OLD, 110.0, False),
        (HELD._replace(is_releasing=True), WITHOUT_OLD, 110.0, False),
        (HELD._replace(holder=NEW), WITH_OLD, 100.0, True),  # This node, before its reboot
    ],
)
def test_holder_that_could_still_unmount_gets_its_time(
    record: Record, view: CtdbView, now: float, expected: bool
) -> None:
    assert is_holder_gone(record, view, NEW.machine, now) is expected


def test_ctdb_counts_only_while_its_view_is_current() -> None:
    assert parse_ctdb(CTDB_STATUS, CTDB_ADDRESSES, "192.0.2.20") == WITHOUT_OLD
    assert parse_ctdb(CTDB_STATUS.replace("OK (THIS", "BANNED|INACTIVE (THIS"), CTDB_ADDRESSES, "192.0.2.20") is None
    assert has_leader(CTDB_STATUS)
    for old, new in (("NORMAL", "RECOVERY"), ("Leader:2", "Leader:UNKNOWN")):
        assert not has_leader(CTDB_STATUS.replace(old, new))


def stalled_seconds(*, pool_fails_until: int = 0, progress_until: int = 0, unobserved: range = range(0)) -> float:
    now = 0
    watch = stall.StallWatch(lambda: now > pool_fails_until, clock=lambda: now)
    for now in range(101):
        if now not in unobserved:
            seconds = watch.observe(HELD._replace(progress=min(now, progress_until)))
    return seconds


def test_stall_counts_only_the_time_in_which_the_holder_alone_was_at_fault() -> None:
    assert stalled_seconds() == 100
    assert stalled_seconds(progress_until=80) == 20
    assert stalled_seconds(pool_fails_until=90) == 10
    assert stalled_seconds(unobserved=range(10, 95)) == 5
