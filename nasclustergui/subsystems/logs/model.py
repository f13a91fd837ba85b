"""Log entries, their sources, and queries."""

from dataclasses import dataclass, field
from enum import IntEnum, StrEnum
from typing import NamedTuple

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.stored import stored_as
from nasclustergui.core.units import NBSP, format_decimal, format_duration

LOOPBACK = "127.0.0.1"
LOKI_SETUP_RESOURCE = "logs/loki"  # touched by the plan that sets up Loki
# source IDs
JOURNAL_SOURCE_ID = "journal"
LOKI_SOURCE_ID = "loki"
CLI_LOG = "/cli.log"  # the end of the ID of the gluster command's own log


class LogSeverity(IntEnum):
    """One severity scale for all logs: 7 minus the syslog priority, with priorities 0 and 1 mapped to CRITICAL."""

    DEBUG = 0
    INFO = 1
    NOTICE = 2
    WARNING = 3
    ERROR = 4
    CRITICAL = 5

    @classmethod
    def from_syslog_priority(cls, priority: int) -> LogSeverity:
        return cls(min(7 - priority, cls.CRITICAL))


def severity_label(severity: LogSeverity) -> str:
    return {
        LogSeverity.CRITICAL: _("Critical"),
        LogSeverity.ERROR: _("Error"),
        LogSeverity.WARNING: _("Warning"),
        LogSeverity.NOTICE: _("Notice"),
        LogSeverity.INFO: _("Info"),
        LogSeverity.DEBUG: _("Debug"),
    }[severity]


class SeverityCounts(NamedTuple):
    """The numbers of entries in one bar of the histogram. `errors` includes critical entries."""

    below_warning: int
    warnings: int
    errors: int


class SourceKind(StrEnum):
    """The kind of a log source."""

    JOURNAL = "journal"
    SYSLOG = "syslog"
    GLUSTER = "gluster"


class LogPosition(NamedTuple):
    """The position of an entry in its source, or the position at which reading continues.

    Attributes:
        cursor: The journal cursor.
        inode: The inode of a log file.
        offset: The byte offset in that file. For Loki, which has no files, see `loki_time_ns`.
    """

    cursor: str = ""
    inode: int = 0
    offset: int = 0

    @property
    def loki_time_ns(self) -> int:
        """The timestamp of a Loki line in nanoseconds since the epoch, which is stored in `offset`."""
        return self.offset


@stored_as(position="place")
class LogEntry(NamedTuple):
    """One log entry.

    Attributes:
        source: The `LogSource.id` of its source.
        at: Microseconds since the epoch, by the node's clock.
        unit: The systemd unit or program; for GlusterFS the translator, such as "0-management".
        text: All lines of the message.
        pid: The process ID, or "" if unknown.
        origin: GlusterFS's "file.c:line:function", or the labels of a Loki line.
        message_id: GlusterFS's MSGID.
    """

    node: str
    source: str
    at: int
    severity: LogSeverity
    unit: str
    text: str
    position: LogPosition = LogPosition()
    pid: str = ""
    origin: str = ""
    message_id: str = ""

    @property
    def first_line(self) -> str:
        return self.text.partition("\n")[0]


class LogSource(NamedTuple):
    """One log of a node.

    Attributes:
        id: "journal", or the path relative to /var/log, such as "glusterfs/bricks/data.log".
        path: The file's path; "" for the journal.
        size: The file's size in bytes.
        modified_at: The file's modification time as Unix time.
        unreadable_reason: Why it cannot be read, or "".
    """

    id: str
    kind: SourceKind
    path: str = ""
    size: int = 0
    modified_at: int = 0
    unreadable_reason: str = ""


