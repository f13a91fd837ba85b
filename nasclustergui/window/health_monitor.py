"""Keeps track of the health of the stored clusters while a list of them is on screen."""

import time
from collections.abc import Iterable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from PySide6.QtCore import QObject, Signal

from nasclustergui.core.bugs import as_nas_error
from nasclustergui.core.cluster_health import ClusterHealth
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.local.health_check import check_health
from nasclustergui.ui.jobs.runner import JobRunner

# In seconds
CHECK_INTERVAL = 60.0
MAX_CURRENT_AGE = 120.0  # An older observation is shown only as the last known one

MAX_PARALLEL_CHECKS = 2


@dataclass(frozen=True)
class HealthObservation:
    """A cluster's health at the Unix time `at`. This is the real clock, even in playback or across a suspend."""

    health: ClusterHealth
    at: float

    @property
    def age(self) -> float:
        return abs(time.time() - self.at)

    @property
    def is_current(self) -> bool:
        return self.age <= MAX_CURRENT_AGE


class HealthMonitor(QObject):
    """Holds the latest observation of each profile file, and renews it on request.

    Attributes:
        is_enabled: Whether `start_due_checks` starts checks.

    Signals:
        changed: A check has started or ended.
    """

    changed = Signal()

    def __init__(self, jobs: JobRunner, parent: QObject | None = None) -> None:
        super().__init__(parent)
        self.is_enabled = True
        self._jobs = jobs
        self._observations: dict[Path, HealthObservation] = {}
        self._running: set[Path] = set()
        self._outdated: set[Path] = set()  # running checks of profiles that have since been changed or removed

    def observation(self, path: Path) -> HealthObservation | None:
        return self._observations.get(path)

    def is_checking(self, path: Path) -> bool:
        return path in self._running

    def record(self, path: Path, health: ClusterHealth) -> None:
        self._observations[path] = HealthObservation(health, time.time())

    def forget(self, path: Path) -> None:
        """Drop what is known about a profile that was changed or removed."""
        self._observations.pop(path, None)
        if path in self._running:
            self._outdated.add(path)

    def start_due_checks(self, paths: Iterable[Path]) -> None:
        """Start the checks that are due, the oldest first and only a few at a time."""
        if not self.is_enabled:
            return
        due = sorted(filter(self._is_due, paths), key=self._observed_at)
        for path in due[: max(0, MAX_PARALLEL_CHECKS - len(self._running))]:
            self.check_now(path)

    def _observed_at(self, path: Path) -> float:
        return self._observations[path].at if path in self._observations else 0.0

    def _is_due(self, path: Path) -> bool:
        """Return whether to check again. A check that needs the user, such as for a password, is not repeated."""
        last = self.observation(path)
        return path not in self._running and (
            last is None or (last.age >= CHECK_INTERVAL and not last.health.needs_user)
        )

    def check_now(self, path: Path) -> None:
        if path in self._running:
            return
        self._running.add(path)
        job = Job("health", unlisted=True, is_poll=True)
        self._jobs.submit(
            self, job, partial(check_health, path), partial(self._on_result, path), partial(self._on_failed, path)
        )
        self.changed.emit()

    def _on_result(self, path: Path, health: ClusterHealth) -> None:
        self._running.discard(path)
        if path in self._outdated:
            self._outdated.remove(path)
        else:
            self.record(path, health)
        self.changed.emit()

    def _on_failed(self, path: Path, error: Exception) -> None:
        self._on_result(path, ClusterHealth(Severity.UNKNOWN, _("Unknown"), as_nas_error(error).message_with_hint))
