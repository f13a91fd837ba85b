"""Compare the manifests of a set's bricks, and clear the suspect marks of a set that is proven equal."""

from __future__ import annotations

import sys
import time
from collections.abc import Iterator

from nascluster_verify.after_heal import compare_if_due, is_heal_advancing
from nascluster_verify.attributes import active_quota_limits
from nascluster_verify.clock import CLOCK_MARGIN_SECONDS, earliest_possible, is_in_future
from nascluster_verify.model import (
    MAX_FINDINGS,
    UNREADABLE,
    Mark,
    Report,
    Scan,
    VerifyError,
    suspect_since,
    walk_order,
)
from nascluster_verify.reader import ManifestRow, is_unreadable_entry
from nascluster_verify.recheck import recheck
from nascluster_verify.repair import Repair
from nascluster_verify.replicas import Replicas
from nascluster_verify.schedule import due_schedule
from nascluster_verify.verdict import is_repaired_automatically
from nascluster_verify.volumes import BrickSet

MAX_CANDIDATES = 500
_CHECKPOINT_SECONDS = 10
_RECENT_SECONDS = 7 * 86_400
_SUSPECT_RATE = 200 << 20
_RULES_VERSION = 2  # Raise it to have stored findings compared again.


def request_scan(replicas: Replicas, content: str, mebibytes_per_second: int) -> None:
    """Start over. `content` is "all", "recent" or "none". Earlier findings stay until they are compared again."""
    report = replicas.report
    now = time.time()
    marks = replicas.call("read_mark")
    recent = min(now - _RECENT_SECONDS, suspect_since(marks), earliest_possible(report.requested or now))
    since = {"all": 0.0, "recent": recent, "none": None}[content]
    scan = Scan(now, since, mebibytes_per_second << 20, marks=[] if since is None else marks)
    report.scans = [scan, *(other for other in report.scans if other.repairs_suspects)]
    report.requested = now
    report.paused = ""


def is_due(brick_set: BrickSet, report: Report, position: int, mark: Mark) -> bool:
    """Return whether `run_due_scans` has work, as far as the node of one brick can tell."""
    if _is_new(mark, position, report) or due_schedule(brick_set, report.requested):
        return True
    if report.differences and report.rules != _current_rules(brick_set):
        return True
    return not report.paused and bool(report.scans or report.skipped)


def run_due_scans(replicas: Replicas) -> None:
    report = replicas.report
    _apply_current_rules(replicas)
    compare_if_due(replicas)
    if schedule := due_schedule(replicas.brick_set, report.requested):
        if all(scan.repairs_suspects for scan in report.scans):
            request_scan(replicas, schedule.content, schedule.mebibytes_per_second)
        else:  # A scan that takes longer than the period must still reach its end.
            report.requested = time.time()
            report.paused = ""
    _add_scan_for_new_marks(replicas)
    if report.skipped and not report.paused:
        if is_heal_advancing(replicas):  # Comparing them again would slow it.
            _require_few_skipped(report)
        replicas.call("set_rate", report.last_scan.rate if report.last_scan else _SUSPECT_RATE)
        recheck(replicas, report.skipped)
    while report.scans and not report.paused:
        _require_few_skipped(report)
        replicas.save_report()
        scan = report.scans[-1]
        if is_in_future(scan.started):  # The clock was ahead, so its times select the wrong files.
            content_since = None if scan.content_since is None else 0.0
            scan = Scan(time.time(), content_since, scan.rate, scan.marks, scan.repairs_suspects)
            report.scans[-1] = scan
        replicas.call("set_rate", scan.rate)
        if _walk(replicas, scan):
            _finish_pass(replicas, scan)
    clear_proven_marks(replicas)
    replicas.save_report()


def clear_proven_marks(replicas: Replicas) -> None:
    report = replicas.report
    if report.major_differences or report.skipped:
        return
    for position, mark in enumerate(report.covered_marks):
        if mark:
            replicas.call("sync", on=[position])
            replicas.call("clear_mark", mark, on=[position])
    report.covered_marks = []


def _current_rules(brick_set: BrickSet) -> str:
    return " ".join((str(_RULES_VERSION), *active_quota_limits(brick_set.settings)))


def _apply_current_rules(replicas: Replicas) -> None:
    """Compare the findings again if an earlier version, or other quota settings, produced them."""
    report = replicas.report
    rules = _current_rules(replicas.brick_set)
    if report.differences and report.rules != rules:
        replicas.call("set_rate", report.last_scan.rate if report.last_scan else _SUSPECT_RATE)
        recheck(replicas, report.differences)
        if report.paused == "limit" and len(report.differences) < MAX_FINDINGS:
            report.paused = ""
    report.rules = rules


def _is_new(mark: Mark, position: int, report: Report) -> bool:
    return bool(mark) and not (report.seen_marks and report.seen_marks[position] == mark)


