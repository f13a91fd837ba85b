"""Parse GlusterFS and syslog files into entries, including entries that span several lines."""

import calendar
import re
import time
from collections.abc import Callable
from typing import NamedTuple

from nasclustergui.subsystems.logs.commands.listing import parse_utc_offset
from nasclustergui.subsystems.logs.model import LogEntry, LogPosition, LogSeverity, SourceKind

# The format of libglusterfs's gf_log: "[time zone] level [MSGID: n] [file:line:function] graph-xlator: text". The
# Python code of geo-replication omits the zone, and cmd_history.log omits the level. Times are in UTC unless glusterd
# runs with --localtime-logging, in which case the zone is included.
_GLUSTER_LINE = re.compile(
    r"\[(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)(?:[.,](\d{1,6}))?(?: ?([+-]\d\d:?\d\d))?\]\s*"
    r"(?:([MACEWNIDT]) )?(?:\[MSGID: (\d+)\] )?(?:\[([^\[\]\s]+:\d+:[^\[\]]*)\] )?"
    r"(?:(\(-->.*? ?\)) (?=[^\s:]+: ))?(?:([^\s:]+): )?(.*)",
    re.DOTALL,
)
_LEVEL_LETTERS = ("DT", "I", "N", "W", "E", "CAM")  # GlusterFS's level letters for each LogSeverity, in order
_SEVERITY_BY_LETTER = {
    letter: severity for severity, letters in zip(LogSeverity, _LEVEL_LETTERS, strict=True) for letter in letters
}
# GlusterFS writes these without a time or level: a crash dump, and the volfile at start-up.
_UNTIMED_HEADERS = {"pending frames:": LogSeverity.CRITICAL, "Final graph:": LogSeverity.INFO}
_OLD_SYSLOG = re.compile(
    r"([A-Z][a-z]{2}) +(\d{1,2}) (\d\d):(\d\d):(\d\d) (\S+) ([^\s:\[]+)(?:\[(\d+)\])?: ?(.*)", re.DOTALL
)
_NEW_SYSLOG = re.compile(
    r"(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(?:\.(\d{1,6}))?(Z|[+-]\d\d:?\d\d) (\S+) ([^\s:\[]+)(?:\[(\d+)\])?: ?(.*)",
    re.DOTALL,
)
_MONTH_NAMES = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
_MONTHS = {name: number for number, name in enumerate(_MONTH_NAMES, start=1)}
# Syslog files have no severity, so it is guessed from these words, as the manual explains.
_ERROR_WORDS = re.compile(r"\b(error|fail(ed|ure)?|fatal|panic|segfault|denied|critical)\b", re.IGNORECASE)
_WARNING_WORDS = re.compile(r"\bwarn(ing)?\b", re.IGNORECASE)
_DAY = 86400
# Limits per entry. Without them, a file with no recognizable first lines would become one endless entry.
MAX_ENTRY_LINES = 2000
MAX_ENTRY_LENGTH = 200_000


class EntryHeader(NamedTuple):
    """The parsed first line of an entry."""

    timestamp_us: int
    severity: LogSeverity
    unit: str
    text: str
    pid: str = ""
    origin: str = ""
    message_id: str = ""


def _to_microseconds(day: str, clock: str, fraction: str | None, offset: int) -> int | None:
    try:
        seconds = calendar.timegm(time.strptime(f"{day} {clock}", "%Y-%m-%d %H:%M:%S"))
    except ValueError:
        return None
    return (seconds - offset) * 1_000_000 + int((fraction or "").ljust(6, "0"))


def parse_gluster_header(line: str) -> EntryHeader | None:
    """Parse the first line of a GlusterFS entry. Return None if the line does not start one."""
    if not line.startswith("[") or (match := _GLUSTER_LINE.match(line)) is None:
        return None
    day, clock, fraction, zone, level, message_id, origin, call_stack, unit, text = match.groups()
    timestamp_us = _to_microseconds(day, clock, fraction, parse_utc_offset(zone) if zone else 0)
    if timestamp_us is None:
        return None
    failed = not level and re.search(r" : FAILED( : |$)", text.rstrip())  # cmd_history.log
    severity = LogSeverity.ERROR if failed else _SEVERITY_BY_LETTER[level or "I"]
    text = f"{text.rstrip()}\n{call_stack}" if call_stack else text.rstrip()  # the call stack from gf_log_callingfn
    return EntryHeader(
        timestamp_us=timestamp_us,
        severity=severity,
        unit=unit or "",
        text=text,
        pid="",
        origin=origin or "",
        message_id=message_id or "",
    )


