"""A log session that queries Loki, with the same interface as one that reads from the nodes."""

from contextlib import suppress
from dataclasses import replace

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import Cancelled, InvalidInput, NasError
from nasclustergui.core.job import Job
from nasclustergui.remote.http import HttpService
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.subsystems.logs.manager import PAGE_SIZE, RETRY_DELAY, LogPhase, LogQuerySession
from nasclustergui.subsystems.logs.model import LOKI_SOURCE_ID, LogPage, LogPosition, LogQuery
from nasclustergui.subsystems.logs.read.following import LogBatch
from nasclustergui.subsystems.logs.read.logql import match_all_logql
from nasclustergui.subsystems.logs.read.loki import (
    LOKI_SOURCE,
    LineCounts,
    loki_logs_for_query,
    read_labels,
)
from nasclustergui.subsystems.logs.read.loki_tail import LokiTail

POLL_INTERVAL = 2.0  # seconds
MAX_COUNT_RANGE = 29 * 86400 * 10**6  # microseconds; the longest range for the histogram, with room for the last bar
COUNT_INTERVAL = 30.0  # seconds


class LokiSession(LogQuerySession):
    """A `LogQuerySession` whose only node is the one that runs Loki.

    Attributes:
        logql: The query. If it is empty, all lines are selected.
        labels: The available labels and their values, read if the query is empty.
        line_counts: The histogram of the time range; None if there is no range or it is too long.
    """

    def __init__(
        self, nodes: SshNodes, loki: HttpService, logql: str, query: LogQuery, *, page_size: int = PAGE_SIZE
    ) -> None:
        super().__init__(nodes, replace(query, nodes=(loki.name,)), page_size=page_size)
        self._service = loki
        self._late_lines_checked_at = wall_time()
        self.logql = logql
        self.labels: dict[str, tuple[str, ...]] | None = None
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
                        has_more = self.follows_new_entries
                    else:
                        self._wait_while_suspended(name)
                        entries, has_more = tail.poll(self._job)
                        self._on_new_entries(name, LogBatch(entries, is_keepalive=True))
                        self._report_omission(name, tail)
                    self._count_lines()
                    if not self.follows_new_entries:
                        return
                    delay = RETRY_DELAY
                    if not has_more:
                        self._wait_before_retry(name, POLL_INTERVAL)
                except NasError as error:
                    self._mark_unreachable(name, error)
                    if not self.follows_new_entries or isinstance(error, InvalidInput):
                        return
                    delay = self._wait_before_retry(name, delay)

    def _start_query(self, name: str) -> LokiTail:
        if not self.logql:
            labels = read_labels(self._service, self._job)
            self.logql = match_all_logql(labels)
            self.labels = labels
        self._loki_logs = loki_logs_for_query(self._nodes, self._service, self.logql)
        tail = LokiTail(self._loki_logs, since_ns=(self.query.since_us or 0) * 1000)
        page = self._loki_logs.read_page(LOKI_SOURCE, self.query, before=None, count=self._page_size, job=self._job)
        if self.follows_new_entries:
            tail.skip_existing(page, self._job)
        self._on_page(page)
        self._update_status(name, phase=LogPhase.LOADED, error=None)
        return tail

    def _report_omission(self, name: str, tail: LokiTail) -> None:
        if wall_time() - self._late_lines_checked_at > COUNT_INTERVAL:
            self._late_lines_checked_at = wall_time()
            with suppress(NasError):  # Loki cannot count the result of every log query
                tail.check_for_late_lines(self._job)
        if tail.missing_entries_error is not None:
            self._update_status(name, missing_entries_error=tail.missing_entries_error)

    def _read_page(self, name: str, source_id: str, before: LogPosition | None, job: Job) -> LogPage | None:
        try:
            return self._loki_logs.read_page(LOKI_SOURCE, self.query, before, self._page_size, job)
        except NasError as error:
            return LogPage(name, LOKI_SOURCE_ID, error=error)

    def _count_lines(self) -> None:
        """Update the histogram. Errors are ignored, as the page can fall back to counting the loaded lines."""
        now = wall_time()
        since = self.query.since_us
        until = self.query.until_us or round(now * 1e6)
        if since is not None and 0 < until - since < MAX_COUNT_RANGE and now - self._counted_at > COUNT_INTERVAL:
            self._counted_at = now
            with suppress(NasError):
                self.line_counts = self._loki_logs.read_histogram(since, until, self._job)
