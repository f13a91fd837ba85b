"""Tests of building the etcd state from the members' replies, and of its problems and events."""

import json
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.errors import StoreError
from nasclustergui.core.events import Action, Severity
from nasclustergui.keyvalue.nodes.model import Registration
from nasclustergui.keyvalue.nodes.read import parse_registrations
from nasclustergui.remote.etcd.types import MemberInfo, MemberStatus
from nasclustergui.remote.keyvalue.types import EventKind, KeyValue, Listing, WatchEvent, WatchState, WatchStateKind
from nasclustergui.subsystems.etcd.events import events_between
from nasclustergui.subsystems.etcd.health import problems
from nasclustergui.subsystems.etcd.manager import EtcdManager
from nasclustergui.subsystems.etcd.model import EtcdState, Member, MemberAlarm
from tests.support.etcd_cluster import NO_NODES

RECORDED = Path(__file__).parents[3] / "recorded" / "etcd" / "etcdctl"
HOSTS = {"10.243.0.11": "node1", "10.243.0.12": "node2", "10.243.0.13": "node3", "10.243.0.14": "node4"}


def recorded_members() -> tuple[MemberInfo, ...]:
    data = json.loads((RECORDED / "member_list.json").read_text())
    return tuple(MemberInfo(m["ID"], m["name"], tuple(m["peerURLs"]), tuple(m["clientURLs"])) for m in data["members"])


def recorded_statuses(name: str = "endpoint_status") -> tuple[MemberStatus, ...]:
    data = json.loads((RECORDED / f"{name}.json").read_text())
    return tuple(
        MemberStatus(
            each["Endpoint"],
            member_id=each["Status"]["header"]["member_id"],
            leader_id=each["Status"]["leader"],
            version=each["Status"]["version"],
            db_size=each["Status"]["dbSize"],
            db_in_use=each["Status"]["dbSizeInUse"],
            raft_term=each["Status"]["raftTerm"],
            raft_index=each["Status"]["raftIndex"],
            errors=tuple(each["Status"].get("errors", ())),
        )
        for each in data
    )


def heartbeat(node: str, lease: int = 7) -> list[KeyValue]:
    fields = {"ip": "10.0.0.1", "role": "manager", "status": "online", "last_heartbeat": "2026-01-01T00:00:00Z"}
    return [
        KeyValue(f"/cluster/nodes/{node}/{field}".encode(), value.encode(), lease=lease)
        for field, value in fields.items()
    ]


class FakeClient:
    """A client that returns prepared replies."""

    def __init__(self, statuses: tuple[MemberStatus, ...], infos: tuple[MemberInfo, ...] = ()) -> None:
        self.answers = statuses
        self.infos = infos or recorded_members()
        self.keys: list[KeyValue] | StoreError = [kv for name in HOSTS.values() for kv in heartbeat(name)]
        self.asked: list[tuple[str, ...]] = []
        self.watched: Any = None

    def statuses(self, endpoints: Any = (), *, timeout_seconds: float, job: object) -> tuple[MemberStatus, ...]:
        self.asked.append(tuple(endpoints))
        return tuple(MemberStatus(url, error="timed out") for url in endpoints) if endpoints else self.answers

    def members(self, *, timeout_seconds: float, job: object) -> tuple[MemberInfo, ...]:
        return self.infos

    def get(self, key: bytes, *, timeout_seconds: float, job: object) -> KeyValue | None:
        return next((item for item in self.keys if item.key == key), None)

    def get_prefix(self, prefix: str, *, timeout_seconds: float, job: object) -> Listing:
        if isinstance(self.keys, StoreError):
            raise self.keys
        return Listing(tuple(self.keys), 9)

    def watch_prefix(self, prefix: str, on_events: Any, on_state: Any) -> object:
        self.watched = (prefix, on_events, on_state)
        return object()


def read(client: FakeClient) -> EtcdState:
    manager = EtcdManager(client, HOSTS, NO_NODES)  # type: ignore[arg-type]
    return manager.read()


def with_offline(statuses: tuple[MemberStatus, ...], *gone: int) -> tuple[MemberStatus, ...]:
    return tuple(
        MemberStatus(s.endpoint, error="connection refused: etcd is not running") if i in gone else s
        for i, s in enumerate(statuses)
    )


def without_leader(statuses: tuple[MemberStatus, ...]) -> tuple[MemberStatus, ...]:
    return tuple(s if s.error else replace(s, leader_id=0, errors=("etcdserver: no leader",)) for s in statuses)


