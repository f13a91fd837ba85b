"""A form that plans, confirms and runs by itself, because a restore has no open cluster."""

from collections.abc import Callable
from contextlib import ExitStack
from functools import partial

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.local.files import save_text
from nasclustergui.session.session import Session
from nasclustergui.ui.dialogs.errors import describe_error, show_error
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Banner, as_widget, button, col

# Called in a worker thread. It puts the session's `close` on the stack.
Planner = Callable[[ExitStack, Job], tuple[Session, Plan]]


class SelfRunningDialog(FormDialog):
    """Subclasses implement `input_error`, `create_planner` and `show_success`, and call `build_form` once."""

    def __init__(
        self, title: str, description: str, profile: Profile | None, jobs: JobRunner, parent: QWidget | None
    ) -> None:
        super().__init__(title, description, profile, QSize(680, 0), parent)
        self._jobs = jobs
        self._job: Job | None = None
        self._cleanup = ExitStack()
        self._error: Exception | None = None
        self.plan_dialog: PlanDialog | None = None
        self._details_button = button(_("Details…"), small=True, on_click=self._show_details)
        self.banner = Banner(DisplayState.BUSY, title="", buttons=[self._details_button])
        self.banner.hide()
        jobs.changed.connect(self._show_progress)

    def build_form(self, *widgets: QWidget, buttons: tuple[Button, ...] = ()) -> None:
        self._inputs = as_widget(col(*widgets, gap=12))
        self.build_layout(self._inputs, self.banner, FLEXIBLE_SPACE, buttons=buttons)

    def input_error(self) -> str:
        raise NotImplementedError

    def create_planner(self) -> Planner:
        raise NotImplementedError

    def show_success(self, session: Session, job: Job) -> None:
        raise NotImplementedError

    def validation_error(self) -> str:
        return _("Please wait…") if self._job else self.input_error()

    def accept(self) -> None:
        if self.validation_error():
            return
        self._cleanup = ExitStack()
        self._start(
            Job(_("Preparing the plan…"), unlisted=True), partial(self.create_planner(), self._cleanup), self._review
        )

    def reject(self) -> None:
        """Stop the running work, or else close."""
        if self._job is None:
            super().reject()
        else:
            self._job.cancel()

    def _review(self, planned: tuple[Session, Plan]) -> None:
        session, plan = planned
        self.banner.hide()
        dialog = self.plan_dialog = PlanDialog(
            plan.with_author(session.user), session.executor.profile, save_text, self
        )
        dialog.accepted.connect(partial(self._run, session, dialog))
        dialog.rejected.connect(self._finish)
        dialog.finished.connect(dialog.deleteLater)
        dialog.open()

    def _run(self, session: Session, dialog: PlanDialog) -> None:
        plan = dialog.plan
        job = Job(plan.title, started_by=plan.author, icon=plan.icon)

        def on_done(_outcomes: object) -> None:
            self._finish()
            self.cancel_button.set_text(_("Close"))
            self.show_success(session, job)

        self._start(job, partial(session.executor.run, plan, typed_confirmation=dialog.typed_confirmation), on_done)

    def _start[T](self, job: Job, work: Callable[[Job], T], on_done: Callable[[T], None]) -> None:
        self._set_job(job)
        self.cancel_button.set_text(_("Cancel"))
        self.show_message(DisplayState.BUSY, job.title)
        self._jobs.submit(self, job, work, on_done, self._on_failed, self._on_cancelled)

    def _finish(self) -> None:
        self._cleanup.close()
        self.plan_dialog = None
        self._set_job(None)

    def _set_job(self, job: Job | None) -> None:
        self._job = job
        self._inputs.setEnabled(job is None)
        self.refresh()

    def _show_progress(self, job: Job) -> None:
        if job is self._job and not job.unlisted:
            self.show_message(DisplayState.BUSY, job.title, job.activity_text)

    def _on_cancelled(self) -> None:
        self._finish()
        self.show_message(DisplayState.STOPPED, _("Cancelled."))

    def _on_failed(self, error: Exception) -> None:
        self._finish()
        self.show_failure(error)

    def show_failure(self, error: Exception) -> None:
        title, hint, details = describe_error(error)
        self.show_message(
            DisplayState.INFO if isinstance(error, AlreadyInEffect) else DisplayState.CRITICAL, title, hint
        )
        self._error = error
        self._details_button.setVisible(bool(details))

    def show_message(self, state: DisplayState, title: str, text: str = "") -> None:
        self._details_button.hide()
        self.banner.set_message(state, title, text)
        self.banner.show()
        self.fit_to_content()

    def _show_details(self) -> None:
        assert self._error is not None
        show_error(self, self._error)