def _add_scan_for_new_marks(replicas: Replicas) -> bool:
    """Put a scan of the recent changes ahead of any other, if a brick has become suspect."""
    report = replicas.report
    marks = replicas.call("read_mark")
    if not any(_is_new(mark, position, report) for position, mark in enumerate(marks)):
        return False
    report.scans = [scan for scan in report.scans if not scan.repairs_suspects]
    report.scans.append(Scan(time.time(), suspect_since(marks), _SUSPECT_RATE, marks, repairs_suspects=True))
    report.seen_marks = marks
    report.paused = ""
    return True


def _walk(replicas: Replicas, scan: Scan) -> bool:
    """Compare from the cursor on. Return whether the end was reached."""
    data_positions = replicas.brick_set.data_positions
    is_dispersed = replicas.brick_set.is_dispersed
    moved_since = scan.started - CLOCK_MARGIN_SECONDS if scan.is_catching_up else 0
    candidates: list[str] = []
    checkpoint_at = time.monotonic() + _CHECKPOINT_SECONDS
    with replicas.stream("manifest", scan.cursor, scan.content_since, moved_since, rate=scan.rate) as manifests:
        for path, rows, readable_count in _merge(manifests):
            if len(rows) < readable_count or not _are_equal(rows, data_positions):
                candidates.append(path)
            if is_dispersed or readable_count < len(manifests):
                scan.unread_files += any(checksum for _path, _entry, _size, checksum in rows.values())
            if not scan.is_catching_up:
                _path, _entry, size, checksum = rows[min(rows)]
                scan.entries += 1
                scan.bytes_read += size if checksum and not is_dispersed else 0
            if len(candidates) >= MAX_CANDIDATES or time.monotonic() >= checkpoint_at:
                recheck(replicas, candidates)
                candidates.clear()
                scan.cursor = path
                if not _checkpoint(replicas, scan):
                    return False
                checkpoint_at = time.monotonic() + _CHECKPOINT_SECONDS
    recheck(replicas, {*candidates, *replicas.report.differences, *replicas.report.skipped})
    return True


def _merge(manifests: list[Iterator[ManifestRow]]) -> Iterator[tuple[str, dict[int, ManifestRow], int]]:
    """Yield each path, the rows of the bricks that have it by position, and how many bricks can tell.

    A brick cannot tell what is in a directory that it cannot read. That directory is the one finding.
    """
    heads = [next(manifest, None) for manifest in manifests]
    unreadable: dict[int, str] = {}
    while paths := {head[0] for head in heads if head}:
        path = min(paths, key=walk_order) if len(paths) > 1 else paths.pop()
        if unreadable:
            unreadable = {position: prefix for position, prefix in unreadable.items() if path.startswith(prefix)}
        readable_count = len(manifests) - len(unreadable)
        rows = {}
        for position, head in enumerate(heads):
            if head and head[0] == path:
                rows[position] = head
                heads[position] = next(manifests[position], None)
                if is_unreadable_entry(head):
                    unreadable[position] = f"{path}/"
        yield path, rows, readable_count


def _are_equal(rows: dict[int, ManifestRow], data_positions: list[int]) -> bool:
    _path, entry, _size, checksum = first = rows[min(rows)]
    return checksum != UNREADABLE and all(
        row == first if position in data_positions else row[1] == entry for position, row in rows.items()
    )


def _checkpoint(replicas: Replicas, scan: Scan) -> bool:
    """Store the progress, and return whether the scan goes on."""
    report = replicas.report
    compare_if_due(replicas)  # It cannot get the lock while this scan runs.
    replicas.call("set_rate", scan.rate)
    if len(report.differences) >= MAX_FINDINGS and scan.repairs_suspects:
        _repair_suspects(replicas)
    if len(report.differences) >= MAX_FINDINGS:
        report.paused = "limit"
    replicas.save_report()
    _require_few_skipped(report)
    return not _add_scan_for_new_marks(replicas) and not report.paused


def _require_few_skipped(report: Report) -> None:
    if len(report.skipped) >= MAX_FINDINGS:
        raise VerifyError("Too many entries are pending heal. The verification continues when they are healed.")


def _finish_pass(replicas: Replicas, scan: Scan) -> None:
    report = replicas.report
    if scan.repairs_suspects:
        _repair_suspects(replicas)
    if any(scan.marks) and not scan.is_catching_up:
        scan.is_catching_up = True
        scan.cursor = ""
        return
    report.last_scan = report.scans.pop()
    if scan.content_since == 0 and not replicas.brick_set.is_dispersed:
        report.fully_verified = scan.started
    if scan.marks == replicas.call("read_mark") and not scan.unread_files:
        report.covered_marks = scan.marks
    clear_proven_marks(replicas)
    _add_scan_for_new_marks(replicas)


def _repair_suspects(replicas: Replicas) -> None:
    """Repair the differences that are decided, and that the marks of the wrong bricks explain."""
    marks = replicas.call("read_mark")
    paths = [
        path
        for path, difference in replicas.report.differences.items()
        if is_repaired_automatically(replicas.brick_set, difference, marks)
    ]
    if paths:
        replicas.save_report()
        failures = Repair(replicas, paths, is_automatic=True).run()
        for path in paths:
            sys.stderr.write(f"{path!r}: {failures.get(path, 'Repaired.')}\n")
