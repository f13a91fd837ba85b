"""A shell script that lists a node's logs, checks which are readable and reads the node's clock."""

from ipaddress import ip_address

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import load_script
from nasclustergui.subsystems.logs.model import (
    JOURNAL_SOURCE_ID,
    LOOPBACK,
    LogPosition,
    LogSource,
    NodeLogInventory,
    SourceKind,
)

LOG_DIRECTORY = "/var/log/"
COLLECTED_LOGS_DIR = "/var/log/nascluster/"  # on the log collector, with one subdirectory per node
_SYSLOG_FILES = ("syslog", "messages")
_COLLECTED_JOURNAL = "journal.log"  # another node's journal, in journalctl's JSON format
_SCRIPT = load_script("logs", "list_sources.sh")


def list_logs_command(as_root: bool, directory: str = LOG_DIRECTORY) -> Command:
    """Build the listing command. Without `as_root` it reports what the login user can read."""
    return Command(
        ("sh", "-c", _SCRIPT, "sh", directory.rstrip("/")), timeout=30.0, needs_root=as_root, include_in_recording=False
    )


def parse_log_sources(
    node: str, result: Result, started_at: float, as_root: bool, directory: str = LOG_DIRECTORY
) -> NodeLogInventory:
    """Parse the listing. `started_at` is the Unix time at which the command was sent. Raises UnexpectedOutput."""
    ended_at = wall_time()
    sources: list[LogSource] = []
    end_positions: dict[str, LogPosition] = {}
    node_time = None
    utc_offset = 0
    reason = ""
    cursor: str | None = None
    loki_addresses = []
    for line in result.stdout.splitlines():
        tag, _space, rest = line.partition(" ")
        if tag == "now":
            node_time, utc_offset = _parse_clock(rest)
        elif tag == "journal":
            cursor = rest.strip()
        elif tag == "why":
            reason = rest.strip()
        elif tag == "loki":
            loki_addresses.append(_parse_listen_address(rest))
        elif tag == "file" and (parsed := _parse_file(rest, directory)) is not None:
            source, end_position = parsed
            sources.append(source)
            end_positions[source.id] = end_position
    if node_time is None:
        raise UnexpectedOutput(
            _("{node}: could not list its logs").format(node=node), details=result.stdout + result.stderr
        )
    if cursor is not None:
        unreadable_reason = "" if cursor else _journal_error(reason)
        sources.insert(0, LogSource(JOURNAL_SOURCE_ID, SourceKind.JOURNAL, unreadable_reason=unreadable_reason))
        end_positions[JOURNAL_SOURCE_ID] = LogPosition(cursor)
    # The node read its clock somewhere between sending and receiving, so the midpoint is accurate to within half the
    # round-trip time.
    skew = node_time - (started_at + ended_at) / 2
    return NodeLogInventory(
        node=node,
        sources=tuple(sources),
        end_positions=end_positions,
        clock_skew=skew,
        skew_uncertainty=(ended_at - started_at) / 2,
        utc_offset=utc_offset,
        as_root=as_root,
        is_loki_listening=bool(loki_addresses),
        loki_address=next(iter(loki_addresses), LOOPBACK),
    )


def _parse_listen_address(text: str) -> str:
    """Return where to connect to a socket of /proc/net/tcp, whose addresses consist of little-endian 32-bit words."""
    try:
        address = ip_address(b"".join(bytes.fromhex(text[n : n + 8])[::-1] for n in range(0, len(text), 8)))
    except ValueError:
        return LOOPBACK
    return LOOPBACK if address.is_unspecified else str(address)


def _parse_clock(text: str) -> tuple[float | None, int]:
    """Parse "1795454504.66 +0100". BusyBox date does not support %N and prints "1795454504.%N" or "1795454504."."""
    words = text.split()
    seconds, _dot, fraction = (words[0] if words else "").partition(".")
    if not fraction.isdigit():
        fraction = "5"  # assume the middle of the second
    zone = words[1] if len(words) > 1 else "+0000"
    try:
        return float(f"{seconds}.{fraction}"), parse_utc_offset(zone)
    except ValueError:
        return None, 0


def parse_utc_offset(text: str) -> int:
    """Convert an offset such as "+0130" to seconds. Raises ValueError."""
    text = text.replace(":", "")
    sign = -1 if text.startswith("-") else 1
    return sign * (int(text[1:3]) * 3600 + int(text[3:5]) * 60)


def _parse_file(line: str, directory: str) -> tuple[LogSource, LogPosition] | None:
    """Parse "READABLE INODE SIZE MTIME PATH" into the source and its end position. None if it is malformed."""
    words = line.split(" ", 4)
    if len(words) != 5 or not all(word.isdigit() for word in words[1:4]):
        return None
    readable, *numbers, path = words
    inode, size, modified = map(int, numbers)
    name = path.removeprefix(directory)
    reason = "" if readable == "y" else _("the login user is not allowed to read this file")
    kind = SourceKind.SYSLOG if name in _SYSLOG_FILES else SourceKind.GLUSTER
    if name == _COLLECTED_JOURNAL:
        name = JOURNAL_SOURCE_ID
        kind = SourceKind.JOURNAL
    source = LogSource(id=name, kind=kind, path=path, size=size, modified_at=modified, unreadable_reason=reason)
    return source, LogPosition(inode=inode, offset=size)


def _journal_error(reason: str) -> str:
    if "not seeing messages" in reason or "ermission" in reason:
        return _("the login user is not allowed to read the system journal (requires the group systemd-journal or adm)")
    return reason or _("the journal is empty")
