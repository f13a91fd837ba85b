"""Events from before the window was opened, read from the nodes' journals and from etcd."""

import json
from typing import Any, cast

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import StoreError, UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.machines.journal import BOOT_FINISHED, FAILED, STARTED, journal_events_query
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.watch import KeyHistory
from nasclustergui.remote.keyvalue.types import EventKind, KeyValue, WatchEvent
from nasclustergui.subsystems.etcd.registration import read_past_events


def line(number: object, at: object = "1700000000500000", **more: object) -> str:
    return json.dumps({"__REALTIME_TIMESTAMP": at, "MESSAGE_ID": number, **more})


def test_journal_yields_service_and_boot_events_and_skips_the_rest() -> None:
    text = "\n".join(
        (
            line(FAILED, UNIT="glusterd.service"),
            line(STARTED, UNIT="etcd.service"),
            line(BOOT_FINISHED),
            line("another"),
            line([1, 2], UNIT="x"),
            line(BOOT_FINISHED, at=None),
            line(BOOT_FINISHED, UNIT=None),
            "[]",
            "-- No entries --",
            '{"a":',
        )
    )
    events = journal_events_query("node1", 72).parse(Result(0, text))
    assert [event.title for event in events] == [
        "glusterd failed on node1",
        "etcd started on node1",
        "node1 booted",
    ]
    assert (events[0].at, events[0].severity, events[0].subject) == (1_700_000_000.5, Severity.CRITICAL, "node1")


def test_empty_journal_is_no_error_but_missing_journalctl_is() -> None:
    assert journal_events_query("node1", 72).parse(Result(0, "")) == ()
    with pytest.raises(UnexpectedOutput):
        journal_events_query("node1", 72).parse(Result(127, "", "journalctl: not found"))


class FakeEtcd:
    """A node that registered at revision 5, left at 20 and returned at 30. Revisions before 10 are compacted."""

    def get(self, key: str, revision: int = 0, job: Job | None = None) -> KeyValue | None:
        if not revision:
            return KeyValue(key.encode(), b"worker", 30, 30, 1)
        if revision < 10:
            raise StoreError("gone", details="etcdserver: mvcc: required revision has been compacted")
        return KeyValue(key.encode(), f"2026-01-02T03:04:{revision}Z".encode())

    def key_history(self, key: str, until_revision: int, max_events: int, job: Job) -> KeyHistory:
        assert until_revision == 30
        put = EventKind.PUT
        gone = EventKind.DELETE
        changes: Any = ((put, 5, 1), (put, 12, 2), (gone, 20, 0), (put, 30, 1))
        return KeyHistory(tuple(WatchEvent(kind, KeyValue(b"", b"", 0, at, n)) for kind, at, n in changes), 1)


def test_heartbeats_date_registrations_that_etcd_still_has() -> None:
    events = read_past_events(cast(EtcdClient, FakeEtcd()), "node2", Job("read"))
    assert [event.title for event in events] == [
        "Node node2 stopped sending heartbeats",
        "Node node2 registered in etcd",
    ]
    assert events[1].at - events[0].at == 11
