"""Acquires, renews and releases the cluster lock on behalf of all plans of this application instance."""

import threading
import time
import uuid
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum
from typing import TYPE_CHECKING

from nasclustergui.core.clock import wall_time
from nasclustergui.core.cluster_lock import LockHolder, LockState, LockStatus
from nasclustergui.core.errors import Cancelled, LockHeld, LockLost, NasError, StoreError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.plan_json import plan_id
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.execution.guard import lock_unavailable_text
from nasclustergui.keyvalue.cluster_lock.model import (
    LAST_HOLDER_KEY,
    LOCK_KEY,
    LOCK_TTL,
    RunningPlan,
    parse_holder,
    serialize_holder,
)
from nasclustergui.remote.keyvalue.store import retry_if_outcome_unknown
from nasclustergui.remote.keyvalue.types import Compare, CompareTarget, EventKind, Get, Put, WatchStateKind

if TYPE_CHECKING:
    from nasclustergui.remote.keyvalue.leases import LeaseKeeper
    from nasclustergui.remote.keyvalue.store import KeyValueStore, Watch
    from nasclustergui.remote.keyvalue.types import KeyValue, Operation, WatchEvent, WatchState


ACQUIRE_TIMEOUT = 3.0  # seconds that a plan waits for the store before it runs without the lock
_LATE_ACQUIRE_TIMEOUT = 1.0  # the same, for retries between the steps of such a plan
_RETRY_DELAY = 5.0  # seconds before an unresponsive store is tried again between steps
POLL_INTERVAL = 0.5  # seconds between attempts while another instance holds the lock


class ClusterLock:
    """The lock that lets only one application instance change the cluster at a time.

    It is held as long as any plan of this instance runs. Those plans wait for each other only if they change the same
    resources. Thread-safe; `acquire` and the methods of its result may block for up to `ACQUIRE_TIMEOUT`.
    """

    def __init__(self, client: Callable[[], KeyValueStore], user: str) -> None:
        """`client` may prompt for a password or token. `user` is "user@host"."""
        self.client = client
        self._owner = LockOwner(user, uuid.uuid4().hex)
        self._mutex = threading.Lock()
        self._tenure: LockTenure | None = None

    @property
    def instance_id(self) -> str:
        """The ID of this application instance, as in `LockHolder.instance_id`."""
        return self._owner.instance

    @property
    def is_held(self) -> bool:
        """Whether a plan is currently running under the lock."""
        return self._tenure is not None

    def acquire(self, plan: Plan, job: Job, wait: float | None) -> ClusterLockHandle:
        """Acquire the lock for a plan, waiting up to `wait` seconds (None: indefinitely) for another holder."""
        first_resource = plan.first_locked_resource
        running = RunningPlan(plan.title, first_resource, plan_id(plan), wall_time())
        deadline = None if wait is None else time.monotonic() + wait
        hold = ClusterLockHandle(self, running)
        waited = False
        while True:
            try:
                self.enter(hold, job, ACQUIRE_TIMEOUT)
                break
            except LockHeld as taken:
                if deadline is not None and time.monotonic() >= deadline:
                    raise
                waited = True
                _report_waiting(job, str(taken))
            except NasError as error:
                if not waited:  # once another holder was seen, an outage does not mean that its plan has ended
                    job.add_notice(lock_unavailable_text(str(error)))
                    break
            job.sleep(POLL_INTERVAL)
        job.waiting_for_text = ""
        return hold

    def enter(self, hold: ClusterLockHandle, job: Job, timeout: float) -> LockTenure:
        """Acquire the lock, or share it if this instance already holds it. Raises LockHeld, NasError or Cancelled."""
        with self._mutex:
            client = self.client()
            deadline = time.monotonic() + timeout
            hold.running_plan.started = wall_time()
            if (tenure := self._tenure) is None or not tenure.is_still_held(client, timeout, job):
                tenure = acquire_lock(client, self._owner, hold.running_plan, deadline, job=job)
                self._tenure = tenure
            hold.tenure = tenure
            tenure.join(client, hold.running_plan)
            return tenure

    def leave(self, hold: ClusterLockHandle) -> None:
        """Release a plan's share of the lock."""
        with self._mutex:
            tenure = hold.tenure
            hold.tenure = None
            if tenure is None:
                return
            if tenure is self._tenure and tenure.is_only_plan(hold.running_plan):
                self._tenure = None
            try:
                tenure.leave(self.client(), hold.running_plan)
            except NasError, Cancelled:
                tenure.leave(None, hold.running_plan)

    def close(self) -> None:
        """Release the lock at exit, even if plans are still running. Blocks for at most 1 s."""
        if (tenure := self._tenure) is not None:
            tenure.close()


