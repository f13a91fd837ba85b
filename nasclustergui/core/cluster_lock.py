"""The state of the cluster lock: who holds it, or why it is unavailable."""

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.i18n import _
from nasclustergui.core.stored import stored_as
from nasclustergui.core.units import short_time


@stored_as(
    plan_title="title",
    other_plan_count="more",
    user="who",
    instance_id="instance",
    resource_path="lane",
    plan_id="plan",
)
@dataclass(frozen=True)
class LockHolder:
    """The holder of the cluster lock.

    Attributes:
        user: For example "anna@desk-3".
        instance_id: The ID of the holder's process, which is new at each start.
        plan_title: The title of its longest-running plan.
        resource_path: That plan's first resource path.
        plan_id: That plan's ID in the audit log.
        started_at: Unix time on the holder's clock, or 0.0 if unknown.
        other_plan_count: The number of other plans that the same process is running.
        create_revision: The revision of the lock's key, which distinguishes one acquisition from the next.
    """

    user: str
    instance_id: str
    plan_title: str = ""
    resource_path: str = ""
    plan_id: str = ""
    started_at: float = 0.0
    other_plan_count: int = 0
    create_revision: int = 0

    @property
    def description(self) -> str:
        """A description such as "anna@desk-3 is running “Heal volume data” (since 14:02:11)." """
        user = _("Someone") if self.user == _("someone") else self.user
        return _("{who} is running “{title}” (since {time}).").format(
            who=user, title=self.plan_title, time=short_time(self.started_at or None)
        )


class LockState(StrEnum):
    UNKNOWN = "unknown"  # Not read yet.
    FREE = "free"
    HELD_BY_US = "ours"
    HELD_BY_OTHER = "taken"
    UNAVAILABLE = "missing"  # No store, no response or no permission.


@dataclass(frozen=True)
class LockStatus:
    """The current state of the lock.

    `holder` is set for OURS and HELD_BY_OTHER, and `unavailable_reason` explains UNAVAILABLE in a sentence.
    `is_configured` is False for a cluster without a key-value store.
    """

    state: LockState = LockState.UNKNOWN
    holder: LockHolder | None = None
    unavailable_reason: str = ""
    is_configured: bool = True

    @property
    def is_out_of_order(self) -> bool:
        """Whether the cluster has a lock that cannot be taken, which deserves a warning."""
        return self.state is LockState.UNAVAILABLE and self.is_configured
