"""Follow a Loki query. All times are nanoseconds since the epoch."""

from collections import Counter
from collections.abc import Iterable

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.logs.model import LogEntry, LogPage
from nasclustergui.subsystems.logs.read.loki import MAX_QUERY_RANGE_NS, LokiLogs
from nasclustergui.subsystems.logs.read.loki_paging import Direction

SECOND = 10**9
MAX_DELIVERY_DELAY = 60 * SECOND  # how long a line may take to reach Loki
MAX_CLOCK_LEAD = 600 * SECOND  # how far a node's clock may be ahead; Loki's own limit
MAX_REMEMBERED_LINES = 15_000  # bounds what each pass reads again
LATE_CHECK_RANGE = 3600 * SECOND


class LokiTail:
    """Polls Loki for new lines. Each pass covers the last minute, because lines arrive late and out of order.

    Attributes:
        missing_entries_error: Says that some lines were not delivered, once that has happened.
    """

    def __init__(self, logs: LokiLogs, since_ns: int = 0) -> None:
        self.missing_entries_error: NasError | None = None
        self._logs = logs
        self._pass_began_at = _now()
        self._start = max(self._pass_began_at - MAX_DELIVERY_DELAY, since_ns)
        self._first_start = self._start
        self._resume_at: int | None = None
        self._seen: set[LogEntry] = set()
        self._lines_by_second: Counter[int] = Counter()

    def skip_existing(self, page: LogPage, job: Job) -> None:
        """Treat the newest page and the lines before it as known. Raises NasError."""
        self._remember(page.entries)
        end = None if page.older_position is None else page.older_position.loki_time_ns
        while end is not None and end > self._start:
            if len(self._seen) >= MAX_REMEMBERED_LINES:
                self._start = self._first_start = end
                return
            chunk = self._logs.pager.read_chunk(self._start, end, Direction.BACKWARD, job)
            self._remember(chunk.entries)
            end = chunk.resume_at_ns

    def poll(self, job: Job) -> tuple[list[LogEntry], bool]:
        """Return the new lines and whether more are waiting. Raises NasError."""
        now = _now()
        end = now + MAX_CLOCK_LEAD
        if self._resume_at is None:
            self._pass_began_at = now
        start = min(max(self._resume_at or self._start, now - MAX_QUERY_RANGE_NS), end)
        chunk = self._logs.pager.read_chunk(start, end, Direction.FORWARD, job)
        self.missing_entries_error = chunk.missing_entries_error or self.missing_entries_error
        self._resume_at = chunk.resume_at_ns
        fresh = self._remember(chunk.entries)
        self._advance_start()
        return fresh, chunk.resume_at_ns is not None

    def check_for_late_lines(self, job: Job) -> None:
        """Set `missing_entries_error` if Loki has more lines than were seen in the time that is no longer polled."""
        now = _now()
        first = _second_of(max(self._first_start, now - LATE_CHECK_RANGE))
        last = (min(self._start, now) - 1) // SECOND
        self._lines_by_second = Counter({second: n for second, n in self._lines_by_second.items() if second > first})
        seen = sum(n for second, n in self._lines_by_second.items() if second <= last)
        if self.missing_entries_error is None and last > first and self._logs.count_between(first, last, job) > seen:
            self.missing_entries_error = NasError(
                _("Some lines reached Loki too late to be shown. Search again to see them.")
            )

    def _remember(self, entries: Iterable[LogEntry]) -> list[LogEntry]:
        """Remember the entries, and return those that were not known."""
        fresh = [entry for entry in entries if entry not in self._seen]
        self._seen.update(fresh)
        self._lines_by_second.update(_second_of(entry.position.loki_time_ns) for entry in fresh)
        return fresh

    def _advance_start(self) -> None:
        if self._resume_at is None:
            self._start = max(self._start, self._pass_began_at - MAX_DELIVERY_DELAY)
        if len(self._seen) > MAX_REMEMBERED_LINES:
            oldest_kept = sorted(entry.position.loki_time_ns for entry in self._seen)[-MAX_REMEMBERED_LINES]
            self._start = max(self._start, min(oldest_kept, self._resume_at or oldest_kept))
        self._seen = {entry for entry in self._seen if entry.position.loki_time_ns >= self._start}


def _now() -> int:
    return round(wall_time() * SECOND)


def _second_of(time_ns: int) -> int:
    """Round up, because Loki counts a line in the interval that ends at or after its timestamp."""
    return -(-time_ns // SECOND)