class ClusterLockHandle:
    """One plan's share of the lock. `tenure` is None while the lock is unavailable."""

    def __init__(self, lock: ClusterLock, running: RunningPlan) -> None:
        self._lock = lock
        self.running_plan = running
        self.tenure: LockTenure | None = None
        self._next_try = 0.0

    def ensure_held(self, job: Job) -> None:
        """Verify between steps that the lock is still held. Raises LockLost."""
        if time.monotonic() < self._next_try:
            return
        if self.tenure is None:
            self._acquire_late(job)
            return
        try:
            status, holder = self.tenure.read_status(self._lock.client(), ACQUIRE_TIMEOUT, job)
        except NasError as error:  # continuing without the lock is better than a half-finished change
            job.add_notice(lock_unavailable_text(str(error)))
            self._next_try = time.monotonic() + _RETRY_DELAY
            return
        if status is TenureStatus.EXPIRED:
            self._reacquire(job, self.tenure)
        if status is not TenureStatus.BROKEN:
            return
        self.tenure.broken = True
        text = _("The cluster lock was broken while this plan was running.")
        if holder is not None:
            text = join_sentences(_("The cluster lock was broken."), holder.description)
        raise _lock_lost_error(text)

    def _reacquire(self, job: Job, expired: LockTenure) -> None:
        """Reacquire the lock after its lease expired (long outage, suspend), provided that nobody else has held it
        since.
        """
        try:
            tenure = self._lock.enter(self, job, ACQUIRE_TIMEOUT)
        except LockHeld as error:
            raise _lock_lost_error(join_sentences(_("The cluster lock expired."), str(error))) from error
        except NasError as error:
            job.add_notice(lock_unavailable_text(str(error)))
            return
        if expired is not tenure:
            expired.leave(None, self.running_plan)
        if (other := tenure.previous_holder) is not None:
            text = _("The cluster lock expired, and {who} ran “{title}” in the meantime.")
            raise _lock_lost_error(text.format(who=other.user, title=other.plan_title))
        job.add_notice(_("The cluster lock expired and was acquired again. Nobody else held it in the meantime."))

    def _acquire_late(self, job: Job) -> None:
        """Try to acquire the lock for a plan that started without it, such as one that repairs the store."""
        try:
            self._lock.enter(self, job, _LATE_ACQUIRE_TIMEOUT)
        except LockHeld as error:
            job.add_notice(lock_unavailable_text(str(error)))
        except NasError:
            self._next_try = time.monotonic() + _RETRY_DELAY

    def release(self) -> None:
        self._lock.leave(self)


def _report_waiting(job: Job, reason: str) -> None:
    if job.waiting_for_text != reason:
        job.waiting_for_text = reason
        message = _("Waiting: {reason}").format(reason=reason)
        job.report_progress(message)
        job.write_output("", message)


def _lock_lost_error(text: str) -> LockLost:
    return LockLost(
        text, hint=_("Check the cluster and the other administrator's change, then plan the remaining steps again.")
    )


_WRITE_TIMEOUT = 1.0  # seconds; for best-effort updates
_LEASE_RETRY_DELAY = 1.0  # seconds


@dataclass(frozen=True)
class LockOwner:
    """This application instance: "user@host" and an ID that is new at each start."""

    user: str  # The administrator, such as "anna@desk-3".
    instance: str


class TenureStatus(Enum):
    """The status of a lock that this instance acquired."""

    OURS = "ours"
    EXPIRED = "expired"  # its lease expired
    BROKEN = "broken"  # its key was deleted or replaced while the lease was alive


