"""Wait until a window has finished what the last click started."""

import time

from PySide6.QtCore import QEvent, QTimer
from PySide6.QtWidgets import QApplication, QDialog, QWidget
from shiboken6 import isValid

from nasclustergui.core.job import Job
from nasclustergui.ui.jobs.poller import Poller
from nasclustergui.ui.widgets.log_panel import LogFollowPanel
from nasclustergui.ui.widgets.placeholders import LoadingPlaceholder
from nasclustergui.window.workspace import Workspace
from tests.gui.walk import visible_widgets

TIMEOUT = 45.0  # Seconds after which a job counts as endless, like one that follows a log
MAX_TYPING_DELAY_MS = 1000
QUIET_TURNS = 2


class Settler:
    """Runs the event loop until no query is running and nothing is loading."""

    def __init__(self, workspace: Workspace) -> None:
        self._workspace = workspace
        self._endless: set[Job] = set()

    def settle(self) -> str:
        """Return what is still unfinished after the timeout, or ""."""
        deadline = time.monotonic() + TIMEOUT
        quiet_turns = 0
        while quiet_turns < QUIET_TURNS:
            QApplication.processEvents()
            QApplication.sendPostedEvents(None, QEvent.Type.DeferredDelete)
            if not (self._running_jobs() or self._is_loading() or _skip_typing_delays()):
                quiet_turns += 1
            elif time.monotonic() > deadline:
                jobs = self._running_jobs()
                self._endless.update(jobs)
                owners = (type(self._workspace.jobs._tasks[job].owner).__name__ for job in jobs)
                return ", ".join(owners) or "loading"
            else:
                quiet_turns = 0
                time.sleep(0.02)
        return ""

    def _running_jobs(self) -> list[Job]:
        """Return the jobs that the user waits for. Polls and followed logs go on for as long as they are shown."""
        tasks = self._workspace.jobs._tasks
        return [
            job
            for job, task in tasks.items()
            if job not in self._endless
            and not job.cancelled
            and not isinstance(task.owner, Poller)
            and not (isinstance(task.owner, LogFollowPanel) and self._workspace.session.playback is None)
        ]

    def _is_loading(self) -> bool:
        dialogs = open_dialogs()
        window = dialogs[-1] if dialogs else self._workspace.main_window.stack
        return any(visible_widgets(window, LoadingPlaceholder))


def open_dialogs() -> list[QDialog]:
    return [widget for widget in QApplication.topLevelWidgets() if isinstance(widget, QDialog) and widget.isVisible()]


def _skip_typing_delays() -> bool:
    """Fire the timers with which the open forms wait for a pause in typing. Return whether there were any."""
    timers = [timer for dialog in open_dialogs() for timer in _typing_timers(dialog)]
    for timer in timers:
        if isValid(timer) and timer.isActive():
            timer.stop()
            timer.timeout.emit()
    return bool(timers)


def _typing_timers(dialog: QWidget) -> list[QTimer]:
    return [
        timer
        for timer in dialog.findChildren(QTimer)
        if timer.isActive()
        and timer.isSingleShot()
        and timer.interval() <= MAX_TYPING_DELAY_MS
        and not type(timer.parent()).__module__.startswith("nasclustergui.ui.")
    ]
