"""Compare what has changed since a brick began to miss changes. Zero pending heals are no proof of equal copies."""

from __future__ import annotations

import heapq
import sys
import time
from collections.abc import Iterator
from itertools import groupby, islice

from nascluster_verify import heal
from nascluster_verify.changes import PROGRESS_SECONDS, ChangedEntry
from nascluster_verify.heal_index import IndexState
from nascluster_verify.model import DIRECTORY, MAX_FINDINGS, UNREADABLE, VerifyError, walk_order
from nascluster_verify.recheck import recheck
from nascluster_verify.refill import refill_directories
from nascluster_verify.replicas import Replicas
from nascluster_verify.twins import join_twins

_RATE = 200 << 20
_BATCH_PATHS = 250
_MAX_REFILL_ROUNDS = 10  # After these, what still differs becomes a finding.
_RECOUNT_SECONDS = 1.0  # GlusterFS counts in the background.


def is_heal_advancing(replicas: Replicas) -> bool:
    """In a dispersed set that is unknown, because every write changes the index."""
    indexes = (IndexState(*fields) for fields in replicas.call("read_heal_index"))
    return not replicas.brick_set.is_dispersed and any(not (index.is_empty or index.is_settled) for index in indexes)


def compare_if_due(replicas: Replicas) -> None:
    """Compare if a heal has ended since the last time, and help one that has paused to its end."""
    report = replicas.report
    if replicas.brick_set.is_dispersed or len(report.differences) >= MAX_FINDINGS:
        return
    began = time.monotonic()
    indexes = [IndexState(*fields) for fields in replicas.call("read_heal_index")]
    stamps = [index.stamp for index in indexes]
    is_healed = all(index.is_empty for index in indexes)
    are_online = all(index.is_online for index in indexes)
    is_dozing = are_online and any(index.is_dozing for index in indexes)
    if is_dozing and stamps != report.woken_stamps and heal.start_heal(replicas.brick_set):
        report.woken_stamps = stamps  # Once is enough, and the command takes glusterd's lock.
        replicas.save_report()
    # A file's heal stays pending until its directory is refilled, which can take a round for each level.
    are_at_rest = all(
        index.is_settled or (report.refill_rounds and index.is_dozing) for index in indexes if index.stamp
    )
    if all(index.is_covered for index in indexes) or not are_at_rest:
        return
    if not is_healed and (stamps == report.compared_stamps or not are_online):
        return
    replicas.call("set_rate", _RATE)
    ages = [index.uncovered for index in indexes if not index.is_covered]
    comparison = Comparison(replicas, ages, is_healed=is_healed)
    is_complete = comparison.run()
    report.compared_stamps = [] if comparison.refilled else stamps
    report.refill_rounds = report.refill_rounds + 1 if comparison.refilled else 0
    replicas.save_report()
    if comparison.refilled:
        heal.start_heal(replicas.brick_set)
    elif is_complete:
        for position, stamp in enumerate(stamps):
            replicas.call("cover_heal_index", stamp, time.monotonic() - began, on=[position])


