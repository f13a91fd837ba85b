"""Builds etcd requests and parses the replies, as defined in rpc.proto (package etcdserverpb)."""

from typing import Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.remote.etcd.rpc import etcd_protos, unknown_fields, with_unknown_bool_field
from nasclustergui.remote.etcd.types import Alarm, MemberInfo, MemberStatus
from nasclustergui.remote.keyvalue.types import (
    Compare,
    CompareTarget,
    Delete,
    EventKind,
    KeyValue,
    Operation,
    Put,
    TxnResult,
    WatchEvent,
    prefix_end,
    to_bytes,
)

_COMPARE_TARGETS = {  # (enum value, field name)
    CompareTarget.CREATE_REVISION: (1, "create_revision"),
    CompareTarget.MOD_REVISION: (2, "mod_revision"),
    CompareTarget.VALUE: (3, "value"),
    CompareTarget.LEASE: (4, "lease"),
}
_ALARM_NAMES = {1: "NOSPACE", 2: "CORRUPT"}
_ALARM_DEACTIVATE = 2  # AlarmRequest.AlarmAction
_EVENT_DELETE = 1  # Event.EventType
# Field numbers in rpc.proto.
_STATUS_ERRORS = 8  # StatusResponse.errors
_STATUS_IN_USE = 9  # StatusResponse.dbSizeInUse
_MEMBER_LEARNER = 5  # Member.isLearner
# `fragment` in WatchCreateRequest and WatchResponse, since etcd 3.4.
_WATCH_FRAGMENT = 8
_REPLY_FRAGMENT = 7


def key_range(key: str | bytes, prefix: bool) -> tuple[bytes, bytes]:
    """Return (key, range_end) for one key or a prefix. An empty prefix covers the whole store."""
    start = to_bytes(key)
    if not prefix and not start:
        raise InvalidInput(_("An etcd key must not be empty."), field="key")
    return (start or b"\0", prefix_end(start)) if prefix else (start, b"")


def range_request(key: bytes, end: bytes, **options: Any) -> Any:
    """Build a RangeRequest for [key, end), or for a single key if `end` is empty."""
    return etcd_protos().RangeRequest(key=key, range_end=end, **options)


def put_request(put: Put) -> Any:
    key, _end = key_range(put.key, prefix=False)
    return etcd_protos().PutRequest(key=key, value=to_bytes(put.value), lease=put.lease)


def txn_request(compare: tuple[Compare, ...], success: tuple[Operation, ...], failure: tuple[Operation, ...]) -> Any:
    return etcd_protos().TxnRequest(
        compare=[_compare(item) for item in compare],
        success=[_operation(item) for item in success],
        failure=[_operation(item) for item in failure],
    )


def _compare(condition: Compare) -> Any:
    key, _end = key_range(condition.key, prefix=False)
    number, field = _COMPARE_TARGETS[condition.target]
    return etcd_protos().Compare(key=key, target=number, **{field: condition.operand})


def _operation(operation: Operation) -> Any:
    if isinstance(operation, Put):
        return etcd_protos().RequestOp(request_put=put_request(operation))
    key, end = key_range(operation.key, operation.prefix)
    if isinstance(operation, Delete):
        return etcd_protos().RequestOp(request_delete_range=etcd_protos().DeleteRangeRequest(key=key, range_end=end))
    return etcd_protos().RequestOp(request_range=range_request(key, end))


def watch_request(key: bytes, end: bytes, revision: int, with_previous: bool = False) -> Any:
    """Build a request to watch from `revision` on, with previous values if `with_previous` is set.

    Progress notifications are not requested: before etcd 3.4.25 they could overtake events (etcd issue 15220), so
    resuming from one could skip changes. Fragments of about 2 MiB are requested, because a watch that is far behind
    would otherwise get a single reply that may exceed the message size limit.
    """
    create = etcd_protos().WatchCreateRequest(key=key, range_end=end, start_revision=revision, prev_kv=with_previous)
    return etcd_protos().WatchRequest(create_request=with_unknown_bool_field(create, _WATCH_FRAGMENT))


def is_fragment(reply: Any) -> bool:
    """Return whether a WatchResponse is continued by the next one, possibly within the same revision."""
    return any(number == _REPLY_FRAGMENT and value for number, value in unknown_fields(reply))


def parse_key_value(kv: Any) -> KeyValue:
    return KeyValue(
        key=kv.key,
        value=kv.value,
        create_revision=kv.create_revision,
        mod_revision=kv.mod_revision,
        version=kv.version,
        lease=kv.lease,
    )


def parse_watch_events(reply: Any) -> tuple[WatchEvent, ...]:
    """Return the events of a WatchResponse in chronological order."""
    return tuple(_event(event) for event in reply.events)


def _event(event: Any) -> WatchEvent:
    kind = EventKind.DELETE if event.type == _EVENT_DELETE else EventKind.PUT
    return WatchEvent(
        kind, parse_key_value(event.kv), parse_key_value(event.prev_kv) if event.HasField("prev_kv") else None
    )


def parse_txn_result(reply: Any) -> TxnResult:
    """Parse a TxnResponse. `results` has one entry for each `Get` that ran."""
    ranges = [item.response_range for item in reply.responses if item.WhichOneof("response") == "response_range"]
    results = tuple(tuple(parse_key_value(kv) for kv in item.kvs) for item in ranges)
    return TxnResult(bool(reply.succeeded), int(reply.header.revision), results)


def parse_members(reply: Any) -> tuple[MemberInfo, ...]:
    return tuple(sorted(map(parse_member, reply.members), key=lambda m: (m.name, m.id)))


def parse_member(message: Any) -> MemberInfo:
    learner = any(number == _MEMBER_LEARNER and value for number, value in unknown_fields(message))
    return MemberInfo(
        id=int(message.ID),
        name=str(message.name),
        peer_urls=tuple(message.peerURLs),
        client_urls=tuple(message.clientURLs),
        learner=learner,
    )


def parse_member_status(endpoint: str, reply: Any, response_seconds: float | None = None) -> MemberStatus:
    """Parse a StatusResponse."""
    extra = unknown_fields(reply)
    in_use = next((int(value) for number, value in extra if number == _STATUS_IN_USE), None)
    errors = tuple(
        bytes(value).decode("utf-8", "replace").strip() for number, value in extra if number == _STATUS_ERRORS
    )
    return MemberStatus(
        endpoint,
        member_id=int(reply.header.member_id),
        leader_id=int(reply.leader),
        version=str(reply.version),
        db_size=int(reply.dbSize),
        db_in_use=in_use,
        raft_term=int(reply.raftTerm),
        raft_index=int(reply.raftIndex),
        errors=errors,
        revision=int(reply.header.revision),
        response_seconds=response_seconds,
    )


def parse_alarms(reply: Any) -> tuple[Alarm, ...]:
    return tuple(
        Alarm(int(alarm.memberID), _ALARM_NAMES.get(int(alarm.alarm), str(int(alarm.alarm)))) for alarm in reply.alarms
    )


def disarm_request(alarm: Alarm) -> Any:
    kind = next(number for number, name in _ALARM_NAMES.items() if name == alarm.kind)
    return etcd_protos().AlarmRequest(action=_ALARM_DEACTIVATE, memberID=alarm.member_id, alarm=kind)
