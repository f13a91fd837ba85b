"""Interfaces for the cluster lock, which keeps two administrators from making changes at the same time."""

from collections.abc import Callable
from typing import Protocol

from nasclustergui.core.cluster_lock import LockState, LockStatus
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan


class LockHandle(Protocol):
    """The cluster lock, as held for one plan."""

    def ensure_held(self, job: Job) -> None:
        """Confirm between two steps that the lock is still held, reacquiring it if it expired and is free.

        Raises LockLost. If the state of the lock is unknown, the job gets a notice and continues.
        """

    def release(self) -> None:
        """Release the lock. Never raises, and blocks for at most 2 s."""


class ClusterLockGuard(Protocol):
    """Provides the cluster lock.

    Attributes:
        on_change: Called from a background thread when anyone takes or releases the lock. Set it before the session
            starts.
        show_lock_action: The ID of the action that shows the lock.
    """

    on_change: Callable[[], None]
    show_lock_action: str

    @property
    def lock_status(self) -> LockStatus:
        """The last known state of the lock. Does no I/O."""

    def plan_break_lock(self, cluster: str) -> Plan:
        """Plan to take the lock away from its last known holder."""

    def acquire(self, plan: Plan, job: Job, wait: float | None) -> LockHandle:
        """Acquire the lock, waiting up to `wait` seconds, or until the job is cancelled if that is None.

        Raises LockHeld or Cancelled. If the lock is unavailable (no store, no response, no permission), this returns
        within 3 s and the plan runs without it, with a notice in the job.
        """


class NullLockHandle:
    """Stands in for a lock that is not held."""

    def ensure_held(self, job: Job) -> None:
        """Do nothing."""

    def release(self) -> None:
        """Do nothing."""


class NullLockGuard:
    """The guard of a cluster that has no lock. `reason` gives the reason as a sentence.

    Plans warn of the missing lock only if one `is_configured`.
    """

    def __init__(self, reason: str, *, is_configured: bool = True) -> None:
        self.lock_status = LockStatus(LockState.UNAVAILABLE, unavailable_reason=reason, is_configured=is_configured)
        self.on_change: Callable[[], None] = lambda: None
        self.show_lock_action = ""

    def plan_break_lock(self, cluster: str) -> Plan:
        raise InvalidInput(self.lock_status.unavailable_reason)

    def acquire(self, plan: Plan, job: Job, wait: float | None) -> LockHandle:
        if self.lock_status.is_out_of_order:
            job.add_notice(lock_unavailable_text(self.lock_status.unavailable_reason))
        return NullLockHandle()


def lock_unavailable_text(reason: str) -> str:
    """Return the notice that the lock is unavailable. `reason` is a sentence."""
    return f"{_('Cluster lock unavailable.')} {reason}"
