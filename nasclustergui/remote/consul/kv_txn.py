"""Runs a transaction of the key-value interface on Consul.

Consul can require that a key still has a certain index. Other comparisons are evaluated here on a fresh read, and the
write then requires the index that was read. If that has changed meanwhile, the transaction starts again.
"""

import json
from base64 import b64encode
from collections.abc import Mapping, Sequence
from http import HTTPStatus
from itertools import takewhile
from typing import Any

from nasclustergui.core.errors import InvalidInput, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.units import format_size
from nasclustergui.remote.consul.errors import response_error
from nasclustergui.remote.consul.kv_format import (
    consul_name,
    key_api_path,
    lease_to_session_id,
    parse_entry,
    require_url_addressable_key,
    require_valid_transaction_key,
    translate_parse_errors,
)
from nasclustergui.remote.consul.kv_requests import KeyRequests
from nasclustergui.remote.keyvalue.types import (
    Compare,
    CompareTarget,
    Delete,
    Get,
    KeyValue,
    Operation,
    Put,
    TxnResult,
    to_bytes,
)

MAX_OPERATIONS = 64
MAX_REQUEST_BYTES = 512 * 1024
_MAX_ATTEMPTS = 5
_TXN_PATH = "/v1/txn"

ConsulOperation = dict[str, Any]


def run_transaction(
    requests: KeyRequests, compare: Sequence[Compare], success: Sequence[Operation], failure: Sequence[Operation]
) -> TxnResult:
    """Run the transaction. Reads of single keys before the first write are atomic with it; later reads follow it."""
    if _writes(failure):
        raise ValueError("Consul cannot write if a comparison fails")
    writes = _writes(success)
    early_reads = _reads(list(takewhile(lambda operation: isinstance(operation, Get), success)))
    late_reads = _reads(success[len(early_reads) :])
    inspected = [Get(condition.key) for condition in compare]
    inspected += [Get(write.key) for write in writes if isinstance(write, Put) and write.lease]
    inspected += early_reads
    for _attempt in range(_MAX_ATTEMPTS):
        found = _read(requests, inspected)
        current = {key: found.get(key, KeyValue(key)) for key in (to_bytes(read.key) for read in inspected)}
        if not all(_holds(condition, current[to_bytes(condition.key)]) for condition in compare):
            failure_reads = _reads(failure)
            return TxnResult(
                succeeded=False, revision=0, results=_results(failure_reads, _read(requests, failure_reads))
            )
        revision = _commit(requests, current, writes) if writes else 0
        if revision is not None:
            results = _results(early_reads, found) + _results(late_reads, _read_after_write(requests, late_reads))
            return TxnResult(succeeded=True, revision=revision, results=results)
    raise StoreError(_("Other clients keep changing these keys, so nothing was written."), request_rejected=True)


def _reads(operations: Sequence[Operation]) -> list[Get]:
    return [operation for operation in operations if isinstance(operation, Get)]


def _writes(operations: Sequence[Operation]) -> list[Put | Delete]:
    return [operation for operation in operations if not isinstance(operation, Get)]


def _holds(condition: Compare, current: KeyValue) -> bool:
    actual = {
        CompareTarget.VALUE: current.value if current.mod_revision else None,
        CompareTarget.CREATE_REVISION: current.create_revision,
        CompareTarget.MOD_REVISION: current.mod_revision,
        CompareTarget.LEASE: current.lease,
    }
    return actual[condition.target] == condition.operand


def _read(requests: KeyRequests, reads: Sequence[Get]) -> dict[bytes, KeyValue]:
    """Read at least these keys, all at one index."""
    keys = sorted({to_bytes(read.key) for read in reads})
    if not keys:
        return {}
    if len(keys) == 1 and not any(read.prefix for read in reads):
        item = requests.read_key(keys[0])
        return {item.key: item} if item else {}
    operations = [_operation("get-tree", key) for key in keys]  # "get" would fail for a missing key.
    response = requests.put(_TXN_PATH, _encode(operations), query={"consistent": True}, idempotent=True)
    with translate_parse_errors():
        items = [parse_entry(result["KV"]) for result in response.json()["Results"] or ()]
    if not items:
        requests.read_key(keys[0])  # Raises an error if the token may not read them.
    return {item.key: item for item in items}


def _read_after_write(requests: KeyRequests, reads: Sequence[Get]) -> dict[bytes, KeyValue]:
    try:
        return _read(requests, reads)
    except StoreError as error:
        error.outcome_unknown = True  # The caller must not conclude that nothing was written.
        raise


