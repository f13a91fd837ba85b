"""Keeps the endpoints' histories while a window is open, and saves them in the background (Qt)."""

from functools import partial

from PySide6.QtCore import QObject, Signal

from nasclustergui.core.availability import Histories, merge_histories, with_results
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.probes import ProbesState
from nasclustergui.local.availability_store import update_histories
from nasclustergui.local.paths import probes_dir
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.timers import repeating_timer

SAVE_INTERVAL_MS = 120_000


class AvailabilityLog(QObject):
    """Does nothing until it is started, as during the playback of a recording.

    Attributes:
        histories: What this and earlier windows have seen.
        error: Why the last attempt to save failed, or "".
    """

    changed = Signal()

    def __init__(self, cluster: str, jobs: JobRunner, parent: QObject) -> None:
        super().__init__(parent)
        self._cluster = cluster
        self._jobs = jobs
        self._read_at = 0.0
        self.histories: Histories = {}
        self.error = ""
        self._timer = repeating_timer(self, SAVE_INTERVAL_MS, self._save)

    def start(self) -> None:
        self._timer.start()
        self._save()

    def stop(self) -> None:
        if self._timer.isActive():
            self._timer.stop()
            self._save()

    def add(self, probes: ProbesState) -> None:
        if self._timer.isActive() and probes.read_at != self._read_at:
            self._read_at = probes.read_at
            self.histories = with_results(self.histories, probes)
            self.changed.emit()

    def _save(self) -> None:
        self._jobs.submit_unlisted(
            self, partial(_update, self._cluster, self.histories), self._on_saved, self._on_failed
        )

    def _on_saved(self, stored: Histories) -> None:
        self.histories = merge_histories(stored, self.histories, wall_time())
        self.error = ""
        self.changed.emit()

    def _on_failed(self, error: Exception) -> None:
        self.error = str(error)
        self.changed.emit()


def _update(cluster: str, seen: Histories) -> Histories:
    try:
        return update_histories(probes_dir(cluster), seen, wall_time())
    except OSError as error:
        raise NasError(os_error_text(error)) from error
