"""How long a plan waits for an obstacle, depending on whether it can resolve itself. See docs/design/plans.md."""

import time
from typing import NamedTuple

from nasclustergui.core.events import Problem, Resolution
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.units import format_duration

# Seconds without a change. Even a fault that needs an administrator must last, since one reading can be wrong.
PATIENCE_SECONDS = {Resolution.AUTOMATIC: 1200.0, Resolution.UNCERTAIN: 180.0, Resolution.MANUAL: 15.0}
MIN_POLLS = 3
MAX_POLL_SECONDS = 60.0  # A longer gap, as while the workstation is offline, says nothing about the obstacle.


class Obstacle(NamedTuple):
    """What a plan is waiting for. A `text` that has not been seen before counts as progress."""

    text: str
    resolution: Resolution = Resolution.UNCERTAIN
    advice: str = ""

    @classmethod
    def from_problem(cls, problem: Problem) -> Obstacle:
        resolution = Resolution.AUTOMATIC if problem.resolves_itself else problem.resolution
        return cls(problem.title, resolution, join_sentences(*problem.advice))

    @property
    def stop_reason(self) -> str:
        """Sentences on why a plan has stopped waiting for it, and on what to do."""
        if self.resolution is Resolution.MANUAL:
            return join_sentences(_("This does not resolve itself."), self.advice)
        seconds = PATIENCE_SECONDS[self.resolution]
        return join_sentences(_("No change for {time}.").format(time=format_duration(seconds)), self.advice)


class Patience:
    """Decides when one wait ends.

    Each kind of resolution has its own clock, so that a daemon still gets its time to start after a long heal.
    """

    def __init__(self) -> None:
        self._seen_texts: set[str] = set()
        self._polled_at = time.monotonic()
        self._seconds = dict.fromkeys(Resolution, 0.0)
        self._polls = dict.fromkeys(Resolution, 0)

    def has_run_out(self, obstacle: Obstacle) -> bool:
        """Record one poll, and return whether to stop waiting."""
        now = time.monotonic()
        resolution = obstacle.resolution
        if resolution is not Resolution.MANUAL:
            self._restart(Resolution.MANUAL)
            if obstacle.text not in self._seen_texts:
                self._seen_texts.add(obstacle.text)
                self._restart(*Resolution)
        if self._polls[resolution]:
            self._seconds[resolution] += min(now - self._polled_at, MAX_POLL_SECONDS)
        self._polls[resolution] += 1
        self._polled_at = now
        return self._polls[resolution] >= MIN_POLLS and self._seconds[resolution] >= PATIENCE_SECONDS[resolution]

    def _restart(self, *resolutions: Resolution) -> None:
        for resolution in resolutions:
            self._seconds[resolution] = 0.0
            self._polls[resolution] = 0
