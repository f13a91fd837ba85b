"""Tests of the etcd client's failover, retries, error messages and request encoding."""

import json
import subprocess
import sys
import threading
from base64 import b64decode
from collections.abc import Callable
from pathlib import Path

import pytest

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import Cancelled, InvalidInput, StoreError
from nasclustergui.core.job import Job
from nasclustergui.remote.etcd import messages as wire
from nasclustergui.remote.etcd.errors import CallContext, RetryAction, RpcFailed, short_reason, to_store_error
from nasclustergui.remote.etcd.rpc import etcd_protos
from nasclustergui.remote.etcd.session import CallKind, Failover
from nasclustergui.remote.keyvalue.types import Compare, CompareTarget, Delete, Get, Put, prefix_end

RECORDED = Path(__file__).parents[3] / "recorded" / "etcd"
REFUSED = "failed to connect to all addresses; last error: UNKNOWN: ipv4:127.0.0.1:1: Connection refused"


class FakeMember:
    """Replies from a list. A string "CODE text" is raised as a failure; anything else is returned."""

    def __init__(self, url: str, *answers: object) -> None:
        self.url = url
        self.answers = list(answers)
        self.asked = 0
        self.logins = 0

    def forget_token(self) -> None:
        self.logins += 1

    def ask(self, _seconds: float = 1.0) -> object:
        self.asked += 1
        answer = self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]
        if isinstance(answer, str):
            code, _space, text = answer.partition(" ")
            raise RpcFailed(self.url, code, text)
        return answer


class Clock:
    """A clock that advances by 0.3 s per call."""

    def __init__(self) -> None:
        self.now = 0.0

    def __call__(self) -> float:
        self.now += 0.3
        return self.now


def failover(*members: FakeMember, diagnose: Callable[[FakeMember], str] = lambda _m: "") -> Failover:
    return Failover(members, diagnose=diagnose, clock=Clock())


def ask(member: FakeMember, seconds: float) -> object:
    return member.ask(seconds)


def test_failover_sticks_to_the_working_member() -> None:
    dead = FakeMember("a", "UNAVAILABLE " + REFUSED)
    alive = FakeMember("b", 1)
    both = failover(dead, alive)
    assert both.call(ask) == 1
    assert both.call(ask) == 1
    assert (dead.asked, alive.asked) == (1, 2)


def test_failed_member_is_tried_last() -> None:
    three = failover(FakeMember("a"), FakeMember("b"), FakeMember("c"))
    three.mark_failed(0)
    assert three.order() == [1, 2, 0]
    three.mark_working(0)
    assert three.order() == [0, 1, 2]


def test_retries_until_a_member_responds() -> None:
    slow = FakeMember("a", "UNAVAILABLE etcdserver: no leader", "UNAVAILABLE etcdserver: no leader", 7)
    assert failover(slow).call(ask) == 7
    assert slow.asked == 3


def test_timeout() -> None:
    two = failover(FakeMember("a", "UNAVAILABLE " + REFUSED), FakeMember("b", "UNAVAILABLE " + REFUSED))
    with pytest.raises(StoreError, match="No etcd endpoint is reachable") as caught:
        two.call(ask, timeout_seconds=3)
    assert "a: UNAVAILABLE" in caught.value.details
    assert "b: UNAVAILABLE" in caught.value.details
    assert not caught.value.outcome_unknown


def test_expired_token_is_renewed_once_per_member() -> None:
    member = FakeMember("a", "UNAUTHENTICATED etcdserver: invalid auth token", 5)
    assert failover(member).call(ask) == 5
    assert member.logins == 1


def test_repeated_login_failure_gives_up() -> None:
    member = FakeMember("a", "UNAUTHENTICATED etcdserver: invalid auth token")
    with pytest.raises(StoreError, match="rejected the login"):
        failover(member).call(ask)
    assert member.asked == 2


def test_permission_error_is_not_retried() -> None:
    first = FakeMember("a", "PERMISSION_DENIED etcdserver: permission denied")
    second = FakeMember("b", 1)
    with pytest.raises(StoreError, match="does not have permission to read /x"):
        failover(first, second).call(ask, context=CallContext("u", "/x"))
    assert second.asked == 0


def test_write_is_retried_and_reported_as_ambiguous() -> None:
    member = FakeMember("a", "DEADLINE_EXCEEDED Deadline Exceeded")
    with pytest.raises(StoreError, match="may or may not have been written") as caught:
        failover(member).call(ask, access=CallKind.WRITE, timeout_seconds=3, context=CallContext(is_write=True))
    assert caught.value.outcome_unknown
    assert member.asked > 1


