"""Tests of formatting, parsing and running transactions in the syntax of `etcdctl txn`."""

from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput, OutcomeUnknown, PlanOutdated, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.script import to_script
from nasclustergui.remote.etcd import txn as keys
from nasclustergui.remote.etcd.txn import txn_command
from nasclustergui.remote.keyvalue.txn import Txn, parse_txn, quoted, unquoted
from nasclustergui.remote.keyvalue.types import Compare, CompareTarget, Delete, Put, TxnResult
from nasclustergui.subsystems.etcd.manager import EtcdManager
from tests.support.etcd_cluster import NO_NODES

PROFILE = Profile("lab", (NodeProfile("node1", "10.0.0.1"),))


@given(st.binary())
def test_quoting_round_trips_any_bytes(value: bytes) -> None:
    text = quoted(value)
    assert text.isascii()
    assert "\n" not in text
    assert unquoted(text) == value


def test_transaction_has_the_syntax_of_etcdctl() -> None:
    command = keys.put_if_unchanged_command("/a b", 'x"\n', 7, lease=0xAB)
    assert command.argv == ("etcdctl", "txn")
    assert command.stdin == b'mod("/a b") = "7"\n\nput --lease=ab -- "/a b" "x\\"\\n"\n\n\n'


CASES = [
    Txn((), ()),
    Txn((), (Put(b"a", b""),)),
    Txn((Compare(b"k", CompareTarget.MOD_REVISION, 0),), (Delete(b"k"),)),
    Txn((Compare(b"k", CompareTarget.VALUE, b"\xff\n"),), (Put(b"k", b"\n\n", 255), Delete(b"p/", True))),
    Txn((Compare(b"k", CompareTarget.LEASE, 255), Compare(b"l", CompareTarget.CREATE_REVISION, 3)), (Delete(b"p"),)),
]


@pytest.mark.parametrize("wanted", CASES)
def test_transaction_round_trip(wanted: Txn) -> None:
    assert parse_txn(txn_command(*wanted).stdin.decode()) == wanted


@pytest.mark.parametrize(
    "text", ["", "\n\n", "put a b\n\n\n\n", 'mod("k") = "x"\n\n\n\n', 'put -- "a" "b\n\n\n\n', "é"]
)
def test_invalid_transactions_are_rejected(text: str) -> None:
    with pytest.raises((InvalidInput, ValueError)):
        parse_txn(text)


class FakeClient:
    def __init__(self, answer: TxnResult | StoreError) -> None:
        self.answer, self.asked = answer, []  # type: ignore[var-annotated]

    def txn(self, *parts: Any, job: Job) -> TxnResult:
        self.asked.append(parts)
        if isinstance(self.answer, StoreError):
            raise self.answer
        return self.answer


def run(answer: TxnResult | StoreError, command: Command) -> tuple[FakeClient, str]:
    client: Any = FakeClient(answer)
    result = EtcdManager(client, {}, NO_NODES).run("", command, Job("test"))
    return client, result.stdout


def test_a_step_runs_its_transaction() -> None:
    client, out = run(TxnResult(True, 12), keys.put_if_unchanged_command("k", "v", 3))
    assert client.asked == [((Compare(b"k", CompareTarget.MOD_REVISION, 3),), (Put(b"k", b"v"),))]
    assert out == "SUCCESS revision 12\n"


def test_concurrently_changed_key_is_not_overwritten() -> None:
    with pytest.raises(PlanOutdated, match="Changed by another client in the meantime: k"):
        run(TxnResult(False, 12), keys.put_if_unchanged_command("k", "v", 3))


def test_unanswered_write_raises_outcome_unknown() -> None:
    with pytest.raises(OutcomeUnknown):
        run(StoreError("connection timeout", outcome_unknown=True), keys.unconditional_txn_command([Put("k", "v")]))
    with pytest.raises(StoreError):
        run(StoreError("no leader"), keys.unconditional_txn_command([Put("k", "v")]))


def test_unknown_command_is_rejected() -> None:
    with pytest.raises(InvalidInput):
        run(TxnResult(True, 1), Command(("etcdctl", "frobnicate")))


def test_exported_script_runs_the_transaction_locally_in_ascii() -> None:
    step = Step("Save k", "", keys.put_if_unchanged_command("k", "it's", 3), "etcd")
    plan = Plan("Save k", "lab", (step,))
    text = to_script(plan, PROFILE)
    assert "ssh" not in text.replace("ETCDCTL", "")
    assert "| ETCDCTL_API=3 etcdctl txn" in text
    assert "(this workstation)" in text
    at_node = replace(step, node="node1")
    with pytest.raises(InvalidInput, match="password or file content"):
        to_script(replace(plan, steps=(at_node,)), PROFILE)
    assert txn_command([], [Put("k", b"\xff")]).stdin.isascii()
