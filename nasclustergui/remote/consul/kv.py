"""Consul's keys and sessions as a `KeyValueStore`, which documents the methods."""

import threading
from collections.abc import Sequence
from dataclasses import replace
from http import HTTPStatus
from weakref import WeakSet

from nasclustergui.core.errors import Cancelled
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.consul.client import DEFAULT_TIMEOUT, ConsulClient, combined_error
from nasclustergui.remote.consul.errors import ConsulError
from nasclustergui.remote.consul.kv_access import KeyVisibility, read_visibility
from nasclustergui.remote.consul.kv_format import lease_to_session_id, session_to_lease_id, translate_parse_errors
from nasclustergui.remote.consul.kv_requests import KeyRequests
from nasclustergui.remote.consul.kv_txn import run_transaction
from nasclustergui.remote.consul.kv_watch import ConsulKeyWatch
from nasclustergui.remote.keyvalue.leases import LeaseKeeper
from nasclustergui.remote.keyvalue.types import (
    Compare,
    KeyValue,
    Listing,
    OnEvents,
    OnState,
    Operation,
    Put,
    TxnResult,
    to_bytes,
)

MIN_SESSION_TTL = 10  # Seconds; Consul's default for session_ttl_min.
SESSION_NAME = "nasclustergui"


class ConsulStore:
    """The keys of one datacenter, by default the agents' own. Creating it does no I/O. Thread-safe."""

    kind = StoreKind.CONSUL

    def __init__(self, client: ConsulClient, datacenter: str = "") -> None:
        self._client = client
        self.datacenter = datacenter
        self._workers: WeakSet[ConsulKeyWatch | LeaseKeeper] = WeakSet()
        self._mutex = threading.Lock()
        self._closed = False

    def get(
        self, key: str | bytes, *, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None
    ) -> KeyValue | None:
        return self._requests(timeout_seconds, job).read_key(to_bytes(key))

    def get_prefix(
        self, prefix: str | bytes, *, limit: int = 0, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None
    ) -> Listing:
        listing = self._requests(timeout_seconds, job).read_prefix(to_bytes(prefix))
        return replace(listing, items=listing.items[:limit], more=True) if 0 < limit < listing.total else listing

    def count_and_revision(
        self, prefix: str | bytes, *, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None
    ) -> tuple[int, int]:
        listing = self._requests(timeout_seconds, job).read_prefix(to_bytes(prefix), keys_only=True)
        return listing.total, listing.revision

    def visibility(self, prefix: bytes, job: Job) -> KeyVisibility:
        """Return whether the token sees all keys under a prefix."""
        return read_visibility(self._requests(job=job), prefix)

    def put(
        self,
        key: str | bytes,
        value: str | bytes,
        *,
        lease: int = 0,
        timeout_seconds: float = DEFAULT_TIMEOUT,
        job: Job | None = None,
    ) -> int:
        return self.txn([], [Put(key, value, lease)], timeout_seconds=timeout_seconds, job=job).revision

    def txn(
        self,
        compare: Sequence[Compare],
        success: Sequence[Operation],
        failure: Sequence[Operation] = (),
        *,
        timeout_seconds: float = DEFAULT_TIMEOUT,
        job: Job | None = None,
    ) -> TxnResult:
        return run_transaction(self._requests(timeout_seconds, job), compare, success, failure)

    def watch_prefix(
        self,
        prefix: str | bytes,
        on_events: OnEvents,
        on_state: OnState = lambda _state: None,
        start_revision: int | None = None,
        *,
        with_previous: bool = False,
    ) -> ConsulKeyWatch:
        watch = ConsulKeyWatch(
            self._requests(),
            to_bytes(prefix),
            on_events=on_events,
            on_state=on_state,
            start_revision=start_revision,
            with_previous=with_previous,
        )
        return self._stop_on_close(watch)

    def grant_lease(
        self, ttl: int, *, avoid_node: str = "", timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None
    ) -> int:
        """Create a session that deletes its keys when it ends.

        It depends on no health check, but Consul still ends it if its agent leaves the cluster.
        """
        session = {
            "Name": SESSION_NAME,
            "TTL": f"{max(ttl, MIN_SESSION_TTL)}s",
            "Behavior": "delete",
            "LockDelay": "0s",
            "Checks": [],
        }
        errors = []
        for node in sorted(self._client.agent_names(), key=lambda name: name == avoid_node):
            requests = replace(self._requests(timeout_seconds, job), client=self._client.for_node(node))
            try:
                response = requests.put("/v1/session/create", session, idempotent=True)  # A surplus one expires.
            except ConsulError as error:  # Permissions for sessions are granted per node, so try the others too.
                errors.append(error)
            else:
                with translate_parse_errors():
                    return session_to_lease_id(response.json()["ID"])
        raise next((error for error in errors if error.request_rejected), combined_error(errors))

    def grant_renewing_lease(
        self, ttl: int, *, avoid_node: str = "", timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None
    ) -> LeaseKeeper:
        lease = self.grant_lease(ttl, avoid_node=avoid_node, timeout_seconds=timeout_seconds, job=job)
        return self._stop_on_close(LeaseKeeper(self, lease, max(ttl, MIN_SESSION_TTL)))

    def keep_alive(self, lease: int, *, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None) -> int:
        path = f"/v1/session/renew/{lease_to_session_id(lease)}"
        response = self._requests(timeout_seconds, job).put(
            path, allowed_statuses=(HTTPStatus.NOT_FOUND,), idempotent=True
        )
        if response.status == HTTPStatus.NOT_FOUND:
            return 0
        with translate_parse_errors():
            return int(response.json()[0]["TTL"].removesuffix("s"))

    def revoke(self, lease: int, *, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None) -> None:
        self._requests(timeout_seconds, job).put(f"/v1/session/destroy/{lease_to_session_id(lease)}", idempotent=True)

    def close(self) -> None:
        """Stop all watches and renewals, without waiting."""
        with self._mutex:
            self._closed = True
            workers = list(self._workers)
        for worker in workers:
            worker.stop()

    def _requests(self, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None) -> KeyRequests:
        if self._closed:
            raise Cancelled
        return KeyRequests(self._client, self.datacenter, timeout_seconds, job)

    def _stop_on_close[Worker: (ConsulKeyWatch, LeaseKeeper)](self, worker: Worker) -> Worker:
        with self._mutex:
            self._workers.add(worker)
            if self._closed:
                worker.stop()
        return worker
