"""Replace wrong copies through GlusterFS's self-heal, after saving them."""

from __future__ import annotations

import time
from collections.abc import Callable

from nascluster_verify import heal
from nascluster_verify.model import (
    CONTENT,
    FILE,
    METADATA,
    MISSING,
    NAME,
    UNREADABLE,
    Copy,
    Difference,
    VerifyError,
    compared_values,
    is_pending_heal,
    walk_order,
)
from nascluster_verify.recheck import recheck
from nascluster_verify.replaced import AUTOMATIC, MANUAL, REMOVED, REPLACED
from nascluster_verify.replicas import Replicas
from nascluster_verify.verdict import judge, replaced_positions, wrong_positions

_HEAL_SECONDS = 120  # How long to wait without progress, in addition to the time for the largest file
_SLOWEST_HEAL_RATE = 5 << 20
_WAKE_SECONDS = 10


class Repair:
    """One repair of some of the report's differences. It can be interrupted at any point without a loss."""

    def __init__(
        self, replicas: Replicas, paths: list[str], source: int | None = None, *, is_automatic: bool = False
    ) -> None:
        self._replicas = replicas
        self._set = replicas.brick_set
        self._source = source
        self._origin = AUTOMATIC if is_automatic else MANUAL
        self._paths = sorted(paths, key=walk_order, reverse=True)  # A directory comes after its entries.
        self._active = {path: replicas.report.differences[path] for path in self._paths}
        self._failures: dict[str, str] = {}

    def run(self) -> dict[str, str]:
        """Return the reason for each path that still differs afterwards."""
        report = self._replicas.report
        self._run_stage(self._confirm)
        self._run_stage(self._keep)
        self._replicas.call("list_kept")
        self._replicas.call("sync")
        for stage in (self._require_unchanged, self._remove, self._prepare_name, self._blame):
            self._run_stage(stage)
        if missing := [
            path for path, item in self._active.items() if NAME in item.verdict and _right_copy(item).exists
        ]:
            heal.look_up(self._set, missing[::-1])
        self._wait_for_heal()
        self._replicas.call("sync")
        recheck(self._replicas, self._paths)
        report.repaired_count += len(self._active.keys() - report.differences.keys())
        default = "GlusterFS has not healed it yet. Check the self-heal of the volume."
        return {path: self._failures.get(path, default) for path in self._paths if path in report.differences}

    def _run_stage(self, stage: Callable[[Difference], None]) -> None:
        """Run a stage for all entries. Give up those for which it fails, and those that depend on them."""
        self._for_each(stage)
        count = None
        while count != len(self._active):
            count = len(self._active)
            self._for_each(self._require_related_entries)

    def _for_each(self, stage: Callable[[Difference], None]) -> None:
        for path, difference in list(self._active.items()):
            try:
                stage(difference)
            except VerifyError as error:
                self._failures[path] = str(error)
                del self._active[path]

    def _confirm(self, shown: Difference) -> None:
        copies = self._replicas.describe(shown.path, with_content=True)
        if compared_values(copies) != compared_values(shown.copies):
            raise VerifyError("It has changed since it was compared.")
        verdict = judge(self._set, copies, self._replicas.call("read_mark"), self._source, known=shown)
        current = Difference(shown.path, copies, verdict)
        if self._source is None and (verdict != shown.verdict or not current.is_decided):
            raise VerifyError("It has no majority of trusted copies.")
        if not current.is_decided:
            raise VerifyError("The chosen brick has no usable copy.")
        for position in replaced_positions(self._set, verdict):
            if copies[position].checksum == UNREADABLE:
                brick = self._set.bricks[position].name
                raise VerifyError(f"The copy on {brick} cannot be read. Check its file system, or replace the brick.")
        self._active[shown.path] = current

    def _require_related_entries(self, difference: Difference) -> None:
        """Refuse if GlusterFS would also heal an entry above or below this one, from a source of its own choice."""
        if NAME not in difference.verdict:
            return
        known = self._replicas.report.differences
        for path in known.keys() - self._active.keys():
            is_below = path.startswith(f"{difference.path}/")
            is_missing_parent = difference.path.startswith(f"{path}/") and NAME in known[path].verdict
            if is_below or (is_missing_parent and _right_copy(difference).exists):
                raise VerifyError(f"It can only be repaired together with {path!r}.")

    def _keep(self, difference: Difference) -> None:
        right = _right_copy(difference)
        losing_content = self._wrong(difference, NAME) | self._wrong(difference, CONTENT)
        for position in replaced_positions(self._set, difference.verdict):
            change = METADATA
            if position in losing_content:
                change = REPLACED if right.exists else REMOVED
            self._replicas.call("keep", difference.path, right.gfid, change, self._origin, on=[position])

    def _require_unchanged(self, difference: Difference) -> None:
        def versions(copies: list[Copy]) -> list[object]:
            return [(copy.identity, copy.metadata, copy.size, copy.modified) for copy in copies]

        copies = self._replicas.describe(difference.path)
        if is_pending_heal(copies):
            raise VerifyError("It is pending heal.")
        if versions(copies) != versions(difference.copies):
            raise VerifyError("It has changed during the repair.")

    def _remove(self, difference: Difference) -> None:
        for position in self._wrong(difference, NAME):
            copy = difference.copies[position]
            if copy.kind != MISSING:
                self._replicas.call("remove", difference.path, copy.gfid, copy.modified, on=[position])

    def _prepare_name(self, difference: Difference) -> None:
        right = _right_copy(difference)
        if right.exists:
            self._replicas.call("prepare_name", right.kind, right.gfid, on=self._wrong(difference, NAME))

    def _blame(self, difference: Difference) -> None:
        right = _right_copy(difference)
        for aspect in (CONTENT, METADATA):
            wrong = self._wrong(difference, aspect)
            if right.kind == FILE:  # GlusterFS would link a missing name to a leftover handle without healing it.
                wrong |= self._wrong(difference, NAME)
            witnesses = set(range(len(self._set.bricks))) - wrong
            for position in wrong:
                self._replicas.call("blame", difference.path, right.gfid, position, aspect, on=witnesses)

    def _wait_for_heal(self) -> None:
        waiting = list(self._active)
        largest = max((copy.size for item in self._active.values() for copy in item.copies), default=0)
        progress_at = wake_at = time.monotonic()
        while waiting and time.monotonic() - progress_at < _HEAL_SECONDS + largest / _SLOWEST_HEAL_RATE:
            if time.monotonic() >= wake_at:
                heal.start_heal(self._set)
                wake_at = time.monotonic() + _WAKE_SECONDS
            if is_pending_heal(self._replicas.describe(waiting[-1])):
                time.sleep(1)
            else:
                waiting.pop()
                progress_at = time.monotonic()

    def _wrong(self, difference: Difference, aspect: str) -> set[int]:
        return wrong_positions(self._set, difference.verdict, aspect)


def _right_copy(difference: Difference) -> Copy:
    """Return a copy whose kind and GFID are right."""
    return difference.copies[difference.verdict.get(NAME, [0])[0]]