class Comparison:
    """One walk through the bricks.

    `ages` say how far back it must look. For None, that is unknown, and all directories are compared.
    While heals are stuck, as in a split-brain, it only refills directories.
    """

    def __init__(self, replicas: Replicas, ages: list[float | None], *, is_healed: bool) -> None:
        self._is_healed = is_healed
        self.refilled: list[str] = []
        self._replicas = replicas
        self._began = time.monotonic()
        self._known_age = max((age for age in ages if age is not None), default=None)
        self._is_search = None in ages
        self._candidates: set[str] = set()
        self._miscounted: list[str] = []

    def run(self) -> bool:
        """Return whether all differences are in the report. After a refill, that takes another comparison."""
        report = self._replicas.report
        with self._replicas.stream("changed_paths", self._known_age, self._is_search, rate=0) as streams:
            paths = (path for path, _same in groupby(heapq.merge(*streams, key=walk_order)))
            batch: list[str] = []
            progress_at = time.monotonic() + PROGRESS_SECONDS
            for path in paths:
                batch.append(path)
                if time.monotonic() >= progress_at:
                    progress_at = time.monotonic() + PROGRESS_SECONDS
                    report.comparing = path
                    self._replicas.save_report()
                if len(batch) >= _BATCH_PATHS:
                    self._compare(batch)
                    batch.clear()
                if len(self._candidates) >= MAX_FINDINGS:
                    break
            self._compare(batch)
        report.comparing = ""
        if self.refilled or not self._is_healed:
            return False
        paths_left = {*self._candidates, *report.differences, *report.skipped}
        recheck(self._replicas, paths_left, are_counters_stale=self._are_indexes_empty)
        self._recount_usage()
        return len(self._candidates) < MAX_FINDINGS

    def _are_indexes_empty(self) -> bool:
        return all(IndexState(*fields).is_empty for fields in self._replicas.call("read_heal_index"))

    def _compare(self, paths: list[str]) -> None:
        age = None if self._is_search or self._known_age is None else self._known_age + time.monotonic() - self._began
        described = self._replicas.describe_changes(paths, age)
        data_positions = self._replicas.brick_set.data_positions
        differing = {path: entries for path, entries in described.items() if _differ(entries, data_positions)}
        if self._replicas.report.refill_rounds < _MAX_REFILL_ROUNDS:
            for path in join_twins(self._replicas, described):
                sys.stderr.write(f"{path!r}: A failed move had left it under two names. They are joined.\n")
                self.refilled.append(path)
            for path in refill_directories(self._replicas, differing, age):
                sys.stderr.write(f"{path!r}: A brick lacked its entries or permissions. They are being healed.\n")
                self.refilled.append(path)
        if self.refilled or not self._is_healed:  # The next comparison finds what is left.
            self._candidates.clear()
            return
        for path, entries in differing.items():
            self._add_candidates(path, entries)
        self._miscounted += [
            path
            for path, entries in described.items()
            if path not in differing and len({entries[position].usage for position in data_positions}) > 1
        ]

    def _add_candidates(self, path: str, entries: list[ChangedEntry]) -> None:
        """Add an entry, and all below it that the bricks do not have in common."""
        if path in self._candidates or len(self._candidates) >= MAX_FINDINGS:
            return
        self._candidates.add(path)
        if any(entry.copy.kind == DIRECTORY for entry in entries):
            children = list(islice(self._differing_children(path, entries), MAX_FINDINGS))
            for child, child_entries in self._replicas.describe_changes(children, None).items():
                self._add_candidates(child, child_entries)

    def _differing_children(self, path: str, entries: list[ChangedEntry]) -> Iterator[str]:
        if any(entry.copy.kind == UNREADABLE for entry in entries):
            return  # The directory is the one finding.
        listings = [listing or {} for listing in self._replicas.call("list_entries", path)]
        for name in sorted(set().union(*listings)):
            if len({listing.get(name) for listing in listings}) > 1:
                yield f"{path.rstrip('/')}/{name}"

    def _recount_usage(self) -> None:
        """Correct the quota counters, which a brick gets wrong when it heals a moved directory."""
        try:
            for _depth, group in groupby(sorted(self._miscounted, key=_depth_of, reverse=True), key=_depth_of):
                paths = list(group)
                self._replicas.call("request_recount", paths)
                heal.look_up(self._replicas.brick_set, paths)
                time.sleep(_RECOUNT_SECONDS)
        except VerifyError as error:  # The files are equal, and a client's next lookup counts too.
            sys.stderr.write(f"The quota usage was not counted again: {error}\n")


def _depth_of(path: str) -> int:
    return path.rstrip("/").count("/")


def _differ(entries: list[ChangedEntry], data_positions: list[int]) -> bool:
    descriptions = {(entry.copy.identity, entry.copy.metadata, entry.names) for entry in entries}
    contents = {entries[position].copy.content for position in data_positions}
    return len(descriptions) > 1 or len(contents) > 1 or any(entry.copy.checksum == UNREADABLE for entry in entries)
