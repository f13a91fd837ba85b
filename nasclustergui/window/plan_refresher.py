"""Rebuild a plan from the cluster's current state before it is shown, since a page's data may be outdated."""

from collections.abc import Callable
from functools import partial

from PySide6.QtCore import QObject, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.frame import SmallDialog
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, button, col, row

DIALOG_DELAY_MS = 400  # after this delay, a dialog shows the wait and lets the user cancel


class PlanRefresher(QObject):
    """Refreshes one plan at a time; a new request replaces the pending one.

    Signals:
        plan_ready: Carries the refreshed plan.
        abandoned: The plan cannot be built, or the user has stopped waiting for it.
    """

    plan_ready = Signal(object)
    abandoned = Signal()

    def __init__(self, replan: Callable[[Plan, Job], Plan], jobs: JobRunner, window: QWidget) -> None:
        """Create the refresher. `replan` runs in a worker thread."""
        super().__init__(window)
        self._replan = replan
        self._jobs = jobs
        self._window = window
        self._job: Job | None = None
        self._title = ""
        self.progress_dialog: SmallDialog | None = None
        self._timer = single_shot_timer(self, DIALOG_DELAY_MS, self._show_dialog)

    def refresh(self, plan: Plan) -> None:
        """Emit `plan_ready` with the refreshed plan, or show why it cannot be built now."""
        self.stop()
        job = self._job = Job(_("Refresh plan"), unlisted=True)
        self._title = plan.title
        self._timer.start()
        done = partial(self._on_ready, job)
        failed = partial(self._on_failed, job)
        self._jobs.submit(self, job, partial(self._replan, plan), done, failed)

    def stop(self) -> None:
        if self._job is not None:
            self._job.cancel()
            self._finish(self._job)

    def _on_ready(self, job: Job, plan: Plan) -> None:
        if self._finish(job):
            self.plan_ready.emit(plan)

    def _on_failed(self, job: Job, error: Exception) -> None:
        if self._finish(job):
            self.abandoned.emit()
            show_error(self._window, error)

    def _on_wait_cancelled(self) -> None:
        if self._job is not None:  # `_finish` closes the dialog too
            self.stop()
            self.abandoned.emit()

    def _finish(self, job: Job) -> bool:
        """End the wait for `job`. Return False if it was no longer the pending one."""
        if job is not self._job:
            return False
        self._job = None
        self._timer.stop()
        if self.progress_dialog is not None:
            dialog = self.progress_dialog
            self.progress_dialog = None
            dialog.close()
            dialog.deleteLater()
        return True

    def _show_dialog(self) -> None:
        dialog = SmallDialog(self._title, _("Reading the current state for the plan…"), parent=self._window)
        text = Label(
            _("Waiting for the nodes to respond. Nothing has been changed."), "body", "text_secondary", wrap=True
        )
        cancel = button(_("Cancel"), on_click=dialog.reject)
        dialog.set_body_and_footer(col(text), row(FLEXIBLE_SPACE, cancel))
        dialog.rejected.connect(self._on_wait_cancelled)
        self.progress_dialog = dialog
        dialog.open()
