"""Tests of writing the role key without losing its lease, and of the preconditions for removing a member."""

from types import SimpleNamespace
from typing import Any

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.remote.keyvalue.types import Compare, KeyValue, Put, TxnResult
from nasclustergui.subsystems.etcd.drivers import CHECKS, DRIVERS
from nasclustergui.subsystems.etcd.model import EtcdState, Member

KEY = "/cluster/nodes/node4/role"
PUT = Command(("etcdctl", "put", "--ignore-lease", "--", KEY, "manager"), needs_root=False)


class FakeClient:
    """A client with one key. `meanwhile` is the number of transactions that fail because of concurrent writes."""

    def __init__(self, found: KeyValue | None, meanwhile: int = 0) -> None:
        self.found = found
        self.meanwhile = meanwhile
        self.written: list[tuple[str, int]] = []

    def get(self, _key: str, *, job: Job) -> KeyValue | None:
        return self.found

    def txn(self, compare: list[Compare], success: list[Put], *, job: Job) -> TxnResult:
        assert self.found is not None
        if self.meanwhile:
            self.meanwhile -= 1
            return TxnResult(False, 8)
        assert compare[0].operand == self.found.mod_revision
        self.written.append((str(success[0].value), success[0].lease))
        return TxnResult(True, 8)


def put(client: FakeClient) -> str:
    store: Any = SimpleNamespace(client=client)
    return DRIVERS.command_runners[("put", "--ignore-lease")](store, PUT, Job("x")).stdout


def test_role_key_keeps_its_lease_despite_concurrent_writes() -> None:
    client = FakeClient(KeyValue(KEY.encode(), b"worker", mod_revision=7, lease=31), meanwhile=2)
    assert put(client) == "OK\n"
    assert client.written == [("manager", 31)]


def test_role_key_is_not_created_for_an_unregistered_node() -> None:
    client = FakeClient(None)
    assert "does not exist, so nothing was written" in put(client)
    assert client.written == []


def test_constantly_changing_key_raises_plan_outdated() -> None:
    with pytest.raises(PlanOutdated):
        put(FakeClient(KeyValue(KEY.encode(), b"worker", mod_revision=7), meanwhile=99))


def member(n: int, **more: Any) -> Member:
    return Member(n, f"node{n}", f"node{n}", peer_urls=(f"https://10.0.0.{n}:2380",), **({"healthy": True} | more))


def check(name: str, state: EtcdState, **args: str) -> str:
    store: Any = SimpleNamespace(read_state=lambda _job: state)
    step = Step("x", "", Command(("etcdctl",)), "etcd", precondition=name, driver_args=args)
    return CHECKS.preconditions[name].load(step.driver_args, step).find_difference(store, step, Job("x"))


def test_quorum_is_checked_again_before_removal() -> None:
    fine = EtcdState((member(1, is_leader=True, raft_index=5), member(2), member(3)))
    assert check("roles.majority_stays", fine, member="2") == ""
    assert "is the etcd leader again" in check("roles.majority_stays", fine, member="1")
    assert "no longer an etcd member" in check("roles.majority_stays", fine, member="9")
    bad = EtcdState((member(1, is_leader=True), member(2), member(3, healthy=False)))
    assert "all changes would be blocked" in check("roles.majority_stays", bad, member="2")


def test_data_of_a_voting_member_is_never_moved_aside() -> None:
    state = EtcdState((member(1), member(2, is_learner=True)))
    assert "is a voting member of etcd" in check("roles.no_voter", state, node="node1")
    assert check("roles.no_voter", state, node="node2") == ""
    assert check("roles.no_voter", state, node="node3") == ""


def test_wait_for_join_ends_when_the_member_has_caught_up() -> None:
    state = EtcdState((member(1, is_leader=True, raft_index=50), member(4, is_learner=True, raft_index=48)))
    store: Any = SimpleNamespace(read_state=lambda _job: state)
    args = {"node": "node4", "peer_url": "https://10.0.0.4:2380"}
    step = Step("x", "node4", Command(("systemctl",)), "etcd", background_task="roles.joined", driver_args=args)
    DRIVERS.task_waiters["roles.joined"](store, step, Job("x"))
