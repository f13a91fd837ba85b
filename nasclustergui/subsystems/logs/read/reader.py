"""List a node's logs and read them backwards, page by page."""

from contextlib import suppress
from dataclasses import replace
from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, SudoRefused
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.remote.node import Node, Nodes, run_checked
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.subsystems.logs.collect.model import collected_directory_name
from nasclustergui.subsystems.logs.commands.listing import COLLECTED_LOGS_DIR, list_logs_command, parse_log_sources
from nasclustergui.subsystems.logs.commands.pages import (
    file_block_command,
    journal_fields_command,
    journal_page_command,
    parse_block,
)
from nasclustergui.subsystems.logs.model import (
    JOURNAL_SOURCE_ID,
    LogEntry,
    LogPage,
    LogPosition,
    LogQuery,
    LogSource,
    NodeLogInventory,
    SourceKind,
)
from nasclustergui.subsystems.logs.read.files import EntryAssembler, header_parser_for
from nasclustergui.subsystems.logs.read.journal import (
    oversized_field_names,
    parse_all_fields,
    parse_collected_journal_header,
    parse_journal,
)
from nasclustergui.subsystems.logs.read.loki import LokiLogs, find_node_logs_in_loki, loki_of_profile, loki_on_node
from nasclustergui.subsystems.logs.read.recorded import RecordedLogs, matches_query, playback_of, recorded_logs

BLOCK_SIZE = 256 * 1024  # bytes per read
MAX_BLOCK_SIZE = 4 * 1024 * 1024  # blocks grow up to this size until one contains the start of an entry
MAX_BLOCKS = 64  # per page, so that a filter without matches terminates


def read_log_inventory(node: Node, job: Job | None = None) -> NodeLogInventory:
    """List the node's logs as root or, if sudo is refused, as the login user. Raises NasError."""
    if (playback := playback_of(node)) is not None:
        return recorded_logs(playback, node.name)
    try:
        return _read_log_inventory(node, as_root=True, job=job)
    except SudoRefused:
        return _read_log_inventory(node, as_root=False, job=job)


def _read_log_inventory(node: Node, as_root: bool, job: Job | None) -> NodeLogInventory:
    node.run(Command(("true",), timeout=30.0, needs_root=as_root), job)  # keep sudo prompts out of the timed round trip
    started_at = wall_time()
    return parse_log_sources(node.name, node.run(list_logs_command(as_root), job), started_at, as_root)


def find_collected_logs(nodes: Nodes, name: str, job: Job | None = None) -> NodeLogInventory | None:
    """Find a node's logs on a log collector or in Loki. Return None if no reachable node has them."""
    for search in (_logs_on_collector, _logs_in_loki):
        results = gather_outcomes(
            {other: partial(search, nodes[other], name) for other in nodes if other != name}, job
        ).values()
        candidates = [logs for logs in results if isinstance(logs, NodeLogInventory)]
        if candidates:
            return max(candidates, key=lambda logs: max(source.modified_at for source in logs.sources))
    if isinstance(nodes, SshNodes) and (loki := loki_of_profile(nodes.profile, nodes)):
        with suppress(NasError):
            return find_node_logs_in_loki(loki, name, job)
    return None


def _logs_in_loki(node: Node, name: str, job: Job) -> NodeLogInventory | None:
    logs = read_log_inventory(node, job)
    return find_node_logs_in_loki(loki_on_node(node, logs.loki_address), name, job) if logs.is_loki_listening else None


def _logs_on_collector(node: Node, name: str, job: Job) -> NodeLogInventory | None:
    directory = f"{COLLECTED_LOGS_DIR}{collected_directory_name(name)}/"
    result = node.run(list_logs_command(as_root=True, directory=directory), job)
    logs = (
        parse_log_sources(node=name, result=result, started_at=wall_time(), as_root=True, directory=directory)
        if result.stdout
        else None
    )
    return (
        replace(logs, clock_skew=0.0, skew_uncertainty=0.0, collector_node=node.name) if logs and logs.sources else None
    )


def read_page(
    node: Node,
    logs: NodeLogInventory,
    source: LogSource,
    query: LogQuery,
    before: LogPosition | None,
    count: int,
    job: Job | None = None,
) -> LogPage:
    """Read about `count` entries before a position, or the latest ones if it is None.

    Errors are returned in the page.
    """
    if isinstance(logs, RecordedLogs):
        return logs.read_page(source, query, before, count)
    if source.unreadable_reason:
        return LogPage(logs.node, source.id, error=NasError(f"{logs.node}: {source.id}: {source.unreadable_reason}"))
    try:
        if isinstance(logs, LokiLogs):
            return logs.read_page(source, query, before, count, job=job)
        if source.kind is SourceKind.JOURNAL and not source.path:
            return _journal_page(node, logs, query, before, count=count, job=job)
        return _FilePageReader(node=node, logs=logs, source=source, query=query, job=job).read(before, count)
    except NasError as error:
        return LogPage(logs.node, source.id, error=error)


