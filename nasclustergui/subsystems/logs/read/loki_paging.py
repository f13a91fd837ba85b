"""Read a time range from Loki in chunks, without losing lines at their boundaries."""

from collections.abc import Callable
from enum import StrEnum
from typing import NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import CommandTimeout, InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import exact_time, format_count
from nasclustergui.subsystems.logs.model import LogEntry

MAX_LINES = 5000  # Loki's default limit of lines per response
SAFE_RESPONSE_BYTES = 3 << 20  # By default, Loki never answers a query whose result exceeds 4 MiB
SAFE_LINES = 10  # This many always fit, because a line has at most 256 KiB


class Direction(StrEnum):
    """The end of a time range from which Loki reads."""

    FORWARD = "forward"
    BACKWARD = "backward"


class LineLimitExceeded(InvalidInput):
    """More lines were requested than this Loki's `limit`."""

    limit = MAX_LINES


class ResponseTooLarge(NasError):
    """Loki reported that the result exceeds its message size."""


class LineChunk(NamedTuple):
    """Consecutive lines, oldest first.

    Attributes:
        resume_at_ns: The start (forward) or end (backward) of the remaining range, or None if nothing remains.
        missing_entries_error: Says which lines of the chunk's range could not be read.
    """

    entries: list[LogEntry]
    resume_at_ns: int | None = None
    missing_entries_error: NasError | None = None


class LokiPager:
    """Reads the chunks of one query, and learns how many lines Loki can return at once."""

    def __init__(self, read_lines: Callable[[int, int, Job | None, int, Direction], list[LogEntry]]) -> None:
        self._read_lines = read_lines
        self._server_limit = MAX_LINES
        self._fitting_lines = MAX_LINES

    def read_chunk(
        self, start: int, end: int, direction: Direction, job: Job | None, limit: int = MAX_LINES
    ) -> LineChunk:
        """Read about `limit` lines of [start, end), in nanoseconds. Raises NasError.

        Loki has no cursor within a timestamp, so all lines of one timestamp belong to the same chunk.
        """
        entries, is_full = self._read_what_fits(start, end, direction, job, min(limit, self._fitting_lines))
        if not is_full:
            return LineChunk(entries)
        is_forward = direction is Direction.FORWARD
        boundary = entries[-1 if is_forward else 0].position.loki_time_ns
        if complete := [entry for entry in entries if entry.position.loki_time_ns != boundary]:
            return LineChunk(complete, boundary if is_forward else boundary + 1)
        entries, is_full = self._read_what_fits(boundary, boundary + 1, direction, job, MAX_LINES)
        return LineChunk(entries, boundary + 1 if is_forward else boundary, _omission(entries) if is_full else None)

    def _read_what_fits(
        self, start: int, end: int, direction: Direction, job: Job | None, limit: int
    ) -> tuple[list[LogEntry], bool]:
        """Ask for fewer lines until Loki answers. Return them, and whether the range may have more."""
        while True:
            limit = min(limit, self._server_limit)
            try:
                entries = self._read_lines(start, end, job, limit, direction)
            except LineLimitExceeded as error:
                if not 0 < error.limit < limit:
                    raise
                self._server_limit = error.limit
            except CommandTimeout, ResponseTooLarge:
                if limit <= SAFE_LINES:
                    raise
                # If this request fails too, the size is not the cause.
                sample = self._read_lines(start, end, job, SAFE_LINES, direction)
                estimate = _lines_that_fit(sample)
                limit = max(SAFE_LINES, estimate if estimate < limit * 0.8 else limit // 4)
                self._fitting_lines = limit
            else:
                if len(entries) >= self._fitting_lines and _lines_that_fit(entries) >= 2 * limit:
                    self._fitting_lines = 2 * limit
                return entries, len(entries) >= limit


def _lines_that_fit(sample: list[LogEntry]) -> int:
    size = sum(len(entry.text.encode(errors="replace")) for entry in sample)
    return SAFE_RESPONSE_BYTES * len(sample) // max(size, 1)


def _omission(entries: list[LogEntry]) -> NasError:
    text = _("Some lines may be missing: Loki returned only the first {n} with the timestamp {time}.")
    hint = _("Narrow the query by label or text to see the others.")
    return NasError(
        text.format(n=format_count(len(entries)), time=exact_time(entries[0].at / 1e6, wall_time())), hint=hint
    )