class LockTenure:
    """One continuous period in which this instance holds the lock.

    Attributes:
        broken: Whether somebody broke the lock.
        previous_holder: The last holder before this period, or None if that was this instance or nobody.
    """

    def __init__(
        self, owner: LockOwner, keeper: LeaseKeeper, first_value: str, previous_holder: LockHolder | None
    ) -> None:
        """`first_value` is what the acquisition wrote to the lock and to the key of the last holder."""
        self._first_value = first_value
        self._owner = owner
        self._lease_keeper = keeper
        self.previous_holder = previous_holder
        self._mutex = threading.Lock()
        self._running: list[RunningPlan] = []
        self.broken = False

    def is_only_plan(self, running: RunningPlan) -> bool:
        """Return whether this is the only plan running under the lock."""
        with self._mutex:
            return not [entry for entry in self._running if entry is not running]

    def join(self, client: KeyValueStore, running: RunningPlan) -> None:
        """Add a plan. The key names the longest-running one."""
        with self._mutex:
            if running in self._running:
                return
            self._running.append(running)
            if len(self._running) > 1:
                self._write(client)

    def leave(self, client: KeyValueStore | None, running: RunningPlan) -> None:
        """Remove a plan. After the last one, the lease is revoked, or left to expire if there is no client."""
        with self._mutex:
            if running in self._running:
                self._running.remove(running)
            if not self._running:
                self._lease_keeper.close(revoke=client is not None, timeout_seconds=_WRITE_TIMEOUT)
            elif client is not None:
                self._write(client)

    def close(self) -> None:
        """Revoke the lease now, even if plans are still running."""
        self._lease_keeper.close(timeout_seconds=_WRITE_TIMEOUT / 2)

    def replace_lost_lease(self, client: KeyValueStore) -> None:
        """Put the lock on a new lease, unless somebody else has acquired it since. Blocks while the store is down.

        A lease that ended with its node would otherwise leave the rest of a long step unprotected.
        """
        with suppress(Cancelled):
            while (running := list(self._running)) and not self.broken:
                try:
                    self._move_to_new_lease(client, running)
                except NasError:
                    time.sleep(_LEASE_RETRY_DELAY)
                else:
                    return

    def _move_to_new_lease(self, client: KeyValueStore, running: list[RunningPlan]) -> None:
        current = client.get(LOCK_KEY)
        was_broken = current is None and client.keep_alive(self._lease_keeper.id) > 0
        if was_broken or _other_holder(current, self._owner):
            return
        conditions = [
            Compare(LOCK_KEY, CompareTarget.MOD_REVISION, current.mod_revision if current else 0),
            Compare(LAST_HOLDER_KEY, CompareTarget.VALUE, self._first_value.encode()),
        ]
        value = serialize_holder(self._owner.user, self._owner.instance, running)
        keeper = client.grant_renewing_lease(LOCK_TTL, avoid_node=running[-1].affected_node)
        keeper.on_lost = self._lease_keeper.on_lost
        try:
            is_moved = client.txn(conditions, [Put(LOCK_KEY, value, keeper.id)]).succeeded
            with self._mutex:
                if is_moved and self._running:
                    self.previous_holder = None
                    self._lease_keeper = keeper
        finally:
            if self._lease_keeper is not keeper:
                keeper.close()

    def _write(self, client: KeyValueStore) -> None:
        value = serialize_holder(self._owner.user, self._owner.instance, self._running)
        is_ours = Compare(LOCK_KEY, CompareTarget.LEASE, self._lease_keeper.id)
        try:
            client.txn([is_ours], [Put(LOCK_KEY, value, self._lease_keeper.id)], timeout_seconds=_WRITE_TIMEOUT)
        except NasError:  # the key then names an outdated plan, but still the right holder
            return

    def is_still_held(self, client: KeyValueStore, seconds: float, job: Job) -> bool:
        """Return whether the lock is still held, so that another plan can share it. Raises NasError if unknown."""
        if self.broken or self._lease_keeper.lost:
            return False
        status, _holder = self.read_status(client, seconds, job)
        self.broken = status is TenureStatus.BROKEN
        return status is TenureStatus.OURS

    def read_status(
        self, client: KeyValueStore, timeout_seconds: float, job: Job
    ) -> tuple[TenureStatus, LockHolder | None]:
        """Read the lock's status and its current holder. Raises NasError if the store does not respond."""
        if self.broken:
            return TenureStatus.BROKEN, None
        deadline = time.monotonic() + timeout_seconds
        lease = self._lease_keeper.id  # it may be replaced meanwhile
        kv = client.get(LOCK_KEY, timeout_seconds=timeout_seconds, job=job)
        holder = parse_holder(kv) if kv else None
        if kv is not None and kv.lease == lease:
            return TenureStatus.OURS, holder
        if holder is not None and holder.instance_id == self._owner.instance:
            return TenureStatus.EXPIRED, None  # another plan of this instance has already reacquired it
        alive = client.keep_alive(lease, timeout_seconds=max(0.5, deadline - time.monotonic()), job=job) > 0
        return (TenureStatus.BROKEN if alive else TenureStatus.EXPIRED), holder