def _journal_page(
    node: Node, logs: NodeLogInventory, query: LogQuery, before: LogPosition | None, count: int, job: Job | None
) -> LogPage:
    command = journal_page_command(query, before, count, logs.as_root)
    output = run_checked(node, command, job).stdout
    lines = [line for line in output.split("\n") if line]  # splitlines() would also split at U+2028 inside a message
    entries = [entry for line in lines if (entry := parse_journal(node.name, line)) is not None]
    matching = tuple(reversed([entry for entry in entries if query.matches(entry)]))
    before_range = query.since_us is not None and any(entry.at < query.since_us for entry in entries)
    if len(lines) < count or before_range or not entries:
        return LogPage(node.name, JOURNAL_SOURCE_ID, matching)
    return LogPage(
        node=node.name,
        source=JOURNAL_SOURCE_ID,
        entries=matching,
        older_position=entries[-1].position,
        complete_since_us=entries[-1].at,
    )


class _FilePageReader:
    """Reads one page of a file, which may take several blocks."""

    def __init__(self, node: Node, logs: NodeLogInventory, source: LogSource, query: LogQuery, job: Job | None) -> None:
        self._node = node
        self._logs = logs
        self._source = source
        self._query = query
        self._job = job
        collected = source.kind is SourceKind.JOURNAL
        self._parse_header = (
            parse_collected_journal_header
            if collected
            else header_parser_for(source.kind, logs.utc_offset, wall_time() + logs.clock_skew)
        )

    def read(self, before: LogPosition | None, count: int) -> LogPage:
        size = BLOCK_SIZE
        position = before
        matching: list[LogEntry] = []
        complete_since: int | None = None
        for _block in range(MAX_BLOCKS):
            command = file_block_command(self._source.path, position, size, self._logs.as_root)
            block = parse_block(run_checked(self._node, command, self._job))
            if block is None:
                return self._make_page(matching)
            if block.file_missing:
                text = _("{node}: {source} was rotated while it was being read.")
                text = text.format(node=self._node.name, source=self._source.id)
                raise NasError(text, hint=_("Reload the logs."))
            entries, start = self._parse_block(block.data, block.inode, block.start)
            if start == block.end and block.start > 0 and size < MAX_BLOCK_SIZE:
                size *= 4
                continue
            position = LogPosition(inode=block.inode, offset=start if start < block.end else block.start)
            matching = [entry for entry in entries if matches_query(self._query, entry)] + matching
            if entries:
                complete_since = entries[0].at
                if self._query.since_us is not None and complete_since < self._query.since_us:
                    return self._make_page(matching)
            if len(matching) >= count:
                break
        return self._make_page(matching, position, complete_since)

    def _make_page(
        self, matching: list[LogEntry], older: LogPosition | None = None, complete_since: int | None = None
    ) -> LogPage:
        return LogPage(
            node=self._logs.node,
            source=self._source.id,
            entries=tuple(matching),
            older_position=older,
            complete_since_us=complete_since,
        )

    def _parse_block(self, data: bytes, inode: int, start: int) -> tuple[list[LogEntry], int]:
        """Return the entries that start in the data, and the offset of the first.

        Earlier bytes belong to older ones.
        """
        lines = data.split(b"\n")
        offset = start
        if start > 0:  # the block starts in the middle of a line
            offset += len(lines[0]) + 1
            lines = lines[1:]
        if lines and not lines[-1]:
            lines.pop()
        assembler = EntryAssembler(self._logs.node, self._source.id, self._parse_header)
        for raw in lines:
            assembler.add_line(raw, inode, offset)
            offset += len(raw) + 1
        entries = assembler.take_entries()
        if start > 0:
            return entries, entries[0].position.offset if entries else start + len(data)
        timestamp = entries[0].at if entries else self._source.modified_at * 1_000_000
        if assembler.leading_lines and timestamp:  # give the lines before the file's first entry that entry's time
            text = "\n".join(assembler.leading_lines[:200])
            severity = entries[0].severity if entries else self._query.min_severity
            entries.insert(
                0,
                LogEntry(
                    node=self._logs.node,
                    source=self._source.id,
                    at=timestamp,
                    severity=severity,
                    unit="",
                    text=text,
                    position=LogPosition(inode=inode, offset=0),
                ),
            )
        return entries, 0


def read_all_fields(node: Node, entry: LogEntry, as_root: bool, job: Job | None = None) -> tuple[tuple[str, str], ...]:
    """Read all journal fields of an entry. Raises NodeError or CommandFailed."""

    if playback_of(node) is not None:
        return (("MESSAGE", entry.text), ("UNIT", entry.unit), ("_PID", entry.pid))

    def read(large: tuple[str, ...] = ()) -> str:
        command = journal_fields_command(entry.position.cursor, as_root, large)
        return run_checked(node, command, job).stdout

    output = read()
    large = oversized_field_names(output)
    return parse_all_fields(output, read(large) if large else "")
