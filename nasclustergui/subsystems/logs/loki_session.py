"""A log session that queries Loki, with the same interface as one that reads from the nodes."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import Cancelled, InvalidInput, NasError
from nasclustergui.core.job import Job
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.subsystems.logs.manager import PAGE_SIZE, RETRY_DELAY, LogPhase, LogSession
from nasclustergui.subsystems.logs.model import LogEntry, LogPage, LogPosition, LogQuery
from nasclustergui.subsystems.logs.read.following import LogBatch
from nasclustergui.subsystems.logs.read.logql import select_all
from nasclustergui.subsystems.logs.read.loki import (
    LOKI_SOURCE,
    MAX_LINES,
    MAX_QUERY_RANGE,
    LineCounts,
    LokiLogs,
    query_loki,
    read_labels,
)
from nasclustergui.subsystems.logs.read.reader import read_page

POLL_INTERVAL = 2.0  # seconds
MAX_DELIVERY_DELAY = 60 * 10**9  # nanoseconds that a line may take to reach Loki
MAX_CLOCK_LEAD = 600 * 10**9  # nanoseconds that a node's clock may be ahead; Loki's own limit
MAX_REMEMBERED_LINES = MAX_LINES // 2  # half a response, so that every full response contains new lines
MAX_COUNT_RANGE = 29 * 86400 * 10**6  # microseconds; the longest range for the histogram, with room for the last bar
COUNT_INTERVAL = 30.0  # seconds


class LokiTail:
    """Polls Loki for new lines. Each poll covers the last minute, because lines arrive late and out of order."""

    def __init__(self, logs: LokiLogs, page: LogPage) -> None:
        """`page` holds the most recent lines, which have already been delivered."""
        self._logs = logs
        self._start = max(
            round(wall_time() * 1e9) - MAX_DELIVERY_DELAY,
            page.older_position.loki_time_ns if page.older_position is not None else 0,
        )
        self._seen = frozenset[LogEntry]()
        self._remember(page.entries)

    def poll(self, job: Job) -> tuple[list[LogEntry], bool]:
        """Return the new lines and whether more are waiting. Raises NasError."""
        now = round(wall_time() * 1e9)
        lines = self._logs.read_lines(max(self._start, now - MAX_QUERY_RANGE), now + MAX_CLOCK_LEAD, job)
        fresh = [entry for entry in lines if entry not in self._seen]
        self._remember(fresh)
        has_more = len(lines) >= MAX_LINES
        if not has_more:
            self._start = max(self._start, now - MAX_DELIVERY_DELAY)
        return fresh, has_more

    def _remember(self, entries: tuple[LogEntry, ...] | list[LogEntry]) -> None:
        known = (entry for entry in (*self._seen, *entries) if entry.position.loki_time_ns >= self._start)
        ordered = sorted(known, key=lambda entry: entry.position.loki_time_ns)
        if len(ordered) > MAX_REMEMBERED_LINES:
            self._start = ordered[-MAX_REMEMBERED_LINES - 1].position.loki_time_ns + 1
        self._seen = frozenset(ordered[-MAX_REMEMBERED_LINES:])


class LokiSession(LogSession):
    """A `LogSession` whose only node is the one that runs Loki.

    Attributes:
        logql: The query. If it is empty, all lines are selected.
        labels: The available labels and their values, read if the query is empty.
        line_counts: The histogram of the time range; None if there is no range or it is too long.
    """

    def __init__(self, nodes: SshNodes, loki: str, logql: str, query: LogQuery, *, count: int = PAGE_SIZE) -> None:
        super().__init__(nodes, replace(query, nodes=(loki,)), count=count)
        self.logql = logql
        self.labels: dict[str, tuple[str, ...]] = {}
        self.line_counts: LineCounts | None = None
        self._counted_at = 0.0

    def _run(self, name: str) -> None:
        delay = RETRY_DELAY
        tail = None
        with suppress(Cancelled):
            while True:
                try:
                    if tail is None:
                        tail = self._start_query(name)
                        has_more = self.live
                    else:
                        self._wait_while_suspended(name)
                        entries, has_more = tail.poll(self._job)
                        self._on_new_entries(name, LogBatch(entries, is_keepalive=True))
                    self._count_lines()
                    if not self.live:
                        return
                    delay = RETRY_DELAY
                    if not has_more:
                        self._wait_before_retry(name, POLL_INTERVAL)
                except NasError as error:
                    self._mark_lost(name, error)
                    if not self.live or isinstance(error, InvalidInput):
                        return
                    delay = self._wait_before_retry(name, delay)

    def _start_query(self, name: str) -> LokiTail:
        if not self.logql:
            labels = read_labels(self._nodes[name], self._job)
            self.logql = select_all(labels)
            self.labels = labels
        self._loki_logs = query_loki(self._nodes, name, self.logql)
        page = self._loki_logs.read_page(LOKI_SOURCE, self.query, before=None, count=self._page_size, job=self._job)
        self._on_page(page)
        self._update_status(name, phase=LogPhase.READ, error=None)
        return LokiTail(self._loki_logs, page)

    def _read_page(self, name: str, source_id: str, before: LogPosition | None, job: Job) -> LogPage | None:
        return read_page(
            node=self._nodes[name],
            logs=self._loki_logs,
            source=LOKI_SOURCE,
            query=self.query,
            before=before,
            count=self._page_size,
            job=job,
        )

    def _count_lines(self) -> None:
        """Update the histogram. Errors are ignored, as the page can fall back to counting the loaded lines."""
        now = wall_time()
        since = self.query.since
        until = self.query.until or round(now * 1e6)
        if since is not None and 0 < until - since < MAX_COUNT_RANGE and now - self._counted_at > COUNT_INTERVAL:
            self._counted_at = now
            with suppress(NasError):
                self.line_counts = self._loki_logs.count_lines(since, until, self._job)