def test_a_healthy_cluster() -> None:
    state = read(FakeClient(recorded_statuses()))
    assert [(m.name, m.node, m.is_leader, m.healthy) for m in state.members] == [
        ("c1e2", "node2", False, True),
        ("c1e1", "node1", True, True),
        ("c1e3", "node3", False, True),
    ]
    assert state.leader is not None
    assert (state.leader.version, state.leader.db_size, state.leader.db_size_in_use) == ("3.4.23", 20480, 16384)
    assert [r.name for r in state.registrations] == ["node1", "node2", "node3", "node4"]
    assert (state.quorum.online_voters, state.quorum.majority, state.node_records.unregistered_nodes, state.alarms) == (
        3,
        2,
        (),
        (),
    )
    assert problems(state) == ()


def test_one_member_is_offline() -> None:
    state = read(FakeClient(with_offline(recorded_statuses(), 2)))
    silent = next(m for m in state.members if m.node == "node3")
    assert (silent.healthy, silent.error) == (False, "connection refused: etcd is not running")
    assert (silent.version, silent.db_size, silent.raft_term) == ("", None, None)
    (problem,) = problems(state)
    assert (problem.severity, problem.title) == (Severity.WARN, "2 of 3 etcd members online")
    assert problem.text == "One more failure would block all writes to etcd."
    assert "node3" in problem.advice[0]


def test_rejected_login_is_reported() -> None:
    client = FakeClient(recorded_statuses())
    client.keys = StoreError("etcd rejected the user nas with this password.", hint="Enter it anew.", login_failed=True)
    state = read(client)
    assert state.login_refused
    (problem,) = problems(state)
    assert problem.severity is Severity.WARN
    assert problem.title == "etcd login failed, node heartbeats cannot be read"
    assert (problem.text, problem.advice) == (str(client.keys), ("Enter it anew.",))
    assert problem.action == Action("etcd.read", "", "Refresh")


def test_online_members_are_known_without_a_leader() -> None:
    client = FakeClient(without_leader(with_offline(recorded_statuses(), 0, 1)))
    client.keys = StoreError("must not be asked")
    state = read(client)
    assert state.leader is None
    assert [m.node for m in state.members if m.healthy] == ["node3"]
    assert state.registrations == ()
    assert "no leader" in state.registrations_error
    (problem,) = problems(state)
    assert (problem.severity, problem.title) == (Severity.CRITICAL, "etcd has no leader")
    assert "1 of 3 etcd members online; 2 are required for quorum." in problem.text
    assert [todo.split(":")[0] for todo in problem.advice] == ["Start etcd on node2", "Start etcd on node1"]


def test_all_members_online_but_no_leader() -> None:
    (problem,) = problems(read(FakeClient(without_leader(recorded_statuses()))))
    assert "cannot reach each other" in problem.advice[0]


def test_highest_raft_term_determines_the_leader() -> None:
    first, second, third = recorded_statuses()
    newer = replace(third, raft_term=first.raft_term + 1, leader_id=third.member_id)
    state = read(FakeClient((first, second, newer)))
    assert state.leader is not None
    assert state.leader.node == "node3"


def test_members_outside_the_profile_are_queried_at_advertised_urls() -> None:
    client = FakeClient(recorded_statuses()[:1])
    state = read(client)
    assert client.asked == [(), ("https://10.243.0.12:2379", "https://10.243.0.13:2379")]
    assert state.quorum.online_voters == 1


@pytest.mark.parametrize("host", ["localhost", "0.0.0.0"])
def test_member_that_advertises_a_local_url_is_queried_at_its_peer_address(host: str) -> None:
    infos = tuple(replace(info, client_urls=(f"https://{host}:2379",)) for info in recorded_members())
    client = FakeClient(with_offline(recorded_statuses()[:2], 1), infos)
    members = {member.node: member for member in read(client).members}
    assert client.asked == [(), ("https://10.243.0.13:2379",)]
    assert members["node2"].endpoint == "https://10.243.0.12:2379"
    assert members["node2"].error == "connection refused: etcd is not running"


def test_endpoint_alias_is_matched_to_its_member() -> None:
    first, *others = recorded_statuses()
    client = FakeClient((replace(first, endpoint="https://node1.example.org:2379"), *others))
    state = read(client)
    assert client.asked == [()]
    assert state.quorum.online_voters == 3