def syslog_header_parser(utc_offset: int, now: float) -> Callable[[str], EntryHeader | None]:
    """Return a parser for the first lines of syslog entries.

    `utc_offset` is the node's time zone, and no line is much newer than the Unix time `now`.
    """

    def parse_header(line: str) -> EntryHeader | None:
        if match := _NEW_SYSLOG.match(line):
            day, clock, fraction, zone, _host, unit, pid, text = match.groups()
            timestamp_us = _to_microseconds(day, clock, fraction, 0 if zone == "Z" else parse_utc_offset(zone))
        elif (match := _OLD_SYSLOG.match(line)) and match[1] in _MONTHS:
            month, number, hour, minute, second, _host, unit, pid, text = match.groups()
            timestamp_us = _parse_date_without_year(
                month=_MONTHS[month], day=int(number), clock=f"{hour}:{minute}:{second}", utc_offset=utc_offset, now=now
            )
        else:
            return None
        if timestamp_us is None:
            return None
        return EntryHeader(
            timestamp_us=timestamp_us, severity=_guess_severity(text), unit=unit, text=text.rstrip(), pid=pid or ""
        )

    return parse_header


def _parse_date_without_year(month: int, day: int, clock: str, utc_offset: int, now: float) -> int | None:
    """Parse a traditional syslog date, which has no year, using the latest year in which it is not in the future."""
    year = time.gmtime(now + _DAY + utc_offset).tm_year
    for candidate in (year, year - 1, year - 2, year - 3, year - 4):  # five years, to cover 29 February
        timestamp_us = _to_microseconds(f"{candidate}-{month:02}-{day:02}", clock, fraction=None, offset=utc_offset)
        if timestamp_us is not None and timestamp_us <= (now + _DAY) * 1_000_000:
            return timestamp_us
    return None


def _guess_severity(text: str) -> LogSeverity:
    if _ERROR_WORDS.search(text):
        return LogSeverity.ERROR
    if _WARNING_WORDS.search(text):
        return LogSeverity.WARNING
    return LogSeverity.INFO


def header_parser_for(kind: SourceKind, utc_offset: int, now: float) -> Callable[[str], EntryHeader | None]:
    return parse_gluster_header if kind is SourceKind.GLUSTER else syslog_header_parser(utc_offset, now)


class EntryAssembler:
    """Assembles the lines of one file into entries. A line that does not start an entry continues the previous one.

    Attributes:
        leading_lines: The lines before the first entry.
    """

    def __init__(
        self, node: str, source: str, parse_header: Callable[[str], EntryHeader | None], last: LogEntry | None = None
    ) -> None:
        """`last` is the most recent entry so far, which the next lines may continue."""
        self.node = node
        self.source = source
        self._parse_header = parse_header
        self.leading_lines: list[str] = []
        self._entry = last
        self._is_new = False
        self._lines: list[str] = []
        self._pending_length = 0  # The characters in `_lines`, with line breaks
        self._completed: list[LogEntry] = []

    def add_line(self, raw: bytes, inode: int, offset: int) -> None:
        """Add one line, without its line break, that starts at this offset of the file."""
        text = raw.decode("utf-8", "backslashreplace").rstrip("\r")
        header = self._parse_header(text)
        if header is None and self._entry is not None and (severity := _UNTIMED_HEADERS.get(text.rstrip())) is not None:
            header = EntryHeader(self._entry.at, severity, self._entry.unit, text)
        if header is not None:
            self._finish_entry()
            position = LogPosition(inode=inode, offset=offset)
            self._entry = LogEntry(
                node=self.node,
                source=self.source,
                at=header.timestamp_us,
                severity=header.severity,
                unit=header.unit,
                text=header.text,
                position=position,
                pid=header.pid,
                origin=header.origin,
                message_id=header.message_id,
            )
            self._is_new = True
        elif self._entry is None:
            del self.leading_lines[MAX_ENTRY_LINES:]
            self.leading_lines.append(text)
        elif len(self._lines) < MAX_ENTRY_LINES and len(self._entry.text) + self._pending_length < MAX_ENTRY_LENGTH:
            self._lines.append(text)
            self._pending_length += len(text) + 1

    def _finish_entry(self) -> None:
        if self._entry is not None and (self._is_new or any(self._lines)):
            text = "\n".join([self._entry.text, *self._lines]).rstrip("\n")
            self._entry = self._entry._replace(text=text)
            self._completed.append(self._entry)
        self._lines = []
        self._pending_length = 0
        self._is_new = False

    def take_entries(self) -> list[LogEntry]:
        """Return the entries assembled so far. An entry is returned again, with the same position, if it has grown."""
        self._finish_entry()
        done = self._completed
        self._completed = []
        return done