def _results(reads: Sequence[Get], found: Mapping[bytes, KeyValue]) -> tuple[tuple[KeyValue, ...], ...]:
    def matches(read: Get) -> tuple[KeyValue, ...]:
        wanted = to_bytes(read.key)
        if read.prefix:
            return tuple(found[key] for key in sorted(found) if key.startswith(wanted))
        return (found[wanted],) if wanted in found else ()

    return tuple(map(matches, reads))


def _commit(requests: KeyRequests, current: Mapping[bytes, KeyValue], writes: Sequence[Put | Delete]) -> int | None:
    """Write if the keys in `current` are unchanged. Return the revision (0 if unknown), or None if one has changed."""
    checks = [_check_unchanged(item) for item in current.values()]
    body = _encode([*checks, *(operation for write in writes for operation in _write_operations(write, current))])
    if len(body) > MAX_REQUEST_BYTES:
        return _commit_large_value(requests, current, writes)
    response = requests.put(_TXN_PATH, body, allowed_statuses=(HTTPStatus.CONFLICT,))
    with translate_parse_errors():
        reply = response.json()
        errors = [(int(error["OpIndex"]), str(error["What"])) for error in reply.get("Errors") or ()]
        indexes = [int(result["KV"]["ModifyIndex"]) for result in reply.get("Results") or ()]
    if not errors:
        return max(indexes, default=0) if any(isinstance(write, Put) for write in writes) else 0
    position, reason = min(errors)
    error = response_error(
        response.status, reason.encode(), request_line=f"PUT {_TXN_PATH}", is_write=True, datacenter=requests.datacenter
    )
    if position >= len(checks) or error.permission_denied:
        raise error
    return None


def _commit_large_value(
    requests: KeyRequests, current: Mapping[bytes, KeyValue], writes: Sequence[Put | Delete]
) -> int | None:
    """Write a single key through its own URL, where the value is not enlarged by Base64."""
    write = writes[0]
    key = to_bytes(write.key)
    before = current.get(key)
    is_single_key = len(writes) == 1 and current.keys() <= {key}
    if not is_single_key or not isinstance(write, Put) or (before and write.lease not in (0, before.lease)):
        text = _("Consul accepts at most {limit} in one transaction.").format(limit=format_size(MAX_REQUEST_BYTES))
        raise InvalidInput(text, hint=_("Nothing was written. Change fewer keys at a time."))
    require_url_addressable_key(key)
    query = {"cas": before.mod_revision if before else None, "flags": write.flags}
    is_written = requests.put(key_api_path(key), to_bytes(write.value), query=query).json()
    return 0 if is_written else None


def _check_unchanged(item: KeyValue) -> ConsulOperation:
    if item.mod_revision:
        return _operation("check-index", item.key, Index=item.mod_revision)
    return _operation("check-not-exists", item.key)


def _write_operations(write: Put | Delete, current: Mapping[bytes, KeyValue]) -> list[ConsulOperation]:
    if isinstance(write, Delete):
        return [_operation("delete-tree" if write.prefix else "delete", write.key)]
    require_valid_transaction_key(write.key)
    value = to_bytes(write.value)
    if len(value) > StoreKind.CONSUL.max_value_bytes:
        text = _("Consul accepts values of at most {limit}.").format(
            limit=format_size(StoreKind.CONSUL.max_value_bytes)
        )
        raise InvalidInput(text, field="value")
    content = {"Value": b64encode(value).decode(), "Flags": write.flags}
    if not write.lease:
        return [_operation("set", write.key, **content)]
    lock = _operation("lock", write.key, Session=lease_to_session_id(write.lease), **content)
    holder = current[to_bytes(write.key)].lease
    if holder in (0, write.lease):
        return [lock]
    return [_operation("unlock", write.key, Session=lease_to_session_id(holder)), lock]


def _operation(verb: str, key: str | bytes, **fields: object) -> ConsulOperation:
    return {"KV": {"Verb": verb, "Key": consul_name(key), **fields}}


def _encode(operations: Sequence[ConsulOperation]) -> bytes:
    if len(operations) > MAX_OPERATIONS:
        text = _("Consul accepts at most {limit} operations in one transaction, including its conditions.")
        raise InvalidInput(
            text.format(limit=MAX_OPERATIONS), hint=_("Nothing was written. Change fewer keys at a time.")
        )
    return json.dumps(operations, ensure_ascii=False, separators=(",", ":")).encode()
