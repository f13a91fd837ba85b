"""A log viewing session: one thread per node reads the latest page of each source and then follows it."""

import threading
import time
from collections import deque
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from enum import StrEnum
from functools import partial
from typing import Any

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import Cancelled, NasError, Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.subsystems.logs.commands.follow import follow_command
from nasclustergui.subsystems.logs.model import (
    JOURNAL_SOURCE_ID,
    LogEntry,
    LogPage,
    LogPosition,
    LogQuery,
    NodeLogInventory,
)
from nasclustergui.subsystems.logs.read.following import LogBatch, LogFollower
from nasclustergui.subsystems.logs.read.reader import (
    find_collected_logs,
    read_all_fields,
    read_log_inventory,
    read_page,
)
from nasclustergui.subsystems.logs.read.recorded import RecordedLogs, playback_of

PAGE_SIZE = 500  # entries per source and page
MAX_CONCURRENT_READS = 3  # per node; the ten sessions that sshd allows per connection are shared
MAX_QUEUED_ENTRIES = 8_000  # unconsumed entries at which back-pressure is applied to the nodes
RETRY_DELAY = 2.0  # seconds before a failed node is retried, unless it reconnects sooner
MAX_RETRY_DELAY = 15.0


class LogPhase(StrEnum):
    """The reading state of a node."""

    LOADING = "reading"  # its first pages are being read
    LOADED = "read"  # they have been read, but no new entries are being followed
    FOLLOWING = "live"  # new entries are being followed
    UNREACHABLE = "lost"  # it does not respond


@dataclass(frozen=True)
class NodeLogStatus:
    """The status of one node in a log session.

    Attributes:
        last_contact_at: In phase LOST, the Unix time of the last contact.
        error: Why the node is LOST.
        inventory: The node's log sources, or None until they have been listed.
        errors_by_source: Why a source could not be read, by source ID.
        dropped_count: The number of entries skipped because they arrived too fast to follow.
        missing_entries_error: Says that an unknown number of entries is missing.
    """

    node: str
    phase: LogPhase = LogPhase.LOADING
    last_contact_at: float = 0.0
    error: NasError | None = None
    inventory: NodeLogInventory | None = None
    errors_by_source: dict[str, NasError] = field(default_factory=dict)
    dropped_count: int = 0
    missing_entries_error: NasError | None = None


@dataclass(frozen=True)
class LogUpdate:
    """The data that a session has received since it was last asked.

    `older_loaded` is True if a request for older entries has completed.
    """

    inventories: tuple[NodeLogInventory, ...] = ()
    pages: tuple[LogPage, ...] = ()
    new_entries: tuple[LogEntry, ...] = ()
    older_loaded: bool = False