def test_a_member_that_never_started() -> None:
    infos = (*recorded_members(), MemberInfo(99, "", ("https://10.243.0.14:2380",), (), learner=True))
    state = read(FakeClient(recorded_statuses(), infos))
    new = state.members[-1]
    assert (new.node, new.healthy, new.error) == ("node4", False, "added but never started")
    assert (state.quorum.voters, state.quorum.majority) == (3, 2)
    (problem,) = problems(state)
    assert problem.title == "etcd learner node4 is offline"
    assert problem.advice[0].endswith("nasclustergui etcd member remove node4")


def test_alarms_are_read_from_the_statuses() -> None:
    state = read(FakeClient(recorded_statuses("endpoint_status_nospace")))
    assert state.alarms == tuple(MemberAlarm("NOSPACE", f"node{n}") for n in (1, 2, 3))
    assert [p.severity for p in problems(state)] == [Severity.CRITICAL] * 3
    assert problems(state)[0].title == "The etcd database on node1 is full"


def test_unreadable_registrations() -> None:
    client = FakeClient(recorded_statuses())
    client.keys = StoreError("This etcd user does not have permission to read /cluster/nodes/.")
    state = read(client)
    (problem,) = problems(state)
    assert (problem.severity, problem.text) == (Severity.WARN, str(client.keys))
    assert state.node_records.unregistered_nodes == ()


def test_a_node_without_heartbeat() -> None:
    client = FakeClient(recorded_statuses())
    client.keys = [*heartbeat("node1"), *heartbeat("node2"), *heartbeat("node3")]
    (problem,) = problems(read(client))
    assert (problem.key, problem.subject, problem.severity) == ("etcd/registration/node4", "node4", Severity.WARN)


def test_cluster_without_registrations_is_not_a_problem() -> None:
    client = FakeClient(recorded_statuses())
    client.keys = []
    assert problems(read(client)) == ()


def test_keys_without_a_lease_are_not_registrations() -> None:
    found = parse_registrations(
        [*heartbeat("node1"), *heartbeat("node2", lease=0), KeyValue(b"/cluster/nodes/\xff/ip", lease=1)]
    )
    assert [r.name for r in found] == ["\\xff", "node1"]
    assert found[1] == Registration("node1", "10.0.0.1", "manager", "online", "2026-01-01T00:00:00Z")


def test_no_member_responds() -> None:
    class Silent(FakeClient):
        def members(self, *, timeout_seconds: float, job: object) -> tuple[MemberInfo, ...]:
            raise StoreError("No etcd endpoint is reachable.")

    with pytest.raises(StoreError, match="No etcd endpoint"):
        read(Silent(with_offline(recorded_statuses(), 0, 1, 2)))


def test_watch_fires_for_registrations_but_not_heartbeats() -> None:
    client = FakeClient(recorded_statuses())
    called: list[bool] = []
    manager = EtcdManager(client, HOSTS, NO_NODES)  # type: ignore[arg-type]
    manager.watch(lambda: called.append(True))
    prefix, on_events, on_state = client.watched
    assert prefix == "/cluster/nodes/"

    def event(kind: EventKind, field: str, version: int) -> WatchEvent:
        return WatchEvent(kind, KeyValue(f"/cluster/nodes/node1/{field}".encode(), version=version))

    on_events((event(EventKind.PUT, "last_heartbeat", 5),))
    assert called == []
    on_events((event(EventKind.PUT, "last_heartbeat", 6), event(EventKind.PUT, "status", 2)))
    on_events((event(EventKind.PUT, "last_heartbeat", 1),))
    on_events((event(EventKind.DELETE, "last_heartbeat", 0),))
    on_state(WatchState(WatchStateKind.LOST, "https://10.243.0.11:2379", 5))
    assert len(called) == 4


MEMBERS = tuple(Member(n, f"m{n}", f"node{n}", healthy=True, is_leader=n == 1, version="3.4.23") for n in (1, 2, 3))
BEFORE = EtcdState(MEMBERS, (Registration("node1"), Registration("node2")), (), 100.0, ("node1", "node2"))


def with_member(n: int, **change: Any) -> Callable[[EtcdState], EtcdState]:
    return lambda s: replace(s, members=tuple(replace(m, **change) if m.id == n else m for m in s.members))


def new_leader(state: EtcdState) -> EtcdState:
    return replace(state, members=tuple(replace(m, is_leader=m.id == 2) for m in state.members))


