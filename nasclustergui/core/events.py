"""Events for the timeline, and problems for the overall status."""

from collections.abc import Iterable
from dataclasses import dataclass
from enum import IntEnum, StrEnum
from typing import Protocol

from nasclustergui.core.stored import stored_as


class Severity(IntEnum):
    """A severity level; higher is worse. `name.lower()` is the name of the matching state in the theme."""

    OK = 0
    INFO = 1
    BUSY = 2
    UNKNOWN = 3
    WARN = 4
    CRITICAL = 5


class _HasSeverity(Protocol):
    @property
    def severity(self) -> Severity: ...


def sort_by_severity[Rated: _HasSeverity](items: Iterable[Rated]) -> tuple[Rated, ...]:
    """Return the most severe items first, keeping the order of equal ones."""
    return tuple(sorted(items, key=lambda item: -item.severity))


class Urgency(IntEnum):
    """Orders problems of equal severity; higher is listed first. The aim is to put a cause above its symptoms."""

    HOUSEKEEPING = -1  # The application's own maintenance, which anything else precedes.
    NORMAL = 0
    CAUSES_OTHER_PROBLEMS = 1
    SERVICE_OUTAGE = 2  # Such as files that clients cannot access, or a lost quorum.
    STATUS_STALE = 3  # A subsystem can no longer be read, so its other problems may be outdated.
    NODE_BLOCKED = 4  # A node hangs, or its login fails like that of all other nodes.
    CLUSTER_BLOCKED = 5  # No node responds, or no login succeeds and this node's host key is not trusted.


class Resolution(StrEnum):
    """How a condition ends. It decides how long a plan waits for it; see `core/patience.py`."""

    AUTOMATIC = "automatic"  # By itself, like a heal.
    UNCERTAIN = "uncertain"  # It may, like a daemon that is either starting or broken.
    MANUAL = "manual"  # Only through an administrator, like a split-brain.


@dataclass(frozen=True)
class Action:
    """What a problem's button does. The window routes it to the page or dialog that handles it.

    Attributes:
        id: Identifies a tool, plan or query, such as "gluster.heal".
        subject: The volume, node or member that it applies to, or "".
        label: The translated button label. It ends in "…" if a dialog opens first.
    """

    id: str
    subject: str
    label: str

    @property
    def command(self) -> str:
        """The action as a command string, such as "gluster.heal:data"."""
        return f"{self.id}:{self.subject}" if self.subject else self.id


@stored_as(silenced_with_nodes="nodes", advice="todo", silence_reason="quiet")
@dataclass(frozen=True)
class Problem:
    """A condition that needs attention.

    Attributes:
        key: Stable while the problem lasts, so that its age can be tracked, such as
            "gluster/data/brick/node3:/bricks/d1".
        title: A one-line summary.
        text: What it means for clients and what would make it worse.
        advice: The recommended steps.
        action: Its button, or None if the application has nothing to offer.
        subject: The affected node, volume or service.
        since: The Unix time when it began, if the service reports it. Otherwise the session uses the time it was first
            seen.
        urgency: Orders problems of equal severity, highest first. See `Urgency` for the levels.
        unreachable_node: The node that this problem reports as unreachable. Its workload determines the severity.
        hidden_by_outage_of: A node whose outage would explain the problem, which is then not shown separately.
        silenced_with_nodes: The nodes whose faults fully explain the problem. Silencing them silences it too.
        silence_reason: A sentence on why the problem is silenced. If set, the problem is only informational.
        caused_by_nodes: The nodes whose joint outage would explain the problem. While they are down, it is listed
            as a consequence of that outage.
        caused_by_problems: The keys of problems that would each explain this one. It is listed as a consequence of
            the first that exists.
        due_to_maintenance: Whether it is a running maintenance, or is expected because of one.
        covered_paths: The node and path of directories whose disk space it reports on. The nodes' own warnings about
            these disks are then left out.
        object_paths: The objects that it affects, besides those that `Subsystem.problem_objects` derives from its key.
        resolution: Whether it ends by itself. A problem that is BUSY always does.
        fails_clients: Whether clients are not served while it is critical, although it is not ranked as an outage and
            no probe may be left to fail.
    """

    key: str
    severity: Severity
    title: str
    text: str = ""
    advice: tuple[str, ...] = ()
    action: Action | None = None
    subject: str = ""
    since: float | None = None
    urgency: int = Urgency.NORMAL
    unreachable_node: str = ""
    hidden_by_outage_of: str = ""
    silenced_with_nodes: tuple[str, ...] = ()
    silence_reason: str = ""
    caused_by_nodes: tuple[str, ...] = ()
    caused_by_problems: tuple[str, ...] = ()
    due_to_maintenance: bool = False
    covered_paths: tuple[tuple[str, str], ...] = ()
    object_paths: tuple[str, ...] = ()
    resolution: Resolution = Resolution.UNCERTAIN
    fails_clients: bool = False

    @property
    def resolves_itself(self) -> bool:
        return self.resolution is Resolution.AUTOMATIC or self.severity is Severity.BUSY

    @property
    def is_outage(self) -> bool:
        """Whether at least some clients are not served."""
        return self.severity is Severity.CRITICAL and (self.fails_clients or self.urgency == Urgency.SERVICE_OUTAGE)


class TimelineEventKind(StrEnum):
    """Identifies an event in every language. The values are stored in the timeline and in recordings."""

    OTHER = "other"
    ALL_RESOLVED = "all-resolved"  # The cluster's last problem has ended.


_LEGACY_RESOLVED_TITLES = ("All problems resolved", "Alle Probleme behoben")


def parse_event_kind(stored: object, title: str) -> TimelineEventKind:
    """Return the kind of a stored event. Earlier releases stored none; unknown kinds count as `OTHER`."""
    if stored is None and title in _LEGACY_RESOLVED_TITLES:
        return TimelineEventKind.ALL_RESOLVED
    return next((kind for kind in TimelineEventKind if kind == stored), TimelineEventKind.OTHER)


@dataclass(frozen=True)
class Event:
    """Something that happened. `at` is the Unix time on the workstation's clock."""

    at: float
    severity: Severity
    title: str
    text: str = ""
    subject: str = ""
    kind: TimelineEventKind = TimelineEventKind.OTHER
