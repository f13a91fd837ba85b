"""Reads leases, locks, elections, services and heartbeats. A part that is not readable does not hide the others."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError, StoreError
from nasclustergui.core.job import Job
from nasclustergui.remote.etcd.client import read_page
from nasclustergui.remote.etcd.leases import LeaseInfo
from nasclustergui.remote.keyvalue.types import KeyValue, printable
from nasclustergui.subsystems.etcd.coordination.model import (
    NODES_PREFIX,
    SERVICES_PREFIX,
    Contender,
    ContenderQueue,
    CoordinationState,
    lock_or_election_name,
    parse_heartbeats,
    parse_services,
)
from nasclustergui.subsystems.etcd.store import EtcdHandle

MAX_LEASES = 500
_PARALLEL_REQUESTS = 8
_READ_TIMEOUT = 4.0


class _LeaseListing(NamedTuple):
    keys_by_lease: Mapping[int, tuple[bytes, ...]]  # the keys that are known so far
    error: NasError | None = None
    is_partial: bool = False


def read_coordination(store: EtcdHandle, job: Job) -> CoordinationState:
    """Read all coordination data. Raises Cancelled, or StoreError if no part can be read."""
    now = wall_time()
    no_items: tuple[KeyValue, ...] = ()
    keys_by_lease, leases_error, is_partial = _list_leases(store, job)
    leases = _read_live_leases(store, dict(sorted(keys_by_lease.items())[:MAX_LEASES]), job)
    services, services_error = _try_read(partial(_read_prefix, store, SERVICES_PREFIX, job), no_items)
    heartbeats, heartbeats_error = _try_read(partial(_read_prefix, store, NODES_PREFIX, job), no_items)
    if leases_error is not None and services_error is not None and heartbeats_error is not None:
        raise leases_error
    by_id = {info.id: info for info in leases}
    return CoordinationState(
        read_at=now,
        leases=leases,
        contender_queues=_read_queues(store, leases, job),
        services=parse_services(services),
        heartbeats=parse_heartbeats(heartbeats, by_id),
        leases_error=leases_error,
        services_error=services_error,
        heartbeats_error=heartbeats_error,
        omitted_lease_count=max(0, len(keys_by_lease) - MAX_LEASES),
        only_readable_leases=is_partial,
    )


def _list_leases(store: EtcdHandle, job: Job) -> _LeaseListing:
    """List the leases. If that is denied, derive them from the readable keys."""
    try:
        return _LeaseListing(dict.fromkeys(store.admin_client().leases(timeout_seconds=_READ_TIMEOUT, job=job), ()))
    except StoreError as list_error:
        if not list_error.permission_denied:
            return _LeaseListing({}, list_error)
        leased_keys, error = _try_read(partial(read_leased_keys, store, job), default=None)
        return _LeaseListing(leased_keys or {}, list_error if error else None, is_partial=True)
    except NasError as error:
        return _LeaseListing({}, error)


def read_contender_queue(store: EtcdHandle, name: str, job: Job) -> ContenderQueue:
    """Read the lock or election with this name, which may have no contenders. Raises StoreError."""
    prefix = name.encode("utf-8", "surrogateescape") + b"/"
    return _build_queue(
        prefix[:-1], store.client.get_prefix(prefix, timeout_seconds=_READ_TIMEOUT, job=job).items, leases={}
    )


def read_lease(store: EtcdHandle, lease: int, job: Job) -> LeaseInfo:
    """Read a lease, without its keys if they are not readable. Raises StoreError."""
    try:
        return store.admin_client().time_to_live(lease, timeout_seconds=_READ_TIMEOUT, job=job)
    except NasError:
        return store.admin_client().time_to_live(lease, keys=False, timeout_seconds=_READ_TIMEOUT, job=job)


def _read_prefix(store: EtcdHandle, prefix: bytes, job: Job) -> tuple[KeyValue, ...]:
    return store.client.get_prefix(prefix, timeout_seconds=_READ_TIMEOUT, job=job).items


def _read_live_leases(
    store: EtcdHandle, keys_by_lease: Mapping[int, tuple[bytes, ...]], job: Job
) -> tuple[LeaseInfo, ...]:
    """Read the leases that are still alive. Where etcd lists no keys, use the known ones."""
    with ThreadPoolExecutor(_PARALLEL_REQUESTS, "etcd-leases") as pool:
        results = list(
            pool.map(lambda lease: _try_read(partial(read_lease, store, lease, job), default=None)[0], keys_by_lease)
        )
    leases = (info for info in results if info is not None and info.remaining_ttl >= 0)
    return tuple(replace(info, keys=info.keys or keys_by_lease[info.id]) for info in leases)


def _read_queues(store: EtcdHandle, leases: tuple[LeaseInfo, ...], job: Job) -> tuple[ContenderQueue, ...]:
    """Find locks and elections among the leases' keys. Every queue entry has a lease, so no key scan is needed."""
    entries = {(lock_or_election_name(key, info.id), key, info.id) for info in leases for key in info.keys}
    by_id = {info.id: info for info in leases}
    queues = []
    for name in sorted({name for name, _key, _lease in entries if name}):
        no_items: tuple[KeyValue, ...] = ()
        items, error = _try_read(partial(_read_prefix, store, name + b"/", job), no_items)
        if error is not None:
            items = tuple(KeyValue(key, lease=lease) for queue, key, lease in sorted(entries) if queue == name)
        queues.append(replace(_build_queue(name, items, by_id), error=str(error) if error else ""))
    return tuple(queue for queue in queues if queue.contenders)


def _build_queue(name: bytes, items: Iterable[KeyValue], leases: Mapping[int, LeaseInfo]) -> ContenderQueue:
    entries = [kv for kv in items if lock_or_election_name(kv.key, kv.lease) == name]
    contenders = tuple(
        _build_contender(kv, leases.get(kv.lease)) for kv in sorted(entries, key=lambda kv: kv.create_revision)
    )
    return ContenderQueue(printable(name), contenders)


def _build_contender(kv: KeyValue, info: LeaseInfo | None) -> Contender:
    remaining, granted = (info.remaining_ttl, info.granted_ttl) if info else (None, None)
    return Contender(
        key=kv.key,
        lease=kv.lease,
        create_revision=kv.create_revision,
        value=kv.value,
        remaining_ttl=remaining,
        granted_ttl=granted,
    )


def _try_read[T](read: Callable[[], T], default: T) -> tuple[T, NasError | None]:
    try:
        return read(), None
    except NasError as error:
        return default, error


_MAX_SCANNED_KEYS = 50_000  # 10,000 keys take about 0.1 s


def read_leased_keys(store: EtcdHandle, job: Job) -> Mapping[int, tuple[bytes, ...]]:
    """Return the keys by lease, among those that this user may read. Raises StoreError."""
    by_lease: defaultdict[int, list[bytes]] = defaultdict(list)
    budget = _MAX_SCANNED_KEYS
    for span in store.readable_ranges(job).ranges:
        page = read_page(store.client, span.start, span.end, limit=budget, keys_only=True, job=job)
        for kv in page.items:
            if kv.lease:
                by_lease[kv.lease].append(kv.key)
        budget -= len(page.items)
        if budget <= 0:
            break
    return {lease: tuple(keys) for lease, keys in by_lease.items()}