@pytest.mark.parametrize(
    ("change", "title", "severity"),
    [
        (new_leader, "node2 is now the etcd leader", Severity.INFO),
        (with_member(1, is_leader=False), "etcd lost its leader", Severity.CRITICAL),
        (with_member(3, healthy=False, error="gone"), "etcd member node3 went offline", Severity.WARN),
        (lambda s: replace(s, members=s.members[:2]), "node3 was removed from etcd", Severity.INFO),
        (
            lambda s: replace(s, members=(*s.members, Member(4, "m4"))),
            "m4 was added to etcd",
            Severity.INFO,
        ),
        (
            lambda s: replace(s, alarms=(MemberAlarm("NOSPACE", "node1"),)),
            "etcd on node1 raised the alarm NOSPACE",
            Severity.CRITICAL,
        ),
        (
            lambda s: replace(s, registrations=s.registrations[:1]),
            "Node node2 stopped sending heartbeats",
            Severity.WARN,
        ),
    ],
)
def test_a_change_becomes_one_event(change: Callable[[EtcdState], EtcdState], title: str, severity: Severity) -> None:
    after = replace(change(BEFORE), read_at=101.0)
    (event,) = events_between(BEFORE, after)
    assert (event.title, event.severity, event.at) == (title, severity, 101.0)
    assert events_between(after, after) == ()


@pytest.mark.parametrize(
    ("change", "title"),
    [
        (with_member(1, is_leader=False), "node1 is now the etcd leader"),
        (with_member(3, healthy=False), "etcd member node3 is back online"),
        (lambda s: replace(s, alarms=(MemberAlarm("CORRUPT", "node1"),)), "etcd alarm CORRUPT on node1 is cleared"),
        (lambda s: replace(s, registrations=()), "Node node1 registered in etcd"),
    ],
)
def test_reverse_change_becomes_an_event(change: Callable[[EtcdState], EtcdState], title: str) -> None:
    assert events_between(change(BEFORE), BEFORE)[0].title == title


def test_unknown_registrations_cause_no_events() -> None:
    unknown = replace(BEFORE, registrations=(), registrations_error="etcd has no leader.")
    assert events_between(BEFORE, unknown) == ()
    assert events_between(unknown, BEFORE) == ()


@pytest.mark.parametrize(
    ("healthy", "total", "text"),
    [
        (4, 5, "etcd still accepts writes. 1 more member may fail."),
        (3, 5, "One more failure would block all writes to etcd."),
        (2, 5, "This workstation cannot reach a majority of the members, but they still have a leader."),
        (2, 4, "This workstation cannot reach a majority of the members, but they still have a leader."),
        (5, 7, "etcd still accepts writes. 1 more member may fail."),
        (6, 7, "etcd still accepts writes. 2 more members may fail."),
    ],
)
def test_remaining_fault_tolerance_text(healthy: int, total: int, text: str) -> None:
    members = tuple(Member(n, f"m{n}", healthy=n < healthy, is_leader=n == 0, error="x") for n in range(total))
    assert problems(EtcdState(members))[0].text == text


def test_a_corrupt_member_and_different_versions() -> None:
    members = (*MEMBERS[:2], replace(MEMBERS[2], version="3.5.1"))
    found = problems(
        replace(BEFORE, members=members, alarms=(MemberAlarm("CORRUPT", "node3"), MemberAlarm("9", "node1")))
    )
    alarms = ["etcd/alarm/CORRUPT/node3", "etcd/alarm/9/node1"]
    assert [p.key for p in found] == [*alarms, "etcd/unsafe/3.5.1", "etcd/versions"]
    assert found[2].title == "etcd 3.5.1 can lose writes if it is killed"
    assert "3.4.23, 3.5.1" in found[-1].title


def test_advice_names_member_recovery_only_where_it_can_run() -> None:
    state = read(FakeClient(with_offline(recorded_statuses(), 2)))
    assert problems(state)[0].advice[-1].endswith("nasclustergui etcd recover member node3")
    assert "recover" not in " ".join(problems(state, offline_nodes=["node3"])[0].advice)


def test_advice_for_a_full_database_names_the_command() -> None:
    full = replace(BEFORE, alarms=(MemberAlarm("NOSPACE", "node1"),))
    assert "nasclustergui etcd recover nospace" in problems(full)[0].advice[-1]
