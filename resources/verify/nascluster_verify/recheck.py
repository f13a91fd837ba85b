"""Tell real differences from writes that have not reached every brick yet."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping

from nascluster_verify.model import FILE, UNREADABLE, Copy, Difference, differing_attributes, is_pending_heal
from nascluster_verify.replicas import Replicas
from nascluster_verify.verdict import explaining_marks, judge, withhold_partial_removals

PAUSE_SECONDS = 2.0
_ROUNDS = 12
_CONFIRMATIONS = 3  # How often the very same mismatch must be seen again
_MIN_RANGE_BYTES = 1 << 17
_MAX_RANGES = 256

Range = tuple[int, int]


class Candidate:
    """An entry that seemed to differ.

    Content is compared in ranges, and a range that was equal once is done. So even a file that is never at rest
    can be proven equal.
    """

    def __init__(self, replicas: Replicas, path: str) -> None:
        self.path = path
        self.is_healing = False
        self.confirmations = 0
        self._replicas = replicas
        self._mismatch: object = None
        self._gfid: str | None = None
        self._ranges: list[Range] = []

    def is_equal(self) -> bool:
        """Compare once more."""
        mismatch = self._find_mismatch()
        self.confirmations = self.confirmations + 1 if mismatch == self._mismatch else 0
        self._mismatch = mismatch
        return mismatch is None

    def _find_mismatch(self) -> object:
        copies = self._replicas.describe(self.path)
        is_dispersed = self._replicas.brick_set.is_dispersed
        is_unreadable = any(copy.kind == UNREADABLE for copy in copies)
        self.is_healing = is_pending_heal(copies) and not is_unreadable  # No heal can repair that.
        entries = [(copy.identity, copy.metadata, copy.size if is_dispersed else 0) for copy in copies]
        if len(set(entries)) > 1 or is_unreadable:
            return entries
        if copies[0].kind != FILE or is_dispersed:
            return None
        if self.is_healing:
            return entries
        if copies[0].gfid != self._gfid:
            self._gfid = copies[0].gfid
            size = max(copy.size for copy in copies)
            step = max(_MIN_RANGE_BYTES, size // _MAX_RANGES)
            self._ranges = [(start, min(size, start + step)) for start in range(0, size, step)]
        elif self._mismatch in self._compare(self._ranges[:1]):
            return self._mismatch
        # The first range goes last, so that one that keeps changing cannot hide the others.
        mismatches = self._compare(self._ranges[1:] + self._ranges[:1])
        self._ranges = [byte_range for byte_range, _checksums in mismatches]
        return mismatches[0] if mismatches else None

    def _compare(self, ranges: list[Range]) -> list[tuple[Range, list[str]]]:
        answers = self._replicas.call("read_ranges", self.path, ranges, on=self._replicas.brick_set.data_positions)
        results = ((byte_range, [answer[index] for answer in answers]) for index, byte_range in enumerate(ranges))
        return [(byte_range, sums) for byte_range, sums in results if len(set(sums)) > 1 or UNREADABLE in sums]


def recheck(replicas: Replicas, paths: Iterable[str], are_counters_stale: Callable[[], bool] = lambda: False) -> None:
    """Compare these entries until each is settled, and update the report's findings.

    An entry whose counters say that a heal is pending is skipped, unless they are stale, so that none will come.
    """
    report = replicas.report
    candidates = [Candidate(replicas, path) for path in sorted(paths)]
    by_gfid = {copy.gfid: item for item in report.differences.values() for copy in item.copies if copy.gfid}
    for attempt in range(_ROUNDS):
        if attempt and candidates:
            time.sleep(PAUSE_SECONDS)
        expects_heals = bool(candidates) and not are_counters_stale()
        candidates = [item for item in candidates if not _settle(replicas, item, by_gfid, expects_heals=expects_heals)]
    withhold_partial_removals(report.differences)
    report.skipped.update(candidate.path for candidate in candidates)
    report.skipped.difference_update(report.differences)


def _settle(
    replicas: Replicas, candidate: Candidate, by_gfid: Mapping[str, Difference], *, expects_heals: bool
) -> bool:
    """Return whether the entry is settled. `by_gfid` finds an earlier finding whose path has changed."""
    report = replicas.report
    path = candidate.path
    if candidate.is_equal():
        report.differences.pop(path, None)
        report.skipped.discard(path)
        return True
    if candidate.confirmations < _CONFIRMATIONS:
        return False
    if candidate.is_healing and expects_heals:
        report.skipped.add(path)
        return True
    copies = replicas.describe(path, with_content=True)
    marks = replicas.call("read_mark")
    known = report.differences.get(path) or next((by_gfid[copy.gfid] for copy in copies if copy.gfid in by_gfid), None)
    verdict = judge(replicas.brick_set, copies, marks, known=known)
    if verdict:
        explained = explaining_marks(copies, marks, known)
        report.differences[path] = Difference(path, _without_equal_attributes(copies), verdict, explained)
    return bool(verdict)


def _without_equal_attributes(copies: list[Copy]) -> list[Copy]:
    names = differing_attributes(copies)
    return [
        copy._replace(attribute_values={name: value for name, value in copy.attribute_values.items() if name in names})
        for copy in copies
    ]