@dataclass(frozen=True)
class NodeLogInventory:
    """The logs available on a node.

    Attributes:
        sources: The sources, with the journal first.
        end_positions: The end position of each source at the time of listing, by source ID.
        clock_skew: Seconds by which the node's clock is ahead of ours.
        skew_uncertainty: The uncertainty of `clock_skew`, in seconds either way.
        utc_offset: The node's time zone in seconds east of UTC. Syslog files use local time.
        as_root: Whether the logs are read as root. The login user may see less.
        collector_node: The log collector's node, if the logs are read from there.
        is_loki_listening: Whether Loki is listening on the node.
        loki_address: The address at which the node itself reaches that Loki.
    """

    node: str
    sources: tuple[LogSource, ...]
    end_positions: dict[str, LogPosition] = field(default_factory=dict)
    clock_skew: float = 0.0
    skew_uncertainty: float = 0.0
    utc_offset: int = 0
    as_root: bool = True
    collector_node: str = ""
    is_loki_listening: bool = False
    loki_address: str = LOOPBACK

    @property
    def node_to_read_from(self) -> str:
        """The node on which the commands that read these logs run."""
        return self.collector_node or self.node

    def source(self, name: str) -> LogSource | None:
        return next((source for source in self.sources if source.id == name), None)

    @property
    def has_clock_skew(self) -> bool:
        """Whether the node's clock is certainly off by more than `MAX_CLOCK_SKEW` seconds."""
        return abs(self.clock_skew) - self.skew_uncertainty > MAX_CLOCK_SKEW


MAX_CLOCK_SKEW = 2.0  # seconds


def describe_clock_skew(logs: NodeLogInventory) -> str:
    """Describe the clock skew, such as "node2: clock 5.0 s ahead", or return "" if it is negligible."""
    if not logs.has_clock_skew:
        return ""
    seconds = format_decimal(abs(logs.clock_skew)) if abs(logs.clock_skew) < 60 else ""
    amount = f"{seconds}{NBSP}s" if seconds else format_duration(abs(logs.clock_skew))
    text = _("{node}: clock {time} ahead") if logs.clock_skew > 0 else _("{node}: clock {time} behind")
    return text.format(node=logs.node, time=amount)


@dataclass(frozen=True)
class LogQuery:
    """A selection of log entries.

    Attributes:
        sources: Source IDs. If empty, each node's default sources are used.
        unit: A systemd unit. If set, only the journal is read.
        min_severity: The minimum severity.
        since_us: The start in microseconds since the epoch, or None for no limit. Likewise `until_us`.
    """

    nodes: tuple[str, ...]
    sources: frozenset[str] = frozenset()
    unit: str = ""
    min_severity: LogSeverity = LogSeverity.DEBUG
    since_us: int | None = None
    until_us: int | None = None

    def matches(self, entry: LogEntry) -> bool:
        """Return whether the entry matches the time range and severity."""
        return (
            entry.severity >= self.min_severity
            and (self.since_us is None or entry.at >= self.since_us)
            and (self.until_us is None or entry.at <= self.until_us)
        )

    def selected_sources(self, logs: NodeLogInventory) -> tuple[LogSource, ...]:
        """Return the sources to read on a node.

        The default is the journal (or else the syslog files) and the GlusterFS logs except cli.log, which is filled by
        this application's own queries.
        """
        if self.unit:
            return tuple(source for source in logs.sources if source.kind is SourceKind.JOURNAL)
        if self.sources:
            return tuple(source for source in logs.sources if source.id in self.sources)
        journal = logs.source(JOURNAL_SOURCE_ID)
        use_syslog = journal is None or bool(journal.unreadable_reason)
        defaults = (source for source in logs.sources if source.kind is not SourceKind.SYSLOG or use_syslog)
        return tuple(source for source in defaults if not source.id.endswith(CLI_LOG))


@dataclass(frozen=True)
class LogPage:
    """A page of entries from one source, oldest first.

    Attributes:
        older_position: Where to continue reading older entries; None if there are none in the range.
        complete_since_us: The time in microseconds back to which the entries are complete; None if there are no older
            entries.
        error: Why the source could not be read.
        missing_entries_error: Says that some of the page's entries are missing.
    """

    node: str
    source: str
    entries: tuple[LogEntry, ...] = ()
    older_position: LogPosition | None = None
    complete_since_us: int | None = None
    error: NasError | None = None
    missing_entries_error: NasError | None = None
