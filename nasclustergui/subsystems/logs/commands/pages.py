"""Commands that read a log backwards, one page at a time."""

from collections.abc import Sequence
from typing import NamedTuple

from nasclustergui.core.command import Command, Result
from nasclustergui.core.resources import load_script
from nasclustergui.subsystems.logs.model import LogPosition, LogQuery, LogSeverity

# The other fields are read on demand for a single entry, because they would double the size of a page.
FIELDS = "MESSAGE,PRIORITY,_SYSTEMD_UNIT,UNIT,SYSLOG_IDENTIFIER,_PID"
_PAGE_SCRIPT = load_script("logs", "read_page.sh")


class FileBlock(NamedTuple):
    """A byte range of a log file.

    Attributes:
        path: The file's current path.
        file_missing: The file in which reading should continue no longer exists.
    """

    inode: int = 0
    start: int = 0
    end: int = 0
    path: str = ""
    data: bytes = b""
    file_missing: bool = False


def journal_arguments(query: LogQuery) -> list[str]:
    """Return the journalctl arguments for the query, except for the time range."""
    words = ["-q", "-o", "json", "--all", f"--output-fields={FIELDS}"]  # without --all, long fields are null
    if query.min_severity > LogSeverity.DEBUG:
        words += ["-p", str(7 - query.min_severity)]  # the syslog priority
    if query.unit:
        words += ["-u", query.unit]
    return words


def journal_page_command(query: LogQuery, before: LogPosition | None, count: int, as_root: bool) -> Command:
    """Read the last `count` entries before a position, newest first. journalctl cannot combine --since and a
    cursor.
    """
    words = ["journalctl", "-r", "-n", str(count), *journal_arguments(query)]
    if before is not None and before.cursor:
        words.append(f"--after-cursor={before.cursor}")
    else:
        words += [f"--since=@{query.since_us / 1e6:.6f}"] if query.since_us is not None else []
        words += [f"--until=@{query.until_us / 1e6:.6f}"] if query.until_us is not None else []
    return Command(tuple(words), timeout=60.0, needs_root=as_root, include_in_recording=False)


def journal_fields_command(cursor: str, as_root: bool, large: Sequence[str] = ()) -> Command:
    """Read all fields of one journal entry, with those of 4 KB or more as null; or read only the `large` fields."""
    field_options = ("--all", f"--output-fields={','.join(large)}") if large else ()
    words = ("journalctl", "-q", "-n", "1", "-o", "json", *field_options, f"--cursor={cursor}")
    return Command(words, timeout=30.0, needs_root=as_root, include_in_recording=False)


def file_block_command(path: str, before: LogPosition | None, size: int, as_root: bool) -> Command:
    """Read `size` bytes before a position, from the file or its rotated predecessors."""
    position = before or LogPosition(inode=0, offset=-1)  # the end of the current file
    words = ("sh", "-c", _PAGE_SCRIPT, "sh", path, str(position.inode), str(position.offset), str(size))
    return Command(words, timeout=60.0, needs_root=as_root, include_in_recording=False)


def parse_block(result: Result) -> FileBlock | None:
    """Parse the output of the command that reads a file block. Return None if there is nothing older."""
    head, _newline, body = result.stdout.partition("\n")
    words = head.split(" ", 4)
    if words[0] == "@lost":
        return FileBlock(file_missing=True)
    if words[0] != "@page" or len(words) != 5:
        return None
    data = body.encode("utf-8", "surrogateescape")
    _tag, inode, start, _end, path = words
    return FileBlock(inode=int(inode), start=int(start), end=int(start) + len(data), path=path, data=data)
