"""Parse the output of the follow script, and track the positions from which to resume after a disconnect.

Each output line starts with "j" for the journal or with the number of a file, followed by its kind: " " a line, "+" a
fragment of one, "!" a number of skipped lines, ">" or "<" a file position, "." the end of the journal. A line "t" ends
a poll of the files.
"""

import re
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field

from nasclustergui.core.clock import wall_time
from nasclustergui.subsystems.logs.commands.follow import POLL_REQUEST, FollowedFile
from nasclustergui.subsystems.logs.model import (
    JOURNAL_SOURCE_ID,
    LogEntry,
    LogPosition,
    LogQuery,
    LogSource,
    NodeLogInventory,
)
from nasclustergui.subsystems.logs.read.files import EntryAssembler, EntryHeader, header_parser_for
from nasclustergui.subsystems.logs.read.journal import parse_journal

_PROTOCOL_LINE = re.compile(rb"(j|\d+)([ +!<>.])(.*)", re.DOTALL)


@dataclass
class LogBatch:
    """A batch of followed entries.

    Attributes:
        entries: The entries, in the order in which each source wrote them.
        dropped_by_source: The number of entries skipped by the rate limit, by source ID.
        is_keepalive: Whether the source showed that it is alive, so that the batch is delivered even if it is empty.
    """

    entries: list[LogEntry] = field(default_factory=list)
    dropped_by_source: Counter[str] = field(default_factory=Counter)
    is_keepalive: bool = False
    journal_ended: bool = False  # journalctl has exited, while the files are still followed


class FileFollowState:
    """A followed file's entry assembler and current position."""

    def __init__(
        self, node: str, source: LogSource, position: LogPosition, logs: NodeLogInventory, last: LogEntry | None
    ) -> None:
        self.source = source
        self.position = position

        def parse_header(line: str) -> EntryHeader | None:
            # The year of a syslog line depends on the current time, and a file may be followed for days.
            parse = header_parser_for(source.kind, logs.utc_offset, wall_time() + logs.clock_skew)
            return parse(line)

        self.assembler = EntryAssembler(node, source.id, parse_header, last)
        self.partial_line = b""


class LogFollower:
    """Follows the logs of one node. It implements the stream handler protocol of the SSH channel.

    Attributes:
        journal_position: The position after which the journal continues; None if it is not followed.
        files: The followed files, in the order passed to the script.
    """

    def __init__(
        self,
        logs: NodeLogInventory,
        query: LogQuery,
        positions: dict[str, LogPosition],
        last_entry_by_source: dict[str, LogEntry],
        sink: Callable[[LogBatch], None],
    ) -> None:
        """Start each source at its position. The entries in `last_entry_by_source` may still grow."""
        self.node = logs.node
        self._query = query
        self._sink = sink
        self.logs = logs
        readable = [source for source in query.selected_sources(logs) if not source.unreadable_reason]
        self.journal_position = (
            positions.get(JOURNAL_SOURCE_ID, LogPosition())
            if any(source.id == JOURNAL_SOURCE_ID for source in readable)
            else None
        )
        self.files = [
            FileFollowState(
                node=logs.node,
                source=source,
                position=positions.get(source.id, LogPosition()),
                logs=logs,
                last=last_entry_by_source.get(source.id),
            )
            for source in readable
            if source.id != JOURNAL_SOURCE_ID
        ]
        self._data = bytearray()
        self._partial_line = b""
        self._poll_due = False

    def prepare_resume(self) -> tuple[LogPosition | None, list[FollowedFile]]:
        """Reset the stream state for a new connection, and return the positions to resume from."""
        self._data.clear()
        self._partial_line = b""
        self._poll_due = True
        for file in self.files:
            file.partial_line = b""
        return self.journal_position, [FollowedFile(file.source.path, file.position) for file in self.files]

    def to_send(self) -> bytes:
        """Return the request to poll the files, once per response."""
        poll_due = self._poll_due
        self._poll_due = False
        return POLL_REQUEST if poll_due else b""

    def received(self, data: bytes) -> None:
        """Parse the complete lines received so far and pass on their entries."""
        self._data += data
        end = self._data.rfind(b"\n")
        if end < 0:
            return
        lines = bytes(self._data[:end]).split(b"\n")
        del self._data[: end + 1]
        batch = LogBatch()
        for line in lines:
            self._handle_line(line, batch)
        for file in self.files:
            batch.entries += [entry for entry in file.assembler.take_entries() if self._query.matches(entry)]
        if batch.entries or batch.dropped_by_source or batch.is_keepalive or batch.journal_ended:
            self._sink(batch)

    def _handle_line(self, line: bytes, batch: LogBatch) -> None:
        if line == b"t":
            self._poll_due = True
            batch.is_keepalive = True
            return
        match = _PROTOCOL_LINE.fullmatch(line)
        if match is None:
            return
        channel, kind, rest = match.groups()
        if channel != b"j" and not 0 < int(channel) <= len(self.files):
            return
        file = None if channel == b"j" else self.files[int(channel) - 1]
        if kind == b"!" and rest.isdigit():
            batch.dropped_by_source[file.source.id if file else JOURNAL_SOURCE_ID] += int(rest)
        elif file is None:
            self._handle_journal_line(kind, rest, batch)
        else:
            self._handle_file_line(file, kind, rest)

    def _handle_journal_line(self, kind: bytes, rest: bytes, batch: LogBatch) -> None:
        if kind == b"+":
            self._partial_line += rest
        elif kind == b".":
            batch.journal_ended = True
        elif kind == b" ":
            text = self._partial_line + rest
            self._partial_line = b""
            entry = parse_journal(self.node, text.decode("utf-8", "backslashreplace"))
            if entry is not None:
                self.journal_position = entry.position
                if self._query.matches(entry):
                    batch.entries.append(entry)

    def _handle_file_line(self, file: FileFollowState, kind: bytes, rest: bytes) -> None:
        if kind == b"+":
            file.partial_line += rest
        elif kind in b"<>":
            words = rest.split()
            if len(words) == 2 and words[0].isdigit() and words[1].isdigit():
                file.position = LogPosition(inode=int(words[0]), offset=int(words[1]))
        elif kind == b" ":
            raw = file.partial_line + rest
            file.partial_line = b""
            inode = file.position.inode
            offset = file.position.offset
            file.assembler.add_line(raw, inode, offset)
            file.position = LogPosition(inode=inode, offset=offset + len(raw) + 1)