class LogQuerySession:
    """Runs one log query from `start` to `close`. Fetching updates and the status never blocks; do both from one
    thread.

    Attributes:
        follows_new_entries: Whether new entries are followed.
        is_playback: Whether the logs come from a recording.
    """

    def __init__(self, nodes: SshNodes, query: LogQuery, *, page_size: int = PAGE_SIZE) -> None:
        self.query = query
        self.follows_new_entries = query.until_us is None
        self.is_playback = any(playback_of(nodes[name]) is not None for name in query.nodes if name in nodes)
        self._nodes = nodes
        self._page_size = page_size
        self._job = Job("logs", unlisted=True)
        self._follow_job = Job("follow logs", unlisted=True)  # cancelled while following is suspended
        self._condition = threading.Condition()
        self._logs: deque[NodeLogInventory] = deque()
        self._pages: deque[LogPage] = deque()
        self._new_entries: deque[LogEntry] = deque()
        self._older_done = False
        self._status = {name: NodeLogStatus(name) for name in query.nodes}
        self._last_contact: dict[str, float] = {}
        self._wake = {name: threading.Event() for name in query.nodes}
        self._unsubscribe: Callable[[], None] = lambda: None

    def start(self) -> None:
        self._unsubscribe = self._nodes.add_connection_listener(self._on_connection_changed)
        for name in self.query.nodes:
            threading.Thread(target=self._run, args=(name,), name=f"logs {name}", daemon=True).start()

    def close(self) -> None:
        """End the session without waiting for its threads."""
        self._unsubscribe()
        self._job.cancel()
        self._follow_job.cancel()
        for event in self._wake.values():
            event.set()
        with self._condition:
            self._condition.notify_all()

    def suspend(self) -> None:
        """Stop following on the nodes until `resume`."""
        self._follow_job.cancel()

    def resume(self) -> None:
        """Follow again, starting after the last entry that was received."""
        with self._condition:
            if self._follow_job.cancelled and not self.closed:
                self._follow_job = Job("follow logs", unlisted=True)
                self._condition.notify_all()

    @property
    def closed(self) -> bool:
        return self._job.cancelled

    def node_statuses(self) -> tuple[NodeLogStatus, ...]:
        """Return the status of every node, in query order."""
        with self._condition:
            return tuple(self._status.values())

    def last_contact(self, node: str) -> float:
        """Return the Unix time of the last output from the node's follower."""
        return self._last_contact.get(node, 0.0)

    @property
    def first_pages_loaded(self) -> bool:
        """Whether every node has delivered its first pages or failed."""
        return all(status.phase is not LogPhase.LOADING for status in self.node_statuses())

    def take_update(self, limit: int = 2000) -> LogUpdate:
        """Return the data received since the last call: all pages, and at most `limit` new entries."""
        with self._condition:
            logs = tuple(self._logs)
            pages = tuple(self._pages)
            self._logs.clear()
            self._pages.clear()
            new_entries = tuple(self._new_entries.popleft() for _n in range(min(limit, len(self._new_entries))))
            older = self._older_done
            self._older_done = False
            self._condition.notify_all()
        return LogUpdate(logs, pages, new_entries, older)

    def read_older(self, start_positions: dict[tuple[str, str], LogPosition]) -> None:
        """Read one more page of each (node, source). A later `LogUpdate` signals completion."""
        threading.Thread(
            target=self._read_older_pages, args=(dict(start_positions),), name="logs older", daemon=True
        ).start()

    def read_fields(self, entry: LogEntry, job: Job) -> tuple[tuple[str, str], ...]:
        """Read all fields of a journal entry. Blocks, and raises NasError or Cancelled."""
        logs = self._status[entry.node].inventory
        return read_all_fields(self._nodes[entry.node], entry, logs is None or logs.as_root, job)

    # ---- Worker threads

    def _on_connection_changed(self, name: str, _info: object) -> None:
        event = self._wake.get(name)
        if event is not None:
            event.set()

    def _update_status(self, name: str, **changes: Any) -> None:
        with self._condition:
            self._status[name] = replace(self._status[name], **changes)

    def _run(self, name: str) -> None:
        try:
            node = self._nodes[name]
            logs = self._list_logs(node)
            if logs is None:
                return
            positions, last = self._read_first_pages(node, logs)
            if isinstance(logs, RecordedLogs) and self.follows_new_entries:
                logs.follow(self.query, lambda batch: self._on_new_entries(name, batch), self._job)
            elif self.follows_new_entries:
                self._follow(
                    node,
                    LogFollower(
                        logs=logs,
                        query=self.query,
                        positions=positions,
                        last_entry_by_source=last,
                        sink=lambda batch: self._on_new_entries(name, batch),
                    ),
                )
        except Cancelled:
            pass

    def _list_logs(self, node: SshNode) -> NodeLogInventory | None:
        """List the node's logs, retrying until it responds. Return None if it fails and the session is not live.

        In the meantime, its logs are read from the log collector if there is one.
        """
        delay = RETRY_DELAY
        collector_tried = self.is_playback
        while True:
            try:
                logs = read_log_inventory(node, self._job)
                break
            except NasError as error:
                self._mark_unreachable(node.name, error)
                if not collector_tried:
                    collector_tried = True
                    self._read_from_collector(node.name)
                if not self.follows_new_entries or self.is_playback:
                    return None
                delay = self._wait_before_retry(node.name, delay)
        self._update_status(node.name, inventory=logs)
        with self._condition:
            self._pages = deque(page for page in self._pages if page.node != node.name)
            self._logs.append(logs)
        return logs

    def _read_from_collector(self, name: str) -> None:
        logs = find_collected_logs(self._nodes, name, self._job)
        if logs is not None:
            self._update_status(name, inventory=logs)
            for _page in self._read_pages(
                {(name, source.id): None for source in self.query.selected_sources(logs)}, MAX_CONCURRENT_READS
            ):
                pass

    def _read_first_pages(
        self, node: SshNode, logs: NodeLogInventory
    ) -> tuple[dict[str, LogPosition], dict[str, LogEntry]]:
        positions = dict(logs.end_positions)
        last_entries = {}
        start_positions: dict[tuple[str, str], LogPosition | None] = {}
        for source in self.query.selected_sources(logs):
            # Read a file up to where following starts. For the journal, include the entries written since.
            end = None if source.id == JOURNAL_SOURCE_ID else logs.end_positions[source.id]
            start_positions[node.name, source.id] = end if end is not None and end.offset else None
        for page in self._read_pages(start_positions, MAX_CONCURRENT_READS):
            if page.entries:
                newest = last_entries[page.source] = page.entries[-1]
                if (
                    page.source == JOURNAL_SOURCE_ID
                ):  # with a filter, the newest entry may be older than the journal's end
                    ends = (newest.position, positions.get(JOURNAL_SOURCE_ID, LogPosition()))
                    positions[JOURNAL_SOURCE_ID] = max(ends, key=lambda position: _cursor_time(position.cursor))
        self._update_status(node.name, phase=LogPhase.LOADED, error=None)
        return positions, last_entries

    def _read_pages(
        self, start_positions: Mapping[tuple[str, str], LogPosition | None], concurrency: int
    ) -> Iterator[LogPage]:
        """Read the page before each position (None for the latest), with at most `concurrency` reads at a time."""
        items = list(start_positions.items())
        for start in range(0, len(items), concurrency):
            tasks = {
                f"{key}": partial(self._read_page, *key, position)
                for key, position in items[start : start + concurrency]
            }
            for page in gather_outcomes(tasks, self._job).values():
                if isinstance(page, LogPage):
                    self._on_page(page)
                    yield page

    def _read_page(self, name: str, source_id: str, before: LogPosition | None, job: Job) -> LogPage | None:
        logs = self._status[name].inventory
        source = logs.source(source_id) if logs is not None else None
        if logs is None or source is None:
            return None
        return read_page(
            node=self._nodes[logs.node_to_read_from],
            logs=logs,
            source=source,
            query=self.query,
            before=before,
            count=self._page_size,
            job=job,
        )

    def _on_page(self, page: LogPage) -> None:
        errors = {
            source: error for source, error in self._status[page.node].errors_by_source.items() if source != page.source
        }
        self._update_status(
            page.node, errors_by_source=errors if page.error is None else {**errors, page.source: page.error}
        )
        if page.missing_entries_error is not None:
            self._update_status(page.node, missing_entries_error=page.missing_entries_error)
        with self._condition:
            self._pages.append(page)

    def _read_older_pages(self, start_positions: dict[tuple[str, str], LogPosition]) -> None:
        try:
            for _page in self._read_pages(start_positions, concurrency=16):
                pass
        except Cancelled:
            return
        with self._condition:
            self._older_done = True

    def _follow(self, node: SshNode, follower: LogFollower) -> None:
        delay = RETRY_DELAY
        while not self.closed:
            job = self._wait_while_suspended(node.name)
            journal, files = follower.prepare_resume()
            if journal is None and not files:
                return
            started_at = time.monotonic()
            try:
                command = follow_command(self.query, journal, files, follower.logs.as_root)
                result = node.stream(command, follower, job)
                error: NasError = Unreachable(node.name, _("the log stream ended"), details=result.stderr)
            except Cancelled:
                continue
            except NasError as failed:
                error = failed
            if time.monotonic() - started_at > MAX_RETRY_DELAY:
                delay = RETRY_DELAY
            self._mark_unreachable(node.name, error)
            delay = self._wait_before_retry(node.name, delay)

    def _wait_while_suspended(self, name: str) -> Job:
        """Return the job that the next `suspend` cancels. Raises Cancelled if the session is closed."""
        with self._condition:
            if self._follow_job.cancelled and self._status[name].phase is LogPhase.FOLLOWING:
                self._update_status(name, phase=LogPhase.LOADED)
            self._condition.wait_for(lambda: self.closed or not self._follow_job.cancelled)
            self._job.raise_if_cancelled()
            return self._follow_job

    def _mark_unreachable(self, name: str, error: NasError) -> None:
        before = self._status[name]
        since = (
            before.last_contact_at
            if before.phase is LogPhase.UNREACHABLE
            else self._last_contact.get(name) or self._offline_since(name)
        )
        self._update_status(name, phase=LogPhase.UNREACHABLE, last_contact_at=since, error=error)

    def _offline_since(self, name: str) -> float:
        """Return since when a node that never responded to this query has been offline, as Unix time."""
        info = getattr(self._nodes[name], "info", None) if name in self._nodes else None
        offline = info is not None and info.state is not LinkState.ONLINE
        return float(info.since) if offline and info is not None else wall_time()

    def _wait_before_retry(self, name: str, delay: float) -> float:
        """Wait until the connection state changes or the delay has passed, and return the next delay."""
        self._wake[name].clear()
        self._wake[name].wait(delay)
        self._job.raise_if_cancelled()
        return min(2 * delay, MAX_RETRY_DELAY)

    def _on_new_entries(self, name: str, batch: LogBatch) -> None:
        """Queue new entries. While the queue is full this blocks, which in turn slows down the node."""
        self._last_contact[name] = wall_time()
        with self._condition:
            self._condition.wait_for(lambda: len(self._new_entries) < MAX_QUEUED_ENTRIES or self.closed)
            self._job.raise_if_cancelled()
            self._new_entries.extend(batch.entries)
            if batch.journal_ended:
                text = _("{node}: journalctl has exited, so new journal entries are missing.").format(node=name)
                self._update_status(name, missing_entries_error=NasError(text, hint=_("Reload the logs.")))
            before = self._status[name]
            if before.phase is not LogPhase.FOLLOWING or batch.dropped_by_source:
                dropped = before.dropped_count + sum(batch.dropped_by_source.values())
                self._status[name] = replace(before, phase=LogPhase.FOLLOWING, error=None, dropped_count=dropped)


def _cursor_time(cursor: str) -> int:
    """Return a journal cursor's sort key: its timestamp ("…;t=660f4d3f606f9;…", in hexadecimal microseconds)."""
    for part in cursor.split(";"):
        if part.startswith("t="):
            try:
                return int(part[2:], 16)
            except ValueError:
                return 0
    return -1
