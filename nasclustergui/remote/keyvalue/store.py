"""The interface that the clients of etcd and Consul share. docs/design/key-value.md lists where they differ."""

from collections.abc import Callable, Sequence
from typing import Protocol

from nasclustergui.core.errors import StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.keyvalue.leases import LeaseKeeper, Leases
from nasclustergui.remote.keyvalue.types import Compare, KeyValue, Listing, OnEvents, OnState, Operation, TxnResult


class Watch(Protocol):
    """A running watch. It ends at the latest when its store is closed."""

    @property
    def ended(self) -> bool:
        """Whether delivery has ended."""

    def stop(self) -> None:
        """Request a stop, without waiting."""


class KeyValueStore(Leases, Protocol):
    """The keys of one etcd cluster or Consul datacenter. Thread-safe.

    Calls block for up to `timeout_seconds`, so never make one on the GUI thread. They raise StoreError (with
    `outcome_unknown` set if a write may have happened), InvalidInput for a key or size that the store does not accept,
    and Cancelled.

    Consul's key "a/b" is "/a/b" here, its indexes are revisions, and its sessions are leases.
    """

    @property
    def kind(self) -> StoreKind:
        """Which store this is, with its capabilities and limits."""

    def get(self, key: str | bytes, *, timeout_seconds: float = ..., job: Job | None = None) -> KeyValue | None:
        """Read a key linearizably, or return None if it does not exist."""

    def get_prefix(
        self, prefix: str | bytes, *, limit: int = 0, timeout_seconds: float = ..., job: Job | None = None
    ) -> Listing:
        """Read the keys with a prefix from a single revision. `limit` 0 means all."""

    def count_and_revision(
        self, prefix: str | bytes, *, timeout_seconds: float = ..., job: Job | None = None
    ) -> tuple[int, int]:
        """Return the number of keys with the prefix, and the revision."""

    def put(
        self,
        key: str | bytes,
        value: str | bytes,
        *,
        lease: int = 0,
        timeout_seconds: float = ...,
        job: Job | None = None,
    ) -> int:
        """Write a key unconditionally and return the revision."""

    def txn(
        self,
        compare: Sequence[Compare],
        success: Sequence[Operation],
        failure: Sequence[Operation] = (),
        *,
        timeout_seconds: float = ...,
        job: Job | None = None,
    ) -> TxnResult:
        """Atomically run `success` if all comparisons hold, otherwise `failure`, which may only read.

        The result's revision is 0 if the store does not report it, as Consul does not for deletions.
        """

    def watch_prefix(
        self,
        prefix: str | bytes,
        on_events: OnEvents,
        on_state: OnState = ...,
        start_revision: int | None = None,
        *,
        with_previous: bool = False,
    ) -> Watch:
        """Watch the keys with a prefix, from `start_revision` or from now on. Does not block.

        With `with_previous`, events include the previous value. To miss nothing, list the keys first and watch from
        `listing.revision + 1`; list them again on a COMPACTED state.
        """

    def grant_lease(self, ttl: int, *, timeout_seconds: float = ..., job: Job | None = None) -> int:
        """Grant a lease and return its ID. Unless it is renewed, it ends after `ttl` seconds or later."""

    def grant_renewing_lease(
        self, ttl: int, *, avoid_node: str = "", timeout_seconds: float = ..., job: Job | None = None
    ) -> LeaseKeeper:
        """Grant a lease and keep renewing it until the keeper or the store is closed.

        `avoid_node` names a node that may go down, for a store whose leases belong to a node.
        """


def retry_if_outcome_unknown[T](request: Callable[[], T]) -> T:
    """Call the function, and retry once if the outcome is unknown."""
    try:
        return request()
    except StoreError as error:
        if not error.outcome_unknown:
            raise
        return request()
