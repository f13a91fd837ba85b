"""The progress and findings of verifications. The field names are those of the nodes' reports."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

SCHEDULE_OPTION = "user.nascluster-verify"
NO_SCHEDULE = "off"  # GlusterFS cannot delete a user's option.
DEFAULT_RATE = 100  # MiB/s for each brick
MAX_RATE = 100_000
DEFAULT_HOUR = 2


class ContentScope(StrEnum):
    """The files whose content is compared."""

    ALL = "all"
    RECENT = "recent"
    NONE = "none"


class VerifyPeriod(StrEnum):
    DAILY = "daily"
    WEEKLY = "weekly"
    MONTHLY = "monthly"

    @property
    def days(self) -> int:
        return {VerifyPeriod.DAILY: 1, VerifyPeriod.WEEKLY: 7, VerifyPeriod.MONTHLY: 31}[self]


class VerifyStatus(StrEnum):
    """The values appear in JSON output."""

    UNKNOWN = "unknown"
    INTERRUPTED = "interrupted"
    RUNNING = "running"
    DIFFERENT = "different"
    PAUSED = "paused"
    NEVER = "never"
    INCOMPLETE = "incomplete"
    EQUAL = "equal"


@dataclass(frozen=True)
class VerifySchedule:
    period: VerifyPeriod
    hour: int = DEFAULT_HOUR
    content: ContentScope = ContentScope.ALL
    rate: int = DEFAULT_RATE

    @property
    def option_value(self) -> str:
        return f"{self.period},{self.hour},{self.content},{self.rate}"

    @classmethod
    def from_options(cls, options: Mapping[str, str]) -> VerifySchedule | None:
        pattern = r"(daily|weekly|monthly),(1?[0-9]|2[0-3]),(all|recent|none),([0-9]{1,6})"
        match = re.fullmatch(pattern, options.get(SCHEDULE_OPTION, ""))
        return cls(VerifyPeriod(match[1]), int(match[2]), ContentScope(match[3]), int(match[4])) if match else None


@dataclass(frozen=True)
class ReplicaScan:
    """One walk through a set. It reads the files that changed since `content_since`: all if 0, and none if None."""

    started: float
    content_since: float | None = None
    entries: int = 0
    bytes_read: int = 0


@dataclass(frozen=True)
class SetReport:
    """The summary for one set.

    Attributes:
        node: The node that has the newest report.
        scans: The unfinished ones. The last runs first.
        paused: "user", "limit" (too many differences) or "".
        requested: When the last manual or scheduled scan began.
        difference_count: Those that matter to clients.
        minor_count: The other differences.
        unreadable_count: The differences in which a brick cannot read its copy.
        rules: Identifies the rules of the comparison. Programs that compared GlusterFS's bookkeeping leave it empty.
        skipped_count: Entries that were changing or pending heal at every attempt.
        good_copy_holders: Groups of brick positions. Each has a copy that the others lack, and that may be right.
        revision: Identifies the differences.
        comparing: The path that the comparison after a heal has reached, if it has run for a while.
        error: Why the last attempt failed. The nodes try again by themselves.
    """

    node: str = ""
    sequence: int = 0
    scans: tuple[ReplicaScan, ...] = ()
    paused: str = ""
    requested: float = 0.0
    last_scan: ReplicaScan | None = None
    fully_verified: float | None = None
    difference_count: int = 0
    skipped_count: int = 0
    repaired_count: int = 0
    good_copy_holders: tuple[tuple[int, ...], ...] = ()
    revision: str = ""
    error: str = ""
    minor_count: int = 0
    unreadable_count: int = 0
    rules: str = ""
    comparing: str = ""

    @property
    def is_running(self) -> bool:
        return bool(self.scans) and not self.paused

    @property
    def can_resume(self) -> bool:
        return self.paused == "user" or bool(self.error)


@dataclass(frozen=True)
class ReplacedSummary:
    """Counts the copies that repairs have removed from a brick, or replaced on it.

    Attributes:
        removed_count: The unacknowledged ones that were removed without an administrator's request.
        removed_examples: The paths of some of those.
        revision: Identifies the list.
    """

    brick: str = ""
    listed_count: int = 0
    unacknowledged_count: int = 0
    removed_count: int = 0
    removed_examples: tuple[str, ...] = ()
    revision: str = ""


class HealWatch(StrEnum):
    """The state of a node's service that compares the copies after each heal."""

    RUNNING = "running"
    STOPPED = "stopped"
    MISSING = "missing"