def test_transaction_is_not_retried_if_it_may_have_been_applied() -> None:
    first = FakeMember("a", "UNAVAILABLE Socket closed")
    second = FakeMember("b", 1)
    with pytest.raises(StoreError, match="may or may not") as caught:
        failover(first, second).call(ask, access=CallKind.WRITE_NO_RETRY, context=CallContext(is_write=True))
    assert caught.value.outcome_unknown
    assert second.asked == 0


@pytest.mark.parametrize("text", ["UNAVAILABLE " + REFUSED, "UNAVAILABLE etcdserver: no leader"])
def test_transaction_that_never_started_fails_over(text: str) -> None:
    assert failover(FakeMember("a", text), FakeMember("b", 1)).call(ask, access=CallKind.WRITE_NO_RETRY) == 1


def test_rejected_certificates_stop_the_retries() -> None:
    handshake = "UNAVAILABLE failed to connect: Tls handshake failed"
    members = FakeMember("a", handshake), FakeMember("b", handshake)
    with pytest.raises(StoreError, match="a is not to be trusted"):
        failover(*members, diagnose=lambda m: f"{m.url} is not to be trusted.").call(ask)
    assert [m.asked for m in members] == [1, 1]


def test_retries_continue_while_one_certificate_is_valid() -> None:
    members = (
        FakeMember("a", "UNAVAILABLE Tls handshake failed"),
        FakeMember("b", "UNAVAILABLE Tls handshake failed", 3),
    )
    assert failover(*members, diagnose=lambda m: "bad" if m.url == "a" else "").call(ask) == 3


def test_cancel_ends_a_waiting_call() -> None:
    job = Job("read")
    seen = threading.Event()

    def attempt(member: FakeMember, seconds: float) -> object:
        seen.set()
        job.cancel()
        return member.ask(seconds)

    with pytest.raises(Cancelled):
        failover(FakeMember("a", "UNAVAILABLE " + REFUSED)).call(attempt, job=job)
    assert seen.is_set()


def test_close_ends_a_waiting_call() -> None:
    one = failover(FakeMember("a", "UNAVAILABLE " + REFUSED))
    one.close()
    with pytest.raises(Cancelled):
        one.call(ask)


@pytest.mark.parametrize(
    ("code", "text", "verdict", "sentence"),
    [
        ("INVALID_ARGUMENT", "etcdserver: user name is empty", RetryAction.LOGIN, "requires the password for user nas"),
        (
            "INVALID_ARGUMENT",
            "etcdserver: authentication failed, invalid user ID or password",
            RetryAction.GIVE_UP,
            "nas with",
        ),
        ("RESOURCE_EXHAUSTED", "etcdserver: mvcc: database space exceeded", RetryAction.GIVE_UP, "database is full"),
        ("RESOURCE_EXHAUSTED", "etcdserver: too many requests", RetryAction.NEXT_MEMBER, "in time"),
        ("UNKNOWN", "No status received", RetryAction.NEXT_MEMBER, "No etcd endpoint is reachable"),
        (
            "UNKNOWN",
            "Stream removed (Data frame with END_STREAM flag received)",
            RetryAction.NEXT_MEMBER,
            "No etcd endpoint is reachable",
        ),
        ("INVALID_ARGUMENT", "etcdserver: request is too large", RetryAction.GIVE_UP, "exceeds etcd's size limit"),
        ("NOT_FOUND", "etcdserver: requested lease not found", RetryAction.GIVE_UP, "lease has expired"),
        (
            "OUT_OF_RANGE",
            "etcdserver: mvcc: required revision has been compacted",
            RetryAction.GIVE_UP,
            "no longer available",
        ),
        ("DATA_LOSS", "etcdserver: corrupt cluster", RetryAction.GIVE_UP, "inconsistent data"),
        ("UNKNOWN", "context deadline exceeded", RetryAction.NEXT_MEMBER, "no leader"),
        ("UNAVAILABLE", "etcdserver: request timed out", RetryAction.NEXT_MEMBER, "no leader"),
        ("INVALID_ARGUMENT", "etcdserver: revision of auth store is old", RetryAction.LOGIN, "login"),
        ("UNIMPLEMENTED", "unknown method X", RetryAction.GIVE_UP, "etcd rejected the request: unknown method X."),
    ],
)
def test_etcd_errors_are_explained(code: str, text: str, verdict: RetryAction, sentence: str) -> None:
    failure = RpcFailed("https://10.0.0.1:2379", code, text)
    error = to_store_error([failure], CallContext("nas", "/cluster/config/smb/workgroup"))
    assert failure.retry_action is verdict
    assert sentence in str(error)
    assert text in error.details


