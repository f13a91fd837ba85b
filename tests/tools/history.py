"""The last result of each test part on this machine.

`python -m tests.tools.history` copies the durations to tests/durations.json, which serves parts that have not run here.
"""

import json
import os
import time
from collections.abc import Collection
from dataclasses import asdict, dataclass
from enum import StrEnum
from functools import cached_property
from pathlib import Path

from tests.tools.parts import ROOT, Part, parts
from tests.tools.progress import slowdown
from tests.tools.results import PartResult
from tests.tools.tiers import Tier

FOLDER = ROOT / "tests" / "output" / "results"
TYPICAL_DURATIONS = ROOT / "tests" / "durations.json"
UNKNOWN_SECONDS = 60.0
UNKNOWN_LONG_SECONDS = 300.0


class Outcome(StrEnum):
    """Listed in the order in which a resumed run takes the parts."""

    FAILED = "failed"
    NOT_RUN = "never run"
    SKIPPED = "skipped"
    PASSED = "passed"

    @classmethod
    def of(cls, result: PartResult) -> Outcome:
        if result.failed:
            return cls.FAILED
        return cls.PASSED if result.passed else cls.SKIPPED


@dataclass(frozen=True)
class PartRun:
    """One run of a part. `revision` is as `Checkout.revision` returns it, and `ended_at` is Unix time."""

    outcome: Outcome = Outcome.NOT_RUN
    revision: str = ""
    seconds: float = 0
    ended_at: float = 0

    @property
    def commit(self) -> str:
        return self.revision.partition("+")[0]

    def __str__(self) -> str:
        if self.outcome is Outcome.NOT_RUN:
            return str(self.outcome)
        when = time.strftime("%Y-%m-%d %H:%M", time.localtime(self.ended_at))
        changes = "" if self.revision == self.commit else " with changes"
        return f"{self.outcome} {when} in {self.seconds:.0f} s, at {self.commit[:9] or 'an unknown commit'}{changes}"


class History:
    """One file for each part, so that several runs can record at once and a killed one loses nothing."""

    def __init__(self, folder: Path, revision: str = "") -> None:
        self._folder = folder
        self._revision = revision
        self._typical_seconds: dict[str, float] = json.loads(TYPICAL_DURATIONS.read_text("utf-8"))

    def record(self, part: Part, result: PartResult, seconds: float) -> None:
        """Store a result. A short form that passes proves nothing about the whole part, but one that fails does."""
        if result.is_unfinished and not result.failed:
            return
        run = PartRun(Outcome.of(result), self._revision, seconds=round(seconds, 1), ended_at=time.time())
        self._folder.mkdir(parents=True, exist_ok=True)
        for key in {_key(part), part.name} if result.failed else {_key(part)}:
            unfinished = self._folder / f".{os.getpid()}"
            unfinished.write_text(json.dumps(asdict(run)), "utf-8")
            unfinished.replace(self._path(key))

    def last_run(self, part: Part) -> PartRun:
        """Return the part's last run. A damaged record counts as none."""
        return self._read(_key(part))

    def expected_seconds(self, part: Part) -> float:
        run = self.last_run(part)
        return run.seconds if run.outcome is Outcome.PASSED else self.typical_seconds(part) * self._slowdown

    def typical_seconds(self, part: Part) -> float:
        is_long = part.tier is Tier.ALL or part != part.short_form()
        return self._typical_seconds.get(_key(part), UNKNOWN_LONG_SECONDS if is_long else UNKNOWN_SECONDS)

    @cached_property
    def _slowdown(self) -> float:
        """The time that parts have taken on this machine, relative to their typical durations."""
        runs = {key: self._read(key) for key in self._typical_seconds}
        passed = {key: run.seconds for key, run in runs.items() if run.outcome is Outcome.PASSED}
        return slowdown(passed, self._typical_seconds)

    def owed(self, wanted: list[Part], accepted_commits: Collection[str] = ()) -> list[Part]:
        """Return the parts that have not passed on this revision or an accepted commit, the most urgent first."""
        runs = {part: self.last_run(part) for part in wanted}

        def is_done(run: PartRun) -> bool:
            return run.outcome is Outcome.PASSED and (run.revision == self._revision or run.commit in accepted_commits)

        owed = [part for part in wanted if not is_done(runs[part])]
        return sorted(owed, key=lambda part: (list(Outcome).index(runs[part].outcome), runs[part].ended_at))

    def save_typical_durations(self) -> None:
        forms = [form for part in parts() for form in (part, part.short_form())]
        durations = {_key(part): self.typical_seconds(part) for part in forms if _key(part) in self._typical_seconds}
        runs = {_key(part): self.last_run(part) for part in forms}
        durations |= {key: round(run.seconds) for key, run in runs.items() if run.outcome is Outcome.PASSED}
        TYPICAL_DURATIONS.write_text(json.dumps(durations, indent=2, sort_keys=True) + "\n", "utf-8")

    def _read(self, key: str) -> PartRun:
        try:
            data = json.loads(self._path(key).read_text("utf-8"))
            return PartRun(Outcome(data["outcome"]), data["revision"], data["seconds"], data["ended_at"])
        except FileNotFoundError, ValueError, KeyError, TypeError:
            return PartRun()

    def _path(self, key: str) -> Path:
        return self._folder / f"{key.replace('/', '-')}.json"


def _key(part: Part) -> str:
    return f"{part.name}.short" if part.is_short else part.name


if __name__ == "__main__":
    History(FOLDER).save_typical_durations()