@dataclass(frozen=True)
class HealIndex:
    """What an online brick has recorded about the changes that other bricks missed.

    Attributes:
        stamp: Changes whenever a heal becomes pending or ends. It is "" if that has never happened.
        is_covered: The copies were compared since then.
    """

    brick: str = ""
    stamp: str = ""
    is_covered: bool = True
    has_pending_heals: bool = False
    watch: HealWatch = HealWatch.MISSING


@dataclass(frozen=True)
class HiddenDirectory:
    """A directory that the bricks have, but that a mount or the NFS server on `node` has failed to open."""

    node: str = ""
    path: str = ""


@dataclass(frozen=True)
class ReplicaVerification:
    """The reports of a volume in the order of its sets. There are none until they have been read."""

    sets: tuple[SetReport, ...] = ()
    is_overdue: bool = False
    read_error: str = ""
    replaced: tuple[ReplacedSummary, ...] = ()
    heal_indexes: tuple[HealIndex, ...] = ()
    hidden_directories: tuple[HiddenDirectory, ...] = ()

    @property
    def difference_count(self) -> int:
        return sum(report.difference_count for report in self.sets)

    @property
    def minor_count(self) -> int:
        return sum(report.minor_count for report in self.sets)

    @property
    def unacknowledged_count(self) -> int:
        return sum(summary.unacknowledged_count for summary in self.replaced)

    @property
    def skipped_count(self) -> int:
        return sum(report.skipped_count for report in self.sets)

    @property
    def error(self) -> str:
        return next((report.error for report in self.sets if report.error), "")

    @property
    def is_running(self) -> bool:
        return any(report.is_running for report in self.sets)

    @property
    def is_paused(self) -> bool:
        return any(report.paused for report in self.sets)

    @property
    def last_verified(self) -> float | None:
        """When the last finished scan began, for the set where that is longest ago."""
        return min((report.last_scan.started if report.last_scan else 0 for report in self.sets), default=0) or None

    @property
    def fully_verified(self) -> float | None:
        """The same for the scans of all content."""
        return min((report.fully_verified or 0 for report in self.sets), default=0) or None

    @property
    def latest_scans(self) -> list[ReplicaScan]:
        """The current or else the last scan of each set that has one."""
        return [scan for report in self.sets if (scan := report.scans[-1] if report.scans else report.last_scan)]

    @property
    def status(self) -> VerifyStatus:
        conditions = {
            VerifyStatus.UNKNOWN: self.read_error or not self.sets,
            VerifyStatus.INTERRUPTED: self.error,
            VerifyStatus.RUNNING: self.is_running,
            VerifyStatus.DIFFERENT: self.difference_count or self.minor_count,
            VerifyStatus.PAUSED: self.is_paused,
            VerifyStatus.NEVER: self.last_verified is None,
            VerifyStatus.INCOMPLETE: self.skipped_count,
        }
        return next((status for status, applies in conditions.items() if applies), VerifyStatus.EQUAL)


@dataclass(frozen=True)
class EntryCopy:
    """What one brick has under a path.

    Attributes:
        attributes: A checksum of the ACLs and extended attributes.
        attribute_values: Those that differ between the copies, in hexadecimal or, if long, as "sha256:CHECKSUM".
            Reports of earlier versions lack them.
    """

    brick: str = ""
    kind: str = "missing"
    gfid: str = ""
    target: str = ""
    owner: str = ""
    mode: int = 0
    attributes: str = ""
    size: int = 0
    checksum: str = ""
    modified: float = 0.0
    is_blank: bool = False
    is_damaged: bool = False
    attribute_values: Mapping[str, str] = field(default_factory=dict)

    @property
    def exists(self) -> bool:
        return self.kind not in ("missing", "link-file")

    @property
    def is_unreadable(self) -> bool:
        return self.checksum == "unreadable"


@dataclass(frozen=True)
class ReplicaDifference:
    """An entry whose copies differ.

    Attributes:
        verdict: For each of "name", "metadata" and "content" that differs, the positions of the right copies.
            There are none if the administrator must choose.
        revision: That of the report in which it was found.
        is_minor: The copies differ only in attributes that do not matter to clients.
    """

    path: str
    copies: tuple[EntryCopy, ...]
    verdict: Mapping[str, tuple[int, ...]]
    set_index: int = 0
    revision: str = ""
    is_minor: bool = False

    @property
    def is_decided(self) -> bool:
        return all(self.verdict.values())

    def copy_on(self, brick: str) -> EntryCopy | None:
        return next((copy for copy in self.copies if copy.brick == brick), None)


@dataclass(frozen=True)
class ReplicaFindings:
    differences: tuple[ReplicaDifference, ...] = ()
    skipped: tuple[str, ...] = ()