def test_missing_user_is_explained() -> None:
    error = to_store_error([RpcFailed("a", "INVALID_ARGUMENT", "etcdserver: user name is empty")], CallContext())
    assert "the profile has no etcd user" in str(error)


@pytest.mark.parametrize(
    ("code", "text", "expected"),
    [
        ("UNAVAILABLE", REFUSED, "connection refused: etcd is not running"),
        ("UNAVAILABLE", "errors resolving x: Domain name not found", "host name not found"),
        ("DEADLINE_EXCEEDED", "Deadline Exceeded", "timed out"),
        ("UNAVAILABLE", "keepalive watchdog timeout", "timed out"),
        ("UNAVAILABLE", "ipv4:10.0.0.1: No route to host", "host unreachable"),
        ("UNAVAILABLE", "Tls handshake failed (TSI_PROTOCOL_FAILURE)", "TLS connection refused"),
        ("UNAVAILABLE", "Custom verification check failed with error: x", "TLS connection refused"),
        ("UNAVAILABLE", "Socket closed", "the connection was lost"),
        ("UNAVAILABLE", "something new", "unreachable"),
        ("UNAVAILABLE", "etcdserver: no leader", "no leader"),
        ("UNKNOWN", "etcdserver: odd", "odd"),
        ("UNKNOWN", "", "UNKNOWN"),
    ],
)
def test_reason_for_an_unreachable_member(code: str, text: str, expected: str) -> None:
    assert short_reason(RpcFailed("a", code, text)) == expected


READERS = {
    "StatusResponse": lambda m: to_json_data(wire.parse_member_status("https://10.243.0.11:2379", m)),
    "MemberListResponse": lambda m: [to_json_data(each) for each in wire.parse_members(m)],
    "AlarmResponse": lambda m: [to_json_data(each) for each in wire.parse_alarms(m)],
}


@pytest.mark.parametrize("path", sorted(RECORDED.glob("[!e]*/*.json")), ids=lambda p: f"{p.parent.name}/{p.stem}")
def test_recorded_replies(path: Path) -> None:
    case = json.loads(path.read_text())
    message = getattr(etcd_protos(), case["message"]).FromString(b64decode(case["base64"]))
    assert json.loads(json.dumps(READERS[case["message"]](message))) == case["expected"]


def test_status_keeps_fields_unknown_to_the_old_stubs() -> None:
    case = json.loads((RECORDED / "status" / "nospace.json").read_text())
    message = etcd_protos().StatusResponse.FromString(b64decode(case["base64"]))
    status = wire.parse_member_status("x", message)
    assert status.db_in_use is not None
    assert any("alarm:NOSPACE" in error for error in status.errors)


@pytest.mark.parametrize(
    ("prefix", "end"),
    [(b"/a/", b"/a0"), (b"a\xff", b"b"), (b"\xff\xff", b"\0"), (b"", b"\0"), (b"\0", b"\x01")],
)
def test_prefix_end(prefix: bytes, end: bytes) -> None:
    assert prefix_end(prefix) == end


def test_requests() -> None:
    compare = Compare("k", CompareTarget.MOD_REVISION, 7)
    txn = wire.txn_request((compare,), (Put("k", "ä", 5), Delete("d/", prefix=True)), (Get("k"),))
    assert (txn.compare[0].key, txn.compare[0].mod_revision, txn.compare[0].target) == (b"k", 7, 2)
    assert (txn.success[0].request_put.value, txn.success[0].request_put.lease) == ("ä".encode(), 5)
    assert (txn.success[1].request_delete_range.key, txn.success[1].request_delete_range.range_end) == (b"d/", b"d0")
    assert txn.failure[0].request_range.key == b"k"
    value = wire.txn_request((Compare(b"k", CompareTarget.VALUE, b"\xff"),), (), ())
    assert (value.compare[0].value, value.compare[0].result) == (b"\xff", 0)


def test_grpc_is_imported_lazily() -> None:
    code = "import sys, nasclustergui.subsystems.etcd.manager; print('grpc' in sys.modules, 'etcd3' in sys.modules)"
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    assert done.stdout == "False False\n"


def test_key_with_surrogate_escapes_keeps_its_bytes() -> None:
    assert wire.put_request(Put("/f/\udcff", "v")).key == b"/f/\xff"


def test_empty_key_is_rejected_but_empty_prefix_means_all_keys() -> None:
    with pytest.raises(InvalidInput):
        wire.put_request(Put("", "v"))
    assert wire.key_range("", prefix=True) == (b"\0", b"\0")
