"""The cluster lock as the executor and the window see it. Loaded at startup, so the lock is imported on first use."""

import platform
from collections.abc import Callable
from functools import cached_property
from typing import TYPE_CHECKING

from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.execution.guard import LockHandle

if TYPE_CHECKING:
    from nasclustergui.keyvalue.cluster_lock.lock import ClusterLock, LockObserver
    from nasclustergui.remote.keyvalue.store import KeyValueStore


class StoreLockGuard:
    """The cluster lock, a key that keeps two administrators from running plans at the same time."""

    def __init__(
        self, kind: StoreKind, store: Callable[[], KeyValueStore], *, user: str, show_lock_action: str
    ) -> None:
        """`store` may block: it prompts for a password once."""
        self._kind = kind
        self._store = store
        self._administrator = f"{user}@{platform.node().partition('.')[0]}"
        self.on_change: Callable[[], None] = lambda: None
        self.show_lock_action = show_lock_action

    @cached_property
    def _lock(self) -> ClusterLock:
        from nasclustergui.keyvalue.cluster_lock.lock import ClusterLock

        return ClusterLock(self._store, self._administrator)

    @cached_property
    def _observer(self) -> LockObserver:
        from nasclustergui.keyvalue.cluster_lock.lock import LockObserver

        return LockObserver(self._lock.instance_id)

    @property
    def lock_status(self) -> LockStatus:
        """The last known state of the lock. Does no I/O."""
        return self._observer.status if "_observer" in self.__dict__ else LockStatus()

    def plan_break_lock(self, cluster: str) -> Plan:
        """Plan breaking the lock of its current holder."""
        from nasclustergui.keyvalue.cluster_lock.model import plan_break_lock

        if (holder := self.lock_status.holder) is None:
            raise InvalidInput(_("The cluster lock is not held."))
        return plan_break_lock(holder, cluster, self._kind)

    def acquire(self, plan: Plan, job: Job, wait: float | None) -> LockHandle:
        """Acquire the lock for a plan. Raises PlanOutdated if the cluster now keeps its lock in the other store."""
        from nasclustergui.keyvalue.store_marker import is_store_retired, store_switched_error

        hold = self._lock.acquire(plan, job, wait)
        try:
            if hold.tenure is not None and is_store_retired(self._store(), job):
                raise store_switched_error(self._kind)
        except BaseException:
            hold.release()
            raise
        return hold

    def read(self, job: Job) -> LockStatus:
        """Read the current lock holder. Raises any error from connecting to the store."""
        return self._observer.read(self._store(), job)

    def refresh(self, has_leader: bool, job: Job) -> None:
        """Update the lock state after the store was read. Without a leader it cannot be read reliably."""
        if has_leader:
            self.read(job)
        else:
            self.mark_unavailable(_("{store} has no leader.").format(store=self._kind.label))

    def reset(self) -> None:
        """Discard the known lock state."""
        self.__dict__.pop("_observer", None)

    def mark_unavailable(self, reason: str) -> None:
        """Mark the lock as unavailable, with a sentence as the reason."""
        self._observer.mark_unavailable(reason)

    def start_watch(self, client: KeyValueStore, request_refresh: Callable[[], None]) -> None:
        """Watch the lock until the client is closed. `request_refresh` asks for an early reading."""
        self._observer.start_watch(client, lambda: self.on_change(), request_refresh)

    @property
    def is_held(self) -> bool:
        """Whether a plan of this instance holds the lock."""
        return "_lock" in self.__dict__ and self._lock.is_held

    def close(self) -> None:
        """Release the lock if a plan still holds it. May block briefly."""
        if self.is_held:
            self._lock.close()