def acquire_lock(
    client: KeyValueStore, owner: LockOwner, running: RunningPlan, deadline: float, job: Job
) -> LockTenure:
    """Acquire the lock before `deadline` (monotonic time). Raises LockHeld, NasError or Cancelled."""
    current = client.get(LOCK_KEY, timeout_seconds=_seconds_until(deadline), job=job)
    _raise_if_held(current, owner, client.kind)
    keeper = client.grant_renewing_lease(
        LOCK_TTL, avoid_node=running.affected_node, timeout_seconds=_seconds_until(deadline), job=job
    )
    try:
        unchanged = Compare(LOCK_KEY, CompareTarget.MOD_REVISION, current.mod_revision if current else 0)
        value = serialize_holder(owner.user, owner.instance, [running])
        operations: list[Operation] = [
            Get(LAST_HOLDER_KEY),
            Put(LOCK_KEY, value, keeper.id),
            Put(LAST_HOLDER_KEY, value),
        ]
        result = retry_if_outcome_unknown(
            lambda: client.txn(
                [unchanged], operations, [Get(LOCK_KEY)], timeout_seconds=_seconds_until(deadline), job=job
            )
        )
        # the previous holder on success, else the current one
        holder_key = next((kv for entry in result.results for kv in entry), None)
        # with our lease, an ambiguous attempt succeeded
        if not result.succeeded and (holder_key is None or holder_key.lease != keeper.id):
            _raise_if_held(holder_key, owner, client.kind)
            raise StoreError(_("The holder of the cluster lock changed while it was being acquired."))
    except BaseException:
        keeper.close()
        raise
    tenure = LockTenure(owner, keeper, value, _other_holder(holder_key, owner) if result.succeeded else None)
    if client.kind.leases_belong_to_nodes:
        keeper.on_lost = lambda: tenure.replace_lost_lease(client)
    return tenure


def _other_holder(kv: KeyValue | None, owner: LockOwner) -> LockHolder | None:
    """Return the holder in the key, unless it is this instance."""
    holder = parse_holder(kv) if kv else None
    return holder if holder is not None and holder.instance_id != owner.instance else None


def _raise_if_held(kv: KeyValue | None, owner: LockOwner, store: StoreKind) -> None:
    if (holder := _other_holder(kv, owner)) is not None:
        hint = _(
            "Only one change can run at a time, so nothing was done. Let your change wait for the lock. "
            "If the application that holds the lock has stopped, the lock expires within {seconds} seconds."
        )
        raise LockHeld(holder.description, hint=hint.format(seconds=store.lease_lifetime(LOCK_TTL)))


def _seconds_until(deadline: float) -> float:
    return max(0.2, deadline - time.monotonic())


_READ_TIMEOUT = 3.0


class LockObserver:
    """Keeps the last known state of the lock in `status`. Thread-safe."""

    def __init__(self, instance: str) -> None:
        """`instance` is this instance's ID, used to recognize its own lock."""
        self._instance = instance
        self._lock = threading.Lock()
        self._revision = 0
        self.status = LockStatus()

    def read(self, client: KeyValueStore, job: Job | None = None) -> LockStatus:
        """Read the lock. An error marks it as unavailable; only Cancelled is raised."""
        known_revision = self._revision
        try:
            listing = client.get_prefix(LOCK_KEY, limit=1, timeout_seconds=_READ_TIMEOUT, job=job)
        except NasError as error:
            return self.mark_unavailable(str(error))
        kv = next((kv for kv in listing.items if kv.key == LOCK_KEY.encode()), None)
        with self._lock:
            if listing.revision < known_revision:  # the store was restored from a snapshot
                self._revision = listing.revision
        self._update(kv, listing.revision)
        return self.status

    def mark_unavailable(self, reason: str) -> LockStatus:
        """Mark the lock as unavailable, with a sentence as the reason."""
        self.status = LockStatus(LockState.UNAVAILABLE, unavailable_reason=reason)
        return self.status

    def start_watch(
        self, client: KeyValueStore, on_change: Callable[[], None], request_refresh: Callable[[], None]
    ) -> Watch:
        """Watch the lock. Calls `on_change` from another thread, and `request_refresh` when it should be read
        again.
        """

        def on_events(events: tuple[WatchEvent, ...]) -> None:
            for event in events:
                if event.kv.key == LOCK_KEY.encode():
                    deleted = event.kind is EventKind.DELETE
                    self._update(None if deleted else event.kv, event.kv.mod_revision)
            on_change()

        def on_state(state: WatchState) -> None:
            if state.kind is not WatchStateKind.LOST:
                request_refresh()

        return client.watch_prefix(LOCK_KEY, on_events, on_state)

    def _update(self, kv: KeyValue | None, revision: int) -> None:
        """Update the status, unless a newer revision has already been seen."""
        with self._lock:
            if revision < self._revision:
                return
            self._revision = revision
            if kv is None:
                self.status = LockStatus(LockState.FREE)
                return
            holder = parse_holder(kv)
            is_own_lock = holder.instance_id == self._instance
            self.status = LockStatus(LockState.HELD_BY_US if is_own_lock else LockState.HELD_BY_OTHER, holder)
